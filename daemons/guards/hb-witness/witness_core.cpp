#include "daemons/guards/hb-witness/witness_core.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/version.hpp"
#include "common/compat/releases.hpp"
#include "common/model/probe_window.hpp"

namespace hb::witness {

namespace {
constexpr std::uint32_t kOwnRelease = release_number(kVersion);
constexpr Duration kKeepAgain = 1s;  // a ballot that the disk did not take
// Less than ha.cf allows. With nanoseconds, every wake-up would count as a pause and call for the
// next one at once: one cluster could keep the witness of all others busy.
constexpr Duration kShortestWait = 10ms;
constexpr std::uint64_t kLastClaimedRound = std::uint64_t{1} << 62U;  // words must not overflow
}  // namespace

WitnessCore::WitnessCore(const Identity& self, const Ballot& on_disk, MonoTime now,
                         const TestOnlyRulesDropped& dropped)
    : self_(self), dropped_(dropped), ballot_(on_disk), listening_since_(now) {}

// ---- which node is heard (V1)

MonoTime WitnessCore::silent_at(const Node& n) const {
    if (n.is_silent || deadtime_ == Duration::zero()) return kForever;
    return std::max(n.talk.received(), listening_since_) + deadtime_;
}

// After a pause, wait a full deadtime before judging a node. Leases do not outlive it either.
void WitnessCore::awake(MonoTime now) {
    if (wake_at_ == kForever || now - wake_at_ < deadtime_ / 8) return;
    listening_since_ = now;
    for (Node& n : nodes_)
        n.leased = kNever;
}

void WitnessCore::judge(MonoTime now) {
    for (Node& n : nodes_)
        if (now >= silent_at(n)) n.is_silent = true;
}

// ---- Q4, Q9, Q14

bool WitnessCore::asks_alone(const Node& n, MonoTime now) const {
    return hears(n) && n.said.alone && now < n.leased + lease_length(deadtime_);
}

std::optional<Ballot> WitnessCore::claimed_ballot(MonoTime now) const {
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
        const std::uint64_t round = nodes_[node].said.claimed_round;
        if (round > ballot_.round.round() && round <= kLastClaimedRound &&
            asks_alone(nodes_[node], now) && nodes_[1 - node].is_silent)
            return Ballot{WitnessWord::with(round), node_id(node)};
    }
    return std::nullopt;
}

// The claim itself, or an earlier ballot, is waiting for the disk.
bool WitnessCore::is_declared_lost(std::size_t node) const {
    return wanted_ && nodes_[1 - node].claimed > ballot_.round.round() &&
           nodes_[node].said.word.step() == WitnessWord::Step::kWithout && !dropped_.q14_pending;
}

// A node that is too old lacks Q13, and goes by the permission that it won in an earlier round.
bool WitnessCore::ignores_vote(std::size_t node) const {
    const Node& n = nodes_[node];
    const bool is_outvoted = ballot_.vote == node_id(1 - node) && n.said.word < ballot_.round &&
                             n.said.word.step() == WitnessWord::Step::kWithout;
    return (is_outvoted || is_declared_lost(node)) && hears(n) && n.said.alone && !n.said.is_idle;
}

bool WitnessCore::may_have_vote(std::size_t node, MonoTime now) const {
    const Node& n = nodes_[node];
    const Node& other = nodes_[1 - node];
    const bool is_lost = other.is_silent || (dropped_.q4_silent && other.talk.received() == kNever);
    return asks_alone(n, now) && n.said.word == ballot_.round &&
           (is_lost || (n.said.waits && runs_nothing(other, n)));
}

// It can begin something only together with `n`, and one of them was alone before it said so. A
// node that does not hear this witness answers nothing: it has to be alone itself.
bool WitnessCore::runs_nothing(const Node& other, const Node& n) const {
    return hears(other) && (other.said.is_idle || dropped_.q9_idle) &&
           (other.said.alone || other.said.sequence > n.alone_after || dropped_.q9_fresh);
}

void WitnessCore::decide(MonoTime now, Out& out) {
    // A claim replaces a ballot that waits for the disk, of which no node has heard. When that one
    // is written, the lost node may be back, and it would be too late for the claim.
    if (const auto claim = claimed_ballot(now);
        claim && (!wanted_ || claim->round > wanted_->round))
        wanted_ = claim;
    if (!wanted_) {
        const Node& a = nodes_[0];
        const Node& b = nodes_[1];
        const auto begins = [&](const Node& n) {
            return hears(n) && n.said.word.step() == WitnessWord::Step::kWith &&
                   n.said.word > ballot_.round;
        };
        const bool both = begins(a) && begins(b) && a.said.word == b.said.word;
        if (both || (dropped_.q4_both && (begins(a) || begins(b)))) {
            wanted_ = Ballot{begins(a) ? a.said.word : b.said.word, std::nullopt};
        } else if (ballot_.round.number != 0) {
            for (std::size_t node = 0; node < nodes_.size(); ++node) {
                const bool is_free =
                    !ballot_.vote || (dropped_.q4_once && rank(*ballot_.vote) != node);
                if (is_free && may_have_vote(node, now))
                    wanted_ = Ballot{ballot_.round, node_id(node)};
            }
        }
    }
    if (!wanted_ || (asked_at_ != kNever && now < asked_at_ + kKeepAgain)) return;
    asked_at_ = now;
    out.emplace_back(KeepBallot{*wanted_});
}

// A vote that the disk refused may be written at any later moment, and the winner starts at once.
// So the other node gets no answer, which would be a lease, from the decision on.
bool WitnessCore::loses_pending_vote(std::size_t node) const {
    return wanted_ && wanted_->vote && rank(*wanted_->vote) != node && !dropped_.q4_pending;
}

void WitnessCore::kept(const Ballot& ballot, MonoTime now, Out& out) {
    if (wanted_ != ballot) return;
    wanted_.reset();
    asked_at_ = kNever;
    ballot_ = ballot;
    if (ballot.vote)
        out.emplace_back(Event{
            "witness-votes",
            Level::kNotice,
            fmt::format("in round {}, the witness votes for node {} because the other node {}",
                        ballot.round.round(), rank(*ballot.vote) + 1,
                        hears(nodes_[1 - rank(*ballot.vote)]) ? "runs nothing" : "is unreachable"),
            {}});
    for (std::size_t node = 0; node < nodes_.size(); ++node)
        if (hears(nodes_[node])) send(node, now, out);
    wake_at_ = next_deadline();
}

// ---- frames

bool WitnessCore::heard(const FrameHeader& header, const WitnessFrame& frame, MonoTime now,
                        Out& out) {
    awake(now);
    if (header.cluster != self_.cluster || rank(header.sender) >= nodes_.size()) return false;
    const std::size_t node = rank(header.sender);
    Node& n = nodes_[node];
    const auto newest = n.talk.newest();
    const auto heard = n.talk.hear(header, frame, self_.session, times_, now);
    if (heard) {
        // Between two frames of a node that was silent it may have had company.
        if (frame.alone && (!n.said.alone || n.is_silent)) n.alone_after = times_.newest();
        n.said = frame;
        n.is_silent = false;
        n.claimed = std::max(n.claimed, frame.claimed_round);
        if (Node& other = nodes_[1 - node]; hears(other) && !other.said.alone && !frame.alone)
            n.claimed = other.claimed = 0;
        if (heard->acknowledged_sent) n.leased = std::max(n.leased, *heard->acknowledged_sent);
        deadtime_ = std::max(nodes_[0].said.deadtime, nodes_[1].said.deadtime);
        if (deadtime_ != Duration::zero()) deadtime_ = std::max(deadtime_, kShortestWait);
    }
    decide(now, out);
    // Q10. An old frame may be that of a node with a new disk, which needs an answer to prove
    // itself. It gets no new one: answers to many recordings would push the leases out of `times_`.
    if (n.talk.newest() != newest || dropped_.q10) {
        // Q14: silence would not hold back a node that needs no lease.
        if (!loses_pending_vote(node) || frame.word.step() == WitnessWord::Step::kWithout)
            send(node, now, out);
    } else if (n.last_sent) {
        out.emplace_back(*n.last_sent);
    }
    wake_at_ = next_deadline();
    return heard.has_value();
}

void WitnessCore::send(std::size_t node, MonoTime now, Out& out) {
    const FrameHeader header{.cluster = self_.cluster,
                             .sender = kWitness,
                             .generation = self_.generation,
                             .session = self_.session,
                             .sequence = times_.newest() + 1};
    times_.sent(header.sequence, now);
    WitnessFrame frame{.deadtime = deadtime_, .release = kOwnRelease};
    nodes_[node].talk.answer(frame, now);
    frame.word = ballot_.round;
    frame.vote = ballot_.vote;
    // The nodes do not take back a witness that cannot write.
    frame.hears_both = hears(nodes_[0]) && hears(nodes_[1]) && !wanted_;
    frame.hears_peer = hears(nodes_[1 - node]);
    frame.cannot_write = !disk_works_;
    frame.vote_ignored = ignores_vote(1 - node);
    frame.declared_lost = is_declared_lost(node);
    out.emplace_back(nodes_[node].last_sent.emplace(SendToNode{node_id(node), header, frame}));
}

// ---- time

void WitnessCore::on_deadline(MonoTime now, Out& out) {
    awake(now);
    judge(now);
    decide(now, out);
    wake_at_ = next_deadline();
}

MonoTime WitnessCore::next_deadline() const {
    MonoTime next = std::min(silent_at(nodes_[0]), silent_at(nodes_[1]));
    if (wanted_) next = std::min(next, asked_at_ + kKeepAgain);
    return next;
}

}  // namespace hb::witness
