#include "daemons/lib/skeleton/line_command.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/runtime/private_words.hpp"

namespace hb::skeleton {

namespace {

void give_words(const std::vector<std::string>& words, runtime::ChildSpec& to) {
    to.argv.push_back(fmt::format("--{}", runtime::kWordsOption));
    to.private_text = runtime::packed_words(words);
}

}  // namespace

// The lines, an empty word, and then each path with its secret.
void give_lines(const PrivateLines& lines, runtime::ChildSpec& to) {
    std::vector<std::string> words = lines.lines;
    words.emplace_back();
    for (const auto& [path, text] : lines.secrets)
        words.insert(words.end(), {path, text});
    give_words(words, to);
}

Result<PrivateLines> read_lines() {
    const auto words = runtime::read_private_words();
    if (!words) return std::unexpected(words.error());
    const auto end = std::ranges::find(*words, std::string());
    PrivateLines read{.lines = {words->begin(), end}, .secrets = {}};
    for (std::size_t at = read.lines.size() + 1; at + 1 < words->size(); at += 2)
        read.secrets[words->at(at)] = words->at(at + 1);
    return read;
}

bool is_program(const config::CommandWords& command, std::string_view name) {
    return command.program().ends_with(fmt::format("/{}", name));
}

void set_command(const config::CommandWords& command, runtime::ChildSpec& to) {
    if (command.needs_shell()) {
        to.argv = {"/bin/sh", runtime::kWordsPath};
        to.private_text = fmt::format("exec {}<&-; {}\n", runtime::kWordsFd, command.script);
    } else if (command.words.size() > 1 && !command.words[1].starts_with('-') &&
               (is_program(command, "hb-message") || is_program(command, "hb-role"))) {
        to.argv = {command.program()};
        give_words({command.words.begin() + 1, command.words.end()}, to);
    } else {
        to.argv = command.words;
    }
}

}  // namespace hb::skeleton
