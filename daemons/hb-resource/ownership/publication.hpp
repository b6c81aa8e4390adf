// Publication: the report of this node, which its peers judge by, and what is sent of it. An action
// that rests on a report or a table stands behind it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "daemons/hb-resource/ownership/connectivity.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/drains.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/owner_table.hpp"
#include "daemons/hb-resource/ownership/pair_watchdog.hpp"
#include "daemons/hb-resource/ownership/passed_requests.hpp"
#include "daemons/hb-resource/ownership/replicas.hpp"
#include "daemons/hb-resource/ownership/reservations.hpp"
#include "daemons/hb-resource/ownership/route_serials.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/standing_orders.hpp"
#include "daemons/hb-resource/ownership/stop_times.hpp"

namespace hb::resource {

class Publication {
  public:
    Publication(const Situation& known, const Contact& contact, const Connectivity& connectivity,
                const NodeConditions& conditions, const ClientRoutes& routes,
                const MaintenanceRules& maintenance, const Fencing& fencing,
                const Replicas& replicas, OwnerTable& table, const RouteSerials& serials,
                const StopTimes& stop_times, const StandingOrders& orders,
                const PassedRequests& passed, const PairWatchdog& pair_watchdog,
                const Drains& drains, const TimeoutLatch& latch, const Reservations& reservations,
                const UntriedGroups& untried)
        : known_(known),
          contact_(contact),
          connectivity_(connectivity),
          conditions_(conditions),
          routes_(routes),
          maintenance_(maintenance),
          fencing_(fencing),
          replicas_(replicas),
          table_(table),
          serials_(serials),
          stop_times_(stop_times),
          orders_(orders),
          passed_(passed),
          pair_watchdog_(pair_watchdog),
          drains_(drains),
          latch_(latch),
          reservations_(reservations),
          untried_(untried) {}

    // An hb-membership is there that may know nothing of this process.
    [[nodiscard]] ipc::ResourceHello hello() const;
    void repeat() { repeat_ = published_; }
    // What an earlier life of this process published last. False: this one knows better.
    [[nodiscard]] bool adopt(const Report& old);
    // hb-comm waits for a new report, behind which it answers again (L5).
    void comm_paused(MonoTime noticed);

    [[nodiscard]] Report make(MonoTime now) const;
    // True: a table is published, and another row may follow.
    bool publish(Report report, std::vector<OwnershipAction>& out);
    [[nodiscard]] const Report& last() const { return last_; }
    [[nodiscard]] MonoTime next_deadline() const {
        return published_ ? kForever : known_.born + kUnknownLimit;
    }

  private:
    [[nodiscard]] std::string leftover() const;
    [[nodiscard]] bool names_resources() const;
    [[nodiscard]] GroupReport report_of(const Group& g, MonoTime now) const;
    [[nodiscard]] bool has_only_promises(const Report& report, Report before) const;
    [[nodiscard]] bool has_only_starts(const Report& report) const;

    const Situation& known_;
    const Contact& contact_;
    const Connectivity& connectivity_;
    const NodeConditions& conditions_;
    const ClientRoutes& routes_;
    const MaintenanceRules& maintenance_;
    const Fencing& fencing_;
    const Replicas& replicas_;
    OwnerTable& table_;
    const RouteSerials& serials_;
    const StopTimes& stop_times_;
    const StandingOrders& orders_;
    const PassedRequests& passed_;
    const PairWatchdog& pair_watchdog_;
    const Drains& drains_;
    const TimeoutLatch& latch_;
    const Reservations& reservations_;
    const UntriedGroups& untried_;
    Report last_;
    bool published_ = false;
    bool adopted_ = false;
    bool repeat_ = false;  // to an hb-membership whose hello may be older than the last report
    std::uint64_t pauses_ = 0;
    std::optional<MonoTime> answers_gap_;  // the newest one of hb-comm, for hb-comm
};

}  // namespace hb::resource
