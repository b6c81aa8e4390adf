// Wishes for an apply that only root can make: `hactl apply --force`, and the steps of `hactl key
// rotate`.
#pragma once

#include <string>
#include <vector>

#include "common/config/file_set.hpp"
#include "daemons/control/client.hpp"

namespace hb::hactl {

// Refuses while the daemons of this host are those of 0.1.0: they know nothing of proposals.
[[nodiscard]] control::Outcome<void> expect_upgraded_daemons(const ClusterStatus& status);

// hb-master reads the proposal from a file (common/config/file_set.hpp).
[[nodiscard]] control::Outcome<ReloadOutcome> apply_proposal(control::Client& client,
                                                             const std::string& run_dir,
                                                             const config::FileSet& proposal,
                                                             bool dry_run,
                                                             std::vector<std::string> names);

// Those that a killed hactl has left behind may hold a key.
void remove_proposals(const std::string& run_dir);

}  // namespace hb::hactl
