// The section of the status page with a card for each node, and for the witness. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "common/model/cluster_status.hpp"
#include "common/status/verdict.hpp"

namespace hb::web {

// `said_ms` is the time of the status.
[[nodiscard]] std::string cards_section(const ClusterStatus& status, const Verdict& verdict,
                                        std::int64_t said_ms, std::int64_t now_ms);

}  // namespace hb::web
