#include "common/base/reload_outcome.hpp"

#include <fmt/format.h>

namespace hb {

namespace {

std::string what_differs(const ReloadChange& c) {
    if (!c.wording.empty()) return c.wording;
    if (!c.before.empty() && !c.after.empty())
        return fmt::format("{}: {} -> {}", c.what, c.before, c.after);
    return c.before.empty() ? fmt::format("the setting '{} {}' is new", c.what, c.after)
                            : fmt::format("the setting '{} {}' was removed", c.what, c.before);
}

}  // namespace

std::string in_words(const ReloadChange& c) {
    const std::string text = (c.at.empty() ? std::string() : c.at + ": ") + what_differs(c);
    if (!c.refused.empty())
        return fmt::format("{}. This change needs a restart: {}", text, c.refused);
    return c.note.empty() ? text : text + fmt::format(" ({})", c.note);
}

}  // namespace hb
