#include "tools/hactl/wanted_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>

#include "common/config/data_spec.hpp"

namespace hb::hactl {

namespace {

constexpr unsigned kBitsOfIpv4 = 32;

// "eth0 has 10.0.0.1/24, eth1 has 10.1.0.1/24"
std::string networks_of(const HostFacts& host) {
    std::vector<std::string> all;
    for (const control::LocalInterface& one : host.interfaces)
        for (const control::LocalAddress& a : one.addresses)
            if (one.can_arp && !config::is_link_local(a.address))
                all.push_back(
                    fmt::format("{} has {}/{}", one.name, a.address.to_string(), a.prefix));
    return all.empty() ? "the host has no network" : fmt::format("{}", fmt::join(all, ", "));
}

// The first and the last address of an IPv4 network belong to no host.
bool is_edge_of(const control::LocalAddress& network, const IpAddress& address) {
    if (!address.is_v4() || network.prefix >= kBitsOfIpv4 - 1) return false;
    const std::uint32_t last = ~std::uint32_t{0} >> network.prefix;
    const std::uint32_t number = address.v4_host_order() & last;
    return number == 0 || number == last;
}

// The narrowest network of the interface that has the address. Null: none has.
const control::LocalAddress* network_with(const IpAddress& address,
                                          const control::LocalInterface& interface) {
    const control::LocalAddress* best = nullptr;
    for (const control::LocalAddress& own : interface.addresses)
        if (control::in_network(address, own) && (best == nullptr || own.prefix > best->prefix))
            best = &own;
    return best;
}

std::string no_interface(const config::AddressSpec& spec, const HostFacts& host) {
    if (!spec.interface.empty())
        return fmt::format(
            "{0} has no interface named {1}, so the address {2} cannot be added. Currently, {3}",
            host.name, spec.interface, spec.address.to_string(), networks_of(host));
    return fmt::format(
        "{0} is not in any network of {1} ({2}). Choose an address in one of these networks, or "
        "specify the prefix length and the interface: {0}/BITS/INTERFACE",
        spec.address.to_string(), host.name, networks_of(host));
}

}  // namespace

// A host that balances and serves has the address on lo as well, where it stays.
const control::LocalInterface* holder_of(const IpAddress& address, const HostFacts& host) {
    for (const control::LocalInterface& one : host.interfaces)
        for (const control::LocalAddress& own : one.addresses)
            if (own.address == address && one.name != "lo") return &one;
    return nullptr;
}

const control::LocalInterface* interface_for(const config::AddressSpec& spec,
                                             const HostFacts& host) {
    if (spec.interface.empty()) return control::network_of(host.interfaces, spec.address);
    return control::find_interface(host.interfaces, spec.interface);
}

std::vector<std::string> address_problems(const config::AddressSpec& spec, const HostFacts& host) {
    const std::string address = spec.address.to_string();
    if (const control::LocalInterface* holder = holder_of(spec.address, host))
        return {
            fmt::format("{} is {}'s own address (on {}), and the host would lose it in a failover. "
                        "Choose a free address for the service, or change the host's address first",
                        address, host.name, holder->name)};
    const control::LocalInterface* const interface = interface_for(spec, host);
    if (interface == nullptr) return {no_interface(spec, host)};
    if (interface->name == "lo")
        return {
            fmt::format("{} would be on the loopback interface, where clients cannot reach it. "
                        "Specify the interface that faces the clients. Currently, {}",
                        address, networks_of(host))};
    std::vector<std::string> problems;
    if (!interface->up)
        problems.push_back(
            fmt::format("interface {} on {} is down, so {} cannot be added: bring the interface up",
                        interface->name, host.name, address));
    const control::LocalAddress* const network = network_with(spec.address, *interface);
    if (network == nullptr) return problems;
    const std::string own = fmt::format("{} on {} has {}/{}", interface->name, host.name,
                                        network->address.to_string(), network->prefix);
    if (is_edge_of(*network, spec.address))
        problems.push_back(
            fmt::format("{} is the network address or the broadcast address of its subnet ({}): "
                        "choose a host address within the subnet",
                        address, own));
    // Who names the interface is taken to mean the mask as well.
    if (spec.interface.empty() && spec.prefix && *spec.prefix < network->prefix)
        problems.push_back(
            fmt::format("{0}/{1} has a shorter prefix than the existing subnet ({2}). Adding the "
                        "address would change the host's routes. Use {0}/{3} instead",
                        address, *spec.prefix, own, network->prefix));
    return problems;
}

std::vector<std::string> heartbeat_problems(const Wanted& wanted, const HostFacts& host) {
    const std::vector<control::LocalInterface> ways = heartbeat_ways(host.interfaces);
    std::vector<std::string> problems;
    for (const std::string& name : wanted.heartbeats)
        if (std::ranges::find(ways, name, &control::LocalInterface::name) == ways.end())
            problems.push_back(
                fmt::format("cannot use {} for heartbeats. With --heartbeat, specify an interface "
                            "on {} that is up and can reach other hosts over IPv4. Currently, {}",
                            name, host.name, networks_of(host)));
    return problems;
}

std::vector<std::string> not_configured(const Wanted& wanted, const config::Settings& settings) {
    std::vector<std::string> missing;
    const auto address = config::parse_address_spec(wanted.address);
    const auto is_meant = [&](const config::AddressSpec& there) {
        return address && there.address == address->address &&
               (!address->prefix || !there.prefix || there.prefix == address->prefix);
    };
    if (!wanted.address.empty() &&
        std::ranges::none_of(config::group_addresses(settings), is_meant))
        missing.push_back("--address " + wanted.address);
    for (const std::string& word : wanted.resources)
        if (std::ranges::none_of(settings.groups, [&](const config::Group& group) {
                return std::ranges::count(group.resources, word, &config::Resource::word) > 0;
            }))
            missing.push_back(word);
    const auto is_replicated = [&](const config::DataSpec& spec) {
        return (wanted.replicated + "::").starts_with(spec.name + "::");
    };
    if (!wanted.replicated.empty() &&
        std::ranges::none_of(config::data_specs(settings), is_replicated))
        missing.push_back("--replicated " + wanted.replicated);
    if (!wanted.witness.empty() &&
        (!settings.witness ||
         settings.witness->host != wanted.witness.substr(0, wanted.witness.find(','))))
        missing.push_back("--witness " + wanted.witness);
    if (!wanted.label.empty() &&
        std::ranges::count(settings.groups, wanted.label, &config::Group::label) == 0)
        missing.push_back("--name " + wanted.label);
    for (const std::string& name : wanted.heartbeats)
        if (std::ranges::count(settings.media, name, &config::Medium::interface) == 0)
            missing.push_back("--heartbeat " + name);
    return missing;
}

}  // namespace hb::hactl
