#include "daemons/hb-resource/ownership/group.hpp"

namespace hb::resource {

void Group::enter(GroupState state) {
    const GroupState was = std::exchange(state_, state);
    last_line.clear();
    switch (state) {
        case GroupState::kUnknown:
            // Of a stop that failed something may be here: it stays claimed until that is known.
            before = was == GroupState::kFailed ? GroupState::kStopping : was;
            return;
        case GroupState::kStarting:
            return;
        case GroupState::kRunning:
            changes.stop_waits = false;
            return;
        case GroupState::kStopping:
            changes.incomplete = gate.weak_evidence = start_ended = false;
            return;
        case GroupState::kStopped:
            trouble.clear();
            if (was == GroupState::kStopping) let_go = LetGo::kNone;
            let_go_when_known = false;
            break;
        case GroupState::kFailed:
            changes.stop_waits = false;
            break;
    }
    changes.incomplete = hide_stopping = false;
    starts.running_since.reset();
}

}  // namespace hb::resource
