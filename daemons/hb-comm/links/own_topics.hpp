// Our newest topics, who has them, and which of them ride on the next frame.
#pragma once

#include <array>
#include <iterator>
#include <map>
#include <optional>
#include <vector>

#include "common/base/time.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/model/frame.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_map.hpp"
#include "common/model/node_set.hpp"

namespace hb::comm {

class OwnTopics {
  public:
    // For a configured peer that we do not hear, a keepalive carries our `view` topic if it is no
    // longer than this: a peer that can hear us then knows at once which node this one follows (a
    // hop saved at every boot and heal). The rest goes out seldom, as most unheard hosts are dead;
    // but a peer that hears us, and that we do not hear, has to know that we let go (G2).
    static constexpr std::size_t kUnheardBytes = 256;
    static constexpr Duration kUnheardAgain = 1s;  // for so many bytes
    // A topic of this size rides on every frame until every peer that is heard has it. Frames that
    // overtake each other then lose nothing (the older one is dropped), and who acknowledges a
    // frame sent after a goodbye has the goodbye (T12).
    static constexpr std::size_t kAlwaysBytes = 1024;
    // Topics of one frame; the rest of limits::kBodyBytes is the head's. What does not fit rides on
    // the next frame.
    static constexpr std::size_t kRidingBytes = 448 * 1024;

    // Keeps what is newer than what we have; true if anything was.
    bool publish(const ipc::PublishTopics& message);

    // The peer's head says that it has these (and no others) of ours, and how many later topics it
    // knows. True if that is news.
    bool peer_has(NodeId peer, const std::vector<TopicAck>& acks, std::uint32_t later_topics = 0);
    // A new life of the peer: it has nothing.
    void peer_has_nothing(NodeId peer) { has_[peer].fill(TopicVersion{}); }

    // A later topic that says nothing any more, and that all of `heard` know of, takes no room in
    // frames: it is as if it had never been.
    void forget_empty(NodeSet heard);

    // What waits for the next frame is not missed.
    [[nodiscard]] bool lacks(NodeId peer) const;
    [[nodiscard]] bool any_lacks(NodeSet peers) const;

    // What rides on a frame sent now: each topic that one of `heard` lacks, a large one unless it
    // left less than `again_after` ago; on a keepalive also the small addition for `unheard` peers.
    [[nodiscard]] std::vector<TopicUpdate> riding(NodeSet heard, NodeSet unheard, bool keepalive,
                                                  Duration again_after, MonoTime now);

    [[nodiscard]] Incarnation incarnation() const { return incarnation_; }
    [[nodiscard]] std::vector<TopicAck> versions() const;

  private:
    struct Own {
        TopicUpdate update;
        MonoTime sent = kNever;
        bool waits = false;  // for the next frame: until then no peer is to be sent it again
        TopicVersion left;   // the newest that a frame carried
    };
    // What is large and can wait leaves with the next keepalive, not while much is said.
    [[nodiscard]] static bool waits_longer(const Own& own) {
        return own.waits && own.update.bytes.size() > kAlwaysBytes;
    }
    [[nodiscard]] bool lacks(NodeId peer, const Own& own) const;
    [[nodiscard]] bool any_lacks(NodeSet peers, const Own& own) const;
    [[nodiscard]] static bool may_leave_unheard(const Own& own, MonoTime now);

    Incarnation incarnation_;  // of the hb-membership that published last
    std::map<Topic, Own> own_;
    // By topic. What a peer does not have is of no version; none: it does not know the topic.
    NodeMap<std::array<std::optional<TopicVersion>, std::size(kAllTopics) + 1>> has_;
};

}  // namespace hb::comm
