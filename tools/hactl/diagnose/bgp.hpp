// hactl bgp: prints the configuration that a routing daemon needs for this cluster. It changes
// nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

struct BgpOptions {
    std::string config_dir;
    std::string daemon = {};  // "bird" or "frr"
    std::vector<std::string> neighbors = {};
    std::uint32_t own_as = 0;
    std::uint32_t neighbor_as = 0;
    bool bfd = false;
    bool json = false;
};
[[nodiscard]] control::ExitCode run_bgp(const BgpOptions& options);

}  // namespace hb::hactl
