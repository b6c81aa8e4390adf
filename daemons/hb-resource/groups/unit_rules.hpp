// What systemd says of a unit, and what that means to an operation, as plain functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

// A status that is asked once is a probe: is something here? A unit between two states is. One that
// is asked again and again says whether the unit does its work.
enum class UnitQuestion : std::uint8_t { kProbe = 1, kMonitor, kAfterStart };

// Properties of the unit, as far as they were read.
struct UnitFacts {
    std::optional<std::string> active;       // ActiveState
    std::optional<std::string> sub;          // SubState
    std::optional<bool> condition;           // ConditionResult
    std::optional<std::uint32_t> restarts;   // NRestarts, of a service
    std::optional<bool> has_job;             // Job, at the same instant as `active`
    std::string load = {};                   // LoadState, which comes with the job
    std::optional<std::string> result = {};  // Result, of a service that waits for its restart
};

enum class UnitProperty : std::uint8_t { kActive = 1, kSub, kCondition, kRestarts, kJob, kResult };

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

// Counts the restarts by systemd that have followed a failure. NRestarts also counts those of a
// worker that exits after each batch of jobs, and each start resets Result. So only systemd's
// signals tell how a run has ended.
class CrashCount {
  public:
    void heard_result(std::string_view result);
    // Returns the number since the last call. `restarts` is the unit's NRestarts.
    [[nodiscard]] std::uint32_t take(std::uint32_t restarts);
    // What has happened so far does not count, as after a start by the suite.
    void begin_at(std::optional<std::uint32_t> restarts);

  private:
    std::optional<std::uint32_t> restarts_;
    std::uint32_t failed_runs_ = 0;
    bool has_failed_ = false;  // the present run
};

// Returns why systemd would refuse to start the unit, with the remedy, or the empty text.
[[nodiscard]] std::string load_fault(const std::string& unit, const UnitFacts& facts);

// The reason for a failure is in the unit's own journal, not in that of the suite.
[[nodiscard]] std::string with_journal_of(const std::string& unit, const std::string& failure);

}  // namespace hb::resource
