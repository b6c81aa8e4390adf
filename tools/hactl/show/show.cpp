#include "tools/hactl/show/show.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>
#include <string_view>

#include "common/status/data_problems.hpp"
#include "common/status/files_problems.hpp"

namespace hb::hactl {

namespace {

constexpr const char* kRed = "\033[1;31m";
constexpr const char* kYellow = "\033[1;33m";
constexpr const char* kGreen = "\033[1;32m";

std::string coloured(const std::string& text, const char* colour, const Look& look) {
    return look.colour ? colour + text + "\033[0m" : text;
}

// `text` behind `head`; what does not fit goes on below its beginning.
std::string row(const std::string& head, std::string_view text, const Look& look) {
    std::string lines = head;
    const std::size_t room = look.columns > head.size() + 20 ? look.columns - head.size() : 0;
    while (room > 0 && text.size() > room) {
        std::size_t end = text.rfind(' ', room);
        if (end == std::string_view::npos || end == 0) end = text.find(' ');
        if (end == std::string_view::npos) break;
        lines.append(text.substr(0, end)).append("\n").append(head.size(), ' ');
        text.remove_prefix(end + 1);
    }
    return lines.append(text).append("\n");
}

double to_us(Duration d) {
    return std::chrono::duration<double, std::micro>(d).count();
}

std::string view_line(const ClusterStatus& status, const Look& look) {
    const NodeSummary& self = status.nodes.at(rank(status.self));
    std::string members;
    for (const NodeSummary& node : status.nodes)
        if (node.in_view) members += (members.empty() ? "" : ", ") + node.name;
    if (!status.view)
        return fmt::format("This node is {} ({}). It is not a cluster member yet.", self.name,
                           to_string(self.status));
    if (!look.details)
        return fmt::format("This node is {} ({}). Members: {}.", self.name, to_string(self.status),
                           members);
    return fmt::format(
        "This node is {0} ({1}). Members: {3} (membership view {2}). The coordinator is {4}.{5}",
        self.name, to_string(self.status), status.view->number, members,
        name_of(status, status.view->coordinator),
        status.installed ? "" : " Not all nodes have accepted this list of members yet.");
}

std::string quorum_line(const ClusterStatus& status, const QuorumSummary& q) {
    const std::string count =
        fmt::format("Quorum: {} of {} nodes, {} needed", q.present, status.nodes.size(), q.needed);
    if (q.held()) return count + ".";
    if (q.ignored)
        return count + ". There is no majority, but groups may run because an admin allowed it.";
    return count + ". Without a majority, this node will not start any group.";
}

std::string rehearsal_line(const ClusterStatus& status) {
    const auto newest = std::ranges::max_element(
        status.nodes, {}, [](const NodeSummary& node) { return node.record.rehearsed; });
    if (newest == status.nodes.end() || newest->record.rehearsed == 0) return {};
    const auto seconds = static_cast<std::time_t>(newest->record.rehearsed);
    std::tm local{};
    if (::localtime_r(&seconds, &local) == nullptr) return {};
    return fmt::format("The last successful rehearsal was on {:%Y-%m-%d at %H:%M} (run from {}).\n",
                       local, newest->name);
}

// No problem of the verdict: the cluster is as safe as before, and an upgrade wakes nobody up.
std::string restart_line(const ClusterStatus& status, const Look& look) {
    std::vector<std::string_view> due;
    for (const NodeSummary& node : status.nodes)
        if (node.release.restart_due.value_or(false)) due.push_back(node.name);
    if (due.empty()) return {};
    return row(
        "",
        fmt::format("ha-suite needs a restart on {}, because the installed programs differ "
                    "from the running ones. When all nodes have the package, run: hactl upgrade",
                    fmt::join(due, ", ")),
        look);
}

// It becomes a problem of the verdict only after some minutes, because an admin may be at work.
std::string edit_line(const ClusterStatus& status, const Look& look) {
    std::vector<std::string_view> edited;
    for (const NodeSummary& node : status.nodes)
        if (node.record.has_unapplied_edit) edited.push_back(node.name);
    if (edited.empty()) return {};
    return row("",
               fmt::format("The configuration on {} has an edit that is not applied yet.",
                           fmt::join(edited, " and ")),
               look);
}

// A program that stays away becomes a problem of the verdict. This line is also about a start.
std::string readiness_line(const ClusterStatus& status, const Look& look) {
    if (!status.readiness || status.readiness->awaited.empty()) return {};
    return row("",
               fmt::format("These programs are not ready on this node: {}.",
                           fmt::join(status.readiness->awaited, ", ")),
               look);
}

std::string link_text(const LinkStatus& link) {
    std::string text = link.state.up ? "up" : "dead";
    switch (link.state.fault) {
        case ipc::LinkFault::kNone:
            break;
        case ipc::LinkFault::kSilent:
            text += link.heard_ago
                        ? fmt::format(", nothing received for {}", people_time(*link.heard_ago))
                        : ", nothing received yet";
            break;
        case ipc::LinkFault::kNoCarrier:
            text += ", no carrier";
            break;
        case ipc::LinkFault::kOneWayOut:
            text += ", works in one direction only";
            break;
    }
    if (link.state.up) {
        if (link.quality.round_trip)
            text += fmt::format(", {:.1f} ms", to_us(*link.quality.round_trip) / 1000.0);
        if (link.quality.lost > 0)
            text += fmt::format(", {} of {} incoming packets lost", link.quality.lost,
                                link.quality.judged);
        if (link.quality.lost_there.value_or(0) > 0)
            text += fmt::format(", {} % of outgoing packets lost", *link.quality.lost_there);
    }
    if (link.state.flaps >= ipc::kLinkFlaps)
        text += fmt::format(", flapping (went down {} times)", link.state.flaps);
    if (!link.refused.empty()) return text + "; " + link.refused;
    // That nothing is heard was said already.
    if (!link.state.detail.empty() && link.state.fault != ipc::LinkFault::kSilent)
        text += "; " + link.state.detail;
    return text;
}

std::string node_text(const ClusterStatus& status, std::size_t r) {
    const NodeSummary& node = status.nodes[r];
    std::string text = to_string(node.status);
    if (r == rank(status.self))
        text += ", this node";
    else if (!node.heard_ago)
        text += ", never seen";
    else if (node.status == NodeStatus::kDead)
        text += fmt::format(", last seen {} ago", people_time(*node.heard_ago));
    if (status.view && !node.in_view && node.status != NodeStatus::kDead)
        text += ", not a cluster member";
    // What a node said last of itself is no news when it is gone.
    if (node.status == NodeStatus::kDead) return text + (node.leaving ? ", shut down cleanly" : "");
    if (node.standby) text += ", on standby";
    if (node.standby_persists) text += " (also through reboots)";
    if (node.is_lost) text += ", declared lost";
    if (node.leaving) text += ", leaving";
    if (node.isolated) text += ", isolated";
    if (!node.release.version.empty()) text += ", version " + node.release.version;
    return text;
}

std::string ping_text(const PingSummary& ping) {
    std::string text = to_string(ping.status);
    if (!ping.answered_ago)
        text +=
            ping.status == PingState::kInit ? ", waiting for the first answer" : ", never answered";
    else if (ping.late || ping.status == PingState::kDead)
        text += fmt::format(", last answered {} ago", people_time(*ping.answered_ago));
    else if (ping.quality.round_trip)
        text += fmt::format(", answers in {:.1f} ms", to_us(*ping.quality.round_trip) / 1000.0);
    if (ping.quality.lost > 0)
        text += fmt::format(", {} of {} lost", ping.quality.lost, ping.quality.asked);
    if (!ping.quality.detail.empty()) text += ": " + ping.quality.detail;
    return text;
}

std::string witness_text(const ClusterStatus& status, const WitnessSummary& witness) {
    std::string text = witness.heard ? "witness" : "witness, unreachable";
    if (witness.heard && witness.round_trip >= 1ms)
        text += fmt::format(", round trip {} ms", to_ms(witness.round_trip));
    if (witness.vote) return text + fmt::format(", votes for {}", name_of(status, *witness.vote));
    if (!witness.counts()) return text + ", cannot vote now";
    return witness.heard ? text + ", in use" : text;
}

std::string group_text(const ClusterStatus& status, const GroupSummary& group,
                       const Verdict& verdict) {
    std::string text = group.label.empty() ? "" : group.name + ", ";
    if (!group.addresses.empty() && !group.name.contains(group.addresses))
        text = group.addresses + ", ";
    text += has_failed_in_maintenance(group, verdict) ? "not working" : to_string(group.state);
    if (group.owner) {
        text += group.state == GroupState::kStopped ? ", to run on " : " on ";
        text += name_of(status, *group.owner);
    }
    if (group.owner != group.preferred)
        text += fmt::format(" (preferred: {})", name_of(status, group.preferred));
    if (group.unreachable) text += ", unreachable";
    if (group.maintenance) text += ", in maintenance";
    // Each attempt to start the group changes its state, but the outage goes on.
    if (group.down_for)
        text += fmt::format(", without service for {}", people_time(*group.down_for));
    else if (group.age && !has_failed_in_maintenance(group, verdict))
        text += fmt::format(", for {}", people_time(*group.age));
    return text;
}

}  // namespace

std::string show_verdict(const ClusterStatus& status, const Verdict& verdict, const Look& look) {
    const Problems& problems = verdict.problems;
    std::string text = coloured(headline(status, verdict),
                                problems.empty()        ? kGreen
                                : verdict.is_critical() ? kRed
                                                        : kYellow,
                                look) +
                       "\n";
    for (std::size_t i = 0; i < problems.size(); ++i) {
        const Problem& problem = problems[i];
        text += row("  ", problem.text, look);
        // A remedy that several problems share stands below the last of them.
        if (i + 1 == problems.size() || problems[i + 1].remedy != problem.remedy)
            text += row("    ", problem.remedy, look);
        if (look.details && !problem.details.empty())
            text += row("    Details: ", problem.details, look);
    }
    if (!look.details &&
        std::ranges::any_of(problems, [](const Problem& p) { return !p.details.empty(); }))
        text += "For more, run 'hactl status --details'.\n";
    return text;
}

std::string show(const ClusterStatus& status, const Look& look) {
    std::size_t width = 0;
    for (const NodeSummary& node : status.nodes)
        width = std::max(width, node.name.size());
    for (const PingSummary& ping : status.pings)
        width = std::max(width, ping.name.size());
    for (const GroupSummary& group : status.groups)
        width = std::max(width, group.shown().size());
    width = std::min<std::size_t>(width, 32);  // one long name does not push all others away

    const Verdict verdict = judge(status);
    std::string text = show_verdict(status, verdict, look) + "\n";
    for (const std::string& sentence : paths_that_no_node_has(status))
        text += row("Warning: ", sentence + ".", look);
    text += row("", view_line(status, look), look);
    if (status.quorum) text += row("", quorum_line(status, *status.quorum), look);
    text += readiness_line(status, look);
    text +=
        restart_line(status, look) + edit_line(status, look) + rehearsal_line(status) + "\nNodes\n";
    const auto add = [&](const std::string& name, const std::string& what) {
        text += row(fmt::format("  {:<{}}  ", name, width), what, look);
    };
    for (std::size_t r = 0; r < status.nodes.size(); r++) {
        const NodeSummary& node = status.nodes[r];
        add(node.name, node_text(status, r));
        if (!node.fence_trouble.empty())
            add("",
                node.has_slow_device ? "fence device is too slow" : "fence device does not answer");
        if (node.config_differs.any())
            add("", fmt::format("the configuration differs between {1} and {2} ({0}). Run 'hactl "
                                "diff {1}' to see how",
                                to_string(node.config_differs), node.name,
                                name_of(status, status.self)));
        for (const LinkStatus& link : node.links)
            add("", fmt::format("link {} {}", link.name, link_text(link)));
    }
    for (const PingSummary& ping : status.pings)
        add(ping.name, ping_text(ping));
    if (status.witness) add(status.witness->host, witness_text(status, *status.witness));
    text += "\nGroups\n";
    for (const GroupSummary& group : status.groups) {
        add(group.shown(), group_text(status, group, verdict));
        const bool is_history =
            verdict.of(group).is_served() && !group.maintenance && !look.details;
        if (!group.reason.empty() && !verdict.of(group).is_explained && !is_history)
            add("", group.reason);
        for (const ServiceSummary& service : group.services)
            if (look.details && !service.checked.empty()) add("", service.checked);
    }
    if (status.groups.empty()) text += "  none: haresources is empty\n";
    if (!status.data.empty()) text += "\nReplicated data\n";
    for (const DataSummary& data : status.data) {
        add(shown_name(status, data), data.name);
        for (const CopySummary& copy : data.copies)
            add("",
                fmt::format("{}: {}", name_of(status, copy.node), copy_text(status, data, copy)));
        for (const std::string& sentence : not_covered(data))
            add("", "not protected: " + sentence);
    }
    return text;
}

std::string show_data(const ClusterStatus& status, const std::vector<Problem>& problems) {
    if (status.data.empty()) return "No replicated data is configured in haresources.\n";
    std::size_t width = 0;
    for (const NodeSummary& node : status.nodes)
        width = std::max(width, node.name.size());
    std::string text;
    for (const DataSummary& data : status.data) {
        text += fmt::format("{}{} ({})\n", text.empty() ? "" : "\n", shown_name(status, data),
                            data.name);
        for (const CopySummary& copy : data.copies)
            text += fmt::format("  {:{}}  {}\n", name_of(status, copy.node), width,
                                copy_text(status, data, copy));
        std::vector<std::string_view> members;
        for (const DataMember& member : data.record.set)
            members.push_back(name_of(status, member.node));
        text +=
            members.empty()
                ? std::string("  No copy of the data is known to be in sync yet.\n")
                : fmt::format(
                      "  The data on {} is recorded as in sync. This record is at revision {}.\n",
                      fmt::join(members, " and "), data.record.id.number);
        const auto group = std::ranges::find(status.groups, data.group, &GroupSummary::name);
        if (data.primary() == nullptr && group != status.groups.end())
            text += fmt::format("  No primary is running. Reason: {}.\n", group->reason);
        text += fmt::format(
            "  {}\n",
            members.size() == 1
                ? "Failover is not possible until another node's copy of the data is in sync."
                : describe(data.failover));
        for (const std::string& sentence : not_covered(data))
            text += fmt::format("  Not protected: {}.\n", sentence);
    }
    return problems.empty() ? text : text + "\n" + show_verdict(status, {problems, {}, {}});
}

std::vector<Event> waiting_groups(const ClusterStatus& before, const ClusterStatus& after) {
    std::vector<Event> events;
    for (const GroupSummary& group : after.groups) {
        if (group.state != GroupState::kStopped && group.state != GroupState::kUnknown) continue;
        const auto old = std::ranges::find(before.groups, group.name, &GroupSummary::name);
        if (old != before.groups.end() && old->owner == group.owner && old->state == group.state &&
            old->reason == group.reason)
            continue;
        Event event{
            "group-waits",
            Level::kWarn,
            fmt::format("the group {} is {}: {}", group.name,
                        group.state == GroupState::kStopped ? "stopped" : "in an unknown state",
                        group.reason),
            {{"HB_GROUP", group.name}, {"HB_STATE", to_string(group.state)}}};
        if (group.owner) event.fields.emplace_back("HB_NODE", name_of(after, *group.owner));
        if (group.transition)
            event.fields.emplace_back("HB_TRANSITION", to_string(group.transition));
        event.fields.emplace_back("HB_REASON", group.reason);
        events.push_back(std::move(event));
    }
    return events;
}

namespace {

std::string check_text(const CheckState& check, std::uint64_t now) {
    if (!check.stale.empty()) {
        const char* const last = check.fails ? " (the last run failed)" : " (the last run passed)";
        return fmt::format("no recent result{}: {}", check.answered ? last : "", check.stale);
    }
    if (check.idle)
        return "skipped, because the group is in maintenance or is not running on the node";
    if (!check.answered)
        return check.said.empty() ? "no answer yet" : "no answer yet: " + check.said;
    const std::chrono::seconds since(now > check.since ? now - check.since : 1);
    std::string text = fmt::format("has been {} for {} (the last run took {:.1f} ms)",
                                   check.fails ? "failing" : "passing", people_time(since),
                                   to_us(check.took) / 1000.0);
    if (!check.said.empty()) text += ": " + check.said;
    return text;
}

}  // namespace

std::string show_health(const ClusterStatus& status, std::uint64_t now) {
    std::vector<std::string> checks;  // the nodes' files may differ
    std::size_t width = 0;
    for (const NodeSummary& node : status.nodes) {
        width = std::max(width, node.name.size());
        for (const CheckState& one : node.checks)
            if (std::ranges::find(checks, one.check) == checks.end()) checks.push_back(one.check);
    }
    std::string text;
    for (const std::string& check : checks) {
        text += check + "\n";
        for (const NodeSummary& node : status.nodes) {
            const auto one = std::ranges::find(node.checks, check, &CheckState::check);
            const std::string said = one != node.checks.end() ? check_text(*one, now)
                                     : node.status == NodeStatus::kDead
                                         ? "the node is dead"
                                         : "the node has reported no result for this check";
            text += fmt::format("  {:{}}  {}\n", node.name, width, said);
        }
    }
    return text.empty() ? "No node has a health check: see the 'health' directive in ha.cf.\n"
                        : text;
}

std::string show_fence_history(const ClusterStatus& status,
                               const std::vector<FenceRecord>& history) {
    if (history.empty()) return "this node has not fenced any node since hb-fence started\n";
    std::string text;
    for (const FenceRecord& r : history)
        text += fmt::format("{} ago  {} {}\n", people_time(r.ago), name_of(status, r.target),
                            r.ok ? fmt::format("was fenced (confirmed by {})", r.by)
                                 : fmt::format("could NOT be fenced with {}: {}", r.by, r.text));
    return text;
}

}  // namespace hb::hactl
