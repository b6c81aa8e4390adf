// RunningCheck: one check that is being made. It calls `Made` when it has a result, possibly inside
// its constructor; only the first call counts. Its destructor ends the check. It need not watch the
// time: HostChecks does.
#pragma once

#include <functional>
#include <string>

#include "daemons/guards/hb-health/health_core.hpp"

namespace hb::health {

using Made = std::function<void(CheckResult result)>;

inline constexpr char kNoAnswerInTime[] = "no answer in time";

class RunningCheck {
  public:
    virtual ~RunningCheck() = default;
    // The result of a check whose time is over.
    [[nodiscard]] virtual CheckResult overdue() const { return {.problem = kNoAnswerInTime}; }
};

}  // namespace hb::health
