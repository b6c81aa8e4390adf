#include "tests/sim/fault_kinds.hpp"

#include <algorithm>

#include "tests/sim/cluster_config.hpp"

namespace hb::sim {
namespace {

enum class Need : std::uint8_t {
    kNothing,
    kWitness,
    kData,
    kDatabase,
    kFencing,
    kSharedDisk,
    kPingNodes,
    kHealth,
    kReloads
};

struct KindOfFault {
    FaultKind kind;
    const char* name;
    unsigned mixed_weight;
    unsigned plain_weight;
    Need need = Need::kNothing;
};

constexpr std::array<KindOfFault, kFaultKinds> kKindsOfFault{{
    {FaultKind::kCutOneWay, "cut-one-way", 4, 4},
    {FaultKind::kCutPair, "cut-pair", 6, 4},
    {FaultKind::kCutNode, "cut-node", 4, 4},
    {FaultKind::kCutLink, "cut-link", 4, 4},
    {FaultKind::kFlap, "flap", 4, 4},
    {FaultKind::kBadLinks, "bad-links", 4, 4},
    {FaultKind::kServiceCable, "service-cable", 4, 4},
    {FaultKind::kAllCables, "all-cables", 4, 4},
    {FaultKind::kSplitAndCable, "split-and-cable", 4, 4},
    {FaultKind::kKillComm, "kill-comm", 4, 4},
    {FaultKind::kKillMembership, "kill-membership", 4, 4},
    {FaultKind::kKillResource, "kill-resource", 4, 4},
    {FaultKind::kKillAtAction, "kill-at-action", 4, 4},
    {FaultKind::kKillTwo, "kill-two", 4, 4},
    {FaultKind::kKillAll, "kill-all", 4, 4},
    {FaultKind::kKillAllForGood, "kill-all-for-good", 2, 1},
    {FaultKind::kKillMaster, "kill-master", 4, 4},
    {FaultKind::kStopStart, "stop-start", 4, 4},
    {FaultKind::kPowerOff, "power-off", 10, 4},
    {FaultKind::kLoseDisk, "lose-disk", 2, 1},
    {FaultKind::kFreezeProcesses, "freeze-processes", 4, 4},
    {FaultKind::kFreezeMachine, "freeze-machine", 4, 4},
    {FaultKind::kFreezeMachineAndClock, "freeze-machine-and-clock", 4, 4},
    {FaultKind::kFreezeOne, "freeze-one", 4, 4},
    {FaultKind::kStartFails, "start-fails", 4, 4},
    {FaultKind::kStopFails, "stop-fails", 4, 1},
    {FaultKind::kHangs, "hangs", 4, 1},
    {FaultKind::kStatusFails, "status-fails", 3, 2},
    {FaultKind::kStatusHangs, "status-hangs", 3, 2},
    {FaultKind::kFailsAFewTimes, "fails-a-few-times", 4, 4},
    {FaultKind::kKillInAChange, "kill-in-a-change", 4, 4},
    {FaultKind::kNoGateway, "no-gateway", 2, 1},
    {FaultKind::kStandby, "standby", 6, 8},
    {FaultKind::kStandbyStay, "standby-stay", 4, 4},
    {FaultKind::kActive, "active", 4, 4},
    {FaultKind::kTakeover, "takeover", 4, 4},
    {FaultKind::kLeaveTwo, "leave-two", 4, 4},
    {FaultKind::kMove, "move", 6, 4},
    {FaultKind::kMoveBack, "move-back", 4, 4},
    {FaultKind::kDies, "dies", 4, 4},
    {FaultKind::kDiesOften, "dies-often", 4, 4},
    {FaultKind::kKillFence, "kill-fence", 8, 4, Need::kFencing},
    {FaultKind::kFenceDevicesDead, "fence-devices-dead", 8, 4, Need::kFencing},
    {FaultKind::kHumanConfirms, "human-confirms", 12, 4, Need::kFencing},
    {FaultKind::kMaintenance, "maintenance", 4, 4},
    {FaultKind::kMaintenanceOff, "maintenance-off", 4, 4},
    {FaultKind::kUpgrade, "upgrade", 4, 4},
    {FaultKind::kPingFlaps, "ping-flaps", 8, 4, Need::kPingNodes},
    {FaultKind::kCarrierFlaps, "carrier-flaps", 4, 4},
    {FaultKind::kServiceBlind, "service-blind", 4, 4},
    {FaultKind::kKillIpfail, "kill-ipfail", 6, 4, Need::kPingNodes},
    {FaultKind::kPingLost, "ping-lost", 8, 4, Need::kPingNodes},
    {FaultKind::kReload, "reload", 6, 4, Need::kReloads},
    {FaultKind::kReloadGroups, "reload-groups", 8, 4, Need::kReloads},
    {FaultKind::kWitnessOff, "witness-off", 8, 0, Need::kWitness},
    {FaultKind::kWitnessCut, "witness-cut", 8, 0, Need::kWitness},
    {FaultKind::kWitnessFrozen, "witness-frozen", 4, 0, Need::kWitness},
    {FaultKind::kWitnessDisk, "witness-disk", 8, 0, Need::kWitness},
    {FaultKind::kWitnessLine, "witness-line", 4, 0, Need::kWitness},
    {FaultKind::kIll, "ill", 16, 0, Need::kHealth},
    {FaultKind::kOldFiles, "old-files", 6, 1},
    {FaultKind::kOldState, "old-state", 8, 1},
    {FaultKind::kOldNode, "old-node", 8, 1},
    {FaultKind::kOldWitness, "old-witness", 12, 0, Need::kWitness},
    {FaultKind::kApply, "apply", 4, 0},
    {FaultKind::kDataCrash, "data-crash", 10, 0, Need::kData},
    {FaultKind::kDataCut, "data-cut", 10, 0, Need::kData},
    {FaultKind::kDataSlow, "data-slow", 6, 0, Need::kData},
    {FaultKind::kDataFails, "data-fails", 6, 0, Need::kData},
    {FaultKind::kDataLost, "data-lost", 4, 0, Need::kDatabase},
    {FaultKind::kDataRebuild, "data-rebuild", 8, 0, Need::kData},
    {FaultKind::kOldData, "old-data", 16, 0, Need::kDatabase},
    {FaultKind::kByHand, "by-hand", 12, 0, Need::kDatabase},
    {FaultKind::kNoVolume, "no-volume", 8, 0, Need::kDatabase},
    {FaultKind::kStateDisk, "state-disk", 6, 0},
    {FaultKind::kSickHost, "sick-host", 10, 0},
    {FaultKind::kDataRestart, "data-restart", 8, 0, Need::kDatabase},
    {FaultKind::kStopGroup, "stop-group", 4, 0},
    {FaultKind::kRestartGroup, "restart-group", 4, 0},
    {FaultKind::kOrderForPeer, "order-for-peer", 4, 0},
    {FaultKind::kLost, "lost", 10, 0},
    {FaultKind::kChange, "change", 4, 0},
    {FaultKind::kCopy, "copy", 4, 0},
    {FaultKind::kNoRoute, "no-route", 4, 0},
    {FaultKind::kReplay, "replay", 4, 0},
    {FaultKind::kBriefCut, "brief-cut", 8, 0},
    {FaultKind::kBlackout, "blackout", 4, 0},
    {FaultKind::kBootBehindCut, "boot-behind-cut", 4, 0},
    {FaultKind::kFenceDevicesLie, "fence-devices-lie", 8, 0, Need::kFencing},
    {FaultKind::kDiskPath, "disk-path", 10, 0, Need::kSharedDisk},
}};
static_assert(std::ranges::adjacent_find(kKindsOfFault, std::greater_equal(), &KindOfFault::kind) ==
                  kKindsOfFault.end(),
              "each kind needs one row, in the order of the enum");

bool is_met(Need need, const ClusterConfig& config) {
    switch (need) {
        case Need::kNothing:
            return true;
        case Need::kWitness:
            return config.witness;
        case Need::kData:
            return config.has_data();
        case Need::kDatabase:
            return config.has_data() && !config.has_mirrors;
        case Need::kFencing:
            return config.fencing;
        case Need::kSharedDisk:
            return std::ranges::any_of(config.groups,
                                       [](const GroupSpec& g) { return g.disk.has_value(); });
        case Need::kPingNodes:
            return config.ping_nodes;
        case Need::kHealth:
            return config.health;
        case Need::kReloads:
            return config.shortest_deadtime.has_value();
    }
    HB_UNREACHABLE();
}

}  // namespace

Weights weights(std::initializer_list<std::pair<FaultKind, unsigned>> chosen) {
    Weights w{};
    for (const auto& [kind, weight] : chosen)
        w[static_cast<std::size_t>(kind)] = weight;
    return w;
}

Weights plain_weights() {
    Weights all{};
    std::ranges::transform(kKindsOfFault, all.begin(), &KindOfFault::plain_weight);
    return all;
}

unsigned weight_in(const ClusterConfig& config, FaultKind kind) {
    const KindOfFault& row = kKindsOfFault.at(static_cast<std::size_t>(kind));
    return is_met(row.need, config) ? row.mixed_weight : 0;
}

bool is_rollback(FaultKind kind) {
    using enum FaultKind;
    return std::ranges::count(
               std::array{kOldFiles, kOldState, kOldNode, kOldWitness, kOldData, kByHand}, kind) >
           0;
}

const char* to_string(FaultKind kind) {
    return kKindsOfFault.at(static_cast<std::size_t>(kind)).name;
}

}  // namespace hb::sim
