#include "daemons/hb-master/core/silence_core.hpp"

#include <algorithm>
#include <utility>

#include "daemons/hb-master/core/watchdog_core.hpp"

namespace hb::master {

void SilenceCore::started(Watched who) {
    State& state = all_[who];
    state = {.is_watched = true, .is_silent = state.is_silent};
}

void SilenceCore::answered(Watched who) {
    const auto at = all_.find(who);
    if (at != all_.end() && at->second.is_watched)
        at->second = {.is_watched = true, .has_answered = true};
}

void SilenceCore::ended(Watched who) {
    if (const auto at = all_.find(who); at != all_.end())
        at->second = {.is_silent = at->second.is_silent};
}

SilenceCore::Look SilenceCore::look(MonoTime now) {
    const bool is_late = last_look_ != kNever && now - last_look_ > 2 * kBetweenLooks;
    last_look_ = now;
    Look look;
    for (auto& [who, state] : all_) {
        if (!state.is_watched) continue;
        if (!std::exchange(state.is_asked, true))
            look.ask.push_back(who);
        else if (!is_late)
            ++state.missed;
        if (state.missed >= kSilentAfter) state.is_silent = true;
    }
    for (auto& [who, state] : all_) {
        const unsigned most = state.has_answered ? kReplacedAfter : kFirstAnswerWithin;
        if (!state.is_watched || state.missed < most || !may_replace(who)) continue;
        state.is_watched = false;
        look.replace.push_back(who);
    }
    return look;
}

bool SilenceCore::may_replace(Watched who) const {
    const Program* const daemon = std::get_if<Program>(&who);
    if (daemon == nullptr) return true;
    // Peers may count on the reset that its silence brings (G5). A successor would put that off.
    if (has_watchdog_ && std::ranges::contains(kWatchedDaemons, *daemon)) return false;
    if (*daemon != Program::kComm && *daemon != Program::kResource) return true;
    // L5: when both have stood still, they let go as they wake up. Successors would not.
    const auto other = all_.find(*daemon == Program::kComm ? Program::kResource : Program::kComm);
    return other == all_.end() || other->second.missed == 0;
}

std::vector<Watched> SilenceCore::silent() const {
    std::vector<Watched> found;
    for (const auto& [who, state] : all_)
        if (state.is_silent) found.push_back(who);
    return found;
}

}  // namespace hb::master
