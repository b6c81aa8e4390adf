// What a core has to say to people: a fact, logged once by the shell that owns the core.
//
// The id is stable (HB_EVENT= in the journal, `hactl events`, the journal's catalogue); the
// text is Heartbeat's wording where Heartbeat has a line for it. Fields are for machines: HB_NODE,
// HB_LINK, HB_GROUP, HB_TRANSITION (of the group), HB_REASON, HB_VIEW, HB_ADDRESS, HB_MAC, HB_FILE.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/base/fields.hpp"

namespace hb {

enum class Level { kDebug, kInfo, kNotice, kWarn, kError, kCrit };
HB_VALUES(Level, kDebug, kCrit)

// Of what the reading of the configuration found.
enum class Severity : std::uint8_t { kError = 1, kWarning, kNote };
HB_VALUES(Severity, kError, kNote)
[[nodiscard]] const char* to_string(Severity severity);

struct Event {
    std::string id;  // "node-dead": lower case words, with a row in the journal's catalogue
    Level level = Level::kInfo;
    std::string text;
    std::vector<std::pair<std::string, std::string>> fields;  // {"HB_NODE", "node1"}
    HB_FIELDS(Event, HB_F(id, Name{limits::kNodeNameBytes}), HB_F(level),
              HB_F(text, Sentence{limits::kEventTextBytes}),
              HB_F(fields, Most{limits::kEventFields}, Name{limits::kNodeNameBytes},
                   Sentence{limits::kEventTextBytes}))
};

}  // namespace hb
