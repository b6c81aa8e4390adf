// PeerKeys: by which key each peer is heard. For a reload: keys that would make this node deaf to a
// peer are refused.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_map.hpp"
#include "common/wire/key_ring.hpp"

namespace hb::comm {

class PeerKeys {
  public:
    // A datagram that was authentic.
    void heard(NodeId sender, std::uint8_t key, std::string_view datagram, MonoTime now);
    // Other keys are in use: what is heard from now on was made with them.
    void forget() { peers_ = {}; }

    // Peers heard since then whose frames these keys do not open, each with the key that it uses.
    [[nodiscard]] std::map<NodeId, std::uint8_t> not_heard_with(const wire::KeyRing& keys,
                                                                MonoTime since) const;

  private:
    struct Peer {
        std::uint8_t key = 0;
        std::string sample;  // one of its datagrams with that key
        MonoTime heard = kNever;
    };
    NodeMap<Peer> peers_;
};

}  // namespace hb::comm
