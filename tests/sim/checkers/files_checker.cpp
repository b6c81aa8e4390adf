#include "tests/sim/checkers/files_checker.hpp"

#include "tests/sim/cluster.hpp"
#include "tests/sim/membership_process.hpp"

namespace hb::sim {

void FilesChecker::reported(NodeId node, const Report& report) {
    MembershipProcess* const membership = cluster_.node(node).membership();
    if (membership != nullptr && membership->accepted() &&
        membership->accepted()->members.size() > 1) {
        if (joined_[node] < cluster_.node(node).born_at(Kind::kMembership)) {
            joined_[node] = cluster_.world().now();
            first_view_[node] = *membership->accepted();
        }
        return;
    }
    // F5: a node that runs a group does not wait for files, even if it has started it alone.
    if (joined_[node] >= cluster_.node(node).born_at(Kind::kMembership)) return;
    for (const auto& [name, group] : report.groups)
        if (group.state != GroupState::kStopped && group.state != GroupState::kUnknown)
            held_before_view_[node] = cluster_.world().now();
}

void FilesChecker::starts(NodeId id, const GroupName& group) {
    Node& n = cluster_.node(id);
    MembershipProcess* const membership = n.membership();
    if (membership == nullptr || !membership->accepted()) return;
    const auto held = held_before_view_.find(id);
    const bool has_cause =
        n.respawns(Kind::kMembership) > 1 ||
        is_open(n.disk().change.phase) ||  // N7: it takes no other files then
        n.disk().files_refused > n.born_at(Kind::kMembership) ||
        (held != held_before_view_.end() && held->second >= n.born_at(Kind::kMembership));
    for (const Member& member : membership->accepted()->members) {
        Node& other = cluster_.node(member.node);
        const bool had_them_before =
            other.files().in_force > n.files().in_force &&
            other.files_since() + cluster_.config().deadtime < n.born_at(Kind::kMembership);
        // F5: it does not wait for a node that comes after it has shared a view.
        const bool was_away = joined_[id] >= n.born_at(Kind::kMembership) &&
                              (joined_[id] < other.born_at(Kind::kMembership) ||
                               !first_view_[id].contains(member.node));
        const bool gives_none = is_open(other.disk().change.phase);  // N7
        if (had_them_before)
            cluster_.violated(
                "F5 newest files first",
                fmt::format("{} starts {} with files {}, and {} has {}", n.name(), group,
                            n.files().in_force.count, other.name(), other.files().in_force.count),
                excuse_if(has_cause || was_away || gives_none, Excuse::kOldFiles));
    }
}

}  // namespace hb::sim
