// Structs stand in a message by their table (common/base/fields.hpp), lists and maps by element. As
// proto/types.hpp; internal to proto/.
#pragma once

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/model/group_map.hpp"
#include "proto/types.hpp"

namespace hb::proto {

// ---- structs: by their table

template <HasFields T>
void store_fields(const T& from, auto& message, Writer& out) {
    if constexpr (requires { message.mutable_texts(); }) out.share(*message.mutable_texts());
    each_field(&from, from, [&](const auto& value, const char* name, auto access, auto... rules) {
        store(value, Slot(message, name, access), out, rules...);
    });
    if constexpr (requires { from.incarnation; }) out.around = from.incarnation;
}
template <HasFields T>
void load_fields(T& to, const auto& message, Reader& in) {
    if constexpr (requires { message.texts(); }) in.share(message.texts());
    each_field(&to, to, [&](auto& value, const char* name, auto access, auto... rules) {
        load(value, Slot(message, name, access), in, rules...);
    });
    if constexpr (requires { to.incarnation; }) in.around = to.incarnation;
    if constexpr (requires { fault(to); })
        if (in.good()) in.refuse(fault(to));
}

template <HasFields T>
void store(const T& from, auto to, Writer& out) {
    store_fields(from, to.edit(), out);
}
template <HasFields T>
void load(T& to, auto from, Reader& in) {
    load_fields(to, from.get(), in);
}
template <HasFields T>
void store(const T& from, auto to, Writer& out, Spread) {
    store_fields(from, to.message, out);
}
template <HasFields T>
void load(T& to, auto from, Reader& in, Spread) {
    load_fields(to, from.message, in);
}
template <HasFields T>
void store(const T& from, auto to, Writer& out, OrNone) {
    if (from != T{}) store(from, to, out);
}
template <HasFields T>
void load(T& to, auto from, Reader& in, OrNone) {
    if (from.has()) load(to, from, in);
}

// ---- what may be absent

template <typename T>
void store(const std::optional<T>& from, auto to, Writer& out, auto... rules) {
    if (from) store(*from, to, out, rules...);
}
template <typename T>
void load(std::optional<T>& to, auto from, Reader& in, auto... rules) {
    if constexpr (std::same_as<T, NodeId>) {
        if (from.get() == 0) return;
    } else if constexpr (std::same_as<T, MacAddress>) {
        if (from.get().empty()) return;
    } else if (!from.has()) {
        return;
    }
    load(to.emplace(), from, in, rules...);
}

// ---- lists. An entry of a map is a message with the `key`, and the `value` or its members.

template <typename List>
concept Entries = requires(const List::value_type& entry) { entry.second; };

void store(const auto& from, auto to, Writer& out, Most, auto... rules) {
    for (const auto& item : from)
        store(item, Element{*to.edit().Add(), to.name}, out, rules...);
}
template <Entries List>
void store(const List& from, auto to, Writer& out, Most, auto key_rule, auto... rules) {
    for (const auto& [key, value] : from) {
        auto& message = *to.edit().Add();
        store(key, Slot(message, to.name, HB_ACCESS(key)), out, key_rule);
        if constexpr (HasFields<std::remove_cvref_t<decltype(value)>>)
            store_fields(value, message, out);
        else
            store(value, Slot(message, to.name, HB_ACCESS(value)), out, rules...);
    }
}

template <typename T>
void load_into_set(std::set<T>& to, auto from, Reader& in, auto... rules) {
    T item{};
    load(item, from, in, rules...);
    to.insert(to.end(), std::move(item));
}
template <typename List>
void load(List& to, auto from, Reader& in, Most rule, auto... rules) {
    const auto& list = from.get();
    in.require(std::cmp_less_equal(list.size(), rule.size), from.name, "too many");
    if constexpr (requires { to.reserve(0); })
        if (in.good()) to.reserve(static_cast<std::size_t>(list.size()));
    for (const auto& element : list) {
        if (!in.good()) return;
        if constexpr (requires { to.emplace_back(); })
            load(to.emplace_back(), Element{element, from.name}, in, rules...);
        else
            load_into_set(to, Element{element, from.name}, in, rules...);
    }
    if constexpr (requires { fault(to); })
        if (in.good()) in.refuse(fault(to));
}
void store(const auto& from, auto to, Writer& out, Room room) {
    std::size_t bytes = to.message.ByteSizeLong();
    auto more = static_cast<std::uint32_t>(from.size());
    for (const auto& item : from) {
        auto& added = *to.edit().Add();
        store(item, Element{added, to.name}, out);
        bytes += added.ByteSizeLong();
        if (bytes > room.bytes) {
            to.edit().RemoveLast();
            break;
        }
        --more;
    }
    to.message.set_more(to.message.more() + more);
}
void load(auto& to, auto from, Reader& in, Room room) {
    load(to, from, in, Most{room.bytes});
}

// Entries of a map are in order.
template <typename Key, typename Value>
Value& add(std::vector<std::pair<Key, Value>>& to, Key key, const char*, Reader&) {
    return to.emplace_back(std::move(key), Value{}).second;
}
template <typename Key, typename Value>
Value& add(std::map<Key, Value>& to, Key key, const char* name, Reader& in) {
    in.require(to.empty() || to.rbegin()->first < key, name,
               "the list is not sorted, or has duplicates");
    return to.emplace_hint(to.end(), std::move(key), Value{})->second;
}
template <typename Value>
Value& add(GroupMap<Value>& to, GroupName key, const char* name, Reader& in) {
    auto& all = to.edit();
    in.require(all.empty() || all.back().first < key, name,
               "the list is not sorted, or has duplicates");
    auto& added = all.emplace_back();
    added.first = std::move(key);
    return added.second;
}
template <Entries List>
void load(List& to, auto from, Reader& in, Most rule, auto key_rule, auto... rules) {
    const auto& list = from.get();
    in.require(std::cmp_less_equal(list.size(), rule.size), from.name, "too many");
    if constexpr (requires { to.edit(); })
        if (in.good() && !list.empty()) to.reserve(static_cast<std::size_t>(list.size()));
    for (const auto& message : list) {
        if (!in.good()) return;
        std::remove_const_t<typename List::value_type::first_type> key{};
        load(key, Slot(message, from.name, HB_ACCESS(key)), in, key_rule);
        auto& value = add(to, std::move(key), from.name, in);
        if constexpr (HasFields<std::remove_cvref_t<decltype(value)>>)
            load_fields(value, message, in);
        else
            load(value, Slot(message, from.name, HB_ACCESS(value)), in, rules...);
    }
}

}  // namespace hb::proto
