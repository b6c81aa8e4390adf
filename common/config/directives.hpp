// The directives of ha.cf, one row each. The parser, the canonical form, the comparison of two
// nodes, the reload, `hactl explain`, completion and the manual page read this table. It does not
// compile with a row that lacks something.
//
// A directive of one value needs its row and a member of Settings, nothing else. One with a grammar
// of its own names the two functions that read and print it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "common/config/settings.hpp"
#include "common/model/program.hpp"

namespace hb::config {

struct Directive;
class HaCfParser;
struct Statement;
class CanonicalText;

enum class ValueType : std::uint8_t {
    kTime = 1,  // a number with an optional unit
    kNumber,    // a whole number
    kChoice,    // one of several words; "on" and "off" in all their forms
    kPath,      // absolute
    kWord,      // any one word
    kMedium,    // a way for heartbeats, with a grammar of its own
    kLine,      // a grammar of its own
};

// How a directive is read and printed.
struct Form {
    ValueType type = ValueType::kLine;
    void (HaCfParser::*read)(const Statement&) = nullptr;
    // Its only value; empty: none. Or all its lines.
    std::string (*text)(const Directive&, const Settings&) = nullptr;
    void (*print)(const Settings&, CanonicalText&) = nullptr;
};

enum class Repeat : std::uint8_t {
    kOnce = 1,    // a second line with another value is an error
    kLastCounts,  // of two values, as with Heartbeat: one warning
    kOften,       // each line adds something
};

// What becomes of a change when the configuration is read again.
struct OnReload {
    bool takes_effect = false;  // else the suite has to be restarted for it
    std::string_view text;      // what happens, or why it needs a restart; a sentence part
    std::span<const ipc::Program> replaces = {};  // daemons that are restarted for it
    [[nodiscard]] bool replaced(ipc::Program program) const;
};

struct Directive {
    std::string_view name;
    std::string_view syntax;  // what follows the name, for people; the words of a choice
    Form form;
    Repeat repeat = Repeat::kOnce;
    std::int64_t least = 0;  // of a number
    std::int64_t most = 0;
    Duration shortest{};
    Duration longest{};        // zero: any time will do
    std::string_view choices;  // with '|' between them, where the syntax does not name them
    std::string_view none;     // a word for no value
    std::string_view refusal;  // Heartbeat's words for a bad value: {} is the value, then a hint
    // The value when absent, for people, where it is not simply the one of Settings.
    std::string_view fallback;
    void (*derive)(Settings&) = nullptr;  // sets the default where it follows from other values
    // Is it in the canonical form although it has its default? Nodes compare that form: only what
    // was always printed is.
    bool (*prints_default)(const Settings&) = nullptr;
    std::string_view unit;  // of a number
    OnReload on_reload;
    bool per_node = false;     // nodes may well have different ones
    bool has_secrets = false;  // its lines are never shown, and no script gets them
    // A line without those of its words that may be secrets; null: it has none.
    std::string (*redact)(std::string_view line) = nullptr;
    std::string_view idle;  // accepted without effect: why, or what does its work
    std::string_view help;  // a paragraph for the manual

    [[nodiscard]] constexpr bool is_idle() const { return !idle.empty(); }
    [[nodiscard]] constexpr bool is_switch() const { return syntax == "on|off"; }
    [[nodiscard]] std::string shown(std::string_view line) const {
        return redact == nullptr ? std::string(line) : redact(line);
    }
    [[nodiscard]] std::vector<std::string_view> words() const;  // of a choice
    [[nodiscard]] std::string default_text() const;             // for people; empty: none
};

[[nodiscard]] std::span<const Directive> directives();
[[nodiscard]] const Directive* find_directive(std::string_view name);  // exact, letter case counts

}  // namespace hb::config
