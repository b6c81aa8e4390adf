// hb-comm <-> hb-membership, as values. One-way messages; order within a channel is kept and
// matters.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "common/model/link_state.hpp"
#include "common/model/witness.hpp"

namespace hb::ipc {

// ---- hb-comm to hb-membership

// First message of a life of hb-comm. `links` names the media in LinkId order ("eth1").
struct CommHello {
    Session session;
    std::vector<std::string> links;
    HB_MESSAGE(CommHello, comm_hello, HB_F(session),
               HB_F(links, Most{limits::kMedia}, Name{limits::kLinkNameBytes}))
};

// A good frame (authentic, newer than every other seen of its sender) arrived. Of those that say
// nothing new only one now and then is told (daemons/hb-comm/links/frame_news.hpp).
struct FrameSeen {
    NodeId peer{};
    std::uint64_t generation = 0;
    Session session;
    std::uint64_t sequence = 0;
    LinkId link{};
    MonoTime received{};
    // The head echoes our present session: the frame is no recording. Without it the frame says
    // only that the peer may be heard: it carries no head, no acknowledgement, no topics.
    bool fresh = false;
    FrameHead head;  // without what concerns hb-comm alone: `age`, `has` and `by_link` of a Heard
    // Topics of the peer that hb-membership was not given yet, newest only.
    std::vector<TopicUpdate> topics;
    // Send time of our newest frame that the peer acknowledged with this one, if it did.
    std::optional<MonoTime> acknowledged_sent;
    // The shortest deadtime that we announced in that frame or later. 0: not said.
    Duration acknowledged_deadtime{};
    HB_MESSAGE(FrameSeen, frame_seen, HB_F(peer), HB_F(generation, Given{}), HB_F(session),
               HB_F(sequence, Given{}), HB_F(link), HB_F(received), HB_F_AS(fresh, head, Present{}),
               HB_F(head, OrNone{}), HB_F(topics, Most{kTopics}), HB_F(acknowledged_sent),
               HB_F(acknowledged_deadtime, DeadtimeOrNone{}))
};
inline std::string_view fault(const FrameSeen& seen) {
    const bool is_bare = seen.topics.empty() && !seen.acknowledged_sent;
    return seen.fresh || is_bare ? "" : "head: missing";
}

struct LinkChanged {
    NodeId peer{};
    LinkId link{};
    LinkState state;
    // The newest time that the peer was heard on this link: FrameSeen tells only of the link on
    // which the first copy of each frame came.
    std::optional<MonoTime> heard{};
    HB_MESSAGE(LinkChanged, link_changed, HB_F(peer), HB_F(link), HB_F(state, Spread{}),
               HB_F(heard))
};

// hb-comm stood still for this long (L5). It sends no frame until hb-resource has published anew
// (PublishTopics.answers_gap), for d/8 at most.
struct CommGap {
    Duration gap{};
    HB_MESSAGE(CommGap, comm_gap, HB_F(gap))
};

// hb-comm runs and met a deadline in time, so whatever arrived up to a moment ago was read and
// passed on. Eight times in a deadtime, while a peer was not heard for half of it; without it
// nobody is called silent (V1).
struct CommListens {
    HB_MESSAGE(CommListens, comm_listens)
};

// What is known of one ping node. At every change of its state, and about once a second for the
// figures.
struct PingStatus {
    std::uint32_t node = 0;  // place in Settings.pings
    PingState state = PingState::kInit;
    bool late = false;                 // half of deadping has passed without an answer
    std::optional<MonoTime> answered;  // when the newest request was sent that got its answer
    PingQuality quality;
    HB_MESSAGE(PingStatus, ping_status, HB_F(node, Place{limits::kPingNodes}), HB_F(state),
               HB_F(late), HB_F(answered), HB_F(quality, Spread{}))
};

// A good frame of the witness that answers our present session (Q1). Of those that say nothing new
// only one now and then is told.
struct WitnessSeen {
    MonoTime received{};
    WitnessFrame frame;
    // As of FrameSeen.
    std::optional<MonoTime> acknowledged_sent;
    Duration acknowledged_deadtime{};
    bool is_by_group = false;  // the route to the witness leads through an address of a group
    HB_MESSAGE(WitnessSeen, witness_seen, HB_F(received), HB_F(frame), HB_F(acknowledged_sent),
               HB_F(acknowledged_deadtime, DeadtimeOrNone{}), HB_F(is_by_group))
};

// Repeated every few seconds while the witness does not answer.
struct WitnessSilent {
    WitnessSilence why{};
    HB_MESSAGE(WitnessSilent, witness_silent, HB_F(why, OrUnknown{}))
};

// Frames that were not taken, since the last of these: for those who listen.
struct BadFramesSeen {
    std::string reason;
    std::uint64_t count = 0;
    HB_MESSAGE(BadFramesSeen, bad_frames_seen, HB_F(reason), HB_F(count))
};

using CommToMembership =
    std::variant<CommHello, FrameSeen, LinkChanged, CommGap, CommListens, PingStatus, LinkMeasured,
                 WitnessSeen, BadFramesSeen, WitnessSilent>;

// ---- hb-membership to hb-comm

struct MembershipHello {
    Incarnation incarnation;
    HB_MESSAGE(MembershipHello, membership_hello, HB_F(incarnation))
};

// Our newest topics that changed; hb-comm keeps the newest of each and sends at once, or, where no
// peer can do anything with them yet, with the next frame.
// All updates of one message travel in one frame.
struct PublishTopics {
    Incarnation incarnation;
    std::vector<TopicUpdate> topics;
    // Of the newest report here or before: CommStoodStill.noticed of the newest gap that
    // hb-resource knew of when it made it.
    std::optional<MonoTime> answers_gap;
    bool may_wait = false;
    bool only_starts = false;  // as Publish says
    HB_MESSAGE(PublishTopics, publish_topics, HB_F(incarnation), HB_F(topics, Most{kTopics}),
               HB_F(answers_gap), HB_F(may_wait), HB_F(only_starts))
};

// What frames to the witness say from now on.
struct AskWitness {
    WitnessWord word;
    bool alone = false;
    Duration deadtime{};
    bool is_idle = false;
    bool waits = false;
    std::uint64_t claimed_round = 0;
    HB_MESSAGE(AskWitness, ask_witness, HB_F(word, Spread{}), HB_F(alone),
               HB_F(deadtime, Deadtime{}), HB_F_AS(is_idle, idle), HB_F(waits), HB_F(claimed_round))
};

// For a rehearsal: hb-comm ignores what comes on this link, unless the other links fall silent.
struct SilenceLink {
    std::uint32_t link = 0;  // its place among the links of the status
    Duration lasts{};        // zero ends a silence
    HB_MESSAGE(SilenceLink, silence_link, HB_F(link, Within{0, limits::kMedia}), HB_F(lasts))
};

using MembershipToComm = std::variant<MembershipHello, PublishTopics, AskWitness, SilenceLink>;

}  // namespace hb::ipc
