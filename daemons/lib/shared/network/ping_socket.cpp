#include "daemons/lib/shared/network/ping_socket.hpp"

#include <fmt/format.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "common/base/limits.hpp"
#include "common/runtime/socket_address.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::comm {
namespace {

constexpr std::size_t kPingBatches = 24;
constexpr int kPingBytes = 212992;
constexpr int kIcmpFilter = 1;  // <linux/icmp.h> is not to be had beside <netinet/in.h>

// Of the control message with the packet's interface; 0: another message.
int interface_of(const cmsghdr& control) {
    if (control.cmsg_level == IPPROTO_IP && control.cmsg_type == IP_PKTINFO) {
        in_pktinfo info{};
        std::memcpy(&info, CMSG_DATA(&control), sizeof info);
        return info.ipi_ifindex;
    }
    if (control.cmsg_level == IPPROTO_IPV6 && control.cmsg_type == IPV6_PKTINFO) {
        in6_pktinfo info{};
        std::memcpy(&info, CMSG_DATA(&control), sizeof info);
        return static_cast<int>(info.ipi6_ifindex);
    }
    return 0;
}

}  // namespace

PingSocket::PingSocket(PingContext context, IpAddress::Family family)
    : context_(std::move(context)),
      is_v4_(family == IpAddress::Family::kV4),
      kind_(is_v4_ ? "ping" : "ping6"),
      socket_(::socket(is_v4_ ? AF_INET : AF_INET6, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC,
                       is_v4_ ? int{IPPROTO_ICMP} : int{IPPROTO_ICMPV6})),
      event_(context_.loop, [this](runtime::Readiness) noexcept { (void)read_some(); }) {
    if (!socket_)
        throw std::runtime_error(fmt::format(
            "cannot open an ICMP socket for the '{}' directive: {}", kind_, std::strerror(errno)));
    is_v4_ ? prepare_v4() : prepare_v6();
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUF, &kPingBytes, sizeof kPingBytes);
    event_.watch(socket_.get(), runtime::Interest::kRead);
    context_.log.log(Level::kInfo, "ping-started", fmt::format("{} heartbeat started.", kind_));
}

void PingSocket::prepare_v4() {
    const std::uint32_t filter = ~(std::uint32_t{1} << ICMP_ECHOREPLY);
    set(SOL_RAW, kIcmpFilter, &filter, sizeof filter, "filter");
    const int on = 1;
    set(IPPROTO_IP, IP_PKTINFO, &on, sizeof on, "IP_PKTINFO");
}

void PingSocket::prepare_v6() {
    icmp6_filter filter;
    ICMP6_FILTER_SETBLOCKALL(&filter);
    ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &filter);
    set(IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof filter, "filter");
    const int on = 1;
    set(IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof on, "IPV6_RECVPKTINFO");
}

void PingSocket::set(int level, int option, const void* value, socklen_t size,
                     const char* what) const {
    if (::setsockopt(socket_.get(), level, option, value, size) != 0)
        throw std::runtime_error(fmt::format("{}: {}: {}", kind_, what, std::strerror(errno)));
}

void PingSocket::send(const IpAddress& to, const PingAsked& asked) {
    const runtime::SocketAddress address = runtime::socket_address(to, 0, 0);
    const auto message = context_.secret.request(to, asked);
    if (::sendto(socket_.get(), message.data(), message.size(), MSG_DONTWAIT, &address.any,
                 size_of(address)) >= 0)
        return;
    const int error = errno;
    const std::string name = to.to_string();
    if (const auto more = complaints_.allow(name, runtime::now()))
        context_.log.log(Level::kWarn, "ping-not-sent",
                         fmt::format("Unable to send {} packet to {}: {}{}", kind_, name,
                                     std::strerror(error), log::more_suffix(*more)),
                         {{"HB_NODE", name}});
}

bool PingSocket::read_some() {
    std::array<std::uint8_t, 512> bytes;
    alignas(cmsghdr) std::array<std::uint8_t, 256> control;
    for (std::size_t i = 0; i < limits::kFramesPerWakeup; ++i) {
        runtime::SocketAddress from{};
        iovec iov{.iov_base = bytes.data(), .iov_len = bytes.size()};
        msghdr header{};
        header.msg_name = &from;
        header.msg_namelen = sizeof from;
        header.msg_iov = &iov;
        header.msg_iovlen = 1;
        header.msg_control = control.data();
        header.msg_controllen = control.size();
        const ssize_t n = ::recvmsg(socket_.get(), &header, MSG_DONTWAIT);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return false;  // nothing there, or an error that was ours to hear once
        int interface = 0;
        for (cmsghdr* c = CMSG_FIRSTHDR(&header); c != nullptr; c = CMSG_NXTHDR(&header, c))
            if (const int index = interface_of(*c); index != 0) interface = index;
        packet(std::span(bytes).first(static_cast<std::size_t>(n)), ip_address(from), interface);
    }
    return true;
}

void PingSocket::drain() {
    for (std::size_t batch = 0; batch < kPingBatches && read_some(); ++batch) {
    }
}

void PingSocket::packet(std::span<const std::uint8_t> bytes, const IpAddress& sender,
                        int interface) {
    // A raw IPv6 socket delivers no IP header.
    const auto asked = context_.secret.open(sender, is_v4_ ? behind_ip_header(bytes) : bytes);
    if (asked) return context_.on_answer(*asked, interface);
    if (asked.error() == EchoFault::kStranger) return;
    const std::string name = sender.to_string();
    if (const auto more = complaints_.allow("forged", runtime::now()))
        context_.log.log(
            Level::kWarn, "ping-forged",
            fmt::format(
                "dropped a ping reply from {}, because this node never sent the matching request{}",
                name, log::more_suffix(*more)),
            {{"HB_NODE", name}});
}

}  // namespace hb::comm
