#include "tools/hactl/first_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>

#include "common/config/address_spec.hpp"
#include "common/config/data_spec.hpp"

namespace hb::hactl {

namespace {

// Networks of this host alone.
constexpr std::array<std::string_view, 5> kInside = {"docker", "br-", "veth", "virbr", "lxc"};

// A third node brings quorum, for which deadtime has to be five times keepalive.
constexpr const char* kHaCf =
    "node {} {}\n"
    "bcast {}\n\n"
    "keepalive 200ms\n"
    "deadtime 1s\n"
    "warntime 500ms\n"
    "initdead 12s\n\n"
    "# If on, a group moves back when its preferred node (set in haresources) is up again.\n"
    "auto_failback {}\n\n"
    "# Uncomment to move the groups to the node that can reach more ping hosts:\n"
    "#ping ROUTER\n"
    "#respawn hacluster /usr/lib/heartbeat/ipfail\n";

std::string label_of(const Wanted& wanted) {
    if (!wanted.label.empty()) return wanted.label;
    if (!wanted.replicated.empty()) return "db";
    for (std::string_view resource : wanted.resources) {
        if (!resource.ends_with(".service")) continue;
        resource.remove_suffix(std::string_view(".service").size());
        const std::string_view name = resource.substr(0, resource.find('@'));
        if (!name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0)
            return std::string(name);
    }
    return {};
}

// Their netmasks may differ. Every interface has a link-local address, wherever it leads.
bool is_neighbour(const LocalAddress& one, const LocalAddress& other) {
    return !config::is_link_local(one.address) && in_network(other.address, one) &&
           in_network(one.address, other);
}

const LocalInterface* same_network(const LocalInterface& one,
                                   const std::vector<LocalInterface>& among) {
    for (const LocalAddress& address : one.addresses)
        for (const LocalInterface& other : among)
            for (const LocalAddress& there : other.addresses)
                if (is_neighbour(address, there)) return &other;
    return nullptr;
}

}  // namespace

std::vector<LocalInterface> heartbeat_ways(const std::vector<LocalInterface>& interfaces) {
    std::vector<LocalInterface> ways;
    for (const LocalInterface& one : interfaces) {
        const bool is_inside = std::ranges::any_of(
            kInside, [&](std::string_view begin) { return one.name.starts_with(begin); });
        const bool has_network = std::ranges::any_of(one.addresses, [](const LocalAddress& a) {
            return a.address.is_v4() && a.prefix < 32;
        });
        if (one.up && one.can_arp && !is_inside && has_network) ways.push_back(one);
    }
    return ways;
}

Result<FirstFiles> first_files(const Wanted& wanted, const HostFacts& here,
                               const HostFacts& there) {
    std::vector<std::string> ours, theirs;
    const std::vector<LocalInterface> ways = heartbeat_ways(there.interfaces);
    for (const LocalInterface& way : heartbeat_ways(here.interfaces)) {
        if (!wanted.heartbeats.empty() &&
            std::ranges::find(wanted.heartbeats, way.name) == wanted.heartbeats.end())
            continue;
        const LocalInterface* const other = same_network(way, ways);
        if (other == nullptr && !wanted.heartbeats.empty())
            return failure(
                fmt::format("'--heartbeat {0}' cannot be used, because {1} is not connected to the "
                            "same network as {0}",
                            way.name, there.name));
        if (other == nullptr) continue;
        ours.push_back(way.name);
        theirs.push_back(other->name);
    }
    if (ours.empty())
        return failure(fmt::format("{} and {} have no network in common for heartbeats", here.name,
                                   there.name));
    const std::string label = label_of(wanted);
    std::string resources;
    for (const std::string& resource : wanted.resources)
        resources += " " + resource;
    // The address comes when the database takes writes. A failback would end all its sessions.
    const bool has_data = !wanted.replicated.empty();
    const std::string data =
        has_data ? fmt::format(" {}::{}", config::kReplicatedType, wanted.replicated) : "";
    std::string witness = wanted.witness;
    std::ranges::replace(witness, ',', ' ');
    const auto ha_cf = [&](const std::vector<std::string>& links) {
        return fmt::format(kHeadOfHaCf, "init") +
               fmt::format(kHaCf, here.name, there.name, fmt::join(links, " "),
                           has_data ? "off" : "on") +
               (witness.empty() ? "" : fmt::format("\n{}\nwitness {}\n", kWitnessComment, witness));
    };
    return FirstFiles{
        .ha_cf = ha_cf(ours),
        .ha_cf_there = ha_cf(theirs),
        .haresources = kHeadOfHaresources + fmt::format("{}{}{} {}{}\n", here.name,
                                                        label.empty() ? "" : " " + label + " =",
                                                        data, wanted.address, resources)};
}

}  // namespace hb::hactl
