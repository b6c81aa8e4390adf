// The witness of two simulated nodes: a third machine with a disk and a cable to each of them.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "daemons/guards/hb-witness/witness_core.hpp"
#include "tests/sim/clock.hpp"
#include "tests/sim/world.hpp"

namespace hb::sim {

class Cluster;

class SimWitness {
  public:
    explicit SimWitness(Cluster& cluster);

    void hear(NodeId from, const FrameHeader& header, const WitnessFrame& frame);

    // ---- faults
    void boot(bool lose_disk = false);
    void power_off();
    // Switches it off, and puts an earlier ballot on its disk.
    void restore(const witness::Ballot& ballot);
    void freeze(bool frozen);
    // Frames of a node to it, and its answers.
    void cut(NodeId node, bool to_witness, bool to_node);
    // Its answers take so much longer.
    void slow_down(Duration by);
    // A ballot is not written.
    void fill_disk(bool full);
    // Another host sends the first frame that arrived here again, and gets the answers.
    void replay(unsigned copies);
    void repair();

    [[nodiscard]] bool works() const { return core_.has_value() && !frozen_; }
    // Frames of that node are answered without delay.
    [[nodiscard]] bool serves(NodeId node) const {
        const Way& way = ways_.at(rank(node));
        return works() && way.to_witness && way.to_node && extra_delay_ == Duration::zero();
    }
    [[nodiscard]] std::uint64_t boots() const { return generation_; }
    [[nodiscard]] bool is_disk_full() const { return disk_is_full_; }
    [[nodiscard]] const witness::Ballot& ballot() const { return disk_; }
    [[nodiscard]] bool has_unsaved_ballot() const { return core_ && unsaved_in_ == generation_; }
    // A machine has forgotten its word or vote, which matters until both nodes have reached
    // `round`.
    void promise_nothing_before(WitnessWord round) {
        promised_from_ = std::max(promised_from_, round);
    }
    [[nodiscard]] WitnessWord promised_from() const { return promised_from_; }
    // The newest vote that a restore has wiped out.
    [[nodiscard]] const witness::Ballot& forgotten() const { return forgotten_; }

  private:
    struct Way {
        bool to_witness = true;
        bool to_node = true;
    };
    [[nodiscard]] MonoTime now() const;
    void carry_out();
    void arm();

    Cluster& cluster_;
    NodeClock clock_;
    std::optional<witness::WitnessCore> core_;
    witness::WitnessCore::Out actions_;
    witness::Ballot disk_;
    witness::Ballot forgotten_;
    WitnessWord promised_from_;
    std::array<Way, 2> ways_;
    std::optional<std::pair<FrameHeader, WitnessFrame>> recording_;
    Duration extra_delay_{};
    bool frozen_ = false;
    bool disk_is_full_ = false;
    std::uint64_t generation_ = 0;             // counts its runs
    std::optional<std::uint64_t> unsaved_in_;  // the run that waits for its disk
};

}  // namespace hb::sim
