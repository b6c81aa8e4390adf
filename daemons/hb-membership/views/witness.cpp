#include "daemons/hb-membership/views/witness.hpp"

#include <utility>

#include "common/base/assert.hpp"
#include "daemons/hb-membership/views/facts.hpp"

namespace hb::membership {

using Step = WitnessWord::Step;

namespace {

constexpr Duration kLongestAside = 5min;
// A witness that counted for so long is taken back as after its first loss.
constexpr Duration kLossForgotten = 1h;

// Without the time for which the witness has kept the frame that it answers. None: it answers one
// that is too old to be remembered.
std::optional<Duration> round_trip_of(const ipc::WitnessSeen& seen) {
    if (!seen.acknowledged_sent) return std::nullopt;
    return std::max(seen.received - *seen.acknowledged_sent - seen.frame.age, Duration::zero());
}

// Only a vote puts one node more than a step ahead of the other.
bool is_ahead_by_vote(WitnessWord one, WitnessWord other) {
    return other.number != 0 && one.number >= other.number + 2;
}

}  // namespace

Witness::Witness(const MembershipSettings& settings, const Peers& peers)
    : settings_(settings),
      peers_(peers),
      word_(settings.witness_word),
      hold_(2 * settings.deadtime) {}

// Also without a line in ha.cf: until both nodes have set the witness aside. The other node can
// leave a round only when this one has followed it there.
bool Witness::matters() const {
    const auto is_asked = [](WitnessWord word) {
        return word.step() == Step::kWith || word.step() == Step::kParting;
    };
    if (peers_.size() != 2) return false;
    return settings_.witness || is_asked(word_) ||
           (word_of_other() > word_ && is_asked(word_of_other()));
}

void Witness::heard(const ipc::WitnessSeen& seen) {
    const WitnessFrame& frame = seen.frame;
    const std::optional<Duration> round_trip = round_trip_of(seen);
    const bool is_in_time =
        settings_.dropped.q12_in_time ||
        (round_trip &&
         *round_trip <= longest_witness_round_trip(settings_.deadtime, settings_.keepalive));
    const bool was_away = !seen_ || seen.received - seen_->received >= settings_.deadtime;
    if (!frame.hears_both || !is_in_time)
        whole_since_.reset();
    else if (!whole_since_ || was_away || is_heard_by_other() != true)
        whole_since_ = seen.received;
    if (is_in_time) in_time_at_ = seen.received;
    if (is_in_time && frame.word == word_ && !frame.vote) silence_.restart(seen.received);
    // L4: an earlier process has won the vote, and the loser may still be within its `handover`.
    if (!voted_ && frame.vote == settings_.self && is_vote(frame.word, word_))
        voted_ = seen.received;
    // Q14: this node was declared lost while it was paused or cut off, after it had met its peer.
    if (frame.vote && frame.word > word_ && (!seen_ || frame.word > seen_->frame.word))
        is_confirmed_ = false;
    if (frame.declared_lost && !(seen_ && seen_->frame.declared_lost)) is_confirmed_ = false;
    seen_ = seen;
}

void Witness::acknowledged(MonoTime sent) {
    silence_.acknowledged(sent);
    with_winner_.acknowledged(sent);
    acknowledged_ = std::max(acknowledged_, sent);
}

bool Witness::waits_for_other() const {
    return reason_since_ || (word_.step() == Step::kWith &&
                             (had_lost_ ? with_winner_ : silence_).has_reached_deadtime());
}

WitnessWord Witness::word_of_other() const {
    return other().published.view ? other().published.view->value.witness : WitnessWord{};
}

// ---- Q12

std::optional<bool> Witness::is_heard_in_time() const {
    if (!settings_.witness || peers_.size() != 2) return std::nullopt;
    return in_time_at_ != kNever && judged_at_ - in_time_at_ < settings_.deadtime;
}

// None: the other node's ha.cf names no witness. A node that is away raises no objection.
std::optional<bool> Witness::is_heard_by_other() const {
    if (settings_.dropped.q12_in_time || !other().connected() || !other().published.view)
        return true;
    return other().published.view->value.hears_witness;
}

bool Witness::is_whole_for(Duration time, MonoTime now) const {
    return settings_.witness && whole_since_ && is_heard(now) && is_heard_by_other() == true &&
           now >= *whole_since_ + time;
}

WitnessDoubt Witness::doubt() const {
    if (!seen_ || !is_heard(judged_at_)) return WitnessDoubt::kNone;
    if (is_heard_in_time() == false) return WitnessDoubt::kTooFar;
    if (seen_->is_by_group) return WitnessDoubt::kByGroup;
    // A node that has just started has not heard it yet.
    const bool has_had_time = judged_at_ - other().met >= settings_.deadtime;
    return is_heard_by_other() == false && has_had_time ? WitnessDoubt::kOtherNode
                                                        : WitnessDoubt::kNone;
}

bool Witness::is_heard(MonoTime now) const {
    return seen_ && now - seen_->received < settings_.deadtime;
}

void Witness::kept(WitnessWord word, MonoTime now, std::vector<Event>& events) {
    if (wanted_ && word >= *wanted_) wanted_.reset();
    if (word <= word_) return;
    const WitnessWord before = std::exchange(word_, word);
    const bool by_vote = is_vote(before, word) || is_claim_granted();
    reason_since_.reset();
    if (by_vote) voted_ = now;
    has_won_ = is_vote(before, word);
    if (word.step() == Step::kWith) counts_since_ = now;
    silence_.restart(now);
    if (word.step() == Step::kParting)
        hold_ = now - counts_since_ >= kLossForgotten ? 2 * settings_.deadtime
                                                      : std::min(2 * hold_, kLongestAside);
    if (before.number != 0) events.push_back(facts::witness_word(word, by_vote));
}

// ---- Q5

bool Witness::has_vote(const std::optional<View>& view) const {
    const bool is_alone = view && view->members.size() == 1;
    return is_alone && word_.step() == Step::kWith && seen_ && seen_->frame.word == word_ &&
           seen_->frame.vote == settings_.self;
}

// ---- Q11

bool Witness::has_voted_in_this_round() const {
    return !settings_.dropped.q11_at_once && seen_ && seen_->frame.vote &&
           seen_->frame.word.round() == word_.round();
}

// While the loser of a vote says `with`, it starts nothing alone. So it keeps that word until the
// winner begins the next round, or until the witness has had a deadtime to answer both.
bool Witness::waits_for_next_round(WitnessWord theirs, MonoTime now) {
    const bool has_lost = settings_.witness && !settings_.dropped.q11_at_once &&
                          word_.step() == Step::kWith && theirs == word_.next().next();
    if (!std::exchange(had_lost_, has_lost)) with_winner_.restart(now);
    return has_lost && !with_winner_.has_reached_deadtime();
}

// The nodes have met again before this one could use its vote. The round is spent, and only the
// holder of the vote may leave it: the other node would have the witness's support again.
bool Witness::has_unused_vote(MonoTime now) const {
    return !settings_.dropped.q11_unused && word_.step() == Step::kWith &&
           has_voted_in_this_round() && seen_ && seen_->frame.vote == settings_.self &&
           is_whole_for(Duration::zero(), now);
}

// ---- Q13

// If the witness is in a later round, this node's disk has gone back, or the node has been declared
// lost. Either way it knows no more than one that has no word.
WitnessWord Witness::trusted_word() const {
    const bool has_gone_back = seen_ && (seen_->frame.word > word_ || seen_->frame.declared_lost) &&
                               !is_confirmed_ && !is_claim_granted();
    return has_gone_back && !settings_.dropped.q13_behind ? WitnessWord{} : word_;
}

// ---- Q14

bool Witness::is_claim_granted() const {
    return claimed_round_ != 0 && seen_ && seen_->frame.word.round() == claimed_round_ &&
           seen_->frame.vote == settings_.self;
}

// An ordinary vote is enough if the other node is known to rely on the witness in that round.
bool Witness::bars_other() const {
    return seen_ && seen_->frame.vote == settings_.self && is_vote(seen_->frame.word, word_) &&
           !other().heard() && (is_claim_granted() || word_of_other() == seen_->frame.word);
}

// A claim is never raised: two nodes that were each told that the other is off would outbid each
// other for ever.
void Witness::follow_loss(bool is_lost) {
    has_won_ = has_won_ && !other().connected();
    if (!is_lost || !matters() || other().heard() || settings_.dropped.q14_claim) {
        claimed_round_ = 0;
        return;
    }
    if (claimed_round_ != 0 || !seen_ || bars_other()) return;
    // The ordinary vote comes first, because it also proves that the data is up to date (D5).
    const WitnessFrame& frame = seen_->frame;
    if (word_.step() == Step::kWith && frame.word == word_ &&
        frame.vote.value_or(settings_.self) == settings_.self)
        return;
    // The lost node may have entered the next round before anybody else (Q11).
    claimed_round_ = std::max(word_, frame.word).round() + 2;
}

// ---- Q15

// The winner of a vote takes this node for reset after a time, because this node has to let go
// without the witness. So it must have said, in a view of both, that it no longer does.
bool Witness::may_be_counted_on(const std::optional<View>& view) const {
    if (!settings_.watchdog_evidence || settings_.dropped.q15_bound) return false;
    const PublishedTopics& said = other().published;
    return !view || !said.view || !said.report || said.view->value.accepted != view ||
           said.report->value.view != view->id || said.report->value.watchdog.relies_on_vote;
}

// ---- Q3, Q8

bool Witness::has_reason(MonoTime now) const {
    switch (word_.step()) {
        case Step::kNone:
            return false;
        case Step::kWith:
            return !settings_.witness || silence_.has_reached_deadtime() || has_unused_vote(now);
        case Step::kParting:
            return true;
        case Step::kWithout:
            // The wait is for a witness that was away. One that has voted was not.
            return is_whole_for(has_voted_in_this_round() ? Duration::zero() : hold_, now);
    }
    HB_UNREACHABLE();
    return false;
}

WitnessWord Witness::next_word(const std::optional<View>& view, MonoTime now) {
    if (has_vote(view)) return word_.next().next();
    if (is_claim_granted()) return std::max(word_, WitnessWord::with(claimed_round_).next().next());
    if (settings_.dropped.q2_disk && word_.step() == Step::kNone && seen_ && !seen_->frame.vote)
        return seen_->frame.word;
    const bool is_connected = other().connected() && other().published.view.has_value();
    const WitnessWord theirs = is_connected ? word_of_other() : WitnessWord{};
    if (theirs > word_ && theirs.step() == Step::kWithout && may_be_counted_on(view)) {
        reason_since_.reset();
        return word_;
    }
    if (is_connected && word_.step() == Step::kNone)
        return theirs.number != 0 ? theirs : kFirstWitnessWord;
    if (theirs.number != 0 && theirs <= word_) is_confirmed_ = true;
    if (seen_ && seen_->frame.word > word_ && theirs >= seen_->frame.word) is_confirmed_ = false;
    // The witness cannot enter a round before both nodes are in it.
    if (!std::exchange(was_level_, theirs == word_)) silence_.restart(now);
    const bool leads_into_round = word_.step() == Step::kWithout && has_voted_in_this_round();
    const bool is_level = theirs == word_ || leads_into_round || settings_.dropped.q3_level;
    const bool follows = !waits_for_next_round(theirs, now) && theirs > word_;
    if (theirs.number == 0 || (!follows && !(is_level && has_reason(now)))) {
        reason_since_.reset();
        return word_;
    }
    if (!reason_since_) reason_since_ = now;
    if (acknowledged_ < *reason_since_) return word_;
    // `with` forbids the most, so no step before it has to be seen by the other node.
    if (follows && theirs.step() == Step::kWith) return theirs;
    if (!follows && has_unused_vote(now)) return word_.next().next().next();
    const bool skips = settings_.dropped.q2_parting && word_.step() == Step::kWith;
    return skips ? word_.next().next() : word_.next();
}

std::optional<WitnessWord> Witness::step(const std::optional<View>& view, MonoTime listening_since,
                                         Pace pace, MonoTime now) {
    silence_.restart(listening_since);
    with_winner_.restart(listening_since);
    judged_at_ = now;
    if (!matters()) return std::nullopt;
    if (wanted_ && now < asked_at_ + settings_.deadtime) return std::nullopt;
    if (!wanted_) {
        const WitnessWord next = next_word(view, now);
        const bool may_step = pace == Pace::kFree ||
                              (pace == Pace::kVoteOnly && (has_vote(view) || is_claim_granted()));
        if (next == word_ || !may_step) return std::nullopt;
        wanted_ = next;
    }
    asked_at_ = now;
    return wanted_;
}

// ----

ipc::WitnessStanding Witness::standing() const {
    const bool given = seen_ && seen_->frame.word >= word_ && seen_->frame.vote.has_value();
    const WitnessWord theirs = peers_.size() == 2 ? word_of_other() : WitnessWord{};
    const bool is_next_round =
        word_.step() == Step::kWith && seen_ && seen_->frame.vote && seen_->frame.word < word_;
    // The winner's word still tells of a vote that the witness has forgotten.
    const bool is_outvoted = word_.step() == Step::kWith && is_ahead_by_vote(theirs, word_);
    // The line may have been removed before this node had a word.
    return {.word = matters() ? trusted_word() : std::max(word_, kFirstWitnessWord),
            .supports_other = (given && seen_->frame.vote != settings_.self) || is_outvoted,
            .voted = voted_,
            .is_returning =
                is_ahead_by_vote(word_, theirs) || is_ahead_by_vote(theirs, word_) || is_next_round,
            .has_won = has_won_};
}

// The vote of this node's round, or the later one that holds this node back.
std::optional<NodeId> Witness::shown_vote() const {
    if (!seen_) return std::nullopt;
    if (trusted_word() != word_)
        return seen_->frame.vote == settings_.self ? std::nullopt : seen_->frame.vote;
    return seen_->frame.word.round() == word_.round() ? seen_->frame.vote : std::nullopt;
}

std::optional<WitnessView> Witness::view() const {
    if (!matters()) return std::nullopt;
    const bool is_answered = seen_ && is_heard(judged_at_);
    const bool has_free_vote = seen_ && seen_->frame.word == word_ && !seen_->frame.vote;
    return WitnessView{
        .is_heard = is_answered,
        .word = trusted_word(),
        .vote = shown_vote(),
        .doubt = doubt(),
        .round_trip = seen_ ? round_trip_of(*seen_).value_or(0ns) : 0ns,
        .is_behind = is_answered && other().connected() && !has_free_vote,
        .cannot_write = is_answered && seen_->frame.cannot_write,
        .hears_both = is_answered && (seen_->frame.hears_both || seen_->frame.hears_peer),
        .bars_peer = bars_other(),
        .peer_ignores_vote = is_answered && seen_->frame.vote_ignored,
        .release = is_answered ? seen_->frame.release : 0};
}

MonoTime Witness::next_deadline() const {
    if (!matters()) return kForever;
    MonoTime next = kForever;
    const auto consider = [&](MonoTime t) {
        if (t > judged_at_) next = std::min(next, t);
    };
    if (wanted_) consider(asked_at_ + settings_.deadtime);
    if (whole_since_) consider(*whole_since_ + hold_);
    if (in_time_at_ != kNever) consider(in_time_at_ + settings_.deadtime);
    if (seen_) consider(seen_->received + settings_.deadtime);  // then it is lost
    return next;
}

}  // namespace hb::membership
