// `hactl init` on a running cluster, with a new address or only with --on-both: one change gives
// all nodes the lines that a new pair would have, and then each node prepares the units.
#pragma once

#include "tools/hactl/change/first_files.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// Otherwise the command is meant to send the existing files to a host that joins.
[[nodiscard]] bool is_completion(const Session& session, const Wanted& wanted);
[[nodiscard]] ExitCode complete_groups(const Session& session, Wanted wanted);

}  // namespace hb::hactl
