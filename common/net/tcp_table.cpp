#include "common/net/tcp_table.hpp"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/sock_diag.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <initializer_list>
#include <optional>

#include "common/runtime/unique_fd.hpp"

namespace hb {
namespace {

constexpr std::size_t kTablePartBytes = 32768;  // the kernel's dumps come in parts of that size

template <typename Request>
struct TableQuestion {
    nlmsghdr header{};
    Request request;
};

// libnl's own loop would allocate a copy of each message, and there may be 100,000.
template <typename Request>
Result<void> dump_table(const char* table, int protocol, std::uint16_t type, const Request& request,
                        const std::function<void(nlmsghdr&)>& take, std::size_t most = SIZE_MAX) {
    const runtime::UniqueFd kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, protocol));
    const TableQuestion<Request> question{{.nlmsg_len = sizeof question,
                                           .nlmsg_type = type,
                                           .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
                                          request};
    if (!kernel || ::send(kernel.get(), &question, sizeof question, MSG_DONTWAIT) < 0)
        return errno_failure(table);
    alignas(nlmsghdr) std::array<char, kTablePartBytes> buffer{};
    while (true) {
        auto left =
            static_cast<int>(::recv(kernel.get(), buffer.data(), buffer.size(), MSG_DONTWAIT));
        if (left < 0) return errno_failure(table);
        for (auto* message = reinterpret_cast<nlmsghdr*>(buffer.data());
             nlmsg_ok(message, left) != 0; message = nlmsg_next(message, &left)) {
            if (message->nlmsg_type != NLMSG_DONE && message->nlmsg_type != NLMSG_ERROR) {
                take(*message);
                if (--most == 0) return {};
                continue;
            }
            errno = -*static_cast<const int*>(nlmsg_data(message));
            if (errno != 0) return errno_failure(table);
            return {};
        }
    }
}

IpAddress address_in_socket(const inet_diag_msg& socket, const void* words) {
    constexpr std::array<std::uint8_t, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    const auto* const bytes = static_cast<const std::uint8_t*>(words);
    IpAddress address;
    if (socket.idiag_family == AF_INET) {
        std::copy_n(bytes, 4, address.bytes.begin());
    } else if (std::equal(kMapped.begin(), kMapped.end(), bytes)) {
        std::copy_n(bytes + kMapped.size(), 4, address.bytes.begin());
    } else {
        address.family = IpAddress::Family::kV6;
        std::copy_n(bytes, address.bytes.size(), address.bytes.begin());
    }
    return address;
}

// Returns null if an attribute on the way is missing.
const nlattr* nested_attribute(nlmsghdr& message, int first, std::initializer_list<int> inner) {
    const nlattr* found = nlmsg_find_attr(&message, sizeof(nfgenmsg), first);
    for (const int type : inner)
        if (found != nullptr)
            found = nla_find(static_cast<const nlattr*>(nla_data(found)), nla_len(found), type);
    return found;
}

std::optional<IpAddress> address_in_tuple(nlmsghdr& message, int tuple, int as_v4, int as_v6) {
    IpAddress address;
    const nlattr* found = nested_attribute(message, tuple, {CTA_TUPLE_IP, as_v4});
    if (found == nullptr) {
        address.family = IpAddress::Family::kV6;
        found = nested_attribute(message, tuple, {CTA_TUPLE_IP, as_v6});
    }
    if (nla_memcpy(address.bytes.data(), found, address.is_v4() ? 4 : 16) == 0) return std::nullopt;
    return address;
}

void take_tracked(nlmsghdr& message, const TakeRedirected& take) {
    const nlattr* const status = nested_attribute(message, CTA_STATUS, {});
    if (status == nullptr || (ntohl(nla_get_u32(status)) & IPS_DST_NAT) == 0) return;
    const nlattr* const state =
        nested_attribute(message, CTA_PROTOINFO, {CTA_PROTOINFO_TCP, CTA_PROTOINFO_TCP_STATE});
    if (state == nullptr || nla_get_u8(state) != TCP_CONNTRACK_ESTABLISHED) return;
    const auto port = [&](int which) {
        return nested_attribute(message, CTA_TUPLE_ORIG, {CTA_TUPLE_PROTO, which});
    };
    const nlattr* const asked_port = port(CTA_PROTO_DST_PORT);
    const nlattr* const client_port = port(CTA_PROTO_SRC_PORT);
    const auto asked = address_in_tuple(message, CTA_TUPLE_ORIG, CTA_IP_V4_DST, CTA_IP_V6_DST);
    const auto client = address_in_tuple(message, CTA_TUPLE_ORIG, CTA_IP_V4_SRC, CTA_IP_V6_SRC);
    const auto to = address_in_tuple(message, CTA_TUPLE_REPLY, CTA_IP_V4_SRC, CTA_IP_V6_SRC);
    if (asked_port != nullptr && client_port != nullptr && asked && client && to)
        take({*asked, ntohs(nla_get_u16(asked_port)), *client, ntohs(nla_get_u16(client_port))},
             *to);
}

}  // namespace

Result<void> for_each_tcp_socket(std::uint32_t states, const TakeSocket& take, std::size_t most,
                                 bool with_info) {
    // Unlike its successor, this request lists both families in one pass.
    const inet_diag_req request{
        .idiag_family = AF_INET,
        .idiag_ext = static_cast<std::uint8_t>(with_info ? 1U << (INET_DIAG_INFO - 1) : 0),
        .idiag_states = states};
    const auto take_socket = [&](nlmsghdr& message) {
        if (nlmsg_valid_hdr(&message, sizeof(inet_diag_msg)) != 0)
            take(*static_cast<const inet_diag_msg*>(nlmsg_data(&message)), message);
    };
    return dump_table("the kernel's table of sockets", NETLINK_SOCK_DIAG, TCPDIAG_GETSOCK, request,
                      take_socket, most);
}

Result<void> for_each_unix_socket(std::uint32_t states, const TakeUnixSocket& take,
                                  std::size_t most) {
    const unix_diag_req request{.sdiag_family = AF_UNIX,
                                .udiag_states = states,
                                .udiag_show = UDIAG_SHOW_VFS | UDIAG_SHOW_RQLEN};
    const auto take_socket = [&](nlmsghdr& message) {
        if (nlmsg_valid_hdr(&message, sizeof(unix_diag_msg)) != 0)
            take(*static_cast<const unix_diag_msg*>(nlmsg_data(&message)), message);
    };
    return dump_table("the kernel's table of Unix sockets", NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY,
                      request, take_socket, most);
}

TcpConnection connection_of(const inet_diag_msg& socket) {
    return {address_in_socket(socket, socket.id.idiag_src), ntohs(socket.id.idiag_sport),
            address_in_socket(socket, socket.id.idiag_dst), ntohs(socket.id.idiag_dport)};
}

Result<void> for_each_redirected(const TakeRedirected& take) {
    // Since Linux 5.15 the kernel leaves out the entries without this status.
    struct Request {
        nfgenmsg all{.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
        nlattr status{.nla_len = sizeof(nlattr) + sizeof(std::uint32_t), .nla_type = CTA_STATUS};
        std::uint32_t wanted = htonl(IPS_DST_NAT);
    };
    return dump_table("the kernel's table of tracked connections", NETLINK_NETFILTER,
                      (NFNL_SUBSYS_CTNETLINK << 8U) | IPCTNL_MSG_CT_GET, Request{},
                      [&](nlmsghdr& message) { take_tracked(message, take); });
}

}  // namespace hb
