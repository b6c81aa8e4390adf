// The directive `files` of ha.cf.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/config/command_words.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/ha_cf_parser.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

constexpr std::array<std::string_view, 6> kFilesOptions = {"except", "user", "test",
                                                           "reload", "on",   "auto"};
constexpr std::size_t kMostFilesLines = 200;
constexpr std::size_t kMostFilesPaths = 32;

std::string normal_files_path(const std::string& written) {
    std::string path = std::filesystem::path(written).lexically_normal();
    if (path.size() > 1 && path.ends_with('/')) path.pop_back();
    return path;
}

// Returns why a group cannot have this path, or the empty text.
std::string why_no_files_path(const std::string& path) {
    if (path.size() > limits::kTreePathBytes || !is_plain_text(path) || path.contains('"'))
        return "is not a usable path";
    if (path.find_first_of("*?") != std::string::npos)
        return "has a wildcard. Name the directory, and leave files out with except=PATTERN";
    for (const char* own : {kConfigDir, kStateDir, kRunDir})
        if (is_below(own, path) || (is_below(path, own) && !is_below(path, kConfigDir)))
            return fmt::format("overlaps {}, which belongs to ha-suite itself", own);
    for (const char* name : {"/ha.cf", "/haresources", "/authkeys", "/witness.key", "/nodeinfo"})
        if (path == kConfigDir + std::string(name)) return "belongs to ha-suite itself";
    for (const char* special : {"/dev", "/proc", "/sys"})
        if (is_below(path, special)) return "is not on a disk";
    return {};
}

// Returns what the value should have been, or the empty text.
std::string_view take_files_option(std::string_view name, std::string value, FilesLine& line) {
    if (value.empty()) return "a value";
    if (value.contains('"') && value.contains('\'')) return "a value with one kind of quotes";
    if (name == "except") {
        if (value.contains('/') && !value.starts_with('/'))
            return "a file name such as *.bak, or a whole path such as /etc/nginx/local.conf";
        line.exceptions.push_back(value.contains('/') ? normal_files_path(value) : value);
    } else if (name == "on") {
        line.reloads_everywhere = value == "all";
        if (value != "all" && value != "owner") return "owner or all";
    } else if (name == "auto") {
        line.is_automatic = value == "on";
        if (value != "on" && value != "off") return "on or off";
    } else if (name == "user") {
        line.user = value == "root" ? "" : std::move(value);
    } else {
        (name == "test" ? line.test : line.reload) = std::move(value);
    }
    return {};
}

}  // namespace

void HaCfParser::take_files(const Statement& s) {
    if (out_.settings.files.size() == kMostFilesLines)
        return limit(s, s.name.at,
                     fmt::format("at most {} files lines are allowed", kMostFilesLines));
    Line rest = s.rest;
    FilesLine line{.group = std::string(take_word(rest, kBlanks).text), .position = s.name.at};
    bool is_good = true;
    const auto refuse = [&](const Word& word, const std::string& text) {
        bad_value(s, word.at, text);
        is_good = false;
    };
    for (Word word = take_quoted_word(rest); !word.text.empty(); word = take_quoted_word(rest)) {
        if (const std::string text = unquoted(word.text); text.starts_with('/')) {
            line.paths.push_back(normal_files_path(text));
            if (const std::string why = why_no_files_path(line.paths.back()); !why.empty())
                refuse(word, fmt::format("'{}' {}", printable(text), why));
            continue;
        }
        std::string_view value = word.text;
        const std::string_view name = take_until(value, '=');
        if (!word.text.contains('=') || !std::ranges::contains(kFilesOptions, name))
            refuse(word, fmt::format("'{}' is neither a path that begins with / nor one of the "
                                     "options {}= (a command with spaces needs quotes){}",
                                     printable(name), fmt::join(kFilesOptions, "=, "),
                                     did_you_mean(name, kFilesOptions)));
        else if (const auto wanted = take_files_option(name, unquoted(value), line);
                 !wanted.empty())
            refuse(word, fmt::format("{}= needs {}, not '{}'", name, wanted, printable(value)));
    }
    if (!is_good) return;
    if (line.paths.empty() || line.paths.size() > kMostFilesPaths)
        return bad_value(s, s.name.at,
                         fmt::format("write a group and 1 to {} paths, such as 'files web "
                                     "/etc/nginx test=\"nginx -t\" reload=nginx.service'",
                                     kMostFilesPaths));
    out_.settings.files.push_back(std::move(line));
}

void print_files(const Settings& s, CanonicalText& text) {
    for (const FilesLine& line : s.files)
        text.add("files", line_of(line), line.position);
}

// A command may have a password.
std::string shown_files_line(std::string_view line) {
    return std::string(line.substr(0, line.find_first_of(" \t"))) + " ...";
}

}  // namespace hb::config
