// What `init`, `apply` and `check` say about disks that systemd mounts for a unit. It changes
// nothing.
#pragma once

#include <string>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

void name_pulled_mounts(const config::Settings& settings, const std::string& config_dir,
                        config::Diagnostics& to);

// Refuses a moving unit that needs a disk which its group does not list. What the groups of
// `before` have already is a problem in the status, and must not block another change.
void refuse_unlisted_disks(const config::Settings& settings, const config::Settings& before,
                           const std::string& config_dir, bool is_init);

}  // namespace hb::hactl
