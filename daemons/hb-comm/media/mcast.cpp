// mcast, mcast6: datagrams to a multicast group, joined on the interface.
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>

#include "daemons/hb-comm/media/udp_medium.hpp"

namespace hb::comm {
namespace {

class Mcast final : public UdpMedium {
  public:
    Mcast(const MediumContext& context, LinkId id, const LinkPlan& plan)
        : UdpMedium(context, id, plan, comm::is_v6(plan.kind) ? "mcast6" : "mcast") {}

  private:
    Result<void> prepare(int socket) override {
        const int level = is_v6() ? IPPROTO_IPV6 : IPPROTO_IP;
        const int how_far = is_v6() ? IPV6_MULTICAST_HOPS : IP_MULTICAST_TTL;
        const int loop = is_v6() ? IPV6_MULTICAST_LOOP : IP_MULTICAST_LOOP;
        for (const Result<void>& done :
             {join(socket, level), set(socket, level, how_far, plan().ttl, "multicast hops"),
              set(socket, level, loop, plan().loop ? 1 : 0, "multicast loop")})
            if (!done) return done;
        log(Level::kInfo, "medium-started",
            fmt::format("UDP multicast heartbeat started for group {} port {} interface {} ({}={} "
                        "loop={})",
                        plan().group.to_string(), plan().port, plan().interface,
                        is_v6() ? "hops" : "ttl", plan().ttl, plan().loop ? 1 : 0));
        return {};
    }
    // What is sent leaves by the interface that the socket is bound to.
    Result<void> join(int socket, int level) const {
        const runtime::SocketAddress address = to(plan().group);
        group_req group{};
        group.gr_interface = static_cast<std::uint32_t>(interface().index);
        std::memcpy(&group.gr_group, &address, size_of(address));
        if (::setsockopt(socket, level, MCAST_JOIN_GROUP, &group, sizeof group) == 0) return {};
        return failure(fmt::format("cannot join the multicast group {} ({})",
                                   plan().group.to_string(), std::strerror(errno)));
    }
    std::vector<runtime::SocketAddress> destinations() const override { return {to(plan().group)}; }
};

}  // namespace

std::unique_ptr<Medium> make_mcast(const MediumContext& context, LinkId id, const LinkPlan& plan) {
    return std::make_unique<Mcast>(context, id, plan);
}

}  // namespace hb::comm
