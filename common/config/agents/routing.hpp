// A route or a routing rule of a group, as the commands of ip(8) that add, list and delete it. The
// grammar is that of ip(8); only the words that tell one entry from another are understood here.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace hb::config {

enum class RoutingKind : std::uint8_t { kRoute = 1, kRule };

// The arguments of `ip`. `list` prints nothing if the entry is not there.
struct RoutingCommands {
    std::vector<std::string> add, list, remove;
};

// `text`: "192.0.2.0/24,via,10.0.0.1", or "[2001:db8::/64,dev,eth0]".
[[nodiscard]] Result<RoutingCommands> routing_commands(RoutingKind kind, std::string_view text);

// Returns a sentence about the first word that ip(8) would refuse and that is close to one of its
// keywords, or the empty text. Other unknown words pass, because a later ip(8) may know them.
[[nodiscard]] std::string misspelt_keyword(std::string_view text);

// Whether this keyword of a rule is followed by its priority.
[[nodiscard]] bool names_priority(std::string_view word);

}  // namespace hb::config
