// Addresses as values: parsed once, compared and printed without the system's help.
#pragma once

#include <endian.h>

#include <array>
#include <bit>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/fields.hpp"

namespace hb {

// An IPv4 or IPv6 address. IPv4 uses the first four bytes; the others are zero.
struct IpAddress {
    enum class Family : std::uint8_t { kV4, kV6 };
    Family family = Family::kV4;
    std::array<std::uint8_t, 16> bytes{};  // network order

    [[nodiscard]] static std::optional<IpAddress> parse(std::string_view text);  // no host names
    [[nodiscard]] static IpAddress v4(std::uint32_t host_order);
    [[nodiscard]] std::uint32_t v4_host_order() const;  // only for kV4
    [[nodiscard]] bool is_v4() const { return family == Family::kV4; }
    [[nodiscard]] std::string to_string() const;

    bool operator==(const IpAddress&) const = default;
    // By family, then by bytes. Addresses are the keys of large maps, and the default comparison
    // calls memcmp.
    std::strong_ordering operator<=>(const IpAddress& other) const {
        if (family != other.family) return family <=> other.family;
        const auto ours = std::bit_cast<Halves>(bytes);
        const auto theirs = std::bit_cast<Halves>(other.bytes);
        const std::size_t half = ours[0] == theirs[0] ? 1 : 0;
        return be64toh(ours[half]) <=> be64toh(theirs[half]);
    }

  private:
    using Halves = std::array<std::uint64_t, 2>;
};

struct MacAddress {
    std::array<std::uint8_t, 6> bytes{};
    [[nodiscard]] static std::optional<MacAddress> parse(std::string_view text);
    [[nodiscard]] std::string to_string() const;  // 52:54:00:12:34:56
    auto operator<=>(const MacAddress&) const = default;
};

// An address on an interface: what is claimed, probed, announced.
struct PlacedAddress {
    IpAddress address;
    std::string interface;  // device name as the kernel has it, without a label
    auto operator<=>(const PlacedAddress&) const = default;
    HB_FIELDS(PlacedAddress, HB_F(address), HB_F(interface, Name{limits::kInterfaceNameBytes}))
};

}  // namespace hb
