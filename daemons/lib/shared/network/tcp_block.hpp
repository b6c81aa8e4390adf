// TcpBlock: while it lives, the kernel drops the TCP packets that arrive for some addresses of this
// host. Packets still leave, and the host's own clients are not affected.
//
// It uses blocking IPsec policies. Unlike rules of a firewall, they take microseconds to set, and
// expire by themselves if this process dies. A kernel without them blocks nothing.
#pragma once

#include <set>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::resource {

class TcpBlock {
  public:
    explicit TcpBlock(const std::set<IpAddress>& addresses);
    ~TcpBlock();
    TcpBlock(const TcpBlock&) = delete;
    TcpBlock& operator=(const TcpBlock&) = delete;

  private:
    runtime::UniqueFd kernel_;
    std::vector<IpAddress> blocked_;
};

}  // namespace hb::resource
