// RouteSerials: the counter from which the routes of routed addresses get their metric (R1 to R3).
// Before a node starts such a group it takes a new serial, and waits until every member of its view
// knows that serial. Any later owner hears it from one of them, and takes a higher one.
#pragma once

#include <cstdint>
#include <optional>

#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/per_group.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

// R3: where the counter stands after a start of the suite. `generation` is the time of that start.
[[nodiscard]] std::uint64_t first_route_serial(std::uint64_t stored, std::uint64_t generation);

class RouteSerials {
  public:
    RouteSerials(const Situation& known, Outbox& outbox);

    void learn(const RoutingReport& of_peer);
    // Continues from the last report of an earlier life of this process.
    void adopt(const RoutingReport& own);

    // Each pass over the groups begins with this. Groups that want to start in the same pass share
    // a serial, and a group that skips a pass loses its own.
    void begin_pass() { ++pass_; }
    // Nothing else keeps the group from starting. Returns a member that has yet to confirm the
    // serial; if there is none, the agents are given the metric.
    [[nodiscard]] std::optional<NodeId> prepare_start(const Group& g);
    // Tells hb-master and the agents what has changed.
    void tell();

    // Without the state of the routing daemon.
    [[nodiscard]] RoutingReport report() const;
    void add_group(GroupSlot slot) { taken_.add(slot); }

  private:
    struct Taken {
        std::uint64_t serial = 0;
        std::uint64_t pass = 0;
        GroupReach::RowId row = {};
    };

    [[nodiscard]] bool is_needed() const;

    const Situation& known_;
    Outbox& outbox_;
    PerGroup<Taken> taken_;
    std::uint64_t serial_;
    std::uint64_t used_;
    std::uint64_t pass_ = 0;
    std::uint64_t raised_in_ = 0;  // a pass
    std::uint64_t told_serial_ = 0;
    std::uint64_t told_used_ = 0;
};

}  // namespace hb::resource
