// The parts of the manual that are made from the tables in the code. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/config/directives.hpp"

namespace hb::manual {

inline constexpr const char* kMayBeRepeated = "May be given more than once.";

// What the row of a directive says beside its help: range, default and the effect of a change.
[[nodiscard]] std::vector<std::string> facts_of(const config::Directive& d);

// Replaces each line @NAME@ in the template of a manual page. NAME is a command of hactl, or one of
// DIRECTIVES, ACCEPTED, OTHER COMMANDS and COMMON OPTIONS. Throws if it is none of these.
[[nodiscard]] std::string filled_man_page(const std::string& page);

struct ReferencePage {
    std::string path;  // below docs/
    std::string text;
};
[[nodiscard]] std::vector<ReferencePage> reference_pages();

}  // namespace hb::manual
