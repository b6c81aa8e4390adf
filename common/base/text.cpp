#include "common/base/text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb {

namespace {

// Length of the valid UTF-8 sequence at the begin of `s`, 0 when there is none.
std::size_t sequence_length(std::string_view s) {
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(s[i]); };
    const auto follows = [&](std::size_t i) { return i < s.size() && (byte(i) & 0xC0) == 0x80; };
    const unsigned char first = byte(0);
    if (first < 0x80) return 1;
    if (first >= 0xC2 && first <= 0xDF) return follows(1) ? 2 : 0;
    if (first >= 0xE0 && first <= 0xEF) {
        if (!follows(1) || !follows(2)) return 0;
        if (first == 0xE0 && byte(1) < 0xA0) return 0;   // overlong
        if (first == 0xED && byte(1) >= 0xA0) return 0;  // a surrogate
        return 3;
    }
    if (first >= 0xF0 && first <= 0xF4) {
        if (!follows(1) || !follows(2) || !follows(3)) return 0;
        if (first == 0xF0 && byte(1) < 0x90) return 0;   // overlong
        if (first == 0xF4 && byte(1) >= 0x90) return 0;  // beyond the last
        return 4;
    }
    return 0;
}

// C0 and C1: both steer terminals.
bool is_control(std::string_view sequence) {
    const auto first = static_cast<unsigned char>(sequence[0]);
    if (sequence.size() == 1) return first < 0x20 || first == 0x7F;
    return first == 0xC2 && static_cast<unsigned char>(sequence[1]) < 0xA0;
}

bool is_printable_ascii(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return c >= 0x20 && c < 0x7F; });
}

}  // namespace

std::string_view take_until(std::string_view& text, char end) {
    const std::string_view taken = text.substr(0, text.find(end));
    text.remove_prefix(std::min(taken.size() + 1, text.size()));
    return taken;
}

std::vector<std::string_view> split(std::string_view text, char at) {
    std::vector<std::string_view> parts;
    for (bool more = true; more;) {
        more = text.contains(at);
        parts.push_back(take_until(text, at));
    }
    return parts;
}

std::string counted(std::size_t n, std::string_view what) {
    return fmt::format("{} {}{}", n, what, n == 1 ? "" : "s");
}

bool is_plain_text(std::string_view text) {
    return is_printable_ascii(text) || plain_text(text, text.size()) == text;
}

std::string plain_text(std::string_view text, std::size_t limit) {
    if (text.size() <= limit && is_printable_ascii(text)) return std::string(text);
    std::string out;
    while (!text.empty()) {
        const std::size_t n = sequence_length(text);
        const std::string_view sequence = text.substr(0, std::max<std::size_t>(n, 1));
        const std::string_view put = n == 0 ? "?" : is_control(sequence) ? " " : sequence;
        if (out.size() + put.size() > limit) break;
        out += put;
        text.remove_prefix(sequence.size());
    }
    return out;
}

std::string shortened(std::string_view text, std::size_t limit) {
    constexpr std::string_view kDots = " ...";
    if (text.size() <= limit || limit <= kDots.size()) return plain_text(text, limit);
    // The extra bytes show whether a sentence ends at the limit, and hold any further character.
    std::string plain = plain_text(text, limit + kDots.size());
    if (plain.size() <= limit) return plain;
    if (const std::size_t end = plain.rfind(". ", limit);
        end != std::string::npos && end >= limit / 3)
        return plain.substr(0, end);
    const std::size_t room = limit - kDots.size();
    const std::size_t blank = plain.rfind(' ', room);
    return plain_text(plain, blank != std::string::npos && blank >= limit / 2 ? blank : room)
        .append(kDots);
}

std::string shell_word(const std::string& text) {
    static constexpr std::string_view kPlain = "/-_.:,+@%";
    const bool is_plain = std::ranges::all_of(text, [](char c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
               kPlain.find(c) != std::string_view::npos;
    });
    if (is_plain && !text.empty()) return text;
    std::string result = "'";
    for (const char c : text)
        result += c == '\'' ? std::string("'\\''") : std::string(1, c);
    return result + "'";
}

}  // namespace hb
