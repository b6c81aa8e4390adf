#include "daemons/hb-resource/host/driver_runner.hpp"

#include <fmt/format.h>

#include <limits>
#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::resource {
namespace {

constexpr std::size_t kMostStatusBytes = std::size_t{16} * 1024;
constexpr Duration kKilledDriverPoll = 2ms;

runtime::ChildSpec driver_process(const DriverCall& call, const DriverRunner::Surroundings& with) {
    runtime::ChildSpec spec;
    spec.argv = {with.program, to_string(call.action.verb), call.spec.instance};
    for (std::string& word : arguments_of(call.action))
        spec.argv.push_back(std::move(word));
    spec.environment = driver_environment(call.spec, with.node, call.action);
    spec.environment.emplace_back("HA_DATA_PROGRESS=yes");
    // Work may advance for hours, and its last line counts. No more than that line is kept.
    if (call.action.verb != Verb::kStatus)
        spec.most_lines = std::numeric_limits<std::size_t>::max() - 1;
    spec.input = with.password + '\n';
    spec.timeout = call.timeout;
    spec.grace = Duration::zero();
    spec.is_ordinary = true;
    return spec;
}

}  // namespace

DriverRunner::DriverRunner(runtime::EventLoop& loop, CallCgroups& cgroups, Callbacks callbacks)
    : loop_(loop),
      cgroups_(cgroups),
      callbacks_(std::move(callbacks)),
      deliver_(loop, [this]() noexcept { deliver(); }) {}

void DriverRunner::run(const DriverCall& asked, const Surroundings& surroundings) {
    Call& call = calls_[asked.id];
    call.verb = asked.action.verb;
    call.group = asked.spec.group;
    call.done = {.id = asked.id, .end = DriverDone::End::kFailed, .ends = surroundings.ends};
    if (!ask_monitor(call, asked, surroundings)) start(call, asked, surroundings);
}

bool DriverRunner::ask_monitor(Call& call, const DriverCall& asked, const Surroundings& with) {
    if (call.verb != Verb::kStatus || !asked.spec.row().has_monitor) return false;
    DriverMonitor& monitor = monitors_.try_emplace(asked.spec.name, loop_).first->second;
    if (monitor.is_busy()) return false;
    runtime::ChildSpec spec = driver_process(asked, with);
    spec.argv.at(1) = "monitor";
    spec.input.clear();
    spec.timeout = Duration::zero();
    monitor.ask(spec, asked.timeout,
                [this, &call, asked, with](auto outcome, std::string_view text) {
                    using enum DriverMonitor::Outcome;
                    // An ordinary call says what is wrong, and works also if the package was
                    // exchanged.
                    if (outcome == kEnded) return start(call, asked, with);
                    call.done.end =
                        outcome == kAnswered ? DriverDone::End::kOk : DriverDone::End::kTimedOut;
                    call.done.text = outcome == kAnswered ? text : "the driver has timed out";
                    call.has_ended = true;
                    deliver_.arm(runtime::now());
                });
    return true;
}

void DriverRunner::start(Call& call, const DriverCall& asked, const Surroundings& with) {
    // These calls start no server. They run all the time, and making a control group can wait for a
    // lock of the whole kernel.
    if (call.verb != Verb::kStatus && call.verb != Verb::kWatch && call.verb != Verb::kStamp &&
        call.verb != Verb::kTend && call.verb != Verb::kPrepare)
        call.place = cgroups_.make();
    runtime::ChildSpec spec = driver_process(asked, with);
    spec.cgroup = call.place.cgroup;
    const auto take_line = [this, &call, timeout = asked.timeout](std::string_view line) noexcept {
        if (line.empty()) return;
        if (auto work = call.verb == Verb::kStatus ? std::nullopt : parse_advance(line)) {
            if (call.process) call.process->extend(timeout);
            return callbacks_.on_advance({call.done.id, std::move(*work)});
        }
        if (call.verb != Verb::kStatus) call.done.text.clear();
        if (call.done.text.size() < kMostStatusBytes) call.done.text.append(line).push_back('\n');
    };
    auto started = runtime::ChildProcess::start(
        loop_, spec,
        {.before_exec =
             [this, &call](pid_t pid) noexcept {
                 call.pid = pid;
                 return callbacks_.tell_master(ipc::CallStarted{pid, call.place.number});
             },
         .on_line = take_line,
         .on_exit = [this, &call](const runtime::ExitStatus& end) noexcept { exited(call, end); }});
    if (started) {
        call.process = std::move(*started);
        return;
    }
    if (call.pid >= 0) callbacks_.tell_master(ipc::CallFinished{call.pid});
    call.done.text = fmt::format("cannot run {}: {}", with.program, started.error().text);
    call.has_ended = true;
    deliver_.arm(runtime::now());
}

void DriverRunner::end(std::uint64_t id) {
    const auto found = calls_.find(id);
    if (found == calls_.end() || found->second.has_ended || !found->second.process) return;
    found->second.is_killed = true;
    found->second.process->end(Duration::zero());
}

void DriverRunner::exited(Call& call, const runtime::ExitStatus& status) {
    callbacks_.tell_master(ipc::CallFinished{call.pid});
    call.has_ended = true;
    call.is_killed = call.is_killed || status.timed_out;
    // A call that was killed as it ended has lost the server that it had started.
    if (status.timed_out)
        call.done.end = DriverDone::End::kTimedOut;
    else if (!status.signalled && !call.is_killed)
        call.done.end = end_of(call.verb, status.code);
    deliver_.arm(runtime::now());
    if (call.done.end == DriverDone::End::kOk) return;
    std::string_view lines = call.done.text;
    std::string_view last;
    while (!lines.empty())
        last = take_until(lines, '\n');
    const bool has_reason = !last.empty() && !status.signalled && !status.timed_out;
    call.done.text = has_reason ? shortened(last, limits::kDataProblemBytes)
                                : "the driver " + status.to_string();
}

void DriverRunner::deliver() noexcept {
    std::vector<DriverDone> ended;
    for (auto at = calls_.begin(); at != calls_.end();) {
        Call& call = at->second;
        const bool lingers = call.has_ended && call.is_killed && call.process &&
                             call.process->in_cgroup() && !call.place.cgroup->is_empty();
        if (lingers) {
            call.place.cgroup->kill();
            deliver_.arm(runtime::now() + kKilledDriverPoll);
        }
        if (lingers || !call.has_ended) {
            ++at;
            continue;
        }
        cgroups_.settle(call.place, call.group);
        ended.push_back(std::move(call.done));
        at = calls_.erase(at);
    }
    for (DriverDone& done : ended)
        callbacks_.on_done(std::move(done));
}

}  // namespace hb::resource
