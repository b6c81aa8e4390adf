// The commands of an admin that concern the whole cluster: orders, changes and `hactl lost`.
#include <algorithm>

#include "tests/sim/faults.hpp"
#include "tests/sim/lost_command.hpp"
#include "tests/sim/membership_process.hpp"

namespace hb::sim {

void Faults::order(FaultKind kind) {
    using enum ipc::RequestKind;
    Prng& prng = cluster_.world().prng();
    has_ordered_ = true;
    ipc::AdminRequest request{.kind = kind == FaultKind::kStopGroup ? kStop : kRestart};
    const NodeId other = any_node();
    if (kind == FaultKind::kOrderForPeer) {
        request.node = other;
        request.stay = request.persist = prng.chance(500);
        request.kind = request.stay ? kStandby : kActive;
    } else {
        request.scope = ipc::Scope::kGroup;
        request.group = cluster_.config().groups[any_group()].name;
    }
    const NodeId asked = any_node();
    cluster_.ask(asked, request);
    if (request.kind == kStop && prng.chance(500))
        undo(a_while(), [this, group = request.group] {
            cluster_.wish(any_node(), ipc::RequestKind::kStart, ipc::Scope::kGroup, group);
        });
    if (asked == other) return;
    // While no answer arrives, a passed request stays in the report.
    cluster_.network().cut(other, asked);
    undo(cluster_.config().deadtime / 3,
         [this, asked, other] { cluster_.network().heal(other, asked); });
}

void Faults::apply() {
    Node& node = cluster_.node(any_node());
    if (node.membership() == nullptr) return;
    is_played_if(
        [&node, before = node.files().in_force] { return node.files().in_force > before; });
    node.membership()->apply_files();
}

// Without another port, this is `hactl upgrade`.
void Faults::change() {
    Node& node = cluster_.node(any_node());
    if (!node.all_work()) return;
    has_changed_ = true;
    Timings files = node.timings();
    if (cluster_.world().prng().chance(500)) files.other_port = !files.other_port;
    cluster_.world().say(node.name(), "begins a CHANGE, other port: {}", files.other_port);
    node.change_all(files);
    is_played_if(
        [&node, id = node.proposal().change->id] { return node.disk().change.notice.id == id; });
}

// A change refuses reloads and the end of maintenance, so the admin asks again when it is over.
void Faults::settle_change() {
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        if (!is_open(cluster_.node(r).disk().change.phase)) continue;
        return cluster_.world().after(cluster_.config().deadtime * 4, [this] { settle_change(); });
    }
    // No peer can give its files to a node that a backup has put on another port.
    using enum FaultKind;
    const bool has_gone_back = std::ranges::any_of(
        std::array{kOldFiles, kOldState, kOldNode, kLoseDisk},
        [this](FaultKind kind) { return played_.at(static_cast<std::size_t>(kind)) > 0; });
    const Timings& files = cluster_.node(std::size_t{0}).written();
    for (std::size_t r = 0; r < cluster_.size(); r++) {
        Node& node = cluster_.node(r);
        if (has_gone_back && node.written().other_port != files.other_port) {
            node.power_off();
            node.restore_files(files);
            node.boot();
        }
        node.want_all_groups();
    }
    end_maintenance();
}

void Faults::lose_node() {
    Prng& prng = cluster_.world().prng();
    const Duration d = cluster_.config().deadtime;
    Node& lost = cluster_.node(any_node());
    Node& survivor = cluster_.node(other_than(lost.id()));
    // The command is needed most when the lost node had gone on alone.
    if (prng.chance(600)) {
        survivor.power_off();
        wait(prng.between(d, d * 4));
    }
    lost.power_off();
    if (cluster_.size() > 2 && prng.chance(500))
        cluster_.node(other_than(survivor.id())).power_off();
    survivor.boot();
    if (cluster_.witness() != nullptr && prng.chance(200)) witness(FaultKind::kWitnessDisk);
    wait(prng.between(d, d * 3));
    const std::uint64_t requests = cluster_.requests();
    const bool is_declared = run_lost_command(survivor, /*accepts_data_loss=*/prng.chance(800));
    has_run_lost_ = has_run_lost_ || cluster_.requests() > requests;
    is_played_if([is_declared] { return is_declared; });
    if (is_declared) wait(a_while());
    if (prng.chance(400)) return undo(a_while(), [&lost] { lost.boot(); });
    boot_behind_cut(lost);
    wait(prng.between(0ms, d * 3));
}

}  // namespace hb::sim
