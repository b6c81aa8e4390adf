#include "daemons/guards/hb-witness/witness_port.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace hb::witness {

namespace {

// Both families on one socket; IPv4 alone where there is no IPv6.
runtime::UniqueFd listen_at(std::uint16_t port) {
    for (const auto family : {IpAddress::Family::kV6, IpAddress::Family::kV4}) {
        const runtime::SocketAddress any = runtime::socket_address({.family = family}, port, 0);
        runtime::UniqueFd fd(
            ::socket(any.any.sa_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (!fd) continue;
        const auto set = [&](int level, int option, int value) {
            ::setsockopt(fd.get(), level, option, &value, sizeof value);
        };
        if (family == IpAddress::Family::kV6) {
            set(IPPROTO_IPV6, IPV6_V6ONLY, 0);
            set(IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
        } else {
            set(IPPROTO_IP, IP_PKTINFO, 1);
        }
        if (::bind(fd.get(), &any.any, size_of(any)) == 0) return fd;
        if (errno == EADDRINUSE) break;
    }
    throw std::runtime_error(
        fmt::format("cannot listen on UDP port {}: {}", port, std::strerror(errno)));
}

// The one control message of a datagram: the address of this host.
struct PacketInfo {
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in6_pktinfo))> bytes{};
};

msghdr message_of(runtime::SocketAddress& node, iovec& data, PacketInfo& info) {
    return {.msg_name = &node,
            .msg_namelen = sizeof node,
            .msg_iov = &data,
            .msg_iovlen = 1,
            .msg_control = info.bytes.data(),
            .msg_controllen = info.bytes.size()};
}

template <typename Info>
Info read_info(const msghdr& message) {
    Info info{};
    if (const cmsghdr* const header = CMSG_FIRSTHDR(&message))
        std::memcpy(&info, CMSG_DATA(header), sizeof info);
    return info;
}

template <typename Info>
void write_info(msghdr& message, int level, int type, const Info& info) {
    auto* const header = static_cast<cmsghdr*>(message.msg_control);
    header->cmsg_len = CMSG_LEN(sizeof info);
    header->cmsg_level = level;
    header->cmsg_type = type;
    std::memcpy(CMSG_DATA(header), &info, sizeof info);
    message.msg_controllen = CMSG_SPACE(sizeof info);
}

}  // namespace

WitnessPort::WitnessPort(std::uint16_t port) : socket_(listen_at(port)) {}

std::optional<WitnessPort::Datagram> WitnessPort::receive() {
    ReturnPath from;
    iovec data{bytes_.data(), bytes_.size()};
    PacketInfo info;
    msghdr message = message_of(from.node, data, info);
    const ssize_t size = ::recvmsg(socket_.get(), &message, 0);
    if (size < 0) return std::nullopt;
    if (from.node.any.sa_family == AF_INET6)
        from.asked.v6.sin6_addr = read_info<in6_pktinfo>(message).ipi6_addr;
    else
        from.asked.v4.sin_addr = read_info<in_pktinfo>(message).ipi_spec_dst;
    return Datagram{{bytes_.data(), static_cast<std::size_t>(size)}, from};
}

// The routes choose the interface: the way back need not be the way in.
void WitnessPort::send(std::string_view bytes, ReturnPath to) const {
    iovec data{const_cast<char*>(bytes.data()), bytes.size()};  // NOLINT: sendmsg only reads it
    PacketInfo info;
    msghdr message = message_of(to.node, data, info);
    if (to.node.any.sa_family == AF_INET6)
        write_info(message, IPPROTO_IPV6, IPV6_PKTINFO,
                   in6_pktinfo{.ipi6_addr = to.asked.v6.sin6_addr});
    else
        write_info(message, IPPROTO_IP, IP_PKTINFO,
                   in_pktinfo{.ipi_spec_dst = to.asked.v4.sin_addr});
    ::sendmsg(socket_.get(), &message, 0);
}

}  // namespace hb::witness
