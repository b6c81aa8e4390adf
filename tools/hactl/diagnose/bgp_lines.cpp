#include "tools/hactl/diagnose/bgp_lines.hpp"

#include <fmt/format.h>

#include <set>

#include "common/base/text.hpp"
#include "common/model/routing.hpp"

namespace hb::hactl {
namespace {

int ip_version(const IpAddress& address) {
    return address.is_v4() ? 4 : 6;
}

std::set<int> ip_versions(const BgpWishes& wishes) {
    std::set<int> all;
    for (const auto* addresses : {&wishes.addresses, &wishes.neighbors})
        for (const IpAddress& address : *addresses)
            all.insert(ip_version(address));
    return all;
}

std::string frr_router(const BgpWishes& wishes) {
    const std::string own_as = wishes.own_as == 0 ? "YOUR-AS" : std::to_string(wishes.own_as);
    const std::string source = wishes.frr_version >= kFrrWithLocalRoutes
                                   ? fmt::format("table-direct {}", kRouteTable)
                                   : "kernel";
    std::string text = fmt::format("router bgp {}\n", own_as);
    // FRR would choose an address on lo, and a routed one moves.
    if (wishes.router_id) text += fmt::format(" bgp router-id {}\n", wishes.router_id->to_string());
    if (!wishes.neighbors.empty()) text += " no bgp default ipv4-unicast\n";
    for (const IpAddress& neighbor : wishes.neighbors) {
        text +=
            fmt::format(" neighbor {} remote-as {}\n", neighbor.to_string(), wishes.neighbor_as);
        if (wishes.bfd) text += fmt::format(" neighbor {} bfd\n", neighbor.to_string());
    }
    for (const int version : ip_versions(wishes)) {
        text += fmt::format(
            " address-family ipv{0} unicast\n"
            "  redistribute {1} route-map ha-suite{0}\n",
            version, source);
        for (const IpAddress& neighbor : wishes.neighbors)
            if (ip_version(neighbor) == version)
                text += fmt::format(
                    "  neighbor {0} activate\n"
                    "  neighbor {0} route-map ha-suite{1} out\n",
                    neighbor.to_string(), version);
        text += " exit-address-family\n";
    }
    return text + "exit";
}

}  // namespace

// A table of BIRD can have only one kernel protocol, and the master tables usually have theirs.
// The preference keeps a route that was learned from the last owner from hiding this node's own.
std::string bird_lines(const BgpWishes& wishes) {
    std::string text =
        "# Announce ha-suite's routed addresses, using the route metric as the BGP MED.\n";
    for (const int version : {4, 6}) {
        text += fmt::format(
            "ipv{0} table ha_suite{0};\n"
            "protocol kernel ha_suite_kernel{0} {{\n"
            "    kernel table {1};\n"
            "    learn;\n"
            "    ipv{0} {{ table ha_suite{0}; preference 250; import all; export none; }};\n"
            "}}\n",
            version, kRouteTable);
        // From the master table the route would usually be exported to the kernel again, where it
        // outlives a crash of BIRD. Sessions of our own therefore use our table.
        if (!wishes.neighbors.empty()) continue;
        text += fmt::format(
            "protocol pipe ha_suite_pipe{0} {{\n"
            "    table master{0};\n"
            "    peer table ha_suite{0};\n"
            "    import where krt_source = {1};\n"
            "    export none;\n"
            "}}\n",
            version, kRouteProtocol);
    }
    text += fmt::format(
        "function ha_suite_route() {{\n"
        "    if source != RTS_INHERIT || krt_source != {} then return false;\n"
        "    bgp_med = krt_metric;\n"
        "    return true;\n"
        "}}\n",
        kRouteProtocol);
    if (wishes.neighbors.empty())
        return text +
               "# Put these lines above your BGP protocols, and begin their export filters with:\n"
               "#   if ha_suite_route() then accept;\n"
               "# Begin the export filters of your kernel protocols with:\n"
               "#   if ha_suite_route() then reject;\n";
    if (wishes.bfd) text += "protocol bfd {}\n";
    for (std::size_t n = 0; n < wishes.neighbors.size(); ++n)
        text += fmt::format(
            "protocol bgp ha_suite_bgp{} {{\n"
            "    error wait time 1, 10;\n"  // by default a node would stay unfit for up to 5
                                            // minutes
            "    local as {};\n"
            "    neighbor {} as {};\n{}"
            "    ipv{} {{ table ha_suite{}; import none; export where ha_suite_route(); }};\n"
            "}}\n",
            n + 1, wishes.own_as, wishes.neighbors[n].to_string(), wishes.neighbor_as,
            wishes.bfd ? "    bfd on;\n" : "", ip_version(wishes.neighbors[n]),
            ip_version(wishes.neighbors[n]));
    return text;
}

std::string frr_lines(const BgpWishes& wishes) {
    std::string text = fmt::format(
        "! Announce ha-suite's routed addresses, using the route metric as the BGP MED.\n"
        "! These lines are for FRR {}. /etc/frr/daemons must have bgpd=yes{}.\n",
        wishes.frr_version, wishes.bfd ? " and bfdd=yes" : "");
    for (const int version : ip_versions(wishes)) {
        const char* const ip = version == 4 ? "ip" : "ipv6";
        for (const IpAddress& address : wishes.addresses)
            if (ip_version(address) == version)
                text +=
                    fmt::format("{} prefix-list ha-suite permit {}\n", ip, host_prefix(address));
        text += fmt::format(
            "route-map ha-suite{} permit 10\n"
            " match {} address prefix-list ha-suite\n"
            " set origin igp\n"  // as BIRD does: routers compare the origin before the MED
            "exit\n",
            version, ip);
    }
    const std::string router = frr_router(wishes);
    if (!wishes.neighbors.empty()) return text + router + "\n";
    text +=
        "! Add the following to your router. Its outbound policies must permit the prefix list\n"
        "! ha-suite, and must not set a metric.\n";
    for (const std::string_view line : split(router, '\n'))
        text += fmt::format("! {}\n", line);
    return text;
}

}  // namespace hb::hactl
