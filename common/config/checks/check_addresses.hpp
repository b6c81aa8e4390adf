// Whether an address can come to a host and leave it again, while the host's own network stays
// whole.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/net/local_interfaces.hpp"

namespace hb::config {

struct AddressProblem {
    enum class Kind : std::uint8_t {
        kDoubtful,     // it may be meant, so `hactl apply --force` and a reload accept it
        kUnusable,     // no host can have the address
        kReachesHost,  // it is the last address of its family on an interface
    };
    std::string text;  // names the value, and what would be right
    Kind kind = Kind::kDoubtful;
};

// `floating` are the addresses of all groups.
[[nodiscard]] std::vector<AddressProblem> address_problems(
    const AddressSpec& spec, const HostFacts& host, const std::set<IpAddress>& floating = {});

// Returns the interface that the address names, or in whose network it is, or null.
[[nodiscard]] const LocalInterface* interface_for(const AddressSpec& spec, const HostFacts& host);
// Returns the interface that has the address, or null.
[[nodiscard]] const LocalInterface* holder_of(const IpAddress& address, const HostFacts& host);
// "eth0 has 10.0.0.1/24, eth1 has 10.1.0.1/24"
[[nodiscard]] std::string networks_of(const HostFacts& host);

}  // namespace hb::config
