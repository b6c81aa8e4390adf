#include "common/config/redaction.hpp"

#include <algorithm>
#include <array>
#include <functional>

#include "common/base/text.hpp"

namespace hb::config {

namespace {

constexpr std::string_view kHidden = "...";
// Shorter words, such as the thresholds of a plugin, are part of all ordinary output.
constexpr std::size_t kShortestHidden = 4;
constexpr std::size_t kShortestHiddenNumber = 6;
// A shorter word is hidden only where it stands alone.
constexpr std::size_t kShortestHiddenAnywhere = 8;

// A path of these words alone is no token.
constexpr std::array<std::string_view, 24> kUsualPathWords = {
    "",           "-",         "actuator",    "alive",   "api",
    "check",      "health",    "healthcheck", "healthy", "healthz",
    "index.html", "index.php", "live",        "livez",   "metrics",
    "monitor",    "ping",      "ready",       "readyz",  "server-status",
    "stats",      "status",    "up",          "v1"};

constexpr std::array<std::string_view, 14> kSystemDirectories = {
    "/bin/", "/dev/",  "/etc/", "/home/", "/lib/", "/media/", "/mnt/",
    "/opt/", "/proc/", "/run/", "/sbin/", "/srv/", "/usr/",   "/var/"};

struct UrlParts {
    std::string_view scheme;  // with "://"
    std::string_view user;    // with its password and '@'
    std::string_view host;
    std::string_view tail;  // path and query
};

// A password may have a '/' in it, so the last '@' before the query ends it.
UrlParts parts_of_url(std::string_view url) {
    const auto take = [&url](std::size_t bytes) {
        const std::string_view front = url.substr(0, bytes);
        url.remove_prefix(front.size());
        return front;
    };
    UrlParts parts;
    parts.scheme = take(url.find("://") + 3);
    const std::size_t at = url.substr(0, url.find('?')).rfind('@');
    const bool has_user = at != std::string_view::npos && url.find_first_of(":@") < url.find('/');
    parts.user = take(has_user ? at + 1 : 0);
    parts.host = take(url.find_first_of("/?"));
    parts.tail = url;
    return parts;
}

bool is_letter_or_digit(std::string_view text, std::size_t at) {
    if (at >= text.size()) return false;
    const char c = text[at];
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_worth_hiding(std::string_view part) {
    const bool is_number = part.find_first_not_of("0123456789.,%") == std::string_view::npos;
    return part.size() >= (is_number ? kShortestHiddenNumber : kShortestHidden);
}

}  // namespace

std::string shown_command(std::string_view command) {
    Line line{command, {}};
    const std::string first = unquoted(take_quoted_word(line).text);
    // Quotes around a whole command make its arguments a part of the first word.
    const std::size_t blank = first.find_first_of(kBlanks);
    const std::string program = shown_url(first.substr(0, blank));
    const bool has_more = !line.text.empty() || blank != std::string::npos;
    return has_more ? program + " " + std::string(kHidden) : program;
}

std::string shown_url(std::string_view text) {
    if (!text.contains("://")) return std::string(text);
    const UrlParts url = parts_of_url(text);
    const std::string_view path = url.tail.substr(0, url.tail.find('?'));
    const bool is_usual = std::ranges::all_of(split(path, '/'), [](std::string_view word) {
        return std::ranges::contains(kUsualPathWords, word);
    });
    std::string shown = std::string(url.scheme).append(url.host);
    if (!is_usual) return shown.append("/").append(kHidden);
    shown += path;
    return path.size() == url.tail.size() ? shown : shown.append("?").append(kHidden);
}

Redaction::Redaction(const std::vector<std::string>& arguments, const SecretTexts& secrets) {
    for (const std::string& argument : arguments) {
        add_parts_of(argument);
        // It may be a whole command, as behind `sh -c`.
        if (argument.find_first_of(kBlanks) == std::string::npos) continue;
        for (const std::string& word : split_command(argument).words)
            add_parts_of(word);
    }
    for (const auto& [path, text] : secrets) {
        if (!text.empty()) parts_.push_back(text);
        add_parts_of(text);
    }
    std::ranges::sort(parts_, std::greater(), &std::string::size);
}

void Redaction::add_parts_of(std::string_view argument) {
    if (std::ranges::any_of(kSystemDirectories,
                            [&](std::string_view top) { return argument.starts_with(top); }))
        return;
    // The name of an option is no secret: --password=VALUE, -pVALUE.
    if (argument.starts_with("--"))
        argument.remove_prefix(std::min(argument.find('='), argument.size() - 1) + 1);
    else if (argument.starts_with('-'))
        argument.remove_prefix(std::min<std::size_t>(2, argument.size()));
    if (is_worth_hiding(argument)) parts_.emplace_back(argument);
    std::string pieces(argument);
    if (argument.contains("://")) {
        const UrlParts url = parts_of_url(argument);
        pieces = std::string(url.user).append(url.tail);
    }
    std::ranges::replace_if(
        pieces, [](char c) { return std::string_view("/?&=:@").contains(c); }, ' ');
    for (const std::string_view piece : split(pieces, ' '))
        if (is_worth_hiding(piece)) parts_.emplace_back(piece);
}

std::string Redaction::operator()(std::string_view output) const {
    std::string text(output);
    for (const std::string& part : parts_) {
        for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at)) {
            const bool is_in_a_word =
                is_letter_or_digit(text, at - 1) || is_letter_or_digit(text, at + part.size());
            const bool stays = is_in_a_word && part.size() < kShortestHiddenAnywhere;
            if (!stays) text.replace(at, part.size(), kHidden);
            at += stays ? 1 : kHidden.size();
        }
        // Long output is cut, and that may be in the middle of an argument.
        for (std::size_t size = std::min(part.size(), text.size()); size >= kShortestHiddenAnywhere;
             --size)
            if (text.ends_with(std::string_view(part).substr(0, size))) {
                text.replace(text.size() - size, size, kHidden);
                break;
            }
    }
    return text;
}

}  // namespace hb::config
