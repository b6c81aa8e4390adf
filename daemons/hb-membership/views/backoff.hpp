// V3's back-off: a peer that does not accept a view is left out of the next ones, for longer each
// time, so that it cannot keep the other members from installing one.
#pragma once

#include <algorithm>
#include <optional>

#include "common/base/doubling.hpp"
#include "common/base/time.hpp"

namespace hb::membership {

class Backoff {
  public:
    // Returns for how long the peer has to be connected, or away, before it is wanted again.
    Duration exclude(Duration deadtime, MonoTime now) {
        const bool is_repeated = length_ > Duration::zero() && now - excluded_at_ < kForgotten;
        length_ = Doubling{deadtime, kLongest}.after(is_repeated ? length_ : 0s);
        excluded_at_ = now;
        excludes_ = true;
        return length_;
    }

    void note_connection(bool is_connected, MonoTime now) {
        if (is_connected && !connected_since_) {
            connected_since_ = now;
            // While it was away it disturbed no other node.
            if (excludes_ && now - disconnected_since_ >= length_) excludes_ = false;
        } else if (!is_connected && connected_since_) {
            connected_since_.reset();
            disconnected_since_ = now;
        }
        if (now >= next_deadline()) excludes_ = false;
    }

    void peer_restarted() {
        excludes_ = false;
        length_ = {};
    }

    [[nodiscard]] bool excludes() const { return excludes_; }
    // kNever: it never lost its connection.
    [[nodiscard]] MonoTime disconnected_since() const { return disconnected_since_; }
    [[nodiscard]] MonoTime next_deadline() const {
        if (!excludes_ || !connected_since_) return kForever;
        return std::max(*connected_since_, excluded_at_) + length_;
    }

  private:
    static constexpr Duration kLongest = 60s;
    static constexpr Duration kForgotten = 10 * kLongest;  // then it begins with a deadtime again

    std::optional<MonoTime> connected_since_;
    MonoTime disconnected_since_ = kNever;
    bool excludes_ = false;
    Duration length_{};  // 0: it was never excluded
    MonoTime excluded_at_ = kNever;
};

}  // namespace hb::membership
