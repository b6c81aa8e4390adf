// What the agents of a group came to: from GroupRunner to OwnershipCore.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/time.hpp"
#include "common/model/condition.hpp"
#include "common/model/ids.hpp"

namespace hb::resource {

enum class GroupAnswer : std::uint8_t {
    kRunning,  // every resource runs
    kStopped,  // nothing of it is here
    kPartial,  // only when asked: some resources run, or one could not be asked
    kFailed,   // a stop failed: something may be here and cannot be removed
};
[[nodiscard]] const char* to_string(GroupAnswer answer);

struct GroupDone {
    GroupName group;
    GroupAnswer answer{};
    // The start itself, or a restart, came to this end: kStopped then means "failed and undone".
    // False for what a stop came to, also for a stop that ended a start which had not failed.
    bool after_start = false;
    std::string detail;    // which resource, why
    Duration stop_took{};  // of kStopped, from the first call of the stop; 0: there was no stop
    bool is_unconfirmed = false;  // of kPartial: no resource has said that it runs
    bool operator==(const GroupDone&) const = default;
};

// It runs, and this is what was wrong with it. Empty: all is well again.
struct GroupTrouble {
    GroupName group;
    std::string text;
    ConditionKind kind = ConditionKind::kRemark;
    bool operator==(const GroupTrouble&) const = default;
};

}  // namespace hb::resource
