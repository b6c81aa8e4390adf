#include "daemons/hb-comm/media/udp_medium.hpp"

#include <fmt/format.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/runtime/system_clock.hpp"

namespace hb::comm {

using runtime::Interest;

namespace {

constexpr Duration kOpenAgain = 1s;
// The kernel looks for up to two seconds for another host with a new IPv6 address before it uses
// it.
constexpr Duration kAddressTime = 3s;
// As IPTOS_LOWDELAY would choose it, and kept whatever the type of service becomes.
constexpr int kInteractivePriority = 6;
// A frame of limits::kBodyBytes from a peer or two should find room; the kernel may give less.
constexpr int kMediumBytes = 1024 * 1024;
constexpr std::size_t kDatagramBatches = 8;
constexpr int kLeastMtuV6 = 1280;  // RFC 8200: every link carries it

// The control message by which a datagram of an unbound socket gets its source address.
class SourceMessage {
  public:
    SourceMessage(const IpAddress& source, int interface) {
        in_pktinfo info{};
        info.ipi_ifindex = interface;
        info.ipi_spec_dst.s_addr = htonl(source.v4_host_order());
        cmsghdr head{};
        head.cmsg_len = CMSG_LEN(sizeof info);
        head.cmsg_level = IPPROTO_IP;
        head.cmsg_type = IP_PKTINFO;
        std::memcpy(bytes_.data(), &head, sizeof head);
        std::memcpy(bytes_.data() + CMSG_LEN(0), &info, sizeof info);
    }
    void add_to(msghdr& header) {
        header.msg_control = bytes_.data();
        header.msg_controllen = bytes_.size();
    }

  private:
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in_pktinfo))> bytes_{};
};

}  // namespace

UdpMedium::UdpMedium(const MediumContext& context, LinkId id, const LinkPlan& plan,
                     const char* kind)
    : Medium(context, id, plan),
      kind_(kind),
      event_(context.loop,
             [this](runtime::Readiness ready) noexcept {
                 if (ready.writable) write();
                 if (ready.readable) read_batch();
             }),
      retry_(context.loop, [this]() noexcept { try_open(); }) {}

std::string UdpMedium::name() const {
    return fmt::format("{} {}", kind_, plan().interface);
}

runtime::SocketAddress UdpMedium::to(const IpAddress& address) const {
    return runtime::socket_address(address, plan().port, interface_.index);
}

Result<void> UdpMedium::set(int socket, int level, int option, int value, const char* what) const {
    if (::setsockopt(socket, level, option, &value, sizeof value) == 0) return {};
    return failure(
        fmt::format("cannot set the socket option '{}' ({})", what, std::strerror(errno)));
}

// For broadcasts and multicasts the kernel would take the first address of the interface, which may
// be one of a group. A peer drops such frames while it has that address too, and so may its reverse
// path filter. A unicast has the address of its route, and IPv6 avoids those of groups by itself.
std::optional<IpAddress> UdpMedium::source() const {
    return is_v6() || is_ucast(plan().kind) ? std::nullopt : interface_.address;
}

Result<runtime::UniqueFd> UdpMedium::open_socket(const IpAddress& local) {
    const runtime::SocketAddress at = to(local);
    runtime::UniqueFd fd(::socket(at.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd) return failure(fmt::format("cannot create a socket ({})", std::strerror(errno)));
    const int s = fd.get();
    const std::string& device = plan().interface;
    if (::setsockopt(s, SOL_SOCKET, SO_BINDTODEVICE, device.data(),
                     static_cast<socklen_t>(device.size())) != 0)
        return failure(
            fmt::format("cannot bind a socket to the interface ({})", std::strerror(errno)));
    if (auto done = is_v6() ? set_options_v6(s) : set_options_v4(s); !done)
        return std::unexpected(done.error());
    for (const Result<void>& done :
         {set(s, SOL_SOCKET, SO_REUSEADDR, 1, "SO_REUSEADDR"),
          set(s, SOL_SOCKET, SO_PRIORITY, kInteractivePriority, "SO_PRIORITY")})
        if (!done) return std::unexpected(done.error());
    // Best effort: the kernel's limits may be lower. The master is asked for more.
    ::setsockopt(s, SOL_SOCKET, SO_RCVBUF, &kMediumBytes, sizeof kMediumBytes);
    ::setsockopt(s, SOL_SOCKET, SO_SNDBUF, &kMediumBytes, sizeof kMediumBytes);
    if (::bind(s, &at.any, size_of(at)) != 0)
        return failure(
            fmt::format("cannot bind to port {} ({})", plan().port, std::strerror(errno)));
    return fd;
}

// The longest frames are cut on the way where it carries less than the interface: where
// routers' ICMP is filtered, we do not learn how much.
Result<void> UdpMedium::set_options_v4(int s) const {
    const bool needs_destination = plan().shares_port || plan().kind == config::MediumKind::kBcast;
    for (const Result<void>& done :
         {set(s, SOL_SOCKET, SO_BROADCAST, 1, "SO_BROADCAST"),
          set(s, IPPROTO_IP, IP_PKTINFO, needs_destination ? 1 : 0, "IP_PKTINFO"),
          set(s, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT, "IP_MTU_DISCOVER"),
          set(s, IPPROTO_IP, IP_MULTICAST_ALL, 0, "IP_MULTICAST_ALL"),
          set(s, IPPROTO_IP, IP_TOS, IPTOS_LOWDELAY, "IP_TOS")})
        if (!done) return done;
    return {};
}

// With IPv6 only the sender cuts: to what every way carries. IPV6_V6ONLY: a medium of either family
// may have the port, and neither hears the other's.
Result<void> UdpMedium::set_options_v6(int s) const {
    for (const Result<void>& done :
         {set(s, IPPROTO_IPV6, IPV6_V6ONLY, 1, "IPV6_V6ONLY"),
          set(s, IPPROTO_IPV6, IPV6_MTU, kLeastMtuV6, "IPV6_MTU"),
          set(s, IPPROTO_IPV6, IPV6_RECVPKTINFO, plan().shares_port ? 1 : 0, "IPV6_RECVPKTINFO"),
          set(s, IPPROTO_IPV6, IPV6_MULTICAST_ALL, 0, "IPV6_MULTICAST_ALL"),
          set(s, IPPROTO_IPV6, IPV6_TCLASS, IPTOS_LOWDELAY, "IPV6_TCLASS")})
        if (!done) return done;
    return {};
}

void UdpMedium::interface_changed(const InterfaceState& state) {
    if (state.index != interface_.index || (state.carrier && !interface_.carrier))
        addresses_by_ = runtime::now() + kAddressTime;
    interface_ = state;
    if (state.index == 0) {
        if (socket_)
            log(Level::kWarn, "medium-interface-gone",
                fmt::format("{}: the interface has disappeared; waiting for it to come back",
                            name()));
        return close();
    }
    // A socket stays bound to the interface that it was opened for, also when another comes with
    // the same name.
    if (socket_ && bound_index_ == state.index) return connect_sender();
    close();
    try_open();
}

void UdpMedium::try_open() {
    if (interface_.index == 0 || socket_) return;
    auto fd = open_socket({.family = is_v6() ? IpAddress::Family::kV6 : IpAddress::Family::kV4});
    if (fd)
        if (auto ready = prepare(fd->get()); !ready) fd = std::unexpected(ready.error());
    if (!fd) {
        if (const auto more = complaints_.allow("open", runtime::now()))
            log(Level::kError, "medium-open-failed",
                fmt::format("Unable to open {}: {}{}", name(), fd.error().text,
                            log::more_suffix(*more)));
        return retry_.arm(runtime::now() + kOpenAgain);
    }
    socket_ = std::move(*fd);
    context().on_socket(socket_.get());
    bound_index_ = interface_.index;
    event_.watch(socket_.get(), Interest::kRead);
    connect_sender();
}

// For broadcasts only: a socket that is connected to a peer would receive its frames in place of
// the main socket. Until it is connected, it could also take a unicast of a link on the same port.
void UdpMedium::connect_sender() {
    sender_.close();
    if (plan().kind != config::MediumKind::kBcast || plan().shares_port || !interface_.address ||
        !interface_.broadcast)
        return;
    if (auto fd = open_socket(*interface_.address))
        sender_.connect(std::move(*fd), destinations().front());
}

void UdpMedium::close() {
    sender_.close();
    retry_.disarm();
    event_.cancel();
    waiting_ = {};
    socket_.reset();
}

bool UdpMedium::read_batch() {
    if (!socket_) return false;
    const auto datagrams = context().reader.receive(socket_.get());
    if (datagrams.empty()) {
        if (errno != 0) complain(errno);
        return false;
    }
    context().on_datagrams(id(), datagrams);
    return datagrams.size() == limits::kFramesPerWakeup;
}

void UdpMedium::drain() {
    for (std::size_t i = 0; i < kDatagramBatches && read_batch(); ++i) {
    }
}

void UdpMedium::send(const FrameHeader&, const FrameBody&, const SealedFrame& frame) {
    if (!socket_ || !frame) return;
    if (frame->size() == 1 && !has_second_destination() && sender_.send(frame->front())) return;
    // A heartbeat does not wait behind a large frame, which goes on when it has left.
    if (waiting_.frame && frame->size() == 1) {
        const Waiting before = std::exchange(waiting_, {frame, destinations(), 0});
        write();
        if (!waiting_.frame) {
            waiting_ = before;
            write();
        }
        return;
    }
    waiting_ = {frame, destinations(), 0};
    write();
}

void UdpMedium::write() {
    constexpr std::size_t kBatch = 32;
    std::array<mmsghdr, kBatch> headers;
    std::array<iovec, kBatch> iov;
    std::optional<SourceMessage> from;
    if (const std::optional<IpAddress> own = source()) from.emplace(*own, interface_.index);
    while (waiting_.frame && socket_) {
        const std::size_t all = waiting_.frame->size() * waiting_.to.size();
        std::size_t n = 0;
        for (; n < kBatch && waiting_.next + n < all; ++n) {
            const std::size_t at = waiting_.next + n;
            const std::string& part = (*waiting_.frame)[at / waiting_.to.size()];
            iov[n] = {.iov_base = const_cast<char*>(part.data()), .iov_len = part.size()};
            headers[n] = {};
            headers[n].msg_hdr.msg_name = &waiting_.to[at % waiting_.to.size()];
            headers[n].msg_hdr.msg_namelen = size_of(waiting_.to[at % waiting_.to.size()]);
            headers[n].msg_hdr.msg_iov = &iov[n];
            headers[n].msg_hdr.msg_iovlen = 1;
            if (from) from->add_to(headers[n].msg_hdr);
        }
        if (n == 0) {
            waiting_ = {};
            break;
        }
        const int sent =
            ::sendmmsg(socket_.get(), headers.data(), static_cast<unsigned>(n), MSG_DONTWAIT);
        if (sent > 0) {
            waiting_.next += static_cast<std::size_t>(sent);
        } else if (errno == EAGAIN) {
            return event_.watch(socket_.get(), Interest::kBoth);
        } else if (from && (errno == ENETUNREACH || errno == EINVAL)) {
            from.reset();  // the address has gone, and the kernel's report is not read yet
        } else if (errno != EINTR) {
            complain(errno);
            ++waiting_.next;  // another destination may be reachable
        }
    }
    if (socket_) event_.watch(socket_.get(), Interest::kRead);
}

void UdpMedium::complain(int error) {
    // The link is reported dead already; each frame that cannot leave says nothing new.
    if (!interface_.carrier) return;
    const MonoTime now = runtime::now();
    // Nor that an interface which came up a moment ago has no IPv6 address yet.
    if (is_v6() && (error == EADDRNOTAVAIL || error == ENETUNREACH) && now < addresses_by_) return;
    const auto more = complaints_.allow(std::to_string(error), now);
    if (!more) return;
    log(Level::kError, "medium-error",
        fmt::format("Unable to send HBcomm packet {}: {}{}", name(), std::strerror(error),
                    log::more_suffix(*more)));
}

}  // namespace hb::comm
