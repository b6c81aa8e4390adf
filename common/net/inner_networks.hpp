// InnerNetworks: the addresses that are on this host itself, at the moment of construction. These
// are its own addresses, and the subnets of bridges that lead only to containers or virtual
// machines.
#pragma once

#include <utility>
#include <vector>

#include "common/base/ip_address.hpp"

namespace hb {

class InnerNetworks {
  public:
    InnerNetworks();  // it is empty if the kernel cannot be asked
    [[nodiscard]] bool contains(const IpAddress& address) const;

  private:
    std::vector<std::pair<IpAddress, unsigned>> subnets_;  // with the length of the prefix
};

}  // namespace hb
