#include "tools/hactl/commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string_view>
#include <thread>

#include "common/base/text.hpp"
#include "common/log/format.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/remedies.hpp"
#include "common/status/verdict.hpp"
#include "tools/control/names.hpp"
#include "tools/control/subscription.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/not_running.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {

namespace {

using control::Client;
using control::Subscription;
using control::Trouble;
using control::Wish;

constexpr Duration kRedraw = 1s;  // ages go on while nothing happens

ExitCode fail(const Trouble& trouble) {
    std::fflush(stdout);
    fmt::print(stderr, "hactl: {}\n", trouble.text);
    return trouble.code;
}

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

MonoTime for_ever() {
    return kForever;
}

ExitCode watch_status(const StatusOptions& options, Client client) {
    Look look = options.json ? Look{} : look_of_terminal();
    look.details = options.details;
    const bool screen = look.columns > 0;
    std::optional<ClusterStatus> last;
    MonoTime drawn{};
    const auto draw = [&] {
        if (options.json) return print(status_json(*last, -1) + "\n");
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
    Subscription subscription(options.run_dir, true, false);
    const auto ended = subscription.run(
        std::move(client), [&] { return screen && last ? drawn + kRedraw : kForever; },
        [&](const std::optional<ipc::MembershipToTool>& message) {
            const MonoTime now = runtime::now();
            if (message) {
                const auto* status = std::get_if<ipc::Status>(&*message);
                if (status == nullptr) return true;
                last = status->status;
            } else {
                age(now - drawn);
            }
            drawn = now;
            draw();
            return std::ferror(stdout) == 0;
        });
    return ended ? ExitCode::kDone : fail(ended.error());
}

struct About {
    ipc::Scope scope = ipc::Scope::kAll;
    GroupName group;
};

// Behind 'standby' and 'takeover' people name nodes, too.
std::expected<About, std::string> understand(const RequestOptions& options,
                                             const ClusterStatus& status) {
    if (options.scope != ipc::Scope::kGroup) return About{options.scope, {}};
    const auto group = control::find_group(status, options.group);
    if (group) return About{options.scope, (*group)->name};
    const auto node = control::find_node(status, options.group);
    const bool is_about_here =
        options.kind == ipc::RequestKind::kStandby || options.kind == ipc::RequestKind::kTakeover;
    if (!node || !is_about_here) return std::unexpected(group.error());
    if (*node == status.self) return About{};
    return std::unexpected(
        options.kind == ipc::RequestKind::kStandby
            ? fmt::format("{0} is a node, not a group: run 'hactl standby --node {0}'",
                          name_of(status, *node))
            : fmt::format("this command acts only on the local node, {}. To move a group to {}, "
                          "run 'hactl move GROUP {}'",
                          name_of(status, status.self), name_of(status, *node),
                          name_of(status, *node)));
}

// A cleanup concerns only one node.
void name_failures_elsewhere(const ClusterStatus& status, NodeId cleaned) {
    for (const GroupSummary& group : status.groups)
        for (const auto& [node, state] : group.by_node)
            if (node != cleaned &&
                (state == GroupState::kFailed || group.on(node).has(ConditionKind::kStartFailed)))
                fmt::print(stderr, "hactl: {} has failed on {}. To clear the failure, run {}\n",
                           group.shown(), name_of(status, node),
                           command_for(status, node, "cleanup"));
}

// Waits until the wish has come true.
control::Outcome<void> wait(const RequestOptions& options, const Wish& wish, Client client) {
    const auto waited =
        control::wait_for(options.run_dir, std::move(client), wish, options.timeout);
    if (!waited) return std::unexpected(waited.error());
    if (waited->missing.empty()) return {};
    if (!waited->failed.empty()) return std::unexpected(Trouble{ExitCode::kNotYet, waited->failed});
    return std::unexpected(Trouble{
        ExitCode::kNotYet,
        fmt::format("the request was accepted, but did not complete within {}. The current state "
                    "is:\n  {}\nRun 'hactl status' to see whether the request completes later.",
                    people_time(options.timeout), fmt::join(waited->missing, "\n  "))});
}

// A change of all nodes needs maintenance and then ends it, and its restart ends a standby.
bool is_undone_by_change(const RequestOptions& options, const ClusterStatus& status) {
    const bool is_lasting = options.stay || options.kind == ipc::RequestKind::kMaintenanceOn ||
                            options.kind == ipc::RequestKind::kMaintenanceOff;
    return is_lasting && is_open(status.nodes.at(rank(status.self)).record.change_phase);
}

// A cleanup also forgets failed starts, which its wish does not wait for.
bool changes_anything(const ipc::AdminRequest& request, const ClusterStatus& before) {
    const NodeId node = request.node.value_or(before.self);
    const auto has_failed = [&](const GroupSummary& group) {
        return group.on(node).has(ConditionKind::kStartFailed) ||
               group.on(node).has(ConditionKind::kFailedBefore) ||
               (group.slow_stop && group.slow_stop->node == node);
    };
    return !Wish(request, before).missing(before).empty() ||
           (request.kind == ipc::RequestKind::kCleanup &&
            std::ranges::any_of(before.groups, has_failed));
}

std::string moves_between(const ClusterStatus& before, const ClusterStatus& after) {
    const Verdict verdict = judge(after);
    std::string text;
    for (const GroupSummary& group : after.groups) {
        const auto was = std::ranges::find(before.groups, group.name, &GroupSummary::name);
        if (verdict.of(group).is_served() && group.owner && was != before.groups.end() &&
            (was->owner != group.owner || was->transition != group.transition))
            text += fmt::format("{} runs on {}.\n", group.shown(), name_of(after, *group.owner));
    }
    return text;
}

// The suite may be starting, so it is no error that it does not answer yet.
void wait_until_well(const StatusOptions& options) {
    constexpr Duration kLookAgain = 100ms;
    const MonoTime until = runtime::now() + options.timeout;
    for (; runtime::now() < until; std::this_thread::sleep_for(kLookAgain))
        if (const auto status = control::present_status(options.run_dir);
            status && all_findings(*status).empty())
            return;
}

}  // namespace

ExitCode run_status(const StatusOptions& options) {
    if (options.wait) wait_until_well(options);
    auto client = Client::connect(options.run_dir);
    if (!client) {
        const ExitCode code = fail(client.error());
        if (code == ExitCode::kNotRunning && !client.error().denied && options.run_dir == kRunDir)
            std::fputs(why_not_running(kConfigDir).c_str(), stderr);
        return code;
    }
    if (options.watch) return watch_status(options, std::move(*client));
    const auto status = client->status();
    if (!status) return fail(status.error());
    const std::vector<Problem> problems = judge(*status).problems;
    Look look = look_of_terminal();
    look.details = options.details;
    if (options.json)
        print(status_json(*status, 2) + "\n");
    else
        print_with_colours(options.check ? show_verdict(*status, problems, look)
                                         : show(*status, look));
    const bool is_well = problems.empty() && (!options.wait || judge(*status).in_progress.empty());
    return options.check && !is_well ? ExitCode::kTrouble : ExitCode::kDone;
}

ExitCode run_health(const std::string& run_dir, bool json) {
    auto client = Client::connect(run_dir);
    if (!client) return fail(client.error());
    const auto status = client->status();
    if (!status) return fail(status.error());
    const auto fails = [](const NodeSummary& node) {
        return std::ranges::any_of(node.checks, [](const CheckState& check) {
            return check.fails || !check.stale.empty();
        });
    };
    const bool all_pass = std::ranges::none_of(status->nodes, fails);
    print(json ? health_json(*status, all_pass) + "\n"
               : show_health(*status, static_cast<std::uint64_t>(runtime::wall_time().seconds)));
    return all_pass ? ExitCode::kDone : ExitCode::kTrouble;
}

ExitCode run_events(const EventsOptions& options) {
    auto client = Client::connect(options.run_dir);
    if (!client) return fail(client.error());
    const auto say = [&](const Event& event) {
        const runtime::WallTime now = runtime::wall_time();
        print(options.json
                  ? event_json(event, now.seconds * 1000 + now.nanoseconds / 1'000'000) + "\n"
                  : fmt::format("{} {} {}: {}\n", wall_clock(), event.id,
                                log::level_word(event.level), event.text));
    };
    std::optional<ClusterStatus> last;
    Subscription subscription(options.run_dir, true, true);
    const auto ended = subscription.run(
        std::move(*client), &for_ever, [&](const std::optional<ipc::MembershipToTool>& message) {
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
    return ended ? ExitCode::kDone : fail(ended.error());
}

ExitCode run_log_level(const LogLevelOptions& options) {
    auto client = Client::connect(options.run_dir);
    if (!client) return fail(client.error());
    const auto answer = client->log_level(options.dry_run ? std::nullopt : options.level);
    if (!answer) return fail(answer.error());
    if (!answer->ok) return fail({ExitCode::kRefused, "refused: " + answer->text});
    if (options.json) {
        const auto level = client->parameter("debug");
        if (!level) return fail(level.error());
        print(log_level_json(whole_number<unsigned>(level->value_or("")).value_or(0U),
                             options.dry_run));
        return ExitCode::kDone;
    }
    print(answer->text + "\n");
    if (options.dry_run && options.level)
        print(fmt::format("Dry run: the level would become {}.\n", *options.level));
    return ExitCode::kDone;
}

namespace {

void warn_of_what_stays(const ipc::AdminRequest& request, const ClusterStatus& status) {
    using enum ipc::RequestKind;
    for (const DataSummary& data : status.data)
        if (request.kind == kStop && data.group == request.group)
            fmt::print(stderr,
                       "note: {} stays up on each node as a read-only replica. Before you work on "
                       "its files, also run 'hactl maintenance on', and shut it down\n",
                       data.name);
    if (std::ranges::count(std::array{kStandby, kTakeover, kMove, kMoveBack}, request.kind) == 0)
        return;
    for (const DataSummary& data : status.data) {
        const CopySummary* const primary = data.primary();
        if (primary != nullptr && !primary->report->mirror && !primary->report->weakness.empty() &&
            (request.group.empty() || request.group == data.group))
            fmt::print(stderr, "warning: {}\n", primary->report->weakness);
    }
}

}  // namespace

ExitCode run_request(const RequestOptions& options) {
    bool has_changed = false;
    const auto failed = [&](const Trouble& trouble) {
        if (!options.json || options.kind == ipc::RequestKind::kFenceHistory) return fail(trouble);
        print(request_json(false, has_changed, trouble.text,
                           control::present_status(options.run_dir)) +
              "\n");
        return trouble.code;
    };
    auto client = Client::connect(options.run_dir);
    if (!client) return failed(client.error());
    if (options.kind == ipc::RequestKind::kRestart) await_tests_of_files(options.run_dir);
    const auto before = client->status();
    if (!before) return failed(before.error());
    const auto target = control::find_node_if_named(*before, options.target);
    const auto node = control::find_node_if_named(*before, options.node);
    if (!target || !node)
        return failed({ExitCode::kRefused, "refused: " + (target ? node : target).error()});
    if (is_undone_by_change(options, *before))
        return failed({ExitCode::kRefused,
                       "refused: a cluster-wide configuration change is still in progress"});
    const auto about = understand(options, *before);
    if (!about) return failed({ExitCode::kRefused, "refused: " + about.error()});
    // A fence device may take its time to say how it is.
    const Duration patience = options.kind == ipc::RequestKind::kFenceTest ? options.timeout : 0s;
    const ipc::AdminRequest request{.id = 0,
                                    .kind = options.kind,
                                    .scope = about->scope,
                                    .group = about->group,
                                    .stay = options.stay,
                                    .target = *target,
                                    .force = options.force,
                                    .persist = options.persist,
                                    .dry_run = options.dry_run,
                                    .node = *node};
    warn_of_what_stays(request, *before);
    const auto answer = client->request(request, patience);
    if (!answer) return failed(answer.error());
    if (options.kind == ipc::RequestKind::kFenceTest && !answer->ok)
        return failed({ExitCode::kRefused, answer->text});
    if (!answer->ok) return failed({ExitCode::kRefused, "refused: " + answer->text});
    if (options.kind == ipc::RequestKind::kFenceHistory) {
        print(options.json ? fence_history_json(*before, answer->history) + "\n"
                           : show_fence_history(*before, answer->history));
        return ExitCode::kDone;
    }
    if (!options.json)
        print((options.dry_run ? "Dry run; nothing was changed. The answer would be: " : "") +
              answer->text + "\n");
    has_changed = changes_anything(request, *before);
    if (options.kind == ipc::RequestKind::kCleanup)
        name_failures_elsewhere(*before, node->value_or(before->self));
    if (options.wait && !options.dry_run)
        if (const auto done = wait(options, Wish(request, *before), std::move(*client)); !done)
            return failed(done.error());
    const std::optional<ClusterStatus> after = control::present_status(options.run_dir);
    if (options.json)
        print(request_json(true, has_changed, answer->text, after) + "\n");
    else if (after && options.wait)
        print(moves_between(*before, *after));
    return ExitCode::kDone;
}

}  // namespace hb::hactl
