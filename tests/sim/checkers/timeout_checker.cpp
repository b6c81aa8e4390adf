#include "tests/sim/checkers/timeout_checker.hpp"

#include "tests/sim/cluster.hpp"

namespace hb::sim {

void TimeoutChecker::tabled(NodeId node, const Table& table) {
    const Table before = std::exchange(tables_[node], table);
    for (const auto& [group, row] : table.rows) {
        const auto old = before.rows.find(group);
        if (before.view == table.view && old != before.rows.end() && old->second.owner != row.owner)
            moves(group, old->second.owner, row);
        if (const auto move = moves_.find(group);
            move != moves_.end() && move->second.to != row.owner)
            moves_.erase(move);
    }
}

void TimeoutChecker::moves(const GroupName& group, NodeId from, const Row& row) {
    const WorldTime now = cluster_.world().now();
    const bool by_timeout =
        row.cause.kind == CauseKind::kHealth && !cluster_.node(from).was_ever_ill();
    const auto last = moves_.find(group);
    // Clocks run up to 1 % fast.
    if ((by_timeout || row.cause.kind == CauseKind::kFailback) && last != moves_.end() &&
        last->second.to == from && last->second.has_arrived && now - last->second.when < 590s)
        cluster_.violated(
            "T4 a timeout moves a group only once",
            fmt::format("{} leaves {} again", group, cluster_.config().node_name(from)));
    if (by_timeout) moves_[group] = {row.owner, row.transition, now};
}

void TimeoutChecker::reported(NodeId node, const Report& report) {
    std::erase_if(moves_, [&](const auto& one) {
        return one.second.to == node && !report.groups.contains(one.first);
    });
    for (auto& [group, move] : moves_)
        if (move.to == node && report.groups.at(group).state == GroupState::kRunning &&
            report.groups.at(group).transition == move.transition)
            move.has_arrived = true;
}

void TimeoutChecker::forgiven(NodeId node, const GroupName& group) {
    std::erase_if(moves_,
                  [&](const auto& one) { return one.first == group && one.second.to == node; });
}

// hb-membership keeps the report from which a new hb-resource learns of the latch.
void TimeoutChecker::died(NodeId node, Kind kind) {
    std::erase_if(moves_, [&](const auto& one) {
        return one.second.to == node && (kind == Kind::kMembership || !one.second.has_arrived);
    });
}

}  // namespace hb::sim
