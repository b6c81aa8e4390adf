// A packet from the wire, as `hactl net` hears it. What is taken for a datagram lies within the
// packet, behind a UDP header with our port and its own length.
#include <cstdint>

#include "common/base/assert.hpp"
#include "common/wire/byte_order.hpp"
#include "tools/hactl/diagnose/net_packets.hpp"

int fuzz_net_packet(const std::uint8_t* data, std::size_t size) {
    constexpr std::uint16_t kPort = 694;
    const auto seen = hb::hactl::udp_to(kPort, {data, size});
    if (!seen) return 0;
    const std::uint8_t* const payload = seen->payload.data();
    HB_ASSERT(seen->from.is_v4() == (data[0] >> 4 == 4));
    HB_ASSERT(payload >= data + (seen->from.is_v4() ? 28 : 48));
    HB_ASSERT(payload + seen->payload.size() <= data + size);
    HB_ASSERT(hb::wire::load_be16(payload - 6) == kPort);
    HB_ASSERT(hb::wire::load_be16(payload - 4) == seen->payload.size() + 8);
    return 0;
}
