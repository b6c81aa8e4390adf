// OwnershipCore: which node runs a group. Tables, reports, leases and the takeover gate: rules T1
// to T13, G1 to G11, L1 to L7 of docs/internals/protocol.md.
//
// It knows groups, not resources: it says StartGroup, StopGroup, AskGroup and hears GroupDone. It
// owns no socket and no clock; inputs are handled one by one, in order; actions are carried out in
// order, and a Publish stands before the action that rests on it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "common/base/event.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/config/services.hpp"
#include "common/config/settings.hpp"
#include "common/config/shared_disks.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/fence_resource.hpp"
#include "common/ipc/group_files.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/group_change.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_set.hpp"
#include "daemons/hb-resource/data/data_set.hpp"
#include "daemons/hb-resource/groups/findings.hpp"
#include "daemons/hb-resource/groups/group_result.hpp"
#include "daemons/hb-resource/groups/rules.hpp"
#include "daemons/hb-resource/groups/start_needs.hpp"
#include "daemons/hb-resource/ownership/memory_file.hpp"

namespace hb::resource {

struct GroupSettings {
    GroupName name;
    NodeId preferred{};
    std::string label = {};                     // of haresources, for people; may be empty
    std::vector<std::uint64_t> resources = {};  // their fingerprints, for peers (L9)
    std::vector<IpAddress> routed = {};
    bool holds_storage = false;
    std::vector<config::SharedDisk> disks = {};
    bool has_only_addresses = false;
    std::vector<config::Service> services = {};
    std::vector<std::string> units_to_reload = {};  // in a drain (K7)
    std::vector<config::Service> against_drain = {};
    bool asks_for_hosts = false;  // G18
    bool reserves_disk = false;   // G19
    bool fails_back = true;       // if auto_failback is on
    [[nodiscard]] const std::string& shown() const { return label.empty() ? name : label; }
};

// A reload replaces the whole value.
struct OwnershipSettings {
    NodeId self{};
    Incarnation incarnation;    // of this hb-resource process
    config::Settings config;    // ha.cf and haresources
    bool has_weak_key = false;  // authkeys is not good enough for a new database

    // ---- derived from `config` once, because the rules ask often
    std::vector<GroupSettings> groups;
    std::uint64_t haresources = 0;  // fingerprint of the groups and their resources
    std::set<GroupName> checked;    // groups with a health check
    std::vector<NodeSet> fencing;   // by rank: the nodes that each node has a fence device for
    // Every node's watchdog, declared as evidence that a lost node is off (G5): so long after it
    // had to be done with letting go, a node with our deadtime has surely been reset.
    std::optional<Duration> watchdog;

    // ---- left by an earlier life on this host
    // Taken out of haresources by a reload, and perhaps still here: to be stopped.
    std::vector<GroupSettings> retired;
    bool pings_known = false;          // a ping node has answered
    Memory memory;                     // since the host booted
    bool is_changing = false;          // N2
    std::uint64_t route_serial = 0;    // R3
    std::set<GroupName> untried = {};  // H8
    // H8: the peers' generations as this host has last heard them. Empty on a host without state.
    std::optional<std::map<NodeId, std::uint64_t>> generations = {};
    ipc::StoredFiles stored = {};  // each part reads its own files when it is made

    Duration start_retry{2s};  // T10: first back-off after a failed start, doubles to 60 s
    TestOnlyRulesDropped dropped;

    [[nodiscard]] bool auto_failback() const {
        return config.auto_failback != config::AutoFailback::kOff;
    }
    [[nodiscard]] bool auto_failback(const GroupSettings& group) const {
        return auto_failback() && group.fails_back;
    }
    [[nodiscard]] bool has_ping_nodes() const { return !config.pings.empty(); }
    [[nodiscard]] bool has_ipfail() const {
        return std::ranges::any_of(config.respawn, &config::RespawnLine::is_ipfail);
    }
};

// ---- inputs

// What came together, of each group at most one: judged and published once.
struct GroupsDone {
    std::vector<GroupDone> groups;
};
// Addresses of a group and where they live, from the kernel's routes. Sent before the group can
// start.
struct GroupPlaces {
    GroupName group;
    std::vector<PlacedAddress> places;
    std::string problem;  // not empty: no interface for an address; the group cannot start here
    std::set<MacAddress> macs = {};  // of the interfaces
    // Of those, where no neighbour can be asked for an address: lo, dummies, tunnels.
    std::set<std::string> without_neighbours = {};
    std::string no_unit = {};  // what is wrong with a unit or script of the group
    StartNeeds needs = {};
    bool operator==(const GroupPlaces&) const = default;
};
// The interfaces that have no carrier now, of those that addresses live on. The whole truth, at
// every change.
// The host's own addresses on links with neighbours. They are told only if a group needs them.
struct OwnNetwork {
    PlacedAddress place;
    unsigned prefix = 0;
    MacAddress mac;
    bool operator==(const OwnNetwork&) const = default;
};
struct OwnNetworks {
    std::vector<OwnNetwork> networks;
};
struct NoCarrier {
    std::set<std::string> interfaces;
};
// Over which interfaces each ping node is reached from here; none: not known. The whole truth, at
// every change.
struct PingPlaces {
    std::map<std::string, std::set<std::string>> interfaces;
    bool operator==(const PingPlaces&) const = default;
};
// A fresh channel to hb-membership is there (first start, or its respawn): answered by
// ResourceHello.
struct MembershipHere {};
struct MembershipGone {};
struct CommGone {};
// This process slept longer past its own deadline than 3/4 deadtime (L5). Before anything else is
// read.
struct StoodStill {
    Duration gap{};
};
// Groups may go back by themselves now, or may not (`failback_window`). Until it is said: they may.
struct FailbackAllowed {
    bool now = true;
};
// The configuration was read again. hb-master refuses a reload that changes the nodes, quorum,
// handover, the watchdog or hb-ipfail.
struct NewSettings {
    OwnershipSettings to;
    bool other_ping_nodes = false;
    bool other_data_password = false;
    std::map<GroupName, GroupChange> changed;  // groups that stay; only where may_change() allows
};
struct StopRequested {  // leave the cluster (T12)
    bool is_host_stopping = false;
};
struct MasterGone {};  // the same, and this process will not be respawned
// hb-fence is there, and knows nothing of this process; or is gone.
struct FenceHere {};
struct FenceGone {};
// Of the process that StartDrain has asked for. None comes after EndDrain.
struct DrainNews {
    GroupName group;
    DrainWord word{};
    std::string why = {};  // of a failure
    std::size_t open = 0;  // with kOpen
};
struct ReloadNews {  // likewise, of its hb-graceful
    GroupName group;
    ReloadWord word{};
    std::string why = {};
    Duration stop_timeout = Duration::max();  // with kPossible
};
struct DiskAnswered {  // once for each OrderDisk
    std::string path;  // its first one
    DiskAnswer answer;
};

using OwnershipInput =
    std::variant<ipc::MembershipReady, ipc::ViewChanged, ipc::PeerStatus, ipc::PeerReport,
                 ipc::PeerTable, ipc::PeerPing, ipc::Lease, ipc::AdminRequest, ipc::WitnessStanding,
                 ipc::WitnessLease, MembershipHere, MembershipGone, StoodStill, ipc::CommReady,
                 ipc::Acknowledged, ipc::ProbeStatuses, ipc::AddressConflict, ipc::PingAnswered,
                 ipc::CommStoodStill, ipc::OldHeartbeatHeard, CommGone, GroupDone, GroupsDone,
                 GroupTrouble, FailbackAllowed, GroupPlaces, OwnNetworks, NoCarrier, PingPlaces,
                 NewSettings, StopRequested, MasterGone, ipc::GroupsHealth, FenceHere, FenceGone,
                 ipc::FenceState, ipc::FenceDeviceTrouble, ipc::AdminAnswer, ipc::DataStanding,
                 DataOperation, DataOperationCancelled, DriverDone, DriverAdvanced, BgpState,
                 HostTested, GroupsStuck, PortsSeen, PortsTaken, AddressesUnanswered, DefaultRoutes,
                 ipc::FilesStanding, ipc::Stored, ipc::SuiteSeen, ipc::DeviceAnswer, DrainNews,
                 ReloadNews, DiskAnswered>;

// ---- actions

struct StartGroup {
    GroupName group;
};
struct StopGroup {  // a call that is starting a resource goes to its end first
    GroupName group;
};
struct EndStart {  // after StopGroup: there is no time to wait for such a call (L10)
    GroupName group;
};
struct RemoveAddresses {  // now, whatever else of the group is still running (L11)
    GroupName group;
};
struct KillGroup {  // after StopGroup: what does not stop is killed (H3)
    GroupName group;
};
struct HoldRestarts {  // H4
    GroupName group;
    bool on = false;
};
struct HasFitPeer {  // T10; until it is said, there is one
    GroupName group;
    bool has = true;
};
struct AskGroup {  // what is here? (after a respawn; after cleanup)
    GroupName group;
};
struct GroupReleased {  // nothing of a retired group is here any more
    GroupName group;
};
struct CompleteGroup {  // it runs: what a reload added to it is started
    GroupName group;
};
struct ForgetRestarts {  // an admin has looked at it
    GroupName group;
};
// On: it is asked for its status, and whatever that is, it is not touched. Said before AskGroup.
struct LeaveAlone {
    GroupName group;
    bool on = false;
};
struct AnnounceGroup {  // gratuitous ARP again, for an owner that stays
    GroupName group;
};
struct MayTakeBack {  // P3: an address of a provider, if it points elsewhere
    bool on = false;
};
struct RouteAgain {  // P4: another node has run the group, too
    GroupName group;
};
struct KeepAnnouncing {  // all addresses of this node, every few seconds (L7)
    bool on = false;
};
struct PrepareUnits {  // which run on all hosts
    std::vector<std::string> units;
};
struct KeepQuiet {  // L13: only the start of this address is announced
    IpAddress address;
    bool on = false;
};
struct UseRouteMetric {  // for every routed address that is started from now on
    std::uint32_t metric = 0;
};
struct ReloadPlan {                       // K7
    std::vector<std::string> units = {};  // empty: nothing is reloaded
    std::vector<config::FilesLine> files = {};
    bool has_unapplied_edit = false;  // the files differ from those on which the nodes agree
};
struct StartDrain {  // K4; a group has one at a time
    GroupName group;
    DrainSide side{};
    std::vector<PlacedAddress> places;  // all on one interface
    MacAddress peer;
    ReloadPlan reload = {};  // the old host examines its servers during the trial
    // The trial fails if clients can reach one of these services on the old host.
    std::vector<config::Service> against = {};
};
struct ReloadServers {  // K7: those of StartDrain
    GroupName group;
};
struct EndDrain {  // K5: its rules and addresses go at once
    GroupName group;
    bool resets_clients = false;
};
struct OrderDisk {                   // G19; a disk has one at a time
    std::vector<std::string> paths;  // the devices of one group
    DiskOrder order;
};
// Nothing more will be stopped, every heard peer knows: the process may exit.
struct LeaveDone {
    bool all_stopped = true;  // false: a stop failed
};

using OwnershipAction =
    std::variant<ipc::ResourceHello, ipc::Publish, ipc::AdminAnswer, ipc::Watch, ipc::FenceWishes,
                 ipc::FenceRequest, StartGroup, StopGroup, EndStart, AskGroup, GroupReleased,
                 CompleteGroup, ForgetRestarts, LeaveAlone, AnnounceGroup, KeepAnnouncing,
                 KeepQuiet, LeaveDone, ipc::DataWishes, DriverCall, EndDriverCall, DataAnswer,
                 PrimaryChanged, UseRouteMetric, ipc::RememberRouteSerial, RemoveAddresses,
                 KillGroup, ipc::FilesUse, ipc::GroupHolders, MayTakeBack, RouteAgain, HoldRestarts,
                 HasFitPeer, ipc::Store, TestPlan, PrepareUnits, StartDrain, ReloadServers,
                 EndDrain, OrderDisk, ipc::CleanedUp, Event>;

class OwnershipCore {
  public:
    OwnershipCore(OwnershipSettings settings, MonoTime now);
    ~OwnershipCore();
    OwnershipCore(OwnershipCore&&) noexcept;
    OwnershipCore& operator=(OwnershipCore&&) noexcept;

    void handle(const OwnershipInput& input, MonoTime now, std::vector<OwnershipAction>& out);
    // When everything that waited to be read was handed in.
    void on_deadline(MonoTime now, std::vector<OwnershipAction>& out);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none
    // False: this node has to let go of a group and cannot, so its watchdog is to reset it.
    [[nodiscard]] bool may_feed_watchdog(MonoTime now) const;
    // The transition that brought the group into its state here, for events of its agents; none
    // known: an empty one.
    [[nodiscard]] TransitionId transition(const GroupName& group) const;
    // L9. Why this group cannot be taken out of haresources, or get other resources, now; empty: it
    // can.
    [[nodiscard]] std::string may_change(const GroupName& group) const;
    // Why nothing can be added to haresources now; empty: it can. `conflict`: why it cannot as long
    // as a peer has the haresources of this report.
    using Conflict = std::function<std::string(const Report& peer)>;
    [[nodiscard]] std::string may_add(const Conflict& conflict) const;
    [[nodiscard]] const Report& report() const;  // for the simulator's checkers
    [[nodiscard]] const std::optional<Table>& table() const;

    struct Impl;  // named by the files that implement it, of no use to others

  private:
    std::unique_ptr<Impl> impl_;
};

}  // namespace hb::resource
