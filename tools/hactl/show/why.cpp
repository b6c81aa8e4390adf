#include "tools/hactl/show/why.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <utility>

#include "common/status/incident_html.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {

namespace {

constexpr std::int64_t kNsPerSecond = 1'000'000'000;

std::string clock(std::int64_t ns) {
    const std::time_t seconds = ns / kNsPerSecond;
    std::tm tm{};
    localtime_r(&seconds, &tm);
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}.{:03}", tm.tm_year + 1900,
                       tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec,
                       ns % kNsPerSecond / 1'000'000);
}

std::string ago(std::int64_t ns, std::int64_t now_ns) {
    return people_time(Duration(std::max<std::int64_t>(now_ns - ns, 0)));
}

std::string because(const std::string& text, const std::string& reason) {
    return reason.empty() ? text : text + ": " + reason;
}

// ---- where it is

std::string where(const ClusterStatus& status, const GroupSummary& group) {
    const std::string on = group.owner ? " on " + name_of(status, *group.owner) : std::string();
    switch (group.state) {
        case GroupState::kRunning:
            return group.shown() + " runs" + on;
        case GroupState::kStarting:
            return group.shown() + " is being started" + on;
        case GroupState::kStopping:
            return group.shown() + " is being stopped" + on;
        case GroupState::kFailed:
            return group.shown() + " has failed" + on;
        case GroupState::kUnknown:
            return fmt::format("It is not known where {} runs", group.shown());
        case GroupState::kStopped:
            break;
    }
    // A silent one may run it.
    if (!group.owner) return group.shown() + " is not running on any reachable node";
    return fmt::format("{} is not running on any reachable node, but is assigned to {}",
                       group.shown(), name_of(status, *group.owner));
}

// The newest thing that its new owner waits for.
const GroupMoment* waiting(const GroupSummary& group, const GroupStory& story) {
    if (group.state != GroupState::kStopped || !group.owner) return nullptr;
    const auto word = std::ranges::find(story.words, *group.owner, &GroupWord::node);
    if (word == story.words.end() || word->gate_reason.empty()) return nullptr;
    for (auto m = story.moments.rbegin(); m != story.moments.rend(); ++m)
        if (m->kind == MomentKind::kWaits && m->node == *group.owner) return &*m;
    return nullptr;
}

std::string headline(const ClusterStatus& status, const GroupSummary& group,
                     const GroupStory& story, std::int64_t now_ns) {
    std::string text = where(status, group);
    if (has_failed_in_maintenance(group, judge(status)))
        text = fmt::format("{} is not working, and is left alone in maintenance", group.shown());
    else if (const GroupMoment* m = since(group, story); m == nullptr)
        text += fmt::format(". This was already the case at {}", clock(story.began_ns));
    else if (m->kind == MomentKind::kFound)
        text += fmt::format(". This was already the case at {}", clock(m->at_ns));
    else
        text += fmt::format(". This has been the case since {} ({} ago)", clock(m->at_ns),
                            ago(m->at_ns, now_ns));
    text += ".\n";
    if (!group.reason.empty()) text += fmt::format("Why: {}.\n", group.reason);
    if (const HealedSplit* split = healed_split(status, group))
        text += fmt::format(
            "Split brain: until {}, the group ran on both {} and {}, because they had "
            "lost contact. Both may have changed its data.\n",
            html::date_and_time(split->at_ms), name_of(status, status.self), split->peer);
    if (const GroupMoment* m = waiting(group, story))
        text += fmt::format("The group has been waiting since {} ({} ago).\n", clock(m->at_ns),
                            ago(m->at_ns, now_ns));
    if (group.transition)
        text += fmt::format(
            "The latest decision about this group that {} knows of has the transition ID {}.\n",
            status.nodes.at(rank(status.self)).name, to_string(group.transition));
    return text;
}

// ---- what is said of it

std::string word_text(const GroupWord& word) {
    std::string text = because(to_string(word.state), word.reason);
    if (!word.gate_reason.empty())
        text += ". The node is not allowed to start the group: " + word.gate_reason;
    if (!word.trouble.empty()) text += "; " + word.trouble;
    if (word.transition) text += fmt::format(" [{}]", to_string(word.transition));
    return text;
}

std::string node_says(const ClusterStatus& status, std::size_t r, const GroupStory& story) {
    const auto word = std::ranges::find(story.words, node_id(r), &GroupWord::node);
    const NodeSummary& node = status.nodes[r];
    if (word == story.words.end())
        return node.status == NodeStatus::kDead || node.status == NodeStatus::kInit
                   ? "no report: the node is unreachable"
                   : "no report: the node does not know this group, or has not reported yet";
    if (word->heard) return word_text(*word);
    const std::string heard = node.heard_ago
                                  ? fmt::format("unreachable for {}", people_time(*node.heard_ago))
                                  : "unreachable";
    return fmt::format("{}; it last reported the group as {}", heard, word_text(*word));
}

// ---- what happened

std::string state_text(const GroupMoment& m) {
    switch (m.state) {
        case GroupState::kStarting:
            return because("starts the group", m.reason);
        case GroupState::kRunning:
            return "runs the group";
        case GroupState::kStopping:
            return because("releases the group", m.reason);
        case GroupState::kStopped:
            return because("does not run the group", m.reason);
        case GroupState::kFailed:
            return because("could not stop the group", m.reason);
        case GroupState::kUnknown:
            return because("does not know the group's state", m.reason);
    }
    return "?";
}

std::string moment_text(const GroupMoment& m) {
    switch (m.kind) {
        case MomentKind::kState:
            return state_text(m);
        case MomentKind::kFound:
            return fmt::format("first reported the group as {}", to_string(m.state));
        case MomentKind::kWaits:
            return because("is not allowed to start the group", m.reason);
        case MomentKind::kSilent:
            return fmt::format("became unreachable after reporting the group as {}",
                               to_string(m.state));
        case MomentKind::kBack:
            return fmt::format("is reachable again and reports the group as {}",
                               to_string(m.state));
    }
    return "?";
}

}  // namespace

const HealedSplit* healed_split(const ClusterStatus& status, const GroupSummary& group) {
    if (!status.outages) return nullptr;
    const std::vector<HealedSplit>& splits = status.outages->splits;
    const auto found = std::ranges::find(splits, group.name, &HealedSplit::group);
    return found == splits.end() ? nullptr : &*found;
}

const GroupMoment* since(const GroupSummary& group, const GroupStory& story) {
    for (auto m = story.moments.rbegin(); m != story.moments.rend(); ++m) {
        if (m->kind == MomentKind::kWaits) continue;
        if (group.state == GroupState::kUnknown) {
            if (m->kind == MomentKind::kSilent || m->state == GroupState::kUnknown) return &*m;
            continue;
        }
        // That nobody has it is so since the last one let go, whoever that was, or fell silent.
        if (m->kind == MomentKind::kSilent && group.state == GroupState::kStopped) return &*m;
        if (m->kind == MomentKind::kSilent || m->kind == MomentKind::kBack) continue;
        const bool there = group.state == GroupState::kStopped || m->node == group.owner;
        if (there && m->state == group.state) return &*m;
    }
    return nullptr;
}

std::string show_why(const ClusterStatus& status, const GroupSummary& group,
                     const GroupStory& story, std::int64_t now_ns) {
    std::size_t width = 0;
    for (const NodeSummary& node : status.nodes)
        width = std::max(width, node.name.size());
    std::string text = headline(status, group, story, now_ns) + "\nWhat each node reports\n";
    for (std::size_t r = 0; r < status.nodes.size(); r++)
        text +=
            fmt::format("  {:<{}}  {}\n", status.nodes[r].name, width, node_says(status, r, story));
    const std::string& self = name_of(status, status.self);
    text += fmt::format("\nWhat happened, as {} saw it\n", self);
    std::map<NodeId, std::string> said;
    for (GroupMoment m : story.moments) {
        // What a node goes through for one reason has it once.
        if (m.kind == MomentKind::kState && std::exchange(said[m.node], m.reason) == m.reason)
            m.reason.clear();
        text += fmt::format("  {}  {:<{}}  {}", clock(m.at_ns), name_of(status, m.node), width,
                            moment_text(m));
        text += m.transition ? fmt::format(" [{}]\n", to_string(m.transition)) : "\n";
    }
    if (story.moments.empty()) text += "  nothing\n";
    text += fmt::format(
        "\n"
        "The history on {} goes back to {}. To see the full log, run: journalctl HB_GROUP={}\n",
        self, clock(story.began_ns), group.name);
    if (group.transition)
        text += fmt::format(
            "To see the log of the latest decision, run on any node: journalctl HB_TRANSITION={}\n",
            to_string(group.transition));
    return text;
}

}  // namespace hb::hactl
