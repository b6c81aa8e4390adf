// Tells TCP clients that an address leaves this host: its connections are closed with a reset, as
// they are when a server dies. A client that waits for an answer hears at once that none comes, and
// connects again, to the next owner. The next owner does not know the old connection: without the
// reset the client would wait for its own timeout, half a minute or for ever.
//
// A reset leaves the host only while the address is still here, so no client is let in between the
// resets and the removal. Asks the kernel (sock_diag) and never waits. Where that cannot close
// sockets, the log says so.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>

#include "common/base/event.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"

namespace hb::resource {

class ClientReset {
  public:
    // Many addresses leave in batches, and each look walks through the kernel's whole table. An
    // address that had no connection so short a time ago is taken to have none.
    static constexpr Duration kLookHolds = 10ms;

    // Calls `remove` once, which takes the addresses away. Returns how many connections were closed
    // of each address that had any: 0 if the kernel has refused.
    std::map<IpAddress, std::size_t> reset(const std::set<IpAddress>& leaving, MonoTime now,
                                           const std::function<void()>& remove);

  private:
    MonoTime looked_ = kNever;
    std::set<IpAddress> connected_;  // then
};

[[nodiscard]] Event clients_reset_event(const IpAddress& address, std::size_t count);

// These addresses have just come to this host. Its own connections to them still lead to the former
// owner, which is dead, or whose packets the kernel now drops, because their source is one of its
// own addresses. This ends them. A connection whose other end is on this host is left alone.
// Returns how many were ended for each address.
std::map<IpAddress, std::size_t> end_own_connections(const std::set<IpAddress>& arrived);
[[nodiscard]] Event own_connections_event(const IpAddress& address, std::size_t count);

}  // namespace hb::resource
