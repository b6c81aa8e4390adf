// `hactl node add`, `remove` and `replace`: they edit the files, say what that means, and have all
// nodes change to them as one step (change_run.hpp).
#pragma once

#include <string>

#include "daemons/control/exit_code.hpp"
#include "tools/hactl/setup/set_up.hpp"

namespace hb::hactl {

struct NodeOptions {
    std::string config_dir;
    std::string run_dir;
    std::string name;
    unsigned port = kSetUpPort;
    bool is_sure = false;
    bool dry_run = false;
    std::string new_name = {};  // of the host that replaces the node; empty: the same
    bool rotates_key = false;
    bool json = false;
    std::string state_dir = {};
};

[[nodiscard]] ExitCode run_node_add(const NodeOptions& options);
[[nodiscard]] ExitCode run_node_remove(const NodeOptions& options);
[[nodiscard]] ExitCode run_node_replace(const NodeOptions& options);
// Makes this host, whose suite is stopped, forget its cluster.
[[nodiscard]] ExitCode run_node_reset(const NodeOptions& options);

}  // namespace hb::hactl
