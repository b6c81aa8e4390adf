// hb-resource on a real host: ResourceDaemon with HostAgents and RunDirectory.
#pragma once

#include <memory>

#include "daemons/lib/skeleton/daemon_main.hpp"

namespace hb::resource {

// Throws std::runtime_error.
[[nodiscard]] std::unique_ptr<skeleton::Daemon> make_daemon(skeleton::Process& process,
                                                            const ipc::Setup& setup);

}  // namespace hb::resource
