// hactl's part in an apply: it tries the files, asks the admin where a group would stop, and
// chooses how the nodes bring them into effect.
#pragma once

#include "daemons/control/client.hpp"
#include "tools/hactl/commands.hpp"

namespace hb::hactl {

[[nodiscard]] control::Outcome<ReloadOutcome> apply_files(control::Client& client,
                                                          const ClusterStatus& status,
                                                          const ApplyOptions& options);

}  // namespace hb::hactl
