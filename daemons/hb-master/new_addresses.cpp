#include "daemons/hb-master/new_addresses.hpp"

#include <fmt/format.h>
#include <net/if.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "common/config/address_spec.hpp"
#include "common/config/own_ucast.hpp"
#include "common/config/regroup.hpp"

namespace hb::master {

namespace {

// A new group can wait for its interface, but one that runs would lose its address.
void check_new_interfaces(const config::Settings& running, const config::Settings& fresh,
                          config::Diagnostics& to) {
    for (const config::Group& group : fresh.groups) {
        if (config::under_other_name(group, fresh, running) == nullptr) continue;
        for (const config::Resource& resource : group.resources)
            if (const auto spec = config::address_of(resource);
                spec && !spec->interface.empty() && ::if_nametoindex(spec->interface.c_str()) == 0)
                to.error(resource.position,
                         fmt::format(
                             "this host has no interface {}, which a new address in group {} needs",
                             spec->interface, group.label));
    }
}

std::set<IpAddress> floating_addresses(const config::Settings& settings) {
    std::set<IpAddress> all;
    for (const config::AddressSpec& spec : config::group_addresses(settings))
        all.insert(spec.address);
    return all;
}

// "eth0" for an address with the label "eth0:0".
std::string interface_of(const PlacedAddress& own) {
    return own.interface.substr(0, own.interface.find(':'));
}

// Returns the interface that would be left without an address of this family if the suite removed
// `spec`. Link-local addresses and those of groups do not count.
std::optional<std::string> interface_that_needs(const config::AddressSpec& spec,
                                                const std::set<PlacedAddress>& of_host,
                                                const std::set<IpAddress>& floating) {
    for (const PlacedAddress& own : of_host) {
        std::string interface = interface_of(own);
        if (own.address != spec.address || interface == "lo" ||
            (!spec.interface.empty() && spec.interface != interface))
            continue;
        const auto stays = [&](const PlacedAddress& other) {
            return interface_of(other) == interface &&
                   other.address.family == spec.address.family &&
                   !config::is_link_local(other.address) && !floating.contains(other.address);
        };
        if (std::ranges::none_of(of_host, stays)) return interface;
    }
    return std::nullopt;
}

// A reload may adopt a service address that an admin has added by hand. It must not take the
// address by which the host itself is reached, because the suite would remove that address.
void check_own_addresses(const config::Loaded& running, const config::Settings& fresh,
                         config::Diagnostics& to) {
    const std::set<IpAddress> before = floating_addresses(running.settings);
    const std::set<IpAddress> after = floating_addresses(fresh);
    if (std::ranges::includes(before, after)) return;
    const std::set<PlacedAddress> of_host = config::look_at_this_host().addresses;
    for (const config::Group& group : fresh.groups) {
        for (const config::Resource& resource : group.resources) {
            const auto spec = config::address_of(resource);
            if (!spec || before.contains(spec->address)) continue;
            if (const auto interface = interface_that_needs(*spec, of_host, after))
                to.error(resource.position,
                         fmt::format("{0} is {1}'s own address (on {2}), and {1} would lose it. "
                                     "Choose a free address for the group, or first remove this "
                                     "address from {2} by hand",
                                     spec->address.to_string(), running.own_node, *interface));
        }
    }
}

}  // namespace

void check_new_addresses(const config::Loaded& running, const config::Settings& fresh,
                         config::Diagnostics& to) {
    check_new_interfaces(running.settings, fresh, to);
    check_own_addresses(running, fresh, to);
}

}  // namespace hb::master
