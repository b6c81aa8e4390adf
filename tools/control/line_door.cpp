#include "tools/control/line_door.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <chrono>
#include <vector>

#include "common/net/crowd.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::control {

std::optional<LineDoor::Caller> LineDoor::next(MonoTime deadline) {
    for (MonoTime now = runtime::now(); now < deadline; now = runtime::now()) {
        std::vector<pollfd> sockets;
        for (const Caller& caller : callers_)
            sockets.push_back({caller.line.socket(), POLLIN, 0});
        sockets.push_back({listener_.get(), POLLIN, 0});
        const auto ms = std::chrono::ceil<std::chrono::milliseconds>(deadline - now).count();
        if (::poll(sockets.data(), sockets.size(), static_cast<int>(ms)) <= 0) continue;
        auto socket = sockets.begin();
        for (auto following = callers_.begin(); following != callers_.end(); ++socket) {
            const auto caller = following++;
            if (socket->revents == 0) continue;
            if (const auto greeted = caller->line.greet(); !greeted) {
                on_refused_(caller->host, greeted.error());
                callers_.erase(caller);
            } else if (caller->line.is_open()) {
                Caller proved = std::move(*caller);
                callers_.erase(caller);
                return proved;
            }
        }
        if (sockets.back().revents != 0) let_in();
    }
    return std::nullopt;
}

void LineDoor::let_in() {
    runtime::SocketAddress from{};
    socklen_t size = sizeof from;
    runtime::UniqueFd socket(
        ::accept4(listener_.get(), &from.any, &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket) return;
    auto line = PrivateLine::unproved(std::move(socket), secret_, LineEnd::kListens);
    if (!line) return on_refused_(ip_address(from), line.error());
    callers_.push_back({ip_address(from), std::move(*line)});
    if (callers_.size() > kMostCallers) callers_.erase(net::first_to_go(callers_, &Caller::host));
}

}  // namespace hb::control
