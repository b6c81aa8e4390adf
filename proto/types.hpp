// How a value of each type stands in a message, both ways: store() fills a field, load() reads and
// checks it. A rule of the table (common/base/fields.hpp) chooses among several. Internal to
// proto/.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "common/base/fields.hpp"
#include "common/base/ip_address.hpp"
#include "common/base/text.hpp"
#include "common/base/time.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_set.hpp"
#include "proto/reader.hpp"

namespace hb::proto {

using namespace rules;

// ---- where a value stands

template <typename Message, typename Accessor>
class Slot {
  public:
    Slot(Message& in, const char* field, Accessor access)
        : message(in), name(field), access_(access) {}
    [[nodiscard]] decltype(auto) get() const { return use<Access::kGet>(); }
    [[nodiscard]] bool has() const { return use<Access::kHas>(); }
    void set(auto&& value) const { use<Access::kSet>(std::forward<decltype(value)>(value)); }
    [[nodiscard]] auto& edit() const { return *use<Access::kEdit>(); }

    Message& message;
    const char* name;

  private:
    template <Access how>
    decltype(auto) use(auto&&... value) const {
        return access_(std::integral_constant<Access, how>{}, message,
                       std::forward<decltype(value)>(value)...);
    }
    Accessor access_;
};

// One element of a list.
template <typename T>
struct Element {
    [[nodiscard]] const T& get() const { return at; }
    void set(auto&& value) const { at = std::forward<decltype(value)>(value); }
    [[nodiscard]] T& edit() const { return at; }
    T& at;
    const char* name;
};

// ---- numbers and truth

template <typename T>
concept Number = std::integral<T> && !std::same_as<T, bool>;

template <Number T>
void store(T from, auto to, Writer&, auto...) {
    to.set(from);
}
template <Number T>
void load(T& to, auto from, Reader& in) {
    in.require(std::in_range<T>(from.get()), from.name, "too large");
    to = static_cast<T>(from.get());
}
template <Number T>
void load(T& to, auto from, Reader& in, Given) {
    load(to, from, in);
    in.require(to != 0, from.name, "missing");
}
template <Number T>
void load(T& to, auto from, Reader& in, Within rule) {
    load(to, from, in);
    in.require(std::cmp_greater_equal(to, rule.least) && std::cmp_less_equal(to, rule.most),
               from.name, "out of range");
}

template <Number T>
void store(T from, auto to, Writer&, Place) {
    to.set(from + 1);
}
template <Number T>
void load(T& to, auto from, Reader& in, Place list) {
    in.require(from.get() >= 1 && from.get() <= list.size, from.name, "out of range");
    to = from.get() - 1;
}

void store(std::same_as<bool> auto from, auto to, Writer&) {
    to.set(from);
}
void load(std::same_as<bool> auto& to, auto from, Reader&) {
    to = from.get();
}
void store(std::same_as<bool> auto, auto, Writer&, Present) {}
void load(std::same_as<bool> auto& to, auto from, Reader&, Present) {
    to = from.has();
}
void store(std::same_as<bool> auto from, auto to, Writer&, Inverted) {
    to.set(!from);
}
void load(std::same_as<bool> auto& to, auto from, Reader&, Inverted) {
    to = !from.get();
}

void store(std::optional<bool> from, auto to, Writer&, YesOrNo) {
    if (from) to.set(*from ? 1U : 2U);
}
void load(std::optional<bool>& to, auto from, Reader& in, YesOrNo) {
    in.require(from.get() <= 2, from.name, "unknown");
    if (from.get() != 0) to = from.get() == 1;
}

// ---- enumerations: 0 is missing, the first is 1

template <HasValues T>
void store(T from, auto to, Writer&) {
    const int value = static_cast<int>(from) - static_cast<int>(values_of(from).first) + 1;
    to.set(static_cast<std::remove_cvref_t<decltype(to.get())>>(value));
}
template <HasValues T>
void load(T& to, auto from, Reader& in) {
    const auto [first, last] = values_of(to);
    const auto value = static_cast<std::int64_t>(from.get()) + static_cast<int>(first) - 1;
    in.require(value >= static_cast<int>(first) && value <= static_cast<int>(last), from.name,
               "unknown");
    to = static_cast<T>(value);
}

template <HasValues T>
void store(T from, auto to, Writer&, OrUnknown) {
    to.set(static_cast<std::uint32_t>(from));
}
template <HasValues T>
void load(T& to, auto from, Reader&, OrUnknown) {
    const bool is_known = from.get() <= static_cast<std::uint32_t>(values_of(to).last);
    to = is_known ? static_cast<T>(from.get()) : T::kUnknown;
}

// ---- names of things in the cluster

// Counted from 1 on the wire.
template <typename T>
void load_id(T& to, std::uint32_t from, std::size_t all, const char* name, const char* none,
             Reader& in) {
    in.require(from != 0, name, "missing");
    in.require(from <= all, name, none);
    if (in.good()) to = static_cast<T>(from - 1);
}
void store(NodeId from, auto to, Writer&, auto...) {
    to.set(static_cast<std::uint32_t>(rank(from) + 1));
}
void load(NodeId& to, auto from, Reader& in, auto...) {
    load_id(to, from.get(), limits::kNodes, from.name, "no such node", in);
}
void store(LinkId from, auto to, Writer&) {
    to.set(static_cast<std::uint32_t>(index(from) + 1));
}
void load(LinkId& to, auto from, Reader& in) {
    load_id(to, from.get(), limits::kMedia, from.name, "no such link", in);
}
void store(NodeSet from, auto to, Writer&) {
    to.set(from.bits());
}
void load(NodeSet& to, auto from, Reader&) {
    to = NodeSet::from_bits(from.get());
}

// An incarnation and a session are spread over the message that has them.
void store(Incarnation from, auto to, Writer& out, auto...) {
    to.message.set_generation(from.generation);
    to.message.set_respawn(from.respawn);
    out.around = from;
}
void load(Incarnation& to, auto from, Reader& in, OrNone) {
    in.around = to = {from.message.generation(), from.message.respawn()};
}
void load(Incarnation& to, auto from, Reader& in) {
    load(to, from, in, OrNone{});
    in.require(to.generation != 0, from.name, "missing");
}
void store(Session from, auto to, Writer&) {
    to.message.set_session_start(from.start);
    to.message.set_session_nonce(from.nonce);
}
void load(Session& to, auto from, Reader&) {
    to = {from.message.session_start(), from.message.session_nonce()};
}

// ---- times: nanoseconds

void store(Duration from, auto to, Writer&, auto...) {
    to.set(static_cast<std::uint64_t>(from.count()));
}
inline void load_time(Duration& to, std::uint64_t from, Duration most, const char* name,
                      Reader& in) {
    in.require(std::cmp_less_equal(from, most.count()), name, "too long");
    if (in.good()) to = Duration(static_cast<Duration::rep>(from));
}
void load(Duration& to, auto from, Reader& in) {
    load_time(to, from.get(), limits::kAgeMax, from.name, in);
}
void load(Duration& to, auto from, Reader& in, DeadtimeOrNone) {
    load_time(to, from.get(), limits::kDeadtimeMax, from.name, in);
}
void load(Duration& to, auto from, Reader& in, Deadtime) {
    load(to, from, in, DeadtimeOrNone{});
    in.require(from.get() != 0, from.name, "missing");
}

void store(MonoTime from, auto to, Writer&) {
    to.set(from.time_since_epoch().count());
}
void load(MonoTime& to, auto from, Reader& in) {
    in.require(from.has(), from.name, "missing");
    in.require(from.get() >= 0 && from.get() <= limits::kAgeMax.count(), from.name, "out of range");
    to = MonoTime(Duration(from.get()));
}
void store(MonoTime from, auto to, Writer& out, OrNever) {
    if (from != kNever) store(from, to, out);
}
void load(MonoTime& to, auto from, Reader& in, OrNever) {
    to = kNever;
    if (from.has()) load(to, from, in);
}

void store(MonoTime from, auto to, Writer& out, Undecided) {
    to.message.set_undecided(from == kForever);
    if (from != kForever) store(from, to, out, OrNever{});
}
void load(MonoTime& to, auto from, Reader& in, Undecided) {
    load(to, from, in, OrNever{});
    if (to == kNever && from.message.undecided()) to = kForever;
}

// ---- text

inline void load_plain(std::string& to, const std::string& from, std::size_t most, const char* name,
                       Reader& in) {
    in.require(from.size() <= most, name, "too long");
    in.require(!in.good() || is_plain_text(from), name, "holds control characters");
    if (in.good()) to = from;
}
void store(const std::string& from, auto to, Writer&, Sentence rule = {}) {
    to.set(shortened(from, rule.most));
}
void load(std::string& to, auto from, Reader& in, Sentence rule = {}) {
    load_plain(to, from.get(), rule.most, from.name, in);
}
void store(const std::string& from, auto to, Writer&, auto) {
    to.set(from);
}
void load(std::string& to, auto from, Reader& in, NameOrNone rule) {
    load_plain(to, from.get(), rule.most, from.name, in);
}
void load(std::string& to, auto from, Reader& in, Name rule) {
    in.require(!from.get().empty(), from.name, "missing");
    load_plain(to, from.get(), rule.most, from.name, in);
}
void load(std::string& to, auto from, Reader& in, Bytes rule) {
    in.require(from.get().size() <= rule.most, from.name, "too long");
    if (in.good()) to = from.get();
}
void store(const std::string& from, auto to, Writer& out, Shared) {
    if (!from.empty()) to.set(out.place(from));
}
void load(std::string& to, auto from, Reader& in, Shared) {
    if (from.get() != 0) to = in.at(from.get(), from.name);
}

// ---- addresses: their bytes

inline std::string bytes_of(const MacAddress& mac) {
    return {mac.bytes.begin(), mac.bytes.end()};
}
void store(const MacAddress& from, auto to, Writer&) {
    to.set(bytes_of(from));
}
void load(MacAddress& to, auto from, Reader& in) {
    const std::string& bytes = from.get();
    in.require(bytes.size() == to.bytes.size(), from.name, "not a MAC address");
    if (in.good()) std::ranges::copy(bytes, to.bytes.begin());
}
void store(const IpAddress& from, auto to, Writer&) {
    to.set(std::string(from.bytes.begin(), from.bytes.begin() + (from.is_v4() ? 4 : 16)));
}
void load(IpAddress& to, auto from, Reader& in) {
    const std::string& bytes = from.get();
    in.require(bytes.size() == 4 || bytes.size() == 16, from.name, "neither IPv4 nor IPv6");
    to.family = bytes.size() == 4 ? IpAddress::Family::kV4 : IpAddress::Family::kV6;
    if (in.good()) std::ranges::copy(bytes, to.bytes.begin());
}

}  // namespace hb::proto
