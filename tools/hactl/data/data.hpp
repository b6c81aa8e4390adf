// `hactl data`: the copies of replicated data, and the admin's ways to change them.
#pragma once

#include <functional>
#include <string>

#include "common/base/version.hpp"
#include "common/config/data_spec.hpp"
#include "common/ipc/admin.hpp"
#include "daemons/control/client.hpp"

namespace hb::hactl {

struct DataOptions {
    std::string run_dir;
    std::string group;  // as people call it
    bool json = false;
    bool is_sure = false;  // do not ask
    bool dry_run = false;
    unsigned timeout = 60;  // seconds until a forced group has to run
    bool deletes_first = false;
    std::string command = {};  // of a restore
    std::string time = {};
    std::string config_dir = kConfigDir;
    std::string node = {};  // whose copy is meant; empty: this one
};

[[nodiscard]] control::ExitCode run_data(const DataOptions& options);
// It says what is at stake, and asks before it acts, unless `kind` is kDataRestart.
[[nodiscard]] control::ExitCode run_data_change(const DataOptions& options, ipc::RequestKind kind);
[[nodiscard]] control::ExitCode run_data_restore(const DataOptions& options);
[[nodiscard]] control::ExitCode run_data_remove(const DataOptions& options);

// ---- of these commands

control::ExitCode data_fails(const control::Trouble& trouble);
[[nodiscard]] std::unexpected<control::Trouble> refusal(const std::string& why);
// Without `acts`, the suite only says what is at stake.
[[nodiscard]] ipc::AdminRequest request_about(const GroupName& group, ipc::RequestKind kind,
                                              bool acts);
[[nodiscard]] control::Outcome<std::string> ask_suite(const std::string& run_dir,
                                                      const ipc::AdminRequest& request);
[[nodiscard]] bool await_status(const std::string& run_dir, Duration patience,
                                const std::function<bool(const ClusterStatus&)>& is_wanted);
// Has every set of the group's data begun a new era on that node, or else on this one?
[[nodiscard]] bool is_forced(const ClusterStatus& before, const ClusterStatus& now,
                             const GroupName& group, std::optional<NodeId> node = {});

struct OwnDatabase {
    ClusterStatus status;
    config::Settings settings;
    config::DataSpec spec;
};
// The group's PostgreSQL database, for commands that call its driver as root.
[[nodiscard]] control::Outcome<OwnDatabase> own_database(const DataOptions& options);

}  // namespace hb::hactl
