#include "tests/sim/lost_command.hpp"

#include <algorithm>

#include "tests/sim/cluster.hpp"
#include "tests/sim/membership_process.hpp"
#include "tools/hactl/operate/lost_plan.hpp"

namespace hb::sim {
namespace {

bool is_force(const ipc::AdminRequest& request) {
    return request.kind == ipc::RequestKind::kDataForce;
}

bool has_examined_itself(const ClusterStatus& status) {
    for (const GroupSummary& group : status.groups)
        if (group.by_node.empty() || group.cause.kind == CauseKind::kAsking) return false;
    for (const DataSummary& data : status.data)
        for (const CopySummary& copy : data.copies)
            if (status.nodes.at(rank(copy.node)).in_view &&
                (!copy.report || copy.report->state == CopyState::kUnknown))
                return false;
    return status.installed;
}

class LostCommand {
  public:
    explicit LostCommand(Node& node) : node_(node), cluster_(node.cluster()) {
        for (std::size_t r = 0; r < cluster_.size(); r++)
            if (!cluster_.node(r).powered()) lost_.insert(node_id(r));
    }

    bool run(bool accepts_data_loss) {
        if (lost_.empty() || !await([this] { return has_examined_itself(status()); })) return false;
        const hactl::LostPlan plan = hactl::plan_without(status(), lost_);
        const bool risks_data = std::ranges::any_of(plan.requests, is_force);
        if (!plan.refusal.empty() || plan.cancels_change || !plan.without_data.empty() ||
            (risks_data && !accepts_data_loss))
            return false;
        bool is_declared = false;
        for (const ipc::AdminRequest& request : plan.requests) {
            if (is_force(request) && is_declared && !await([this] { return are_off(); })) break;
            if (!(is_force(request) ? force(request) : ask(request))) break;
            is_declared = is_declared || request.kind == ipc::RequestKind::kLost;
        }
        return is_declared;
    }

  private:
    [[nodiscard]] ClusterStatus status() { return node_.membership()->status(); }

    [[nodiscard]] bool are_off() {
        const ClusterStatus now = status();
        for (const NodeId id : lost_)
            if (!now.nodes.at(rank(id)).is_lost) return false;
        return true;
    }

    [[nodiscard]] bool await(const std::function<bool()>& holds) {
        World& world = cluster_.world();
        for (int look = 0; look < 24 && !world.stopped() && node_.all_work(); look++) {
            for (const NodeId id : lost_)
                if (cluster_.node(id).powered()) return false;
            if (holds()) return true;
            world.run_until(world.now() + cluster_.config().deadtime / 8);
        }
        return false;
    }

    [[nodiscard]] bool ask(const ipc::AdminRequest& request) {
        cluster_.ask(node_.id(), request);
        return await([this, id = cluster_.requests()] { return cluster_.was_granted(id); });
    }

    [[nodiscard]] bool force(ipc::AdminRequest request) {
        const auto data = [&] {
            const ClusterStatus now = status();
            const auto found = std::ranges::find(now.data, request.group, &DataSummary::group);
            return found == now.data.end() ? DataSummary{} : *found;
        };
        const auto before = data().record.id.era;
        request.force = true;
        return ask(request) && await([&] {
                   const DataSummary now = data();
                   return now.record.id.era > before ||
                          now.is_chosen(request.node.value_or(node_.id()));
               });
    }

    Node& node_;
    Cluster& cluster_;
    NodeSet lost_;
};

}  // namespace

bool run_lost_command(Node& node, bool accepts_data_loss) {
    return LostCommand(node).run(accepts_data_loss);
}

}  // namespace hb::sim
