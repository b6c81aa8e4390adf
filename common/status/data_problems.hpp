// The findings on replicated data, and the sentences that status, page and `hactl data` share.
// Pure.
#pragma once

#include <string>

#include "common/model/cluster_status.hpp"
#include "common/status/problem.hpp"

namespace hb {

void add_data_problems(const ClusterStatus& status, const DataSummary& data, Problems& out);

// The name of its group for people.
[[nodiscard]] std::string shown_name(const ClusterStatus& status, const DataSummary& data);
// "replica, in sync"; "being rebuilt, 40 %".
[[nodiscard]] std::string copy_text(const ClusterStatus& status, const DataSummary& data,
                                    const CopySummary& copy);
// The faults in which a mirror can lose writes, by the settings of the suite and of DRBD.
[[nodiscard]] std::vector<std::string> not_covered(const DataSummary& data);
// A sentence that says who replaces a primary that dies.
[[nodiscard]] const char* describe(DataFailover failover);
[[nodiscard]] const char* to_string(DataFailover failover);  // "witness"

}  // namespace hb
