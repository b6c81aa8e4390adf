// Status and events as text for people. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/fence_record.hpp"
#include "common/status/incident.hpp"
#include "common/status/verdict.hpp"

namespace hb::hactl {

[[nodiscard]] inline const std::string& name_of(const ClusterStatus& status, NodeId node) {
    return status.nodes.at(rank(node)).name;
}

// Nothing stops such a group, so its state remains "running".
[[nodiscard]] inline bool has_failed_in_maintenance(const GroupSummary& group,
                                                    const Verdict& verdict) {
    return group.maintenance && group.state == GroupState::kRunning &&
           !verdict.of(group).is_served();
}

// How it is shown. Nothing is wrapped where `columns` is 0: programs read lines.
struct Look {
    unsigned columns = 0;
    bool colour = false;
    bool details = false;  // of the problems, the membership and the services
};

// Begins with the verdict.
[[nodiscard]] std::string show(const ClusterStatus& status, const Look& look = {});
// "All well: ...", or each problem and what to do.
[[nodiscard]] std::string show_verdict(const ClusterStatus& status, const Verdict& verdict,
                                       const Look& look = {});

// Each set of replicated data with its copies, and then these problems.
[[nodiscard]] std::string show_data(const ClusterStatus& status,
                                    const std::vector<Problem>& problems);

// Each health check, and what it says on each node. `now`: unix time.
[[nodiscard]] std::string show_health(const ClusterStatus& status, std::uint64_t now);

// Why groups are not running, as events, where that is news: hb-membership's own events tell what
// nodes, links and groups do, not what they wait for.
[[nodiscard]] std::vector<Event> waiting_groups(const ClusterStatus& before,
                                                const ClusterStatus& after);

[[nodiscard]] std::string show_fence_history(const ClusterStatus& status,
                                             const std::vector<FenceRecord>& history);

}  // namespace hb::hactl
