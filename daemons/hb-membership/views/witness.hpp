// Witness: what this node thinks of the witness of two nodes, in step with the other node: rules
// Q2, Q3, Q5, Q8 and Q11 to Q15 of docs/internals/protocol.md. Each word is on disk before it is
// said.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "common/base/event.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/witness.hpp"
#include "daemons/hb-membership/views/contact_time.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"

namespace hb::membership {

class Witness {
  public:
    Witness(const MembershipSettings& settings, const Peers& peers);

    // ---- what is heard
    void heard(const ipc::WitnessSeen& seen);
    // The other node had our frame sent then.
    void acknowledged(MonoTime sent);
    void kept(WitnessWord word, MonoTime now, std::vector<Event>& events);  // it is on disk
    // Q14: whether an admin has declared the other node lost. Call it before each step.
    void follow_loss(bool is_lost);

    // D5: the records of replicated data may hold a step back.
    enum class Pace : std::uint8_t { kFree, kVoteOnly, kNone };
    // The next word, to be put on disk: told once, and again while that takes long.
    [[nodiscard]] std::optional<WitnessWord> step(const std::optional<View>& view,
                                                  MonoTime listening_since, Pace pace,
                                                  MonoTime now);
    [[nodiscard]] bool is_writing() const { return wanted_.has_value(); }

    // Two nodes have a witness, or had one and have not both set it aside yet.
    [[nodiscard]] bool matters() const;
    // The next step waits for the other node to acknowledge a frame.
    [[nodiscard]] bool waits_for_other() const;
    [[nodiscard]] WitnessWord word() const { return word_; }
    [[nodiscard]] std::uint64_t claimed_round() const { return claimed_round_; }  // 0: none
    [[nodiscard]] bool has_heard_both(MonoTime now) const {
        return is_whole_for(settings_.deadtime, now);
    }
    [[nodiscard]] ipc::WitnessStanding standing() const;
    [[nodiscard]] bool is_heard(MonoTime now) const;
    // For the other node (Q12). None: ha.cf names no witness.
    [[nodiscard]] std::optional<bool> is_heard_in_time() const;
    [[nodiscard]] std::optional<WitnessView> view() const;  // for status
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    [[nodiscard]] const Peer& other() const { return peers_[1 - rank(settings_.self)]; }
    [[nodiscard]] bool has_vote(const std::optional<View>& view) const;
    [[nodiscard]] WitnessWord next_word(const std::optional<View>& view, MonoTime now);
    [[nodiscard]] WitnessWord word_of_other() const;
    [[nodiscard]] std::optional<bool> is_heard_by_other() const;
    [[nodiscard]] bool is_whole_for(Duration time, MonoTime now) const;
    [[nodiscard]] bool has_voted_in_this_round() const;
    [[nodiscard]] bool waits_for_next_round(WitnessWord theirs, MonoTime now);
    [[nodiscard]] bool may_be_counted_on(const std::optional<View>& view) const;
    [[nodiscard]] WitnessDoubt doubt() const;
    [[nodiscard]] bool has_reason(MonoTime now) const;
    [[nodiscard]] bool has_unused_vote(MonoTime now) const;
    [[nodiscard]] WitnessWord trusted_word() const;
    [[nodiscard]] std::optional<NodeId> shown_vote() const;
    [[nodiscard]] bool is_claim_granted() const;
    [[nodiscard]] bool bars_other() const;

    const MembershipSettings& settings_;
    const Peers& peers_;
    WitnessWord word_;
    std::optional<WitnessWord> wanted_;  // on its way to the disk
    MonoTime asked_at_ = kNever;         // to put it there
    std::optional<ipc::WitnessSeen> seen_;
    ContactTime silence_{settings_};  // since it said that it is in this round, its vote not given
    ContactTime with_winner_{settings_};   // since this node knows that it has lost the vote
    MonoTime in_time_at_ = kNever;         // its newest answer that was of use (Q12)
    std::optional<MonoTime> whole_since_;  // all three hear each other in time
    bool was_level_ = false;
    bool had_lost_ = false;
    bool is_confirmed_ = false;  // the other node has been seen with no later word (Q13)
    std::uint64_t claimed_round_ = 0;
    std::optional<MonoTime> reason_since_;
    MonoTime acknowledged_ = kNever;  // the newest frame from here that the other node had
    std::optional<MonoTime> voted_;
    bool has_won_ = false;     // as in WitnessStanding
    Duration hold_;            // of whole_since_, until it counts again
    MonoTime counts_since_{};  // the present round
    MonoTime judged_at_ = kNever;
};

}  // namespace hb::membership
