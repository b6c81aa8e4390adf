#include "daemons/hb-membership/history/group_moments.hpp"

#include <utility>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"

namespace hb::membership {
namespace {

constexpr std::size_t kWaitsInARow = 6;           // of one node
constexpr std::int64_t kPassingNs = 500'000'000;  // a wait that was over at once

bool holds(GroupState state) {
    return state != GroupState::kStopped && state != GroupState::kUnknown;
}

// The reason of G5 tells how far a fencing is, and changes often.
const std::string& wait_of(const GroupReport& said) {
    return said.gate_rule == "G5" ? said.gate_rule : said.gate_reason;
}

}  // namespace

std::size_t GroupMoments::last_waits_of(NodeId node) const {
    std::size_t count = 0;
    for (auto m = all_.rbegin();
         m != all_.rend() && m->kind == MomentKind::kWaits && m->node == node; ++m)
        ++count;
    return count;
}

void GroupMoments::note(GroupMoment moment) {
    moment.reason = shortened(moment.reason, limits::kReasonBytes);
    if (last_waits_of(moment.node) > 0 && moment.at_ns - all_.back().at_ns < kPassingNs)
        all_.pop_back();
    all_.push_back(std::move(moment));
}

void GroupMoments::keep_newest(std::size_t most) {
    if (all_.size() > most)
        all_.erase(all_.begin(), all_.end() - static_cast<std::ptrdiff_t>(most));
}

void GroupMoments::see(NodeId node, const GroupReport& said, std::int64_t now_ns) {
    const auto add = [&](MomentKind kind, const std::string& reason) {
        note({now_ns, kind, node, said.state, said.transition, reason});
    };
    Noted& noted = nodes_[node];
    if (std::exchange(noted.is_missed, false)) add(MomentKind::kBack, {});
    const bool is_news =
        noted.state != said.state || (holds(said.state) && noted.transition != said.transition);
    // That it is not known yet what runs where nothing ran is no news.
    if (is_news && (said.state != GroupState::kUnknown || holds(noted.state))) {
        noted.state = said.state;
        noted.transition = said.transition;
        add(noted.is_first ? MomentKind::kFound : MomentKind::kState, said.reason);
    }
    noted.is_first = noted.is_first && said.state == GroupState::kUnknown;

    const bool is_same_wait = std::exchange(noted.wait, wait_of(said)) == wait_of(said);
    if (noted.wait.empty()) return;
    if (!is_same_wait) {
        if (last_waits_of(node) >= kWaitsInARow) all_.pop_back();
        add(MomentKind::kWaits, said.gate_reason);
    } else if (last_waits_of(node) > 0) {
        all_.back().reason = said.gate_reason;  // it may have another number in it
    }
}

void GroupMoments::lose_track(NodeId node, std::int64_t now_ns) {
    Noted& noted = nodes_[node];
    if (!holds(noted.state)) return;
    noted.state = GroupState::kUnknown;
    note({now_ns, MomentKind::kState, node, noted.state, noted.transition,
          "hb-resource is being restarted"});
}

// A node that had nothing of the group is not missed.
void GroupMoments::see_silence(NodeId node, std::int64_t now_ns) {
    Noted& noted = nodes_[node];
    if (noted.state == GroupState::kStopped || std::exchange(noted.is_missed, true)) return;
    note({now_ns, MomentKind::kSilent, node, noted.state, noted.transition, {}});
}

std::vector<GroupWord> words_on(const GroupName& name, const StatusView& view) {
    std::vector<GroupWord> words;
    for (const NodeView& node : view.nodes) {
        if (!node.report) continue;
        const auto said = node.report->groups.find(name);
        if (said == node.report->groups.end()) continue;
        const GroupReport& r = said->second;
        words.push_back({.node = node.node,
                         .heard = node.node == view.self || node.status != NodeStatus::kDead,
                         .state = r.state,
                         .transition = r.transition,
                         .reason = r.reason,
                         .gate_reason = r.gate_reason,
                         .trouble = r.conditions.remarks()});
    }
    return words;
}

}  // namespace hb::membership
