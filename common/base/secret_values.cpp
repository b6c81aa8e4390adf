#include "common/base/secret_values.hpp"

#include <algorithm>
#include <array>

namespace hb::log {
namespace {

constexpr std::string_view kParameterLetters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
// An ending with '_' has to be a word of its own: "bypass" is no password.
constexpr auto kSecretEndings = std::to_array<std::string_view>(
    {"password", "passwd", "passphrase", "secret", "token", "apikey", "_api_key", "_access_key",
     "_secret_key", "_pass", "_pwd", "_pw"});

bool begins_with_parameter(std::string_view text) {
    const std::size_t end = text.find_first_not_of(kParameterLetters);
    return end != 0 && end != std::string_view::npos && text[end] == '=';
}

std::string_view value_at_front(std::string_view text) {
    const bool is_quoted = text.starts_with('"') || text.starts_with('\'');
    const std::size_t closed = is_quoted ? text.find(text.front(), 1) : 0;
    for (std::size_t at = closed == std::string_view::npos ? 0 : closed; at < text.size(); ++at) {
        const std::string_view rest = text.substr(at);
        // A password may have a comma, so only the next mount option ends it there.
        if (std::string_view(" \t\n").contains(rest.front()) || rest.starts_with("::") ||
            (rest.front() == ',' && begins_with_parameter(rest.substr(1))))
            return text.substr(0, at);
        // This is the punctuation of the sentence around the resource.
        if (at > closed && std::string_view(":,;)]'\"").contains(rest.front()) &&
            rest.substr(1).starts_with(' '))
            return text.substr(0, at);
    }
    return text;
}

}  // namespace

bool is_secret_name(std::string_view name) {
    std::string plain = "_";
    for (const char c : name.substr(0, name.find_last_not_of("0123456789") + 1)) {
        const bool is_capital = c >= 'A' && c <= 'Z';
        plain += is_capital ? static_cast<char>(c - 'A' + 'a') : c;
    }
    std::ranges::replace(plain, '-', '_');
    return std::ranges::any_of(kSecretEndings,
                               [&](std::string_view ending) { return plain.ends_with(ending); });
}

std::vector<std::string_view> secret_values(std::string_view text) {
    std::vector<std::string_view> values;
    for (std::size_t at = text.find('='); at != std::string_view::npos; at = text.find('=')) {
        const std::string_view before = text.substr(0, at);
        text.remove_prefix(at + 1);
        if (!is_secret_name(before.substr(before.find_last_not_of(kParameterLetters) + 1)) ||
            text.starts_with("${file:"))
            continue;
        const std::string_view value = value_at_front(text);
        if (!value.empty()) values.push_back(value);
        text.remove_prefix(value.size());
    }
    return values;
}

std::string without_secret_values(std::string_view text) {
    std::string shown;
    for (const std::string_view value : secret_values(text)) {
        const auto at = static_cast<std::size_t>(value.data() - text.data());
        shown.append(text.substr(0, at)).append(std::min<std::size_t>(value.size(), 3), '.');
        text.remove_prefix(at + value.size());
    }
    return shown.append(text);
}

}  // namespace hb::log
