// `hactl rehearse`: tries on the real cluster whether it would survive its faults. Every fault ends
// by itself, and hb-finish brings the groups back when this process ends, in whatever way.
#pragma once

#include <string>

#include "daemons/control/exit_code.hpp"

namespace hb::rehearsal {

struct Options {
    std::string config_dir;
    std::string libexec_dir;  // where hb-notify is
    std::string run_dir;
    unsigned timeout = 120;  // seconds for one step
    bool dry_run = false;
    bool is_sure = false;
    bool json = false;
    bool has_hands = false;
};

[[nodiscard]] control::ExitCode run_rehearsal(const Options& options);

}  // namespace hb::rehearsal
