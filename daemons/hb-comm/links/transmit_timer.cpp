#include "daemons/hb-comm/links/transmit_timer.hpp"

namespace hb::comm {

// SplitMix64: the same everywhere, so a simulation repeats itself.
Duration TransmitTimer::jitter() {
    random_ += 0x9e3779b97f4a7c15;
    std::uint64_t z = random_;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
    z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
    z ^= z >> 31;
    // Two nodes that hear each other beat in step anyway (join()): more jitter would only make more
    // heartbeats. In a split, the first heartbeat of either node after the repair ends it.
    const auto most = static_cast<std::uint64_t>((keepalive_ / (peers_ == 1 ? 64 : 8)).count());
    return Duration(static_cast<Duration::rep>(most == 0 ? 0 : z % (most + 1)));
}

void TransmitTimer::set_lacking(bool lacking, Duration round_trip) {
    lacking_ = lacking;
    round_trip_ = round_trip;
    if (!lacking) repeats_ = 0;
}

void TransmitTimer::peer_lost(MonoTime its_last_frame, MonoTime now) {
    // The new view is still to be accepted, and that frame will say it too.
    if (topics_sent_ <= its_last_frame) return answer(now);
    // Peers drop a frame that was overtaken, and its topics with it.
    const MonoTime due = std::max(now, topics_sent_ + round_trip_);
    at_once_due_ = std::min(at_once_due_, due);
    paused_until_ = std::min(paused_until_, due);
}

Duration TransmitTimer::repeat_interval() const {
    const Duration first = std::max({kLeastRepeat, 2 * answer_within(), 2 * round_trip_});
    const auto factor = std::int64_t{1} << (repeats_ == 0 ? 0 : std::min(repeats_ - 1, 30U));
    return first > shortest_keepalive() / factor ? shortest_keepalive() : first * factor;
}

MonoTime TransmitTimer::repeat_due() const {
    if (!lacking_ || topics_sent_ == kNever || repeat_interval() >= shortest_keepalive())
        return kForever;
    return topics_sent_ + repeat_interval();
}

TransmitTimer::Due TransmitTimer::due(MonoTime now) const {
    if (now < held_until_) return Due::kNothing;
    if (now >= keepalive_due_) return Due::kKeepalive;
    if (now < paused_until_) return Due::kNothing;
    if (now >= at_once_due_) return Due::kAtOnce;
    if (now >= repeat_due()) return Due::kRepeat;
    return Due::kNothing;
}

void TransmitTimer::sent(MonoTime now, bool with_topics) {
    keepalive_due_ = now + keepalive_ - jitter();
    at_once_due_ = kForever;
    held_until_ = paused_until_ = kNever;
    if (with_topics) {
        topics_sent_ = now;
        ++repeats_;
    }
}

MonoTime TransmitTimer::next_deadline() const {
    const MonoTime news_due = std::max(std::min(at_once_due_, repeat_due()), paused_until_);
    return std::max(std::min(keepalive_due_, news_due), held_until_);
}

}  // namespace hb::comm
