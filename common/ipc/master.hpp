// hb-master <-> every daemon, as values. Descriptors travel beside the message that names them.
//
// Order on the channel (fd 3 of the daemon): Hello both ways; Setup and LogFiles; then, at any
// time, the rest. The master never waits for a daemon, and a daemon never for the master.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/config/settings.hpp"
#include "common/ipc/check_memory.hpp"
#include "common/ipc/data.hpp"
#include "common/ipc/files.hpp"
#include "common/ipc/group_files.hpp"
#include "common/ipc/stored.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/host_record.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/ids.hpp"
#include "common/model/parcel.hpp"
#include "common/model/program.hpp"
#include "common/model/readiness.hpp"
#include "common/model/reload_outcome.hpp"
#include "common/model/witness.hpp"
#include "common/wire/frame_keys.hpp"

namespace hb::ipc {

// ---- hb-master to a daemon

// Who may look at the control socket beside root and haclient (`apiauth`): their numbers here.
struct Lookers {
    std::vector<std::uint32_t> uids;
    std::vector<std::uint32_t> gids;
    std::uint32_t readers = 0;  // the group hareader, whose members may only look; 0: none
    HB_FIELDS(Lookers, HB_F_AS(uids, looker_uids, Most{limits::kLookers}),
              HB_F_AS(gids, looker_gids, Most{limits::kLookers}), HB_F(readers))
};

// What a daemon is started with. It can be larger than one message of a channel (a thousand
// groups), so it travels as SetupParts, the first messages after Hello.
struct Setup {
    config::Settings settings;
    NodeId self{};
    // This process's: the node's generation, and the count of starts of this program under this
    // master (1: the first).
    Incarnation incarnation;
    std::string config_dir;  // /etc/ha.d
    std::string run_dir;
    std::string cgroup_tree;  // for resource operations; empty: none can be made
    std::string state_dir;    // for the self-test; empty: there is none
    Lookers lookers;
    // hb-comm only: the highest generation seen of each peer, and the keys.
    std::map<NodeId, std::uint64_t> known_generations;
    std::optional<wire::FrameKeys> keys;
    bool pings_known = false;  // a ping node of the settings has answered this host before
    WitnessWord witness_word;  // hb-membership only: the newest on disk
    FilesMemory files;         // hb-membership only
    Duration suite_age{};      // since the suite was started
    ConfigDigests digests;     // hb-membership only: of the settings before secrets were taken out
    std::vector<CheckMemory> checks = {};  // hb-health only: as its predecessor left them
    DataMemory data = {};                  // hb-membership only
    std::string data_password = {};        // hb-resource only, for the drivers of replicated data
    bool has_weak_key = false;             // the key from which that password comes
    bool is_changing = false;        // hb-resource only: every group begins in maintenance (N2)
    std::uint64_t route_serial = 0;  // hb-resource only: the highest that this host has known (R3)
    std::vector<std::uint64_t> untried_checks = {};  // hb-health only: these have never passed
    std::vector<std::string> page_keys = {};         // hb-resource only, for hb-connections
    StoredFiles stored = {};
    [[nodiscard]] bool respawned() const { return incarnation.respawn > 1; }
    HB_FIELDS(Setup, HB_F(settings), HB_F(self), HB_F(incarnation),
              HB_F(config_dir, Name{kPathBytes}), HB_F(run_dir, Name{kPathBytes}),
              HB_F(cgroup_tree, NameOrNone{kPathBytes}), HB_F(state_dir, NameOrNone{kPathBytes}),
              HB_F(lookers, Spread{}),
              HB_F(known_generations, Most{limits::kNodes}, Given{}, Given{}), HB_F(keys),
              HB_F(pings_known), HB_F(witness_word, Spread{}), HB_F(files, OrNone{}),
              HB_F(suite_age), HB_F(digests, Spread{}), HB_F(checks, Most{limits::kHealthChecks}),
              HB_F(data, OrNone{}), HB_F(data_password, NameOrNone{kPathBytes}), HB_F(has_weak_key),
              HB_F(is_changing), HB_F(untried_checks, Most{limits::kHealthChecks}),
              HB_F(route_serial),
              HB_F(page_keys, Most{limits::kAuthKeys}, Bytes{limits::kPageKeyBytes}),
              HB_F(stored, OrNone{}))
};
inline std::string_view fault(const Setup& setup) {
    return rank(setup.self) < setup.settings.nodes.size()
               ? ""
               : "self: this node is not in the list of nodes";
}

struct SetupPart {
    std::string bytes;
    bool last = false;
    HB_MESSAGE(SetupPart, setup_part, HB_F(bytes, Bytes{limits::kChannelBytes}), HB_F(last))
};

// With one descriptor: our end of a fresh channel to this program. An older one to the same program
// is read to its end first.
struct NeighbourChannel {
    Program program{};
    HB_MESSAGE(NeighbourChannel, neighbour_channel, HB_F(program))
};
// With one descriptor: the listening control socket (hb-membership only).
struct ControlSocket {
    HB_MESSAGE(ControlSocket, control_socket)
};
// With one descriptor: the channel to the process that makes the health checks of this user
// (hb-health only). It replaces an older one.
struct CheckerChannel {
    std::string user;
    HB_MESSAGE(CheckerChannel, checker_channel, HB_F(user, Name{kPathBytes}))
};
// With as many descriptors as are true, in this order, opened for appending. Again after a
// rotation.
struct LogFiles {
    bool logfile = false;
    bool debugfile = false;
    HB_MESSAGE(LogFiles, log_files, HB_F(logfile), HB_F(debugfile))
};
// The answer to OpenLine (hb-comm only): with one descriptor, or with the reason why not.
struct LineOpened {
    std::string device;
    std::string problem;  // empty: the descriptor is there
    HB_MESSAGE(LineOpened, line_opened, HB_F(device, Name{limits::kLinkNameBytes}), HB_F(problem))
};
// The configuration was read again. What a daemon would be started with now, encoded as a Setup, in
// parts; it is looked at and kept, nothing is changed: the answer is SettingsPrepared.
struct SettingsPart {
    std::string bytes;
    bool last = false;
    HB_MESSAGE(SettingsPart, settings_part, HB_F(bytes, Bytes{limits::kChannelBytes}), HB_F(last))
};
// What was prepared is in effect from now on (the answer is SettingsAdopted), or is forgotten.
struct CommitSettings {
    HB_MESSAGE(CommitSettings, commit_settings)
};
struct AbandonSettings {
    HB_MESSAGE(AbandonSettings, abandon_settings)
};
// The answer to ReloadRequest.
struct ReloadAnswer {
    std::uint64_t id = 0;
    ReloadOutcome outcome;
    HB_MESSAGE(ReloadAnswer, reload_answer, HB_F(id), HB_F(outcome))
};
// The suite stops: hb-resource leaves the cluster (T12) and says LeaveDone, all others exit.
struct Stop {
    HB_MESSAGE(Stop, stop)
};
// How much is for debugging from now on, 0 to 255, instead of what Setup said.
struct LogLevel {
    unsigned debug = 0;
    HB_MESSAGE(LogLevel, log_level, HB_F(debug, Within{0, limits::kDebugMax}))
};

// hb-membership only: this word is on disk.
struct WitnessKept {
    WitnessWord word;
    HB_MESSAGE(WitnessKept, witness_kept, HB_F(word, Spread{}))
};

// hb-membership only: whether the installed programs are other ones than those that run.
struct ProgramsOnDisk {
    bool are_replaced = false;
    HB_MESSAGE(ProgramsOnDisk, programs_on_disk, HB_F(are_replaced))
};

// hb-membership only: all that is wrong on this host now.
struct HostTroubles {
    std::vector<HostTrouble> troubles;
    HostRecord record = {};
    ChangeNotice notice = {};  // of the change in `record`
    HostReadiness readiness = {};
    HB_MESSAGE(HostTroubles, host_troubles, HB_F(troubles, Most{HostTrouble::kMost}),
               HB_F(record, Spread{}), HB_F(notice, OrNone{}), HB_F(readiness, OrNone{}))
};

// hb-notify and hb-web are asked, too. The answer is StillHere.
struct AreYouThere {
    HB_MESSAGE(AreYouThere, are_you_there)
};

// A check with `on=owner` has passed on some node. hb-membership tells hb-master, which remembers
// it and tells hb-health.
struct CheckPassed {
    std::uint64_t question = 0;  // as in CheckMemory
    HB_MESSAGE(CheckPassed, check_passed, HB_F(question))
};

using MasterToDaemon =
    std::variant<SetupPart, NeighbourChannel, ControlSocket, LogFiles, Stop, LineOpened,
                 SettingsPart, CommitSettings, AbandonSettings, ReloadAnswer, LogLevel, WitnessKept,
                 FilesDone, CheckerChannel, ProgramsOnDisk, HostTroubles, AreYouThere, DataKept,
                 CheckPassed, Parcel, FilesStanding, Stored>;

// ---- a daemon to hb-master

// Setup is in effect: sockets are open, what can start has started.
struct Ready {
    HB_MESSAGE(Ready, ready)
};
// hb-comm: keep on disk.
struct RememberGeneration {
    NodeId peer{};
    std::uint64_t generation = 0;
    HB_MESSAGE(RememberGeneration, remember_generation, HB_F(peer), HB_F(generation, Given{}))
};
// hb-comm: open this serial line, which ha.cf names, for me. Its own descriptor is closed.
struct OpenLine {
    std::string device;
    HB_MESSAGE(OpenLine, open_line, HB_F(device, Name{limits::kLinkNameBytes}))
};
// hb-comm: this ping node has answered, to be remembered across restarts.
struct RememberPing {
    std::string name;
    HB_MESSAGE(RememberPing, remember_ping, HB_F(name, Name{limits::kPingNameBytes}))
};
// hb-resource: keep this on disk (R3).
struct RememberRouteSerial {
    std::uint64_t serial = 0;
    HB_MESSAGE(RememberRouteSerial, remember_route_serial, HB_F(serial, Given{}))
};
// hb-resource: an admin has run `hactl cleanup` for these groups.
struct CleanedUp {
    std::vector<GroupName> groups;
    HB_MESSAGE(CleanedUp, cleaned_up,
               HB_F(groups, Most{limits::kGroups}, Name{limits::kGroupNameBytes}))
};
// hb-membership: keep this on disk (Q2). Answered by WitnessKept.
struct RememberWitness {
    WitnessWord word;
    HB_MESSAGE(RememberWitness, remember_witness, HB_F(word, Spread{}))
};
// hb-health: keep this for my successor, in place of the last one.
struct RememberChecks {
    std::vector<CheckMemory> checks;
    HB_MESSAGE(RememberChecks, remember_checks, HB_F(checks, Most{limits::kHealthChecks}))
};
// hb-health: the checker of this user no longer answers, and is to be replaced.
struct CheckerSilent {
    std::string user;
    HB_MESSAGE(CheckerSilent, checker_silent, HB_F(user, Name{kPathBytes}))
};
// A neighbour sent what does not decode or may not be, or does not read: it is to be respawned.
struct Fault {
    Program neighbour{};
    std::string reason;
    HB_MESSAGE(Fault, fault, HB_F(neighbour), HB_F(reason))
};
// hb-resource: an agent call is about to run in this process group / has ended (its leader is not
// reaped yet). Calls without an end are killed before a new hb-resource starts, with the cgroup of
// that number.
struct CallStarted {
    std::int32_t group = 0;
    std::uint32_t cgroup = 0;  // 0: none
    HB_MESSAGE(CallStarted, call_started, HB_F(group, Within{2, INT32_MAX}), HB_F(cgroup))
};
struct CallFinished {
    std::int32_t group = 0;
    HB_MESSAGE(CallFinished, call_finished, HB_F(group, Within{2, INT32_MAX}))
};
// hb-resource: nothing more will be stopped and every peer that is heard knows: the answer to Stop.
struct LeaveDone {
    bool all_stopped = true;  // false: a stop failed, something still runs (not: is in maintenance)
    HB_MESSAGE(LeaveDone, leave_done, HB_F(all_stopped))
};
// Where a watchdog is configured, every watchdog_report_interval(): this daemon's loop works.
struct Alive {
    bool well = true;  // false: it wants the host to be reset (G5)
    HB_MESSAGE(Alive, alive, HB_F(well))
};
// hb-comm: the UDP or ICMP socket that travels beside it wants a receive buffer of
// limits::kReceiveBytes, which only root can give beyond net.core.rmem_max.
struct EnlargeBuffer {
    HB_MESSAGE(EnlargeBuffer, enlarge_buffer)
};
// hb-membership: an admin wants this LogLevel for all. It comes back as one.
struct SetLogLevel {
    unsigned debug = 0;
    std::string who;  // "root (pid 812)"
    HB_MESSAGE(SetLogLevel, set_log_level, HB_F(debug, Within{0, limits::kDebugMax}), HB_F(who))
};

// The last SettingsPart came. `problem`: why it cannot be had; empty: it can.
struct SettingsPrepared {
    std::string problem;
    HB_MESSAGE(SettingsPrepared, settings_prepared, HB_F(problem))
};
struct SettingsAdopted {
    HB_MESSAGE(SettingsAdopted, settings_adopted)
};
// hb-membership: an admin wants the configuration to be read again, or to know what that would do.
struct ReloadRequest {
    std::uint64_t id = 0;
    bool dry_run = false;
    std::string who;  // "root (pid 812)"
    HB_MESSAGE(ReloadRequest, reload_request, HB_F(id), HB_F(dry_run), HB_F(who))
};

// The loop of this process works. hb-notify and hb-web also send it when their trouble changes.
struct StillHere {
    std::optional<HostTrouble> trouble;  // for those two, hb-master fills in `about`
    bool is_listening = false;           // only those two say it
    HB_MESSAGE(StillHere, still_here, HB_F(trouble), HB_F(is_listening))
};

using DaemonToMaster =
    std::variant<Ready, RememberGeneration, Fault, CallStarted, CallFinished, LeaveDone, Alive,
                 EnlargeBuffer, OpenLine, SettingsPrepared, SettingsAdopted, ReloadRequest,
                 SetLogLevel, RememberPing, RememberWitness, FilesOrder, RememberChecks,
                 CheckerSilent, StillHere, RememberData, RememberRouteSerial, NextPhase,
                 CheckPassed, Parcel, PeersFiles, FilesUse, Store, CleanedUp>;

}  // namespace hb::ipc
