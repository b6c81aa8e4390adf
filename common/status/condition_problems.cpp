#include "common/status/condition_problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {
namespace {

struct ConditionWording {
    ConditionKind kind;
    ProblemId id;
    const char* remedy;
    const char* text = "{group} has a problem on {node}: {detail}";
    bool is_of_host = false;  // all groups of a node report it, and the node gets one problem
};

constexpr ConditionWording kConditionWordings[] = {
    {ConditionKind::kRestarting, "resource-restarting", "run 'journalctl -u ha-suite' on {node}"},
    {ConditionKind::kLacksUnit, "resource-restarting", "run 'journalctl -u ha-suite' on {node}"},
    {ConditionKind::kCheckFails, "health-fails",
     "repair the service on {node}. If another node would serve it again, run 'hactl cleanup "
     "{word}' there"},
    {ConditionKind::kFull, "service-full",
     "raise the server's limit of connections or workers, or find out what keeps them busy. A move "
     "or a restart would disconnect its clients",
     "a server of {group} on {node} is full: {detail}"},
    {ConditionKind::kUnanswered, "address-unanswered",
     "allow the address on the network ports of all nodes. Port security is a likely cause; in "
     "OpenStack, add an allowed address pair",
     "{group} runs on {owner}, but {node} reports that {detail}"},
    {ConditionKind::kCrashed, "resource-restarting",
     "look for the cause in the server's log on {node}"},
    {ConditionKind::kFailed, "resource-failed",
     "repair the resource, or run 'hactl maintenance off {word}' so that ha-suite handles the "
     "failure"},
    {ConditionKind::kNotMonitored, "not-monitored",
     "repair the 'status' action of the resource's script. If the resource does not need "
     "monitoring, set 'monitor off' for it"},
    {ConditionKind::kCopyRuns, "copy-runs",
     "check whether the resource is really running on {node}, and stop it if it is"},
    {ConditionKind::kCopyStays, "copy-runs",
     "stop the resource by hand on {node}: it may be running on two nodes"},
    {ConditionKind::kPartStays, "not-monitored", "stop the resource by hand, then run {cleanup}"},
    {ConditionKind::kStalled, "group-stalled",
     "on {node}, look for the cause with 'dmesg' and in the service's log"},
    {ConditionKind::kNeedsPowerOff, "group-stalled",
     "switch {node} off, so that another node can take over"},
    {ConditionKind::kPortClosed, "port-closed",
     "repair the service on {node}. If the port was given up on purpose, run 'hactl cleanup "
     "{word}'"},
    {ConditionKind::kPortBlocked, "port-blocked",
     "open the port in the firewall of {owner}, or see whether the server there is full. If the "
     "port is closed only to {node}, run 'hactl cleanup {word}'",
     "{group} runs on {owner}, but {node} reports that {detail}"},
    {ConditionKind::kProviderFails, "provider-fails",
     "check the provider's API and its credentials on {node}. ha-suite keeps trying, and the "
     "service keeps running"},
    {ConditionKind::kNotRouted, "not-routed",
     "check the provider's API and its credentials on {node}. ha-suite keeps trying"},
    {ConditionKind::kConflict, "address-conflict",
     "find the host with that MAC address, and remove the conflicting IP address from it"},
    {ConditionKind::kNoUnit, "unit-missing",
     "repair that on {node}. ha-suite notices the repair by itself",
     "{group} would fail to start on {node}, because {detail}"},
    {ConditionKind::kNoPath, "unit-missing",
     "copy it from {owner} to {node}, or create it there. ha-suite notices that by itself",
     "{group} may not work on {node}, because {detail}"},
    {ConditionKind::kPortTaken, "port-taken",
     "on {node}, find that program with 'ss -ltnp', and stop it or give it another address",
     "{group} may fail to start on {node}, because {detail}"},
    {ConditionKind::kPortNarrow, "listens-elsewhere",
     "give the service on {node} the configuration that it has on {owner}, and restart it there. "
     "A 'files' line in ha.cf keeps the two alike",
     "{group} would serve no client on {node}, because {detail}"},
    {ConditionKind::kNoProvider, "no-provider",
     "check the provider's API and its credentials on {node}. ha-suite keeps trying",
     "the address of {group} may not follow it to {node}, because {detail}"},
    {ConditionKind::kOtherImage, "image-differs",
     "pull the same image on {owner} and {node}, and deploy it on {owner}",
     "{group} would run another release on {node}, because {detail}"},
    {ConditionKind::kUnlikeFiles, "stack-differs",
     "if a variable of your shell has set them, put it into the stack's .env on all nodes. "
     "Otherwise run 'docker compose up -d' on {node}",
     "the next start of {group} would replace a container that runs on {node}, because {detail}"},
    {ConditionKind::kOtherAccount, "account-differs",
     "on the node where the number is not that of the files on the disk, change it with 'usermod "
     "--uid' and 'groupmod --gid', and give the account its local files back with 'chown'",
     "the files of {group} would change their owner in a move from {owner} to {node}, because "
     "{detail}"},
    {ConditionKind::kUnguarded, "containers-unguarded",
     "do not start these containers by hand on {node}. Start ha-suite there if it is stopped, and "
     "run 'hactl apply' on the node that has the correct haresources",
     "Docker on {node} could revive a second copy of {group}, because {detail}"},
    {ConditionKind::kNoDisk, "disk-unreadable",
     "on {node}, check the path to the storage, and look at 'dmesg'",
     "{node} cannot use a disk of {group}: {detail}"},
    {ConditionKind::kSick, "host-sick",
     "on {node}, look for the cause with 'dmesg'. The node recovers by itself once the host works "
     "again",
     "{node} {words}: {detail}", true},
    {ConditionKind::kFullDisk, "disk-full", "on {node}, make room on that disk",
     "{node} {words}: {detail}", true},
    {ConditionKind::kNoRoute, "no-route",
     "on {node}, restore the route. If it was removed on purpose, run 'hactl cleanup'",
     "{node} {words}", true},
};

// The other kinds up to this one are left to the searches that reason about them, or are harmless.
// Any later kind is judged by its effect, so it needs no wording.
constexpr ConditionKind kLastSearched = ConditionKind::kNotRouted;
constexpr ConditionWording kOtherOutage{{}, "service-fails", "run 'hactl status' on {node}"};
constexpr ConditionWording kOtherTrouble{{}, "group-trouble", "run 'hactl status' on {node}"};

// An admin pulls on one host after the other, and a spare node looks only once a minute.
constexpr Duration kTimeToPull = 2min;

const ConditionWording* wording_of(const Condition& one, bool is_on_owner, bool is_pair) {
    if (one.kind == ConditionKind::kUnconfirmed) return nullptr;  // `not-ready` covers it
    if (one.kind == ConditionKind::kNewPath) return nullptr;      // it is usual for logs
    for (const ConditionWording& wording : kConditionWordings)
        if (wording.kind == one.kind) return &wording;
    if (one.kind != ConditionKind::kUnknown && one.kind <= kLastSearched) return nullptr;
    // The reason of the group tells of these, and no admin has to act.
    if (one.kind == ConditionKind::kDraining || one.kind == ConditionKind::kNotDrained ||
        one.kind == ConditionKind::kLettingGo)
        return nullptr;
    if (is_on_owner && one.effect.service >= Impact::kInterrupted) return &kOtherOutage;
    // `no-spare` names what keeps the only spare from taking over.
    return is_on_owner || !is_pair || one.effect.start == Outlook::kWorks ? &kOtherTrouble
                                                                          : nullptr;
}

const char* fitting_remedy(const ConditionWording& wording, const ClusterStatus& status,
                           const GroupSummary& group) {
    const auto differs = [](const NodeSummary& node) { return node.config_differs.haresources; };
    if (wording.kind == ConditionKind::kCopyStays && std::ranges::any_of(status.nodes, differs))
        return "run 'hactl apply' on the node that has the correct haresources";
    if (wording.kind != ConditionKind::kNotRouted) return wording.remedy;
    if (group.maintenance) return "run 'hactl maintenance off {word}'";
    if (unheard_nodes(status).empty()) return wording.remedy;
    return "check the provider's API and its credentials on {node}. If {away} is off, run 'hactl "
           "lost {away}'";
}

void add_condition(const ClusterStatus& status, const GroupSummary& group, NodeId node,
                   const Condition& one, Problems& out) {
    const bool runs = group.state == GroupState::kRunning;
    const ConditionWording* const wording =
        wording_of(one, node == group.owner, status.nodes.size() == 2);
    const bool is_restart =
        one.kind == ConditionKind::kRestarting || one.kind == ConditionKind::kLacksUnit;
    if (wording == nullptr || (is_restart && !runs)) return;
    // Without a holder in sight, this is the silence of the address, which `group-down` names.
    if (one.kind == ConditionKind::kFailed && group.cause.kind == CauseKind::kOwnerSilent) return;
    const auto name = [&](NodeId id) { return status.nodes.at(rank(id)).name; };
    const std::vector<NodeId> away = unheard_nodes(status);
    const auto filled = [&](const char* text) {
        return fmt::format(
            fmt::runtime(text), fmt::arg("group", group.shown()), fmt::arg("node", name(node)),
            fmt::arg("word", shell_word(group.shown())),
            fmt::arg("detail", one.detail.empty() ? "it " + in_words(one) : one.detail),
            fmt::arg("words", to_string(one.kind)),
            fmt::arg("owner", group.owner ? name(*group.owner) : "the affected node"),
            fmt::arg("away", away.empty() ? "" : name(away.front())),
            fmt::arg("cleanup", command_for(status, node, "cleanup " + shell_word(group.shown()))));
    };
    Problem problem =
        make_problem(wording->id, wording->is_of_host ? name(node) : group.name,
                     filled(wording->text), filled(fitting_remedy(*wording, status, group)));
    problem.is_partial = one.kind == ConditionKind::kLacksUnit;
    problem.on(node, runs && node != group.owner);
    if (problem.is_outage) problem.explain(group.reason);
    if (is_restart)
        problem.allow(kStepTime, filled("a resource of {group} is being restarted on {node}"));
    if (one.kind == ConditionKind::kCrashed)
        problem.allow(kStepTime, filled("the replica of {group} is taking over from {node}"));
    if (one.kind == ConditionKind::kOtherImage) problem.allow(kTimeToPull);
    if (one.kind == ConditionKind::kUnguarded) problem.allow(kLongCall);
    const auto is_same = [&](const Problem& p) { return p.node == node && p.id == problem.id; };
    if (!wording->is_of_host || std::ranges::none_of(out, is_same))
        out.push_back(std::move(problem));
}

}  // namespace

void add_condition_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    for (const auto& [node, conditions] : group.conditions)
        for (const Condition& one : conditions)
            add_condition(status, group, node, one, out);
}

}  // namespace hb
