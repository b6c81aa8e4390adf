// Finds keys that are no secret, and files that other users can abuse. The suite runs with both,
// so they are warnings, and only `hactl check` looks for them.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/host/load.hpp"

namespace hb::config {

void check_exposure(const Loaded& loaded, const std::string& config_dir, Diagnostics& diagnostics);

}  // namespace hb::config
