#include "tests/sim/checkers/lost_checker.hpp"

#include <algorithm>
#include <utility>

#include "tests/sim/cluster.hpp"
#include "tests/sim/membership_process.hpp"
#include "tests/sim/resource_process.hpp"

namespace hb::sim {
namespace {
constexpr const char* kLostNodeWaits = "Q14 a lost node waits";

bool lacks_all_data(Node& node) {
    const auto& report = node.resource()->published();
    return report && std::ranges::all_of(report->groups, [](const auto& group) {
               return group.second.state == GroupState::kStopped &&
                      group.second.conditions.has(ConditionKind::kNoData);
           });
}
}  // namespace

// The admin's later word counts. A node acts on it before the answer has arrived.
void LostChecker::asked(const ipc::AdminRequest& request) {
    if (request.kind == ipc::RequestKind::kQuorumIgnore) losses_.clear();
    if (request.kind == ipc::RequestKind::kLost && request.node) losses_.erase(*request.node);
}

void LostChecker::granted(NodeId node, const ipc::AdminRequest& request) {
    if (request.kind != ipc::RequestKind::kLost) return;
    losses_[*request.target] = {.survivor = node, .told_since = cluster_.world().now()};
    if (cluster_.witness() != nullptr && !is_looking_) look();
}

void LostChecker::accepted(NodeId node, const Incarnation&, const View& view) {
    if (losses_.contains(node) && view.contains(losses_[node].survivor)) losses_.erase(node);
}

void LostChecker::look() {
    for (auto& [node, loss] : losses_)
        follow(node, loss);
    is_looking_ = !losses_.empty();
    if (is_looking_) cluster_.world().after(cluster_.config().deadtime / 16, [this] { look(); });
}

void LostChecker::follow(NodeId node, Loss& loss) {
    const SimWitness& witness = *cluster_.witness();
    const WorldTime now = cluster_.world().now();
    const Duration deadtime = cluster_.config().deadtime;
    Node& survivor = cluster_.node(loss.survivor);
    const Node& lost = cluster_.node(node);
    const auto asks = [&](const Node& n) {
        return n.timings().witness_line && witness.serves(n.id());
    };
    if (lost.powered() || !survivor.all_work() || !asks(survivor) ||
        !survivor.on_host().has_lost(cluster_.config().node_name(node)) || lacks_all_data(survivor))
        loss.told_since = now;
    if (now - loss.told_since > 2 * deadtime && loss.known_in_boot != witness.boots()) {
        // Q4: while a vote for the lost node waits for the disk, the survivor gets no answer.
        const auto seen = survivor.membership()->status().witness;
        if (seen && seen->heard) loss.known_in_boot = witness.boots();
        loss.told_since = now;
    }
    const bool is_saved = witness.ballot().vote == loss.survivor;
    const bool has_restarted =
        std::exchange(loss.survivors_generation, survivor.generation()) != survivor.generation();
    if (!is_saved &&
        (has_restarted || !survivor.all_work() || survivor.respawns(Kind::kMembership) > 1))
        loss.known_in_boot = 0;
    loss.has_missed_witness = lost.powered() && (loss.has_missed_witness || !asks(lost));
}

bool LostChecker::is_unwarned(NodeId node) const {
    const auto loss = losses_.find(node);
    // promises.md: a restored witness "may have forgotten its vote", and grant that round again.
    const auto is_round_granted_twice = [&](const SimWitness& witness) {
        const WitnessWord word = cluster_.node(node).witness_word();
        const bool may_be_forgotten =
            word < witness.promised_from() ||
            (witness.forgotten().vote == node && witness.forgotten().round.round() == word.round());
        return may_be_forgotten && word.round() >= witness.ballot().round.round();
    };
    return loss != losses_.end() &&
           (cluster_.witness() == nullptr || loss->second.has_missed_witness ||
            is_round_granted_twice(*cluster_.witness()) ||
            !cluster_.node(node).written().witness_line ||
            loss->second.known_in_boot != cluster_.witness()->boots());
}

void LostChecker::starts(NodeId node, const GroupName& group) {
    const ClusterConfig& config = cluster_.config();
    const bool has_database = config.groups[config.group_index(group)].data && !config.has_mirrors;
    if (losses_.contains(node) && !has_database)
        cluster_.violated(kLostNodeWaits,
                          fmt::format("{} starts {}", config.node_name(node), group),
                          excuse_if(is_unwarned(node), Excuse::kUnwarnedLostNode));
}

// O5 may have stopped the survivor by now. The database then has two histories all the same.
void LostChecker::data_changed(const SimData& data) {
    for (const auto& [node, loss] : losses_) {
        if (!data.is_primary(node)) continue;
        const bool is_beside = data.is_primary(loss.survivor);
        const bool is_second = is_beside || !data.copy(node).has_all(data.acknowledged());
        cluster_.violated(
            is_second ? kSecondPrimary : kLostNodeWaits,
            fmt::format("{} promotes its old copy of {} {}", cluster_.node(node).name(),
                        data.name(),
                        is_beside ? "beside the survivor's" : "in the survivor's place"),
            excuse_if(is_unwarned(node), Excuse::kUnwarnedLostNode));
    }
}

}  // namespace hb::sim
