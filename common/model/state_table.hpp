// The table of state: every file in which a node remembers something, which program writes it, what
// it survives, and what the suite does if it is damaged. docs/internals/state-files.md shows it.
//
// Drivers, agents and the status page are programs of their own, and keep their own files.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/event.hpp"
#include "common/base/fields.hpp"

namespace hb {

enum class StateFile : std::uint8_t {
    kGenerations,
    kData,
    kDataMarks,
    kStopTimes,
    kWitnessAddress,
    kPassedChecks,
    kRehearsed,
    kOutages,
    kOrders,
    kFileHistory,
    kFiles,
    kChange,
    kUnfinished,
    kMaintenance,
    kGroups,
    kStarted,
    kRestarts,
    kCalls,
    kRehearsal,
    kUntried,
    kRoutes,
    kStandby,
    kLost,
    kFalseDevices,
    kPeerWatchdog,
    kChosenCopies,
    kContainers,
    kHere,
    kLastOwner,
    kReservations,
    kPeerAddresses,
    kLocalData,
    kUnlistedMounts,
};
HB_VALUES(StateFile, kGenerations, kUnlistedMounts)

// Each value includes those before it. Only the last one is kept in the state directory.
enum class Survives : std::uint8_t {
    kCrash,    // also a restart by which the suite changes its configuration
    kRestart,  // by an admin; the file goes at the next boot, as the resources do
    kPowerLoss,
};

enum class IfDamaged : std::uint8_t {
    kForgotten,
    kSetAside,  // as NAME.unusable, so that no later start believes it
    kNoStart,
};

struct StateRow {
    StateFile file{};
    const char* name = "";
    std::string_view writer;  // the only program that makes its text
    Survives survives{};
    std::size_t most_bytes = 0;  // of a text that hb-master writes for a daemon (ipc::Store)
    IfDamaged if_damaged = IfDamaged::kForgotten;
    // The log events for a file that cannot be read, and for one that cannot be written.
    const char* lost = "state-lost";
    const char* unsaved = "state-not-kept";
    Level level = Level::kWarn;
};

inline constexpr auto kStateTable = [] {
    using enum StateFile;
    using enum Survives;
    using enum IfDamaged;
    constexpr Level kError = Level::kError;
    constexpr std::size_t kKiB = 1024;
    return std::to_array<StateRow>({
        {kGenerations, "generations", "hb-master", kPowerLoss, 0, kForgotten, "generation-new",
         "generation-not-kept", kError},
        {kData, "data", "hb-master", kPowerLoss, 0, kSetAside, "data-records-lost", "data-not-kept",
         kError},
        {kDataMarks, "data-marks", "hb-resource", kPowerLoss, 32 * kKiB, kForgotten,
         "data-marks-lost", "state-not-kept", kError},
        {kStopTimes, "stop-times", "hb-resource", kPowerLoss, 512 * kKiB},
        {kWitnessAddress, "witness-address", "hb-comm", kPowerLoss, 8 * kKiB, kForgotten,
         "state-lost", "witness-address-not-kept"},
        {kPassedChecks, "passed-checks", "hb-master", kPowerLoss},
        {kRehearsed, "rehearsed", "hb-finish", kPowerLoss},
        {kOutages, "outages", "hb-membership", kPowerLoss, 256 * kKiB},
        {kOrders, "orders", "hb-resource", kPowerLoss, 256 * kKiB},
        {kFileHistory, "file-history", "hb-master", kPowerLoss, 0, kForgotten, "history-not-kept",
         "history-not-kept"},
        {kFiles, "files", "hb-master", kPowerLoss},
        {kChange, "change", "hb-master", kPowerLoss, 0, kNoStart},
        {kUnfinished, "unfinished", "hactl", kPowerLoss},
        {kMaintenance, "maintenance", "hb-resource", kRestart},
        {kGroups, "groups", "hb-resource", kRestart},
        {kStarted, "started", "hb-resource", kRestart},
        {kRestarts, "restarts", "hb-resource", kRestart},
        {kCalls, "calls", "hb-master", kRestart},
        {kRehearsal, "rehearsal", "hactl", kRestart},
        // `hactl join` leaves the first one.
        {kUntried, "untried", "hb-resource", kPowerLoss, 256 * kKiB},
        {kRoutes, "routes", "hb-resource", kRestart},
        {kStandby, "standby", "hb-resource", kCrash},
        {kLost, "lost", "hb-resource", kCrash},
        {kFalseDevices, "false-devices", "hb-resource", kPowerLoss, 32 * kKiB},
        {kPeerWatchdog, "peer-watchdog", "hb-resource", kPowerLoss, kKiB},
        {kChosenCopies, "chosen-copies", "hb-resource", kPowerLoss, 32 * kKiB},
        {kContainers, "containers", "hb-resource", kPowerLoss, 256 * kKiB},  // for Docker's guard
        // Every user may read its copy in the run directory, which systemd-tmpfiles makes at boot.
        {kHere, "here", "hb-master", kPowerLoss},
        {kLastOwner, "last-owner", "hb-resource", kRestart},
        {kReservations, "reservations", "hb-resource", kPowerLoss, 256 * kKiB},
        {kPeerAddresses, "peer-addresses", "hb-resource", kPowerLoss, 256 * kKiB},
        {kLocalData, "local-data", "hb-master", kPowerLoss},
        {kUnlistedMounts, "unlisted-mounts", "hb-master", kRestart},
    });
}();

[[nodiscard]] constexpr const StateRow& state_row(StateFile file) {
    return kStateTable.at(static_cast<std::size_t>(file));
}

[[nodiscard]] inline std::string state_path(const std::string& directory, StateFile file) {
    return directory + "/" + state_row(file).name;
}

[[nodiscard]] inline Event state_lost(const std::string& directory, StateFile file,
                                      const std::string& why) {
    const StateRow& row = state_row(file);
    const std::string path = state_path(directory, file);
    std::string text = path + " cannot be used (" + why + "). ";
    if (row.if_damaged == IfDamaged::kSetAside)
        text += "The file was renamed to " + path + ".unusable. ";
    return {row.lost, row.level, text + "This node continues without it", {}};
}

}  // namespace hb
