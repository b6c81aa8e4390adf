// `hactl lost`: makes sure that hosts are off, shows what waits for them, asks once, and goes on
// without them. Each step can be repeated, so a second call finishes an interrupted one.
#pragma once

#include <string>
#include <vector>

#include "common/base/version.hpp"
#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

struct LostOptions {
    std::string run_dir;
    std::string config_dir = kConfigDir;
    std::vector<std::string> nodes;
    bool accepts_data_loss = false;
    bool force = false;  // an address that answers is no reason to refuse
    bool dry_run = false;
    bool is_sure = false;
    unsigned timeout = 120;  // seconds
};
[[nodiscard]] control::ExitCode run_lost(const LostOptions& options);

}  // namespace hb::hactl
