// The part of a status that is about replicated data, from the reports of the nodes. Pure.
#pragma once

#include <vector>

#include "common/config/settings.hpp"
#include "common/model/cluster_status.hpp"

namespace hb {

[[nodiscard]] std::vector<DataSummary> summarize_data(const StatusView& view,
                                                      const config::Settings& settings);

}  // namespace hb
