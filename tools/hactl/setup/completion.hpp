// `hactl init --on-both UNIT` on a running cluster: one change gives all nodes the lines that a new
// pair would have, and then each node prepares the unit.
#pragma once

#include "tools/hactl/change/first_files.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// Otherwise the command is meant to send the existing files to a host that joins.
[[nodiscard]] bool is_completion(const Session& session, const Wanted& wanted);
[[nodiscard]] ExitCode complete_groups(const Session& session, Wanted wanted);

}  // namespace hb::hactl
