// libevent has an HTTP server, but its version 2.1 neither limits its clients nor tells when one
// has gone.
#include "daemons/reporters/hb-web/web_server.hpp"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "common/net/crowd.hpp"
#include "common/runtime/socket_address.hpp"

namespace hb::web {

namespace {

constexpr std::size_t kMostClients = 64;
constexpr auto kLongest = std::chrono::seconds(5);  // from the connection to its end
constexpr int kQueue = 128;
// After a reload the hb-web of the old lines may not have ended yet.
constexpr int kBindTries = 40;
constexpr int kBindPauseMs = 50;

// 2: every address of both families; 1: every IPv4 address; 0: one address.
int breadth_of(const std::string& endpoint) {
    const runtime::SocketAddress at = runtime::socket_address(endpoint);
    if (at.any.sa_family == AF_INET6) return IN6_IS_ADDR_UNSPECIFIED(&at.v6.sin6_addr) ? 2 : 0;
    return at.v4.sin_addr.s_addr == INADDR_ANY ? 1 : 0;
}

bool covers(const std::string& open, const std::string& endpoint) {
    const runtime::SocketAddress a = runtime::socket_address(open);
    const runtime::SocketAddress b = runtime::socket_address(endpoint);
    // The port is at the same place in both families.
    return a.v4.sin_port == b.v4.sin_port &&
           (breadth_of(open) == 2 || (breadth_of(open) == 1 && b.any.sa_family == AF_INET) ||
            runtime::ip_address(a) == runtime::ip_address(b));
}

}  // namespace

struct WebServer::Door {
    Door(WebServer& server, runtime::UniqueFd socket)
        : fd(std::move(socket)), event(server.loop_, [this, &server](runtime::Readiness) noexcept {
              server.accept(fd.get());
          }) {}

    runtime::UniqueFd fd;
    runtime::FdEvent event;
};

struct WebServer::Client {
    Client(WebServer& of, runtime::UniqueFd socket, const IpAddress& from)
        : server(of),
          host(from),
          fd(std::move(socket)),
          event(of.loop_,
                [this](runtime::Readiness) noexcept {
                    if (sent < answer.size() ? !write() : !read()) server.end(*this);
                }),
          longest(of.loop_, [this]() noexcept { server.end(*this); }) {
        event.watch(fd.get(), runtime::Interest::kRead);
        longest.arm(of.loop_.now() + kLongest);
    }

    // False: there is nothing more to do for it.
    bool read() {
        std::array<char, 2048> buffer{};
        const ssize_t size = ::recv(fd.get(), buffer.data(), buffer.size(), 0);
        if (size < 0 && errno == EAGAIN) return true;
        if (size <= 0) return false;
        if (!answer.empty()) return true;
        request.append(buffer.data(), static_cast<std::size_t>(size));
        if (!can_reply(request)) return true;
        answer = reply(request, server.on_request_);
        return write();
    }
    bool write() {
        const ssize_t size =
            ::send(fd.get(), answer.data() + sent, answer.size() - sent, MSG_NOSIGNAL);
        if (size < 0 && errno != EAGAIN) return false;
        sent += static_cast<std::size_t>(std::max<ssize_t>(size, 0));
        const bool has_more = sent < answer.size();
        if (!has_more && !is_too_long(request)) return false;
        // To close with the rest of the request unread would reset the connection, and the client
        // might lose the answer. So that rest is read and dropped.
        if (!has_more) ::shutdown(fd.get(), SHUT_WR);
        event.watch(fd.get(), has_more ? runtime::Interest::kWrite : runtime::Interest::kRead);
        return true;
    }

    WebServer& server;
    IpAddress host;
    runtime::UniqueFd fd;
    runtime::FdEvent event;
    runtime::Timer longest;
    std::string request;
    std::string answer;
    std::size_t sent = 0;
};

WebServer::WebServer(runtime::EventLoop& loop, OnRequest on_request)
    : loop_(loop), on_request_(std::move(on_request)) {}

WebServer::~WebServer() = default;

// The kernel refuses an address beside a wildcard of the same port, which answers there anyway.
std::vector<std::string> WebServer::listen(std::vector<std::string> endpoints) {
    std::ranges::stable_sort(endpoints, std::greater(), breadth_of);
    std::vector<std::string> opened;
    std::vector<std::string> failures;
    for (const std::string& endpoint : endpoints) {
        if (std::ranges::any_of(opened, [&](const auto& each) { return covers(each, endpoint); }))
            continue;
        if (const Result<void> done = open(endpoint))
            opened.push_back(endpoint);
        else
            failures.push_back(done.error().text);
    }
    return failures;
}

Result<void> WebServer::open(const std::string& endpoint) {
    const runtime::SocketAddress at = runtime::socket_address(endpoint);
    runtime::UniqueFd socket(
        ::socket(at.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!socket) return errno_failure(endpoint);
    const int on = 1;
    const int off = 0;
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ::setsockopt(socket.get(), SOL_IP, IP_FREEBIND, &on, sizeof on);  // IPv6 heeds it too
    if (at.any.sa_family == AF_INET6)
        ::setsockopt(socket.get(), SOL_IPV6, IPV6_V6ONLY, &off, sizeof off);
    for (int tries = 1; ::bind(socket.get(), &at.any, size_of(at)) != 0; ++tries) {
        if (errno != EADDRINUSE || tries == kBindTries) return errno_failure(endpoint);
        ::poll(nullptr, 0, kBindPauseMs);
    }
    if (::listen(socket.get(), kQueue) != 0) return errno_failure(endpoint);
    Door& door = doors_.emplace_back(*this, std::move(socket));
    door.event.watch(door.fd.get(), runtime::Interest::kRead);
    return {};
}

void WebServer::accept(int door) {
    runtime::SocketAddress from{};
    socklen_t size = sizeof from;
    runtime::UniqueFd socket(::accept4(door, &from.any, &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket) return;
    clients_.emplace_back(*this, std::move(socket), ip_address(from));
    if (clients_.size() > kMostClients) clients_.erase(net::first_to_go(clients_, &Client::host));
}

void WebServer::end(Client& client) {
    clients_.remove_if([&](const Client& c) { return &c == &client; });
}

}  // namespace hb::web
