// OwnershipCore's parts, and its inputs: most are news for one part.
//
// Every input changes what is known; settle() draws the conclusions, round by round, until nothing
// changes: rows, what must be stopped, what may start. What rests on a publication is done behind
// it.
//
// The list of parts at the end says who may change what. Every part reads the Situation as const
// and keeps its own data private; it changes another's only by a named operation, and only if it
// was given that part without const.
#pragma once

#include <vector>

#include "daemons/hb-resource/groups/soonest.hpp"
#include "daemons/hb-resource/ownership/address_claims.hpp"
#include "daemons/hb-resource/ownership/admin_wishes.hpp"
#include "daemons/hb-resource/ownership/connectivity.hpp"
#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/drains.hpp"
#include "daemons/hb-resource/ownership/failed_starts.hpp"
#include "daemons/hb-resource/ownership/fencing.hpp"
#include "daemons/hb-resource/ownership/holders.hpp"
#include "daemons/hb-resource/ownership/last_owners.hpp"
#include "daemons/hb-resource/ownership/leaving.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/owner_table.hpp"
#include "daemons/hb-resource/ownership/publication.hpp"
#include "daemons/hb-resource/ownership/regrouping.hpp"
#include "daemons/hb-resource/ownership/replicas.hpp"
#include "daemons/hb-resource/ownership/service_ports.hpp"
#include "daemons/hb-resource/ownership/sickness.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"
#include "daemons/hb-resource/ownership/starting.hpp"
#include "daemons/hb-resource/ownership/stop_times.hpp"
#include "daemons/hb-resource/ownership/stopping.hpp"
#include "daemons/hb-resource/ownership/timeout_latch.hpp"
#include "daemons/hb-resource/ownership/watchdog_rules.hpp"

namespace hb::resource {

struct OwnershipCore::Impl {
    Impl(OwnershipSettings to, MonoTime now);

    Impl(const Impl&) = delete;  // its parts refer to it
    Impl& operator=(const Impl&) = delete;

    // ---- hb-membership
    void on(const MembershipHere&, MonoTime) { outbox.before_publish(publication.hello()); }
    void on(const MembershipGone&, MonoTime) { known.membership_there = false; }
    void on(const ipc::MembershipReady& m, MonoTime now);
    void on(const ipc::ViewChanged& m, MonoTime now);
    void on(const ipc::PeerStatus& m, MonoTime now);
    void on(const ipc::PeerReport& m, MonoTime now);
    void on(const ipc::PeerTable& m, MonoTime now);
    void on(const ipc::PeerPing& m, MonoTime now);
    void on(const ipc::Lease& m, MonoTime now) { contact.acknowledged(m, now); }
    void on(const ipc::AdminRequest& m, MonoTime now);
    void on(const ipc::WitnessStanding& m, MonoTime) { contact.witness().stands(m); }
    void on(const ipc::WitnessLease& m, MonoTime now);
    void on(const ipc::DataStanding& m, MonoTime) { replicas.heard(m); }
    // ---- hb-comm
    void on(const ipc::CommReady& m, MonoTime now);
    void on(const CommGone& m, MonoTime now);
    void on(const ipc::CommStoodStill& m, MonoTime now);
    void on(const ipc::Acknowledged& m, MonoTime now) { contact.acknowledged(m, now); }
    void on(const ipc::ProbeStatuses& m, MonoTime now) { claims.heard(m, now); }
    void on(const ipc::AddressConflict& m, MonoTime now) { claims.heard(m, now); }
    void on(const ipc::SuiteSeen& m, MonoTime) { fencing.heard(m); }
    void on(const ipc::PingAnswered& m, MonoTime) { contact.ping_answered(m.when); }
    void on(const ipc::OldHeartbeatHeard& m, MonoTime now);
    // ---- hb-fence
    void on(const FenceHere&, MonoTime) { fencing.fence_is_there(); }
    void on(const FenceGone&, MonoTime) { fencing.fence_is_gone(); }
    void on(const ipc::FenceState& m, MonoTime now) { fencing.heard(m, now); }
    void on(const ipc::FenceDeviceTrouble& m, MonoTime) { fencing.heard(m); }
    void on(const ipc::DeviceAnswer& m, MonoTime now) { fencing.heard(m, now); }
    void on(const ipc::AdminAnswer& m, MonoTime) { fencing.heard(m); }
    // ---- the groups' agents, the kernel, this process
    void on(const GroupDone& m, MonoTime now);
    void on(const GroupsDone& m, MonoTime now);
    void on(const GroupTrouble& m, MonoTime now);
    void on(const DataOperation& m, MonoTime now) { replicas.take(m, now); }
    void on(const DataOperationCancelled& m, MonoTime) { replicas.take(m); }
    void on(const DriverDone& m, MonoTime now) { replicas.take(m, now); }
    void on(const DriverAdvanced& m, MonoTime now) { replicas.take(m, now); }
    void on(const GroupPlaces& m, MonoTime) { claims.places_are(m); }
    void on(const OwnNetworks& m, MonoTime) { known.networks = m.networks; }
    void on(const NoCarrier& m, MonoTime now) {
        contact.no_carrier(m.interfaces, now);
        conditions.carriers_are(m);
        connectivity.carriers_are(m, now);
        routes.carriers_are(m);
    }
    void on(const ipc::GroupsHealth& m, MonoTime) {
        conditions.health_is(m);
        latch.heard(m);
        sickness.heard(m);
    }
    void on(const HostTested& m, MonoTime) { sickness.heard(m); }
    void on(const GroupsStuck& m, MonoTime) { sickness.heard(m); }
    void on(const PortsSeen& m, MonoTime) { ports.heard(m); }
    void on(const AddressesUnanswered& m, MonoTime) { conditions.heard(m); }
    void on(const PortsTaken& m, MonoTime) { failed_starts.heard(m); }
    void on(const DefaultRoutes& m, MonoTime now) { routes.routes_are(m, now); }
    void on(const DrainNews& m, MonoTime) { drains.heard(m); }
    void on(const ReloadNews& m, MonoTime) { drains.heard(m); }
    void on(const DiskAnswered& m, MonoTime now) { reservations.heard(m, now); }
    void on(const BgpState& m, MonoTime) { conditions.bgp_is(m); }
    void on(const ipc::FilesStanding& m, MonoTime) { known.files = m; }
    void on(const ipc::Stored& m, MonoTime) {
        orders.kept(m);
        pair_watchdog.kept(m);
        replicas.kept(m);
    }
    void on(const PingPlaces& m, MonoTime) { connectivity.ping_nodes_are(m); }
    void on(const FailbackAllowed& m, MonoTime) { table.allow_failback(m.now); }
    void on(const NewSettings& m, MonoTime now);
    void on(const StoodStill& m, MonoTime now);
    void on(const StopRequested& m, MonoTime now) {
        if (m.is_host_stopping) conditions.host_is_stopping();
        leaving.ask(now);
    }
    void on(const MasterGone&, MonoTime now) { leaving.master_is_gone(now); }

    void answered(Group& g, const GroupDone& m, MonoTime now);
    void found_in_part(Group& g, const GroupDone& m);
    void adopt(const Report& old, MonoTime now);
    void serve_peers(MonoTime now);
    [[nodiscard]] std::string why_group_is_held(const ipc::AdminRequest& r) const;
    void restart(const ipc::AdminRequest& r, MonoTime now);
    void follow_losses(MonoTime now);
    void go_on_without(const ipc::AdminRequest& r, MonoTime now);
    void stand_by(const ipc::AdminRequest& r);
    void end_standby(const ipc::AdminRequest& r);
    [[nodiscard]] bool clean_up_group(const Group& g, bool dry_run);
    void clean_up(const ipc::AdminRequest& r);
    void forget_failures(const Group& g);
    void ignore_quorum(const ipc::AdminRequest& r);
    void prepare_units(const ipc::AdminRequest& r);

    [[nodiscard]] bool can_wait(const OwnershipInput& input) const;
    [[nodiscard]] static bool is_gathered(const OwnershipInput& input);
    void settle(MonoTime now, std::vector<OwnershipAction>& out);
    [[nodiscard]] Report conclude(MonoTime now);
    void greet();
    void tell_agents();
    void plan_tests();
    void tell_use_of_files();
    [[nodiscard]] GroupData make_data(GroupSlot slot);
    [[nodiscard]] MonoTime next_deadline() const;

    GroupList groups{[this](GroupSlot slot) { return make_data(slot); }};
    Situation known;
    Outbox outbox{known};
    Contact contact{known, outbox};
    ClientRoutes routes{known, outbox};
    NodeConditions conditions{known, outbox, contact, routes};
    TimeoutLatch latch{known, outbox};
    UntriedGroups untried{known, outbox};
    Connectivity connectivity{known, outbox, contact, routes, conditions, latch, untried};
    AdminWishes wishes{known, outbox, contact, conditions};
    StandingOrders orders{known, outbox, wishes};
    PassedRequests passed{known, outbox};
    MaintenanceRules maintenance{known, outbox, wishes};
    Fencing fencing{known, outbox, contact, conditions, maintenance};
    OwnerTable table{known, outbox, contact, conditions, connectivity};
    AddressClaims claims{known, outbox, contact, connectivity, fencing, table};
    Replicas replicas{known, outbox, contact, conditions, fencing, claims.questions()};
    WatchdogRules watchdog{known, contact, maintenance};
    PairWatchdog pair_watchdog{known, outbox, contact};
    FailedStarts failed_starts{known, outbox};
    Drains drains{known, outbox, contact, conditions};
    Reservations reservations{known, outbox, contact};
    Stopping stopping{known, groups, outbox, contact, maintenance, table, drains, reservations};
    StopTimes stop_times{known, contact};
    Sickness sickness{known, outbox, connectivity, stopping};
    ServicePorts ports{known, conditions};
    RouteSerials serials{known, outbox};
    Holders holders{known, outbox, contact, fencing, drains};
    LastOwners last_owners{known, outbox, conditions};
    Starting starting{known,    groups,        outbox,  contact,     fencing,     claims,
                      watchdog, pair_watchdog, serials, last_owners, reservations};
    Regrouping regrouping{known, groups,   outbox,        maintenance, fencing,
                          table, stopping, failed_starts, claims,      orders};
    Leaving leaving{known, known.departure, outbox, contact, maintenance, replicas, drains};
    Publication publication{known,       contact,      connectivity, conditions,    routes,
                            maintenance, fencing,      replicas,     table,         serials,
                            stop_times,  orders,       passed,       pair_watchdog, drains,
                            latch,       reservations, untried};
    bool greeted = false;  // the first actions of this process were emitted
    bool waiting = false;  // for leases: an acknowledgement may let something start
    MonoTime settled_at;
    TestPlan planned_tests;
    ipc::FilesUse told_use;
    // The deadlines that take a walk over all groups. No input that can wait changes them.
    MonoTime groups_due = kForever;
    std::optional<MonoTime> judge_at;  // facts of peers wait, or what follows from a publication
};

}  // namespace hb::resource
