// WitnessSupport: what the witness of two nodes allows this node: to go on alone (Q7), and to take
// the other one for dead (Q6). Without a witness, or while it is set aside, it forbids nothing.
#pragma once

#include <optional>

#include "common/ipc/membership_resource.hpp"
#include "common/model/witness.hpp"
#include "daemons/hb-resource/ownership/lease_book.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class WitnessSupport {
  public:
    explicit WitnessSupport(const Situation& known)
        : known_(known), lease_(known.s.config.deadtime) {}

    void stands(const ipc::WitnessStanding& standing) { standing_ = standing; }
    void acknowledged(const ipc::WitnessLease& lease, MonoTime now) {
        if (lease.sent <= now) lease_.acknowledged(kWitness, lease.sent, lease.deadtime);
    }
    void forget_lease() { lease_.forget(); }
    void set_deadtime(Duration deadtime) { lease_.set_deadtime(deadtime); }

    // Is it asked at all?
    [[nodiscard]] bool counts() const {
        return standing_ && standing_->word.step() != WitnessWord::Step::kWithout;
    }
    // Q6
    [[nodiscard]] bool allows_takeover() const { return !counts() || known_.s.dropped.q6_gate; }
    // Since when this node has its vote, or had it last: what the other node needs to let go counts
    // from then on (L4).
    [[nodiscard]] std::optional<MonoTime> voted() const {
        return standing_ ? standing_->voted : std::nullopt;
    }
    // G13: by an ordinary vote, since the nodes were last connected.
    [[nodiscard]] bool has_won() const { return standing_ && standing_->has_won; }
    [[nodiscard]] WitnessWord word() const { return standing_ ? standing_->word : WitnessWord{}; }
    // Q11: nothing moves by itself.
    [[nodiscard]] bool holds_groups_still() const {
        return standing_ && standing_->is_returning && !known_.s.dropped.q11_stay;
    }
    // Q7, while the other node does not acknowledge this one.
    [[nodiscard]] bool lets_go_on(MonoTime now) const;
    [[nodiscard]] MonoTime supported_until() const;  // kNever: it gives no support
    // The other node may have set the witness aside, and then takes over without a vote.
    [[nodiscard]] bool is_parting() const {
        return standing_ && counts() && standing_->word.step() != WitnessWord::Step::kWith;
    }
    [[nodiscard]] MonoTime next_deadline() const {
        return counts() ? lease_.until(kWitness) : kNever;
    }

  private:
    const Situation& known_;
    std::optional<ipc::WitnessStanding> standing_;
    LeaseBook lease_;
};

}  // namespace hb::resource
