// The addresses that the old host keeps for its open connections. They are on a tun interface that
// carries no packet, because the kernel removes such an interface together with its process.
#pragma once

#include <set>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::drain {

class KeptAddresses {
  public:
    // Makes the interface, which may need root.
    [[nodiscard]] static Result<KeptAddresses> open();
    // From now on, the kernel would answer ARP requests for these addresses on any interface.
    [[nodiscard]] Result<void> keep(const std::set<IpAddress>& addresses) const;

  private:
    KeptAddresses() = default;

    runtime::UniqueFd tun_;
    unsigned link_ = 0;
};

}  // namespace hb::drain
