// Whether the other copies of a database can be left alone for good. Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"

namespace hb::hactl {

// A node reports its new role at once, but learns only from the driver's next answer whether WAL is
// left to archive. That answer also names the server, or says why there is none.
[[nodiscard]] inline bool is_examined_replica(const DataReport& report) {
    if (report.role == DataRole::kReplica) return report.server.id != 0;
    return report.role == DataRole::kStopped &&
           (report.needs_admin || report.state == CopyState::kMissing || !report.problem.empty());
}

// Returns the empty text if no node that is up has anything left to do.
[[nodiscard]] inline std::string work_left_on_other_copies(const ClusterStatus& status,
                                                           const DataSummary& data) {
    for (const CopySummary& copy : data.copies) {
        const NodeSummary& node = status.nodes.at(rank(copy.node));
        if (copy.node == status.self) continue;
        if (copy.report && !copy.report->weakness.empty()) return copy.report->weakness;
        if (node.in_view && !(copy.report && is_examined_replica(*copy.report)))
            return node.name + " has not reported yet whether all of its WAL is archived";
    }
    return {};
}

}  // namespace hb::hactl
