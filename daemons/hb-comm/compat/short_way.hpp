// ShortWay: does the way to a peer lose long packets without a word?
//
// Tunnels, overlays and switches may carry less than the interfaces at their ends say. Heartbeats
// of a few groups get through then, longer ones never. So short frames are tried, as on a serial
// line, when a peer that is heard does not get our state. If that helps at once, frames stay short
// for good.
//
// They are tried for a silent peer, too, but not while another one waits for our state: the silent
// one is mostly dead, and pieces would delay the takeover. If it answers at once, it may just have
// booted. That is only a suspicion, which makes the next trial begin sooner. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "common/wire/envelope.hpp"
#include "daemons/hb-comm/compat/slow_frames.hpp"

namespace hb::comm {

class ShortWay {
  public:
    // Of a datagram: every way has to carry 1280 bytes, IPv6 and UDP headers are 48 of them.
    static constexpr std::size_t kShort = 1280 - 48;

    explicit ShortWay(Duration keepalive) : frames_(keepalive), at_once_(4 * keepalive) {}

    // The longest datagram of the newest frame.
    void sent(std::size_t bytes) {
        is_long_ = bytes > kShort;
        long_is_awaited_ = long_is_awaited_ || (is_long_ && a_peer_lacks_);
    }
    void peer_lost(NodeId peer, LinkId link, MonoTime now) {
        if (is_long_ || is_short()) tried_for_silent_.try_emplace({peer, link}, now);
        // It stops lacking our state without having got it.
        tried_for_lacking_.reset();
        long_is_awaited_ = false;
    }
    void peer_found(NodeId peer, LinkId link, MonoTime now) {
        const auto tried = tried_for_silent_.extract({peer, link});
        if (tried && now - tried.mapped() <= at_once_) is_suspected_ = true;
    }
    // Before each frame, with CommCore::lacking_since(). True, once: short frames have helped.
    [[nodiscard]] bool see(MonoTime lacking_since, Duration deadtime, MonoTime now) {
        a_peer_lacks_ = lacking_since != kNever;
        if (a_peer_lacks_) {
            const Duration patience = is_suspected_ ? deadtime / 3 : deadtime;
            if (long_is_awaited_ && !tried_for_lacking_ && now - lacking_since >= patience)
                tried_for_lacking_ = now;
            return false;
        }
        const auto tried = std::exchange(tried_for_lacking_, std::nullopt);
        if (std::exchange(long_is_awaited_, false) && !tried) is_suspected_ = false;
        return tried && now - *tried <= at_once_ && !std::exchange(is_proven_, true);
    }
    [[nodiscard]] bool is_short() const {
        return is_proven_ || tried_for_lacking_ || (!tried_for_silent_.empty() && !a_peer_lacks_);
    }

    void offer(const FrameHeader& header, const FrameBody& body, MonoTime now) {
        frames_.offer(header, body, now);
    }
    // What is sent of it. `head`: bytes of its head.
    [[nodiscard]] std::optional<SlowFrame> take(std::size_t head, MonoTime now) {
        constexpr std::size_t kRoom =
            kShort - wire::kHeaderBytes - wire::kNonceBytes - wire::kMaxTagBytes;
        return frames_.take(kRoom - std::min(kRoom, head), now);
    }
    // Another frame is worth sending.
    [[nodiscard]] bool more() const { return frames_.more(); }

  private:
    SlowFrames frames_;
    Duration at_once_;
    std::map<std::pair<NodeId, LinkId>, MonoTime> tried_for_silent_;  // since when
    std::optional<MonoTime> tried_for_lacking_;
    bool is_long_ = false;
    bool a_peer_lacks_ = false;
    bool long_is_awaited_ = false;  // one has left since then
    bool is_suspected_ = false;
    bool is_proven_ = false;
};

}  // namespace hb::comm
