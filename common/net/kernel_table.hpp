// KernelTable: what the kernel last told us of its links, addresses and routes, IPv4 and IPv6.
// Plain values; KernelWatch fills it, everything else reads it.
//
// A dump refreshes what it names and, when it ends, drops what it did not name. Some things the
// kernel does without saying so are imitated: routes go with their link (also when it is only set
// down) and with the address that they prefer as a source.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "common/base/infiniband_port.hpp"
#include "common/base/ip_address.hpp"

namespace hb {

struct KernelLink {
    int index = 0;
    std::string name;
    MacAddress mac;
    std::optional<InfinibandPort> infiniband;
    bool up = false;       // IFF_UP
    bool carrier = false;  // IFF_LOWER_UP
    bool can_arp = true;   // Ethernet-like or InfiniBand, without IFF_NOARP
    std::vector<std::string> alternative_names;
    bool operator==(const KernelLink&) const = default;
};

struct KernelAddress {
    IpAddress address;
    unsigned prefix = 32;
    int link = 0;
    std::optional<IpAddress> broadcast;
    std::string label;        // as the kernel has it: the name of the link when none was given
    bool secondary = false;   // IPv4: goes with its subnet's primary
    std::uint32_t flags = 0;  // IFA_F_* as seen; kept so that it can be put back as it was
    std::optional<std::uint32_t> valid;  // seconds; none: for ever
    std::optional<std::uint32_t> preferred;
    int scope = 0;                   // RT_SCOPE_*; one for all of an IPv4 subnet
    std::optional<IpAddress> peer;   // of a point-to-point address
    std::uint32_t route_metric = 0;  // of its subnet's route
    bool operator==(const KernelAddress&) const = default;

    // What the kernel distinguishes addresses by; ordered so that a subnet is a range.
    // IPv4 allows the same address twice with different peers.
    using Key = std::tuple<IpAddress, int, unsigned, IpAddress>;
    [[nodiscard]] Key key() const {
        return {address, link, prefix, address.is_v4() ? peer.value_or(address) : address};
    }
};

// A unicast route of the main table, one per next hop.
struct KernelRoute {
    IpAddress destination;
    unsigned prefix = 0;
    std::uint8_t tos = 0;
    std::uint32_t metric = 0;
    int link = 0;
    std::optional<IpAddress> gateway;
    std::optional<IpAddress> source;
    auto operator<=>(const KernelRoute&) const = default;

    // What the kernel replaces a route by.
    using Key = std::tuple<IpAddress, unsigned, std::uint8_t, std::uint32_t>;
    [[nodiscard]] Key key() const { return {destination, prefix, tos, metric}; }
};

enum class KernelKind : std::uint8_t { kLinks, kAddresses, kRoutes };

// ---- what KernelWatch reports

struct LinkSeen {
    KernelLink link;
};
struct LinkGone {
    int index = 0;
};
struct AddressSeen {
    KernelAddress address;
};
struct AddressGone {
    KernelAddress address;
};
struct RouteSeen {
    KernelRoute route;
    bool replaces = false;  // all of the same destination, tos and metric
};
struct RouteGone {
    KernelRoute route;
};
struct DumpBegan {
    KernelKind kind{};
};
struct DumpEnded {
    KernelKind kind{};
};
// Messages were lost; everything is being dumped again.
struct KernelOverrun {};

using KernelUpdate = std::variant<LinkSeen, LinkGone, AddressSeen, AddressGone, RouteSeen,
                                  RouteGone, DumpBegan, DumpEnded, KernelOverrun>;

[[nodiscard]] std::uint32_t netmask_v4(unsigned prefix);  // host order
// False for addresses of two families.
[[nodiscard]] bool same_subnet(const IpAddress& a, const IpAddress& b, unsigned prefix);
// The highest address of the subnet; none for /31, /32 and IPv6.
[[nodiscard]] std::optional<IpAddress> broadcast_of(const IpAddress& address, unsigned prefix);

class KernelTable {
  public:
    // Takes an update in. Returns the addresses that are there no more by it.
    std::vector<KernelAddress> apply(const KernelUpdate& update);

    // All three kinds were dumped to the end, and nothing was lost since.
    [[nodiscard]] bool synced() const;
    // Grows with every change.
    [[nodiscard]] std::uint64_t version() const { return version_; }
    // Grows with every change of a link, and when nothing is known of them any more.
    [[nodiscard]] std::uint64_t links_version() const { return links_version_; }

    [[nodiscard]] const KernelLink* link(int index) const;
    [[nodiscard]] const KernelLink* link(const std::string& name) const;
    // Every place of this address, on whatever link and with whatever prefix.
    [[nodiscard]] std::vector<KernelAddress> find(const IpAddress& address) const;
    [[nodiscard]] const KernelAddress* find(const KernelAddress::Key& key) const;
    // Of the IPv4 addresses that this one would be a secondary of.
    [[nodiscard]] int scope_of_subnet(const KernelAddress& newcomer) const;
    // The addresses that the kernel ties together with this one: a primary and its secondaries.
    // IPv6 has none.
    [[nodiscard]] std::vector<KernelAddress> subnet_of(const KernelAddress& member) const;
    // Of the best default route of that address's family through the link.
    [[nodiscard]] std::optional<IpAddress> gateway_for(const IpAddress& address, int link) const;
    // Does a route prefer this address as its source?
    [[nodiscard]] bool is_source(const IpAddress& address) const;
    // Grows when a route that did is gone, or prefers another.
    [[nodiscard]] std::uint64_t losses_of_source(const IpAddress& address) const;
    // Labels of all addresses on one link.
    [[nodiscard]] std::vector<std::string> labels_on(int link) const;
    // Of all links, in the order in which the kernel named them first.
    [[nodiscard]] std::vector<const KernelAddress*> addresses_by_age() const;
    // f(const KernelLink&)
    template <typename F>
    void for_each_link(F&& f) const {
        for (const auto& [index, aged] : links_)
            f(aged.value);
    }
    // f(const KernelRoute&), in the order of destinations.
    template <typename F>
    void for_each_route(F&& f) const {
        for (const auto& [route, seen] : routes_)
            f(route);
    }

  private:
    // `seen`: number of the dump of its kind that was the newest then.
    template <typename T>
    struct Aged {
        T value;
        std::uint64_t seen = 0;
        std::uint64_t since = 0;  // version() when it came
    };
    struct Dump {
        std::uint64_t number = 0;
        bool complete = false;
    };

    // f(const KernelAddress&) for each of subnet_of(member), until one answers false.
    template <typename F>
    void in_subnet_of(const KernelAddress& member, F&& f) const;
    void take(const LinkSeen& seen, std::vector<KernelAddress>& gone);
    void take(const LinkGone& gone_link, std::vector<KernelAddress>& gone);
    void take(const AddressSeen& seen, std::vector<KernelAddress>& gone);
    void take(const AddressGone& gone_address, std::vector<KernelAddress>& gone);
    void take(const RouteSeen& seen, std::vector<KernelAddress>& gone);
    void take(const RouteGone& gone_route, std::vector<KernelAddress>& gone);
    void take(const DumpBegan& began, std::vector<KernelAddress>& gone);
    void take(const DumpEnded& ended, std::vector<KernelAddress>& gone);
    void take(const KernelOverrun& overrun, std::vector<KernelAddress>& gone);
    void drop_routes_of_link(int index);
    void drop_source(const IpAddress& source);
    void lost(const KernelRoute& route);
    Dump& dump(KernelKind kind) { return dumps_[static_cast<std::size_t>(kind)]; }

    std::map<int, Aged<KernelLink>> links_;
    std::map<KernelAddress::Key, Aged<KernelAddress>> addresses_;
    std::map<KernelRoute, std::uint64_t> routes_;  // and when they were seen, as in Aged
    std::map<IpAddress, std::uint64_t> losses_;    // by source
    Dump dumps_[3];
    std::uint64_t version_ = 0;
    std::uint64_t links_version_ = 0;
};

}  // namespace hb
