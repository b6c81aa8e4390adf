#include "daemons/hb-comm/links/interface_table.hpp"

#include <linux/if_addr.h>

#include <algorithm>
#include <utility>

namespace hb::comm {
namespace {

// They come by their age. After a restart of the network those of groups are the older ones.
void add_address(const KernelAddress& own, const std::set<IpAddress>& of_groups,
                 InterfaceState& state) {
    if (own.address.is_v4()) {
        if (state.address &&
            (!of_groups.contains(*state.address) || of_groups.contains(own.address)))
            return;
        state.address = own.address;
        state.broadcast = own.broadcast ? own.broadcast : broadcast_of(own.address, own.prefix);
    } else if (!state.link_local && (own.flags & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) == 0) {
        state.link_local = own.address;
    }
}

// They come in the order of their metrics.
void add_route(const KernelRoute& route, InterfaceState& state) {
    auto& gateway = route.destination.is_v4() ? state.gateway : state.gateway_v6;
    if (!gateway) gateway = route.gateway;
}

}  // namespace

std::vector<std::string> InterfaceTable::refresh() {
    if (!synced()) return {};
    std::map<int, InterfaceState> by_index;
    kernel_.for_each_link([&](const KernelLink& link) {
        by_index[link.index] = {.index = link.index,
                                .up = link.up,
                                .carrier = link.up && link.carrier,
                                .mac = link.mac,
                                .infiniband = link.infiniband};
    });
    for (const KernelAddress* own : kernel_.addresses_by_age())
        if (const auto at = by_index.find(own->link); at != by_index.end())
            add_address(*own, group_addresses_, at->second);
    kernel_.for_each_route([&](const KernelRoute& route) {
        if (const auto at = by_index.find(route.link); at != by_index.end())
            add_route(route, at->second);
    });
    const auto before = std::exchange(states_, {});
    for (const auto& [index, state] : by_index)
        states_[kernel_.link(index)->name] = state;

    std::vector<std::string> changed;
    for (const auto& [name, state] : states_)
        if (const auto old = before.find(name); old == before.end() || old->second != state)
            changed.push_back(name);
    for (const auto& [name, state] : before)
        if (!states_.contains(name)) changed.push_back(name);
    return changed;
}

std::set<std::string> InterfaceTable::names() const {
    std::set<std::string> names;
    for (const auto& [name, state] : states_)
        names.insert(name);
    return names;
}

InterfaceState InterfaceTable::state(const std::string& name) const {
    const auto found = states_.find(name);
    return found == states_.end() ? InterfaceState{} : found->second;
}

std::optional<IpAddress> InterfaceTable::neighbour_of(const IpAddress& address,
                                                      const std::string& interface) const {
    const InterfaceState there = state(interface);
    return address.is_v4() ? in_subnet_of(address, there.index) : there.link_local;
}

std::optional<IpAddress> InterfaceTable::source_for(const IpAddress& address,
                                                    const std::string& interface) const {
    const InterfaceState there = state(interface);
    if (const auto own = in_subnet_of(address, there.index)) return own;
    return address.is_v4() ? there.address : there.link_local;
}

std::optional<IpAddress> InterfaceTable::in_subnet_of(const IpAddress& address, int link) const {
    for (const KernelAddress* own : kernel_.addresses_by_age())
        if (own->link == link && own->prefix != 0 && own->address != address &&
            same_subnet(own->address, address, own->prefix))
            return own->address;
    return std::nullopt;
}

std::optional<std::string> InterfaceTable::name_of(int index) const {
    const KernelLink* const link = kernel_.link(index);
    if (link == nullptr) return std::nullopt;
    return link->name;
}

bool InterfaceTable::is_own_mac(const MacAddress& mac) const {
    return std::ranges::any_of(states_, [&](const auto& entry) { return entry.second.mac == mac; });
}

}  // namespace hb::comm
