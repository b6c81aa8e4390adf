// hactl net: who answers for the addresses, what comes on the links, what stands in the way. It
// changes nothing.
#pragma once

#include <map>
#include <string>

#include "daemons/control/exit_code.hpp"

namespace hb::hactl {

struct NetOptions {
    std::string run_dir;
    std::string config_dir;
    unsigned seconds = 0;  // 0: as long as it takes to hear a few heartbeats
    bool json = false;
};
[[nodiscard]] control::ExitCode run_net(const NetOptions& options);
// Listens for a few heartbeats, and returns the node that sends from each address.
[[nodiscard]] std::map<std::string, std::string> heartbeat_senders(const NetOptions& options);

}  // namespace hb::hactl
