// `hactl node add` and `hactl node remove`: they edit the files, say what that means, and have all
// nodes change to them as one step (change_run.hpp).
#pragma once

#include <string>

#include "daemons/control/exit_code.hpp"
#include "tools/hactl/set_up.hpp"

namespace hb::hactl {

struct NodeOptions {
    std::string config_dir;
    std::string run_dir;
    std::string name;
    unsigned port = kSetUpPort;
    bool is_sure = false;
    bool dry_run = false;
};

[[nodiscard]] ExitCode run_node_add(const NodeOptions& options);
[[nodiscard]] ExitCode run_node_remove(const NodeOptions& options);

}  // namespace hb::hactl
