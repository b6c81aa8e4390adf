// The checksum of ICMP and TCP (RFC 1071). It is 0 over bytes that contain their right checksum.
#pragma once

#include <cstdint>
#include <span>

namespace hb::wire {

[[nodiscard]] inline std::uint16_t internet_checksum(std::span<const std::uint8_t> bytes) {
    std::uint32_t sum = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i)
        sum += i % 2 == 0 ? std::uint32_t{bytes[i]} << 8U : bytes[i];
    while (sum >> 16U != 0)
        sum = (sum & 0xffffU) + (sum >> 16U);
    return static_cast<std::uint16_t>(~sum & 0xffffU);
}

}  // namespace hb::wire
