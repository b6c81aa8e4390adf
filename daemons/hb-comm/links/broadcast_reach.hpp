// BroadcastReach: decides when a `bcast` link sends each datagram to 255.255.255.255 as well. Pure.
//
// The broadcast address of a subnet reaches only peers with the same netmask. The limited broadcast
// reaches all, but a firewall may not let it in. So the
// copy is sent only while no peer is heard, and while a peer needs it.
#pragma once

#include <map>

#include "common/base/time.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"

namespace hb::comm {

class BroadcastReach {
  public:
    explicit BroadcastReach(MonoTime now) : heard_at_(now) {}

    // An authentic datagram of a peer has arrived. False: it is the second copy of the last one.
    // `patience`: a silence of this length is more than a late heartbeat.
    [[nodiscard]] bool hear(const FrameHeader& header, bool is_limited, Duration patience,
                            MonoTime now);
    [[nodiscard]] bool needs_limited(Duration patience, MonoTime now) const;

  private:
    struct Peer {
        FrameHeader last;
        bool last_was_limited = false;
        MonoTime by_subnet_at = kNever;
        MonoTime limited_at = kNever;
        MonoTime limited_since = kNever;  // without a pause
    };

    MonoTime heard_at_;  // any peer; at first, when the link was made
    std::map<NodeId, Peer> peers_;
};

}  // namespace hb::comm
