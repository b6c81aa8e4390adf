// Answers to a wrong command line, and the layout of help.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace hb::hactl {

// Of words that the parser had no use for: which one, and what may have been meant or where it
// belongs.
[[nodiscard]] std::string unexpected_word(const CLI::App& app);

// Breaks a paragraph into lines that fit a terminal of 80 columns.
[[nodiscard]] std::string wrapped(std::string_view text, std::string_view indent);

// The help of hactl itself: its commands by task, beginning with those of everyday work.
[[nodiscard]] std::string list_of_commands(const CLI::App& app);

// The help of a command, named by its words ("maintenance", "on"); empty: there is no such command.
[[nodiscard]] std::string help_of(const CLI::App& app, const std::vector<std::string>& command);

// The help of the commands that are added afterwards fits 80 columns.
void wrap_help(CLI::App& app);

}  // namespace hb::hactl
