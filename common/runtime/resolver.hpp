// Resolver: IPv4 or IPv6 addresses of host names, without blocking the loop: /etc/hosts, then the
// name servers of /etc/resolv.conf. Both files are read again for every question, since an answer
// that is asked for again is one that did not come.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/result.hpp"
#include "common/base/time.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"

struct evdns_base;
struct addrinfo;

namespace hb::runtime {

// How long a caller waits before it asks for its names again: while one is unknown, and then, since
// a host may move.
inline constexpr Duration kResolveAgain = 5s;
inline constexpr Duration kResolveAgainKnown = 600s;

class Resolver {
  public:
    using Callback = std::move_only_function<void(Result<IpAddress>) noexcept>;

    explicit Resolver(EventLoop& loop);
    ~Resolver();  // unanswered questions get no answer
    Resolver(const Resolver&) = delete;
    Resolver& operator=(const Resolver&) = delete;

    // One answer each, also inside the call. Several questions may be under way. The callback must
    // not destroy the resolver.
    void resolve(const std::string& name, Callback callback,
                 IpAddress::Family family = IpAddress::Family::kV4);
    // The same with all addresses of that family, of which there is at least one.
    using AllCallback = std::move_only_function<void(Result<std::vector<IpAddress>>) noexcept>;
    void resolve_all(const std::string& name, AllCallback callback, IpAddress::Family family);

  private:
    struct Question;
    static void answered(int error, addrinfo* answers, void* question) noexcept;

    EventLoop& loop_;
    std::list<std::unique_ptr<Question>> questions_;
    Defer sweep_;  // answered ones go when the library has let go of them
};

}  // namespace hb::runtime
