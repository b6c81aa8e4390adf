#include "daemons/hb-master/master_daemon.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "common/base/limits.hpp"
#include "common/base/overloaded.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/cgroup.hpp"
#include "common/runtime/cgroup_tree.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/client_output.hpp"
#include "daemons/hb-master/needed_capabilities.hpp"
#include "daemons/hb-master/serial_device.hpp"
#include "daemons/lib/skeleton/arguments.hpp"

namespace hb::master {

namespace {

constexpr Duration kGroupPoll = 5ms;    // until killed calls are gone
constexpr Duration kClientGrace = 30s;  // between SIGTERM and SIGKILL

Exit exit_of(const runtime::ExitStatus& status) {
    return {.signalled = status.signalled, .code = status.code, .text = status.to_string()};
}

}  // namespace

MasterDaemon::MasterDaemon(Prepared prepared, log::Logger& log)
    : suite_(std::move(prepared), log),
      logs_(suite_),
      settings_(suite_, logs_,
                [this] {
                    boot_guard_.disable_services();
                    mount_guard_.look_soon();
                    group_files_.configure(suite_.prepared.loaded.settings, config::nearby_driver);
                    troubles_.reloaded();
                }),
      supervisor_(suite_.loop, *this, settings_, suite_.core),
      calls_(suite_.prepared.options.run_dir),
      rehearsal_(suite_, [this] { troubles_.update(); }),
      files_(suite_),
      keeper_(suite_.loop, *this, files_, supervisor_, suite_.prepared.change,
              [this] { troubles_.update(); }),
      trees_(suite_, [this](std::uint64_t key,
                            const std::string& name) { group_files_.touched(key, name); }),
      group_files_(
          suite_.loop, trees_, trees_.public_key(),
          [this](Program to, const ipc::MasterToDaemon& message) { send(to, message); },
          [this] { troubles_.update(); }),
      orders_(suite_.loop, *this, files_, supervisor_, keeper_, suite_.prepared.files,
              &group_files_),
      troubles_(
          suite_, orders_,
          [this](ipc::HostTroubles& report) {
              keeper_.fill(report);
              rehearsal_.fill(report);
              report.record.group_files = group_files_.report();
              if (calls_.trouble()) report.troubles.push_back(*calls_.trouble());
              report.troubles.append_range(mount_guard_.troubles());
          },
          [this](std::size_t client, int signal) {
              if (const auto at = clients_.find(client); at != clients_.end())
                  at->second->signal_group(signal);
          },
          [this] { mount_guard_.look_soon(); }),
      reap_more_(suite_.loop, [this]() noexcept { reap_orphans(); }),
      groups_(suite_.loop, [this]() noexcept { watch_groups(); }),
      terminate_(suite_.loop, SIGTERM, [this]() noexcept { stop_for_admin(); }),
      interrupt_(suite_.loop, SIGINT, [this]() noexcept { stop_for_admin(); }),
      hangup_(suite_.loop, SIGHUP,
              [this]() noexcept { supervisor_.reload().ask(Reload::Wanted{}); }),
      new_rehearsal_(suite_.loop, SIGURG, [this]() noexcept { rehearsal_.look(); }),
      child_(suite_.loop, SIGCHLD, [this]() noexcept { reap_orphans(); }) {
    // What hb-resource's agents leave behind becomes our child, so that we can tell what it is.
    if (::prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0)
        suite_.log.log(Level::kWarn, "no-subreaper",
                       "ha-suite cannot adopt the processes that resource agents leave behind "
                       "(PR_SET_CHILD_SUBREAPER failed). Startup continues");
    logs_.look_at_files();
    open_control_socket();
    group_files_.configure(suite_.prepared.loaded.settings, config::nearby_driver);
}

MasterDaemon::~MasterDaemon() {
    ::unlink((suite_.prepared.options.run_dir + "/control").c_str());
    if (!suite_.prepared.cgroup_tree.empty())
        runtime::tidy_cgroup_tree(suite_.prepared.cgroup_tree);
    wipe(suite_.prepared.loaded);
    wipe(suite_.prepared.files);
}

void MasterDaemon::open_control_socket() {
    // hb-membership decides which user may ask for what; users outside haclient can connect only if
    // apiauth lets one of them look.
    const ipc::Lookers& lookers = suite_.prepared.lookers;
    const bool for_others = !lookers.uids.empty() || !lookers.gids.empty();
    auto control =
        runtime::listen_at(suite_.prepared.options.run_dir + "/control", for_others ? 0666 : 0660,
                           0, suite_.prepared.accounts.haclient);
    if (!control) throw std::runtime_error(control.error().text);
    control_ = std::move(*control);
}

int MasterDaemon::run() {
    // From here on this host is reset unless the suite runs, and ends, as it should.
    const config::Settings& settings = suite_.prepared.loaded.settings;
    if (!settings.watchdog.empty()) {
        std::optional<ArmedWatchdog> armed =
            arm_watchdog(settings, suite_.prepared.options.run_dir, suite_.log);
        if (!armed) return kExitFailed;
        watchdog_.emplace(suite_.loop, suite_.log, std::move(*armed), settings.deadtime);
    }
    boot_guard_.disable_services();
    mount_guard_.look_soon();
    suite_.service.status("starting");
    supervisor_.start();
    suite_.loop.run();
    suite_.state.finish();
    for (const StateRow& row : kStateTable)
        if (is_stopped_by_admin_ && row.survives == Survives::kCrash)
            ::unlink(state_path(suite_.prepared.options.run_dir, row.file).c_str());
    return exit_code_;
}

void MasterDaemon::stop_for_admin() noexcept {
    is_stopped_by_admin_ = true;
    supervisor_.handle(StopAsked{});
}

// ---- for Supervisor

void MasterDaemon::send(Program to, const ipc::MasterToDaemon& message) {
    if (DaemonProcess* daemon = suite_.find(to)) daemon->send(message);
}

const config::Loaded& MasterDaemon::settings_for(Program program) {
    return supervisor_.reload().starts_with_fresh(program) ? settings_.fresh()
                                                           : suite_.prepared.loaded;
}

void MasterDaemon::carry_out(const SupervisorAction& action) {
    std::visit([this](const auto& a) { act(a); }, action);
}

void MasterDaemon::act(const StartProgram& action) {
    const Program program = action.program;
    const std::string name = to_string(program);
    const bool wants_realtime =
        suite_.prepared.options.realtime && suite_.prepared.loaded.settings.realtime;
    const skeleton::Arguments arguments{
        .log = suite_.prepared.options.log,
        .debug = suite_.prepared.loaded.settings.debug > 0,
        .realtime = wants_realtime ? static_cast<int>(suite_.prepared.loaded.settings.rtprio) : 0,
        .host = suite_.prepared.loaded.own_node,
        .accounts = suite_.prepared.accounts,
        .binds_low_port =
            program == Program::kComm && has_low_heartbeat_port(settings_for(program).settings)};
    const std::string path = find_program(suite_.prepared.options.libexec_dir, name);
    // The peers' deadtime runs during a respawn, so loading the program must not wait for a busy
    // host.
    const int priority =
        action.respawn > 1 ? skeleton::realtime_priority(program, arguments.realtime) : 0;
    auto started = DaemonProcess::start(
        suite_.loop,
        {.program = program,
         .argv = skeleton::to_argv(path, arguments),
         .file = program_file(path),
         .environment = daemon_environment(),
         .suite_lock = suite_.prepared.lock.suite_fd(),
         .realtime_priority = priority},
        {.on_message =
             [this, program](const ipc::DaemonToMaster& m,
                             const std::vector<runtime::UniqueFd>& fds) noexcept {
                 hear(program, m, fds);
             },
         .on_malformed =
             [this, program](std::string_view problem) noexcept {
                 supervisor_.handle(FaultFound{program, Program::kMaster, std::string(problem)});
             },
         .on_exit =
             [this, program](const runtime::ExitStatus& status) noexcept {
                 troubles_.daemon_ended(program);
                 Exit end = exit_of(status);
                 end.is_rehearsed =
                     rehearsal_.is_rehearsing() && end.signalled && end.code == SIGKILL;
                 supervisor_.daemon_ended(program, std::move(end));
             }});
    if (!started) {
        suite_.daemons.erase(program);
        supervisor_.handle(
            ProgramExited{program,
                          {.code = kExitFailed,
                           .text = fmt::format("could not be started: {}", started.error().text)}});
        return;
    }
    DaemonProcess& daemon = *(suite_.daemons[program] = std::move(*started));
    suite_.log.log(
        Level::kInfo, "daemon-started",
        fmt::format("started {} (pid {}{})", name, daemon.pid(),
                    action.respawn > 1 ? fmt::format(", start number {}", action.respawn) : ""),
        {{"HB_PROGRAM", name}});
    daemon.send(suite_.prepared.log_files.message(), suite_.prepared.log_files.descriptors());
    ipc::Setup setup = suite_.setup_for(program, action.respawn, settings_for(program));
    daemon.send(setup);
    if (setup.keys) wipe(*setup.keys);
    if (program == Program::kHealth)
        for (const auto& [client, channel] : checkers_)
            tell_of_checker(client);
    if (program == Program::kMembership) {
        std::vector<runtime::UniqueFd> fds;
        fds.emplace_back(::fcntl(control_.get(), F_DUPFD_CLOEXEC, 3));
        daemon.send(ipc::ControlSocket{}, std::move(fds));
        upgrades_.tell_newcomer();
    }
    troubles_.daemon_started(program);
    group_files_.daemon_started(program);
}

void MasterDaemon::act(const Connect& action) {
    DaemonProcess* a = suite_.find(action.a);
    DaemonProcess* b = suite_.find(action.b);
    if (a == nullptr || b == nullptr) return;  // it could not be started: on its way again
    auto pair = runtime::make_channel_pair();
    if (!pair) {
        suite_.log.log(Level::kError, "no-channel", pair.error().text);
        a->kill();  // to try again
        return;
    }
    if (pair->largest < limits::kChannelBytes && !has_said_small_buffers_) {
        has_said_small_buffers_ = true;
        suite_.log.log(
            Level::kWarn, "small-buffers",
            fmt::format(
                "on this host, a message between the daemons is limited to {} bytes. If you have "
                "more than a few hundred groups, raise the sysctl net.core.wmem_max",
                pair->largest));
    }
    const auto give = [](DaemonProcess& to, Program neighbour, runtime::UniqueFd end) {
        std::vector<runtime::UniqueFd> fds;
        fds.push_back(std::move(end));
        to.send(ipc::NeighbourChannel{neighbour}, std::move(fds));
    };
    give(*a, action.b, std::move(pair->first));
    give(*b, action.a, std::move(pair->second));
}

void MasterDaemon::act(const KillProgram& action) {
    if (DaemonProcess* daemon = suite_.find(action.program)) daemon->kill();
}

void MasterDaemon::act(const TellStop& action) {
    suite_.service.stopping(fmt::format("stopping: waiting for {}", to_string(action.program)));
    send(action.program, ipc::Stop{});
    troubles_.update();
}

void MasterDaemon::act(const StartClient& action) {
    const RespawnClient& client = suite_.prepared.clients.at(action.client);
    runtime::UniqueFd channel;
    if (client.is_checker) channel = open_checker(action.client);
    runtime::ChildSpec start = client.start;
    const runtime::Identity who = start.identity.value_or(
        skeleton::identity_of(skeleton::Role::kWeb, suite_.prepared.accounts));
    suite_.log.log(
        Level::kInfo, "client-started",
        fmt::format("Starting child client \"{}\" ({},{})", client.line.command, who.uid, who.gid));
    if (start.environment.empty())
        start.environment = client_environment(suite_.prepared.options, suite_.prepared.loaded);
    if (client.tells_roles || client.message_line)
        give_role_memory(suite_.prepared.options.run_dir, start);
    troubles_.client_starts(action.client, start);
    if (client.has_memory && suite_.prepared.client_memory)
        start.fds.push_back({.fd = suite_.prepared.client_memory.get(), .as = kMemoryFd});
    if (channel) start.fds.push_back({.fd = channel.get(), .as = skeleton::kMasterFd});
    runtime::ChildProcess::Callbacks callbacks{
        .on_exit = [this, index = action.client](const runtime::ExitStatus& status) noexcept {
            checkers_.erase(index);
            troubles_.client_ended(index);
            supervisor_.handle(ClientExited{index, exit_of(status)});
        }};
    if (start.capture_output)
        callbacks.on_line = ClientOutput(client.name, suite_.prepared.options.log);
    auto started = runtime::ChildProcess::start(suite_.loop, start, std::move(callbacks));
    if (started) {
        clients_[action.client] = std::move(*started);
        return;
    }
    troubles_.client_ended(action.client);
    supervisor_.handle(
        ClientExited{action.client,
                     {.code = kExitFailed,
                      .text = fmt::format("could not be started: {}", started.error().text)}});
}

// Its end of the channel. We keep the other one for each hb-health that there will be.
runtime::UniqueFd MasterDaemon::open_checker(std::size_t client) {
    auto pair = runtime::make_channel_pair();
    if (!pair) {
        suite_.log.log(Level::kError, "no-channel", pair.error().text);
        return {};
    }
    checkers_[client] = std::move(pair->first);
    tell_of_checker(client);
    return std::move(pair->second);
}

void MasterDaemon::tell_of_checker(std::size_t client) {
    DaemonProcess* const health = suite_.find(Program::kHealth);
    if (health == nullptr) return;
    std::vector<runtime::UniqueFd> fds;
    fds.emplace_back(::fcntl(checkers_.at(client).get(), F_DUPFD_CLOEXEC, 3));
    health->send(ipc::CheckerChannel{suite_.prepared.clients.at(client).line.user}, std::move(fds));
}

// It is started again like any client that has ended.
void MasterDaemon::replace_checker(const std::string& user) {
    for (const auto& [client, channel] : checkers_) {
        const auto process = clients_.find(client);
        if (process == clients_.end() || suite_.prepared.clients.at(client).line.user != user)
            continue;
        suite_.log.log(
            Level::kError, "checker-silent",
            fmt::format("the health check process for user {} does not answer: killing it", user));
        process->second->signal_group(SIGKILL);
    }
}

void MasterDaemon::act(const EndClient& action) {
    const auto at = clients_.find(action.client);
    if (at != clients_.end()) at->second->end(kClientGrace);
}

// The call's process group, and its cgroup for what left the process group. False: nothing is left.
bool MasterDaemon::kill_call(int group) noexcept {
    const bool is_left = runtime::group_exists(group);
    if (is_left) runtime::signal_group(group, SIGKILL);
    const std::string path = calls_.cgroup_of(group);
    if (path.empty()) return is_left;
    const auto cgroup = runtime::Cgroup::open(path);
    if (!cgroup) return is_left;
    if (!(*cgroup)->is_empty()) {
        (*cgroup)->kill();
        return true;
    }
    return !(*cgroup)->remove() || is_left;
}

void MasterDaemon::act(const KillGroup& action) {
    (void)kill_call(action.group);
    dying_groups_.insert(action.group);
    groups_.arm(runtime::now() + kGroupPoll);
}

void MasterDaemon::watch_groups() noexcept {
    reap_orphans();
    for (auto at = dying_groups_.begin(); at != dying_groups_.end();) {
        const int group = *at;
        if (kill_call(group)) {  // also what was forked meanwhile
            ++at;
            continue;
        }
        at = dying_groups_.erase(at);
        calls_.remove(group);
        supervisor_.handle(GroupGone{group});
    }
    if (!dying_groups_.empty()) groups_.arm(runtime::now() + kGroupPoll);
}

void MasterDaemon::act(const SuiteReady&) {
    suite_.is_ready = true;
    suite_.log.log(Level::kInfo, "suite-ready", "all daemons are ready");
    suite_.service.ready("running");
}

// The watchdog is disarmed only when no resource is left: one that could not be stopped is left to
// the device.
void MasterDaemon::act(const ResourcesEnded& action) {
    if (watchdog_) watchdog_->resources_ended(action.rest);
}

void MasterDaemon::act(const SuiteEnded& action) {
    exit_code_ =
        supervisor_.is_restarting() ? kExitFailed : action.exit_code;  // systemd starts it again
    watchdog_.reset();
    suite_.loop.stop();
}

void MasterDaemon::act(const Event& action) {
    suite_.log.log(action);
}

// ---- what daemons say

void MasterDaemon::hear(Program from, const ipc::DaemonToMaster& message,
                        const std::vector<runtime::UniqueFd>& fds) {
    if (!supervisor_.hear(from, message)) return;
    suite_.memory.hear(from, message);
    std::visit(Overloaded{
                   [&](const ipc::Ready&) { troubles_.daemon_answered(from); },
                   [&](const ipc::StillHere& m) { troubles_.daemon_answered(from, m.trouble); },
                   [&](const ipc::CleanedUp& m) { troubles_.cleaned_up(m.groups); },
                   [&](const ipc::CheckerSilent& m) { replace_checker(m.user); },
                   [&](const ipc::CallStarted& m) {
                       const std::string& tree = suite_.prepared.cgroup_tree;
                       calls_.add(m.group, tree.empty() || m.cgroup == 0
                                               ? std::string()
                                               : runtime::call_cgroup(tree, m.cgroup));
                   },
                   [&](const ipc::CallFinished& m) { calls_.remove(m.group); },
                   [&](const ipc::Alive& m) {
                       if (watchdog_) watchdog_->report(from, m.well);
                   },
                   [&](const ipc::EnlargeBuffer&) {
                       for (const runtime::UniqueFd& fd : fds)
                           enlarge_buffer(fd.get());
                   },
                   [&](const ipc::SetLogLevel& m) { logs_.set_debug(m.debug, m.who); },
                   [&](const ipc::OpenLine& m) {
                       auto [answer, line] = open_line(suite_.prepared.loaded.settings, m.device);
                       if (DaemonProcess* comm = suite_.find(from))
                           comm->send(answer, std::move(line));
                   },
                   [&](const ipc::FilesOrder& m) { orders_.carry_out(m); },
                   [&](const ipc::NextPhase& m) { keeper_.take_step(m); },
                   [&](const Parcel& m) { group_files_.hear(m); },
                   [&](const ipc::PeersFiles& m) { group_files_.hear(m); },
                   [&](const ipc::FilesUse& m) { group_files_.hear(m); },
                   [](const auto&) {},  // Supervisor or NodeMemory has handled it
               },
               message);
}

// hb-comm hears strangers, so this process chooses the size, and looks at the kind of the socket.
void MasterDaemon::enlarge_buffer(int socket) {
    int domain = 0;
    socklen_t size = sizeof domain;
    if (::getsockopt(socket, SOL_SOCKET, SO_DOMAIN, &domain, &size) != 0) return;
    if (domain != AF_INET && domain != AF_INET6) return;
    const int bytes = limits::kReceiveBytes;
    if (::setsockopt(socket, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes) == 0) return;
    if (has_said_receive_buffers_) return;
    has_said_receive_buffers_ = true;
    suite_.log.log(
        Level::kNotice, "small-receive-buffers",
        fmt::format(
            "cannot enlarge the receive buffers to {} bytes ({}). Heartbeats may be lost if the "
            "heartbeat port is flooded with packets. Raise the sysctl net.core.rmem_max",
            bytes, std::strerror(errno)));
}

// ---- signals and time

// After every SIGCHLD: the suite's own children are looked at through their pidfds, what was
// adopted from hb-resource is only reaped.
void MasterDaemon::reap_orphans() noexcept {
    for (int i = 0; i < 1000; ++i) {
        siginfo_t info{};
        if (::waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == 0) return;
        // If hb-resource died, its last words say which of the orphans are unfinished calls: their
        // numbers must not become free before that is known.
        for (const Program program : kStartOrder)
            if (DaemonProcess* daemon = suite_.find(program)) daemon->check();
        runtime::ChildProcess::check(suite_.loop, info.si_pid);
        ::waitid(P_PID, static_cast<id_t>(info.si_pid), &info, WEXITED | WNOHANG);
    }
    reap_more_.schedule();
}

}  // namespace hb::master
