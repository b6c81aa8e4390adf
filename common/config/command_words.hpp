// The one rule for words and quotes in `health` and `notify` lines
// (docs/reference/configuration.md). Pure.
//
// Blanks separate words, and quotes keep them together. Signs such as & [ * | are letters where
// they stand inside a word, so that URLs and patterns arrive whole. A line in which they stand as a
// shell's operators, or which asks for an expansion, is run by a shell.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/lexer.hpp"

namespace hb::config {

// The text of each file that a line names as ${file:PATH}, by its path.
using SecretTexts = std::map<std::string, std::string>;

struct CommandWords {
    std::vector<std::string> words;  // without their quotes
    std::vector<std::string> files;  // named as ${file:PATH}
    std::string shell_sign;          // the first sign that needs a shell; empty: none does
    std::string script;              // the whole line, for that shell
    // For warnings.
    bool has_open_quote = false;  // it is taken as a letter
    char doubtful_sign = 0;       // inside a word, where a shell would have obeyed it

    [[nodiscard]] bool needs_shell() const { return !shell_sign.empty(); }
    [[nodiscard]] std::string program() const { return words.empty() ? "" : words.front(); }
};

// A file that is not among `secrets` stays as it is written.
[[nodiscard]] CommandWords split_command(std::string_view text, const SecretTexts& secrets = {});

// The first program of a line. In "/bin/a; /bin/b" the sign is no part of its name.
[[nodiscard]] std::string first_program(std::string_view command);

// For a value that is not a command. Its blanks are kept.
[[nodiscard]] std::string unquoted(std::string_view text, const SecretTexts& secrets = {});

// As take_word(), but blanks in quotes do not end the word. It keeps its quotes.
[[nodiscard]] Word take_quoted_word(Line& line);

// Does this command of a respawn line start dopd?
[[nodiscard]] bool is_dopd(std::string_view command);

}  // namespace hb::config
