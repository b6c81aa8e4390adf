// PairWatchdog: whether the watchdog of the other node of a pair can prove that it has let go
// (G13). Both conditions are kept on disk, so that a node that boots alone can still take over.
#pragma once

#include <string>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

struct PeerWatchdog {
    std::string armed;  // the name of the peer that has reported a watchdog; empty: none has
    WitnessWord vote;   // which this node has won, and on which it relies; 0: none
    bool operator==(const PeerWatchdog&) const = default;
};

// Reads the state file `peer-watchdog`.
[[nodiscard]] Result<PeerWatchdog> parse_peer_watchdog(std::string_view text);

class PairWatchdog {
  public:
    PairWatchdog(const Situation& known, Outbox& outbox, const Contact& contact);

    void judge(MonoTime now);
    void kept(const ipc::Stored& m);

    [[nodiscard]] bool is_peer_armed() const { return !now_.armed.empty(); }
    // The peer has lost a vote, and cannot have set the witness aside since (Q15).
    [[nodiscard]] bool is_peer_outvoted() const;
    void describe(Report& report) const;
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    [[nodiscard]] bool applies() const;

    const Situation& known_;
    Outbox& outbox_;
    const Contact& contact_;
    PeerWatchdog now_;
    bool is_saved_ = true;
    bool may_have_saved_vote_ = false;
};

}  // namespace hb::resource
