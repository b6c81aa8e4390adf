#include "common/config/checks/check_addresses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace hb::config {

namespace {

constexpr unsigned kBitsOfIpv4 = 32;

// The first and the last address of an IPv4 network belong to no host.
bool is_edge_of(const LocalAddress& network, const IpAddress& address) {
    if (!address.is_v4() || network.prefix >= kBitsOfIpv4 - 1) return false;
    const std::uint32_t last = ~std::uint32_t{0} >> network.prefix;
    const std::uint32_t number = address.v4_host_order() & last;
    return number == 0 || number == last;
}

// The narrowest network of the interface that has the address. Null: none has.
const LocalAddress* network_with(const IpAddress& address, const LocalInterface& interface) {
    const LocalAddress* best = nullptr;
    for (const LocalAddress& own : interface.addresses)
        if (in_network(address, own) && (best == nullptr || own.prefix > best->prefix)) best = &own;
    return best;
}

std::string no_interface(const AddressSpec& spec, const HostFacts& host) {
    if (!spec.interface.empty())
        return fmt::format(
            "{0} has no interface named {1}, so the address {2} cannot be added. Currently, {3}",
            host.name, spec.interface, spec.address.to_string(), networks_of(host));
    return fmt::format(
        "{0} is not in any network of {1} ({2}). Choose an address in one of these networks, or "
        "specify the prefix length and the interface: {0}/BITS/INTERFACE",
        spec.address.to_string(), host.name, networks_of(host));
}

// Link-local addresses and those of groups do not lead to the host.
bool leads_to_host(const AddressSpec& spec, const LocalInterface& holder, const HostFacts& host,
                   const std::set<IpAddress>& floating) {
    if (!spec.interface.empty() && interface_for(spec, host) != &holder) return false;
    for (const LocalAddress& other : holder.addresses) {
        if (other.address == spec.address) {
            // A label such as eth0:0 shows that IPaddr has added the address, perhaps for
            // Heartbeat.
            if (other.label.contains(':')) return false;
            if (other.address.is_v4()) break;  // the kernel lists the oldest first, except in IPv6
        } else if (other.address.family == spec.address.family && !is_link_local(other.address) &&
                   !floating.contains(other.address)) {
            return false;
        }
    }
    return true;
}

}  // namespace

std::string networks_of(const HostFacts& host) {
    std::vector<std::string> all;
    for (const LocalInterface& one : host.interfaces)
        for (const LocalAddress& a : one.addresses)
            if (one.can_arp && !is_link_local(a.address))
                all.push_back(
                    fmt::format("{} has {}/{}", one.name, a.address.to_string(), a.prefix));
    return all.empty() ? "the host has no network" : fmt::format("{}", fmt::join(all, ", "));
}

// A host that balances and serves has the address on lo as well, where it stays.
const LocalInterface* holder_of(const IpAddress& address, const HostFacts& host) {
    for (const LocalInterface& one : host.interfaces)
        for (const LocalAddress& own : one.addresses)
            if (own.address == address && one.name != "lo") return &one;
    return nullptr;
}

const LocalInterface* interface_for(const AddressSpec& spec, const HostFacts& host) {
    if (spec.interface.empty()) return network_of(host.interfaces, spec.address);
    return find_interface(host.interfaces, spec.interface);
}

std::vector<AddressProblem> address_problems(const AddressSpec& spec, const HostFacts& host,
                                             const std::set<IpAddress>& floating) {
    using enum AddressProblem::Kind;
    const std::string address = spec.address.to_string();
    if (const LocalInterface* holder = holder_of(spec.address, host))
        return {
            {fmt::format("{0} is {1}'s own address (on {2}), and {1} would lose it. Choose a free "
                         "address for the group, or first remove this address from {2} by hand",
                         address, host.name, holder->name),
             leads_to_host(spec, *holder, host, floating) ? kReachesHost : kDoubtful}};
    const LocalInterface* const interface = interface_for(spec, host);
    if (interface == nullptr) return {{no_interface(spec, host)}};
    if (interface->name == "lo")
        return {
            {fmt::format("{} would be on the loopback interface, where clients cannot reach it. "
                         "Specify the interface that faces the clients. Currently, {}",
                         address, networks_of(host))}};
    std::vector<AddressProblem> problems;
    if (!interface->up)
        problems.push_back({fmt::format(
            "interface {} on {} is down, so {} cannot be added: bring the interface up",
            interface->name, host.name, address)});
    const LocalAddress* const network = network_with(spec.address, *interface);
    if (network == nullptr) return problems;
    const std::string own = fmt::format("{} on {} has {}/{}", interface->name, host.name,
                                        network->address.to_string(), network->prefix);
    if (is_edge_of(*network, spec.address))
        problems.push_back(
            {fmt::format("{} is the network address or the broadcast address of its subnet ({}): "
                         "choose a host address within the subnet",
                         address, own),
             spec.prefix.value_or(network->prefix) == network->prefix ? kUnusable : kDoubtful});
    // Who names the interface is taken to mean the mask as well.
    if (spec.interface.empty() && spec.prefix && *spec.prefix < network->prefix)
        problems.push_back(
            {fmt::format("{0}/{1} has a shorter prefix than the existing subnet ({2}). Adding the "
                         "address would change the host's routes. Use {0}/{3} instead",
                         address, *spec.prefix, own, network->prefix)});
    return problems;
}

}  // namespace hb::config
