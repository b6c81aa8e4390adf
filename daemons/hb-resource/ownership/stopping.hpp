// Stopping: when this node lets go of a group (T8, T11, T12, L2, L3, L5, L10, L11, L14, D29, D30).
#pragma once

#include <string>
#include <utility>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/drains.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/owner_table.hpp"
#include "daemons/hb-resource/ownership/reservations.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Stopping {
  public:
    Stopping(const Situation& known, GroupList& groups, Outbox& outbox, const Contact& contact,
             const MaintenanceRules& maintenance, OwnerTable& table, Drains& drains,
             const Reservations& reservations)
        : known_(known),
          groups_(groups),
          outbox_(outbox),
          contact_(contact),
          maintenance_(maintenance),
          table_(table),
          drains_(drains),
          reservations_(reservations) {}

    // L5. The whole host paused, or all of the suite: what was held may have been taken meanwhile.
    // If only hb-comm did (`all_held` is false), the kernel went on answering for what ran; nothing
    // defended a group that was starting or stopping.
    void after_pause(Duration gap, bool all_held, MonoTime now);
    void stop_what_must(MonoTime now);
    void stop(const Group& g, StateCause why, const std::string& reason);
    // H3: also of a group whose stop is under way, or has failed.
    void kill(const Group& g, const std::string& reason);
    // May a group that was found running after a respawn go on?
    [[nodiscard]] bool may_go_on(const Group& g) const;
    // A stop waits for a part of its group: to be judged again once that was published.
    [[nodiscard]] bool take_waits() { return std::exchange(waits_, false); }

  private:
    void stop_if_it_must(const Group& g, std::optional<OwnerTable::Loads>& counts, MonoTime now);
    // `to` is the next owner, if that is known.
    void stop_as_planned(const Group& g, StateCause why, const std::string& reason,
                         std::optional<NodeId> to, MonoTime now);
    void stop_for_row(const Group& g, const Row& row, MonoTime now);
    void end_start(const Group& g);
    void remove_addresses(const Group& g);
    void give_away(const Group& g, const OwnerTable::Loads& counts, MonoTime now);

    const Situation& known_;
    GroupList& groups_;
    Outbox& outbox_;
    const Contact& contact_;
    const MaintenanceRules& maintenance_;
    OwnerTable& table_;
    Drains& drains_;
    const Reservations& reservations_;
    bool waits_ = false;
};

}  // namespace hb::resource
