#include "daemons/lib/shared/addresses/announce_rounds.hpp"

#include <algorithm>
#include <iterator>

namespace hb::resource {

void AnnounceRounds::turn(bool on, MonoTime now) {
    if (on == (due_ != kForever)) return;
    round_.clear();
    next_ = 0;
    due_ = on ? now + kRoundTime : kForever;
}

std::optional<config::AddressSpec> AnnounceRounds::take_due(MonoTime now, const Held& held) {
    if (now < due_) return std::nullopt;
    if (next_ == round_.size()) {
        round_ = held();
        next_ = 0;
    }
    if (round_.empty()) {
        due_ = now + kRoundTime;
        return std::nullopt;
    }
    due_ = now + std::max<Duration>(kRoundTime / std::ssize(round_), kLeastStep);
    return round_[next_++];
}

}  // namespace hb::resource
