// When a frame leaves.
//
// Every keepalive (a little less, so that many nodes do not beat in step; of two nodes, the second
// sends when it has heard the first, which saves each a wake-up); at once when a topic of ours
// changed, a peer must be answered or a peer is lost; again after max(2 ms, 2 x round trip), twice
// as long each time, while a peer that we hear lacks something, until the keepalives carry it.
// After a gap of this process (L5) nothing leaves before hb-resource has spoken of it, or d/8 is
// over.
#pragma once

#include <algorithm>
#include <cstdint>

#include "common/base/time.hpp"

namespace hb::comm {

class TransmitTimer {
  public:
    static constexpr Duration kLeastRepeat = 2ms;
    // An answer waits this long, so that one frame answers several peers and carries the reply of
    // hb-membership too; well below kLeastRepeat, or the asker would repeat in vain.
    static constexpr Duration kAnswerWithin = 500us;
    static constexpr Duration kBeforeRepeat = 15ms;

    enum class Due : std::uint8_t { kNothing, kKeepalive, kAtOnce, kRepeat };

    TransmitTimer(Duration keepalive, std::uint64_t random_seed, MonoTime now)
        : keepalive_(keepalive), random_(random_seed), keepalive_due_(now) {}

    // The next heartbeat leaves when the shorter of both says.
    void set_keepalive(Duration keepalive, MonoTime now) {
        keepalive_ = keepalive;
        keepalive_due_ = std::min(keepalive_due_, now + shortest_keepalive());
    }

    // A topic changed, or a peer appeared: send now, and repeat fast again.
    void at_once(MonoTime now) {
        at_once_due_ = std::min(at_once_due_, now);
        paused_until_ = kNever;
        repeats_ = 0;
    }
    // A topic changed while peers have more urgent work than to read it: for half the time to a
    // repeat, a frame leaves only as a keepalive, or for at_once().
    void after_a_pause(MonoTime now) {
        if (at_once_due_ > now) paused_until_ = now + answer_within();
        at_once_due_ = std::min(at_once_due_, now);
        repeats_ = 0;
    }
    // Among many nodes it waits until shortly before the asker would repeat.
    void answer(MonoTime now) {
        const Duration wait = std::max(answer_within(), 2 * answer_within() - kBeforeRepeat);
        at_once_due_ = std::min(at_once_due_, now + wait);
    }

    // Our newest frame names a peer as heard that is silent now. That keeps the gates of the others
    // closed (G3).
    void peer_lost(MonoTime its_last_frame, MonoTime now);

    // A heartbeat came, and this process is awake anyway.
    void join(MonoTime now) {
        const bool is_soon = keepalive_due_ <= now + keepalive_ / 4;
        if (peers_ <= 1 && is_soon) keepalive_due_ = std::min(keepalive_due_, now);
    }

    // So many are heard. An answer is a frame that all of them read, and all of them answer: the
    // more there are, the longer one waits for more to answer, and for answers.
    void set_peers(std::size_t heard) { peers_ = static_cast<std::int64_t>(heard); }

    // `lacking`: a peer that we hear lacks a topic of ours.
    void set_lacking(bool lacking, Duration round_trip);

    void hold_until(MonoTime t) { held_until_ = t; }
    void release() { held_until_ = kNever; }

    [[nodiscard]] Due due(MonoTime now) const;
    void sent(MonoTime now, bool with_topics);
    [[nodiscard]] MonoTime next_deadline() const;

    // How long a topic that just left need not leave again.
    [[nodiscard]] Duration repeat_interval() const;

  private:
    Duration jitter();
    [[nodiscard]] Duration answer_within() const {
        return kAnswerWithin * std::max<std::int64_t>(1, peers_ * peers_ / 2);
    }
    [[nodiscard]] Duration shortest_keepalive() const { return keepalive_ - keepalive_ / 8; }
    [[nodiscard]] MonoTime repeat_due() const;

    Duration keepalive_;
    std::uint64_t random_;
    MonoTime topics_sent_ = kNever;
    MonoTime keepalive_due_;
    MonoTime at_once_due_ = kForever;
    MonoTime held_until_ = kNever;
    MonoTime paused_until_ = kNever;
    bool lacking_ = false;
    Duration round_trip_{};
    unsigned repeats_ = 0;
    std::int64_t peers_ = 1;  // that are heard
};

}  // namespace hb::comm
