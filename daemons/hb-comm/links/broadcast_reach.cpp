#include "daemons/hb-comm/links/broadcast_reach.hpp"

#include <algorithm>

namespace hb::comm {

bool BroadcastReach::hear(const FrameHeader& header, bool is_limited, Duration patience,
                          MonoTime now) {
    heard_at_ = now;
    Peer& peer = peers_[header.sender];
    if (is_limited && peer.limited_at < now - patience) peer.limited_since = now;
    (is_limited ? peer.limited_at : peer.by_subnet_at) = now;
    if (header == peer.last && is_limited != peer.last_was_limited) return false;
    peer.last = header;
    peer.last_was_limited = is_limited;
    return true;
}

// A peer that goes on sending copies does not hear our subnet, even if we hear its. A short run of
// copies is not answered, because two nodes would then keep each other sending them.
bool BroadcastReach::needs_limited(Duration patience, MonoTime now) const {
    const MonoTime recently = now - patience;
    return heard_at_ < recently || std::ranges::any_of(
                                       peers_,
                                       [&](const auto& entry) {
                                           const Peer& peer = entry.second;
                                           return peer.limited_at >= recently &&
                                                  (peer.by_subnet_at < recently ||
                                                   peer.limited_at - peer.limited_since > patience);
                                       });
}

}  // namespace hb::comm
