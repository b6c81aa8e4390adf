// What has to be true before anything is started: arguments, configuration, users, directories,
// locks, the generation on disk. All that is wrong is said at once; nothing is half started.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/change/cluster_change.hpp"
#include "common/config/checks/assess.hpp"
#include "common/config/file_set.hpp"
#include "common/log/logger.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-master/log_files.hpp"
#include "daemons/hb-master/run_lock.hpp"
#include "daemons/hb-master/state/generation_store.hpp"
#include "daemons/lib/shared/clients.hpp"
#include "daemons/lib/shared/program_files.hpp"

namespace hb::master {

inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;
inline constexpr int kExitPermission = 4;
inline constexpr int kExitNotConfigured = 6;  // as Heartbeat, and LSB

// Everything that the shell runs with.
struct Prepared {
    Options options;
    config::Loaded loaded;
    skeleton::Accounts accounts;
    ipc::Lookers lookers;  // apiauth
    std::vector<RespawnClient> clients;
    LogFiles log_files;  // our own log goes there already
    // A directory of hareader below our own, which that user cannot enter by its path.
    runtime::UniqueFd client_memory;
    std::string cgroup_tree;  // of resource operations; empty: there is none
    RunLock lock;
    GenerationStore store;
    config::FileSet files;         // of `hactl apply`, as on disk
    config::ClusterChange change;  // the newest one
};

// Reads and judges; on failure everything was logged, and `exit_code` says how to end.
[[nodiscard]] std::optional<Prepared> prepare(const Options& options, log::Logger& log,
                                              int& exit_code);

// Puts the files of an open change in place, and returns its record.
Result<config::ClusterChange> settle_change(const Options& options, log::Logger& log);

// Judges the files for a change of the `running` configuration, or without one for a start.
[[nodiscard]] config::Assessment assess_here(const Options& options,
                                             const config::GivenTexts& texts,
                                             const config::Loaded* running);
// From here on the log is what ha.cf says of it, but for its files.
void configure_log(const config::Settings& settings, log::Logger& log);

void log_diagnostics(const std::vector<config::Diagnostic>& diagnostics, log::Logger& log);

}  // namespace hb::master
