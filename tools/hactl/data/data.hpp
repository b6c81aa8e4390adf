// `hactl data`: the copies of replicated data, and the admin's ways to change them.
#pragma once

#include <optional>

#include "common/config/data_spec.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

[[nodiscard]] ExitCode run_data(const Session& session);
[[nodiscard]] ExitCode run_data_rebuild(const Session& session);
[[nodiscard]] ExitCode run_data_force(const Session& session);
[[nodiscard]] ExitCode run_data_restart(const Session& session);
[[nodiscard]] ExitCode run_data_restore(const Session& session);
[[nodiscard]] ExitCode run_data_remove(const Session& session);

// ---- of these commands

// Without `acts`, the suite only says what is at stake.
[[nodiscard]] ipc::AdminRequest request_about(const GroupName& group, ipc::RequestKind kind,
                                              bool acts);
// Has every set of the group's data begun a new era on that node, or else on this one?
[[nodiscard]] bool is_forced(const ClusterStatus& before, const ClusterStatus& now,
                             const GroupName& group, std::optional<NodeId> node = {});

// `hactl data force` also finishes this errand.
[[nodiscard]] inline std::string restore_task(const GroupName& group) {
    return "restore " + group;
}

struct OwnDatabase {
    ClusterStatus status;
    config::Settings settings;
    config::DataSpec spec;
};
// The group's PostgreSQL database, for commands that call its driver as root.
[[nodiscard]] OwnDatabase own_database(const Session& session);

}  // namespace hb::hactl
