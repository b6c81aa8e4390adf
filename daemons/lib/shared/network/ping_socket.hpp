// PingSocket: sends echo requests of one IP family and receives what answers them.
//
// A raw ICMP socket that the kernel filters down to echo replies. Never blocks; what cannot be sent
// is a lost request, logged at a bounded rate.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "common/log/logger.hpp"
#include "common/log/rate_limiter.hpp"
#include "common/runtime/events.hpp"
#include "common/runtime/unique_fd.hpp"
#include "daemons/lib/shared/network/ping_packet.hpp"

namespace hb::comm {

struct PingContext {
    runtime::EventLoop& loop;
    log::Logger& log;
    const PingSecret& secret;
    // A good answer, and the index of the interface that it came in by (0: not known).
    std::function<void(const PingAsked& asked, int interface)> on_answer;
};

class PingSocket {
  public:
    // Throws std::runtime_error when the kernel gives no socket.
    PingSocket(PingContext context, IpAddress::Family family);

    void send(const IpAddress& to, const PingAsked& asked);
    // Everything that waits to be read, up to a bound.
    void drain();

  private:
    void prepare_v4();
    void prepare_v6();
    void set(int level, int option, const void* value, socklen_t size, const char* what) const;
    [[nodiscard]] bool read_some();
    void packet(std::span<const std::uint8_t> bytes, const IpAddress& sender, int interface);

    PingContext context_;
    const bool is_v4_;
    const char* const kind_;
    runtime::UniqueFd socket_;
    log::RateLimiter complaints_;
    runtime::FdEvent event_;
};

}  // namespace hb::comm
