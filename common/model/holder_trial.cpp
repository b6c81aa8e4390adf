#include "common/model/holder_trial.hpp"

#include <algorithm>

namespace hb {
namespace {

constexpr MacAddress kEverybody{{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}};

// As a probe window does, a turn bears one lost packet and a round trip of 3/4 of the window.
constexpr unsigned kTimesAsked = 2;
constexpr Duration round_trip(Duration window) {
    return window * 3 / 4;
}

}  // namespace

HolderTrial::HolderTrial(const MacAddress& named, HolderAnswer first, Duration window, MonoTime now)
    : named_(named), window_(window), next_(now + round_trip(window)), answered_(now) {
    heard(named, first, now);
}

void HolderTrial::heard(const MacAddress& by, HolderAnswer answer, MonoTime now) {
    if (by != named_ || (is_over() && answer != HolderAnswer::kProof)) return;
    answered_ = now;
    if (answer == HolderAnswer::kProof)
        is_proved_ = true;
    else if (answer == HolderAnswer::kOfProxy)
        is_proxy_ = true;
    else if (turn_ == Turn::kNamed)
        own_.insert(answer);
    else if (turn_ == Turn::kControl)
        control_.insert(answer);
    if (turn_ == Turn::kControl && is_caught()) next_ = now;
}

bool HolderTrial::is_caught() const {
    if (own_.empty()) return is_proxy_ || !control_.empty();
    return std::ranges::includes(control_, own_);
}

std::vector<HolderQuestion> HolderTrial::step(MonoTime now) {
    using enum HolderQuestion::Form;
    if (now < next_) return {};
    if (turn_ == Turn::kPause) {
        turn_ = Turn::kNamed;
    } else if (turn_ == Turn::kNamed && sent_ == kTimesAsked) {
        turn_ = Turn::kControl;
        sent_ = 0;
    }
    if (turn_ == Turn::kControl && (sent_ == kTimesAsked || is_caught())) {
        turn_ = Turn::kOver;
        next_ = kForever;
        return {};
    }
    next_ = now + (++sent_ == kTimesAsked ? round_trip(window_) : window_ / 4);
    if (turn_ == Turn::kNamed)
        return {{kFromNobody, named_}, {kFromHost, named_}, {kPing, named_}, {kSyn, named_}};
    const MacAddress control = own_.empty() ? kEverybody : kDecoyMac;
    return {{kFromNobody, control}, {kFromHost, control}};
}

}  // namespace hb
