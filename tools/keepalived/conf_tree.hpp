// keepalived.conf as a tree of statements, after what its own reader does first: comments, quotes,
// `include`, lines for one host (@NAME), and definitions ($NAME=...). Reading stops with an error
// at the first limit that the input passes (docs/guide/coming-from-keepalived.md). Pure.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/diagnostic.hpp"

namespace hb::keepalived {

inline constexpr std::size_t kMostConfBytes = std::size_t{4} * 1024 * 1024;  // of all files

struct Statement {
    std::vector<std::string> words;  // without their quotes
    std::string written;             // the same words with their quotes
    config::Position at;
    bool has_braces = false;
    std::vector<Statement> block;

    [[nodiscard]] std::string_view name() const {
        return words.empty() ? std::string_view() : std::string_view(words.front());
    }
    // The words behind the name, joined.
    [[nodiscard]] std::string rest() const;
};

// A line that begins with @NAME or @^NAME.
struct HostLine {
    std::string host;
    std::string text;  // of the whole line
    config::Position at;
    bool applies = false;
};

struct ConfFile {
    std::string path;
    std::string text;
    std::string problem = {};  // why it could not be read
};
// The files that an `include` means; a relative pattern begins at the directory of `from`.
using FindFiles =
    std::function<std::vector<ConfFile>(const std::string& pattern, const std::string& from)>;

struct ConfTree {
    std::string path;
    std::string instance;  // for which it was read
    std::vector<Statement> statements;
    std::vector<HostLine> host_lines;
    std::map<std::string, config::Position> included;  // each file, and the line that includes it
    config::Diagnostics diagnostics;
};
// `instance` is the host that it is read for, as with `keepalived -i`.
[[nodiscard]] ConfTree read_conf(const ConfFile& file, const std::string& instance,
                                 const FindFiles& find_files);

// Without -i, keepalived takes the host's name up to its first dot, in its own case.
[[nodiscard]] std::string instance_of_host(std::string_view host);

// keepalived splits the string of a script once more, by the same rule of quotes.
[[nodiscard]] std::vector<std::string> words_in(std::string_view text);

}  // namespace hb::keepalived
