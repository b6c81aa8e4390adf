// RoutingWatch: hears at once that a route or a routing rule may be gone, in any table. It does not
// know which: the agents are asked. The kernel drops IPv4 routes without a word when their link or
// address goes, so those events count, too.
//
// It tells once of a burst, and at most once a second. When reports were lost, it tells.
#pragma once

#include <functional>
#include <memory>

#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/net/netlink.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"

namespace hb::resource {

class RoutingWatch {
  public:
    using OnLoss = std::move_only_function<void() noexcept>;
    [[nodiscard]] static Result<std::unique_ptr<RoutingWatch>> open(runtime::EventLoop& loop,
                                                                    OnLoss on_loss);

  private:
    RoutingWatch(runtime::EventLoop& loop, NetlinkConnection socket, OnLoss on_loss);
    void read() noexcept;
    void tell() noexcept;

    OnLoss on_loss_;
    NetlinkConnection socket_;
    MonoTime quiet_until_ = kNever;
    runtime::FdEvent event_;  // after the socket: cancelled before it closes
    runtime::Timer pause_;
};

}  // namespace hb::resource
