#include "daemons/hb-membership/views/edge.hpp"

#include <fmt/format.h>

#include "common/base/overloaded.hpp"
#include "common/base/result.hpp"
#include "common/model/cluster_state.hpp"
#include "proto/codec.hpp"

namespace hb::membership {
namespace {

// The same node is complained of once in this time.
constexpr Duration kComplainAgain = 60s;

template <typename T>
Result<TopicValue> wrap(Result<T> decoded) {
    if (!decoded) return std::unexpected(std::move(decoded.error()));
    return TopicValue(std::move(*decoded));
}

Result<TopicValue> decode_topic(const TopicUpdate& update) {
    switch (update.topic) {
        case Topic::kView:
            return wrap(proto::decode<ViewTopic>(update.bytes));
        case Topic::kReport:
            return wrap(proto::decode<Report>(update.bytes));
        case Topic::kTable:
            return wrap(proto::decode<Table>(update.bytes));
        case Topic::kIpfail:
            return wrap(proto::decode<PingReport>(update.bytes));
        case Topic::kFiles:
            return wrap(proto::decode<FilesTopic>(update.bytes));
        case Topic::kChecks:
            return wrap(proto::decode<ChecksTopic>(update.bytes));
    }
    return failure("an unknown topic");
}

}  // namespace

Topic topic_of(const TopicValue& value) {
    static_assert(std::variant_size_v<TopicValue> == kTopics);
    return std::visit(Overloaded{[](const ViewTopic&) { return Topic::kView; },
                                 [](const Report&) { return Topic::kReport; },
                                 [](const Table&) { return Topic::kTable; },
                                 [](const PingReport&) { return Topic::kIpfail; },
                                 [](const FilesTopic&) { return Topic::kFiles; },
                                 [](const ChecksTopic&) { return Topic::kChecks; }},
                      value);
}

Edge::Edge(std::vector<std::string> node_names)
    : node_names_(std::move(node_names)), complained_(node_names_.size(), kNever) {}

PeerFrame Edge::decode(ipc::FrameSeen seen, MonoTime now, std::vector<Event>& events) {
    PeerFrame frame;
    for (const TopicUpdate& update : seen.topics) {
        auto value = decode_topic(update);
        if (value)
            frame.topics.emplace_back(update.version, std::move(*value));
        else
            complain(seen, update.topic, value.error().text, now, events);
    }
    seen.topics.clear();
    frame.seen = std::move(seen);
    return frame;
}

void Edge::complain(const ipc::FrameSeen& seen, Topic topic, const std::string& why, MonoTime now,
                    std::vector<Event>& events) {
    ++undecodable_;
    if (rank(seen.peer) >= complained_.size()) return;
    MonoTime& last = complained_[rank(seen.peer)];
    if (last != kNever && now - last < kComplainAgain) return;
    last = now;
    const std::string& node = node_names_[rank(seen.peer)];
    events.push_back(
        {"topic-unreadable",
         Level::kError,
         fmt::format(
             "node {} sent a message of type '{}' that cannot be decoded. The message is ignored; "
             "check that both nodes run the same version. The decoder reports \"{}\"",
             node, to_string(topic), why),
         {{"HB_NODE", node}, {"HB_REASON", why}}});
}

ipc::PublishTopics Edge::encode(const PublishValues& values) {
    ipc::PublishTopics message{
        values.incarnation, {}, values.answers_gap, values.may_wait, values.only_starts};
    for (const auto& [version, value] : values.topics)
        message.topics.push_back(
            {topic_of(value), version,
             std::visit([](const auto& v) { return proto::encode(v); }, value)});
    return message;
}

}  // namespace hb::membership
