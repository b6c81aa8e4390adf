// WitnessTalk: one end of the talk between a node and the witness. It knows which frames of the
// other end are good, and which of them answer the present session of this end: only those are
// believed, for a recording answers no session to come.
#pragma once

#include <optional>
#include <utility>

#include "common/model/frame.hpp"
#include "common/model/witness.hpp"
#include "common/wire/peer_order.hpp"
#include "common/wire/send_times.hpp"

namespace hb::wire {

class WitnessTalk {
  public:
    struct Heard {
        // When the newest frame of this end was sent that the other end had.
        std::optional<MonoTime> acknowledged_sent;
    };
    // `own`: the present session of this end, in which `times` were noted. None: not believed.
    [[nodiscard]] std::optional<Heard> hear(const FrameHeader& header, const WitnessFrame& frame,
                                            Session own, const SendTimes& times, MonoTime now);
    // What a frame to the other end says of its frames.
    void answer(WitnessFrame& to, MonoTime now) const;
    // The newest good frame, believed or not. A repeated or old frame does not change it.
    [[nodiscard]] std::pair<Life, std::uint64_t> newest() const {
        return {order_.life(), order_.newest()};
    }
    // The newest frame that was believed; kNever: none.
    [[nodiscard]] MonoTime received() const { return received_; }

  private:
    PeerOrder order_;
    MonoTime newest_ = kNever;  // also one that answers nothing yet
    MonoTime received_ = kNever;
};

}  // namespace hb::wire
