// The interfaces of this host as media and the address watch see them: what they speak from, and
// to which gateway. Made of the kernel's table, when that is complete.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/infiniband_port.hpp"
#include "common/base/ip_address.hpp"
#include "common/net/kernel_table.hpp"

namespace hb::comm {

struct InterfaceState {
    int index = 0;  // 0: there is no such interface now
    bool up = false;
    bool carrier = false;  // up, and the other end of the cable is there
    MacAddress mac;
    std::optional<InfinibandPort> infiniband;
    std::optional<IpAddress> address;     // first of IPv4; one of a group only if it has no other
    std::optional<IpAddress> broadcast;   // of that address
    std::optional<IpAddress> gateway;     // default route with the lowest metric through it
    std::optional<IpAddress> link_local;  // first of IPv6
    std::optional<IpAddress> gateway_v6;
    bool operator==(const InterfaceState&) const = default;
};

class InterfaceTable {
  public:
    void apply(const KernelUpdate& update) { kernel_.apply(update); }
    // Counts from the next refresh() on.
    void set_group_addresses(std::set<IpAddress> all) { group_addresses_ = std::move(all); }
    [[nodiscard]] bool synced() const { return kernel_.synced(); }
    // What was applied counts from now on, unless more is to come. The interfaces that changed by
    // it.
    std::vector<std::string> refresh();

    [[nodiscard]] std::set<std::string> names() const;
    [[nodiscard]] InterfaceState state(const std::string& name) const;
    // An address of this host there, from which other hosts there may be asked for `address`. IPv4:
    // one of its subnet; for others, routers with proxy ARP always answer.
    [[nodiscard]] std::optional<IpAddress> neighbour_of(const IpAddress& address,
                                                        const std::string& interface) const;
    // An address of this host there, to which a host with `address` can reply through a router too.
    [[nodiscard]] std::optional<IpAddress> source_for(const IpAddress& address,
                                                      const std::string& interface) const;
    [[nodiscard]] std::optional<std::string> name_of(int index) const;
    // Of any interface of this host: what it says is not said by another host.
    [[nodiscard]] bool is_own_mac(const MacAddress& mac) const;

  private:
    [[nodiscard]] std::optional<IpAddress> in_subnet_of(const IpAddress& address, int link) const;

    KernelTable kernel_;
    std::set<IpAddress> group_addresses_;
    std::map<std::string, InterfaceState> states_;
};

}  // namespace hb::comm
