#include "daemons/hb-resource/host/script_agent.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "common/base/assert.hpp"
#include "common/base/secret_values.hpp"
#include "common/base/text.hpp"
#include "common/config/host/interpreter.hpp"
#include "common/config/redaction.hpp"
#include "common/log/line_rate.hpp"
#include "common/log/rate_limiter.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-resource/groups/ocf_rules.hpp"
#include "daemons/hb-resource/groups/script_rules.hpp"

namespace hb::resource {

using Outcome = OperationDone::Outcome;

namespace {

constexpr Duration kGrace = 5s;      // between SIGTERM and SIGKILL
constexpr Duration kDying = 2s;      // from SIGKILL to the end, on a busy host
constexpr Duration kLeastTime = 1s;  // for a status after a stop that took all of its time
constexpr const char* kOcfScratch = "/run/resource-agents";  // HA_RSCTMP
constexpr std::size_t kOutputKept = 4096;                    // of a status, to look for words in
constexpr std::string_view kExitReason = config::kOcfExitReason;
constexpr Duration kSlow = 3s;  // a call that has ended by then needs no word in the status
constexpr std::size_t kLastLineBytes = 120;
constexpr Duration kDyingPoll = 5ms;
constexpr std::uint64_t kLinesLogged = 100;  // of one script, each second
constexpr std::size_t kLinesKept = 1000;     // of its standard error

// What a script says on its standard error, apart: "is the server running?" must not be taken for
// an answer.
class ErrorLines {
  public:
    using OnLine = std::move_only_function<void(std::string_view) noexcept>;
    ErrorLines(runtime::EventLoop& loop, OnLine on_line)
        : on_line_(std::move(on_line)),
          event_(loop, [this](runtime::Readiness) noexcept { read(); }),
          go_on_(loop, [this]() noexcept { event_.watch(ours_.get(), runtime::Interest::kRead); }) {
        int ends[2];
        if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return;
        ours_.reset(ends[0]);
        theirs_.reset(ends[1]);
        (void)fcntl(theirs_.get(), F_SETFL, 0);  // the script's end is an ordinary one
        event_.watch(ours_.get(), runtime::Interest::kRead);
    }
    ~ErrorLines() {
        read();
        if (!partial_.empty()) say(partial_);
    }
    ErrorLines(const ErrorLines&) = delete;
    ErrorLines& operator=(const ErrorLines&) = delete;

    [[nodiscard]] int script_end() const { return theirs_.get(); }
    void close_script_end() { theirs_.reset(); }

  private:
    void read() noexcept {
        std::array<char, 4096> buffer;
        for (int i = 0; i < 16 && ours_; i++) {
            const ssize_t n = ::read(ours_.get(), buffer.data(), buffer.size());
            if (n < 0 && (errno == EAGAIN || errno == EINTR)) return;
            if (n <= 0) {
                event_.cancel();
                ours_.reset();
                return;
            }
            for (char c : std::string_view(buffer.data(), static_cast<std::size_t>(n))) {
                if (c != '\n' && partial_.size() < kOutputKept) partial_ += c;
                if (c == '\n') say(std::exchange(partial_, {}));
            }
            if (budget_.spend(static_cast<std::size_t>(n), runtime::now())) continue;
            event_.cancel();
            return go_on_.arm(budget_.resume_at());
        }
    }
    void say(std::string_view line) {
        if (lines_ > kLinesKept) return;
        on_line_(lines_++ < kLinesKept
                     ? line
                     : "(too much error output: the remaining lines are not logged)");
    }
    OnLine on_line_;
    std::string partial_;
    std::size_t lines_ = 0;
    runtime::UniqueFd ours_;
    runtime::UniqueFd theirs_;
    runtime::ReadBudget budget_;
    runtime::FdEvent event_;
    runtime::Timer go_on_;
};

// A script may print a password without the name by which the log would know it.
config::Redaction redaction_for(const ScriptOperation& operation) {
    config::SecretTexts secrets;
    for (const std::string_view value : log::secret_values(operation.word))
        secrets.emplace(value, value);
    if (operation.ocf)
        for (const auto& [name, value] : operation.ocf->parameters)
            if (log::is_secret_name(name)) secrets.emplace(value, value);
    return {{}, secrets};
}

CallUrgency urgency_of(Operation operation) {
    switch (operation) {
        case Operation::kStop:
            return CallUrgency::kStop;
        case Operation::kStart:
            return CallUrgency::kStart;
        case Operation::kStatus:
            return CallUrgency::kStatus;
    }
    HB_UNREACHABLE();
}

}  // namespace

struct ScriptAgent::Call {
    ScriptOperation operation;
    config::Redaction redacted;
    MonoTime deadline{};
    Operation verb{};    // of the script's present run
    std::string output;  // of a status
    bool stderr_says_running = false;
    std::string stop_problem;
    std::string reason;     // an OCF agent's own words for what is wrong
    std::string last_line;  // of its start or stop
    std::unique_ptr<ErrorLines> errors;
    std::unique_ptr<runtime::ChildProcess> process;
    std::unique_ptr<runtime::Timer> dying;  // it should be dead by then
    bool given_up = false;                  // answered, though it has not ended
    CallCgroups::Place place;
    log::LineRate rate{kLinesLogged, 1s};
    bool is_cancelled = false;
    bool is_waiting = false;  // for its turn
    bool is_over = false;     // nothing of it is left, and it was answered

    [[nodiscard]] const char* word_for(Operation what) const {
        return operation.ocf ? ocf_action(what) : to_string(what);
    }
    [[nodiscard]] std::string command(Operation what) const {
        std::string text = operation.script;
        for (const std::string& arg : operation.args)
            text += " " + arg;
        return text + " " + word_for(what);
    }
};

ScriptAgent::ScriptAgent(runtime::EventLoop& loop, std::vector<std::string> environment,
                         std::string cgroup_tree, Callbacks callbacks)
    : loop_(loop),
      environment_(std::move(environment)),
      callbacks_(std::move(callbacks)),
      cgroups_(std::move(cgroup_tree),
               [this](const Event& event) noexcept { callbacks_.on_event(event); }),
      start_more_(loop, [this]() noexcept { start_some(); }),
      start_later_(loop, [this]() noexcept { start_some(); }),
      look_again_(loop, [this]() noexcept { look_at_dying(); }),
      deliver_(loop, [this]() noexcept { deliver(); }) {}

ScriptAgent::~ScriptAgent() = default;

void ScriptAgent::run(ScriptOperation operation) {
    const std::uint64_t id = operation.id;
    const Operation first = operation.operation == Operation::kStop || operation.ocf
                                ? operation.operation
                                : Operation::kStatus;
    auto made = std::make_unique<Call>();
    made->redacted = redaction_for(operation);
    made->operation = std::move(operation);
    const auto [at, fresh] = calls_.emplace(id, std::move(made));
    HB_ASSERT(fresh);
    call(*at->second, first);
}

void ScriptAgent::cancel(std::uint64_t id) {
    const auto found = calls_.find(id);
    if (found == calls_.end()) return;
    Call& call = *found->second;
    if (call.operation.operation == Operation::kStop && !call.operation.may_cancel_stop) return;
    call.is_cancelled = true;
    if (call.process) return call.process->end(Duration::zero());
    if (!call.is_waiting) return;
    call.is_waiting = false;
    pacer_.ended(id);
    finish_cancelled(call, false);
}

// Of a start that was cut short anything may be left; of one that had not begun, nothing.
void ScriptAgent::finish_cancelled(Call& call, bool was_starting) {
    const bool refused = call.operation.operation == Operation::kStart && !was_starting;
    finish(call, refused ? Outcome::kFailed : Outcome::kTimeout, "the operation was cancelled",
           refused);
}

void ScriptAgent::call(Call& call, Operation verb) {
    call.verb = verb;
    call.output.clear();
    call.stderr_says_running = false;
    call.is_waiting = true;
    pacer_.ask(call.operation.id, urgency_of(call.operation.operation));
    start_more_.schedule();
}

// One in each turn of the loop: to fork a process whose memory is locked takes milliseconds, and
// messages wait.
void ScriptAgent::start_some() noexcept {
    const auto id = pacer_.next(runtime::now());
    if (!id) return start_later_.arm(pacer_.next_deadline());
    start(*calls_.at(*id));
    start_more_.schedule();
}

void ScriptAgent::start(Call& call) {
    call.is_waiting = false;
    const Operation verb = call.verb;
    if (call.deadline == MonoTime{}) call.deadline = runtime::now() + call.operation.timeout;
    say(call, verb == Operation::kStatus ? Level::kDebug : Level::kInfo, "script-running",
        fmt::format("Running {}", call.command(verb)));

    const config::Interpreter interpreter = config::interpreter_of(call.operation.script);
    if (!interpreter.problem.empty())
        return not_run(
            call, fmt::format("cannot run {}: {}", call.operation.script, interpreter.problem));
    runtime::ChildSpec spec;
    if (interpreter.is_shell) spec.argv.emplace_back("/bin/sh");
    spec.argv.push_back(call.operation.script);
    spec.argv.insert(spec.argv.end(), call.operation.args.begin(), call.operation.args.end());
    spec.argv.emplace_back(call.word_for(verb));
    if (call.operation.ocf) {
        ::mkdir(kOcfScratch, 0755);  // agents take it for granted
        config::OcfCall& ocf = *call.operation.ocf;
        ocf.action = ocf_action(verb);
        ocf.timeout = call.operation.timeout;
        ocf.interval = call.operation.interval;
        spec.environment = config::ocf_environment(environment_, ocf);
    } else {
        spec.environment = environment_;
        if (call.operation.knows_better && verb == Operation::kStatus)
            spec.environment.emplace_back("SYSTEMCTL_SKIP_REDIRECT=1");
    }
    spec.timeout = std::max(call.deadline - runtime::now(), kLeastTime);
    spec.grace = kGrace;
    spec.is_ordinary = true;
    spec.has_sigpipe = verb != Operation::kStart;
    call.place = cgroups_.make();
    spec.cgroup = call.place.cgroup;
    call.errors.reset();
    if (verb == Operation::kStatus) {
        call.errors = std::make_unique<ErrorLines>(
            loop_, [this, &call](std::string_view text) noexcept { line(call, text, true); });
        if (call.errors->script_end() >= 0)
            spec.fds.push_back({.fd = call.errors->script_end(), .as = STDERR_FILENO});
    }
    const auto group = std::make_shared<pid_t>(-1);
    auto started = runtime::ChildProcess::start(
        loop_, spec,
        {.before_exec =
             [this, group, cgroup = call.place.number](pid_t pid) noexcept {
                 *group = pid;
                 return callbacks_.tell_master(ipc::CallStarted{pid, cgroup});
             },
         .on_line = [this, &call](std::string_view text) noexcept { line(call, text, false); },
         .on_exit =
             [this, &call, group](const runtime::ExitStatus& status) noexcept {
                 callbacks_.tell_master(ipc::CallFinished{*group});
                 exited(call, status);
             }});
    if (call.errors) call.errors->close_script_end();
    if (started) {
        call.process = std::move(*started);
        call.dying =
            std::make_unique<runtime::Timer>(loop_, [this, &call]() noexcept { hangs(call); });
        call.dying->arm(runtime::now() + spec.timeout + spec.grace + kDying);
        return;
    }
    if (*group >= 0) callbacks_.tell_master(ipc::CallFinished{*group});
    cgroups_.settle(std::exchange(call.place, {}), call.operation.group);
    not_run(call, fmt::format("cannot run {}: {}", call.operation.script, started.error().text));
}

// Nothing was asked, and nothing changed.
void ScriptAgent::not_run(Call& call, std::string problem) {
    say(call, Level::kError, "script-not-run", problem);
    pacer_.ended(call.operation.id);
    const Operation asked = call.operation.operation;
    finish(call, asked == Operation::kStatus ? Outcome::kUnknown : Outcome::kFailed,
           std::move(problem), asked == Operation::kStart);
}

void ScriptAgent::line(Call& call, std::string_view text, bool error) {
    if (call.operation.ocf && text.starts_with(kExitReason))
        call.reason = call.redacted(text.substr(kExitReason.size()));
    if (error && text.contains(" is running with pid")) call.stderr_says_running = true;
    if (call.verb == Operation::kStatus && !error && call.output.size() < kOutputKept) {
        call.output += text;
        call.output += '\n';
    }
    if (call.verb != Operation::kStatus &&
        text.find_first_not_of(" \t\r") != std::string_view::npos) {
        call.last_line = shortened(call.redacted(text), kLastLineBytes);
        if (!std::exchange(has_untold_lines_, true)) tell_lines_.arm(runtime::now() + kSlow);
    }
    if (const auto more = call.rate.allow(runtime::now()))
        say(call, call.verb == Operation::kStatus && !error ? Level::kDebug : Level::kInfo,
            "script-output",
            fmt::format("{}: {}{}", call.operation.word, call.redacted(text),
                        log::more_suffix(*more, 1s)));
}

void ScriptAgent::tell_last_lines() noexcept {
    has_untold_lines_ = false;
    std::vector<GroupTrouble> lines;
    for (const auto& [id, call] : calls_)
        if (!call->is_over && !call->last_line.empty() && !call->operation.is_quiet)
            lines.push_back({call->operation.group,
                             fmt::format("{} says: {}", call->operation.word, call->last_line),
                             ConditionKind::kSlow});
    for (const GroupTrouble& line : lines)
        if (callbacks_.on_slow) callbacks_.on_slow(line);
}

// A start that has not ended may still happen, and a stop may not: their groups are what they are
// until it is over. A status means nothing but that there is no answer.
void ScriptAgent::hangs(Call& call) {
    call.dying->disarm();
    const bool is_status = call.operation.operation == Operation::kStatus;
    say(call, Level::kCrit, "call-hangs",
        fmt::format(
            "{} was killed but has not exited, because the process is stuck in the kernel{}",
            call.command(call.verb),
            is_status ? "" : ". Its group is blocked until the process exits"));
    if (!is_status) return;
    call.given_up = true;
    const std::uint64_t id = call.operation.id;
    hanging_.push_back(std::move(calls_.extract(id).mapped()));
    finished_.push_back({id, Outcome::kTimeout, "the process was killed but has not exited"});
    deliver_.schedule();
}

void ScriptAgent::exited(Call& call, const runtime::ExitStatus& status) {
    const runtime::ExitStatus end = status;
    call.errors.reset();  // its last lines are logged now
    if (const std::uint64_t more = std::exchange(call.rate, {kLinesLogged, 1s}).swallowed())
        say(call, Level::kInfo, "script-output",
            fmt::format("{} printed {} more lines, which were not logged", call.operation.word,
                        more));
    // The process object may go inside its own callback, but not before we are through with it.
    const std::unique_ptr<runtime::ChildProcess> process = std::move(call.process);
    if (!process->in_cgroup() || !(end.timed_out || call.is_cancelled) ||
        call.place.cgroup->is_empty())
        return ended(call, end);
    dying_.push_back({&call, end});
    look_again_.arm(runtime::now() + kDyingPoll);
}

// It is over when nothing of it lives (or when hangs() gave it up).
void ScriptAgent::look_at_dying() noexcept {
    for (const Dying& dying : std::exchange(dying_, {})) {
        const runtime::Cgroup& cgroup = *dying.call->place.cgroup;
        if (cgroup.is_empty()) {
            ended(*dying.call, dying.status);
            continue;
        }
        cgroup.kill();
        dying_.push_back(dying);
    }
    if (!dying_.empty()) look_again_.arm(runtime::now() + kDyingPoll);
}

void ScriptAgent::ended(Call& call, const runtime::ExitStatus& end) {
    call.dying->disarm();
    pacer_.ended(call.operation.id);
    start_more_.schedule();
    cgroups_.settle(std::exchange(call.place, {}), call.operation.group);
    if (call.given_up) {
        call.is_over = true;
        return deliver_.schedule();
    }
    if (call.is_cancelled) return finish_cancelled(call, call.verb == Operation::kStart);
    if (call.operation.ocf) return ocf_ended(call, end);
    if (call.verb == Operation::kStatus) return status_ended(call, end);
    if (end.ok()) return finish(call, Outcome::kOk, "");
    std::string problem =
        end.signalled || end.timed_out ? end.to_string() : fmt::format("return code {}", end.code);
    if (!call.last_line.empty()) problem += fmt::format(" ({})", call.last_line);
    say(call, Level::kError, "script-failed",
        end.signalled || end.timed_out
            ? fmt::format("the command '{}' {}{}", call.command(call.verb),
                          end.signalled ? "was " : "", end.to_string())
            : fmt::format("Return code {} from {}", end.code, call.operation.script));
    if (call.verb == Operation::kStart)
        return finish(call, end.timed_out ? Outcome::kTimeout : Outcome::kFailed, problem,
                      call.operation.is_init_script && !end.signalled && is_refusal(end.code));
    call.stop_problem = problem;
    this->call(call, Operation::kStatus);
}

void ScriptAgent::ocf_ended(Call& call, const runtime::ExitStatus& status) {
    OcfOutcome end{Outcome::kFailed, status.to_string()};
    if (status.timed_out)
        end.outcome = Outcome::kTimeout;
    else if (!status.signalled)
        end = ocf_outcome(call.verb, status.code);
    const bool bad = end.outcome == Outcome::kFailed || end.outcome == Outcome::kTimeout;
    if (bad && !call.reason.empty()) end.detail += ": " + call.reason;
    if (bad && call.reason.empty() && call.verb != Operation::kStatus && !call.last_line.empty())
        end.detail += fmt::format(" ({})", call.last_line);
    if (call.operation.operation == Operation::kStop && call.verb == Operation::kStatus)
        return ocf_stop_judged(call, status, end.detail);
    // A status that fails is judged, and logged, by the caller.
    if (bad && call.verb != Operation::kStatus)
        say(call, Level::kError, "script-failed",
            fmt::format("the command '{}' failed: {}", call.command(call.verb), end.detail));
    // Where its software is missing, many an agent fails to start and to stop with the same error.
    if (call.verb == Operation::kStop && end.outcome == Outcome::kFailed &&
        call.operation.never_came_up) {
        call.stop_problem = std::move(end.detail);
        call.reason.clear();
        return this->call(call, Operation::kStatus);
    }
    finish(call, end.outcome, std::move(end.detail), end.refused);
    if (call.verb != Operation::kStatus || status.signalled) return;
    finished_.back().ocf_code = status.code;
    finished_.back().ocf_reason = call.reason;
}

void ScriptAgent::ocf_stop_judged(Call& call, const runtime::ExitStatus& status,
                                  const std::string& said) {
    const bool as_before = !said.empty() && said == call.operation.error_when_stopped;
    if (status.timed_out || status.signalled || !(means_stopped(status.code) || as_before))
        return finish(call, Outcome::kFailed, std::move(call.stop_problem));
    say(call, Level::kWarn, "resource-cannot-tell",
        fmt::format("{} failed to stop: {}. ha-suite treats the resource as stopped, because it "
                    "never started successfully on this node. Its status check returned '{}'",
                    call.operation.word, call.stop_problem, config::ocf_code_text(status.code)));
    finish(call, Outcome::kNotRunning, "");
}

void ScriptAgent::status_ended(Call& call, const runtime::ExitStatus& status) {
    // ldirectord reports on standard error that it runs.
    const bool running = says_running(call.output) || (call.stderr_says_running && status.ok());
    switch (call.operation.operation) {
        case Operation::kStatus:
            if (status.timed_out) return finish(call, Outcome::kTimeout, status.to_string());
            // A probe asks whether something is here.
            if (call.operation.interval == Duration::zero() && says_between(call.output)) {
                finish(call, Outcome::kRunning, "");
                finished_.back().hint = OperationDone::Hint::kChanging;
                return;
            }
            if (says_job_runs(call.output))
                return finish(call, Outcome::kUnknown, "systemd is starting or stopping the unit");
            finish(call, running ? Outcome::kRunning : Outcome::kNotRunning, "");
            if (!status.signalled &&
                surely_says_stopped(call.output, status.code, call.operation.has_word_for_running))
                finished_.back().hint = OperationDone::Hint::kSaidStopped;
            return;
        case Operation::kStart:
            if (status.timed_out)
                return finish(call, Outcome::kTimeout, "its 'status' action timed out");
            if (running) return finish(call, Outcome::kOk, "already running");
            return this->call(call, Operation::kStart);
        case Operation::kStop:
            if (status.signalled || !says_stopped(call.output, status.code))
                return finish(call, Outcome::kFailed, call.stop_problem);
            say(call, Level::kWarn, "script-not-lsb",
                fmt::format("Resource script for {0} probably not LSB-compliant: it ({0}) MUST "
                            "succeed on a stop when already stopped",
                            call.operation.word));
            return finish(call, Outcome::kOk, "");
    }
}

void ScriptAgent::finish(Call& call, Outcome outcome, std::string detail, bool refused) {
    call.is_over = true;
    finished_.push_back({call.operation.id, outcome, std::move(detail), refused});
    deliver_.schedule();
}

void ScriptAgent::deliver() noexcept {
    std::erase_if(hanging_, [](const auto& call) { return call->is_over; });
    for (const OperationDone& done : std::exchange(finished_, {})) {
        calls_.erase(done.id);
        callbacks_.on_done(done);
    }
}

void ScriptAgent::say(const Call& call, Level level, std::string id, std::string text) {
    if (call.operation.is_quiet && level != Level::kCrit) level = Level::kDebug;
    callbacks_.on_event(
        {std::move(id), level, std::move(text), {{"HB_GROUP", call.operation.group}}});
}

}  // namespace hb::resource
