#include "common/base/reload_outcome.hpp"

#include <fmt/format.h>

namespace hb {

namespace {

std::string what_differs(const ReloadChange& c) {
    // `before` and `after` of a key are placeholders, because a key is never shown.
    if (c.what.starts_with("key "))
        return c.what + (c.before.empty()  ? " is new"
                         : c.after.empty() ? " was removed"
                                           : " has changed");
    if (!c.before.empty() && !c.after.empty())
        return fmt::format("{}: {} -> {}", c.what, c.before, c.after);
    if (c.what.starts_with("group "))
        return c.before.empty()
                   ? fmt::format("{} is new; its line is '{}'", c.what, c.after)
                   : fmt::format("{} was removed; its line was '{}'", c.what, c.before);
    if (c.after == "in another order")
        return fmt::format("the order of the {} has changed",
                           c.what == "ping" ? "ping nodes" : "heartbeat links");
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
