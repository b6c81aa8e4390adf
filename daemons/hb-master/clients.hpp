// The programs that hb-master starts beside its daemons: those of `respawn` lines, hb-notify for
// each `notify` line and for hooks, hb-web, and the checkers of hb-health. Only a `respawn` line
// goes through a shell, as in Heartbeat; the others are started as their row of the table of
// programs says.
#pragma once

#include <string>
#include <vector>

#include "common/config/load.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/hb-master/supervisor_core.hpp"
#include "daemons/skeleton/program_table.hpp"

namespace hb::master {

struct Options;

inline constexpr int kMemoryFd = 3;  // of a client that has one

struct RespawnClient {
    ClientLine line;
    runtime::ChildSpec start;  // without descriptors; no environment: that of all clients
    bool is_checker = false;   // it gets a channel to hb-health
    bool has_memory = false;   // it gets Prepared::client_memory
};

[[nodiscard]] std::vector<RespawnClient> clients_of(const Options& options,
                                                    const config::Loaded& loaded,
                                                    const skeleton::Accounts& accounts,
                                                    log::Logger& log);

}  // namespace hb::master
