// Faults and wishes, one by one, at random; each undoes itself after a while, or waits for the
// repair at the end of a run.
#pragma once

#include <array>
#include <vector>

#include "tests/sim/cluster.hpp"

namespace hb::sim {

enum class FaultKind : std::uint8_t {
    kCutOneWay,      // heartbeats of one direction of one pair
    kCutPair,        // heartbeats of one pair, both ways
    kCutNode,        // heartbeats of one node with everybody
    kCutLink,        // one link of one node
    kFlap,           // a pair goes and comes
    kBadLinks,       // loss, delay, duplicates for a while
    kServiceCable,   // the service cable of one node, some direction
    kAllCables,      // a node off everything
    kSplitAndCable,  // heartbeats first, the service cable a moment later
    kKillComm,
    kKillMembership,
    kKillResource,
    kKillAtAction,  // in the middle of what it is doing
    kKillTwo,       // hb-membership and hb-resource
    kKillAll,       // with systemd's clean-up after a while
    kKillAllForGood,
    kKillMaster,
    kStopStart,  // orderly
    kPowerOff,
    kLoseDisk,
    kFreezeProcesses,
    kFreezeMachine,
    kFreezeMachineAndClock,
    kFreezeOne,
    kStartFails,
    kStopFails,
    kHangs,
    kStatusFails,  // of what runs
    kStatusHangs,
    kFailsAFewTimes,  // start or stop of one resource, and then it works
    kKillInAChange,   // hb-resource, while an agent starts or stops something
    kNoGateway,
    kStandby,
    kStandbyStay,
    kActive,
    kTakeover,
    kLeaveTwo,  // two nodes at once
    kMove,
    kMoveBack,
    kDies,       // a running service, or an address removed behind our back
    kDiesOften,  // ... until it is worn out
    kKillFence,
    kFenceDevicesDead,  // for a while
    kHumanConfirms,     // what is really off
    kMaintenance,
    kMaintenanceOff,
    kUpgrade,       // in maintenance the suite of one node is stopped and started
    kPingFlaps,     // a ping node comes and goes, for one node or for all
    kCarrierFlaps,  // the service cable of one node, carrier and all
    kServiceBlind,  // the service cables of all nodes, within a moment
    kKillIpfail,
    kPingLost,      // a ping node does not answer one node, for long
    kReload,        // another deadtime on one node
    kReloadGroups,  // a group comes or goes in haresources of one node
    kWitnessOff,    // and on again, now and then with a new disk
    kWitnessCut,    // from a node or both, some direction
    kWitnessFrozen,
    kWitnessDisk,  // full for a long while
    kWitnessLine,  // a reload of one node removes it, or brings it back
    kIll,          // the services of one node, or of all, fail for a while, and perhaps again
    kOldFiles,     // a node boots with an earlier ha.cf and haresources,
    kOldState,     // ... with an earlier state directory,
    kOldNode,      // ... or with both
    kOldWitness,   // the witness boots with an earlier ballot
    kApply,        // an admin gives the files of one node to all
    kDataCrash,    // the database on one node
    kDataCut,      // replication, with the heartbeats whole
    kDataSlow,     // replicas fall behind
    kDataFails,    // the calls of the driver on one node
    kDataLost,     // the copy on one node, once in a run
    kDataRebuild,  // an admin asks for it
    kOldData,      // a node boots with an earlier copy of the data,
    kByHand,       // ... with a copy that an admin has promoted,
    kNoVolume,     // ... or, once, without its volume
    kStateDisk,    // the disk of one node's records is slow or full
    kSickHost,     // disks of one node hang
    kDataRestart,  // an admin asks for it, or apt replaces the programs of a database
    kOrder,        // an admin stops, starts or restarts a group, or commands another node
};
inline constexpr std::size_t kFaultKinds = static_cast<std::size_t>(FaultKind::kOrder) + 1;

using Weights = std::array<unsigned, kFaultKinds>;
[[nodiscard]] Weights weights(std::initializer_list<std::pair<FaultKind, unsigned>> chosen);
[[nodiscard]] Weights all_weights();

// Switches the witness off, and gives it an earlier ballot.
void restore_witness(Cluster& cluster, const witness::Ballot& ballot);
// The same for the state directory of a node that is off.
void restore_state(Node& node, const StateDirectory& state);

// Puts faults into a cluster. Owns nothing but the plan to undo them.
class Faults {
  public:
    explicit Faults(Cluster& cluster) : cluster_(cluster) {}
    void inject(FaultKind kind);
    void inject_any(const Weights& weights);
    // Cuts heartbeats for 0.1 to 3 deadtimes, and lets the world run until just after the repair.
    // The service cable is pulled too only if `weights` has such a fault.
    void cut_briefly(const Weights& weights);
    // Repairs what never repairs itself; afterwards nothing bad happens any more.
    void end(bool keep_start_failures = false);

  private:
    struct Backup {  // of all machines, before each fault
        std::vector<StateDirectory> states;
        std::vector<Timings> files;
        std::vector<std::vector<SimCopy>> copies;  // by node, and by set of data
        hb::witness::Ballot ballot;
    };

    [[nodiscard]] NodeId any_node();
    [[nodiscard]] NodeId other_than(NodeId n);
    [[nodiscard]] Duration a_while();
    [[nodiscard]] std::size_t any_group();
    // At a random time from now, unless the faults ended before.
    void undo(Duration when, std::function<void()> what);
    void cut(FaultKind kind);
    void cables(FaultKind kind);
    void connectivity(FaultKind kind);
    void witness(FaultKind kind);
    void data(FaultKind kind);
    void decide_for_data();
    void illness();
    void back_up();
    void go_back(FaultKind kind);
    void lose_volume();
    void bad_links();
    void kill(FaultKind kind);
    void machine(FaultKind kind);
    void agents(FaultKind kind);
    void fencing(FaultKind kind);
    void wish(FaultKind kind);
    void maintenance(FaultKind kind);
    void reload();
    void reload_groups();
    void kill_in_a_change(Node& n, WorldTime until);
    void end_maintenance();
    void order();

    Cluster& cluster_;
    bool has_ordered_ = false;
    bool ended_ = false;
    std::vector<Backup> backups_;
};

}  // namespace hb::sim
