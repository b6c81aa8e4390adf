// A broadcast comes back to its sender. The kernel drops what this process of hb-comm sent before
// it wakes us: else every second datagram that is read at rest is our own.
//
// Another host with our name, and repeated frames of an earlier hb-comm, have another session:
// their frames still come.
#pragma once

#include "common/base/result.hpp"
#include "common/model/frame.hpp"

namespace hb::comm {

[[nodiscard]] Result<void> ignore_own_echo(int udp_socket, NodeId self, Session session);

}  // namespace hb::comm
