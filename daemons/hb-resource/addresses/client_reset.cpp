#include "daemons/hb-resource/addresses/client_reset.hpp"

#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <tuple>
#include <vector>

#include "common/net/tcp_table.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::resource {

namespace {

// All states in which a client is connected.
constexpr std::uint32_t kConnected =
    ~((1U << TCP_LISTEN) | (1U << TCP_TIME_WAIT) | (1U << TCP_CLOSE));

bool close_connection(const inet_diag_msg& connection, int kernel) {
    struct {
        nlmsghdr header{.nlmsg_len = sizeof(nlmsghdr) + sizeof(inet_diag_req_v2),
                        .nlmsg_type = SOCK_DESTROY,
                        .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK};
        inet_diag_req_v2 wanted;
    } const question{.wanted = {.sdiag_family = connection.idiag_family,
                                .sdiag_protocol = IPPROTO_TCP,
                                .id = connection.id}};
    struct {
        nlmsghdr header;
        nlmsgerr result;
    } answer{};
    return ::send(kernel, &question, sizeof question, MSG_DONTWAIT) == sizeof question &&
           ::recv(kernel, &answer, sizeof answer, MSG_DONTWAIT) == sizeof answer &&
           answer.result.error == 0;
}

}  // namespace

std::map<IpAddress, std::size_t> ClientReset::reset(const std::set<IpAddress>& leaving,
                                                    MonoTime now) {
    std::map<IpAddress, std::size_t> closed;
    const auto may_have_clients = [&](const IpAddress& address) {
        return now >= looked_ + kLookHolds || connected_.contains(address);
    };
    if (std::ranges::none_of(leaving, may_have_clients)) return closed;
    const runtime::UniqueFd kernel(
        ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
    if (!kernel) return closed;
    looked_ = now;
    connected_.clear();
    std::vector<inet_diag_msg> found;
    std::ignore = for_each_tcp_socket(kConnected, [&](const inet_diag_msg& socket, nlmsghdr&) {
        const IpAddress address = connection_of(socket).address;
        connected_.insert(address);
        if (leaving.contains(address)) found.push_back(socket);
    });
    for (const inet_diag_msg& socket : found)
        if (close_connection(socket, kernel.get())) ++closed[connection_of(socket).address];
    return closed;
}

}  // namespace hb::resource
