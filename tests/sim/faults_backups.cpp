// A machine, or its replicated data, is restored from a backup.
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

void forget_round(Cluster& cluster) {
    cluster.witness()->promise_nothing_before(first_unspent_round(cluster));
}

void tell_data_of_rollback(Cluster& cluster) {
    for (SimData& data : cluster.data())
        data.note_rollback();
}

}  // namespace

void restore_witness(Cluster& cluster, const witness::Ballot& ballot) {
    // A round other than that of a node is as harmless as a new disk.
    const auto is_in_round = [&](std::size_t r) {
        return cluster.node(r).witness_word() == ballot.round;
    };
    if (cluster.witness()->ballot() != ballot && (is_in_round(0) || is_in_round(1))) {
        forget_round(cluster);
        tell_data_of_rollback(cluster);
    }
    cluster.witness()->restore(ballot);
}

void restore_state(Node& node, const StateDirectory& state) {
    Cluster& cluster = node.cluster();
    const bool changes_word = cluster.witness() != nullptr && state.witness != node.witness_word();
    if (changes_word) forget_round(cluster);
    node.restore_state(state);
    if (changes_word) forget_round(cluster);  // a backup may be newer than what it replaces
    tell_data_of_rollback(cluster);
}

void Faults::back_up() {
    Backup& backup = backups_.emplace_back();
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        backup.states.push_back(cluster_.node(r).disk());
        backup.files.push_back(cluster_.node(r).written());
        std::vector<SimCopy>& copies = backup.copies.emplace_back();
        for (const SimData& data : cluster_.data())
            copies.push_back(data.copy(node_id(r)));
    }
    if (cluster_.witness() != nullptr) backup.ballot = cluster_.witness()->ballot();
}

void Faults::go_back(FaultKind kind) {
    World& world = cluster_.world();
    const Backup& backup = backups_[world.prng().index(backups_.size())];
    SimWitness* const witness = cluster_.witness();
    if (kind == FaultKind::kOldWitness) {
        if (witness == nullptr) return;
        restore_witness(cluster_, backup.ballot);
        return undo(a_while(), [witness] { witness->boot(); });
    }
    Node& node = cluster_.node(any_node());
    const std::size_t r = rank(node.id());
    const bool is_whole = kind == FaultKind::kOldNode;
    node.power_off();
    is_played();  // also if the node was off already
    if (is_whole || kind == FaultKind::kOldFiles) node.restore_files(backup.files[r]);
    if (is_whole || kind == FaultKind::kOldState) restore_state(node, backup.states[r]);
    for (std::size_t set = 0; set < cluster_.data().size(); set++) {
        SimData& data = cluster_.data()[set];
        const SimCopy& earlier = backup.copies[r][set];
        if (kind == FaultKind::kOldData && earlier.log.size() % 4 == 1)
            data.damage_log(node.id(), earlier.log.size());
        else if (is_whole || kind == FaultKind::kOldData)
            data.restore(node.id(), earlier);
        if (kind == FaultKind::kByHand) data.promote_by_hand(node.id());
    }
    undo(a_while(), [&node] { node.boot(); });
}

}  // namespace hb::sim
