// WitnessPort: the UDP port of the witness, on all addresses of both families.
//
// An answer leaves from the address that was asked. On a host with several addresses the kernel may
// prefer another one, which neither the node nor a firewall on the way takes for an answer.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "common/runtime/socket_address.hpp"
#include "common/runtime/unique_fd.hpp"
#include "common/wire/envelope.hpp"

namespace hb::witness {

struct ReturnPath {
    runtime::SocketAddress node{};
    runtime::SocketAddress asked{};  // of this host
};

class WitnessPort {
  public:
    struct Datagram {
        std::string_view bytes;  // until the next one is received
        ReturnPath from;
    };

    // Throws std::runtime_error if the port is taken.
    explicit WitnessPort(std::uint16_t port);

    [[nodiscard]] int fd() const { return socket_.get(); }
    [[nodiscard]] std::optional<Datagram> receive();
    // A datagram that cannot be sent is lost, as on the way.
    void send(std::string_view bytes, ReturnPath to) const;

  private:
    runtime::UniqueFd socket_;
    std::array<char, wire::kMaxDatagramBytes + 1> bytes_{};
};

}  // namespace hb::witness
