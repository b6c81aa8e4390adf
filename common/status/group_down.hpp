// Why a group is down, in one sentence, and the one thing to do about it. Both are made from the
// members of the status. The group's long `reason` becomes the details. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

// `group-down` or `group-failed`, for a group that no reachable node holds.
[[nodiscard]] Problem why_down(const ClusterStatus& status, const GroupSummary& group);

// The group waits for quorum, or for the witness's vote.
[[nodiscard]] bool lacks_majority(const ClusterStatus& status, const GroupSummary& group);

// "web is down, because it has failed on both nodes: ...", for a group with a failed start.
[[nodiscard]] std::string failed_starts_text(const ClusterStatus& status,
                                             const GroupSummary& group);

// "the check /healthz fails on both nodes: HTTP status 404". Returns an empty text unless one check
// is known to fail on all of these nodes.
[[nodiscard]] std::string failing_check_text(const ClusterStatus& status, const GroupSummary& group,
                                             const std::vector<NodeId>& nodes);

inline constexpr const char* kRepairOrEditCheck =
    "repair the service, or correct the check with 'hactl edit ha.cf'";

}  // namespace hb
