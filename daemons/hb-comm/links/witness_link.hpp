// WitnessLink: what this node tells the witness, and what of its answers hb-membership hears (Q1).
#pragma once

#include <optional>

#include "common/ipc/comm_membership.hpp"
#include "common/wire/witness_talk.hpp"

namespace hb::comm {

class WitnessLink {
  public:
    // What hb-membership wants to be said. True: that is news.
    bool ask(const ipc::AskWitness& ask);
    [[nodiscard]] WitnessFrame frame(Duration deadtime, MonoTime now) const;

    // None: the frame is not believed. `acknowledged_deadtime` is left to the caller.
    [[nodiscard]] std::optional<ipc::WitnessSeen> heard(const FrameHeader& header,
                                                        const WitnessFrame& frame, Session own,
                                                        const wire::SendTimes& times, MonoTime now);
    // Does hb-membership have to know of it? What it says, at once; that it is there, and has
    // acknowledged a frame, once in `interval`.
    [[nodiscard]] bool is_told(const ipc::WitnessSeen& seen, Duration interval);
    void tell_anew() { told_.reset(); }  // another hb-membership
    [[nodiscard]] MonoTime received() const { return talk_.received(); }

  private:
    wire::WitnessTalk talk_;
    std::optional<ipc::AskWitness> ask_;
    std::optional<ipc::WitnessSeen> told_;
};

}  // namespace hb::comm
