#include "common/model/reload_outcome.hpp"

#include <fmt/format.h>

namespace hb {

namespace {

std::string quoted_if_several_words(const std::string& value) {
    return value.contains(' ') ? "'" + value + "'" : value;
}

std::string what_differs(const ReloadChange& c) {
    if (!c.wording.empty()) return c.wording;
    // The difference is in a part that is not shown, such as a password.
    if (c.before == c.after) return fmt::format("the setting '{} {}' has changed", c.what, c.after);
    if (!c.before.empty() && !c.after.empty())
        return fmt::format("{} changes from {} to {}", c.what, quoted_if_several_words(c.before),
                           quoted_if_several_words(c.after));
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
