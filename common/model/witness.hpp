// The messages between a pair of nodes and their witness (docs/internals/protocol.md, Q1 to Q14).
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "common/model/probe_window.hpp"

namespace hb {

// Q2: what a node thinks of the witness. Words follow each other in one order: `with 0`, `parting
// 0`, `without 0`, `with 1` and so on. On disk and between nodes it is a number.
struct WitnessWord {
    enum class Step : std::uint8_t { kNone, kWith, kParting, kWithout };

    std::uint64_t number = 0;  // 0: this node has no word

    [[nodiscard]] static WitnessWord with(std::uint64_t round) { return {3 * round + 1}; }
    [[nodiscard]] Step step() const {
        return number == 0 ? Step::kNone : static_cast<Step>((number - 1) % 3 + 1);
    }
    [[nodiscard]] std::uint64_t round() const { return number == 0 ? 0 : (number - 1) / 3; }
    [[nodiscard]] WitnessWord next() const { return {number + 1}; }
    HB_FIELDS(WitnessWord, HB_F_AS(number, witness_word))
    std::strong_ordering operator<=>(const WitnessWord& other) const {
        return number <=> other.number;
    }
};
inline constexpr WitnessWord kFirstWitnessWord{3};  // `without 0`

// Q5: only the vote takes a node from `with` to `without` in one step.
[[nodiscard]] inline bool is_vote(WitnessWord before, WitnessWord after) {
    return before.step() == WitnessWord::Step::kWith && after.number == before.number + 2;
}

// Q12: why a witness that answers may be of no use when it is needed.
enum class WitnessDoubt : std::uint8_t {
    kNone = 1,
    kTooFar,     // its answers come too late
    kByGroup,    // this node reaches it through an address of a group; it counts all the same
    kOtherNode,  // the other node does not get its answers in time
};
HB_VALUES(WitnessDoubt, kNone, kOtherNode)

// Why a node has no answer of the witness.
enum class WitnessSilence : std::uint8_t {
    kUnknown,
    kNoName,        // its name is not resolved
    kNoRoute,       // the kernel does not send to it
    kNotListening,  // its host says that no program has the port
    kNoAnswer,      // a firewall, a dead host or another key
};
HB_VALUES(WitnessSilence, kUnknown, kNoAnswer)

// Q12: the longest round trip with which a lease from the witness is renewed before it ends, also
// if one frame is lost and hb-comm tells of the next one an eighth of the deadtime late.
[[nodiscard]] constexpr Duration longest_witness_round_trip(Duration deadtime, Duration keepalive) {
    return std::max(lease_length(deadtime) - 2 * keepalive - deadtime / 8, deadtime / 8);
}

// In frames between a node and the witness: it stands behind both nodes.
inline constexpr NodeId kWitness = node_id(2);

// Each end repeats it: a node every keepalive, the witness as an answer to each.
struct WitnessFrame {
    // Of a node: the longest deadtime that either node goes by.
    Duration deadtime{};
    // The newest frame that the sender heard of the receiver. Sequence 0: none.
    Session session;
    std::uint64_t sequence = 0;
    Duration age{};
    WitnessWord word;            // of the witness: the round that it is in, as `with`
    bool alone = false;          // of a node: no other node is in its view,
    bool is_idle = false;        // ... it holds nothing,
    bool waits = false;          // ... it has a group that waits to be started
    std::optional<NodeId> vote;  // of the witness, in this round
    bool hears_both = false;     // of the witness: it and both nodes hear each other; it can write
    bool cannot_write = false;   // of the witness: its disk would not take a vote
    std::uint64_t claimed_round = 0;  // of a node whose peer is lost (Q14); 0: none
    bool vote_ignored = false;        // of the witness: the lost peer holds groups all the same
    bool declared_lost = false;       // of the witness: the peer's claim is waiting for the disk
    bool hears_peer = false;    // of the witness: unlike `hears_both`, also if it cannot write
    std::uint32_t release = 0;  // of the witness: its release_number(); 0: not told
    HB_FIELDS(WitnessFrame, HB_F(deadtime, DeadtimeOrNone{}), HB_F(session), HB_F(sequence),
              HB_F(age), HB_F(word, Spread{}), HB_F(alone), HB_F(vote), HB_F(hears_both),
              HB_F_AS(is_idle, idle), HB_F(waits), HB_F(cannot_write), HB_F(claimed_round),
              HB_F(vote_ignored), HB_F(declared_lost), HB_F(hears_peer), HB_F(release))
};

[[nodiscard]] std::string to_string(WitnessWord word);  // "with 3"

}  // namespace hb
