// The addresses that belong to this host itself, and for which a neighbour can ask (G8, G18).
#pragma once

#include <vector>

#include "common/net/kernel_table.hpp"
#include "daemons/hb-resource/ownership/ownership_core.hpp"

namespace hb::resource {

[[nodiscard]] std::vector<OwnNetwork> own_networks(const config::Settings& settings,
                                                   const KernelTable& kernel);

}  // namespace hb::resource
