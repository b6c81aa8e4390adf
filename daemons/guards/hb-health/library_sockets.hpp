// LibrarySockets: watches the sockets that libcurl or c-ares names. The library owns them, and says
// so before it closes one.
#pragma once

#include <functional>
#include <map>
#include <utility>

#include "common/runtime/events.hpp"

namespace hb::health {

class LibrarySockets {
  public:
    using Ready = std::function<void(int socket, runtime::Readiness ready)>;
    LibrarySockets(runtime::EventLoop& loop, Ready ready) : loop_(loop), ready_(std::move(ready)) {}
    // Neither: the socket is no longer watched. May be called inside `ready`.
    void watch(int socket, bool reads, bool writes);

  private:
    runtime::EventLoop& loop_;
    Ready ready_;
    // By descriptor. An entry stays for the next socket with that number.
    std::map<int, runtime::FdEvent> events_;
};

}  // namespace hb::health
