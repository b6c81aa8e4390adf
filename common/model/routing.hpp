// Routed addresses as values: the metric of their routes, and the state of a node's routing daemon
// (docs/internals/protocol.md, R1 to R4).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/text.hpp"
#include "common/base/time.hpp"

namespace hb {

// The kernel table that BIRD and FRR 10 read, and the protocol number that marks the suite's
// routes.
inline constexpr std::uint8_t kRouteTable = 94;
inline constexpr std::uint8_t kRouteProtocol = 94;

// From this version on, FRR prefers its own "local" route for each address to the suite's route in
// the main table, and can read kRouteTable instead.
inline constexpr unsigned kFrrWithLocalRoutes = 10;

// FRR takes the upper 8 bits of a kernel metric for the administrative distance.
inline constexpr std::uint32_t kWorstMetric = (1U << 24) - 1;

// A higher serial gives a lower, and so a better, metric. After 1 comes kWorstMetric again.
[[nodiscard]] constexpr std::uint32_t metric_of(std::uint64_t serial) {
    return kWorstMetric - static_cast<std::uint32_t>(serial % kWorstMetric);
}

[[nodiscard]] inline std::string host_prefix(const IpAddress& address) {
    return address.to_string() + (address.is_v4() ? "/32" : "/128");
}

// hb-bgp asks the routing daemon this often, and sends each BgpState to hb-resource.
inline constexpr Duration kBetweenBgpQuestions = 200ms;

inline constexpr const char* kEstablished = "Established";  // a state of RFC 4271

struct BgpSession {
    std::string neighbor;  // its address, or an interface for FRR's unnumbered sessions
    std::string state;     // in the daemon's words
    bool ipv4 = false;     // the session is established, and can carry our routes of this family
    bool ipv6 = false;
    [[nodiscard]] bool carries(const IpAddress& address) const {
        return address.is_v4() ? ipv4 : ipv6;
    }
    HB_FIELDS(BgpSession, HB_F(neighbor), HB_F(state), HB_F(ipv4), HB_F(ipv6))
};

// A routed address that the daemon announces to at least one neighbour.
struct BgpRoute {
    IpAddress address;
    std::uint32_t med = 0;  // 0 if it has none, which routers take for the best
    HB_FIELDS(BgpRoute, HB_F(address), HB_F(med))
};

struct BgpState {
    std::string daemon = {};   // "BIRD" or "FRR"; empty if none answers
    std::string trouble = {};  // why none answers, or why it cannot export the routes
    std::vector<BgpSession> sessions = {};
    std::vector<BgpRoute> routes = {};

    [[nodiscard]] bool can_announce(const IpAddress& address) const {
        return std::ranges::any_of(sessions, [&](const auto& one) { return one.carries(address); });
    }
    // Returns null unless the address is announced.
    [[nodiscard]] const BgpRoute* route_of(const IpAddress& address) const {
        const auto found = std::ranges::find(routes, address, &BgpRoute::address);
        return found == routes.end() ? nullptr : &*found;
    }
    HB_FIELDS(BgpState, HB_F(daemon), HB_F(trouble), HB_F(sessions, Most{limits::kBgpSessions}),
              HB_F(routes, Most{limits::kRoutedAddresses}))
};

// A node reports this while its haresources has a routed address.
struct RoutingReport {
    std::uint64_t serial = 0;          // the highest that it knows
    std::uint64_t used = 0;            // by its own last start, for its next hb-resource
    std::optional<BgpState> bgp = {};  // none until the daemon has been asked
    HB_FIELDS(RoutingReport, HB_F(serial), HB_F(used), HB_F(bgp))
};

// Returns the first number of the version that follows `title` in some output of FRR.
[[nodiscard]] inline std::optional<unsigned> frr_version_after(std::string_view title,
                                                               std::string_view text) {
    const std::size_t at = text.find(title);
    if (at == text.npos) return std::nullopt;
    text.remove_prefix(at + title.size());
    return whole_number<unsigned>(take_until(text, '.'));
}

}  // namespace hb
