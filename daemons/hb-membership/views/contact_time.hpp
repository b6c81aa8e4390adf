// ContactTime: a stopwatch that runs only while the other node is known to be in contact (Q3).
//
// Every frame goes to the peer and to the witness. A frame that the peer has acknowledged proves
// that this node's network worked at that moment, and counts for one keepalive at most. A cut
// therefore adds no more than that, however long it is and whether or not it is noticed.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/model/probe_window.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"

namespace hb::membership {

class ContactTime {
  public:
    explicit ContactTime(const MembershipSettings& settings) : settings_(settings) {}

    // Does nothing if the count has begun at that time or later.
    void restart(MonoTime from) {
        if (from <= from_) return;
        from_ = from;
        counted_ = {};
    }

    // The peer has received the frame that this node sent then.
    void acknowledged(MonoTime sent) {
        if (sent <= newest_) return;
        if (newest_ != kNever) {
            const Duration gap = sent - newest_;
            if (is_break(gap)) restart(sent);
            const Duration proven = by_clock() ? gap : std::min(gap, settings_.keepalive);
            if (sent > from_) counted_ += sent - std::max(from_, sent - proven);
            last_gap_ = gap;
        }
        newest_ = sent;
    }

    [[nodiscard]] bool has_reached_deadtime() const { return counted_ >= settings_.deadtime; }

  private:
    [[nodiscard]] bool by_clock() const { return settings_.dropped.q3_contact; }
    // The moments of contact between the cuts of a loose cable must not add up. A serial line, or a
    // peer with a longer keepalive, is slow but steady, so a gap is compared with the one before.
    [[nodiscard]] bool is_break(Duration gap) const {
        const Duration jitter = std::max(2 * settings_.keepalive, settings_.deadtime / 4);
        return gap > lease_length(settings_.deadtime) || (!by_clock() && gap > last_gap_ + jitter);
    }

    const MembershipSettings& settings_;
    MonoTime from_ = kNever;
    MonoTime newest_ = kNever;
    Duration last_gap_{};
    Duration counted_{};
};

}  // namespace hb::membership
