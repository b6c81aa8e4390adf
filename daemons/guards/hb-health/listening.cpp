#include "daemons/guards/hb-health/listening.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <set>
#include <vector>

#include "common/net/local_interfaces.hpp"
#include "common/net/tcp_table.hpp"
#include "daemons/guards/hb-health/socket_attributes.hpp"

namespace hb::health {

Result<Listening> listening_at(const config::CheckedServer& server) {
    struct Queue {
        std::uint64_t control_group;  // 0 before Linux 5.8, so all ports count there
        bool is_bound;
    };
    std::set<std::uint64_t> holders;
    std::vector<Queue> queues;
    bool has_wide = false;
    const auto take = [&](const inet_diag_msg& socket, nlmsghdr& message) {
        const TcpConnection own = connection_of(socket);
        const auto group =
            socket_attribute<std::uint64_t>(message, sizeof socket, INET_DIAG_CGROUP_ID);
        const bool is_dual =
            !own.address.is_v4() &&
            socket_attribute<std::uint8_t>(message, sizeof socket, INET_DIAG_SKV6ONLY) == 0;
        const bool is_wide = own.address.bytes == IpAddress{}.bytes &&
                             (is_dual || own.address.family == server.address.family);
        const bool is_bound = own.address == server.address;
        if (own.port == server.port && (is_wide || is_bound)) holders.insert(group);
        has_wide = has_wide || (own.port == server.port && is_wide);
        if (socket.idiag_rqueue > 0) queues.push_back({group, is_bound});
    };
    if (const Result<void> read = for_each_tcp_socket(1U << TCP_LISTEN, take); !read)
        return std::unexpected(read.error());
    std::erase_if(queues, [&](const Queue& one) { return !holders.contains(one.control_group); });
    return Listening{.is_open = !holders.empty(),
                     .has_queue = !queues.empty(),
                     .has_bound_queue = std::ranges::any_of(queues, &Queue::is_bound),
                     .is_wide = has_wide};
}

Result<Listening> listening_at(const std::string& unix_socket) {
    struct stat file{};
    if (::stat(unix_socket.c_str(), &file) != 0) {
        if (errno == ENOENT) return Listening{};
        return errno_failure(unix_socket);
    }
    Listening found;
    const auto take = [&](const unix_diag_msg& socket, nlmsghdr& message) {
        if (!is_bound_to_file(message, file)) return;
        const auto queue =
            socket_attribute<unix_diag_rqlen>(message, sizeof socket, UNIX_DIAG_RQLEN);
        found = {true, queue.udiag_rqueue > 0, queue.udiag_rqueue > 0};
    };
    if (const Result<void> read = for_each_unix_socket(1U << TCP_LISTEN, take); !read)
        return std::unexpected(read.error());
    return found;
}

bool is_on_this_host(const config::CheckedServer& server) {
    if (server.is_loopback()) return true;
    const auto interfaces = read_local_interfaces();
    return interfaces && std::ranges::any_of(*interfaces, [&](const LocalInterface& one) {
               return one.up &&
                      std::ranges::contains(one.addresses, server.address, &LocalAddress::address);
           });
}

}  // namespace hb::health
