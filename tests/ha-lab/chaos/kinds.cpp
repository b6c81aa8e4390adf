#include "tests/ha-lab/chaos/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "tests/ha-lab/chaos/kind_rows.hpp"

namespace hb::chaos {
namespace {

using Wire = Hands::Wire;

bool has_witness(const Profile& profile) {
    return profile.witness;
}

bool has_third_node(const Profile& profile) {
    return profile.nodes > 2;
}

bool changes_nodes(const Profile& profile) {
    return profile.changes_nodes;
}

bool is_routed(const Profile& profile) {
    return profile.is_routed;
}

// The condition has the name of the kind.
void begin_condition(Hands& h, const Step& s) {
    h.set_condition(s.node, std::string(s.kind->name), s.choice.empty() ? "yes" : s.choice);
}

void end_condition(Hands& h, const Step& s) {
    h.set_condition(s.node, std::string(s.kind->name), "");
}

void edit_files(Hands& h, const Step& s) {
    h.edit_files(s.node);
}

void edit_site(Hands& h, const Step& s) {
    h.edit_site(s.node);
}

void start_suite(Hands& h, const Step& s) {
    h.start_suite(s.node);
}

void heal(Hands& h, const Step& /*step*/) {
    h.heal();
}

void boot(Hands& h, const Step& s) {
    h.boot(s.node);
}

void restore_node(Hands& h, const Step& s) {
    h.power_off(s.node);
    h.restore(s.node, s.kind->restores, s.choice);
}

void reboot(Hands& h, unsigned node, bool has_volume) {
    h.power_off(node);
    h.attach_volume(node, has_volume);
    h.boot(node);
}

constexpr Effects kReboots = kMovesAny | kEndsSuite | kLosesMemory;
// The node forgets what it has agreed about the witness, and may restart to catch up.
constexpr Effects kOldState = kForgetsVotes | kLosesWitness | kRestartsSuites;
constexpr Effects kOldFiles = kRevertsFiles | kRestartsSuites;

const std::vector<std::string_view> kBackups = {kFirstBackup, kLatestBackup};

const std::vector<Kind> kKinds = {
    // --- the network
    {.name = "all-cables",
     .weight = 9,
     .effects = kMovesAny | kCutsHeartbeats | kHidesAddress | kIsTakenOver | kIsProblem,
     .length = Length::kAny,
     .occupies = "the cables of {node}",
     .choices = {"kept", kCarrierLost},
     .told = "{node} loses all cables, carrier {choice}",
     .begin =
         [](Hands& h, const Step& s) {
             h.pull(s.node, Wire::kHeartbeat, s.choice == "kept");
             h.pull(s.node, Wire::kService, s.choice == "kept");
         },
     .told_repair = "{node} has its cables again",
     .repair =
         [](Hands& h, const Step& s) {
             h.plug(s.node, Wire::kService);
             h.plug(s.node, Wire::kHeartbeat);
         }},
    // The way to the witness begins with this cable.
    {.name = "service-cable",
     .effects = kMovesAny | kCutsServiceLink | kHidesAddress | kLosesWitness | kIsProblem,
     .length = Length::kAny,
     .occupies = "the cables of {node}",
     .choices = {"kept", kCarrierLost},
     .told = "{node} loses its service cable, carrier {choice}",
     .begin = [](Hands& h, const Step& s) { h.pull(s.node, Wire::kService, s.choice == "kept"); },
     .told_repair = "{node} has its service cable again",
     .repair = [](Hands& h, const Step& s) { h.plug(s.node, Wire::kService); }},
    {.name = "heartbeat-cable",
     .effects = kCutsOtherLink | kIsProblem,
     .length = Length::kAny,
     .occupies = "the cables of {node}",
     .choices = {"kept", kCarrierLost},
     .told = "{node} loses its heartbeat cable, carrier {choice}",
     .begin = [](Hands& h, const Step& s) { h.pull(s.node, Wire::kHeartbeat, s.choice == "kept"); },
     .told_repair = "{node} has its heartbeat cable again",
     .repair = [](Hands& h, const Step& s) { h.plug(s.node, Wire::kHeartbeat); }},
    {.name = "firewall",
     .weight = 3,
     .effects = kMovesAny | kCutsHeartbeats | kIsProblem,
     .length = Length::kAny,
     .occupies = "the firewall of {node}",
     .choices = {"inbound", "outbound", kBothWays},
     .told = "the firewall of {node} drops {choice} heartbeats",
     .begin =
         [](Hands& h, const Step& s) {
             h.drop_heartbeats(s.node, s.choice != "outbound", s.choice != "inbound");
         },
     .told_repair = "the firewall of {node} is open again",
     .repair = [](Hands& h, const Step& s) { h.drop_heartbeats(s.node, false, false); }},
    {.name = "split",
     .weight = 3,
     .effects = kMovesAny | kCutsHeartbeats | kHidesAddress | kIsProblem,
     .length = Length::kAny,
     .occupies = "the switches",
     .told = "the switches part {node} from the other nodes",
     .begin = [](Hands& h, const Step& s) { h.split(s.node, {}); },
     .told_repair = "the switches are whole again",
     .repair = heal},
    {.name = "half-split",
     .fits = has_third_node,
     .effects = kMovesAny | kCutsHeartbeats | kHidesAddress,
     .length = Length::kAny,
     .occupies = "the switches",
     .told = "the switches part {node} from {other} only",
     .begin = [](Hands& h, const Step& s) { h.split(s.node, {s.other}); },
     .told_repair = "the switches are whole again",
     .repair = heal},

    // --- hosts and processes
    {.name = "power-off",
     .weight = 6,
     .effects = kReboots | kIsTakenOver | kIsProblem,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .told = "{node} loses power",
     .begin = [](Hands& h, const Step& s) { h.power_off(s.node); },
     .told_repair = "{node} boots",
     .repair = boot},
    {.name = "pause",
     .weight = 4,
     .effects = kMovesAny | kFreezes | kPausesWatchdog | kCutsHeartbeats | kHidesAddress |
                kIsTakenOver | kIsProblem,
     .length = Length::kAny,
     .occupies = "the cables of {node}",
     .told = "{node} is paused like a virtual machine",
     .begin =
         [](Hands& h, const Step& s) {
             h.freeze(s.node, true);
             h.pause_watchdog(s.node, true);
             h.pull(s.node, Wire::kHeartbeat, true);
             h.pull(s.node, Wire::kService, true);
         },
     .told_repair = "{node} resumes",
     .repair =
         [](Hands& h, const Step& s) {
             h.plug(s.node, Wire::kService);
             h.plug(s.node, Wire::kHeartbeat);
             h.freeze(s.node, false);
             h.pause_watchdog(s.node, false);
         }},
    // It occupies the same as a pause, whose repair would end it.
    {.name = "freeze",
     .effects = kMovesAny | kFreezes | kCutsHeartbeats,
     .length = Length::kAny,
     .occupies = "the cables of {node}",
     .told = "all processes of {node} are frozen",
     .begin = [](Hands& h, const Step& s) { h.freeze(s.node, true); },
     .told_repair = "the processes of {node} go on",
     .repair = [](Hands& h, const Step& s) { h.freeze(s.node, false); }},
    {.name = "kill-daemon",
     .weight = 5,
     .effects = kEndsDaemon,
     .choices = {"hb-comm", "hb-membership", "hb-resource"},
     .told = "{choice} of {node} is killed",
     .begin = [](Hands& h, const Step& s) { h.kill(s.node, s.choice); }},
    {.name = "kill-master",
     .effects = kMovesAny | kEndsSuite,
     .told = "hb-master of {node} is killed",
     .begin = [](Hands& h, const Step& s) { h.kill(s.node, "hb-master"); }},
    {.name = "kill-all",
     .weight = 1,
     .effects = kMovesAny | kEndsSuite | kAbandonsGroups | kIsProblem,
     .length = Length::kAny,
     .occupies = "the suite of {node}",
     .told = "all processes of {node} are killed",
     .begin = [](Hands& h, const Step& s) { h.kill_everything(s.node); },
     .told_repair = "{node} is cleaned up, and starts the suite",
     .repair = start_suite},
    {.name = "stop",
     .effects = kMovesAny | kEndsSuite | kIsTakenOver | kIsPlanned | kWithdrawsNode,
     .length = Length::kAny,
     .occupies = "the suite of {node}",
     .told = "the suite is stopped on {node}",
     .begin = [](Hands& h, const Step& s) { h.stop_suite(s.node); },
     .told_repair = "the suite is started on {node}",
     .repair = start_suite},
    {.name = "reboot",
     .weight = 6,
     .effects = kReboots | kIsTakenOver | kIsPlanned | kWithdrawsNode,
     .length = Length::kAny,
     .occupies = "the suite of {node}",
     .told = "{node} is shut down in order",
     .begin = [](Hands& h, const Step& s) { h.shut_down(s.node); },
     .told_repair = "{node} boots as soon as it is off",
     .repair = [](Hands& h, const Step& s) { h.boot_after_shutdown(s.node); }},
    {.name = "witness-cable",
     .weight = 1,
     .fits = has_witness,
     .effects = kLosesWitness | kIsProblem,
     .length = Length::kAny,
     .occupies = "the cable of the witness",
     .told = "the witness loses its cable",
     .begin = [](Hands& h, const Step&) { h.connect_witness(false); },
     .told_repair = "the witness has its cable again",
     .repair = [](Hands& h, const Step&) { h.connect_witness(true); }},
    {.name = "kill-witness",
     .weight = 1,
     .fits = has_witness,
     .effects = kLosesWitness | kIsProblem,
     .length = Length::kAny,
     .occupies = "hb-witness",
     .told = "hb-witness is killed",
     .begin = [](Hands& h, const Step&) { h.run_witness(false); },
     .told_repair = "hb-witness is started",
     .repair = [](Hands& h, const Step&) { h.run_witness(true); }},

    // --- disks
    {.name = "state-full",
     .since = kVersionWithSelfTests,
     .effects = kHarmsDisk | kIsProblem,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .problem = "disk-full",
     .told = "the state disk of {node} is full",
     .begin = [](Hands& h, const Step& s) { h.fill_disk(s.node, kState, true); },
     .told_repair = "the state disk of {node} has room again",
     .repair = [](Hands& h, const Step& s) { h.fill_disk(s.node, kState, false); }},
    {.name = "state-hangs",
     .since = kVersionWithSelfTests,
     .effects = kHarmsDisk | kHangsDisk | kIsProblem,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .problem = "host-sick",
     .told = "the state disk of {node} hangs",
     .begin = [](Hands& h, const Step& s) { h.hang_disk(s.node, kState, true); },
     .told_repair = "the state disk of {node} works again",
     .repair = [](Hands& h, const Step& s) { h.hang_disk(s.node, kState, false); }},
    {.name = "volume-full",
     .since = kVersionWithSelfTests,
     .fits = has_database,
     .effects = kHarmsDisk | kBlocksData | kMovesGroup | kBreaksService,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .group = kDataGroup,
     .told = "the data volume of {node} is full",
     .begin = [](Hands& h, const Step& s) { h.fill_disk(s.node, kVolume, true); },
     .told_repair = "the data volume of {node} has room again",
     .repair = [](Hands& h, const Step& s) { h.fill_disk(s.node, kVolume, false); },
     .remedies = kCleanUp},
    {.name = "volume-hangs",
     .since = kVersionWithSelfTests,
     .fits = has_database,
     .effects = kHarmsDisk | kHangsDisk | kBlocksData | kMovesGroup,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .group = kDataGroup,
     .told = "the data volume of {node} hangs",
     .begin = [](Hands& h, const Step& s) { h.hang_disk(s.node, kVolume, true); },
     .told_repair = "the data volume of {node} works again",
     .repair = [](Hands& h, const Step& s) { h.hang_disk(s.node, kVolume, false); }},
    {.name = "all-disks-hang",
     .since = kVersionWithSelfTests,
     .fits = has_database,
     .effects = kHarmsDisk | kHangsDisk | kBlocksData | kMovesAny | kIsProblem,
     .length = Length::kSickness,
     .occupies = "the disks of {node}",
     .problem = "host-sick",
     .told = "the state disk and the data volume of {node} hang",
     .begin =
         [](Hands& h, const Step& s) {
             h.hang_disk(s.node, kState, true);
             h.hang_disk(s.node, kVolume, true);
         },
     .told_repair = "the disks of {node} work again",
     .repair =
         [](Hands& h, const Step& s) {
             h.hang_disk(s.node, kState, false);
             h.hang_disk(s.node, kVolume, false);
         }},
    {.name = "witness-full",
     .since = kVersionWithSelfTests,
     .fits = has_witness,
     .effects = kHarmsDisk | kLosesWitness | kIsProblem,
     .length = Length::kSickness,
     .occupies = "hb-witness",
     .told = "the disk of the witness is full",
     .begin = [](Hands& h, const Step& s) { h.fill_disk(s.node, kBallots, true); },
     .told_repair = "the disk of the witness has room again",
     .repair = [](Hands& h, const Step& s) { h.fill_disk(s.node, kBallots, false); }},
    {.name = "restore-data",
     .weight = 4,
     .fits = has_database,
     .effects = kReboots | kIsProblem | kRollsBack,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .choices = kBackups,
     .restores = kData,
     .told = "{node} loses power, and gets its data directory from the {choice} backup",
     .begin = restore_node,
     .told_repair = "{node} boots",
     .repair = boot,
     .remedies = kCleanUp},
    {.name = "restore-volume",
     .weight = 2,
     .fits = has_database,
     .effects = kReboots | kIsProblem | kRollsBack,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .choices = kBackups,
     .restores = kVolume,
     .told = "{node} loses power, and gets its data volume from the {choice} backup",
     .begin = restore_node,
     .told_repair = "{node} boots",
     .repair = boot,
     .remedies = kCleanUp},
    {.name = "restore-state",
     .weight = 2,
     .effects = kReboots | kIsProblem | kRollsBack | kOldState,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .choices = kBackups,
     .restores = kState,
     .told = "{node} loses power, and gets its state directory from the {choice} backup",
     .begin = restore_node,
     .told_repair = "{node} boots",
     .repair = boot,
     .taken_back_by = "copy-files"},
    {.name = "restore-files",
     .weight = 1,
     .effects = kReboots | kIsProblem | kRollsBack | kOldFiles,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .choices = kBackups,
     .restores = kConfiguration,
     .told = "{node} loses power, and gets its configuration from the {choice} backup",
     .begin = restore_node,
     .told_repair = "{node} boots",
     .repair = boot,
     .taken_back_by = "copy-files"},
    {.name = "restore-node",
     .weight = 3,
     .effects = kReboots | kIsProblem | kRollsBack | kOldState | kOldFiles,
     .length = Length::kAny,
     .occupies = "the power of {node}",
     .choices = kBackups,
     .restores = kConfiguration | kState | kVolume,
     .told = "{node} loses power, and gets all its disks from the {choice} backup",
     .begin = restore_node,
     .told_repair = "{node} boots",
     .repair = boot,
     .remedies = kCleanUp,
     .taken_back_by = "copy-files"},
    {.name = "restore-witness",
     .weight = 3,
     .fits = has_witness,
     .effects = kLosesWitness | kRollsBack | kForgetsVotes,
     .length = Length::kMoment,
     .occupies = "hb-witness",
     .choices = kBackups,
     .restores = kBallots,
     .told = "hb-witness is killed, and gets its state from the {choice} backup",
     .begin =
         [](Hands& h, const Step& s) {
             h.run_witness(false);
             h.restore(s.node, s.kind->restores, s.choice);
         },
     .told_repair = "hb-witness is started",
     .repair = [](Hands& h, const Step&) { h.run_witness(true); }},
    {.name = "volume-missing",
     .fits = has_database,
     .effects = kReboots | kIsProblem | kBootsTwice,
     .length = Length::kLong,
     .occupies = "the power of {node}",
     .told = "{node} is reset, and boots without its data volume",
     .begin = [](Hands& h, const Step& s) { reboot(h, s.node, false); },
     .told_repair = "{node} is reset, and boots with its data volume",
     .repair = [](Hands& h, const Step& s) { reboot(h, s.node, true); }},
    {.name = "volume-empty",
     .fits = has_database,
     .effects = kReboots | kRollsBack | kBootsTwice,
     .length = Length::kLong,
     .occupies = "the power of {node}",
     .told = "{node} is reset, and boots with an empty data volume",
     .begin =
         [](Hands& h, const Step& s) {
             h.power_off(s.node);
             h.back_up(s.node, kVolume, "aside");
             h.restore(s.node, kVolume, "nothing");
             h.boot(s.node);
         },
     .told_repair = "{node} is reset, and boots with what its data volume had before",
     .repair =
         [](Hands& h, const Step& s) {
             h.power_off(s.node);
             h.restore(s.node, kVolume, "aside");
             h.boot(s.node);
         },
     .remedies = kCleanUp},
    {.name = "copy-files",
     .fits = [](const Profile&) { return false; },  // it is in no plan
     .effects = kReboots,
     .told = "the admin copies the configuration of {other} to {node}, and resets {node}",
     .begin =
         [](Hands& h, const Step& s) {
             h.power_off(s.node);
             h.copy_files(s.other, s.node);
             h.boot(s.node);
         }},

    // --- BGP
    {.name = "bgp-shutdown",
     .weight = 5,
     .fits = is_routed,
     .effects = kMovesGroup | kIsProblem,
     .length = Length::kAny,
     .occupies = "the sessions of {node}",
     .group = "web",
     .told = "the router shuts its sessions with {node} down",
     .begin = [](Hands& h, const Step& s) { h.allow_bgp(s.node, false); },
     .told_repair = "the router allows sessions with {node} again",
     .repair = [](Hands& h, const Step& s) { h.allow_bgp(s.node, true); }},
    {.name = "kill-bird",
     .weight = 5,
     .fits = is_routed,
     .effects = kMovesGroup | kIsProblem,
     .length = Length::kAny,
     .occupies = "the BIRD of {node}",
     .group = "web",
     .told = "BIRD is killed on {node}",
     .begin = [](Hands& h, const Step& s) { h.run_bird(s.node, false); },
     .told_repair = "BIRD is started on {node}",
     .repair = [](Hands& h, const Step& s) { h.run_bird(s.node, true); }},
    {.name = "kill-hb-bgp",
     .fits = is_routed,
     .told = "hb-bgp of {node} is killed",
     .begin = [](Hands& h, const Step& s) { h.kill(s.node, "hb-bgp"); }},
    {.name = "routes-removed",
     .fits = is_routed,
     .group = "web",
     .aim = Aim::kOwner,
     .told = "another program flushes the suite's routes on {node}",
     .begin = [](Hands& h, const Step& s) { h.remove_routes(s.node); }},

    // --- services
    {.name = "slow-start",
     .weight = 6,
     .effects = kSlowsService,
     .length = Length::kLong,
     .occupies = "the starts of {node}",
     .choices = {"3", "12", "12"},
     .brings = "takeover",
     .told = "starts on {node} take {choice} s",
     .begin = begin_condition,
     .told_repair = "starts on {node} are quick again",
     .repair = end_condition},
    {.name = "slow-stop",
     .effects = kSlowsService,
     .length = Length::kLong,
     .occupies = "the stops of {node}",
     .choices = {"1", "4"},
     .brings = "standby",
     .told = "stops on {node} take {choice} s",
     .begin = begin_condition,
     .told_repair = "stops on {node} are quick again",
     .repair = end_condition,
     .remedies = {{"stop-too-slow", kCleanup}}},
    {.name = "start-fails",
     .weight = 1,
     .effects = kBreaksService,
     .length = Length::kLong,
     .occupies = "the health of {node}",
     .brings = "takeover",
     .told = "starts on {node} fail",
     .begin = begin_condition,
     .told_repair = "starts on {node} succeed again",
     .repair = end_condition,
     .remedies = kCleanUp},
    {.name = "dies-after-start",
     .weight = 1,
     .effects = kBreaksService,
     .length = Length::kLong,
     .occupies = "the health of {node}",
     .brings = "takeover",
     .told = "services on {node} die soon after their start",
     .begin = begin_condition,
     .told_repair = "services on {node} outlive their start again",
     .repair = end_condition,
     .remedies = kCleanUp},
    {.name = "service-dies",
     .effects = kMovesGroup | kBreaksService,
     .aim = Aim::kOwner,
     .told = "the service of {group} dies, if {node} has it",
     .begin = [](Hands& h, const Step& s) { h.call_service(s.node, s.group, "die"); },
     .remedies = kCleanUp},
    {.name = "stray-service",
     .weight = 1,
     .effects = kMovesGroup | kStartsCopy,
     .aim = Aim::kStandby,
     .told = "somebody starts the service of {group} on {node}",
     .begin = [](Hands& h, const Step& s) { h.call_service(s.node, s.group, "stray"); },
     .taken_back_by = "service-dies"},
    {.name = "address-removed",
     .weight = 1,
     .effects = kMovesGroup | kHidesAddress | kBreaksService,
     .group = "web",
     .aim = Aim::kOwner,
     .told = "somebody removes the address of {group}, if {node} has it",
     .begin = [](Hands& h, const Step& s) { h.set_address(s.node, s.group, false); },
     .remedies = kCleanUp},
    {.name = "stray-address",
     .weight = 1,
     .effects = kMovesGroup | kStartsCopy,
     .group = "web",
     .aim = Aim::kStandby,
     .told = "somebody adds the address of {group} on {node}",
     .begin = [](Hands& h, const Step& s) { h.set_address(s.node, s.group, true); }},

    // --- the admin
    {.name = "move",
     .weight = 3,
     .effects = kMovesGroup | kIsPlanned,
     .command = "move {group} {other} --timeout 15",
     .claim = Claim::kGroupOnOther},
    {.name = "takeover",
     .effects = kMovesGroup | kIsPlanned,
     .command = "takeover {group} --timeout 15",
     .claim = Claim::kGroupHere},
    {.name = "failback",
     .weight = 1,
     .effects = kMovesAny | kIsPlanned,
     .command = "failback --timeout 15"},
    {.name = "standby",
     .effects = kMovesAny | kIsPlanned | kWithdrawsNode,
     .brings = "standby-stay",
     .command = "standby --no-wait"},
    {.name = "standby-stay",
     .effects = kMovesAny | kIsPlanned | kWithdrawsNode,
     .length = Length::kAny,
     .command = "standby --stay --timeout 15",
     .claim = Claim::kNothingHere,
     .undo = "active --timeout 15",
     .remedies = {{"node-standby", "active"}}},
    {.name = "maintenance",
     .weight = 3,
     .effects = kMaintains,
     .length = Length::kAny,
     .occupies = "the maintenance",
     .command = "maintenance on --timeout 15",
     .claim = Claim::kLeftAlone,
     .undo = "maintenance off --timeout 15",
     .remedies = {{"maintenance", "maintenance off"}}},
    {.name = "group-stop",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .effects = kMovesGroup,
     .length = Length::kAny,
     .occupies = "the order for {group}",
     .command = "stop {group} --timeout 15",
     .claim = Claim::kGroupStopped,
     .undo = "start {group} --timeout 15"},
    {.name = "group-restart",
     .since = kVersionWithSelfTests,
     .weight = 1,
     .effects = kMovesGroup,
     .command = "restart {group} --timeout 15",
     .claim = Claim::kGroupRestarted},
    {.name = "lost",
     .since = kVersionWithSelfTests,
     .weight = 3,
     .fits = keeps_nodes,
     .effects = kDeclaresLost,
     .command = "lost {node} --yes --timeout 15",
     .claim = Claim::kAllGroupsRun},
    {.name = "lost-with-data",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes_with_database,
     .effects = kDeclaresLost | kAcceptsLoss,
     .command = "lost {node} --yes --accept-data-loss --timeout 15",
     .claim = Claim::kAllGroupsRun},
    {.name = "node-replace",
     .since = kVersionWithSelfTests,
     .fits = keeps_nodes,
     .effects = kReplacesHost | kReboots,
     .told = "{node} is shut down, and an empty host takes its place",
     .begin = [](Hands& h, const Step& s) { h.replace_host(s.node); },
     .command = "node replace {node} --yes"},
    {.name = "upgrade",
     .since = kVersionWithSelfTests,
     .effects = kChangesFiles | kMaintains | kRestartsSuites,
     .told = "all nodes get new programs",
     .begin = [](Hands& h, const Step&) { h.install_programs(); },
     .command = "upgrade --yes",
     .claim = Claim::kUpgraded,
     .remedies = {{"maintenance", "maintenance off"}}},
    {.name = "files-apply",
     .since = kVersionWithSelfTests,
     .effects = kChangesFiles,
     .group = kFilesGroup,
     .told = "a file of {group} is edited on {node}",
     .begin = edit_site,
     .command = "apply --files {group}",
     .must_be_finished = true},
    {.name = "files-apply-interrupted",
     .since = kVersionWithSelfTests,
     .weight = 1,
     .effects = kChangesFiles,
     .length = Length::kMoment,
     .group = kFilesGroup,
     .told = "a file of {group} is edited on {node}",
     .begin = edit_site,
     .command = "apply --files {group}",
     .interrupts = true,
     .must_be_finished = true},
    {.name = "files-broken",
     .since = kVersionWithSelfTests,
     .weight = 1,
     .effects = kChangesFiles,
     .length = Length::kLong,
     .occupies = "the mistake",
     .group = kFilesGroup,
     .told = "the files of {group} on {node} get a mistake",
     .begin = [](Hands& h, const Step& s) { h.break_site(s.node, true); },
     .command = "apply --files {group}",
     .claim = Claim::kFilesPass,
     .told_repair = "the mistake on {node} is taken back",
     .repair = [](Hands& h, const Step& s) { h.break_site(s.node, false); }},
    {.name = "reload", .command = "reload"},
    {.name = "apply",
     .effects = kChangesFiles,
     .told = "haresources of {node} gets another spare group",
     .begin = edit_files,
     .command = "apply",
     .must_be_finished = true,
     .narrower_command = "apply haresources"},
    {.name = "apply-interrupted",
     .weight = 1,
     .effects = kChangesFiles,
     .length = Length::kMoment,
     .told = "haresources of {node} gets another spare group",
     .begin = edit_files,
     .command = "apply",
     .interrupts = true,
     .must_be_finished = true,
     .narrower_command = "apply haresources"},
    {.name = "node-remove",
     .fits = changes_nodes,
     .effects = kMovesAny | kChangesFiles | kMaintains | kRestartsSuites | kRemovesGuest,
     .command = "node remove node3 --yes",
     .must_be_finished = true},
    {.name = "node-add",
     .fits = changes_nodes,
     .effects = kChangesFiles | kMaintains | kRestartsSuites | kAddsGuest,
     .command = "node add node3 --yes",
     .must_be_finished = true},
    {.name = "apply-restart",
     .since = kVersionWithData,
     .effects = kChangesFiles | kMaintains | kRestartsSuites,
     .told = "ha.cf of {node} gets another rtprio",
     .begin = [](Hands& h, const Step& s) { h.edit_setting(s.node); },
     .command = "apply ha.cf --restart",
     .must_be_finished = true},
    {.name = "rehearse-interrupted",
     .since = kVersionWithData,
     .effects = kMovesAny | kKillsOwnDaemons,
     .length = Length::kAny,
     .command = "rehearse --yes --timeout 15 --libexec-dir /media/libexec",
     .interrupts = true},
    {.name = "key-rotate",
     .weight = 4,
     .effects = kChangesFiles,
     .command = "key rotate",
     .claim = Claim::kKeysEverywhere,
     .must_be_finished = true},
    {.name = "key-rotate-interrupted",
     .effects = kChangesFiles,
     .length = Length::kMoment,
     .command = "key rotate",
     .claim = Claim::kKeysEverywhere,
     .interrupts = true,
     .must_be_finished = true},
};

}  // namespace

const std::vector<Kind>& kinds() {
    static const std::vector<Kind> all = [] {
        std::vector<Kind> rows = database_kinds();
        rows.insert(rows.begin(), kKinds.begin(), kKinds.end());
        std::ranges::copy(fencing_kinds(), std::back_inserter(rows));
        return rows;
    }();
    return all;
}

const Kind* find_kind(std::string_view name) {
    const auto found = std::ranges::find(kinds(), name, &Kind::name);
    return found == kinds().end() ? nullptr : &*found;
}

unsigned Step::desk() const {
    return kind->has(kDeclaresLost | kReplacesHost) ? other : node;
}

std::string Step::fill(std::string_view text) const {
    return fmt::format(fmt::runtime(text), fmt::arg("node", fmt::format("node{}", node)),
                       fmt::arg("other", fmt::format("node{}", other)), fmt::arg("group", group),
                       fmt::arg("choice", choice));
}

std::string Step::beginning() const {
    if (kind->command.empty()) return fill(kind->told);
    return fmt::format("{}{}on node{}: hactl {}", fill(kind->told), kind->told.empty() ? "" : "; ",
                       desk(), fill(kind->command));
}

std::string Step::ending() const {
    if (kind->interrupts) return fill("on {node}: that hactl is killed, if it still runs");
    if (!kind->undo.empty()) return fmt::format("on node{}: hactl {}", node, fill(kind->undo));
    return fill(kind->told_repair);
}

}  // namespace hb::chaos
