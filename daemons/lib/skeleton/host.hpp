// Host and Daemon: what the shell of a daemon is given, and what it is asked.
//
// A shell has no clock, no timer and no channel of its own: its host hands them out. In a process
// that is the skeleton (daemon_main.hpp); in the simulator it is a node of virtual time, so the
// seeds run the shells that nodes run.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "common/base/event.hpp"
#include "common/base/time.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/message.hpp"
#include "common/runtime/clock.hpp"
#include "common/runtime/send_result.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::skeleton {

using ipc::Program;
using runtime::SendResult;

// Lives longer than its daemon.
class Host {
  public:
    virtual ~Host() = default;
    [[nodiscard]] virtual runtime::Clock& clock() = 0;
    [[nodiscard]] MonoTime now() { return clock().now(); }
    virtual void log(const Event& event) = 0;

    // To a neighbour. kClosed when it is not there (it will be told everything when it is back).
    virtual SendResult send(Program to, ipc::Message message) = 0;
    [[nodiscard]] virtual bool has(Program neighbour) const = 0;
    // What waits here because the neighbour does not read fast enough; 0: the kernel has all of it.
    [[nodiscard]] virtual std::size_t queued_bytes(Program neighbour) const = 0;
    // Delivers now (on_message) everything that the neighbour sent so far: for a daemon that must
    // not decide before it has read. Not inside on_message.
    virtual void drain(Program neighbour) = 0;
    // It sent what it may not. on_neighbour_gone follows, from the loop.
    virtual void fault(Program neighbour, std::string_view reason) = 0;

    // To the master. CallStarted answers kSent only when the master has it whatever happens to us.
    virtual SendResult tell_master(const ipc::DaemonToMaster& message) = 0;

    // Ends the loop after this callback; the process exits with the code.
    virtual void exit(int code) = 0;
};

// A daemon's shell. All callbacks come from its host, one at a time.
class Daemon {
  public:
    virtual ~Daemon() = default;
    virtual void on_neighbour(Program neighbour) noexcept = 0;
    // What `from` may say to this daemon, and nothing else.
    virtual void on_message(Program from, ipc::Message message) noexcept = 0;
    virtual void on_neighbour_gone(Program neighbour) noexcept = 0;
    // Every message of hb-master that has no call of its own below.
    virtual void on_master(const ipc::MasterToDaemon&) noexcept {}
    // This process handled nothing for longer than 3/4 deadtime though it had to (L5). First of
    // all, before anything that waited meanwhile is read.
    virtual void on_gap(Duration) noexcept {}
    // A daemon that gaps concern is woken to see them: when nothing else woke it for that limit
    // divided by this. 0: they do not, and on_gap() is not called.
    [[nodiscard]] virtual unsigned looks_for_gaps() const noexcept { return 0; }

    // Asked for the master, where a watchdog is configured: false wants this host to be reset (G5).
    [[nodiscard]] virtual bool is_well() noexcept { return true; }

    virtual void on_control_socket(runtime::UniqueFd) noexcept {}
    // To the process that makes the checks of this user (hb-health only).
    virtual void on_checker(const std::string& /*user*/, runtime::UniqueFd) noexcept {}
    // The configuration was read again. Could `fresh` be had? Why not, or empty. Changes nothing.
    [[nodiscard]] virtual std::string prepare_settings(const ipc::Setup&) noexcept { return {}; }
    // It is had: the Setup that the daemon was made with says so already (its keys are wiped when
    // this returns). `before`: what it said before.
    virtual void adopt_settings(const ipc::Setup& /*before*/) noexcept {}
    // A serial line that it asked for, or why it is not there.
    virtual void on_line(const std::string&, runtime::UniqueFd, const std::string&) noexcept {}
    // hb-master asks for it regularly, and shows it in the status.
    [[nodiscard]] virtual std::optional<HostTrouble> trouble() noexcept { return std::nullopt; }
    // The orderly end. By default the process exits 0.
    virtual void on_stop(Host& host) noexcept { host.exit(0); }
    // Nothing will respawn this process. By default it exits 1. (What was sent to the master and to
    // neighbours before an exit is still delivered, within a second.)
    virtual void on_master_gone(Host& host) noexcept { host.exit(1); }
};

}  // namespace hb::skeleton
