// Compares the addresses that a reload would give to groups with this host's interfaces.
#pragma once

#include "common/config/load.hpp"

namespace hb::master {

void check_new_addresses(const config::Loaded& running, const config::Settings& fresh,
                         config::Diagnostics& to);

}  // namespace hb::master
