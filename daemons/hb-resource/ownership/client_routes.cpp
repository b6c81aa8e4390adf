#include "daemons/hb-resource/ownership/client_routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hb::resource {
namespace {

// The news of a route comes a moment after the answer of the script that has added it.
constexpr Duration kRouteNewsLag = 1s;

}  // namespace

void ClientRoutes::remember(std::uint32_t families) {
    if (std::exchange(had_, families) != families) outbox_.after_publish(RememberRoutes{families});
}

void ClientRoutes::routes_are(const DefaultRoutes& routes, MonoTime now) {
    const std::uint32_t gone = had_ & present_ & ~routes.present;
    const std::uint32_t appeared = routes.present & ~std::exchange(present_, routes.present);
    // A route that comes with a group is the group's own, as on a pair of routers.
    const bool is_of_group = is_changing_ || now < changing_until_;
    remember(had_ | routes.remembered | (is_of_group ? 0 : appeared));
    // A DHCP client or a network manager removes the route for a moment now and then.
    if (gone != 0) counts_at_ = now + TestPace(known_.s.config.sick_timeout).lasting;
}

void ClientRoutes::judge(MonoTime now) {
    if (is_changing_) changing_until_ = now + kRouteNewsLag;
    is_changing_ = std::ranges::any_of(known_.groups, [](const auto& g) {
        return g.second.state() == GroupState::kStarting ||
               g.second.state() == GroupState::kStopping;
    });

    // A node that never had the route is no better off than the one that has lost it.
    std::uint32_t needed = had_;
    for (const auto& [id, peer] : known_.peers)
        if (peer.report && known_.in_view(id)) needed |= peer.report->lost_routes;
    const std::uint32_t before = lacking_;
    lacking_ = needed & ~present_ & (now >= counts_at_ ? ~0U : before);
    if (const std::uint32_t fresh = lacking_ & ~before & had_; fresh != 0)
        outbox_.say(Level::kWarn, "route-lost",
                    fmt::format("this host has lost its default route for {}",
                                fresh == 1   ? "IPv4"
                                : fresh == 2 ? "IPv6"
                                             : "IPv4 and IPv6"));
}

bool ClientRoutes::forget(bool dry_run) {
    const bool has_lost = lost() != 0;
    if (!dry_run) remember(had_ & present_);
    return has_lost;
}

bool ClientRoutes::lacks_route(const Group& g) const {
    const auto lacks = [this](const IpAddress& one) { return (lacking_ & family_bit(one)) != 0; };
    return lacking_ != 0 && !known_.s.dropped.h6_route &&
           (std::ranges::any_of(g.addresses.places, lacks, &PlacedAddress::address) ||
            std::ranges::any_of(g.settings.routed, lacks));
}

}  // namespace hb::resource
