#include "daemons/hb-comm/links/frame_news.hpp"

#include <algorithm>
#include <utility>

namespace hb::comm {
namespace {

// In what is told, but for sequences, which are other ones in each frame.
bool say_the_same(const FrameHead& a, const FrameHead& b) {
    const auto same = [](const Heard& x, const Heard& y) {
        return x.peer == y.peer && x.session == y.session && (x.links == 0) == (y.links == 0);
    };
    return a.incarnation == b.incarnation && a.deadtime == b.deadtime && a.own == b.own &&
           std::ranges::equal(a.heard, b.heard, same);
}

// Which topics the peer has of others, and how good its links are, concerns hb-comm alone. Among
// many nodes that is most of a head. `to` keeps its memory.
void copy_what_is_told(const FrameHead& from, FrameHead& to) {
    to.incarnation = from.incarnation;
    to.deadtime = from.deadtime;
    to.own = from.own;
    to.later_topics = from.later_topics;
    to.heard.clear();
    to.heard.reserve(from.heard.size());
    for (const Heard& heard : from.heard)
        to.heard.push_back({.peer = heard.peer,
                            .links = heard.links,
                            .session = heard.session,
                            .sequence = heard.sequence});
}

}  // namespace

bool FrameNews::is_news(const ipc::FrameSeen& seen, const FrameHead& head) const {
    return !newest_ || !seen.fresh || !newest_->fresh || !seen.topics.empty() ||
           seen.generation != newest_->generation || seen.session != newest_->session ||
           !say_the_same(head, newest_->head);
}

MonoTime FrameNews::wait_until(const Pace& pace) const {
    return std::min(told_received_ + pace.received_within, told_sent_ + pace.acknowledged_within);
}

void FrameNews::tell_newest(std::vector<ipc::FrameSeen>& out) {
    waits_ = false;
    told_received_ = newest_->received;
    if (newest_->acknowledged_sent) told_sent_ = *newest_->acknowledged_sent;
    out.push_back(*newest_);
}

void FrameNews::see(ipc::FrameSeen seen, const FrameHead& head, const Pace& pace,
                    std::vector<ipc::FrameSeen>& out) {
    if (is_news(seen, head)) {
        // What an older frame acknowledged is no word of what this one says.
        if (waits_) tell_newest(out);
        changed_ = seen.received;
        copy_what_is_told(head, seen.head);
        std::vector<TopicUpdate> topics = std::exchange(seen.topics, {});
        newest_ = std::move(seen);
        tell_newest(out);
        out.back().topics = std::move(topics);
        return;
    }
    newest_->sequence = seen.sequence;
    newest_->link = seen.link;
    newest_->received = seen.received;
    copy_what_is_told(head, newest_->head);
    if (seen.acknowledged_sent || !waits_) {
        newest_->acknowledged_sent = seen.acknowledged_sent;
        newest_->acknowledged_deadtime = seen.acknowledged_deadtime;
    }
    waits_ = true;
    const bool expected = told_sent_ < changed_ + kSurelyLater;
    // Else the next frame, if it comes in time, is told in its place.
    if (expected || pace.every_frame || seen.received + pace.keepalive > wait_until(pace))
        tell_newest(out);
}

void FrameNews::on_deadline(const Pace& pace, MonoTime now, std::vector<ipc::FrameSeen>& out) {
    if (now >= next_deadline(pace)) tell_newest(out);
}

MonoTime FrameNews::next_deadline(const Pace& pace) const {
    return waits_ ? wait_until(pace) : kForever;
}

}  // namespace hb::comm
