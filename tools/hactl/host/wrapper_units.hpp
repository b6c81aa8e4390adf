// A wrapper is a unit that runs no program, and only pulls in the real ones, as postgresql.service
// does on Debian. It stays active when its server dies. These functions ask systemd, and change
// nothing.
#pragma once

#include <string>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

[[nodiscard]] bool is_wrapper(const std::string& unit);

// The instances that a wrapper starts and stops, such as postgresql@15-main.service. The list is
// empty for any other unit.
[[nodiscard]] std::vector<std::string> instances_behind(const std::string& unit);

// The wrappers that would start some of these units at boot, and nothing else.
[[nodiscard]] std::vector<std::string> wrappers_around(const std::vector<std::string>& units);

// The unit that systemd runs for this resource; empty if a script of the admin's runs instead.
[[nodiscard]] std::string unit_run_for(const config::Resource& resource,
                                       const std::string& config_dir);

// For `hactl check`.
void warn_of_wrappers(const config::Settings& settings, const std::string& config_dir,
                      config::Diagnostics& to);

}  // namespace hb::hactl
