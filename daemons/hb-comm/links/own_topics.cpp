#include "daemons/hb-comm/links/own_topics.hpp"

#include <algorithm>

namespace hb::comm {

bool OwnTopics::publish(const ipc::PublishTopics& message) {
    incarnation_ = std::max(incarnation_, message.incarnation);
    bool changed = false;
    for (const TopicUpdate& update : message.topics) {
        const auto it = own_.find(update.topic);
        if (it != own_.end() && update.version <= it->second.update.version) continue;
        const TopicVersion left = it == own_.end() ? TopicVersion{} : it->second.left;
        // It carries the news of the version that it replaces.
        const bool is_owed = it != own_.end() && !it->second.waits && it->second.sent == kNever;
        own_[update.topic] = {update, kNever, message.may_wait && !is_owed, left};
        changed = true;
    }
    return changed;
}

bool OwnTopics::peer_has(NodeId peer, const std::vector<TopicAck>& acks,
                         std::uint32_t later_topics) {
    auto& has = has_[peer];
    const auto before = has;
    for (const Topic topic : kAllTopics)
        has.at(static_cast<std::size_t>(topic)) =
            place_among_later(topic) > later_topics ? std::nullopt : std::optional(TopicVersion{});
    for (const TopicAck& ack : acks)
        has.at(static_cast<std::size_t>(ack.topic)) = ack.version;
    return has != before;
}

void OwnTopics::forget_empty(NodeSet heard) {
    std::erase_if(own_, [&](const auto& entry) {
        const Own& own = entry.second;
        return is_later(entry.first) && own.update.bytes.empty() && !any_lacks(heard, own);
    });
}

bool OwnTopics::lacks(NodeId peer, const Own& own) const {
    const auto has = has_.find(peer);
    if (has == has_.end()) return true;
    const auto& version = has->second.at(static_cast<std::size_t>(own.update.topic));
    return version && *version < own.update.version;
}

bool OwnTopics::any_lacks(NodeSet peers, const Own& own) const {
    for (const NodeId peer : peers)
        if (lacks(peer, own)) return true;
    return false;
}

bool OwnTopics::lacks(NodeId peer) const {
    return std::ranges::any_of(
        own_, [&](const auto& own) { return !own.second.waits && lacks(peer, own.second); });
}

bool OwnTopics::any_lacks(NodeSet peers) const {
    return std::any_of(own_.begin(), own_.end(),
                       [&](const auto& entry) { return any_lacks(peers, entry.second); });
}

bool OwnTopics::may_leave_unheard(const Own& own, MonoTime now) {
    const std::size_t bytes = own.update.bytes.size();
    if (own.update.topic == Topic::kView && bytes <= kUnheardBytes) return true;
    const auto pieces = static_cast<std::int64_t>(1 + bytes / kUnheardBytes);
    return own.sent == kNever || now - own.sent >= pieces * kUnheardAgain;
}

std::vector<TopicUpdate> OwnTopics::riding(NodeSet heard, NodeSet unheard, bool keepalive,
                                           Duration again_after, MonoTime now) {
    std::vector<Own*> wanted;
    for (auto& [topic, own] : own_) {
        if (waits_longer(own) && !keepalive) continue;
        const bool left_long_ago = own.sent == kNever || now - own.sent >= again_after;
        const bool addition =
            keepalive && may_leave_unheard(own, now) && any_lacks(unheard, own);
        const bool due = left_long_ago || own.update.bytes.size() <= kAlwaysBytes;
        if ((due && any_lacks(heard, own)) || addition) wanted.push_back(&own);
    }
    // What waited longest first, so that nothing waits for ever behind what is large.
    std::stable_sort(wanted.begin(), wanted.end(),
                     [](const Own* a, const Own* b) { return a->sent < b->sent; });
    std::vector<TopicUpdate> riding;
    std::size_t bytes = 0;
    for (Own* own : wanted) {
        if (bytes + own->update.bytes.size() > kRidingBytes) continue;
        bytes += own->update.bytes.size();
        own->sent = now;
        own->waits = false;
        own->left = own->update.version;
        riding.push_back(own->update);
    }
    std::sort(riding.begin(), riding.end(),
              [](const TopicUpdate& a, const TopicUpdate& b) { return a.topic < b.topic; });
    return riding;
}

std::vector<TopicAck> OwnTopics::versions() const {
    std::vector<TopicAck> versions;
    versions.reserve(own_.size());
    for (const auto& [topic, own] : own_)
        versions.push_back({topic, waits_longer(own) ? own.left : own.update.version});
    return versions;
}

}  // namespace hb::comm
