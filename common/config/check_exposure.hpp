// What on this host lets others in: keys that are no secret, and files that every user can change.
// All of it works, so these are warnings, and only `hactl check` looks for them.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/load.hpp"

namespace hb::config {

void check_exposure(const Loaded& loaded, const std::string& config_dir, Diagnostics& diagnostics);

}  // namespace hb::config
