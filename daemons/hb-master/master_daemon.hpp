// MasterDaemon: the host of Supervisor. It carries out its actions, and tells it what happened.
//
// It owns the processes, the master's ends of their channels, the control socket until it is handed
// to hb-membership, the files on disk. It has no socket to a network; from its children it takes
// the few messages of proto/master.proto, and kills a child that sends anything else.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/runtime/child_process.hpp"
#include "common/runtime/events.hpp"
#include "daemons/hb-master/boot_guard.hpp"
#include "daemons/hb-master/core/supervisor.hpp"
#include "daemons/hb-master/group_files/group_files.hpp"
#include "daemons/hb-master/host_files.hpp"
#include "daemons/hb-master/host_settings.hpp"
#include "daemons/hb-master/host_trees.hpp"
#include "daemons/hb-master/log_control.hpp"
#include "daemons/hb-master/mount_guard.hpp"
#include "daemons/hb-master/rehearsal_end.hpp"
#include "daemons/hb-master/state/call_record.hpp"
#include "daemons/hb-master/suite.hpp"
#include "daemons/hb-master/trouble_watch.hpp"
#include "daemons/hb-master/upgrade_watch.hpp"
#include "daemons/hb-master/watchdog/watchdog_shell.hpp"

namespace hb::master {

class MasterDaemon final : private MasterHost {
  public:
    MasterDaemon(Prepared prepared, log::Logger& log);
    ~MasterDaemon() override;
    MasterDaemon(const MasterDaemon&) = delete;
    MasterDaemon& operator=(const MasterDaemon&) = delete;

    // Until the suite has ended: the exit code.
    [[nodiscard]] int run();
    [[nodiscard]] bool is_restarting() const { return supervisor_.is_restarting(); }

  private:
    void send(Program to, const ipc::MasterToDaemon& message) override;
    void carry_out(const SupervisorAction& action) override;
    void act(const StartProgram& action);
    void act(const Connect& action);
    void act(const KillProgram& action);
    void act(const TellStop& action);
    void act(const StartClient& action);
    void act(const EndClient& action);
    void act(const KillGroup& action);
    void act(const SuiteReady& action);
    void act(const ResourcesEnded& action);
    void act(const SuiteEnded& action);
    void act(const Event& action);

    void hear(Program from, const ipc::DaemonToMaster& message,
              const std::vector<runtime::UniqueFd>& fds);
    void enlarge_buffer(int socket);
    void stop_for_admin() noexcept;
    // The settings that a daemon is started with now.
    [[nodiscard]] const config::Loaded& settings_for(Program program);
    [[nodiscard]] runtime::UniqueFd open_checker(std::size_t client);
    void tell_of_checker(std::size_t client);
    void replace_checker(const std::string& user);

    void watch_groups() noexcept;
    bool kill_call(int group) noexcept;
    void reap_orphans() noexcept;
    void open_control_socket();

    Suite suite_;
    LogControl logs_;
    UpgradeWatch upgrades_{suite_};
    BootGuard boot_guard_{suite_};
    MountGuard mount_guard_{suite_, [this] { troubles_.update(); }};
    HostSettings settings_;
    Supervisor supervisor_;
    CallRecord calls_;
    RehearsalEnd rehearsal_;
    HostFiles files_;
    ChangeKeeper keeper_;
    HostTrees trees_;
    GroupFiles group_files_;
    FileOrders orders_;
    TroubleWatch troubles_;
    std::optional<Watchdog> watchdog_;  // none configured, or not armed any more
    runtime::UniqueFd control_;
    std::map<std::size_t, std::unique_ptr<runtime::ChildProcess>> clients_;
    std::map<std::size_t, runtime::UniqueFd> checkers_;  // hb-health's ends of their channels
    std::set<int> dying_groups_;
    bool has_said_small_buffers_ = false;
    bool has_said_receive_buffers_ = false;
    bool is_stopped_by_admin_ = false;
    int exit_code_ = 0;
    runtime::Defer reap_more_;
    runtime::Timer groups_;
    runtime::SignalEvent terminate_;
    runtime::SignalEvent interrupt_;
    runtime::SignalEvent hangup_;
    runtime::SignalEvent new_rehearsal_;
    runtime::SignalEvent child_;
};

}  // namespace hb::master
