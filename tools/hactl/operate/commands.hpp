// The commands that tell the running cluster what to do with its groups and nodes.
#pragma once

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

[[nodiscard]] ExitCode run_request(ipc::RequestKind kind, Session& session);
[[nodiscard]] ExitCode run_here(const Session& session);
[[nodiscard]] ExitCode run_lost(const Session& session);
[[nodiscard]] ExitCode run_upgrade(const Session& session);
void print_request_failure(const Session& session, const Stop& stop);

}  // namespace hb::hactl
