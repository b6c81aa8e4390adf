#include "daemons/hb-resource/ownership/client_routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemons/hb-resource/groups/soonest.hpp"

namespace hb::resource {
namespace {

// The news of a route comes a moment after the answer of the script that has changed it.
constexpr Duration kRouteNewsLag = 1s;

std::uint32_t families_of(const Group& g) {
    std::uint32_t families = 0;
    for (const PlacedAddress& place : g.addresses.places)
        families |= family_bit(place.address);
    for (const IpAddress& address : g.settings.routed)
        families |= family_bit(address);
    return families;
}

}  // namespace

void ClientRoutes::routes_are(const DefaultRoutes& routes, MonoTime now) {
    const std::uint32_t gone = present_ & ~routes.present;
    const std::uint32_t appeared = routes.present & ~std::exchange(present_, routes.present);
    had_ |= routes.remembered;
    proven_ |= routes.remembered;
    remembered_ |= routes.remembered;
    // A route that comes or goes with a group is the group's own, as on a pair of routers. A link
    // that fails also takes both away at once.
    if (now >= starting_until_) had_ |= appeared;
    if (now < stopping_until_ && !lacks_carrier_) had_ &= ~gone;
}

void ClientRoutes::follow_groups(MonoTime now) {
    const auto count = [this](GroupState state) {
        return std::ranges::count_if(known_.groups,
                                     [state](const auto& g) { return g.second.state() == state; });
    };
    const auto note = [now](MonoTime& until, bool goes_on) {
        until = goes_on ? kForever : std::min(until, now + kRouteNewsLag);
    };
    const bool is_stopping = count(GroupState::kStopping) > 0 || !known_.retired.empty();
    note(starting_until_, count(GroupState::kStarting) > 0);
    note(stopping_until_, is_stopping);
    proven_ &= had_;
    if (count(GroupState::kStopped) == std::ssize(known_.groups) &&
        now >= std::max(starting_until_, stopping_until_))
        proven_ |= present_;
    had_ |= proven_;
    if (!is_stopping) return;
    // A group's daemon may bring a route late, and lose it early. Then no standby has it either.
    std::uint32_t of_hosts = proven_ | present_;
    for (const auto& [id, peer] : known_.peers)
        of_hosts |= working_on(id);
    had_ &= of_hosts;
}

void ClientRoutes::judge(MonoTime now) {
    follow_groups(now);
    const std::uint32_t before = std::exchange(lacking_, 0);
    for (const std::uint32_t family : {kIpv4Bit, kIpv6Bit}) {
        if ((lost() & family) == 0) {
            counts_at_.erase(family);
            continue;
        }
        // A DHCP client or a network manager removes the route for a moment now and then.
        counts_at_.try_emplace(family, now + TestPace(known_.s.config.sick_timeout).lasting);
        if (now < counts_at_.at(family)) continue;
        lacking_ |= family;
        if ((before & family) == 0)
            outbox_.say(Level::kWarn, "route-lost",
                        fmt::format("this host has lost its default route for {}",
                                    family == kIpv4Bit ? "IPv4" : "IPv6"));
    }
    // Any other route may yet go with a group while this process is not there to see it.
    const std::uint32_t certain = proven_ | lacking_;
    if (std::exchange(remembered_, certain) != certain)
        outbox_.after_publish(
            ipc::Store{StateFile::kRoutes, std::to_string(certain | kOnlyOfHost)});
}

bool ClientRoutes::forget(bool dry_run) {
    const bool has_lost = lost() != 0;
    if (!dry_run) had_ &= present_;
    return has_lost;
}

void ClientRoutes::describe(Report& report) const {
    report.working_routes = working_on(known_.s.self);
    report.lost_routes = missed_on(known_.s.self);
}

std::uint32_t ClientRoutes::working_on(NodeId node) const {
    if (node == known_.s.self) return had_ & present_;
    const Report* const report = known_.report_of(node);
    return report == nullptr ? 0 : report->working_routes.value_or(0);
}

// Only an owner names its loss.
std::uint32_t ClientRoutes::missed_on(NodeId node) const {
    if (node != known_.s.self) {
        const Report* const report = known_.report_of(node);
        return report == nullptr ? 0 : report->lost_routes;
    }
    if (lacking_ == 0) return 0;
    std::uint32_t used = 0;
    for (const auto& [name, g] : known_.groups)
        if (g.is_active()) used |= families_of(g);
    return lacking_ & used;
}

bool ClientRoutes::has_lost_route(const Group& g) const {
    return lost() != 0 && (lost() & families_of(g)) != 0;
}

bool ClientRoutes::lacks_route(const Group& g) const {
    return lacking_ != 0 && !known_.s.dropped.h6_route && (lacking_ & families_of(g)) != 0;
}

bool ClientRoutes::is_better(NodeId node, NodeId than, const Group& g) const {
    const std::uint32_t families = families_of(g);
    const std::uint32_t has = working_on(node);
    const std::uint32_t other_has = working_on(than) & families;
    const std::uint32_t missed = missed_on(than) & families;
    return (has & (missed != 0 ? missed : families & ~other_has)) != 0 && (other_has & ~has) == 0;
}

MonoTime ClientRoutes::next_deadline(MonoTime from) const {
    Soonest next(from);
    for (const auto& [family, when] : counts_at_)
        next.at(when);
    if ((present_ & ~proven_) != 0) next.at(std::max(starting_until_, stopping_until_));
    return next.get();
}

}  // namespace hb::resource
