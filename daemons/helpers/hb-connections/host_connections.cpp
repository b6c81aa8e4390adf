#include "daemons/helpers/hb-connections/host_connections.hpp"

#include <netinet/tcp.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/net/inner_networks.hpp"
#include "common/net/tcp_table.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::connections {
namespace {

// A client that has closed its own side may still wait for the answer.
constexpr std::uint32_t kClientMayWait = (1U << TCP_ESTABLISHED) | (1U << TCP_CLOSE_WAIT);
constexpr std::uint32_t kUnfinished =
    (1U << TCP_SYN_RECV) | (1U << TCP_FIN_WAIT1) | (1U << TCP_LAST_ACK);

std::string text_in_proc(const std::string& path) {
    return runtime::read_state_file("/proc/" + path).value_or("").value_or("");
}

// A walk through the kernel's tables costs a millisecond even if they are empty. No connection
// comes or goes without a change of these counters. Returns nothing if they cannot be read.
std::optional<HostConnections::Counters> connection_counters(bool with_v6) {
    const std::string v4 = text_in_proc("net/snmp");
    HostConnections::Counters all;
    for (std::string_view left = v4; !left.empty();) {
        std::string_view names = take_until(left, '\n');
        std::string_view values = take_until(left, '\n');
        if (!names.starts_with("Ip:") && !names.starts_with("Tcp:")) continue;
        while (!names.empty()) {
            const std::string_view name = take_until(names, ' ');
            const std::string_view value = take_until(values, ' ');
            if (name == "ActiveOpens") all.made = whole_number<std::uint64_t>(value).value_or(0);
            if (name == "PassiveOpens") all.taken = whole_number<std::uint64_t>(value).value_or(0);
            if (name == "CurrEstab" || name == "ForwDatagrams") all.others.append(value) += ' ';
        }
    }
    if (all.others.empty()) return std::nullopt;
    const std::string v6 = with_v6 ? text_in_proc("net/snmp6") : "";
    for (const std::string_view line : split(v6, '\n'))
        if (line.starts_with("Ip6OutForwDatagrams")) all.others += line;
    return all;
}

bool tracks_connections() {
    const std::string count = text_in_proc("sys/net/netfilter/nf_conntrack_count");
    return !count.empty() && !count.starts_with('0');
}

Result<void> add_sockets(const std::set<IpAddress>& addresses, std::uint32_t states,
                         std::vector<TcpConnection>& seen) {
    return for_each_tcp_socket(states, [&](const inet_diag_msg& socket, nlmsghdr&) {
        const TcpConnection connection = connection_of(socket);
        if (addresses.contains(connection.address) && connection.client != connection.address)
            seen.push_back(connection);
    });
}

Result<void> add_redirected(const std::set<IpAddress>& addresses,
                            std::vector<TcpConnection>& seen) {
    if (!tracks_connections()) return {};
    std::optional<InnerNetworks> inner;
    return for_each_redirected([&](const TcpConnection& connection, const IpAddress& to) {
        if (!addresses.contains(connection.address)) return;
        if (!inner) inner.emplace();
        if (inner->contains(to)) seen.push_back(connection);
    });
}

}  // namespace

// A health check of this host makes and takes one connection, and leaves none open. A proxy can
// look the same by chance, so such a change is only put off.
bool HostConnections::can_wait(const Counters& now) {
    constexpr unsigned kMostPutOff = 4;
    if (!counters_ || now.others != counters_->others ||
        now.made - counters_->made != now.taken - counters_->taken)
        return false;
    return now.made == counters_->made || put_off_++ < kMostPutOff;
}

std::optional<std::vector<TcpConnection>> HostConnections::look(
    const std::set<IpAddress>& addresses) {
    std::optional<Counters> counters =
        addresses.empty() ? std::nullopt : connection_counters(!addresses.rbegin()->is_v4());
    if (counters && addresses == addresses_ && can_wait(*counters)) return std::nullopt;
    counters_.reset();
    put_off_ = 0;
    trouble_.clear();
    std::vector<TcpConnection> seen;
    if (addresses.empty()) return seen;
    const Result<void> sockets = add_sockets(addresses, kClientMayWait, seen);
    const Result<void> all = sockets ? add_redirected(addresses, seen) : sockets;
    addresses_ = addresses;
    if (all)
        counters_ = std::move(counters);
    else
        trouble_ = "cannot read " + all.error().text;
    if (!sockets) return std::nullopt;
    return seen;
}

std::vector<TcpConnection> HostConnections::left_behind(const std::set<IpAddress>& addresses) {
    std::vector<TcpConnection> seen;
    // look() has reported any table that cannot be read.
    std::ignore = add_sockets(addresses, kClientMayWait | kUnfinished, seen);
    std::ignore = add_redirected(addresses, seen);
    return seen;
}

}  // namespace hb::connections
