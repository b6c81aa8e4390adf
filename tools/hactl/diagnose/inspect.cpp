// The commands that only ask the running suite: status, why, health, events and loglevel.
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string_view>

#include "common/base/text.hpp"
#include "common/log/format.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/verdict.hpp"
#include "tools/control/names.hpp"
#include "tools/control/subscription.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/not_running.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/nagios.hpp"
#include "tools/hactl/show/show.hpp"
#include "tools/hactl/show/why.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kRedraw = 1s;  // ages go on while nothing happens

void print(const std::string& text) {
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
}

std::string wall_clock() {
    const std::time_t seconds = runtime::wall_time().seconds;
    std::tm tm{};
    localtime_r(&seconds, &tm);
    return fmt::format("{:02}:{:02}:{:02}", tm.tm_hour, tm.tm_min, tm.tm_sec);
}

// NO_COLOR: https://no-color.org
Look look_of_terminal() {
    if (::isatty(STDOUT_FILENO) != 1) return {};
    winsize size{};
    const bool is_known = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
    const char* const terminal = std::getenv("TERM");
    const char* const no_colour = std::getenv("NO_COLOR");
    return {.columns = is_known ? size.ws_col : 80U,
            .colour = (no_colour == nullptr || *no_colour == '\0') && terminal != nullptr &&
                      std::string_view(terminal) != "dumb"};
}

ExitCode watch_status(const Session& session) {
    Look look = session.json ? Look{} : look_of_terminal();
    look.details = session.details;
    const bool screen = look.columns > 0;
    std::optional<ClusterStatus> last;
    MonoTime drawn{};
    const auto draw = [&] {
        if (session.json) return print(status_json(*last, -1) + "\n");
        print_with_colours(fmt::format("{}{}  {}\n", screen ? "\033[H\033[2J" : "", wall_clock(),
                                       show(*last, look)));
    };
    const auto age = [&](Duration d) {
        if (last->first_wait) *last->first_wait -= d;
        for (NodeSummary& node : last->nodes) {
            if (node.heard_ago && node.status == NodeStatus::kDead) *node.heard_ago += d;
            for (LinkStatus& link : node.links)
                if (link.heard_ago && !link.state.up) *link.heard_ago += d;
        }
        for (GroupSummary& group : last->groups) {
            if (group.age) *group.age += d;
            if (group.down_for) *group.down_for += d;
        }
    };
    control::Subscription subscription(session.run_dir, true, false);
    const auto ended = subscription.run([&] { return screen && last ? drawn + kRedraw : kForever; },
                                        [&](const std::optional<ipc::MembershipToTool>& message) {
                                            const MonoTime now = runtime::now();
                                            if (message) {
                                                const auto* status =
                                                    std::get_if<ipc::Status>(&*message);
                                                if (status == nullptr) return true;
                                                last = status->status;
                                            } else {
                                                age(now - drawn);
                                            }
                                            drawn = now;
                                            draw();
                                            return std::ferror(stdout) == 0;
                                        });
    must(ended);
    return ExitCode::kDone;
}

// A plugin has exit codes of its own.
ExitCode answer_nagios(const Session& session) {
    NagiosAnswer answer;
    if (const auto stop = stop_of([&] { answer = nagios(session.status()); }))
        answer = nagios_without_status(stop->what());
    print(answer.text);
    return static_cast<ExitCode>(answer.state);
}

}  // namespace

static ExitCode check_group(const Session& session) {
    const auto is_served = [&](const ClusterStatus& status) {
        return judge(status).of(*must(control::find_group(status, session.group))).is_served();
    };
    if (session.awaits_health) session.await(session.patience(), is_served);
    const ClusterStatus status = session.status();
    const bool is_well = is_served(status);
    if (session.json)
        print(status_json(status, 2) + "\n");
    else
        print(fmt::format("{} is {}served\n", session.group, is_well ? "" : "not "));
    return is_well ? ExitCode::kDone : ExitCode::kTrouble;
}

ExitCode run_status(const Session& session) {
    if (!session.group.empty()) return check_group(session);
    if (session.nagios) return answer_nagios(session);
    if (session.awaits_health)
        session.await(session.patience(),
                      [](const auto& now) { return all_findings(now).empty(); });
    auto client = control::Client::connect(session.run_dir);
    if (!client && client.error().code == ExitCode::kNotRunning && !client.error().denied &&
        session.run_dir == kRunDir) {
        client.error().text += "\n" + why_not_running(kConfigDir);
        client.error().text.pop_back();  // the frame ends the last line
    }
    const ClusterStatus status = must(must(std::move(client)).status());
    if (session.watch) return watch_status(session);
    const Verdict verdict = judge(status);
    Look look = look_of_terminal();
    look.details = session.details;
    if (session.json)
        print(status_json(status, 2) + "\n");
    else
        print_with_colours(session.check ? show_verdict(status, verdict, look)
                                         : show(status, look));
    const bool is_well = session.awaits_health ? verdict.is_well() : verdict.problems.empty();
    return session.check && !is_well ? ExitCode::kTrouble : ExitCode::kDone;
}

ExitCode run_why(const Session& session) {
    const ClusterStatus status = session.status();
    const bool is_only = session.group.empty() && status.groups.size() == 1;
    const GroupSummary* const group =
        must(control::find_group(status, is_only ? status.groups[0].name : session.group));
    const auto story = must(session.suite().why(group->name));
    if (!story) refuse(fmt::format("the group {} no longer exists", group->name));
    const runtime::WallTime now = runtime::wall_time();
    const std::int64_t now_ns = now.seconds * 1'000'000'000 + now.nanoseconds;
    print(session.json ? why_json(status, *group, *story, now_ns) + "\n"
                       : show_why(status, *group, *story, now_ns));
    return ExitCode::kDone;
}

ExitCode run_health(const Session& session) {
    const ClusterStatus status = session.status();
    const auto fails = [](const NodeSummary& node) {
        return std::ranges::any_of(node.checks, [](const CheckState& check) {
            return check.fails || !check.stale.empty();
        });
    };
    const bool all_pass = std::ranges::none_of(status.nodes, fails);
    print(session.json
              ? health_json(status, all_pass) + "\n"
              : show_health(status, static_cast<std::uint64_t>(runtime::wall_time().seconds)));
    return all_pass ? ExitCode::kDone : ExitCode::kTrouble;
}

ExitCode run_events(const Session& session) {
    std::ignore = session.suite();  // a subscription would keep trying
    const auto say = [&](const Event& event) {
        const runtime::WallTime now = runtime::wall_time();
        print(session.json
                  ? event_json(event, now.seconds * 1000 + now.nanoseconds / 1'000'000) + "\n"
                  : fmt::format("{} {} {}: {}\n", wall_clock(), event.id,
                                log::level_word(event.level), event.text));
    };
    std::optional<ClusterStatus> last;
    control::Subscription subscription(session.run_dir, true, true);
    const auto ended = subscription.run(
        [] { return kForever; },
        [&](const std::optional<ipc::MembershipToTool>& message) {
            if (!message) return true;
            if (const auto* note = std::get_if<ipc::EventNote>(&*message)) say(note->event);
            if (const auto* status = std::get_if<ipc::Status>(&*message)) {
                if (last)
                    for (const Event& event : waiting_groups(*last, status->status))
                        say(event);
                last = status->status;
            }
            return std::ferror(stdout) == 0;
        });
    must(ended);
    return ExitCode::kDone;
}

ExitCode run_log_level(const Session& session) {
    control::Client client = session.suite();
    const auto answer = must(client.log_level(session.dry_run ? std::nullopt : session.level));
    if (!answer.ok) refuse(answer.text);
    if (session.json) {
        const std::string level = must(client.parameter("debug")).value_or("");
        print(log_level_json(whole_number<unsigned>(level).value_or(0U), session.dry_run));
        return ExitCode::kDone;
    }
    print(answer.text + "\n");
    if (session.dry_run && session.level)
        print(fmt::format("Dry run: the level would become {}.\n", *session.level));
    return ExitCode::kDone;
}

}  // namespace hb::hactl
