// What a request of an admin makes true in the end, and how far it is. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_status.hpp"

namespace hb::control {

// Made from the status just before the request, and shown statuses from after its answer. A standby
// is true when nothing of its scope is on this node, and what was here then runs on another one.
class Wish {
  public:
    // With `waits_drained`, a move too is complete only when its drain has ended.
    Wish(const ipc::AdminRequest& request, const ClusterStatus& before, bool waits_drained = false);

    // Empty when it has come true; else what is still to happen, for people, group by group.
    [[nodiscard]] std::vector<std::string> missing(const ClusterStatus& now) const;

    // Why it will not come true: a start failed, the request was cancelled, or its group was
    // removed. Empty: it may.
    [[nodiscard]] std::string failed(const ClusterStatus& now) const;

    // A standby is complete only when the connections of its groups have finished (K6).
    [[nodiscard]] bool awaits_drain(const GroupSummary& group) const;

    // Whether the group has yet to leave the node on which it runs.
    [[nodiscard]] bool moves(const GroupSummary& group) const;

  private:
    struct Meant {
        std::string shown;
        bool was_here = false;
        TransitionId transition;
        std::optional<NodeId> owner;
    };

    [[nodiscard]] bool is_open(const GroupSummary& group, NodeId self) const;
    [[nodiscard]] bool is_fulfilled(const GroupSummary& group, NodeId self) const;
    // None: a standby, for which any other node will do.
    [[nodiscard]] std::optional<NodeId> destination(const GroupSummary& group, NodeId self) const;
    [[nodiscard]] std::string removed(const ClusterStatus& now) const;
    [[nodiscard]] std::string failed_start(const GroupSummary& group,
                                           const ClusterStatus& now) const;
    [[nodiscard]] std::string failed_order(const GroupSummary& group,
                                           const ClusterStatus& now) const;
    [[nodiscard]] bool is_cancelled(const GroupSummary& group, const ClusterStatus& now) const;
    [[nodiscard]] std::string why_cancelled(const GroupSummary& group,
                                            const ClusterStatus& now) const;
    [[nodiscard]] std::string last_start_error(const GroupSummary& group,
                                               const ClusterStatus& now) const;

    ipc::AdminRequest request_;
    bool waits_drained_;
    NodeId node_;                        // that carries the request out
    std::map<GroupName, Meant> groups_;  // those of its scope when it was made
};

}  // namespace hb::control
