// The table of state: every file in which a node remembers something, what that file survives, and
// what the suite does if it is damaged. docs/reference/service.md shows it.
//
// Drivers, agents and the status page are programs of their own, and keep their own files.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "common/base/event.hpp"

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
};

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
    Survives survives{};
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
    return std::to_array<StateRow>({
        {kGenerations, "generations", kPowerLoss, kForgotten, "generation-new",
         "generation-not-kept", kError},
        {kData, "data", kPowerLoss, kSetAside, "data-records-lost", "data-not-kept", kError},
        {kDataMarks, "data-marks", kPowerLoss, kForgotten, "data-marks-lost", "state-not-kept",
         kError},
        {kStopTimes, "stop-times", kPowerLoss},
        {kWitnessAddress, "witness-address", kPowerLoss, kForgotten, "state-lost",
         "witness-address-not-kept"},
        {kPassedChecks, "passed-checks", kPowerLoss},
        {kRehearsed, "rehearsed", kPowerLoss},
        {kOutages, "outages", kPowerLoss},
        {kOrders, "orders", kPowerLoss},
        {kFileHistory, "file-history", kPowerLoss, kForgotten, "history-not-kept",
         "history-not-kept"},
        {kFiles, "files", kPowerLoss},
        {kChange, "change", kPowerLoss, kNoStart},
        {kMaintenance, "maintenance", kRestart},
        {kGroups, "groups", kRestart},
        {kStarted, "started", kRestart},
        {kRestarts, "restarts", kRestart},
        {kCalls, "calls", kRestart},
        {kRehearsal, "rehearsal", kRestart},
        {kUntried, "untried", kRestart},
        {kRoutes, "routes", kRestart},
        {kStandby, "standby", kCrash},
        {kLost, "lost", kCrash},
    });
}();

[[nodiscard]] constexpr const StateRow& state_row(StateFile file) {
    return kStateTable.at(static_cast<std::size_t>(file));
}

[[nodiscard]] inline std::string state_path(const std::string& directory, StateFile file) {
    return directory + "/" + state_row(file).name;
}

}  // namespace hb
