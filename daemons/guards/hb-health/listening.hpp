// What the kernel knows of a server's listening sockets. Asking costs the server nothing: it gets
// no connection, and so logs nothing and troubles no backend.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/config/check_target.hpp"

namespace hb::health {

struct Listening {
    bool is_open = false;
    // Clients are waiting to be accepted, on this or another port of the same control group.
    bool has_queue = false;
    // Some of them wait on a socket that is bound to this very address or path.
    bool has_bound_queue = false;
    bool is_wide = false;  // it listens at all addresses
};

// The host need not have the address.
[[nodiscard]] Result<Listening> listening_at(const config::CheckedServer& server);
// This needs no right to connect to the socket.
[[nodiscard]] Result<Listening> listening_at(const std::string& unix_socket);

// False also if the kernel does not tell.
[[nodiscard]] bool is_on_this_host(const config::CheckedServer& server);

}  // namespace hb::health
