// ARP packets as they come from the wire: what is taken comes back the same.
#include <algorithm>
#include <utility>

#include "common/base/assert.hpp"
#include "common/wire/arp_packet.hpp"
#include "common/wire/knock_packet.hpp"

int fuzz_arp(const std::uint8_t* data, std::size_t size) {
    // The replies to the gate's pings come through the same kind of socket.
    if (hb::wire::decode_knock_reply({data, size}, 0)) HB_ASSERT(size >= 36);
    if (const auto ping = hb::wire::decode_ping({data, size})) {
        const auto again = hb::wire::decode_ping(hb::wire::encode_ping(*ping));
        HB_ASSERT(again && again->about == ping->about && again->is_claim == ping->is_claim);
    }
    const auto packet = hb::wire::decode_arp({data, size});
    if (!packet) return 0;
    const auto bytes = hb::wire::encode_arp(*packet);
    if (data[1] == bytes[1]) {
        HB_ASSERT(std::equal(bytes.begin(), bytes.end(), data));
        return 0;
    }
    // The link addresses of InfiniBand are read in a short form, so only the rest can come back.
    const auto again = hb::wire::encode_arp(*packet, hb::InfinibandPort{});
    for (const auto& [from, to] : {std::pair(0, 8), std::pair(28, 32), std::pair(52, 56)})
        HB_ASSERT(std::equal(again.begin() + from, again.begin() + to, data + from));
    return 0;
}
