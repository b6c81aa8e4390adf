// TimeoutLatch: keeps a group from being moved twice for timeouts of a check on all nodes (T4). An
// overloaded server can look hung, and its load follows the address to the next node.
//
// The coordinator marks the row of a move for a timeout, and the new owner sets its latch. While
// that is set, a timeout does not move the group, and the group does not fail back.
// Any other failure counts as usual. The latch ends when the owner has passed its checks for ten
// minutes, when it loses the group, or by a cleanup.
#pragma once

#include <set>

#include "common/ipc/health_resource.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class TimeoutLatch {
  public:
    static constexpr Duration kLasts = 10min;

    TimeoutLatch(const Situation& known, Outbox& outbox) : known_(known), outbox_(outbox) {}

    void add_group(GroupSlot slot) { latches_.add(slot); }
    void heard(const ipc::GroupsHealth& health);
    // Takes over from an earlier life of this process. The ten minutes begin again.
    void adopt(const Group& g, const GroupReport& published);
    void follow(MonoTime now);
    // Returns whether the latch was set.
    bool forget(const Group& g, bool dry_run);

    // These two answer for any member, by its report.
    [[nodiscard]] bool is_set(NodeId node, const Group& g) const;
    // Whether all checks that fail there have timed out.
    [[nodiscard]] bool times_out(NodeId node, const Group& g) const;

    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Latch {
        bool is_set = false;
        MonoTime ends = kForever;  // for as long as a check does not pass
        TransitionId seen;         // a row sets the latch only once
    };

    const Situation& known_;
    Outbox& outbox_;
    PerGroup<Latch> latches_;
    std::set<GroupName> timing_out_;
    std::set<GroupName> not_passing_;
};

}  // namespace hb::resource
