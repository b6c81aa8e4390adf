#include "daemons/guards/hb-health/child_checks.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <pwd.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

#include "common/config/command_words.hpp"
#include "common/config/host/script_environment.hpp"
#include "common/config/redaction.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/process_stat.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/guards/hb-health/answers.hpp"
#include "daemons/guards/hb-health/process_list.hpp"
#include "daemons/lib/skeleton/line_command.hpp"

namespace hb::health {

namespace {

constexpr Duration kFirstLook = 2ms;  // a killed process is usually gone by then
constexpr Duration kSweep = 1s;       // long before its number can be that of another group
constexpr int kNagiosWarning = 1;

// Exit codes of a child that looks by itself. For a file, every smaller code but 0 is an errno.
constexpr int kErrnoEnd = 126;  // from here on they are ChildProcess's own
constexpr int kNoProcess = 1, kProcessesHidden = 2;

// hb-health keeps the group of its checks there (program_table.cpp). A checker has only one.
gid_t saved_gid() {
    gid_t real = 0;
    gid_t effective = 0;
    gid_t saved = 0;
    ::getresgid(&real, &effective, &saved);
    return saved;
}

int look_for_file(const std::string& path) {
    if (::access(path.c_str(), F_OK) == 0) return 0;
    return errno < kErrnoEnd ? errno : EIO;
}

int look_for_process(const std::string& name) {
    if (process_runs(name)) return 0;
    return runtime::hides_processes() ? kProcessesHidden : kNoProcess;
}

CheckResult result_of_look(const config::HealthCheck& check, const runtime::ExitStatus& end) {
    if (end.ok()) return {};
    if (end.signalled || end.code >= kErrnoEnd)
        return {"the check's process " + end.to_string(), false};
    if (check.kind == config::CheckKind::kFile) return {.problem = std::strerror(end.code)};
    if (end.code == kNoProcess) return {.problem = "no process has that name"};
    // A line that names a user means that user's processes, and those are visible.
    if (!check.user.empty())
        return {.problem = fmt::format("user {} has no process with that name", check.user)};
    return {"/proc hides the processes of other users (hidepid), so add user= to this health check",
            false};
}

}  // namespace

class ChildChecks::Child final : public RunningCheck {
  public:
    Child(ChildChecks& all, config::HealthCheck check, Made made)
        : all_(all),
          check_(std::move(check)),
          line_(line_of(check_)),
          made_(std::move(made)),
          wait_(all.loop_, [this]() noexcept { begin(); }) {
        begin();
    }
    ~Child() override {
        if (!process_ || process_->pid() <= 0) return;
        kill_descendants(process_->pid());
        all_.linger(line_, process_->pid());
    }
    Child(const Child&) = delete;
    Child& operator=(const Child&) = delete;

    [[nodiscard]] CheckResult overdue() const override {
        if (process_) return {.problem = with_output(kNoAnswerInTime)};
        return {.problem = fmt::format("{}, because an earlier run of this check is still hung",
                                       kNoAnswerInTime)};
    }

  private:
    void begin() {
        all_.forget_the_gone();
        if (all_.lingering_.contains(line_)) {
            wait_.arm(runtime::now() + pause_);
            pause_ *= 2;
            return;
        }
        runtime::ChildSpec start{.argv = {"hb-health"},
                                 .death_signal = SIGKILL,
                                 .is_ordinary = true,
                                 .has_sigpipe = true,
                                 .gid = saved_gid()};
        runtime::UniqueFd errors;
        if (check_.kind == config::CheckKind::kNagios) errors = divert_errors(start);
        if (check_.runs_program())
            set_program(start);
        else if (check_.kind == config::CheckKind::kFile)
            start.function = [this] { return look_for_file(config::unquoted(check_.target)); };
        else
            start.function = [this] { return look_for_process(check_.target); };
        auto process = runtime::ChildProcess::start(
            all_.loop_, start,
            {.on_line = [this](std::string_view line) noexcept { hear(line); },
             .on_exit = [this](const runtime::ExitStatus& end) noexcept { exited(end); }});
        if (process)
            process_ = std::move(*process);
        else  // this says nothing about the service; the self-test reports the host (H4)
            made_({.problem = process.error().text, .is_known = false});
    }

    void set_program(runtime::ChildSpec& start) {
        const config::CommandWords command = config::split_command(check_.target, check_.secrets);
        skeleton::set_command(command, start);
        all_.prepare();
        start.environment = all_.environment_;
        std::vector<std::string> arguments(command.words.begin() + 1, command.words.end());
        for (const std::string& written : check_.environment) {
            const std::string variable = config::unquoted(written, check_.secrets);
            const std::size_t value = variable.find('=') + 1;
            std::erase_if(start.environment, [&](const std::string& other) {
                return other.starts_with(variable.substr(0, value));
            });
            start.environment.push_back(variable);
            arguments.push_back(variable.substr(value));
        }
        redacted_ = config::Redaction(arguments, check_.secrets);
    }

    // A plugin's text is on its standard output: a warning of its interpreter is not. The pipe is
    // read once, at the end, and drops what does not fit. Returns the child's end of it.
    [[nodiscard]] runtime::UniqueFd divert_errors(runtime::ChildSpec& start) {
        std::array<int, 2> ends{};
        if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return {};
        errors_.reset(ends[0]);
        start.fds.push_back({.fd = ends[1], .as = STDERR_FILENO});
        return runtime::UniqueFd(ends[1]);
    }

    // A script's text is its last line, and a plugin's is its first.
    void hear(std::string_view line) {
        if (line.empty()) return;
        if (check_.kind != config::CheckKind::kNagios)
            output_ = redacted_(line);
        else if (!output_)
            output_ = plugin_text(redacted_(line));
    }

    void hear_errors() {
        std::array<char, 1000> bytes;
        const ssize_t got = ::read(errors_.get(), bytes.data(), bytes.size());
        const std::string_view text(bytes.data(), got > 0 ? static_cast<std::size_t>(got) : 0);
        hear(text.substr(0, text.find('\n')));
    }

    [[nodiscard]] std::string with_output(const std::string& how) const {
        const std::string output = output_.value_or("");
        return output.empty() ? how : fmt::format("{} ({})", output, how);
    }

    void exited(const runtime::ExitStatus& end) {
        if (!check_.runs_program()) return made_(result_of_look(check_, end));
        if (errors_) hear_errors();
        const bool is_warning = check_.kind == config::CheckKind::kNagios && !end.signalled &&
                                end.code == kNagiosWarning;
        if (end.ok() || is_warning) return made_({.output = output_.value_or("")});
        made_({.problem = with_output(end.to_string())});
    }

    ChildChecks& all_;
    config::HealthCheck check_;
    std::string line_;
    Made made_;
    config::Redaction redacted_;
    std::optional<std::string> output_;
    runtime::UniqueFd errors_;
    Duration pause_ = kFirstLook;
    runtime::Timer wait_;  // for the process of an earlier check
    std::unique_ptr<runtime::ChildProcess> process_;
};

ChildChecks::ChildChecks(runtime::EventLoop& loop)
    : loop_(loop), sweep_(loop, [this]() noexcept { forget_the_gone(); }) {}

void ChildChecks::prepare() {
    if (!environment_.empty()) return;
    environment_ = {fmt::format("PATH={}", config::kScriptPath), "LC_ALL=C"};
    const passwd* const user = ::getpwuid(::geteuid());
    environment_.push_back(fmt::format("HOME={}", user != nullptr ? user->pw_dir : "/"));
    if (user == nullptr) return;
    for (const char* name : {"USER", "LOGNAME"})
        environment_.push_back(fmt::format("{}={}", name, user->pw_name));
}

std::unique_ptr<RunningCheck> ChildChecks::start(const config::HealthCheck& check, Made made) {
    return std::make_unique<Child>(*this, check, std::move(made));
}

void ChildChecks::linger(const std::string& line, pid_t group) {
    lingering_.emplace(line, group);
    sweep_.arm(runtime::now() + kSweep);
}

void ChildChecks::forget_the_gone() {
    std::erase_if(lingering_, [](const auto& killed) {
        ::waitpid(killed.second, nullptr, WNOHANG);  // a zombie would count as a member
        return !runtime::group_exists(killed.second);
    });
    if (!lingering_.empty()) sweep_.arm(runtime::now() + kSweep);
}

}  // namespace hb::health
