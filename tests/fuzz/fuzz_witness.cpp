// What two nodes that have the key tell the witness, in any order and at any time. Whatever it is,
// rounds only go on, a round has one vote, and no node hears of a ballot that is not on disk.
//
// The input is a run of records: a byte of flags, a byte of time that passes, a byte of length, and
// the body of a frame. (The frame around it is that of fuzz_frame.)
#include <array>
#include <chrono>
#include <cstdint>
#include <set>
#include <variant>

#include "common/base/assert.hpp"
#include "daemons/guards/hb-witness/witness_core.hpp"
#include "proto/codec.hpp"
#include "tests/fuzz/input.hpp"

namespace hb::witness {
namespace {

class FuzzedWitness {
  public:
    void take(fuzz::Input& input) {
        const std::uint8_t flags = input.byte();
        const std::size_t node = flags & 1U;
        disk_works_ = (flags & 2U) == 0;
        pass(std::chrono::milliseconds(input.byte() * 10));
        auto frame = proto::decode<WitnessFrame>(input.text(input.byte()));
        if (!frame) return;
        End& end = ends_.at(node);
        if (frame->claimed_round != 0) end.claimed.insert(frame->claimed_round);
        if ((flags & 4U) == 0) {  // it answers the newest frame of the witness
            frame->session = kSession;
            frame->sequence = end.heard;
        }
        if ((flags & 8U) == 0) ++end.sent;  // else it is a recording
        if ((flags & 16U) != 0) ++end.generation;
        WitnessCore::Out actions;
        core_.heard({.cluster = kCluster,
                     .sender = node_id(node),
                     .generation = end.generation,
                     .session = {1, 1},
                     .sequence = end.sent},
                    *frame, now_, actions);
        carry_out(actions);
    }

  private:
    static constexpr std::uint32_t kCluster = 7;
    static constexpr Session kSession{1, 99};
    struct End {
        std::uint64_t generation = 1, sent = 0, heard = 0;
        std::set<std::uint64_t> claimed;  // only such a round may begin with a vote (Q14)
    };

    void pass(Duration time) {
        const MonoTime end = now_ + time;
        while (core_.next_deadline() <= end) {
            now_ = std::max(now_, core_.next_deadline());
            WitnessCore::Out actions;
            core_.on_deadline(now_, actions);
            carry_out(actions);
            HB_ASSERT(core_.next_deadline() > now_);
        }
        now_ = end;
    }
    void carry_out(const WitnessCore::Out& actions) {
        for (const WitnessAction& action : actions) {
            if (const auto* to = std::get_if<SendToNode>(&action)) sent(*to);
            if (const auto* wish = std::get_if<KeepBallot>(&action)) keep(wish->ballot);
        }
    }
    void sent(const SendToNode& to) {
        const WitnessFrame& frame = to.frame;
        HB_ASSERT(frame.word <= on_disk_.round);
        HB_ASSERT(frame.word < on_disk_.round || !frame.vote || frame.vote == on_disk_.vote);
        ends_.at(rank(to.node)).heard = to.header.sequence;
    }
    void keep(const Ballot& ballot) {
        const bool is_new_round =
            ballot.round > on_disk_.round &&
            (!ballot.vote || ends_.at(rank(*ballot.vote)).claimed.contains(ballot.round.round()));
        const bool is_first_vote = ballot.round == on_disk_.round && ballot.vote && !on_disk_.vote;
        HB_ASSERT(is_new_round || is_first_vote);
        if (!disk_works_) return;
        on_disk_ = ballot;
        WitnessCore::Out actions;
        core_.kept(ballot, now_, actions);
        carry_out(actions);
    }

    MonoTime now_ = MonoTime{} + std::chrono::hours(1);
    WitnessCore core_{{.cluster = kCluster, .generation = 5, .session = kSession}, {}, now_};
    Ballot on_disk_;
    bool disk_works_ = true;
    std::array<End, 2> ends_;
};

}  // namespace
}  // namespace hb::witness

int fuzz_witness(const std::uint8_t* data, std::size_t size) {
    hb::witness::FuzzedWitness witness;
    for (hb::fuzz::Input input(data, size); !input.empty();)
        witness.take(input);
    return 0;
}
