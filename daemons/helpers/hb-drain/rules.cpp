#include "daemons/helpers/hb-drain/rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

namespace hb::drain {
namespace {

constexpr unsigned kMostNewConnections = 500'000;  // the kernel takes about 100 bytes for each

constexpr const char* kCommonRules = R"(
add table netdev {table} {{ flags owner; }}
add set netdev {table} full {{ type inet_proto; flags dynamic; size 1; }}
add chain netdev {table} to_peer
add rule netdev {table} to_peer {redirect} fwd to "{interface}"
add chain netdev {table} arrival {{ type filter hook ingress device "{interface}" priority 100; }}
add rule netdev {table} arrival meta pkttype != host accept
)";

constexpr const char* kRulesOfFamily = R"(
add set netdev {table} new_{ip} {{ typeof {key}; flags dynamic; size {most}; }}
add chain netdev {table} sort_{ip}
)";

// A full set ends the forwarding in the kernel, so that no new connection goes to the old host.
// Nothing else that comes from the peer goes back to it, because no TTL would end that loop.
constexpr const char* kRulesOfNewHost = R"(
add rule netdev {table} sort_{ip} meta l4proto @full accept
add rule netdev {table} sort_{ip} {probe} goto to_peer
add rule netdev {table} sort_{ip} tcp flags & syn == syn add @new_{ip} {{ {key} }} accept
add rule netdev {table} sort_{ip} tcp flags & syn == syn add @full {{ meta l4proto }} accept
add rule netdev {table} sort_{ip} ether saddr {peer} accept
add rule netdev {table} sort_{ip} {key} != @new_{ip} goto to_peer
add rule netdev {table} sort_{ip} {too_big} {redirect} dup to "{interface}" ether daddr set {own}
add rule netdev {table} arrival {ip} daddr {addresses} goto sort_{ip}
add rule netdev {table} arrival {ip} saddr {addresses} {probe} goto to_peer
)";

// A peer that routes sends a SYN back if it does not have the address yet.
constexpr const char* kRulesOfOldHost = R"(
add rule netdev {table} sort_{ip} ether saddr {peer} {opens} drop
add rule netdev {table} sort_{ip} ether saddr {peer} accept
add rule netdev {table} sort_{ip} {opens} add @new_{ip} {{ {key} }} goto to_peer
add rule netdev {table} sort_{ip} {opens} add @full {{ meta l4proto }} drop
add rule netdev {table} sort_{ip} {key} @new_{ip} goto to_peer
add rule netdev {table} sort_{ip} meta l4proto udp goto to_peer
add rule netdev {table} arrival {ip} daddr {addresses} {probe} drop
add rule netdev {table} arrival {ip} saddr {addresses} {probe} drop
)";

// A probe for the IP stack comes back as a packet of a real client, to a port that the firewall
// opens for that client. It keeps its source port, and so disturbs no connection.
constexpr const char* kDisguise = R"(
add rule netdev {table} arrival {ip} daddr {address} ether saddr {peer} tcp sport {probe_port} \
    tcp dport {probe_port} tcp flags == ack {ip} saddr set {client} tcp dport set {port} accept
)";

// The address is local by then, so the reset goes to lo. nft does not take lo for Ethernet.
constexpr const char* kOwnChain = R"(
add chain netdev {table} own {{ type filter hook ingress device "lo" priority 100; }}
)";
constexpr const char* kOwnResets = R"(
add rule netdev {table} own {ip} daddr {addresses} {ip} saddr != {addresses} \
    tcp flags & rst == rst \
    @ll,0,48 set {peer_number} @ll,48,48 set {own_number} dup to "{interface}"
)";

constexpr const char* kHandOn = R"(
add rule netdev {table} arrival {ip} daddr {addresses} goto sort_{ip}
)";

// Even a request in the name of the address would pull the clients back. IPv6 needs no such rule,
// because it uses only the addresses of the interface itself.
constexpr const char* kSilenceInArp = R"(
add table arp {table} {{ flags owner; }}
add chain arp {table} out {{ type filter hook output priority 0; }}
add rule arp {table} out arp saddr ip {addresses} arp operation reply drop
add rule arp {table} out arp saddr ip {addresses} arp saddr ip set {host}
)";

std::vector<std::string> addresses_of_family(const Plan& plan, bool v4) {
    std::vector<std::string> all;
    for (const IpAddress& address : plan.addresses)
        if (address.is_v4() == v4) all.push_back(address.to_string());
    return all;
}

// A host without an address of its own asks from 0.0.0.0, which neighbours answer too.
IpAddress own_v4_address(const Plan& plan) {
    for (const LocalAddress& own : plan.interface.addresses)
        if (own.address.is_v4() && !plan.addresses.contains(own.address)) return own.address;
    return {};
}

std::string as_number(const MacAddress& mac) {
    return fmt::format("0x{:02x}", fmt::join(mac.bytes, ""));
}

std::string disguises(const Plan& plan) {
    std::string all;
    for (const auto& [address, sample] : plan.samples)
        all += fmt::format(
            fmt::runtime(kDisguise), fmt::arg("table", plan.table),
            fmt::arg("ip", address.is_v4() ? "ip" : "ip6"),
            fmt::arg("address", address.to_string()), fmt::arg("peer", plan.peer.to_string()),
            fmt::arg("probe_port", kProbePort), fmt::arg("client", sample.client.to_string()),
            fmt::arg("port", sample.port));
    return all;
}

std::string filled_in(const char* rules, const Plan& plan, bool v4) {
    const char* const ip = v4 ? "ip" : "ip6";
    return fmt::format(
        fmt::runtime(rules), fmt::arg("table", plan.table),
        fmt::arg("interface", plan.interface.name), fmt::arg("own", plan.interface.mac.to_string()),
        fmt::arg("peer", plan.peer.to_string()), fmt::arg("ip", ip),
        fmt::arg("peer_number", as_number(plan.peer)),
        fmt::arg("own_number", as_number(plan.interface.mac)),
        fmt::arg("most", kMostNewConnections), fmt::arg("host", own_v4_address(plan).to_string()),
        fmt::arg("addresses",
                 fmt::format("{{ {} }}", fmt::join(addresses_of_family(plan, v4), ", "))),
        fmt::arg("opens", "tcp flags & (syn | ack) == syn"),
        fmt::arg("redirect", fmt::format("ether saddr set {} ether daddr set {}",
                                         plan.interface.mac.to_string(), plan.peer.to_string())),
        fmt::arg("key", fmt::format("{0} saddr . tcp sport . {0} daddr . tcp dport", ip)),
        fmt::arg("probe", fmt::format("ether saddr {0} tcp sport {1} tcp dport {1}",
                                      plan.peer.to_string(), kProbePort)),
        fmt::arg("too_big",
                 v4 ? "icmp type destination-unreachable" : "icmpv6 type packet-too-big"));
}

std::string for_family(const char* rules, const Plan& plan, bool v4) {
    return addresses_of_family(plan, v4).empty() ? "" : filled_in(rules, plan, v4);
}

std::string for_both_families(const char* rules, const Plan& plan) {
    return for_family(rules, plan, /*v4=*/true) + for_family(rules, plan, /*v4=*/false);
}

}  // namespace

std::string first_rules(const Plan& plan) {
    return filled_in(kCommonRules, plan, /*v4=*/true) + for_both_families(kRulesOfFamily, plan) +
           disguises(plan) +
           for_both_families(plan.side == DrainSide::kNewHost ? kRulesOfNewHost : kRulesOfOldHost,
                             plan);
}

std::string rules_of_silence(const Plan& plan) {
    return for_family(kSilenceInArp, plan, /*v4=*/true);
}

std::string rules_to_hand_on(const Plan& plan) {
    return for_both_families(kHandOn, plan);
}

std::string rules_for_own_resets(const Plan& plan) {
    return filled_in(kOwnChain, plan, /*v4=*/true) + for_both_families(kOwnResets, plan);
}

// For `get element`, the library would first read the elements of all sets of the host.
std::string question_whether_full(const Plan& plan) {
    return fmt::format("list set netdev {} full", plan.table);
}

bool says_full(std::string_view answer) {
    return answer.contains("elements");
}

}  // namespace hb::drain
