// The words in which the rows of directives.cpp are written. Internal to that table.
#pragma once

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include "common/config/directives.hpp"
#include "common/config/ha_cf_parser.hpp"

namespace hb::config::rows {

using enum Repeat;
using enum ValueType;

// ---- forms

template <auto... kMember>
std::string value_text(const Directive& d, const Settings& s) {
    return text_of(d, member<kMember...>(s));
}

template <typename Member>
constexpr ValueType kTypeOf = std::is_same_v<Member, Duration>      ? kTime
                              : std::is_same_v<Member, unsigned>    ? kNumber
                              : std::is_same_v<Member, std::string> ? kPath
                                                                    : kChoice;

// One value, kept in this member of Settings (or in that member of it).
template <auto... kMember>
consteval Form value(
    ValueType type =
        kTypeOf<std::remove_cvref_t<decltype(member<kMember...>(std::declval<Settings&>()))>>) {
    return {type, &HaCfParser::take_value<kMember...>, &value_text<kMember...>, nullptr};
}

using Print = void(const Settings&, CanonicalText&);
inline void printed_by_another(const Settings&, CanonicalText&) {}

// A grammar of its own.
consteval Form lines(void (HaCfParser::*read)(const Statement&), Print* print,
                     ValueType type = kLine) {
    return {type, read, nullptr, print};
}

// ---- what a reload does

using ipc::Program;
constexpr Program kComm[] = {Program::kComm};
constexpr Program kIpfail[] = {Program::kIpfail};
constexpr Program kCommAndIpfail[] = {Program::kComm, Program::kIpfail};
constexpr Program kFence[] = {Program::kFence};
constexpr Program kHealth[] = {Program::kHealth};

consteval OnReload takes_effect(std::string_view text = {}) {
    return {.takes_effect = true, .text = text};
}
consteval OnReload needs_restart(std::string_view why) {
    return {.takes_effect = false, .text = why};
}
constexpr OnReload kMediaAnew = {true,
                                 "the hb-comm daemon is restarted, which resets the link "
                                 "statistics but does not interrupt the heartbeats",
                                 kComm};
constexpr OnReload kPingsAnew = {
    true, "hb-comm and hb-ipfail are restarted without losing any heartbeats", kCommAndIpfail};
constexpr OnReload kFencesAnew = {
    true, "hb-fence is restarted, and any unfinished fencing operation is requested again", kFence};
constexpr OnReload kHealthAnew = {
    true, "hb-health is restarted; health checks that you did not change keep their current state",
    kHealth};
constexpr OnReload kOneProgram = takes_effect("the program on this line is restarted");

// ---- when a default is printed

inline bool always(const Settings&) {
    return true;
}
inline bool with_pings(const Settings& s) {
    return !s.pings.empty();
}
inline bool with_fencing(const Settings& s) {
    return s.fencing != Fencing{};
}

// Whole microseconds, as every time that is written.
inline void derive_warntime(Settings& s) {
    s.warntime = std::chrono::floor<std::chrono::microseconds>(s.deadtime / 2);
}
// Heartbeat's rule.
inline void derive_initdead(Settings& s) {
    s.initdead = s.deadtime > 10s ? s.deadtime : s.deadtime < 6s ? 12s : 2 * s.deadtime;
}
inline void derive_deadping(Settings& s) {
    s.deadping = s.deadtime;
}

// All rows. Each `throw` stops the compiler at one that lacks something.
template <std::size_t kOne, std::size_t kOther>
consteval auto complete(const std::array<Directive, kOne>& one,
                        const std::array<Directive, kOther>& other) {
    std::array<Directive, kOne + kOther> rows;
    std::ranges::copy(other, std::ranges::copy(one, rows.begin()).out);
    for (const Directive& d : rows) {
        if (d.name.empty() || d.syntax.empty()) throw "a row has no name or no syntax";
        if (std::ranges::count(rows, d.name, &Directive::name) > 1) throw "a name has two rows";
        if (!d.help.ends_with('.')) throw "a row has no text for the manual";
        if (d.form.read == nullptr) throw "a row does not say how its directive is read";
        if (!d.is_idle() && d.form.text == nullptr && d.form.print == nullptr)
            throw "a row does not say how its directive is printed";
        if (!d.is_idle() && !d.on_reload.takes_effect && d.on_reload.text.empty())
            throw "a row does not say what a reload does, or why it needs a restart";
        if ((d.form.type == kNumber) != (d.most > d.least)) throw "a number has no bounds";
    }
    return rows;
}

}  // namespace hb::config::rows
