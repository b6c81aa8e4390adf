// Tells TCP clients that an address leaves this host: its connections are closed with a reset, as
// they are when a server dies. A client that waits for an answer hears at once that none comes, and
// connects again, to the next owner. The next owner does not know the old connection: without the
// reset the client would wait for its own timeout, half a minute or for ever.
//
// To be called while the address is still here: a reset without it does not leave the host. Asks
// the kernel (sock_diag) and never waits. Where that cannot close sockets, nothing happens.
#pragma once

#include <cstddef>
#include <map>
#include <set>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"

namespace hb::resource {

class ClientReset {
  public:
    // Many addresses leave in batches, and each look walks through the kernel's whole table. An
    // address that had no connection so short a time ago is taken to have none.
    static constexpr Duration kLookHolds = 10ms;

    // Returns how many were closed of each address that had any.
    std::map<IpAddress, std::size_t> reset(const std::set<IpAddress>& leaving, MonoTime now);

  private:
    MonoTime looked_ = kNever;
    std::set<IpAddress> connected_;  // then
};

}  // namespace hb::resource
