// Tells a full server from a hung one, by two looks at the connections that it has accepted. Pure.
#pragma once

#include <cstdint>
#include <map>

#include "common/model/check_result.hpp"

namespace hb::health {

// The counters say what the program has done. The kernel goes on sending and receiving for a
// program that hangs.
struct ClientSocket {
    std::uint64_t read = 0;
    std::uint64_t written = 0;
    bool has_unread = false;
    bool has_left = false;  // the client has closed its end, and the server has not noticed
};

struct ClientSockets {
    std::map<std::uint32_t, ClientSocket> by_inode;
    bool is_whole = true;  // false: the host has more sockets than were read
};

// Never returns Stall::kNone.
[[nodiscard]] Stall stall_between(const ClientSockets& before, const ClientSockets& after);

}  // namespace hb::health
