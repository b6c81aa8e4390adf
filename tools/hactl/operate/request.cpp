// The requests that the suite judges and carries out by itself, such as `hactl move`. A dry run is
// the same request with a mark, so the suite refuses both alike.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>

#include "common/base/text.hpp"
#include "common/status/host_problems.hpp"
#include "common/status/remedies.hpp"
#include "common/status/verdict.hpp"
#include "tools/control/names.hpp"
#include "tools/control/wish.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/operate/commands.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

// Behind 'standby' and 'takeover' people name nodes, too.
void find_scope(const Session& session, const ClusterStatus& status, ipc::AdminRequest& request) {
    using enum ipc::Scope;
    const std::string& word = session.group.empty() ? session.scope : session.group;
    request.scope = !session.group.empty() ? kGroup
                    : word == "all"        ? kAll
                    : word == "local"      ? kLocal
                    : word == "foreign"    ? kForeign
                                           : kGroup;
    if (request.scope != kGroup) return;
    const auto group = control::find_group(status, word);
    const auto node = control::find_node(status, word);
    const bool is_standby = request.kind == ipc::RequestKind::kStandby;
    if (group || !node || (!is_standby && request.kind != ipc::RequestKind::kTakeover))
        request.group = must(group)->name;
    else if (*node == status.self)
        request.scope = kAll;
    else if (is_standby)
        refuse(fmt::format("{0} is a node, not a group: run 'hactl standby --node {0}'",
                           name_of(status, *node)));
    else
        refuse(
            fmt::format("this command acts only on the local node, {0}. To move a group to {1}, "
                        "run 'hactl move GROUP {1}'",
                        own_node(status).name, name_of(status, *node)));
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

bool forgets_local_data(const ipc::AdminRequest& request, const ClusterStatus& before) {
    const NodeSummary& node = before.nodes.at(rank(request.node.value_or(before.self)));
    return request.kind == ipc::RequestKind::kCleanup &&
           std::ranges::any_of(node.troubles, is_local_data);
}

// A cleanup also forgets failed starts and local data, which its wish does not wait for.
bool changes_anything(const ipc::AdminRequest& request, const ClusterStatus& before) {
    const NodeId node = request.node.value_or(before.self);
    const auto has_failed = [&](const GroupSummary& group) {
        return group.on(node).has(ConditionKind::kStartFailed) ||
               group.on(node).has(ConditionKind::kFailedBefore) ||
               (group.slow_stop && group.slow_stop->node == node);
    };
    return !control::Wish(request, before).missing(before).empty() ||
           forgets_local_data(request, before) ||
           (request.kind == ipc::RequestKind::kCleanup &&
            std::ranges::any_of(before.groups, has_failed));
}

std::string moves_between(const ClusterStatus& before, const ClusterStatus& after) {
    const Verdict verdict = judge(after);
    std::string text;
    for (const GroupSummary& group : after.groups) {
        const auto was = std::ranges::find(before.groups, group.name, &GroupSummary::name);
        if (group.state != GroupState::kRunning || verdict.of(group).is_explained || !group.owner ||
            was == before.groups.end() ||
            (was->owner == group.owner && was->transition == group.transition))
            continue;
        text += fmt::format("{} runs on {}.\n", group.shown(), name_of(after, *group.owner));
        for (const ConditionKind kind : {ConditionKind::kDraining, ConditionKind::kNotDrained})
            for (const auto& [node, detail] : group.nodes_with(kind))
                if (node == was->owner)
                    text += fmt::format("On {}, {}.\n", name_of(after, node), detail);
    }
    return text;
}

bool is_being(const ClusterStatus& status, const GroupName& name, ConditionKind kind) {
    return std::ranges::any_of(status.groups, [&](const GroupSummary& group) {
        return group.name == name && group.has(kind);
    });
}

// What is open is worth telling only when the server has been reloaded, and its busy clients have
// had a moment to leave.
void let_drain_settle(const Session& session, const GroupName& group) {
    for (const auto& [kind, most] :
         {std::pair(ConditionKind::kLettingGo, std::min(kReloadTime + 2s, session.patience())),
          std::pair(ConditionKind::kDraining, Duration(700ms))})
        session.await(most, [&](const ClusterStatus& now) { return !is_being(now, group, kind); });
}

std::string how_to_wait(const ClusterStatus& status, const GroupName& name) {
    const auto group = std::ranges::find(status.groups, name, &GroupSummary::name);
    if (group == status.groups.end() || !group->owner) return {};
    std::string text;
    for (const auto& [node, detail] : group->nodes_with(ConditionKind::kDraining))
        text += fmt::format(
            "Before you work on {}, wait for that: repeat this command with --wait-drained. To "
            "wait no longer than 'drain' allows, run {}.\n{}",
            name_of(status, node),
            command_for(status, node, "standby " + shell_word(group->shown())),
            note_on_drained_login());
    return text;
}

// Only the host that the group leaves next can drain.
void warn_of_open_drains(const ipc::AdminRequest& request, const ClusterStatus& before) {
    const control::Wish wish(request, before);
    for (const GroupSummary& group : before.groups)
        for (const auto& [node, detail] : group.nodes_with(ConditionKind::kDraining))
            if (wish.moves(group))
                fmt::print(stderr, "note: this move of {} ends its last drain. On {}, {}\n",
                           group.shown(), name_of(before, node), detail);
}

// A service that an admin has just started needs a moment to pass its checks again. Without that,
// the end of the maintenance would move its group.
void await_checks_after_work(const Session& session, const ipc::AdminRequest& request) {
    constexpr Duration kChecksPassWithin = 5s;
    const auto is_ill_at_owner = [&](const GroupSummary& group) {
        return group.maintenance && group.owner &&
               (request.scope != ipc::Scope::kGroup || group.name == request.group) &&
               group.on(*group.owner).has(ConditionKind::kIll);
    };
    session.await(kChecksPassWithin, [&](const ClusterStatus& now) {
        return std::ranges::none_of(now.groups, is_ill_at_owner);
    });
}

void warn_of_what_stays(const ipc::AdminRequest& request, const ClusterStatus& status) {
    using enum ipc::RequestKind;
    for (const DataSummary& data : status.data)
        if (request.kind == kStop && data.group == request.group)
            fmt::print(stderr,
                       "note: {} stays up on each node as a read-only replica. Before you work on "
                       "its files, also run 'hactl maintenance on', and shut it down\n",
                       data.name);
    if (!std::ranges::contains(std::array{kStandby, kTakeover, kMove, kMoveBack}, request.kind))
        return;
    warn_of_open_drains(request, status);
    for (const DataSummary& data : status.data) {
        const CopySummary* const primary = data.primary();
        if (primary != nullptr && !primary->report->mirror && !primary->report->weakness.empty() &&
            (request.group.empty() || request.group == data.group))
            fmt::print(stderr, "warning: {}\n", primary->report->weakness);
    }
}

// The suite never starts or stops a service that runs on all hosts. Each line of the result
// begins with a line break.
std::string what_is_left_to_systemd(const ipc::AdminRequest& request, const ClusterStatus& status) {
    using enum ipc::RequestKind;
    if (!std::ranges::contains(std::array{kRestart, kStart, kStop, kCleanup}, request.kind))
        return {};
    const char* const advice = request.kind == kStop    ? "stop it, run 'systemctl stop"
                               : request.kind == kStart ? "start it, run 'systemctl start"
                               : request.kind == kRestart
                                   ? "restart it, run 'systemctl restart"
                                   : "try it again after a failure, run 'systemctl restart";
    std::string text;
    std::set<std::string> named;
    for (const GroupSummary& group : status.groups) {
        if (request.scope == ipc::Scope::kGroup && group.name != request.group) continue;
        for (const ServiceSummary& service : group.services)
            if (service.runs_on_all_hosts && named.insert(service.name).second)
                text += fmt::format(
                    "\nThis command concerns only {0} {1}, and not {2}, which runs on all hosts. "
                    "To {3} {2}' on the host in question.",
                    group.has_only_addresses ? "the address of" : "what moves with", group.shown(),
                    service.name, advice);
    }
    return text;
}

}  // namespace

ExitCode run_request(ipc::RequestKind kind, Session& session) {
    using enum ipc::RequestKind;
    if (session.back) kind = kMoveBack;
    if (session.target.empty() && kind == kMove)
        fail(ExitCode::kUsage, "specify the node to move the group to, or use --back");
    if (session.target.empty() && kind >= kFence && kind <= kFenceTest)
        fail(ExitCode::kUsage, "specify the node to fence");
    control::Client client = session.suite();
    if (kind == kRestart) await_tests_of_files(session);
    const ClusterStatus before = must(client.status());
    ipc::AdminRequest request{.kind = kind,
                              .stay = session.stay || session.persist,
                              .target = must(control::find_node_if_named(before, session.target)),
                              .force = session.force,
                              .persist = session.persist,
                              .dry_run = session.dry_run,
                              .node = must(control::find_node_if_named(before, session.node))};
    // A change of all nodes needs maintenance and then ends it, and its restart ends a standby.
    if (request.stay || kind == kMaintenanceOn || kind == kMaintenanceOff) expect_no_change(before);
    find_scope(session, before, request);
    warn_of_what_stays(request, before);
    if (kind == kMaintenanceOff && !session.dry_run) await_checks_after_work(session, request);
    // A fence device may take its time to say how it is.
    auto answer = must(client.request(request, kind == kFenceTest ? session.patience() : 0s));
    if (answer.ok && forgets_local_data(request, before))
        answer.text +=
            fmt::format("\nThe local data of {} is reported again only after a new write.",
                        request.scope == ipc::Scope::kGroup ? "this group" : "that node");
    answer.text += what_is_left_to_systemd(request, before);
    if (!answer.ok) fail(ExitCode::kRefused, (kind == kFenceTest ? "" : "refused: ") + answer.text);
    if (kind == kFenceHistory) {
        fmt::print("{}", session.json ? fence_history_json(before, answer.history) + "\n"
                                      : show_fence_history(before, answer.history));
        return ExitCode::kDone;
    }
    if (!session.json) {
        fmt::print("{}{}\n",
                   session.dry_run ? "Dry run; nothing was changed. The answer would be: " : "",
                   answer.text);
        if (kind == kMaintenanceOn)
            fmt::print(
                "Until 'hactl maintenance off', nothing in maintenance will fail over or start at "
                "boot. To empty a host instead, run 'hactl standby --persist'.\n");
    }
    session.has_changed = changes_anything(request, before);
    if (kind == kCleanup) name_failures_elsewhere(before, request.node.value_or(before.self));
    if (session.wait && !session.dry_run) session.await_wish(request, before, session.patience());
    const bool tells_of_drain =
        (kind == kMove || kind == kMoveBack) && session.wait && !session.dry_run && !session.json;
    if (tells_of_drain) let_drain_settle(session, request.group);
    const std::optional<ClusterStatus> after = control::present_status(session.run_dir);
    if (session.json)
        fmt::print("{}\n", request_json(true, session.has_changed, answer.text, after));
    else if (after && session.wait)
        fmt::print("{}{}", moves_between(before, *after),
                   tells_of_drain ? how_to_wait(*after, request.group) : "");
    return ExitCode::kDone;
}

void print_request_failure(const Session& session, const Stop& stop) {
    fmt::print("{}\n", request_json(false, session.has_changed, stop.what(),
                                    control::present_status(session.run_dir)));
}

}  // namespace hb::hactl
