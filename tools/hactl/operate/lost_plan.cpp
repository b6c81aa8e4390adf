#include "tools/hactl/operate/lost_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/status/remedies.hpp"

namespace hb::hactl {
namespace {

bool holds_service_data(const DataSummary& data, NodeId node) {
    const auto copy = std::ranges::find(data.copies, node, &CopySummary::node);
    if (copy == data.copies.end()) return false;
    const DataReport report = copy->report.value_or(DataReport{});
    if (report.lineage.empty() || report.is_empty == true) return false;
    if (report.mirror) return true;  // the node refuses an inconsistent disk itself
    return data.record.exists() ? report.lineage == data.record.lineage : report.is_empty == false;
}

class LostPlanner {
  public:
    LostPlanner(const ClusterStatus& status, NodeSet lost) : status_(status), lost_(lost) {
        members_.push_back(status.self);
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            if (status.nodes[r].in_view && node_id(r) != status.self)
                members_.push_back(node_id(r));
    }

    LostPlan make() {
        plan_.lacks_quorum = status_.quorum && !status_.quorum->held();
        plan_.lacks_vote =
            status_.witness && status_.witness->word.step() != WitnessWord::Step::kWithout;
        if (std::string why = why_refused(); !why.empty()) return {.refusal = std::move(why)};
        plan_.cancels_change = is_open(node(status_.self).record.change_phase);
        for (const NodeId member : members_)
            for (const NodeId off : lost_)
                plan_.requests.push_back(
                    {.kind = ipc::RequestKind::kLost, .target = off, .node = member});
        for (const GroupSummary& group : status_.groups)
            if (!goes_on(status_, group.name)) add_group(group);
        if (!plan_.waiting.empty() &&
            std::ranges::all_of(members_, [this](NodeId id) { return node(id).standby; }))
            plan_.requests.push_back({.kind = ipc::RequestKind::kActive});
        return plan_;
    }

  private:
    [[nodiscard]] const NodeSummary& node(NodeId id) const { return status_.nodes.at(rank(id)); }

    [[nodiscard]] std::string why_refused() const {
        for (const NodeId off : lost_) {
            if (off == status_.self) return node(off).name + " is this node";
            if (node(off).status != NodeStatus::kDead)
                return node(off).name + " is still sending heartbeats";
            if (status_.witness && status_.witness->hears_both)
                return fmt::format(
                    "the witness still hears {0}. Repair the network, or switch {0} off",
                    node(off).name);
        }
        std::vector<std::string> missing;
        for (const NodeSummary& each : status_.nodes)
            if (!each.in_view) missing.push_back(each.name);
        if (!plan_.lacks_quorum || missing.size() == lost_.size()) return {};
        return fmt::format(
            "other nodes are missing too, and may run the groups. If all of them are off, run "
            "'hactl lost {}'",
            fmt::join(missing, " "));
    }

    // Predicts D2, D3 and D5, by which the nodes decide.
    [[nodiscard]] bool is_provably_current(const DataSummary& data, NodeId id) const {
        const DataRecord& record = data.record;
        const DataMember* const other = record.beside(id);
        if (!record.names(id) || is_doubted_by_witness(status_)) return false;
        if (other == nullptr || !lost_.contains(other->node)) return true;
        if (record.yielded.contains(id)) return false;
        if (record.yielded.contains(other->node)) return true;
        // If the admin's word has not helped before, it will not help now.
        if (node(other->node).is_lost) return false;
        if (status_.nodes.size() == 2)
            return !plan_.lacks_vote && !plan_.cancels_change && node(other->node).heard_ago;
        return std::ranges::any_of(data.copies, [&](const CopySummary& third) {
            return third.node != id && third.report && !third.report->entry.is_relearned;
        });
    }

    [[nodiscard]] bool all_data(const GroupSummary& group, const auto& holds) const {
        return std::ranges::all_of(status_.data, [&](const DataSummary& data) {
            return data.group != group.name || holds(data);
        });
    }

    [[nodiscard]] bool needs_force(const GroupSummary& group) const {
        return std::ranges::none_of(members_, [&](NodeId id) {
            return all_data(group, [&](const DataSummary& data) {
                return !group.on(id).has(ConditionKind::kNoData) && is_provably_current(data, id);
            });
        });
    }

    // A copy that was in sync lacks the least. Among equals, the admin's node comes first.
    [[nodiscard]] std::optional<NodeId> best_copy(const GroupSummary& group) const {
        for (const bool must_be_named : {true, false})
            for (const NodeId id : members_)
                if (all_data(group, [&](const DataSummary& data) {
                        return holds_service_data(data, id) &&
                               (data.record.names(id) || !must_be_named);
                    }))
                    return id;
        return std::nullopt;
    }

    // Such a copy cannot be forced, and after the loss nothing doubts its record any more.
    void add_without_data(const GroupSummary& group) {
        plan_.without_data.push_back(group.name);
        const auto is_in_sync = [this](const DataSummary& data) {
            return data.record.names(status_.self);
        };
        if (is_doubted_by_witness(status_) && all_data(group, is_in_sync))
            plan_.doubted.push_back(group.name);
    }

    void add_group(const GroupSummary& group) {
        ipc::AdminRequest request{
            .kind = ipc::RequestKind::kDataForce, .scope = ipc::Scope::kGroup, .group = group.name};
        if (needs_force(group)) {
            request.node = best_copy(group);
            if (!request.node) return add_without_data(group);
            // A doubted node starts nothing until the loss is declared. From then on it trusts its
            // records again (Q14), so these must already outrank those of the lost node.
            plan_.requests.insert(
                is_doubted_by_witness(status_) ? plan_.requests.begin() : plan_.requests.end(),
                request);
        }
        // Its data is settled all the same, because `hactl start` asks nothing.
        if (group.is_stopped) return;
        plan_.waiting.push_back(group.name);
        if (!group.maintenance || (plan_.cancels_change && !group.maintenance_by_admin)) return;
        request.kind = ipc::RequestKind::kMaintenanceOff;
        request.node.reset();
        plan_.requests.push_back(request);
    }

    const ClusterStatus& status_;
    NodeSet lost_;
    std::vector<NodeId> members_;  // this node first
    LostPlan plan_;
};

}  // namespace

LostPlan plan_without(const ClusterStatus& status, NodeSet lost) {
    return LostPlanner(status, lost).make();
}

bool goes_on(const ClusterStatus& status, const GroupName& group) {
    const auto found = std::ranges::find(status.groups, group, &GroupSummary::name);
    return found != status.groups.end() && found->state == GroupState::kRunning &&
           std::ranges::none_of(status.data, [&](const DataSummary& data) {
               const CopySummary* const primary = data.primary();
               return data.group == group && !data.needs_two && primary != nullptr &&
                      primary->report && primary->report->is_blocked;
           });
}

}  // namespace hb::hactl
