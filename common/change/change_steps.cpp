#include "common/change/change_steps.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace hb::config {
namespace {

using enum ChangePhase;

bool has_change(ChangePhase phase) {
    return phase != kUnknown;
}
bool goes_back(ChangePhase phase) {
    return phase == kReverted || phase == kReturning || phase == kUndone;
}
bool goes_on(ChangePhase phase) {
    return phase == kFinishing || phase == kDone;
}
bool may_go_back(ChangePhase phase) {
    return is_open(phase) && !goes_back(phase) && !goes_on(phase);
}
bool has_arrived(ChangePhase phase) {
    return phase == kArrived || phase == kLookingBack || goes_on(phase);
}
bool has_switched(ChangePhase phase) {
    return phase == kSwitched || has_arrived(phase);
}

class ChangeRules {
  public:
    ChangeRules(const ChangeFacts& facts, const ClusterStatus& status)
        : facts_(facts), notice_(facts.notice), status_(status) {}

    [[nodiscard]] ChangeStep step() const {
        const ChangePhase phase = facts_.phase;
        if (phase == kFinishing)
            return end_maintenance(kDone, "the new configuration is in effect");
        if (phase == kReturning)
            return end_maintenance(kUndone, "the configuration change has been rolled back");
        if (phase == kReverted) return when_reverted();
        for (const NodeSummary& node : status_.nodes)
            if (goes_back(phase_of(node)) && node.name != notice_.joining)
                return {kReverted, fmt::format("{} has rolled back to the old configuration, so "
                                               "this node is rolling back too",
                                               node.name)};
        if (notice_.leaving == facts_.self) return when_leaving();
        if (phase == kPrepared) return when_prepared();
        if (phase == kSwitched) return when_switched();
        return phase == kArrived ? when_arrived() : when_looking_back();
    }

  private:
    [[nodiscard]] ChangePhase phase_of(const NodeSummary& node) const {
        if (node.name == facts_.self) return facts_.phase;
        return node.record.change == notice_.id ? node.record.change_phase : kUnknown;
    }
    [[nodiscard]] bool has_waited(int halves) const {
        return facts_.waited >= facts_.patience * halves / 2;
    }
    // Returns the nodes, other than a leaving one, that are not known to be in such a phase.
    [[nodiscard]] std::vector<std::string> lacking(bool (*holds)(ChangePhase)) const {
        std::vector<std::string> names;
        for (const NodeSummary& node : status_.nodes)
            if (node.name != notice_.leaving && !holds(phase_of(node))) names.push_back(node.name);
        return names;
    }
    [[nodiscard]] bool any_stays(bool (*holds)(ChangePhase)) const {
        return std::ranges::any_of(status_.nodes, [&](const NodeSummary& node) {
            return node.name != notice_.leaving && holds(phase_of(node));
        });
    }
    [[nodiscard]] bool all_groups_have(bool maintenance) const {
        return std::ranges::all_of(status_.groups, [=](const GroupSummary& group) {
            return group.maintenance_known &&
                   (group.maintenance == maintenance || group.maintenance_by_admin);
        });
    }

    // D6: a record that names a removed node could not be read after the restart.
    [[nodiscard]] bool is_in_a_record(NodeId node) const {
        return std::ranges::any_of(status_.data, [=](const DataSummary& data) {
            return std::ranges::any_of(data.copies, [=](const CopySummary& copy) {
                return copy.report && copy.report->entry.record.names(node);
            });
        });
    }

    // The leaving node has to know of the change and of the maintenance, or it would take over.
    [[nodiscard]] bool is_leaver_ready() const {
        const auto leaver = std::ranges::find(status_.nodes, notice_.leaving, &NodeSummary::name);
        if (leaver == status_.nodes.end()) return true;
        if (!leaver->in_view) return notice_.is_leaver_away;
        const NodeId id = node_id(static_cast<std::size_t>(leaver - status_.nodes.begin()));
        return has_change(phase_of(*leaver)) && !is_in_a_record(id) &&
               std::ranges::none_of(status_.groups,
                                    [=](const GroupSummary& group) { return group.owner == id; });
    }

    // N9: an admin's maintenance does not say that the other nodes have got the change.
    [[nodiscard]] bool is_signal_too_early() const {
        return std::ranges::all_of(status_.groups, &GroupSummary::maintenance_by_admin) &&
               std::ranges::any_of(status_.nodes, [this](const NodeSummary& node) {
                   return node.in_view && !has_change(phase_of(node));
               });
    }

    // N1. A node that has switched cannot be heard any more, so maintenance is the signal to go.
    [[nodiscard]] ChangeStep when_prepared() const {
        const bool is_at_rest =
            std::ranges::none_of(
                status_.nodes,
                [](const NodeSummary& node) { return node.in_view && node.is_removing; }) &&
            std::ranges::all_of(status_.groups, [](const GroupSummary& group) {
                return group.state != GroupState::kStarting && group.state != GroupState::kStopping;
            });
        const bool has_signal =
            status_.groups.empty() ? facts_.has_signalled : all_groups_have(true);
        if (has_signal && !is_signal_too_early() && is_leaver_ready() && is_at_rest)
            return {kSwitched,
                    "restarting ha-suite with the new configuration; the groups keep running"};
        if (has_waited(2))
            return {
                kReverted,
                "the configuration change is cancelled, because not all nodes were ready for it"};
        const bool are_ready = lacking(has_change).empty() && is_leaver_ready() && is_at_rest;
        const bool gives_signal = notice_.author == facts_.self || status_.groups.empty();
        return gives_signal && are_ready ? ChangeStep{.maintenance = true} : ChangeStep{};
    }

    // N3, N4
    [[nodiscard]] ChangeStep when_switched() const {
        const std::vector<std::string> missing = lacking(has_switched);
        if (missing.empty() && std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
            return {kArrived,
                    "this node is in contact with all nodes, and all of them have the new "
                    "configuration"};
        // The others do not wait for a new node, so they may have decided without it.
        if (any_stays(goes_on))
            return {kArrived, "the other nodes have confirmed the new configuration"};
        if (!has_waited(2)) return {};
        return {kReverted,
                fmt::format("the change is being rolled back, because {} did not start with the "
                            "new configuration",
                            missing.empty() ? "the cluster as a whole"
                                            : fmt::format("{}", fmt::join(missing, " and ")))};
    }

    // N3. Its state directory was lost or restored, so it cannot roll back any more.
    [[nodiscard]] bool has_forgotten(const NodeSummary& node) const {
        return node.in_view && facts_.view_age >= facts_.patience && !has_change(phase_of(node)) &&
               !node.config_differs.any();
    }

    // N3, N5
    [[nodiscard]] ChangeStep when_arrived() const {
        // A new node that goes back only stops, so the others need not wait for it.
        std::vector<std::string> missing = lacking(has_arrived);
        std::erase(missing, notice_.joining);
        for (const NodeSummary& node : status_.nodes)
            if (has_forgotten(node)) std::erase(missing, node.name);
        if (any_stays(goes_on) || missing.empty() || facts_.dropped.n3_all)
            return {kFinishing, "all nodes run with the new configuration"};
        if (!has_waited(4)) return {};
        if (facts_.dropped.n4_arrived) return {kReverted};
        if (notice_.joining == facts_.self || facts_.dropped.n5_look) return {};
        return {kLookingBack,
                "a peer is unreachable and might have rolled back the change. To look for the "
                "peer, ha-suite is restarting temporarily with the old configuration"};
    }

    // The look is shorter than the wait, so two nodes that both look meet with the new files.
    [[nodiscard]] ChangeStep when_looking_back() const {
        if (!any_stays(goes_on) && !has_waited(1)) return {};
        return {kArrived,
                "no peer was found to have rolled back the change, so ha-suite is restarting with "
                "the new configuration again"};
    }

    [[nodiscard]] ChangeStep when_reverted() const {
        const bool are_back = std::ranges::all_of(status_.nodes, [this](const NodeSummary& node) {
            return node.in_view ? goes_back(phase_of(node))
                                : node.name == notice_.leaving && notice_.is_leaver_away;
        });
        if (!are_back && !has_waited(1)) return {};
        return {kReturning, "this node runs with the old configuration"};
    }

    // N6
    [[nodiscard]] ChangeStep when_leaving() const {
        const bool has_company = std::ranges::any_of(
            status_.nodes,
            [this](const NodeSummary& node) { return node.in_view && node.name != facts_.self; });
        if (!has_waited(5) || has_company) return {};
        return {kDone, "this node has been removed from the cluster, so ha-suite is stopping"};
    }

    [[nodiscard]] ChangeStep end_maintenance(ChangePhase end, const char* why) const {
        if (all_groups_have(false)) return {end, why};
        const bool is_on = std::ranges::any_of(status_.groups, [](const GroupSummary& group) {
            return group.maintenance && !group.maintenance_by_admin;
        });
        return is_on ? ChangeStep{.maintenance = false} : ChangeStep{};
    }

    const ChangeFacts& facts_;
    const ChangeNotice& notice_;
    const ClusterStatus& status_;
};

}  // namespace

ChangeStep next_change_step(const ChangeFacts& facts) {
    if (facts.is_cancelled && may_go_back(facts.phase))
        return {kReverted, "an admin has cancelled the configuration change"};
    if (facts.status != nullptr) return ChangeRules(facts, *facts.status).step();
    if (facts.phase != kSwitched || facts.waited < facts.patience) return {};
    return {kReverted,
            "the change is being rolled back, because the daemons do not start with the new "
            "configuration"};
}

bool is_making_way(const ClusterStatus& status) {
    return std::ranges::any_of(status.nodes, [](const NodeSummary& node) {
        return node.in_view && node.is_removing && node.leftover.empty();
    });
}

bool may_follow(ChangePhase before, ChangePhase after, bool is_leaving) {
    if (after == kReverted) return may_go_back(before);
    if (before == kPrepared) return after == (is_leaving ? kDone : kSwitched);
    if (before == kSwitched || before == kLookingBack) return after == kArrived;
    if (before == kArrived) return after == kFinishing || after == kLookingBack;
    return (before == kFinishing && after == kDone) ||
           (before == kReverted && after == kReturning) ||
           (before == kReturning && after == kUndone);
}

}  // namespace hb::config
