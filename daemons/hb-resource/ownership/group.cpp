#include "daemons/hb-resource/ownership/group.hpp"

#include "common/base/assert.hpp"

namespace hb::resource {

// A decision needs a certain state. An answer is a fact and may meet any state: the agents may
// still be starting a group that is already blocked by its part, and an answer that was held back
// is judged while the group counts as stopping.
bool transition_exists(GroupState from, GroupState to, StateCause why) {
    using enum GroupState;
    const bool is_up = from == kStarting || from == kRunning;
    switch (why) {
        case StateCause::kRow:
            return from == kStopped && to == kStarting;
        case StateCause::kMustStop:
        case StateCause::kGiveAway:
        case StateCause::kLeave:
            return is_up && to == kStopping;
        case StateCause::kCleanup:
            return from == kFailed && to == kUnknown;
        case StateCause::kMaintenanceEnds:
            return from == kRunning && to == kRunning;
        case StateCause::kGainsResources:
            return from == kStopped && to == kUnknown;
        case StateCause::kSplitOff:
            return from == kUnknown && to == kRunning;
        case StateCause::kAnswer:  // a stop that is under way has an answer of its own
            return to == kStopped || (to == kRunning && from != kStopping);
        case StateCause::kStartFailed:
            return is_up && to == kStopped;
        case StateCause::kPartlyKept:
        case StateCause::kPartlyRepaired:
        case StateCause::kPartlyUnwanted:
            return to == kRunning;
        case StateCause::kWaitsForPart:
            return to == kStopping;
        case StateCause::kStopFailed:
        case StateCause::kBlockedByPart:
            return to == kFailed;
    }
    HB_UNREACHABLE();
}

void Group::note_cause(GroupState to, StateCause why, const std::string& detail) {
    std::string& reason = status_.reason;
    switch (why) {
        case StateCause::kMustStop:
        case StateCause::kGiveAway:
        case StateCause::kLeave:
            gives_away_ = why == StateCause::kGiveAway;
            [[fallthrough]];
        case StateCause::kRow:
        case StateCause::kStartFailed:
        case StateCause::kWaitsForPart:
        case StateCause::kBlockedByPart:
            reason = detail;
            return;
        case StateCause::kCleanup:
            reason = "checking which resources are running, after a failed stop";
            return;
        case StateCause::kGainsResources:
            reason = "not checked yet";
            return;
        case StateCause::kAnswer:
            if (to == GroupState::kRunning) {
                if (state_ == GroupState::kUnknown) reason = "found running";
                if (status_.trouble_kind == ConditionKind::kRestarting)
                    status_.trouble_kind = ConditionKind::kRestarted;
                // The agents say these again if they still hold.
                if (status_.trouble_kind == ConditionKind::kLacksUnit ||
                    status_.trouble_kind == ConditionKind::kCheckFails)
                    clear_trouble();
            } else if (state_ == GroupState::kUnknown && !starts.failed) {
                reason = "not started yet";
            } else if (state_ == GroupState::kStopping && gives_away_) {
                reason = "released because an admin asked this node to go on standby";
            }
            return;
        case StateCause::kStopFailed:
            reason = detail.empty() ? std::string("a resource failed to stop") : detail;
            return clear_trouble();
        case StateCause::kPartlyKept:
            reason = "only part of the group was running, and ha-suite left it unchanged";
            return note_trouble(ConditionKind::kFailed, detail);
        case StateCause::kMaintenanceEnds:
            clear_trouble();
            [[fallthrough]];
        case StateCause::kPartlyRepaired:
            reason = "only part of the group was running, so ha-suite started the rest";
            return;
        case StateCause::kPartlyUnwanted:
        case StateCause::kSplitOff:
            return;  // the stop that follows gives the reason
    }
}

void Group::enter(GroupState to, StateCause why, const std::string& detail) {
    HB_ASSERT(transition_exists(state_, to, why));
    note_cause(to, why, detail);
    const GroupState was = std::exchange(state_, to);
    status_.last_line.clear();
    status_.awaits_preparation = false;
    if (to != GroupState::kStopping) status_.is_unconfirmed = false;
    if (to != GroupState::kStopping && to != GroupState::kFailed) addresses_removed_ = false;
    switch (to) {
        case GroupState::kUnknown:
            // After a failed stop something may be here: it stays claimed until that is known.
            status_.before = was == GroupState::kFailed ? GroupState::kStopping : was;
            return;
        case GroupState::kStarting:
            return;
        case GroupState::kRunning:
            status_.stop_waits = false;
            return;
        case GroupState::kStopping:
            if (why == StateCause::kWaitsForPart) status_.stop_waits = false;
            status_.incomplete = status_.weak_evidence = start_ended_ = false;
            return;
        case GroupState::kStopped:
            clear_trouble();
            if (was == GroupState::kStopping) gives_away_ = false;
            status_.let_go_when_known = false;
            break;
        case GroupState::kFailed:
            status_.stop_waits = false;
            break;
    }
    status_.incomplete = status_.hide_stopping = false;
    status_.running_since.reset();
}

void Group::adopt(const GroupReport& published) {
    if (state_ == GroupState::kUnknown) status_.before = published.state;
    if (published.conditions.has(ConditionKind::kStartFailed) && starts.failed)
        status_.reason = published.reason;
    // Every other trouble is found again if it lasts.
    for (const Condition& one : published.conditions)
        if (one.kind == ConditionKind::kRestarting || one.kind == ConditionKind::kRestarted)
            note_trouble(ConditionKind::kRestarted, one.detail);
}

void Group::note_trouble(ConditionKind kind, const std::string& text) {
    if (kind == ConditionKind::kSlow) {
        status_.last_line = text;
        return;
    }
    const bool is_apart = is_of_provider(kind) || kind == ConditionKind::kNoProvider;
    (is_apart ? status_.provider_trouble : status_.trouble) = text;
    (is_apart ? status_.provider_trouble_kind : status_.trouble_kind) = kind;
}

}  // namespace hb::resource
