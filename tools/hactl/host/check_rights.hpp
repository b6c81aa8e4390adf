// hactl check: whether the user of each health check can reach what the check needs. Only root can
// find that out, by a child with the user, groups and confinement of the check. No check is made.
#pragma once

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

void check_rights_of_checks(const config::Settings& settings, config::Diagnostics& diagnostics);

}  // namespace hb::hactl
