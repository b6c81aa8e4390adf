#include "daemons/hb-resource/ownership/route_serials.hpp"

#include <algorithm>
#include <utility>

namespace hb::resource {

std::uint64_t first_route_serial(std::uint64_t stored, std::uint64_t generation) {
    constexpr std::uint64_t kUnwritten = 32;  // serials that may not have reached the disk
    constexpr std::uint64_t kYear2026 = 1'767'225'600;
    const std::uint64_t minutes = generation > kYear2026 ? (generation - kYear2026) / 60 : 0;
    return std::max(stored + kUnwritten, minutes < kWorstMetric ? minutes : 0);
}

RouteSerials::RouteSerials(const Situation& known, Outbox& outbox)
    : known_(known),
      outbox_(outbox),
      serial_(first_route_serial(known.s.dropped.r3_disk ? 0 : known.s.route_serial,
                                 known.s.incarnation.generation)),
      used_(serial_) {}

void RouteSerials::learn(const RoutingReport& of_peer) {
    serial_ = std::max(serial_, of_peer.serial);
}

void RouteSerials::adopt(const RoutingReport& own) {
    learn(own);
    if (own.used != 0) used_ = own.used;
}

std::optional<NodeId> RouteSerials::prepare_start(const Group& g) {
    const std::optional<View>& view = known_.view;
    const std::optional<Row>& row = g.row();
    if (g.settings.routed.empty() || !view || !row) return std::nullopt;
    Taken& taken = taken_[g];
    const GroupReach::RowId id{view->id, row->version};
    if (taken.row != id || taken.pass + 1 != pass_) {
        if (std::exchange(raised_in_, pass_) != pass_ && !known_.s.dropped.r1_new) ++serial_;  // R1
        taken = {.serial = serial_, .row = id};
    }
    taken.pass = pass_;
    for (const Member& member : view->members) {  // R2
        if (member.node == known_.s.self || known_.s.dropped.r2_confirmed) continue;
        const Report* const said = known_.report_of(member.node);
        // A member without routed addresses counts nothing, and one that leaves may be gone.
        if (said != nullptr && (said->routing.serial == 0 || said->leaving)) continue;
        if (said == nullptr || said->routing.serial < taken.serial) return member.node;
    }
    used_ = std::max(used_, taken.serial);
    return std::nullopt;
}

bool RouteSerials::is_needed() const {
    return std::ranges::any_of(known_.s.groups, [](const auto& g) { return !g.routed.empty(); });
}

void RouteSerials::tell() {
    if (!is_needed()) return;
    if (std::exchange(told_serial_, serial_) != serial_)
        outbox_.before_publish(ipc::RememberRouteSerial{serial_});
    if (std::exchange(told_used_, used_) != used_)
        outbox_.before_publish(UseRouteMetric{metric_of(used_)});
}

RoutingReport RouteSerials::report() const {
    return is_needed() ? RoutingReport{serial_, used_} : RoutingReport{};
}

}  // namespace hb::resource
