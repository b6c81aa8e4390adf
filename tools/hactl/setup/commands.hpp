// The commands that create a cluster, or change which hosts belong to it.
#pragma once

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

[[nodiscard]] ExitCode run_init(const Session& session);
[[nodiscard]] ExitCode run_join(const Session& session);
[[nodiscard]] ExitCode run_import(const Session& session);
[[nodiscard]] ExitCode run_node_reset(const Session& session);
[[nodiscard]] ExitCode run_node_add(Session& session);
[[nodiscard]] ExitCode run_node_remove(Session& session);
[[nodiscard]] ExitCode run_node_replace(Session& session);
void print_node_failure(const Session& session, const Stop& stop);

}  // namespace hb::hactl
