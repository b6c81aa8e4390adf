// Text that may be shown, logged and sent: valid UTF-8 without control characters (C0, C1: both
// steer terminals). Numbers in text.
#pragma once

#include <charconv>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hb {

// Takes what stands before the next `end` out of the text, and that with it; without one, all.
[[nodiscard]] std::string_view take_until(std::string_view& text, char end);
// "a,,b" has three parts, "" has one.
[[nodiscard]] std::vector<std::string_view> split(std::string_view text, char at);

// All of the text is one, and fits.
template <typename Number>
[[nodiscard]] std::optional<Number> whole_number(std::string_view text, int base = 10) {
    Number value{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return value;
}

// "1 warning", "2 warnings"
[[nodiscard]] std::string counted(std::size_t n, std::string_view what);

[[nodiscard]] bool is_plain_text(std::string_view text);

// What is not UTF-8 becomes '?', control characters become blanks; at most `limit` bytes, never
// ending within a character.
[[nodiscard]] std::string plain_text(std::string_view text, std::size_t limit);

// As plain_text, for a message that people read. One that is too long ends with its last whole
// sentence. If that would leave little, it ends with a whole word and three dots.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t limit);

// As one word of a shell.
[[nodiscard]] std::string shell_word(const std::string& text);

}  // namespace hb
