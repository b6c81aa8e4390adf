#include "daemons/hb-health/host_checks.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>

#include "common/config/command_words.hpp"
#include "common/config/redaction.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/hb-health/dns_question.hpp"
#include "daemons/hb-health/http_answer.hpp"
#include "daemons/hb-health/tls_talk.hpp"
#include "daemons/skeleton/line_command.hpp"

namespace hb::health {

namespace {

using Ended = std::function<void(std::string problem)>;
using Made = std::function<void(CheckResult result)>;

constexpr int kNagiosWarning = 1;

struct Url {
    std::string endpoint;  // "127.0.0.1:80"
    std::string path;
};
Url url_of(std::string_view text) {
    const bool is_https = text.starts_with("https:");
    text.remove_prefix(text.find("//") + 2);
    const std::size_t slash = text.find('/');
    std::string endpoint(text.substr(0, slash));
    const bool has_port = endpoint.rfind(':') != std::string::npos && !endpoint.ends_with(']');
    if (!has_port) endpoint += is_https ? ":443" : ":80";
    return {endpoint, slash == std::string_view::npos ? "/" : std::string(text.substr(slash))};
}

// A connection, and for HTTP a question and its answer.
class Connected final : public HostChecks::Running {
  public:
    Connected(runtime::EventLoop& loop, const config::HealthCheck& check, Ended ended)
        : ended_(std::move(ended)),
          word_(config::unquoted(check.word)),
          event_(loop, [this](runtime::Readiness ready) noexcept { go_on(ready); }),
          timeout_(loop, [this]() noexcept { ended_("no answer in time"); }) {
        timeout_.arm(runtime::now() + check.timeout);
        std::string endpoint = check.target;
        if (check.kind != config::CheckKind::kTcp) {
            const Url url = url_of(config::unquoted(check.target, check.secrets));
            endpoint = url.endpoint;
            question_ = fmt::format(
                "GET {} HTTP/1.0\r\nHost: {}\r\nUser-Agent: ha-suite\r\nConnection: close\r\n\r\n",
                url.path, check.host.empty() ? url.endpoint : check.host);
        }
        const runtime::SocketAddress to = runtime::socket_address(endpoint);
        if (check.kind == config::CheckKind::kHttps)
            tls_server_ = {check.host, ip_address(to).to_string(), check.unverified};
        socket_.reset(::socket(to.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        const bool begins = socket_ && (::connect(socket_.get(), &to.any, size_of(to)) == 0 ||
                                        errno == EINPROGRESS);
        if (begins)
            event_.watch(socket_.get(), runtime::Interest::kWrite);
        else
            ended_(std::strerror(errno));
    }

  private:
    void go_on(runtime::Readiness ready) {
        int error = 0;
        socklen_t size = sizeof error;
        ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
        if (error != 0) return end(std::strerror(error));
        if (tls_server_) return go_on_by_tls();
        if (ready.writable && question_.empty()) return end({});
        if (ready.writable) {
            const ssize_t sent =
                ::send(socket_.get(), question_.data(), question_.size(), MSG_NOSIGNAL);
            if (sent != static_cast<ssize_t>(question_.size())) return end("it takes no question");
            return event_.watch(socket_.get(), runtime::Interest::kRead);
        }
        std::array<char, 4096> bytes;
        const ssize_t got = ::recv(socket_.get(), bytes.data(), bytes.size(), 0);
        if (got < 0 && (errno == EAGAIN || errno == EINTR)) return;
        if (got > 0) answer_.append(bytes.data(), static_cast<std::size_t>(got));
        if (got <= 0 || answer_.size() > kMostAnswer) end(judge_http(answer_, word_));
    }
    void go_on_by_tls() {
        if (!tls_) tls_.emplace(socket_.get(), *tls_server_, question_);
        const runtime::Interest next = tls_->go_on();
        if (next != runtime::Interest::kNone) return event_.watch(socket_.get(), next);
        end(tls_->problem().empty() ? judge_http(tls_->answer(), word_) : tls_->problem());
    }
    void end(std::string problem) {
        event_.cancel();
        timeout_.disarm();
        ended_(std::move(problem));
    }

    Ended ended_;
    std::string word_;
    std::string question_;  // empty: to be connected is enough
    std::string answer_;
    std::optional<TlsServer> tls_server_;  // kHttps
    runtime::UniqueFd socket_;
    std::optional<TlsTalk> tls_;
    runtime::FdEvent event_;
    runtime::Timer timeout_;
};

// One question by UDP. An answer that is lost is a failure as well: `fall` allows for that.
class Asked final : public HostChecks::Running {
  public:
    Asked(runtime::EventLoop& loop, const config::HealthCheck& check, Ended ended)
        : ended_(std::move(ended)),
          event_(loop, [this](runtime::Readiness) noexcept { answered(); }),
          timeout_(loop, [this]() noexcept { ended_("no answer in time"); }) {
        timeout_.arm(runtime::now() + check.timeout);
        const std::size_t blank = check.target.find(' ');
        std::string server = check.target.substr(0, blank);
        if (const auto plain = IpAddress::parse(server))
            server = fmt::format(fmt::runtime(plain->is_v4() ? "{}:53" : "[{}]:53"), server);
        const runtime::SocketAddress to = runtime::socket_address(server);
        socket_.reset(::socket(to.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        const std::string question = dns_question(kId, check.target.substr(blank + 1));
        if (socket_ && ::connect(socket_.get(), &to.any, size_of(to)) == 0 &&
            ::send(socket_.get(), question.data(), question.size(), 0) > 0)
            event_.watch(socket_.get(), runtime::Interest::kRead);
        else
            ended_(std::strerror(errno));
    }

  private:
    // Each question has a socket of its own.
    static constexpr std::uint16_t kId = 0x6861;

    void answered() {
        std::array<char, 1500> bytes;
        const ssize_t got = ::recv(socket_.get(), bytes.data(), bytes.size(), 0);
        event_.cancel();
        timeout_.disarm();
        ended_(got < 0 ? std::strerror(errno)
                       : judge_dns(kId, {bytes.data(), static_cast<std::size_t>(got)}));
    }

    Ended ended_;
    runtime::UniqueFd socket_;
    runtime::FdEvent event_;
    runtime::Timer timeout_;
};

class Unit final : public HostChecks::Running {
  public:
    Unit(runtime::EventLoop& loop, UnitStates& states, std::uint64_t id,
         const config::HealthCheck& check, const UnitStates::Answer& ended)
        : states_(states), id_(id), timeout_(loop, [ended]() noexcept {
              ended({"systemd does not answer in time", false});
          }) {
        timeout_.arm(runtime::now() + check.timeout);
        states_.ask(id_, check.target, ended);
    }
    ~Unit() override { states_.forget(id_); }

  private:
    UnitStates& states_;
    std::uint64_t id_;
    runtime::Timer timeout_;
};

// hb-health keeps the group of its checks there (program_table.cpp). A checker has only one.
gid_t saved_gid() {
    gid_t real = 0;
    gid_t effective = 0;
    gid_t saved = 0;
    ::getresgid(&real, &effective, &saved);
    return saved;
}

class Program final : public HostChecks::Running {
  public:
    Program(runtime::EventLoop& loop, const config::HealthCheck& check, Made made)
        : made_(std::move(made)), is_nagios_(check.kind == config::CheckKind::kNagios) {
        const config::CommandWords command = config::split_command(check.target, check.secrets);
        runtime::ChildSpec start{.environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C"},
                                 .death_signal = SIGKILL,
                                 .timeout = check.timeout,
                                 .grace = Duration::zero(),
                                 .is_ordinary = true,
                                 .has_sigpipe = true,
                                 .gid = saved_gid()};
        skeleton::set_command(command, start);
        std::vector<std::string> arguments(command.words.begin() + 1, command.words.end());
        for (const std::string& written : check.environment) {
            const std::string variable = config::unquoted(written, check.secrets);
            const std::size_t value = variable.find('=') + 1;
            std::erase_if(start.environment, [&](const std::string& other) {
                return other.starts_with(variable.substr(0, value));
            });
            start.environment.push_back(variable);
            arguments.push_back(variable.substr(value));
        }
        redacted_ = config::Redaction(arguments, check.secrets);
        auto child = runtime::ChildProcess::start(
            loop, start,
            {.before_exec = {},
             .on_line =
                 [this](std::string_view line) noexcept {
                     if (!line.empty()) last_line_ = redacted_(line);
                 },
             .on_exit = [this](const runtime::ExitStatus& end) noexcept { exited(end); }});
        if (child)
            child_ = std::move(*child);
        else
            made_({.problem = child.error().text});
    }

  private:
    void exited(const runtime::ExitStatus& end) {
        const bool passed = !end.signalled && !end.timed_out &&
                            (end.code == 0 || (is_nagios_ && end.code == kNagiosWarning));
        if (passed) return made_({.output = last_line_});
        const std::string how = end.timed_out ? "no answer in time" : end.to_string();
        made_({.problem = last_line_.empty() ? how : fmt::format("{} ({})", last_line_, how)});
    }

    Made made_;
    bool is_nagios_;
    config::Redaction redacted_;
    std::string last_line_;
    std::unique_ptr<runtime::ChildProcess> child_;
};

bool process_runs(const std::string& name) {
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
        const std::string pid = entry.path().filename().string();
        if (pid.find_first_not_of("0123456789") != std::string::npos) continue;
        std::string comm;
        std::ifstream in(entry.path() / "comm");
        // The kernel keeps fifteen letters.
        if (std::getline(in, comm) && !comm.empty() && comm == name.substr(0, 15)) return true;
    }
    return false;
}

}  // namespace

HostChecks::HostChecks(runtime::EventLoop& loop)
    : loop_(loop), units_(loop), deliver_(loop, [this]() noexcept { deliver(); }) {}

HostChecks::~HostChecks() = default;

void HostChecks::start(const config::HealthCheck& check, Done done) {
    const std::uint64_t id = next_id_++;
    calls_[id].done = std::move(done);
    calls_[id].running = make(check, id);
}

std::unique_ptr<HostChecks::Running> HostChecks::make(const config::HealthCheck& check,
                                                      std::uint64_t id) {
    const Made made = [this, id](CheckResult result) { ended(id, std::move(result)); };
    const Ended ended = [made](std::string problem) { made({.problem = std::move(problem)}); };
    switch (check.kind) {
        case config::CheckKind::kTcp:
        case config::CheckKind::kHttp:
        case config::CheckKind::kHttps:
            return std::make_unique<Connected>(loop_, check, ended);
        case config::CheckKind::kDns:
            return std::make_unique<Asked>(loop_, check, ended);
        case config::CheckKind::kUnit:
            return std::make_unique<Unit>(loop_, units_, id, check, made);
        case config::CheckKind::kScript:
        case config::CheckKind::kNagios:
            return std::make_unique<Program>(loop_, check, made);
        case config::CheckKind::kFile:
            ended(::access(config::unquoted(check.target).c_str(), F_OK) == 0
                      ? ""
                      : std::strerror(errno));
            return nullptr;
        case config::CheckKind::kProcess:
            ended(process_runs(check.target) ? "" : "no process has that name");
            return nullptr;
    }
    return nullptr;
}

// Not inside the call: what runs would end within itself.
void HostChecks::ended(std::uint64_t id, CheckResult result) {
    ended_.emplace_back(id, std::move(result));
    deliver_.schedule();
}

void HostChecks::deliver() noexcept {
    for (const auto& [id, result] : std::exchange(ended_, {})) {
        auto call = calls_.extract(id);
        if (!call.empty()) call.mapped().done(result);
    }
}

}  // namespace hb::health
