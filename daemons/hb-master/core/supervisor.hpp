// Supervisor: the shell around SupervisorCore, in hb-master and in the simulator alike. It passes
// the daemons' messages and exits to that core and to Reload, and has its host carry out the
// actions in order.
//
// It owns no process and makes no system call. A daemon that sends a message of another daemon is
// killed and respawned.
#pragma once

#include <deque>
#include <vector>

#include "common/runtime/clock.hpp"
#include "daemons/hb-master/core/master_host.hpp"
#include "daemons/hb-master/core/reload.hpp"

namespace hb::master {

// The daemons that node `self` runs with these settings. The caller adds the clients.
[[nodiscard]] SupervisorSettings supervised_by(const config::Settings& settings, NodeId self);

class Supervisor {
  public:
    Supervisor(runtime::Clock& clock, MasterHost& host, SettingsHost& settings,
               SupervisorCore& core);

    void start();
    // An input that arises while actions are carried out waits for its turn.
    void handle(SupervisorInput input);
    // Returns false if that daemon may not send the message; the host must then ignore it.
    [[nodiscard]] bool hear(Program from, const ipc::DaemonToMaster& message);
    void daemon_ended(Program program, Exit exit);
    // Stops the suite in order. The host then exits so that systemd starts it again.
    void restart();

    [[nodiscard]] bool is_stopping() const { return core_.is_stopping(); }
    [[nodiscard]] bool is_restarting() const { return is_restarting_; }
    [[nodiscard]] Reload& reload() { return reload_; }

  private:
    void deadline() noexcept;
    void carry_out(const std::vector<SupervisorAction>& actions);
    void handle_waiting();

    runtime::Clock& clock_;
    MasterHost& host_;
    SupervisorCore& core_;
    Reload reload_;
    std::deque<SupervisorInput> inputs_;
    bool is_acting_ = false;
    bool is_restarting_ = false;
    runtime::Timer deadline_;
};

}  // namespace hb::master
