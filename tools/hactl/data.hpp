// `hactl data`: the copies of replicated data, and the admin's two ways to change them.
#pragma once

#include <string>

#include "common/base/ipc/admin.hpp"
#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

struct DataOptions {
    std::string run_dir;
    std::string group;  // as people call it
    bool json = false;
    bool is_sure = false;  // do not ask
    bool dry_run = false;
    unsigned timeout = 60;  // seconds until a forced group has to run
};

[[nodiscard]] control::ExitCode run_data(const DataOptions& options);
// `kind` is kDataRebuild or kDataForce. It says what is at stake, and asks before it acts.
[[nodiscard]] control::ExitCode run_data_change(const DataOptions& options, ipc::RequestKind kind);

}  // namespace hb::hactl
