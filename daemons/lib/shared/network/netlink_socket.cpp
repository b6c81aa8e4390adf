#include "daemons/lib/shared/network/netlink_socket.hpp"

#include <linux/if_addr.h>
#include <linux/netlink.h>
#include <netlink/addr.h>
#include <netlink/errno.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>
#include <netlink/route/link/inet.h>
#include <netlink/socket.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "common/base/assert.hpp"

namespace hb::resource {

namespace {

constexpr std::size_t kRequestsPerSend = 256;  // 70 bytes each: far below the send buffer
constexpr unsigned kAnswersPerRead = 64;
constexpr unsigned kReadsPerWakeup = 10000;     // a storm of routes does not stop us
constexpr std::uint32_t kForEver = 0xffffffff;  // as a lifetime

struct FreeAddress {
    void operator()(rtnl_addr* address) const { rtnl_addr_put(address); }
};
struct FreeLink {
    void operator()(rtnl_link* link) const { rtnl_link_put(link); }
};
struct FreeNlAddress {
    void operator()(nl_addr* address) const { nl_addr_put(address); }
};

std::unique_ptr<nl_addr, FreeNlAddress> nl_addr_of(const IpAddress& address, unsigned prefix) {
    std::unique_ptr<nl_addr, FreeNlAddress> result(
        address.is_v4() ? nl_addr_build(AF_INET, address.bytes.data(), 4)
                        : nl_addr_build(AF_INET6, address.bytes.data(), 16));
    if (result) nl_addr_set_prefixlen(result.get(), static_cast<int>(prefix));
    return result;
}

NetlinkMessage numbered(nl_msg* message, std::uint32_t request) {
    nlmsghdr* const header = nlmsg_hdr(message);
    header->nlmsg_seq = request;
    header->nlmsg_flags |= NLM_F_REQUEST | NLM_F_ACK;
    return NetlinkMessage(message);
}

// Sets net.ipv4.conf.INTERFACE.promote_secondaries.
Result<NetlinkMessage> promotion_on(int index, std::uint32_t request) {
    const std::unique_ptr<rtnl_link, FreeLink> link(rtnl_link_alloc());
    const std::unique_ptr<rtnl_link, FreeLink> change(rtnl_link_alloc());
    if (!link || !change) return failure("out of memory");
    rtnl_link_set_ifindex(link.get(), index);
    nl_msg* message = nullptr;
    int error = rtnl_link_inet_set_conf(
        change.get(), static_cast<unsigned>(rtnl_link_inet_str2devconf("promote_secondaries")), 1);
    if (error == 0) error = rtnl_link_build_change_request(link.get(), change.get(), 0, &message);
    if (error != 0 || message == nullptr) return failure(nl_geterror(error));
    return numbered(message, request);
}

// The message that carries out a request, numbered with it and asking for an answer.
Result<NetlinkMessage> message_of(const AddressRequest& request) {
    const KernelAddress& what = request.address;
    if (request.what == AddressRequest::What::kPromote)
        return promotion_on(what.link, request.request);
    const std::unique_ptr<rtnl_addr, FreeAddress> address(rtnl_addr_alloc());
    const auto local = nl_addr_of(what.address, what.prefix);
    if (!address || !local) return failure("out of memory");
    rtnl_addr_set_ifindex(address.get(), what.link);
    rtnl_addr_set_family(address.get(), what.address.is_v4() ? AF_INET : AF_INET6);
    int error = rtnl_addr_set_local(address.get(), local.get());
    rtnl_addr_set_prefixlen(address.get(), static_cast<int>(what.prefix));
    // The kernel removes such an address only if the request names its peer.
    const auto peer = what.peer ? nl_addr_of(*what.peer, what.prefix) : nullptr;
    if (error == 0 && peer && what.address.is_v4())
        error = rtnl_addr_set_peer(address.get(), peer.get());

    nl_msg* message = nullptr;
    if (request.what == AddressRequest::What::kAdd) {
        if (what.broadcast) {
            const auto broadcast = nl_addr_of(*what.broadcast, 32);
            if (!broadcast) return failure("out of memory");
            if (error == 0) error = rtnl_addr_set_broadcast(address.get(), broadcast.get());
        }
        if (error == 0 && !what.label.empty())
            error = rtnl_addr_set_label(address.get(), what.label.c_str());
        if (what.scope != 0) rtnl_addr_set_scope(address.get(), what.scope);
        unsigned flags = what.flags & IFA_F_NOPREFIXROUTE;
        // The cluster has settled its owner: it answers from the first moment.
        if (!what.address.is_v4()) flags |= IFA_F_NODAD;
        if (flags != 0) rtnl_addr_set_flags(address.get(), flags);
        if (what.valid || what.preferred)
            rtnl_addr_set_valid_lifetime(address.get(), what.valid.value_or(kForEver));
        if (what.preferred) rtnl_addr_set_preferred_lifetime(address.get(), *what.preferred);
        if (error == 0)
            error = rtnl_addr_build_add_request(address.get(), NLM_F_CREATE | NLM_F_EXCL, &message);
        if (error == 0 && what.route_metric != 0)
            error = nla_put_u32(message, IFA_RT_PRIORITY, what.route_metric);
    } else if (error == 0) {
        error = rtnl_addr_build_delete_request(address.get(), 0, &message);
    }
    // libnl refuses an IPv6 peer.
    if (error == 0 && peer && !what.address.is_v4())
        error = nla_put_addr(message, IFA_ADDRESS, peer.get());
    if (error != 0 || message == nullptr) return failure(nl_geterror(error));
    return numbered(message, request.request);
}

struct Answers {
    std::vector<std::pair<std::uint32_t, int>> errors;  // of each request: 0 or an errno
    bool some_lost = false;
};

// Each answer is a datagram. libnl would spend a system call and a large buffer on each.
Answers receive_answers(int socket) {
    struct Answer {
        nlmsghdr header;
        nlmsgerr content;
    };
    std::array<Answer, kAnswersPerRead> received{};
    std::array<iovec, kAnswersPerRead> parts{};
    std::array<mmsghdr, kAnswersPerRead> datagrams{};
    for (std::size_t i = 0; i < kAnswersPerRead; i++) {
        parts[i] = {&received[i], sizeof(Answer)};
        datagrams[i].msg_hdr.msg_iov = &parts[i];
        datagrams[i].msg_hdr.msg_iovlen = 1;
    }
    Answers answers;
    while (true) {
        const int count =
            recvmmsg(socket, datagrams.data(), kAnswersPerRead, MSG_DONTWAIT, nullptr);
        if (count < 0 && errno == ENOBUFS)
            answers.some_lost = true;
        else if (count <= 0)
            return answers;
        for (std::size_t i = 0; std::cmp_less(i, count); i++)
            if (datagrams[i].msg_len == sizeof(Answer) &&
                received[i].header.nlmsg_type == NLMSG_ERROR)
                answers.errors.emplace_back(received[i].header.nlmsg_seq,
                                            -received[i].content.error);
    }
}

}  // namespace

NetlinkSocket::NetlinkSocket(runtime::EventLoop& loop, NetlinkConnection socket,
                             Callbacks callbacks)
    : callbacks_(std::move(callbacks)),
      socket_(std::move(socket)),
      event_(loop, [this](runtime::Readiness) noexcept { read_answers(); }) {
    // Answers without a copy of what was asked: a batch's fit the buffer.
    const int on = 1;
    (void)setsockopt(nl_socket_get_fd(socket_.get()), SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof on);
    event_.watch(nl_socket_get_fd(socket_.get()), runtime::Interest::kRead);
}

Result<std::unique_ptr<NetlinkSocket>> NetlinkSocket::open(runtime::EventLoop& loop,
                                                           Callbacks callbacks) {
    Result<NetlinkConnection> socket = connect_netlink_for_loop();
    if (!socket) return std::unexpected(socket.error());
    std::unique_ptr<NetlinkSocket> result(
        new NetlinkSocket(loop, std::move(*socket), std::move(callbacks)));
    auto kernel = KernelWatch::open(loop, {NetlinkWish::kAddressesAndRoutes, kReadsPerWakeup},
                                    [self = result.get()](const KernelUpdate& update) noexcept {
                                        self->callbacks_.on_update(update);
                                    });
    if (!kernel) return std::unexpected(kernel.error());
    result->kernel_ = std::move(*kernel);
    return result;
}

std::vector<std::pair<std::uint32_t, int>> NetlinkSocket::send(
    std::span<const AddressRequest> batch) {
    std::vector<std::pair<std::uint32_t, int>> unsent;
    while (!batch.empty()) {
        const auto chunk = batch.first(std::min(batch.size(), kRequestsPerSend));
        batch = batch.subspan(chunk.size());
        if (const int error = send_chunk(chunk); error != 0)
            for (const AddressRequest& request : chunk)
                unsent.emplace_back(request.request, error);
    }
    return unsent;
}

// One sendmsg: the kernel carries its messages out in order and goes on after one that it refuses.
int NetlinkSocket::send_chunk(std::span<const AddressRequest> chunk) {
    std::vector<NetlinkMessage> messages;
    std::vector<iovec> parts;
    for (const AddressRequest& request : chunk) {
        Result<NetlinkMessage> message = message_of(request);
        if (!message) return EINVAL;
        nl_complete_msg(socket_.get(), message->get());
        nlmsghdr* header = nlmsg_hdr(message->get());
        HB_ASSERT(header->nlmsg_len % NLMSG_ALIGNTO == 0);
        parts.push_back({header, header->nlmsg_len});
        messages.push_back(std::move(*message));
    }
    sockaddr_nl kernel{};
    kernel.nl_family = AF_NETLINK;
    msghdr datagram{};
    datagram.msg_name = &kernel;
    datagram.msg_namelen = sizeof kernel;
    datagram.msg_iov = parts.data();
    datagram.msg_iovlen = parts.size();
    while (sendmsg(nl_socket_get_fd(socket_.get()), &datagram, MSG_DONTWAIT) < 0)
        if (errno != EINTR) return errno;
    return 0;
}

void NetlinkSocket::read_answers() noexcept {
    const Answers answers = receive_answers(nl_socket_get_fd(socket_.get()));
    kernel_->read();
    for (const auto& [request, error] : answers.errors)
        callbacks_.on_answer(request, error);
    if (!answers.some_lost) return;
    kernel_->overrun();
    callbacks_.on_answers_lost();
}

}  // namespace hb::resource
