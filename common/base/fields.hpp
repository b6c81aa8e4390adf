// What of a struct travels, named once. In the struct stands
//
//     HB_FIELDS(Lease, HB_F(peer), HB_F(sent), HB_F(deadtime, DeadtimeOrNone{}))
//
// with every member, under the name that it has in the message of proto/*.proto, and with a rule
// where that of its type is not enough. By this table the codec (proto/codec.hpp) fills and reads
// the classes that protoc makes of the .proto. A member that is missing here, or a name that is
// missing there, does not compile; a field of the .proto that no table names fails a test.
//
// What the members must be together says a function beside the struct, if it is there: why the
// value may not be, or nothing.
//
//     std::string_view fault(const LinkMeasured& m);
#pragma once

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "common/base/limits.hpp"

namespace hb::rules {

// ---- of text. Without one it is a Sentence.

// For people. It may be empty; the sender cuts off what is too long.
struct Sentence {
    std::size_t most = limits::kReasonBytes;
};
// Plain text that is never changed on the way. A Name is not empty.
struct Name {
    std::size_t most;
};
struct NameOrNone {
    std::size_t most;
};
struct Bytes {  // not looked into
    std::size_t most;
};
struct Shared {};  // a sentence of many groups: once in the message's `texts`, here its place

// ---- of numbers and times. Without one a duration is an age.

struct Given {};  // not 0
struct Within {
    std::int64_t least;
    std::int64_t most;
};
struct Place {  // in a list of this size, from 0; from 1 on the wire
    std::size_t size;
};
struct Deadtime {};
struct DeadtimeOrNone {};  // 0: not said
struct OrNever {};         // kNever is left out
struct Undecided {};       // as OrNever, and kForever is said in a field `undecided`
struct YesOrNo {};         // 1 or 2; 0: not given
struct OrUnknown {};  // of an enum that begins with kUnknown, which stands for later values too
struct Inverted {};   // the default is true here, and false on the wire

// ---- of parts

struct Most {  // elements of a list. Rules behind it are of an element, or of a key and its value
    std::size_t size;
};
struct Room {  // as many elements as fit; the message's `more` counts the others
    std::size_t bytes;
};
struct OrNone {};      // left out while it is the default
struct Spread {};      // its members are fields of the message around it
struct Present {};     // whether that field, of another member, is there
struct Translated {};  // conditions, in the fields of common/compat/condition_fields.hpp
struct Relayed {};     // a peer's report, as bytes with a size limit of their own

// ---- of what nodes tell each other (proto/frame_types.hpp)

struct Newest {};     // versions, of which the newest incarnation is said once
struct Later {};      // topics; those that came later stand in a field of their own
struct Reachable {};  // some of the names in `reachable`

}  // namespace hb::rules

namespace hb {

enum class Access { kGet, kHas, kSet, kEdit };

// What an aggregate can be made of tells how many members it has.
struct Anything {
    template <typename T>
    operator T() const;  // NOLINT(google-explicit-constructor)
};
template <typename T, std::size_t... i>
constexpr bool takes(std::index_sequence<i...>) {
    return requires { T{(static_cast<void>(i), Anything{})...}; };
}
template <typename T, std::size_t n>
concept HasMembers =
    takes<T>(std::make_index_sequence<n>{}) && !takes<T>(std::make_index_sequence<n + 1>{});

// From the first to the last: 1, 2 and so on in the .proto.
template <typename Enum>
struct Values {
    Enum first;
    Enum last;
};

template <typename T>
concept HasFields = requires(const T& value) { each_field(&value, value, [](auto&&...) {}); };
template <typename T>
concept HasValues = requires(T value) { values_of(value); };

}  // namespace hb

#define HB_ACCESS(name)                                                 \
    [](auto how, auto& in_, auto&&... to_) -> decltype(auto) {          \
        if constexpr (how == ::hb::Access::kGet)                        \
            return in_.name();                                          \
        else if constexpr (how == ::hb::Access::kHas)                   \
            return in_.has_##name();                                    \
        else if constexpr (how == ::hb::Access::kSet)                   \
            return in_.set_##name(std::forward<decltype(to_)>(to_)...); \
        else                                                            \
            return in_.mutable_##name();                                \
    }

#define HB_F(name, ...) HB_F_AS(name, name __VA_OPT__(, ) __VA_ARGS__)
// Of a member whose field has another name.
#define HB_F_AS(member, name, ...) \
    (visit(it.member, #name, HB_ACCESS(name) __VA_OPT__(, ) __VA_ARGS__), true)

// For a struct that cannot have HB_FIELDS in it. each_field() calls `visit(member, name, access,
// rules...)` for each row, in order; `access` leads to the field of a generated class.
#define HB_FIELDS_OF(Type, ...)                                                                \
    void each_field(const Type*, [[maybe_unused]] auto& it, [[maybe_unused]] auto&& visit) {   \
        using namespace ::hb::rules;                                                           \
        [[maybe_unused]] const bool visited[] = {true __VA_OPT__(, ) __VA_ARGS__};             \
        static_assert(::hb::HasMembers<std::remove_cvref_t<decltype(it)>, sizeof visited - 1>, \
                      "HB_FIELDS lacks a member");                                             \
    }

#define HB_FIELDS(Type, ...)                      \
    bool operator==(const Type&) const = default; \
    friend HB_FIELDS_OF(Type __VA_OPT__(, ) __VA_ARGS__)

// HB_FIELDS of a struct that a channel carries: `name` is its field in the channel's oneof.
#define HB_MESSAGE(Type, name, ...)       \
    friend auto in_channel(const Type*) { \
        return HB_ACCESS(name);           \
    }                                     \
    HB_FIELDS(Type __VA_OPT__(, ) __VA_ARGS__)

#define HB_VALUES(Enum, first, last)               \
    constexpr ::hb::Values<Enum> values_of(Enum) { \
        return {Enum::first, Enum::last};          \
    }
