// One frame between nodes, as values: the fixed header, the head by hb-comm, and topics.
// common/wire turns header and body into authenticated bytes, proto/ the body into plain bytes.
#pragma once

#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "common/model/parcel.hpp"

namespace hb {

enum class Topic : std::uint8_t {
    kView = 1,
    kReport = 2,
    kTable = 3,
    kIpfail = 4,
    kFiles = 5,
    kChecks = 6
};
HB_VALUES(Topic, kView, kChecks)
inline constexpr Topic kAllTopics[] = {Topic::kView,   Topic::kReport, Topic::kTable,
                                       Topic::kIpfail, Topic::kFiles,  Topic::kChecks};
inline constexpr std::size_t kTopics = std::size(kAllTopics);
// A node that is too old may refuse a frame that names a topic that it does not know, and skips a
// field that it does not know: later topics stand in fields of their own (rules::Later).
[[nodiscard]] constexpr bool is_later(Topic t) {
    return t > Topic::kIpfail;
}
// From 1; 0: it is none.
[[nodiscard]] constexpr std::uint32_t place_among_later(Topic t) {
    return is_later(t) ? static_cast<std::uint32_t>(t) - static_cast<std::uint32_t>(Topic::kIpfail)
                       : 0;
}
inline constexpr std::uint32_t kLaterTopics = place_among_later(kAllTopics[kTopics - 1]);

// Given by hb-membership to every publication, also on behalf of hb-resource and hb-ipfail.
// A default value means "nothing published yet".
struct TopicVersion {
    Incarnation incarnation;  // of the hb-membership that gave it
    std::uint64_t counter = 0;
    auto operator<=>(const TopicVersion&) const = default;
};

struct TopicUpdate {
    Topic topic{};
    TopicVersion version;
    std::string bytes;  // encoded ViewTopic, Report and so on; hb-comm never looks inside
    HB_FIELDS(TopicUpdate, HB_F(topic), HB_F(version), HB_F(bytes, Bytes{limits::kBodyBytes}))
};
inline std::string_view fault(const TopicUpdate& update) {
    return update.version == TopicVersion{} ? "topic: without a version" : "";
}

// A piece of a topic that is too long for one frame of a slow line. With all pieces of one version
// the receiver has the topic, as if it had come in the frame of the last piece.
struct TopicSlice {
    Topic topic{};
    TopicVersion version;
    std::uint32_t whole = 0;   // bytes of the topic
    std::uint32_t offset = 0;  // of this piece
    std::string bytes;
    HB_FIELDS(TopicSlice, HB_F(topic), HB_F(version), HB_F(whole), HB_F(offset),
              HB_F(bytes, Bytes{limits::kBodyBytes}))
};
inline std::string_view fault(const TopicSlice& slice) {
    if (slice.version == TopicVersion{}) return "a message fragment has no version number";
    if (slice.whole > limits::kBodyBytes) return "topic: too long";
    const bool is_within = !slice.bytes.empty() && slice.offset <= slice.whole &&
                           slice.bytes.size() <= slice.whole - slice.offset;
    return is_within ? "" : "a message fragment is empty, or lies beyond the end of its message";
}

struct TopicAck {
    Topic topic{};
    TopicVersion version;
    HB_FIELDS(TopicAck, HB_F(topic), HB_F(version))
};
// Of acknowledgements or updates: each topic once.
template <typename Of>
    requires std::same_as<decltype(Of::topic), Topic>
inline std::string_view fault(const std::vector<Of>& all) {
    unsigned seen = 0;
    for (const Of& one : all) {
        const unsigned bit = 1U << static_cast<unsigned>(one.topic);
        if ((seen & bit) != 0) return "topic: twice";
        seen |= bit;
    }
    return "";
}

// Of one peer's frames on one link: which part of the newest did not come, and how much later than
// on the fastest link they come. For people.
struct HeardOnLink {
    std::optional<std::uint32_t> lost_percent;  // none: not known
    Duration lag{};                             // whole microseconds
    bool operator==(const HeardOnLink&) const = default;
};

// What the sender of a frame says of one peer that it heard since it started.
struct Heard {
    NodeId peer{};
    std::uint32_t links =
        0;            // mask of LinkId: heard within the peer's deadtime on these; 0: not heard now
    Session session;  // of the newest frame heard
    std::uint64_t sequence = 0;        // of the newest frame heard
    Duration age{};                    // since that frame arrived there
    std::vector<TopicAck> has;         // newest version of each topic that it has of that peer
    std::vector<HeardOnLink> by_link;  // by LinkId
    HB_FIELDS(Heard, HB_F(peer), HB_F(links), HB_F(session), HB_F(sequence), HB_F(age),
              HB_F(has, Most{kTopics}, Newest{}, Later{}), HB_F(by_link))
};

// By hb-comm, in every frame.
struct FrameHead {
    Incarnation incarnation;  // of the hb-membership whose state this is; 0.0: none was there yet
    Duration deadtime{};      // announced by the sender (its configuration)
    std::vector<TopicAck>
        own;  // newest version of each own topic (whether or not it is in this frame)
    std::vector<Heard> heard;
    std::uint32_t later_topics = 0;  // so many of them the sender knows
    HB_FIELDS(FrameHead, HB_F(incarnation, OrNone{}), HB_F(deadtime, Deadtime{}),
              HB_F(own, Most{kTopics}, Later{}), HB_F(heard, Most{limits::kNodes}),
              HB_F(later_topics))
};
inline std::string_view fault(const FrameHead& head) {
    if (head.incarnation.generation == 0 && head.incarnation.respawn != 0)
        return "incarnation: has a respawn count but no generation number";
    std::uint64_t seen = 0;
    for (const Heard& heard : head.heard) {
        const std::uint64_t bit = std::uint64_t{1} << rank(heard.peer);
        if ((seen & bit) != 0) return "heard peer: twice";
        seen |= bit;
    }
    return "";
}

struct FrameBody {
    FrameHead head;
    std::vector<TopicUpdate> topics;
    std::optional<TopicSlice> slice = {};
    std::optional<Parcel> parcel = {};
    std::string page = {};  // of the list of connections, in a frame of its own
    HB_FIELDS(FrameBody, HB_F(head), HB_F(topics, Most{kTopics}, Later{}), HB_F(slice, Later{}),
              HB_F(parcel), HB_F(page, Bytes{limits::kPageBytes}))
};

// The authenticated header. Frames of one sender are ordered by (generation, session, sequence).
struct FrameHeader {
    std::uint32_t cluster = 0;  // digest of the ordered node list
    NodeId sender{};
    std::uint64_t generation = 0;
    Session session;
    std::uint64_t sequence = 0;  // from 1 in each session
    std::uint16_t part = 0;      // of parts, from 0
    std::uint16_t parts = 1;
    bool operator==(const FrameHeader&) const = default;
};

[[nodiscard]] const char* to_string(Topic t);

}  // namespace hb
