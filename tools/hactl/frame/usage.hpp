// Reads the command line by the table of commands, answers a wrong one, and lays out the help. It
// is the only user of CLI11 in hactl, because that library compiles slowly.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "daemons/lib/control/exit_code.hpp"

namespace CLI {
class App;
}

namespace hb::hactl {

struct Command;
struct Options;

// Returns an exit code instead of a command if it has printed help, or what is wrong.
[[nodiscard]] std::expected<const Command*, control::ExitCode> parse_command_line(
    const std::vector<Command>& table, int argc, const char* const* argv, Options& options);

// Of words that the parser had no use for: which one, and what may have been meant or where it
// belongs.
[[nodiscard]] std::string unexpected_word(const CLI::App& app);

// Breaks a paragraph into lines that fit a terminal of 80 columns.
[[nodiscard]] std::string wrapped(std::string_view text, std::string_view indent);

}  // namespace hb::hactl
