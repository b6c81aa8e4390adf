// Why the suite does not run on this host, and what would start it.
#pragma once

#include <string>

namespace hb::hactl {

// Returns whole lines. They are empty if only root could tell, or if systemd does not run the
// suite.
[[nodiscard]] std::string why_not_running(const std::string& config_dir);

}  // namespace hb::hactl
