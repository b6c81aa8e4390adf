// The commands of hactl that ask the running suite. Each prints for itself and says the exit code.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/time.hpp"
#include "common/base/version.hpp"
#include "common/config/file_set.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/reload_outcome.hpp"
#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

using control::ExitCode;

struct StatusOptions {
    std::string run_dir;
    bool json = false;
    bool watch = false;
    bool details = false;
    bool check = false;  // only whether all is well, also as exit code
    bool wait = false;   // until all is well, or `timeout` has passed
    Duration timeout = 60s;
};
[[nodiscard]] ExitCode run_status(const StatusOptions& options);

// What the health checks say, on each node.
[[nodiscard]] ExitCode run_health(const std::string& run_dir, bool json);

struct EventsOptions {
    std::string run_dir;
    bool json = false;
};
[[nodiscard]] ExitCode run_events(const EventsOptions& options);

struct RequestOptions {
    std::string run_dir;
    ipc::RequestKind kind{};
    ipc::Scope scope = ipc::Scope::kAll;
    std::string group;  // as people call it
    bool stay = false;
    std::string target;  // node, for a move and for fencing
    bool force = false;  // for a fencing
    bool json = false;
    bool wait = true;
    Duration timeout = 60s;
    bool persist = false;
    bool dry_run = false;
    std::string node = {};  // that is to carry the request out; empty: this one
};
[[nodiscard]] ExitCode run_request(const RequestOptions& options);

struct LogLevelOptions {
    std::string run_dir;
    std::optional<unsigned> level;  // none: what is it?
    bool dry_run = false;
    bool json = false;
};
[[nodiscard]] ExitCode run_log_level(const LogLevelOptions& options);
struct ReloadOptions {
    std::string run_dir;
    bool dry_run = false;
    bool json = false;
};
[[nodiscard]] ExitCode run_reload(const ReloadOptions& options);
struct ApplyOptions {
    std::string run_dir;
    std::vector<std::string> names;  // of files; none: all three
    bool force = false;              // they replace newer files of other nodes, too
    bool dry_run = false;
    bool json = false;
    bool restart = false;  // settings that need it come into effect by a restart of all nodes
    bool cancel = false;
    std::string config_dir = kConfigDir;
    bool is_sure = false;
    config::FileSet texts = {};  // of `hactl edit`: they are applied instead of the files on disk
    std::string group = {};      // only the files of this group are applied
    bool resolve = false;        // they win where another node has changed the same file
};
// The files of this node, on all nodes or on none.
[[nodiscard]] ExitCode run_apply(const ApplyOptions& options);
// Lets the admin edit copies of the named files, and applies those.
[[nodiscard]] ExitCode run_edit(ApplyOptions options);
[[nodiscard]] std::string show_reload(const ReloadOutcome& outcome, bool dry_run);

}  // namespace hb::hactl
