#include "daemons/lib/skeleton/daemon_main.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <map>
#include <optional>
#include <utility>

#include "common/base/limits.hpp"
#include "common/config/secrets.hpp"
#include "common/ipc/hello.hpp"
#include "common/log/backlog.hpp"
#include "common/model/watchdog_times.hpp"
#include "common/runtime/channel.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/skeleton/arguments.hpp"
#include "daemons/lib/skeleton/gap_limit.hpp"
#include "daemons/lib/skeleton/messages.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "proto/codec.hpp"

namespace hb::skeleton {

namespace {

using runtime::Channel;
using runtime::CloseReason;
using runtime::UniqueFd;

constexpr int kExitFailed = 1;      // start-up, or the master is gone
constexpr int kExitPrivileges = 4;  // LSB: insufficient privilege
constexpr Duration kLastWords = 1s;

using config::wipe;

class Skeleton final : public Process {
  public:
    Skeleton(const DaemonSpec& spec, const Arguments& arguments)
        : spec_(spec),
          log_({.daemon = to_string(spec.program),
                .host = arguments.host,
                .target = arguments.log,
                .least = arguments.debug ? Level::kDebug : Level::kInfo}),
          faults_(loop_, [this]() noexcept { drop_faulty(); }),
          health_(loop_, [this]() noexcept { report_health(); }),
          gap_limit_(loop_, [this](Duration limit) { loop_.set_gap_threshold(limit); }) {
        if (spec.logs_when_idle) backlog_.emplace(loop_, log_);
    }

    [[nodiscard]] int run();

    runtime::EventLoop& loop() override { return loop_; }
    log::Logger& logger() override { return log_; }
    runtime::Clock& clock() override { return loop_; }
    void log(const Event& event) override {
        if (backlog_)
            backlog_->log(event);
        else
            log_.log(event);
    }
    SendResult send(Program to, ipc::Message message) override;
    [[nodiscard]] bool has(Program neighbour) const override;
    [[nodiscard]] std::size_t queued_bytes(Program neighbour) const override;
    void drain(Program neighbour) override;
    void fault(Program neighbour, std::string_view reason) override;
    SendResult tell_master(const ipc::DaemonToMaster& message) override;
    void enlarge_buffer(int socket) override;
    void exit(int code) override;

  private:
    struct Neighbour {
        std::unique_ptr<Channel> channel;
        bool greeted = false;  // its Hello was good: the daemon knows of it
        bool faulty = false;
    };

    [[nodiscard]] std::string own_hello() const;
    void open_master();
    void master_message(std::string_view bytes, std::vector<UniqueFd> fds);
    void master_closed(CloseReason reason);
    void carry_out(ipc::SetupPart& part, std::vector<UniqueFd>& fds);
    void carry_out(ipc::NeighbourChannel& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::ControlSocket& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::CheckerChannel& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::LogFiles& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::SettingsPart& part, std::vector<UniqueFd>& fds);
    void carry_out(ipc::CommitSettings& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::AbandonSettings& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::AreYouThere& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::Stop& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::LineOpened& message, std::vector<UniqueFd>& fds);
    void carry_out(ipc::LogLevel& message, std::vector<UniqueFd>& fds);
    void carry_out(auto& message, std::vector<UniqueFd>&) {
        if (daemon_) daemon_->on_master(std::move(message));
    }
    void set_up(ipc::Setup setup);
    void set_log(const config::Settings& settings);
    void forget_prepared();
    void give_up(std::string_view problem);
    void report_health();

    void neighbour_message(Program from, std::string_view bytes);
    void neighbour_closed(Program from, CloseReason reason);
    void lose(Program neighbour);
    void drop_faulty();
    void last_words();

    const DaemonSpec& spec_;
    runtime::EventLoop loop_;
    log::Logger log_;
    std::optional<log::Backlog> backlog_;
    runtime::Defer faults_;
    runtime::Timer health_;
    GapLimit gap_limit_;
    std::unique_ptr<Channel> master_;
    bool master_greeted_ = false;
    std::string setup_bytes_;
    std::optional<ipc::Setup> setup_;
    std::optional<ipc::Setup> prepared_;  // of a reload, not in effect yet
    std::map<Program, Neighbour> neighbours_;
    int exit_code_ = 0;
    std::unique_ptr<Daemon> daemon_;  // last: it goes first
};

std::string Skeleton::own_hello() const {
    return proto::encode(ipc::Hello{.program = to_string(spec_.program),
                                    .pid = static_cast<std::uint32_t>(::getpid())});
}

int Skeleton::run() {
    open_master();
    loop_.run();
    last_words();
    // hb-master kills a daemon that is slow to tidy up. It would then miss this code, and start a
    // successor that does not come to the same conclusion.
    if (exit_code_ == ipc::kNeverAgain) std::_Exit(exit_code_);
    return exit_code_;
}

void Skeleton::exit(int code) {
    exit_code_ = code;
    loop_.stop();
}

// What waits in a queue is waited for, a little: a LeaveDone must not be lost.
void Skeleton::last_words() {
    const auto all_sent = [&] {
        for (const auto& [program, neighbour] : neighbours_)
            if (neighbour.channel->queued_bytes() > 0) return false;
        return !master_ || master_->queued_bytes() == 0;
    };
    if (all_sent()) return;
    for (auto& [program, neighbour] : neighbours_)
        neighbour.channel->pause();
    master_->pause();
    health_.disarm();
    daemon_.reset();
    const MonoTime until = runtime::now() + kLastWords;
    while (!all_sent() && runtime::now() < until)
        loop_.poll();
}

// ---- the master

void Skeleton::open_master() {
    master_ = std::make_unique<Channel>(
        loop_, UniqueFd(kMasterFd),
        Channel::Callbacks{
            .on_message =
                [this](std::string_view bytes, std::vector<UniqueFd> fds) noexcept {
                    master_message(bytes, std::move(fds));
                },
            .on_closed = [this](CloseReason reason) noexcept { master_closed(reason); }},
        runtime::ChannelOptions{.accepts_descriptors = true});
    master_->send(own_hello());
}

void Skeleton::give_up(std::string_view problem) {
    log_.log(Level::kError, "daemon-start-failed", std::string(problem));
    exit(kExitFailed);
}

void Skeleton::master_message(std::string_view bytes, std::vector<UniqueFd> fds) {
    if (!master_greeted_) {
        const auto hello = proto::decode<ipc::Hello>(bytes);
        if (!hello || hello->program != to_string(Program::kMaster))
            return give_up(fmt::format("hb-master did not send a valid Hello message: {}",
                                       hello ? hello->program : hello.error().text));
        master_greeted_ = true;
        return;
    }
    auto message = proto::decode<ipc::MasterToDaemon>(bytes);
    ::explicit_bzero(loop_.scratch().data(), bytes.size());  // there may be keys in it
    if (!message)
        return give_up(fmt::format("invalid message from hb-master: {}", message.error().text));
    std::visit([&](auto& m) { carry_out(m, fds); }, *message);
}

void Skeleton::master_closed(CloseReason reason) {
    log_.log(Level::kCrit, "master-died",
             fmt::format("Emergency Shutdown: Master Control process died. The connection to "
                         "hb-master has ended. Reason: {}",
                         to_string(reason)));
    if (daemon_)
        daemon_->on_master_gone(*this);
    else
        exit(kExitFailed);
}

SendResult Skeleton::tell_master(const ipc::DaemonToMaster& message) {
    return master_->send(proto::encode(message));
}

void Skeleton::enlarge_buffer(int socket) {
    std::vector<UniqueFd> fds;
    fds.emplace_back(::fcntl(socket, F_DUPFD_CLOEXEC, 3));
    if (fds.front())
        master_->send(proto::encode(ipc::DaemonToMaster(ipc::EnlargeBuffer{})), std::move(fds));
}

void Skeleton::carry_out(ipc::SetupPart& part, std::vector<UniqueFd>&) {
    if (setup_ || setup_bytes_.size() + part.bytes.size() > limits::kSetupBytes)
        return give_up("hb-master sent an invalid Setup message");
    if (setup_bytes_.capacity() == 0) setup_bytes_.reserve(limits::kSetupPartBytes);
    setup_bytes_ += part.bytes;
    wipe(part.bytes);
    if (!part.last) return;
    auto setup = proto::decode<ipc::Setup>(setup_bytes_);
    wipe(setup_bytes_);
    if (!setup)
        return give_up(
            fmt::format("hb-master sent an invalid Setup message: {}", setup.error().text));
    set_up(std::move(*setup));
}

void Skeleton::set_up(ipc::Setup setup) {
    setup_ = std::move(setup);
    const config::Settings& settings = setup_->settings;
    set_log(settings);
    try {
        daemon_ = spec_.make(*this, *setup_);
    } catch (const std::exception& problem) {
        return give_up(fmt::format("cannot start: {}", problem.what()));
    }
    if (setup_->keys) wipe(*setup_->keys);
    setup_->keys.reset();
    const Duration limit = gap_limit_.begin(settings.deadtime);
    if (const unsigned looks = daemon_->looks_for_gaps(); looks > 0)
        loop_.watch_gaps(limit, looks, [this](Duration gap) noexcept {
            if (daemon_) daemon_->on_gap(gap);
        });
    tell_master(ipc::Ready{});
    if (!settings.watchdog.empty()) report_health();
}

void Skeleton::set_log(const config::Settings& settings) {
    log_.set_least(settings.debug > 0 ? Level::kDebug : Level::kInfo);
    log_.set_facility(log::syslog_facility(settings.logfacility));
    log_.set_classic_files(settings.classic_log_lines);
}

// ---- a reload

void Skeleton::forget_prepared() {
    wipe(setup_bytes_);
    if (prepared_ && prepared_->keys) wipe(*prepared_->keys);
    prepared_.reset();
}

void Skeleton::carry_out(ipc::SettingsPart& part, std::vector<UniqueFd>&) {
    if (!daemon_ || setup_bytes_.size() + part.bytes.size() > limits::kSetupBytes)
        return give_up("hb-master sent invalid settings");
    if (prepared_) forget_prepared();
    setup_bytes_.reserve(limits::kSetupPartBytes);
    setup_bytes_ += part.bytes;
    wipe(part.bytes);
    if (!part.last) return;
    auto fresh = proto::decode<ipc::Setup>(setup_bytes_);
    wipe(setup_bytes_);
    if (!fresh)
        return give_up(fmt::format("hb-master sent invalid settings: {}", fresh.error().text));
    prepared_ = std::move(*fresh);
    tell_master(ipc::SettingsPrepared{daemon_->prepare_settings(*prepared_)});
}

void Skeleton::carry_out(ipc::AbandonSettings&, std::vector<UniqueFd>&) {
    forget_prepared();
}

void Skeleton::carry_out(ipc::CommitSettings&, std::vector<UniqueFd>&) {
    if (!daemon_ || !prepared_)
        return give_up("hb-master asked this daemon to apply settings that it never received");
    const ipc::Setup before = *setup_;
    setup_->settings = std::move(prepared_->settings);  // who we are stays
    setup_->digests = prepared_->digests;
    setup_->keys = std::move(prepared_->keys);
    setup_->data_password = std::move(prepared_->data_password);
    setup_->page_keys = std::move(prepared_->page_keys);
    setup_->has_weak_key = prepared_->has_weak_key;
    prepared_.reset();
    const config::Settings& settings = setup_->settings;
    set_log(settings);
    gap_limit_.change(settings.deadtime);
    daemon_->adopt_settings(before);
    if (setup_->keys) wipe(*setup_->keys);
    setup_->keys.reset();
    tell_master(ipc::SettingsAdopted{});
}

void Skeleton::carry_out(ipc::AreYouThere&, std::vector<UniqueFd>&) {
    tell_master(ipc::StillHere{daemon_ ? daemon_->trouble() : std::nullopt});
}

void Skeleton::report_health() {
    tell_master(ipc::Alive{daemon_->is_well()});
    health_.arm(runtime::now() + watchdog_report_interval(setup_->settings.deadtime));
}

void Skeleton::carry_out(ipc::LogFiles& message, std::vector<UniqueFd>& fds) {
    if (fds.size() != std::size_t{message.logfile} + std::size_t{message.debugfile})
        return give_up("hb-master passed the wrong number of log file descriptors");
    UniqueFd logfile = message.logfile ? std::move(fds.front()) : UniqueFd();
    UniqueFd debugfile = message.debugfile ? std::move(fds.back()) : UniqueFd();
    log_.set_files(std::move(logfile), std::move(debugfile));
}

void Skeleton::carry_out(ipc::ControlSocket&, std::vector<UniqueFd>& fds) {
    if (!daemon_ || fds.size() != 1)
        return give_up("hb-master did not pass the control socket to this daemon");
    daemon_->on_control_socket(std::move(fds.front()));
}

void Skeleton::carry_out(ipc::CheckerChannel& message, std::vector<UniqueFd>& fds) {
    if (!daemon_ || fds.size() != 1)
        return give_up("hb-master did not pass a connection to the health checker process");
    daemon_->on_checker(message.user, std::move(fds.front()));
}

void Skeleton::carry_out(ipc::LineOpened& message, std::vector<UniqueFd>& fds) {
    if (!daemon_ || fds.size() != (message.problem.empty() ? 1U : 0U))
        return give_up("hb-master did not pass the serial line to this daemon");
    daemon_->on_line(message.device, fds.empty() ? UniqueFd() : std::move(fds.front()),
                     message.problem);
}

// `setup_` is what the daemon looks at: it has it from now on.
void Skeleton::carry_out(ipc::LogLevel& message, std::vector<UniqueFd>&) {
    log_.set_least(message.debug > 0 ? Level::kDebug : Level::kInfo);
    if (!setup_ || !daemon_) return;
    setup_->settings.debug = message.debug;
    daemon_->on_master(message);
}

void Skeleton::carry_out(ipc::Stop&, std::vector<UniqueFd>&) {
    if (daemon_)
        daemon_->on_stop(*this);
    else
        exit(0);
}

// ---- neighbours

void Skeleton::carry_out(ipc::NeighbourChannel& message, std::vector<UniqueFd>& fds) {
    if (!daemon_ || fds.size() != 1) return give_up("hb-master sent no channel");
    const Program program = message.program;
    // Its predecessor is dead: what it said last is heard before the newcomer's first word (X1).
    if (const auto old = neighbours_.find(program); old != neighbours_.end()) {
        if (!old->second.faulty) old->second.channel->drain();
        lose(program);
    }
    Neighbour& fresh = neighbours_[program];
    fresh.channel = std::make_unique<Channel>(
        loop_, std::move(fds.front()),
        Channel::Callbacks{
            .on_message =
                [this, program](std::string_view bytes, std::vector<UniqueFd>) noexcept {
                    neighbour_message(program, bytes);
                },
            .on_closed = [this, program](
                             CloseReason reason) noexcept { neighbour_closed(program, reason); }});
    fresh.channel->send(own_hello());
}

void Skeleton::neighbour_message(Program from, std::string_view bytes) {
    Neighbour& neighbour = neighbours_.at(from);
    if (neighbour.greeted) {
        auto message = decode(from, spec_.program, bytes);
        if (!message) return fault(from, message.error().text);
        return daemon_->on_message(from, std::move(*message));
    }
    const auto hello = proto::decode<ipc::Hello>(bytes);
    if (!hello) return fault(from, hello.error().text);
    if (hello->program != to_string(from))
        return fault(from, fmt::format("identifies itself as {}", hello->program));
    neighbour.greeted = true;
    daemon_->on_neighbour(from);
}

void Skeleton::neighbour_closed(Program from, CloseReason reason) {
    if (reason != CloseReason::kPeerGone)
        tell_master(ipc::Fault{.neighbour = from, .reason = to_string(reason)});
    lose(from);
}

void Skeleton::lose(Program program) {
    const auto at = neighbours_.find(program);
    if (at == neighbours_.end()) return;
    const bool was_known = at->second.greeted;
    neighbours_.erase(at);  // send() says kClosed from here on
    if (was_known && daemon_) daemon_->on_neighbour_gone(program);
}

SendResult Skeleton::send(Program to, ipc::Message message) {
    const auto at = neighbours_.find(to);
    if (at == neighbours_.end() || !at->second.greeted) return SendResult::kClosed;
    const std::string bytes = encode(message);
    const SendResult sent = at->second.channel->send(bytes);
    if (sent == SendResult::kTooLarge)
        log_.log(Level::kError, "message-too-large",
                 fmt::format("a message of {} bytes is too large to be sent to {}", bytes.size(),
                             to_string(to)));
    return sent;
}

bool Skeleton::has(Program program) const {
    const auto at = neighbours_.find(program);
    return at != neighbours_.end() && at->second.greeted && !at->second.faulty;
}

std::size_t Skeleton::queued_bytes(Program program) const {
    const auto at = neighbours_.find(program);
    return at == neighbours_.end() ? 0 : at->second.channel->queued_bytes();
}

void Skeleton::drain(Program program) {
    const auto at = neighbours_.find(program);
    if (at != neighbours_.end() && !at->second.faulty) at->second.channel->drain();
}

void Skeleton::fault(Program program, std::string_view reason) {
    const auto at = neighbours_.find(program);
    if (at == neighbours_.end() || at->second.faulty) return;
    log_.log(Level::kError, "neighbour-fault",
             fmt::format("received an invalid message from {0} ({1}); {0} will be restarted",
                         to_string(program), reason),
             {{"HB_REASON", std::string(reason)}});
    tell_master(ipc::Fault{.neighbour = program, .reason = std::string(reason)});
    at->second.faulty = true;
    at->second.channel->close();
    faults_.schedule();
}

void Skeleton::drop_faulty() {
    for (auto at = neighbours_.begin(); at != neighbours_.end();) {
        const auto [program, faulty] = std::pair(at->first, at->second.faulty);
        ++at;
        if (faulty) lose(program);
    }
}

int start(const DaemonSpec& spec, const Arguments& arguments) {
    Skeleton skeleton(spec, arguments);
    log::Logger& log = skeleton.logger();
    if (const int priority = realtime_priority(spec.program, arguments.realtime); priority > 0)
        for (const std::string& refused : runtime::apply_realtime(priority))
            log.log(Level::kWarn, "realtime-refused",
                    fmt::format("{}; continuing anyway", refused));
    // The checks have to go on while the host thrashes. hb-master has reported a refusal already.
    if (spec.program == ipc::Program::kHealth && arguments.realtime > 0)
        std::ignore = runtime::lock_memory();

    runtime::PrivilegePlan plan =
        privileges_of(role_of(spec.program), arguments.accounts, arguments.binds_low_port);
    plan.explain_denied = arguments.debug;
    if (const auto dropped = runtime::drop_privileges(plan); !dropped) {
        log.log(Level::kError, "privileges-not-dropped",
                fmt::format("refusing to run, because privileges were not dropped correctly: {}",
                            dropped.error().text));
        return kExitPrivileges;
    }
    return skeleton.run();
}

}  // namespace

int daemon_main(int argc, char** argv, const DaemonSpec& spec) {
    const std::string name = to_string(spec.program);
    ::prctl(PR_SET_NAME, name.c_str());  // hb-master starts it by a descriptor of its file
    const Arguments arguments = parse_arguments(argc, argv, name);
    int type = 0;
    socklen_t length = sizeof type;
    if (::getsockopt(kMasterFd, SOL_SOCKET, SO_TYPE, &type, &length) != 0 ||
        type != SOCK_SEQPACKET) {
        fmt::print(stderr, "{}: this daemon must be started by hb-master, not by hand\n", name);
        return kExitFailed;
    }
    ::signal(SIGPIPE, SIG_IGN);
    // Sent by the kernel when the master's death leaves a stopped process group without a parent.
    ::signal(SIGHUP, SIG_IGN);
    try {
        return start(spec, arguments);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "{}: {}\n", name, problem.what());
        return kExitFailed;
    }
}

}  // namespace hb::skeleton
