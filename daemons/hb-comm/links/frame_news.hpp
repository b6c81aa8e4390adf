// FrameNews: which frames of one peer hb-membership and hb-resource are told of.
//
// Nearly all of them say only that the peer is there, and acknowledge a frame of ours. Such a frame
// may wait, and the next one takes its place: so a cluster at rest does not wake three processes at
// each heartbeat. Nothing may rest on the difference:
//
// - What is told is never older than Pace::received_within, and its acknowledgement than
//   acknowledged_within: a frame that waits is told by then, whether or not another comes.
// - A frame with news is told at once, and so is every one behind it until one acknowledged a frame
//   of ours that left after the news: leases that count behind it (docs/internals/protocol.md,
//   T9.3) come as soon as they can. The same after expect(): our own state changed, or a neighbour
//   is another.
#pragma once

#include <optional>
#include <vector>

#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/model/frame.hpp"

namespace hb::comm {

class FrameNews {
  public:
    struct Pace {
        Duration keepalive{};
        Duration received_within{};
        Duration acknowledged_within{};
        bool every_frame = false;  // nothing waits: opinions of connectivity are compared (T4)
    };

    // An acknowledgement answers what changed at some instant when the frame left this much later:
    // other processes noted the change a moment after us, or we after them.
    static constexpr Duration kSurelyLater = 2ms;

    // The next acknowledgements are waited for.
    void expect(MonoTime now) { changed_ = now; }

    // `seen` has everything but the head. Adds what is to be told now, in order.
    void see(ipc::FrameSeen seen, const FrameHead& head, const Pace& pace,
             std::vector<ipc::FrameSeen>& out);
    void on_deadline(const Pace& pace, MonoTime now, std::vector<ipc::FrameSeen>& out);
    [[nodiscard]] MonoTime next_deadline(const Pace& pace) const;

  private:
    [[nodiscard]] bool is_news(const ipc::FrameSeen& seen, const FrameHead& head) const;
    [[nodiscard]] MonoTime wait_until(const Pace& pace) const;
    void tell_newest(std::vector<ipc::FrameSeen>& out);

    std::optional<ipc::FrameSeen> newest_;  // without its topics
    bool waits_ = false;                    // it was not told
    MonoTime told_received_ = kNever;
    MonoTime told_sent_ = kNever;  // the newest frame of ours that was told to be acknowledged
    MonoTime changed_ = kNever;
};

}  // namespace hb::comm
