// PacketSocket: ARP, neighbour solicitations and advertisements, the replies to a wire::Knock, or
// the pings of one cluster, of all interfaces, in and out.
//
// A filter in the kernel keeps other packets away. It reads what the kernel reads too and answers
// nothing by itself. Needs CAP_NET_RAW to open.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/net/link_packet.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb {

class PacketSocket {
  public:
    enum class Kind : std::uint8_t { kArp, kNdp, kKnockReplies, kMarkedPings };
    // `from`: the Ethernet address that it came from.
    using OnPacket = std::move_only_function<void(int interface, const MacAddress& from,
                                                  std::span<const std::uint8_t> packet) noexcept>;

    // `mark`: of kMarkedPings. Throws std::runtime_error.
    PacketSocket(runtime::EventLoop& loop, Kind kind, OnPacket on_packet, std::uint32_t mark = 0);

    [[nodiscard]] Result<void> send(LinkPacket packet);

    // Everything that waits to be read, up to a bound: an answer in the socket's buffer is no
    // silence. False: packets were missed since the last call, or still wait.
    [[nodiscard]] bool drain();

  private:
    bool read_some();  // false: nothing is left

    OnPacket on_packet_;
    runtime::UniqueFd socket_;
    runtime::FdEvent event_;
};

}  // namespace hb
