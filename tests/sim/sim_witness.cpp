#include "tests/sim/sim_witness.hpp"

#include <utility>

#include "proto/codec.hpp"
#include "tests/sim/cluster.hpp"
#include "tests/sim/comm_process.hpp"

namespace hb::sim {

SimWitness::SimWitness(Cluster& cluster)
    : cluster_(cluster),
      clock_(cluster.world().prng().between(1h, 100h),
             cluster.world().prng().between(std::int64_t{-4900}, std::int64_t{4900})) {}

MonoTime SimWitness::now() const {
    return clock_.local(cluster_.world().now());
}

// ---- faults

void SimWitness::boot(bool lose_disk) {
    if (core_) return;
    World& world = cluster_.world();
    if (lose_disk) disk_ = {};
    if (cluster_.config().drop_world.q4_disk) disk_.vote.reset();
    generation_++;
    world.say("witness", "BOOT{}", lose_disk ? " with a new disk" : "");
    cluster_.disturbed();
    core_.emplace(
        witness::WitnessCore::Identity{
            .cluster = 0,
            .generation = generation_,
            .session = {1, static_cast<std::uint32_t>(world.prng().next())}},
        disk_, now(), cluster_.config().drop_witness);
}

void SimWitness::power_off() {
    if (!core_) return;
    cluster_.world().say("witness", "POWER OFF");
    cluster_.disturbed();
    core_.reset();
    frozen_ = false;
}

void SimWitness::restore(const witness::Ballot& ballot) {
    if (disk_.vote && disk_ != ballot && disk_.round >= forgotten_.round) forgotten_ = disk_;
    power_off();
    cluster_.world().say("witness", "is RESTORED to {}", to_string(ballot.round));
    disk_ = ballot;
}

void SimWitness::freeze(bool frozen) {
    if (!core_ || frozen == frozen_) return;
    cluster_.world().say("witness", "{}", frozen ? "SIGSTOP" : "SIGCONT");
    cluster_.disturbed();
    frozen_ = frozen;
    if (!frozen) arm();
}

void SimWitness::cut(NodeId node, bool to_witness, bool to_node) {
    cluster_.world().say("witness", "hears {}: {}, is heard: {}", cluster_.config().node_name(node),
                         to_witness, to_node);
    cluster_.disturbed();
    ways_.at(rank(node)) = {to_witness, to_node};
}

void SimWitness::slow_down(Duration by) {
    cluster_.world().say("witness", "its answers take {} ms longer", to_ms(by));
    cluster_.disturbed();
    extra_delay_ = by;
}

void SimWitness::fill_disk(bool full) {
    if (full == disk_is_full_) return;
    cluster_.world().say("witness", "its disk {}", full ? "is FULL" : "has room");
    cluster_.disturbed();
    disk_is_full_ = full;
}

void SimWitness::replay(unsigned copies) {
    if (!works() || !recording_) return;
    cluster_.world().say("witness", "gets {} copies of a RECORDING", copies);
    for (unsigned copy = 0; copy < copies; ++copy)
        core_->heard(recording_->first, recording_->second, now(), actions_);
    std::erase_if(actions_, [](const witness::WitnessAction& action) {
        return std::holds_alternative<witness::SendToNode>(action);
    });
    carry_out();
}

void SimWitness::repair() {
    ways_ = {};
    extra_delay_ = {};
    fill_disk(false);
    freeze(false);
    boot();
}

// ---- frames

void SimWitness::hear(NodeId from, const FrameHeader& header, const WitnessFrame& frame) {
    const auto passes = [this, from] { return works() && ways_.at(rank(from)).to_witness; };
    if (!passes()) return;
    World& world = cluster_.world();
    const LinkQuality& link = cluster_.config().link;
    if (link.loss_per_mille > 0 && world.prng().chance(link.loss_per_mille)) return;
    const auto arrive = [this, passes, header, frame] {
        if (!passes()) return;
        FrameHeader to_core = header;
        to_core.cluster = 0;  // the key tells the cluster
        if (!recording_) recording_.emplace(to_core, frame);
        core_->set_disk_works(!disk_is_full_);
        core_->heard(to_core,
                     cluster_.config().codecs
                         ? proto::decode<WitnessFrame>(proto::encode(frame)).value()
                         : frame,
                     now(), actions_);
        carry_out();
    };
    const Duration delay = link.delay.draw(world.prng());
    world.after(delay, arrive);
    // A recording, which may reach the next run of the witness.
    if (world.prng().chance(link.duplicate_per_mille))
        world.after(delay + world.prng().between(0ms, 8 * cluster_.config().deadtime), arrive);
}

void SimWitness::carry_out() {
    World& world = cluster_.world();
    const LinkQuality& link = cluster_.config().link;
    for (witness::WitnessAction& action : std::exchange(actions_, {})) {
        if (const auto* event = std::get_if<Event>(&action))
            world.say("witness", "[{}] {}", event->id, event->text);
        if (const auto* keep = std::get_if<witness::KeepBallot>(&action)) {
            unsaved_in_ = generation_;
            world.after(
                world.prng().between(50us, 2ms), [this, ballot = keep->ballot, run = generation_] {
                    if (run != generation_ || !core_ || disk_is_full_) return;
                    disk_ = ballot;
                    unsaved_in_.reset();
                    cluster_.world().say("witness", "is {}, vote: {}", to_string(ballot.round),
                                         ballot.vote ? rank(*ballot.vote) + 1 : 0);
                    core_->kept(ballot, now(), actions_);
                    carry_out();
                });
        }
        const auto* send = std::get_if<witness::SendToNode>(&action);
        if (send == nullptr || !ways_.at(rank(send->node)).to_node) continue;
        if (link.loss_per_mille > 0 && world.prng().chance(link.loss_per_mille)) continue;
        world.after(link.delay.draw(world.prng()) + extra_delay_,
                    [this, node = send->node, header = send->header, frame = send->frame] {
                        if (ways_.at(rank(node)).to_node)
                            cluster_.node(node).witness_arrived(header, frame);
                    });
    }
    arm();
}

void SimWitness::arm() {
    if (!works()) return;
    const MonoTime deadline = core_->next_deadline();
    if (deadline == kForever) return;
    const WorldTime when = std::max(clock_.world(deadline), cluster_.world().now());
    cluster_.world().at(when, [this, run = generation_] {
        if (run != generation_ || !works() || now() < core_->next_deadline()) return;
        core_->on_deadline(now(), actions_);
        carry_out();
    });
}

}  // namespace hb::sim
