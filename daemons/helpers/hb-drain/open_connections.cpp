#include "daemons/helpers/hb-drain/open_connections.hpp"

#include <fmt/format.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <tuple>

#include "common/net/tcp_table.hpp"
#include "common/runtime/processor_time.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::drain {
namespace {

constexpr std::uint32_t kOpenStates =
    ~((1U << TCP_LISTEN) | (1U << TCP_TIME_WAIT) | (1U << TCP_CLOSE));
constexpr std::size_t kSocketsOfGlance = 4 * kMostCounted;
// Long walks take at most this part of one processor's time.
constexpr int kPausePerWalk = 100;
constexpr Duration kMostBetweenWalks = 15s;

using TakeConnection = std::function<void(const TcpConnection&)>;

Result<void> walk_sockets(std::uint32_t states, const TakeConnection& take,
                          std::size_t most = SIZE_MAX) {
    const auto take_socket = [&](const inet_diag_msg& socket, nlmsghdr&) {
        // The server has closed such a socket, and the client has all of its data.
        if (socket.idiag_state != TCP_FIN_WAIT2 || socket.idiag_inode != 0)
            take(connection_of(socket));
    };
    return for_each_tcp_socket(states, take_socket, most);
}

// The question would load conntrack on a host that does without it.
Result<void> walk_redirected(const TakeConnection& take) {
    const auto tracked = runtime::read_state_file("/proc/sys/net/netfilter/nf_conntrack_count");
    if (!tracked || tracked->value_or("0").starts_with('0')) return {};
    return for_each_redirected([&](const TcpConnection& one, const IpAddress&) { take(one); });
}

}  // namespace

Result<std::map<IpAddress, TcpConnection>> survey_clients(
    const Plan& plan, const std::vector<LocalInterface>& interfaces) {
    std::set<IpAddress> of_host;
    std::vector<LocalAddress> staying;
    for (const LocalInterface& interface : interfaces)
        for (const LocalAddress& own : interface.addresses) {
            of_host.insert(own.address);
            if (!plan.addresses.contains(own.address) &&
                !interface.name.starts_with(kDrainInterface))
                staying.push_back(own);
        }
    std::vector<LocalAddress> leaving;  // networks in which this host will have no address
    bool keeps_ipv4 = false;
    for (const LocalAddress& own : plan.interface.addresses) {
        const auto is_beside = [&](const LocalAddress& other) {
            return in_network(other.address, own);
        };
        if (!plan.addresses.contains(own.address))
            keeps_ipv4 = keeps_ipv4 || own.address.is_v4();
        else if (std::ranges::none_of(staying, is_beside))
            leaving.push_back(own);
    }
    // The kernel removes all routes of an interface together with its last IPv4 address.
    if (!keeps_ipv4 && std::ranges::any_of(plan.addresses, &IpAddress::is_v4))
        return failure(fmt::format(
            "has no IPv4 address of its own on {}, and would lose its route to the clients",
            plan.interface.name));

    std::map<IpAddress, TcpConnection> samples;
    std::optional<IpAddress> stranded;
    const auto note = [&](const TcpConnection& one) {
        if (!plan.addresses.contains(one.address) || of_host.contains(one.client)) return;
        samples.try_emplace(one.address, one);
        const auto has_client = [&](const LocalAddress& own) {
            return in_network(one.client, own);
        };
        if (std::ranges::any_of(leaving, has_client) && std::ranges::none_of(staying, has_client))
            stranded = one.client;
    };
    // A client that has just left stands for one that comes in the next moment.
    std::ignore = walk_sockets(kOpenStates | (1U << TCP_TIME_WAIT), note);
    std::ignore = walk_redirected(note);
    if (!stranded) return samples;
    return failure(fmt::format(
        "has no address of its own in the network of the client {}, and would lose its route to it",
        stranded->to_string()));
}

std::optional<std::size_t> OpenConnections::count(const std::set<IpAddress>& addresses,
                                                  MonoTime now) {
    if (now < next_walk_) return std::nullopt;
    std::set<TcpConnection> found;  // one that DNAT leads to a port of this host is in two tables
    const auto note = [&](const TcpConnection& one) {
        if (found.size() < kMostCounted && addresses.contains(one.address) &&
            one.client != one.address)
            found.insert({one.address, 0, one.client, one.client_port});
    };
    const Duration before = runtime::processor_time();
    // While many connections drain, the first part of the table has enough of them.
    Result<void> read = walk_sockets(kOpenStates, note, kSocketsOfGlance);
    if (read && found.size() < kMostCounted) read = walk_sockets(kOpenStates, note);
    if (read && found.size() < kMostCounted) read = walk_redirected(note);
    if (read && found.empty()) return 0;
    next_walk_ =
        now + std::min((runtime::processor_time() - before) * kPausePerWalk, kMostBetweenWalks);
    return read ? std::optional(found.size()) : std::nullopt;
}

}  // namespace hb::drain
