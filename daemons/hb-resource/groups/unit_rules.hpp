// What systemd says of a unit, and what that means to an operation, as plain functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

// A status that is asked once is a probe: is something here? A unit between two states is. One that
// is asked again and again says whether the unit does its work.
enum class UnitQuestion : std::uint8_t { kProbe = 1, kMonitor, kAfterStart };

// Properties of the unit, as far as they were read.
struct UnitFacts {
    std::optional<std::string> active;      // ActiveState
    std::optional<std::string> sub;         // SubState
    std::optional<bool> condition;          // ConditionResult
    std::optional<std::uint32_t> restarts;  // NRestarts, of a service
    std::optional<bool> has_job;            // Job, at the same instant as `active`
    std::string load = {};                  // LoadState, which comes with the job
};

enum class UnitProperty : std::uint8_t { kActive = 1, kSub, kCondition, kRestarts, kJob };

// What has to be read before the question can be answered; none: it can.
[[nodiscard]] std::optional<UnitProperty> next_property(UnitQuestion question,
                                                        const UnitFacts& facts, bool is_service);

struct UnitAnswer {
    OperationDone::Outcome outcome{};
    std::string detail;
    OperationDone::Hint hint{};
};
[[nodiscard]] UnitAnswer unit_answer(UnitQuestion question, const std::string& unit,
                                     const UnitFacts& facts);

// Returns why systemd would refuse to start the unit, with the remedy, or the empty text.
[[nodiscard]] std::string load_fault(const std::string& unit, const UnitFacts& facts);

// The reason for a failure is in the unit's own journal, not in that of the suite.
[[nodiscard]] std::string with_journal_of(const std::string& unit, const std::string& failure);

}  // namespace hb::resource
