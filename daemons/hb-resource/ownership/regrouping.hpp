// Regrouping: groups and their resources come and go by a reload (L9).
//
// A group that was taken out of haresources is in no report from then on: by T9.2 no member of the
// view starts it. It is stopped here, and is `retired` until nothing of it is left. What a group
// loses is retired as a part of it: the group does not say that it is stopped before that part is
// gone (T8), for other nodes may still have it in theirs.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "daemons/hb-resource/ownership/address_claims.hpp"
#include "daemons/hb-resource/ownership/failed_starts.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/standing_orders.hpp"
#include "daemons/hb-resource/ownership/stopping.hpp"

namespace hb::resource {

class Regrouping {
  public:
    Regrouping(const Situation& known, GroupList& groups, Outbox& outbox,
               MaintenanceRules& maintenance, const Fencing& fencing, OwnerTable& table,
               Stopping& stopping, FailedStarts& failed_starts, AddressClaims& claims,
               StandingOrders& orders)
        : known_(known),
          groups_(groups),
          outbox_(outbox),
          maintenance_(maintenance),
          fencing_(fencing),
          table_(table),
          stopping_(stopping),
          failed_starts_(failed_starts),
          claims_(claims),
          orders_(orders) {}

    // Why not; empty: it may. As OwnershipCore has them.
    [[nodiscard]] std::string may_change(const GroupName& name) const;
    [[nodiscard]] std::string may_add(const OwnershipCore::Conflict& conflict) const;
    void take_first_groups();
    // Follows the settings after a reload has replaced them.
    void take_groups(const std::map<GroupName, GroupChange>& changed);

    // The agents of a group answered while a part of it is not gone: not to be judged yet.
    [[nodiscard]] bool hold_back(const Group& g, const GroupDone& m, MonoTime now);
    // The same for a retired one. Returns the answer that was held back for it.
    [[nodiscard]] std::optional<GroupDone> retired_done(const GroupDone& m);

    void block_what_waits();
    void stop_what_is_retired();
    void complete_what_may(MonoTime now);

    const GroupLine& add_group(GroupSlot slot) { return lines_.add(slot); }

  private:
    const Group& create(const GroupSettings& settings, GroupState before = GroupState::kUnknown);
    void retire(const Group& g);
    void change_group(const Group& g, const GroupChange& change);
    void add_by_reload(const GroupSettings& settings);
    void blocked_by_part(const Group& g, const Group& part);
    void part_failed(const Group& part, const std::string& why);
    [[nodiscard]] std::optional<GroupDone> part_released(const GroupName& part);

    const Situation& known_;
    GroupList& groups_;
    Outbox& outbox_;
    MaintenanceRules& maintenance_;
    const Fencing& fencing_;
    OwnerTable& table_;
    Stopping& stopping_;
    FailedStarts& failed_starts_;
    AddressClaims& claims_;
    StandingOrders& orders_;
    PerGroup<GroupLine> lines_;
};

}  // namespace hb::resource
