// Frames leave every keepalive: they leave out what the receiver can tell from the rest
// (proto/node.proto). As proto/types.hpp; internal to proto/.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/model/frame.hpp"
#include "node.pb.h"
#include "proto/tables.hpp"

namespace hb::proto {

// Of the incarnation around it a version has the counter only.
void store(const TopicVersion& from, auto to, Writer& out) {
    if (from == TopicVersion{}) return;
    to.message.set_counter(from.counter);
    if (from.incarnation == out.around) return;
    to.message.set_generation(from.incarnation.generation);
    to.message.set_respawn(from.incarnation.respawn);
}
void load(TopicVersion& to, auto from, Reader& in) {
    const auto& m = from.message;
    in.require(m.respawn() == 0 || m.has_generation(), from.name, "half of one");
    if (m.counter() == 0)
        in.require(!m.has_generation(), from.name, "half of one");
    else if (m.has_generation())
        to = {{m.generation(), m.respawn()}, m.counter()};
    else
        to = {in.around, m.counter()};
    in.require((to.counter == 0) == (to.incarnation.generation == 0), from.name, "half of one");
}

inline constexpr const char* kWrongField = "the value is in the wrong field";

// Topics that the first release does not know, in a field that it skips.
inline auto& later_topics(pb::FrameBody& message) {
    return *message.mutable_later_topics();
}
inline auto& later_topics(pb::FrameHead& message) {
    return *message.mutable_later_own();
}
inline auto& later_topics(pb::Heard& message) {
    return *message.mutable_later_has();
}
inline const auto& later_topics(const pb::FrameBody& message) {
    return message.later_topics();
}
inline const auto& later_topics(const pb::FrameHead& message) {
    return message.later_own();
}
inline const auto& later_topics(const pb::Heard& message) {
    return message.later_has();
}
template <typename Of>
void store(const std::vector<Of>& from, auto to, Writer& out, Most, Later) {
    for (const Of& one : from) {
        auto& list = is_later(one.topic) ? later_topics(to.message) : to.edit();
        store(one, Element{*list.Add(), to.name}, out);
    }
}
template <typename Of>
void load(std::vector<Of>& to, auto from, Reader& in, Most all, Later) {
    const auto& later = later_topics(from.message);
    in.require(std::cmp_less_equal(from.get().size() + later.size(), all.size), from.name,
               "too many");
    if (in.good()) to.reserve(static_cast<std::size_t>(from.get().size() + later.size()));
    for (const auto* list : {&from.get(), &later})
        for (const auto& element : *list) {
            if (!in.good()) return;
            load(to.emplace_back(), Element{element, from.name}, in);
            in.require(is_later(to.back().topic) == (list == &later), "topic", kWrongField);
        }
    if (in.good()) in.refuse(fault(to));
}
void store(const std::optional<TopicSlice>& from, auto to, Writer& out, Later) {
    if (!from) return;
    store_fields(*from, is_later(from->topic) ? *to.message.mutable_later_slice() : to.edit(), out);
}
void load(std::optional<TopicSlice>& to, auto from, Reader& in, Later) {
    if (from.message.has_later_slice())
        load_fields(to.emplace(), from.message.later_slice(), in);
    else if (from.has())
        load_fields(to.emplace(), from.get(), in);
    in.require(!to || is_later(to->topic) == from.message.has_later_slice(), "topic", kWrongField);
}

// The newest incarnation among them is the one around them.
void store(const std::vector<TopicAck>& from, auto to, Writer& out, Most all, Newest, Later) {
    Incarnation newest;
    for (const TopicAck& ack : from)
        newest = std::max(newest, ack.version.incarnation);
    store(newest, to, out);
    store(from, to, out, all, Later{});
}
void load(std::vector<TopicAck>& to, auto from, Reader& in, Most all, Newest, Later) {
    Incarnation newest;
    load(newest, from, in, OrNone{});
    load(to, from, in, all, Later{});
}

// Two lists of one length. A loss is one more than the percentage, 0: not known.
void store(const std::vector<HeardOnLink>& from, auto to, Writer&) {
    for (const auto& [lost_percent, lag] : from) {
        to.message.add_lost_percent(lost_percent ? *lost_percent + 1 : 0);
        to.message.add_lag_us(static_cast<std::uint32_t>(lag / 1us));
    }
}
void load(std::vector<HeardOnLink>& to, auto from, Reader& in) {
    const auto& m = from.message;
    in.require(std::cmp_less_equal(m.lost_percent_size(), limits::kMedia), from.name, "too many");
    in.require(m.lost_percent_size() == m.lag_us_size(), from.name,
               "the lists of delays and packet losses differ in length");
    for (int i = 0; in.good() && i < m.lost_percent_size(); ++i) {
        const std::uint32_t lost = m.lost_percent(i);
        in.require(lost <= 101, from.name, "the packet loss is above 100 %");
        to.push_back({lost > 0 ? std::optional(lost - 1) : std::nullopt,
                      std::chrono::microseconds(m.lag_us(i))});
    }
}

// Some of those that are reachable, by their places there.
void store(const std::vector<std::string>& from, auto to, Writer&, Reachable) {
    auto next = from.begin();
    for (int i = 0; next != from.end() && i < to.message.reachable_size(); ++i)
        if (to.message.reachable(i) == *next) {
            to.edit().Add(static_cast<std::uint32_t>(i + 1));
            ++next;
        }
}
void load(std::vector<std::string>& to, auto from, Reader& in, Reachable) {
    std::uint32_t before = 0;
    for (const std::uint32_t place : from.get()) {
        in.require(place > before && std::cmp_less_equal(place, from.message.reachable_size()),
                   from.name, "the entries are not sorted, or an index is out of range");
        if (!in.good()) return;
        to.push_back(from.message.reachable(static_cast<int>(place - 1)));
        before = place;
    }
}

}  // namespace hb::proto
