// The kinds of fault and of admin's step that a seed can draw, and what each of them needs.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <utility>

namespace hb::sim {

struct ClusterConfig;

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
    kIll,          // the services of one node, or of all, fail for a while, or are overloaded
    kOldFiles,     // a node boots with an earlier ha.cf and haresources,
    kOldState,     // ... with an earlier state directory,
    kOldNode,      // ... or with both
    kOldWitness,   // the witness boots with an earlier ballot
    kApply,        // an admin gives the files of one node to all
    kDataCrash,    // the database on one node
    kDataCut,      // replication, with the heartbeats whole
    kDataSlow,     // replicas fall behind, and recoveries and checkpoints take long
    kDataFails,    // the calls of the driver on one node
    kDataLost,     // the copy on one node, once in a run
    kDataRebuild,  // an admin asks for it
    kOldData,      // a node boots with an earlier copy of the data,
    kByHand,       // ... with a copy that an admin has promoted,
    kNoVolume,     // ... or, once, without its volume
    kStateDisk,    // the disk of one node's records is slow or full
    kSickHost,     // disks of one node hang
    kDataRestart,  // an admin asks for it, or apt replaces the programs of a database
    kStopGroup,    // `hactl stop`, and often `hactl start` later
    kRestartGroup,
    kOrderForPeer,  // a lasting standby, or its end, that one node passes to another
    kLost,          // a node is off, an admin runs `hactl lost`, and the node boots after all
    kChange,        // of the configuration, with a restart of all nodes
    kCopy,          // another program starts a resource on a standby
    kNoRoute,       // a node loses its default route
    kReplay,        // old frames arrive again
    kBriefCut,      // the next fault comes right behind it
    kBlackout,      // all nodes lose power, and return one by one
    kBootBehindCut,
    kFenceDevicesLie,  // those of one node
    kDiskPath,         // one node's path to the shared disks hangs
};
inline constexpr std::size_t kFaultKinds = static_cast<std::size_t>(FaultKind::kDiskPath) + 1;

using Weights = std::array<unsigned, kFaultKinds>;
[[nodiscard]] Weights weights(std::initializer_list<std::pair<FaultKind, unsigned>> chosen);
// Only the faults that need no witness, no data and no other feature.
[[nodiscard]] Weights plain_weights();

// Returns how often the mixed profile draws it in this cluster: zero if it could have no effect.
[[nodiscard]] unsigned weight_in(const ClusterConfig& config, FaultKind kind);
// A disk forgets something, after which fewer promises hold.
[[nodiscard]] bool is_rollback(FaultKind kind);
[[nodiscard]] const char* to_string(FaultKind kind);

}  // namespace hb::sim
