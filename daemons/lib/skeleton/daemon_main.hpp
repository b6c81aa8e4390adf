// The skeleton of every daemon that hb-master starts: arguments, log, the channel on fd 3,
// privileges, Setup, neighbours' channels, the end.
//
// What happens, in order:
//   1. Arguments, written by the master (arguments.hpp).
//   2. Real-time priority and locked memory, where asked for; a refusal is one WARN.
//   3. Privileges dropped as program_table.hpp says, and verified. Not so: one ERROR, exit 4.
//   4. Hello to the master, its Hello and Setup; the daemon is made by its factory (may throw:
//      logged, exit 1); Ready is sent.
//   5. The loop. Hello goes first on each neighbour's channel and is checked; the daemon sees
//      messages only, in order. A fresh channel to the same neighbour: the old one is read to its
//      end and on_neighbour_gone called, before on_neighbour (X1).
//
// A reload (SettingsPart, CommitSettings): prepare_settings() is asked, adopt_settings() tells it.
// The log and the limit of gaps follow by themselves; after another deadtime the shorter of both is
// the limit until peers know (docs/internals/protocol.md, L8).
//
// A message of a neighbour that is refused (the daemon calls host.fault()) closes that channel and
// has the sender respawned. The channel to the master closed: on_master_gone().
#pragma once

#include <functional>
#include <memory>

#include "common/log/logger.hpp"
#include "common/runtime/event_loop.hpp"
#include "daemons/lib/skeleton/host.hpp"

namespace hb::skeleton {

// The host of a daemon in a process of its own, for what has sockets and children.
class Process : public Host {
  public:
    [[nodiscard]] virtual runtime::EventLoop& loop() = 0;
    [[nodiscard]] virtual log::Logger& logger() = 0;
    // Has the master give that socket a large receive buffer, soon; nothing is promised.
    virtual void enlarge_buffer(int /*socket*/) {}
};

struct DaemonSpec {
    Program program{};
    // Called once, when Setup is there. `setup` lives as long as the daemon, but its keys are wiped
    // when this returns. May throw.
    std::function<std::unique_ptr<Daemon>(Process& process, const ipc::Setup& setup)> make;
    bool logs_when_idle = false;  // what it has to do comes first (common/log/backlog.hpp)
};

// The whole main(): returns the exit code.
[[nodiscard]] int daemon_main(int argc, char** argv, const DaemonSpec& spec);

}  // namespace hb::skeleton
