// The programs that hb-master starts beside its daemons: those of `respawn` lines, hb-notify for
// each `notify` line and for hooks, hb-web, and the checkers of hb-health. Only a `respawn` line
// goes through a shell, as in Heartbeat; the others are started as their row of the table of
// programs says.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/config/host/load.hpp"
#include "common/log/logger.hpp"
#include "common/model/client_line.hpp"
#include "common/runtime/child_process.hpp"
#include "daemons/lib/skeleton/program_table.hpp"

namespace hb::master {

// The command line of hb-master.
struct Options {
    std::string config_dir;
    std::string state_dir;
    std::string run_dir;
    std::string libexec_dir;
    std::string node;  // empty: nodeinfo, or uname -n
    log::Target log = log::Target::kStderr;
    bool realtime = true;
};

inline constexpr int kMemoryFd = 3;  // of a client that has one

struct RespawnClient {
    ClientLine line;
    runtime::ChildSpec start;  // without descriptors; no environment: that of all clients
    bool is_checker = false;   // it gets a channel to hb-health
    bool has_memory = false;   // it gets Prepared::client_memory
    bool is_watched = false;   // it answers hb-master (skeleton/supervisor_link.hpp)
    bool tells_roles = false;  // it feeds hb-role
    // Both are for the status, and have no secret: its own name, and that of the program it feeds.
    std::string name = {};
    std::string works_for = {};
    std::optional<std::size_t> message_line = {};  // in Settings::notify, if it feeds hb-message
};

[[nodiscard]] std::vector<RespawnClient> clients_of(const Options& options,
                                                    const config::Loaded& loaded,
                                                    const skeleton::Accounts& accounts,
                                                    log::Logger& log);

[[nodiscard]] std::vector<std::string> daemon_environment();
[[nodiscard]] std::vector<std::string> client_environment(const Options& options,
                                                          const config::Loaded& loaded);

// Gives the hb-role or hb-message behind that client a directory of its user in the run directory,
// which outlives the suite but not a reboot. Without one, they remember nothing.
void give_role_memory(const std::string& run_dir, runtime::ChildSpec& client);

}  // namespace hb::master
