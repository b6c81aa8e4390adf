#include "tools/hactl/change/first_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <string_view>

#include "common/config/address_spec.hpp"
#include "common/config/data_spec.hpp"
#include "tools/hactl/change/pauses.hpp"
#include "tools/hactl/host/drain_advice.hpp"
#include "tools/hactl/host/web_advice.hpp"

namespace hb::hactl {

namespace {

constexpr const char* kHaCf =
    "node {} {}\n"
    "{}\n"
    "{}"
    "initdead 12s\n\n"
    "# If on, a group moves back when its preferred node (set in haresources) is up again.\n"
    "auto_failback off\n\n"
    "# Uncomment to move the groups to the node that can reach more ping hosts:\n"
    "#ping ROUTER\n"
    "#respawn hacluster /usr/lib/heartbeat/ipfail\n";

std::string label_of(const Wanted& wanted) {
    if (!wanted.label.empty()) return wanted.label;
    if (!wanted.replicated.empty()) return "db";
    std::vector<std::string> words = wanted.on_both;
    words.append_range(wanted.resources);
    for (std::string_view resource : words) {
        if (resource.starts_with("Compose::") || resource.starts_with("Container::")) {
            resource.remove_prefix(resource.find(':') + 2);
            resource = resource.substr(0, resource.find(':'));
            if (resource.ends_with(".yml") || resource.ends_with(".yaml") ||
                resource.ends_with('/'))
                resource = resource.substr(0, resource.rfind('/'));
            resource.remove_prefix(resource.rfind('/') + 1);
        } else if (resource.ends_with(".service")) {
            resource.remove_suffix(std::string_view(".service").size());
        } else {
            continue;
        }
        const std::string_view name = resource.substr(0, resource.find('@'));
        if (!name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0)
            return std::string(name);
    }
    return {};
}

std::vector<std::string> resource_words(const Wanted& wanted) {
    std::vector<std::string> words = wanted.resources;
    const auto spec = config::parse_address_spec(wanted.address);
    words.insert(words.begin() + static_cast<std::ptrdiff_t>(wanted.before_address),
                 (spec && !spec->address.is_v4() ? "IPv6addr::" : "") + wanted.address);
    // The address comes when the database takes writes.
    if (!wanted.replicated.empty())
        words.insert(words.begin(),
                     fmt::format("{}::{}", config::kReplicatedType, wanted.replicated));
    return words;
}

// A third node brings quorum, for which deadtime has to be five times keepalive.
constexpr int kHeartbeatsInDeadtime = 5;

std::string first_timers(const Wanted& wanted) {
    const Duration deadtime = first_deadtime(wanted);
    const char* const why =
        wanted.is_virtual ? "# A snapshot or a migration can pause a virtual machine for seconds.\n"
                          : "";
    return fmt::format("keepalive {}\n{}deadtime {}\nwarntime {}\n",
                       to_string(deadtime / kHeartbeatsInDeadtime), why, to_string(deadtime),
                       to_string(deadtime / 2));
}

struct LinkEnd {
    std::string interface;
    IpAddress address;
};
struct SharedNetwork {
    LinkEnd here;
    LinkEnd there;
};

// Their netmasks may differ.
std::optional<SharedNetwork> same_network(const LocalInterface& one,
                                          const std::vector<LocalInterface>& among) {
    for (const LocalAddress& ours : one.addresses)
        for (const LocalInterface& other : among)
            for (const LocalAddress& theirs : other.addresses)
                if (ours.address.is_v4() && !config::is_link_local(ours.address) &&
                    in_network(theirs.address, ours) && in_network(ours.address, theirs))
                    return SharedNetwork{{one.name, ours.address}, {other.name, theirs.address}};
    return std::nullopt;
}

// An address that both hosts have, such as that of a container bridge, leads to neither.
std::vector<LocalInterface> ways_towards(const HostFacts& host, const HostFacts& other,
                                         FirstLinks links) {
    std::vector<LocalInterface> ways = heartbeat_ways(host.interfaces);
    if (links == FirstLinks::kGuessed) return ways;
    for (LocalInterface& way : ways)
        for (const LocalInterface& theirs : other.interfaces)
            std::erase_if(way.addresses, [&](const LocalAddress& own) {
                return std::ranges::contains(theirs.addresses, own.address, &LocalAddress::address);
            });
    return ways;
}

Result<std::vector<SharedNetwork>> shared_networks(const Wanted& wanted, const HostFacts& here,
                                                   const HostFacts& there, FirstLinks links) {
    std::vector<LocalInterface> ours = ways_towards(here, there, links);
    std::vector<LocalInterface> theirs = ways_towards(there, here, links);
    const bool is_chosen = !wanted.heartbeats.empty();
    if (!is_chosen && links == FirstLinks::kGuessed &&
        !std::ranges::all_of(ours, seems_inside_host))
        std::erase_if(ours, seems_inside_host);
    std::vector<SharedNetwork> all;
    for (const LocalInterface& way : ours) {
        if (is_chosen && !std::ranges::contains(wanted.heartbeats, way.name)) continue;
        const std::optional<SharedNetwork> network = same_network(way, theirs);
        if (!network && is_chosen)
            return failure(
                fmt::format("'--heartbeat {0}' cannot be used, because {1} is not connected to the "
                            "same network as {0}",
                            way.name, there.name));
        if (!network) continue;
        all.push_back(*network);
        // Both hosts must come to the same number of links.
        std::erase_if(theirs, [&](const LocalInterface& one) {
            return one.name == all.back().there.interface;
        });
    }
    if (ours.empty())
        return failure(fmt::format(
            "{} has no IPv4 network for heartbeats. With IPv6 alone, write ha.cf yourself, with "
            "'ucast6' lines",
            here.name));
    if (all.empty())
        return failure(fmt::format("{} and {} have no network in common for heartbeats", here.name,
                                   there.name));
    return all;
}

}  // namespace

// With only an address, the least whole seconds that tolerate a pause of 2 s.
Duration first_deadtime(const Wanted& wanted) {
    if (!wanted.is_virtual) return 1s;
    if (!wanted.moves_only_address()) return kVirtualDeadtime;
    return wanted.witness.empty() ? 3s : 4s;
}

std::string deadtime_advice(const Wanted& wanted) {
    const Duration deadtime = first_deadtime(wanted);
    return fmt::format(
        "A failover begins after {} ('deadtime' in ha.cf), and a host may pause for {} without "
        "one. {}\n",
        to_string(deadtime),
        rounded(
            tolerated_pause(deadtime, deadtime / kHeartbeatsInDeadtime, !wanted.witness.empty())),
        wanted.is_virtual ? "Raise the three times there if snapshots pause this virtual machine "
                            "for longer, and lower them if nothing pauses it."
                          : "Raise the three times there if the hosts or their network can pause "
                            "for longer.");
}

std::string group_line(const Wanted& wanted, const std::string& preferred) {
    const std::string label = label_of(wanted);
    return fmt::format("{}{} {}\n", preferred, label.empty() ? "" : " " + label + " =",
                       fmt::join(resource_words(wanted), " "));
}

std::string group_word(const Wanted& wanted) {
    const std::string label = label_of(wanted);
    return label.empty() ? resource_words(wanted).front() : label;
}

std::string service_lines(const Wanted& wanted, const std::string& group) {
    return health_lines(wanted, group) +
           (wanted.moves_only_address() ? drain_lines(wanted.on_both) : "");
}

std::string ucast_line(const std::string& interface, const IpAddress& address,
                       const std::string& node) {
    return fmt::format("ucast{} {} {}  # {}\n", address.is_v4() ? "" : "6", interface,
                       address.to_string(), node);
}

bool seems_inside_host(const LocalInterface& interface) {
    constexpr std::array kInside = {"docker", "podman", "cni", "veth", "virbr", "lxcbr", "lxdbr"};
    constexpr std::size_t kDockerBridgeBytes = 15;  // "br-" and the network's id
    const std::string& name = interface.name;
    return std::ranges::any_of(kInside,
                               [&](const char* begin) { return name.starts_with(begin); }) ||
           (name.starts_with("br-") && name.size() == kDockerBridgeBytes &&
            name.find_first_not_of("0123456789abcdef", 3) == std::string::npos);
}

std::vector<LocalInterface> heartbeat_ways(const std::vector<LocalInterface>& interfaces) {
    std::vector<LocalInterface> ways;
    for (const LocalInterface& one : interfaces) {
        const bool has_network = std::ranges::any_of(one.addresses, [](const LocalAddress& a) {
            return a.address.is_v4() && a.prefix < 32;
        });
        if (one.up && one.can_arp && has_network) ways.push_back(one);
    }
    return ways;
}

Result<FirstFiles> first_files(const Wanted& wanted, const HostFacts& here, const HostFacts& there,
                               FirstLinks links) {
    const auto networks = shared_networks(wanted, here, there, links);
    if (!networks) return std::unexpected(networks.error());
    std::string witness = wanted.witness;
    std::ranges::replace(witness, ',', ' ');
    const auto ha_cf = [&](LinkEnd SharedNetwork::* end) {
        std::string unicast;
        std::string broadcast = "bcast";
        for (const SharedNetwork& network : *networks) {
            const std::string& interface = (network.*end).interface;
            unicast += ucast_line(interface, network.here.address, here.name);
            unicast += ucast_line(interface, network.there.address, there.name);
            broadcast += " " + interface;
        }
        return fmt::format(kHeadOfHaCf, "init") +
               fmt::format(kHaCf, here.name, there.name,
                           links == FirstLinks::kUnicast ? unicast : broadcast + "\n",
                           first_timers(wanted)) +
               "\n" + kNoLabelLines +
               (witness.empty() ? ""
                                : fmt::format("\n{}\nwitness {}\n", kWitnessComment, witness)) +
               service_lines(wanted, group_word(wanted));
    };
    return FirstFiles{.ha_cf = ha_cf(&SharedNetwork::here),
                      .ha_cf_there = ha_cf(&SharedNetwork::there),
                      .haresources = kHeadOfHaresources + group_line(wanted, here.name)};
}

}  // namespace hb::hactl
