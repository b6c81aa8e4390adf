// The faults and the admin's commands that a history is made of. Each is one row of a table, which
// says how it is done and repaired, and what it may do to a cluster. The planner, the player and
// the judges know no row by its name.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/ha-lab/chaos/hands.hpp"
#include "tests/ha-lab/chaos/profile.hpp"

namespace hb::chaos {

// What a step may do to a cluster, as bits. The judges conclude from these what is still promised.
using Effects = std::uint64_t;
inline constexpr Effects kMovesAny = 1U << 0;    // any group may stop because of it
inline constexpr Effects kMovesGroup = 1U << 1;  // the step's group may
inline constexpr Effects kCutsServiceLink = 1U << 2;
inline constexpr Effects kCutsOtherLink = 1U << 3;
inline constexpr Effects kCutsHeartbeats = kCutsServiceLink | kCutsOtherLink;
inline constexpr Effects kHidesAddress = 1U << 4;    // the owner does not answer for its address
inline constexpr Effects kLosesWitness = 1U << 5;    // the nodes may set the witness aside
inline constexpr Effects kEndsSuite = 1U << 6;       // on the step's node
inline constexpr Effects kEndsDaemon = 1U << 7;      // the one that the step's choice names
inline constexpr Effects kLosesMemory = 1U << 8;     // the node boots
inline constexpr Effects kAbandonsGroups = 1U << 9;  // they run, and nothing is left to stop them
inline constexpr Effects kStartsCopy = 1U << 10;     // of the step's group, behind the suite's back
inline constexpr Effects kBreaksService = 1U << 11;  // it ends, or fails to start
inline constexpr Effects kSlowsService = 1U << 12;
inline constexpr Effects kMaintains = 1U << 13;
inline constexpr Effects kChangesFiles = 1U << 14;
inline constexpr Effects kIsTakenOver = 1U << 15;      // other nodes have to take the node's groups
inline constexpr Effects kIsProblem = 1U << 16;        // every node's status has to name a problem
inline constexpr Effects kRestartsSuites = 1U << 17;   // on all nodes, with a new generation
inline constexpr Effects kKillsOwnDaemons = 1U << 18;  // the command does, on the step's node
inline constexpr Effects kRemovesGuest = 1U << 19;
inline constexpr Effects kAddsGuest = 1U << 20;
inline constexpr Effects kChangesNodes = kRemovesGuest | kAddsGuest;
inline constexpr Effects kCutsReplication = 1U << 21;
inline constexpr Effects kDiscardsCopy = 1U << 22;  // of the data, because the admin asks for it
inline constexpr Effects kRollsBack = 1U << 23;     // a disk returns to an earlier state
inline constexpr Effects kForgetsVotes = 1U << 24;  // so a second primary may get its permission
inline constexpr Effects kRevertsFiles = 1U << 25;  // perhaps to a key that no other node has
inline constexpr Effects kBootsTwice = 1U << 26;    // without its data, and at the repair with it
inline constexpr Effects kTouchesDisk = kRollsBack | kBootsTwice;
inline constexpr Effects kFreezes = 1U << 27;    // all processes of the step's node
inline constexpr Effects kHarmsDisk = 1U << 28;  // it is full, or it hangs
inline constexpr Effects kHangsDisk = 1U << 29;
inline constexpr Effects kBlocksData = 1U << 30;      // the harmed disk is that of the database
inline constexpr Effects kDeclaresLost = 1ULL << 31;  // the step's node
inline constexpr Effects kAcceptsLoss = 1ULL << 32;   // of the commits that only that node has
inline constexpr Effects kReplacesHost = 1ULL << 33;
inline constexpr Effects kRestoresBackup = 1ULL << 34;  // of the database, as the admin wants it
// The manual attaches conditions to these commands, so a round is built around one of them.
inline constexpr Effects kIsRescue = kDeclaresLost | kReplacesHost | kRestoresBackup;
inline constexpr Effects kSlowsData = 1ULL << 35;  // recoveries or checkpoints take long
inline constexpr Effects kOutgrowsVolume = 1ULL << 36;
// These need a database that takes writes, so a round begins with one of them.
inline constexpr Effects kIsStrain = kSlowsData | kOutgrowsVolume;
inline constexpr Effects kNeedsBlackout = 1ULL << 37;  // it shows when all nodes have lost power
inline constexpr Effects kOnlyFollows = 1ULL << 38;    // it is brought, and never drawn
inline constexpr Effects kHarmsDevice = 1ULL << 39;    // the fence device of the step's node
inline constexpr Effects kAlwaysLies = 1ULL << 41;     // so the regular check can find it out
inline constexpr Effects kPausesWatchdog = 1ULL << 42;
inline constexpr Effects kHangsStop = 1ULL << 43;
inline constexpr Effects kHangsPath = 1ULL << 44;  // to the shared disk
// An admin does this in working hours, and expects neither clients nor the pager to notice.
inline constexpr Effects kIsPlanned = 1ULL << 45;
inline constexpr Effects kWithdrawsNode = 1ULL << 46;  // so another one has to be there
// The judges do not know what fencing and watchdogs make of these steps.
inline constexpr Effects kNotWithSharedDisk =
    kTouchesDisk | kIsRescue | kChangesFiles | kKillsOwnDaemons | kStartsCopy | kHarmsDisk;

// The choices of a step that restores: the backup from before the first round, or before its own.
inline constexpr std::string_view kFirstBackup = "first";
inline constexpr std::string_view kLatestBackup = "latest";

// The choice of a step that pulls a cable so that the interface notices.
inline constexpr std::string_view kCarrierLost = "lost";
// That of a firewall that drops the heartbeats of both directions.
inline constexpr std::string_view kBothWays = "all";

// What the exit code 0 of a command says.
enum class Claim {
    kNothing,
    kGroupHere,       // the step's group runs on the step's node
    kGroupOnOther,    // it runs on the step's other node
    kNothingHere,     // all groups have left the step's node
    kLeftAlone,       // no group is started or stopped until the step is undone
    kKeysEverywhere,  // all nodes have the same keys
    kGroupStopped,    // the step's group runs nowhere until the step is undone
    kGroupRestarted,  // its service has been started anew
    kAllGroupsRun,    // but for those that an admin has stopped
    kFilesPass,       // the files of the group pass their test
    kUpgraded,        // all nodes run the installed programs
    kDataRestarted,   // the earlier server acknowledges nothing any more
    kDataRestored,    // the commits after the backup are not served
};

// How long a step lasts until its repair.
enum class Length { kNone, kMoment, kAny, kLong, kSickness, kStrain };

// Which node a step needs, in relation to its group at the beginning of the round.
enum class Aim { kAnyNode, kOwner, kStandby };

// What an admin does when the status names a problem that the manual leaves to an admin.
struct Remedy {
    std::string_view problem;  // an id of `hactl status --json`
    std::string_view command;  // given on the node that names the problem
};

inline constexpr std::string_view kCleanup = "cleanup";

struct Kind;

// One fault with its repair, or one command.
struct Step {
    const Kind* kind = nullptr;
    Time at{};  // since its round began
    Time lasts{};
    unsigned node = 1;
    unsigned other = 2;  // never the same as `node`
    std::string group;
    std::string choice;
    Aim aim = Aim::kAnyNode;  // the player replaces `node` if that does not suit

    // The node on which its command is given.
    [[nodiscard]] unsigned desk() const;
    // Replaces {node}, {other}, {group} and {choice}.
    [[nodiscard]] std::string fill(std::string_view text) const;
    // For people: what happens at its beginning, and at its repair.
    [[nodiscard]] std::string beginning() const;
    [[nodiscard]] std::string ending() const;
};

struct Kind {
    using Deed = void (*)(Hands&, const Step&);

    std::string_view name;
    std::string_view since;  // the first version of the suite that it fits; empty: all
    unsigned weight = 2;     // how often it is drawn, in relation to the others
    bool (*fits)(const Profile&) = nullptr;  // none: it fits every profile
    Effects effects = 0;
    Length length = Length::kNone;
    // Steps that occupy the same thing never overlap, because one's repair would end both.
    std::string_view occupies;
    std::vector<std::string_view> choices;
    Parts restores = 0;        // from the backup that the choice names
    std::string_view group;    // empty: any
    std::string_view brings;   // the kind that has to follow for this one to show; may be {choice}
    Aim aim = Aim::kAnyNode;   // elsewhere it does nothing, or is refused
    std::string_view problem;  // the id by which the status has to name it

    std::string_view told;
    Deed begin = nullptr;
    std::string_view command;  // arguments of hactl; given after `begin`, and not waited for
    Claim claim = Claim::kNothing;

    std::string_view told_repair;
    Deed repair = nullptr;
    std::string_view undo;    // arguments of hactl
    bool interrupts = false;  // at the end of the step its command is killed

    // After the round, the admin repeats the command if it has not ended with 0.
    bool must_be_finished = false;
    // Repeated instead of the command while another edit is unfinished too, as hactl advises.
    std::string_view narrower_command = {};
    std::vector<Remedy> remedies;
    // The kind of step by which an admin ends a copy, or replaces files, that the suite leaves
    // alone.
    std::string_view taken_back_by;

    [[nodiscard]] bool suits(const Profile& profile) const {
        if (profile.has_disk() && has(kNotWithSharedDisk)) return false;
        return fits == nullptr || fits(profile);
    }
    [[nodiscard]] bool has(Effects any) const { return (effects & any) != 0; }
};

[[nodiscard]] const std::vector<Kind>& kinds();
// Null if there is none of that name.
[[nodiscard]] const Kind* find_kind(std::string_view name);

}  // namespace hb::chaos
