// A machine of a cluster without replicated data is restored from a backup.
#include <algorithm>

#include "tests/sim/faults.hpp"

namespace hb::sim {

namespace {

// Returns the first `with` that is not before anything that the three machines have on disk.
WitnessWord first_unspent_round(Cluster& cluster) {
    const witness::Ballot& ballot = cluster.witness()->ballot();
    WitnessWord word = ballot.vote ? ballot.round.next() : ballot.round;
    for (std::size_t r = 0; r < cluster.size(); r++)
        word = std::max(word, cluster.node(r).witness_word());
    while (word.step() != WitnessWord::Step::kWith)
        word = word.next();
    return word;
}

}  // namespace

void Faults::back_up() {
    Backup& backup = backups_.emplace_back();
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        backup.states.push_back(cluster_.node(r).disk());
        backup.files.push_back(cluster_.node(r).written());
    }
    if (cluster_.witness() != nullptr) backup.ballot = cluster_.witness()->ballot();
}

void Faults::go_back(FaultKind kind) {
    World& world = cluster_.world();
    const Backup& backup = backups_[world.prng().index(backups_.size())];
    SimWitness* const witness = cluster_.witness();
    const auto forget_round = [&] {
        witness->promise_nothing_before(first_unspent_round(cluster_));
    };
    if (kind == FaultKind::kOldWitness) {
        if (witness == nullptr) return;
        // A round other than that of a node is as harmless as a new disk.
        const auto is_in_round = [&](std::size_t r) {
            return cluster_.node(r).witness_word() == backup.ballot.round;
        };
        if (witness->ballot() != backup.ballot && (is_in_round(0) || is_in_round(1)))
            forget_round();
        witness->restore(backup.ballot);
        return undo(a_while(), [witness] { witness->boot(); });
    }
    Node& node = cluster_.node(any_node());
    node.power_off();
    if (kind != FaultKind::kOldState) node.restore_files(backup.files[rank(node.id())]);
    if (kind != FaultKind::kOldFiles) {
        const StateDirectory& state = backup.states[rank(node.id())];
        const bool changes_word = witness != nullptr && state.witness != node.witness_word();
        if (changes_word) forget_round();
        node.restore_state(state);
        if (changes_word) forget_round();  // a backup may be newer than what it replaces
    }
    undo(a_while(), [&node] { node.boot(); });
}

}  // namespace hb::sim
