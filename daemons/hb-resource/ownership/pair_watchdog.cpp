#include "daemons/hb-resource/ownership/pair_watchdog.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/text.hpp"

namespace hb::resource {
namespace {

constexpr std::string_view kPeerWatchdogHeading = "ha-suite peer-watchdog 1";

std::string peer_watchdog_text(const PeerWatchdog& known) {
    return fmt::format("{}\n{}\n{}\n", kPeerWatchdogHeading, known.armed, known.vote.number);
}

}  // namespace

Result<PeerWatchdog> parse_peer_watchdog(std::string_view text) {
    if (take_until(text, '\n') != kPeerWatchdogHeading || !text.ends_with('\n'))
        return failure("unknown format");
    const std::string_view name = take_until(text, '\n');
    const auto word = whole_number<std::uint64_t>(take_until(text, '\n'));
    if (!word) return failure("line 3 should be a number");
    return PeerWatchdog{std::string(name), {*word}};
}

PairWatchdog::PairWatchdog(const Situation& known, Outbox& outbox, const Contact& contact)
    : known_(known),
      outbox_(outbox),
      contact_(contact),
      now_(outbox.recall(StateFile::kPeerWatchdog, parse_peer_watchdog)) {
    const ipc::Store* const last = known.s.stored.find(StateFile::kPeerWatchdog);
    is_saved_ = last == nullptr || !last->is_awaited;
    may_have_saved_vote_ = !is_saved_ || now_.vote.number != 0;
}

bool PairWatchdog::applies() const {
    return known_.s.watchdog && !known_.s.config.has_quorum() && known_.s.config.nodes.size() == 2;
}

// The loser keeps its word for a deadtime anyway (Q11), so a second cut within that time still
// finds the proof.
void PairWatchdog::judge(MonoTime now) {
    PeerWatchdog next;
    if (applies()) {
        const auto& [id, peer] = *known_.peers.begin();
        const WitnessSupport& witness = contact_.witness();
        const bool is_armed =
            peer.report ? peer.report->watchdog.is_armed : now_.armed == known_.name_of(id);
        if (is_armed) next.armed = known_.name_of(id);
        const bool are_together = known_.in_view(id);
        if (witness.has_won() && !are_together)
            next.vote = witness.word();
        else if (witness.word() <= now_.vote &&
                 (!are_together || now < known_.view_since + known_.s.config.deadtime))
            next.vote = now_.vote;
    }
    if (std::exchange(now_, next) == next) return;
    is_saved_ = false;
    may_have_saved_vote_ = may_have_saved_vote_ || next.vote.number != 0;
    outbox_.before_publish(
        ipc::Store{StateFile::kPeerWatchdog, peer_watchdog_text(now_), /*is_awaited=*/true});
}

void PairWatchdog::kept(const ipc::Stored& m) {
    if (m.file != StateFile::kPeerWatchdog || m.text != peer_watchdog_text(now_)) return;
    is_saved_ = true;
    may_have_saved_vote_ = now_.vote.number != 0;
}

// An admin may have declared this node lost while it was off. So a vote from the disk counts only
// when the witness has shown it again.
bool PairWatchdog::is_peer_outvoted() const {
    const WitnessSupport& witness = contact_.witness();
    return now_.vote.number != 0 && now_.vote == witness.word() && witness.voted().has_value();
}

void PairWatchdog::describe(Report& report) const {
    report.watchdog = {.is_armed = applies(),
                       .trusts_peer = is_peer_armed() && is_saved_,
                       .relies_on_vote = may_have_saved_vote_};
}

MonoTime PairWatchdog::next_deadline() const {
    return now_.vote.number == 0 ? kForever : known_.view_since + known_.s.config.deadtime;
}

}  // namespace hb::resource
