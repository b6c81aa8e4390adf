// `hactl upgrade`: restarts the suite into the installed programs, while the groups keep running.
#pragma once

#include <string>

#include "common/base/version.hpp"
#include "daemons/control/exit_code.hpp"

namespace CLI {
class App;
}

namespace hb::hactl {

struct UpgradeOptions {
    std::string config_dir = kConfigDir;
    bool dry_run = false;
    bool is_sure = false;
    bool only_this_node = false;
};

void add_upgrade(CLI::App& app, UpgradeOptions& options);
[[nodiscard]] control::ExitCode run_upgrade(const UpgradeOptions& options,
                                            const std::string& run_dir);

}  // namespace hb::hactl
