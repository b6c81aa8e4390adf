// Tells an admin how to open the suite's ports in firewalld or ufw. It never changes a firewall.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace hb::runtime {

enum class Firewall : std::uint8_t { kOther, kFirewalld, kUfw };

[[nodiscard]] Firewall active_firewall();

// Each opening is the name of a profile in config/firewall, or a port such as "1694/udp". Returns
// whole lines, or nothing if there is no command to give.
[[nodiscard]] std::string firewall_advice(Firewall firewall, const std::set<std::string>& openings);

}  // namespace hb::runtime
