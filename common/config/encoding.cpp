#include "common/config/encoding.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb::config {
namespace {

constexpr char32_t kNoCharacter = 0x110000;  // never becomes good UTF-8

unsigned byte_at(std::string_view bytes, std::size_t i) {
    return static_cast<unsigned char>(bytes[i]);
}

enum class ByteOrder : std::uint8_t { kLittle = 1, kBig };

// A file of directives begins with an ASCII character or with the mark.
std::optional<ByteOrder> utf16_order(std::string_view bytes) {
    if (bytes.size() < 2) return std::nullopt;
    const unsigned first = byte_at(bytes, 0);
    const unsigned second = byte_at(bytes, 1);
    if ((first == 0xff && second == 0xfe) || (first != 0 && first < 0x80 && second == 0))
        return ByteOrder::kLittle;
    if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0 && second < 0x80))
        return ByteOrder::kBig;
    return std::nullopt;
}

std::string from_utf16(std::string_view bytes, ByteOrder order) {
    const auto unit = [&](std::size_t i) -> char32_t {
        if (i + 1 >= bytes.size()) return 0;
        const unsigned a = byte_at(bytes, i);
        const unsigned b = byte_at(bytes, i + 1);
        return order == ByteOrder::kLittle ? b << 8 | a : a << 8 | b;
    };
    std::string text;
    text.reserve(bytes.size());  // so that a key is not left behind where it grew
    for (std::size_t i = unit(0) == 0xfeff ? 2 : 0; i + 1 < bytes.size(); i += 2) {
        char32_t code = unit(i);
        if (code >= 0xd800 && code <= 0xdfff) {
            const char32_t low = unit(i + 2);
            const bool is_pair = code <= 0xdbff && low >= 0xdc00 && low <= 0xdfff;
            code = is_pair ? 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00) : kNoCharacter;
            if (is_pair) i += 2;
        }
        append_utf8(text, code);
    }
    return text;
}

// Windows-1252 has quotes and dashes where Latin-1 has control characters.
char32_t latin1_character(unsigned byte) {
    switch (byte) {
        case 0x91:
            return 0x2018;
        case 0x92:
            return 0x2019;
        case 0x93:
            return 0x201c;
        case 0x94:
            return 0x201d;
        case 0x96:
            return 0x2013;
        case 0x97:
            return 0x2014;
        default:
            return byte;
    }
}

// Letters, and the signs that people type. Western words have them alone or in pairs; longer runs
// are another encoding (GBK, KOI8), which would be read as nonsense.
bool is_latin1(std::string_view line) {
    constexpr std::size_t kLongestRun = 2;
    std::size_t run = 0;
    for (const char c : line) {
        const auto byte = static_cast<unsigned char>(c);
        run = byte < 0x80 ? 0 : run + 1;
        const bool is_sign =
            byte == 0xa0 || byte == 0xa7 || byte == 0xab || byte == 0xb0 || byte == 0xbb;
        const bool is_known =
            byte < 0x80 || byte >= 0xc0 || is_sign || latin1_character(byte) != byte;
        if (!is_known || run > kLongestRun) return false;
    }
    return true;
}

// Line by line: a file that two editors wrote has both.
std::optional<std::string> from_latin1(std::string_view bytes, std::string_view file,
                                       Diagnostics& diagnostics) {
    std::string text;
    bool has_any = false;
    for (unsigned number = 1; !bytes.empty(); number++) {
        const std::size_t end = std::min(bytes.find('\n'), bytes.size() - 1) + 1;
        const std::string_view line = bytes.substr(0, end);
        bytes.remove_prefix(end);
        const std::string_view words = line.substr(0, line.find('#'));
        const std::size_t bad = first_not_utf8(words);
        if (bad == std::string_view::npos || !is_latin1(words)) {
            text += line;
            continue;
        }
        std::string converted;
        for (const char c : words)
            append_utf8(converted, latin1_character(static_cast<unsigned char>(c)));
        if (!has_any) {
            const std::size_t blank = words.find_last_of(kBlanks, bad);
            Line rest{words.substr(blank == std::string_view::npos ? 0 : blank + 1), {}};
            std::string word;
            for (const char c : take_word(rest, " \t\v\f\r\n").text)
                append_utf8(word, latin1_character(static_cast<unsigned char>(c)));
            diagnostics.warning({std::string(file), number, static_cast<unsigned>(bad) + 1},
                                fmt::format("this text is not valid UTF-8, so it is read as "
                                            "Latin-1 ('{}'). Save the file as UTF-8",
                                            printable(word)));
        }
        has_any = true;
        text += converted;
        text += line.substr(words.size());
    }
    if (!has_any) return std::nullopt;
    return text;
}

}  // namespace

void append_utf8(std::string& text, char32_t code) {
    const auto last = [code](unsigned shift) {
        return static_cast<char>(0x80 | ((code >> shift) & 0x3f));
    };
    if (code < 0x80) {
        text += static_cast<char>(code);
    } else if (code < 0x800) {
        text += static_cast<char>(0xc0 | (code >> 6));
        text += last(0);
    } else if (code < 0x10000) {
        text += static_cast<char>(0xe0 | (code >> 12));
        text += last(6);
        text += last(0);
    } else {
        text += static_cast<char>(0xf0 | (code >> 18));
        text += last(12);
        text += last(6);
        text += last(0);
    }
}

std::optional<std::string> decode(std::string_view bytes, std::string_view file, Comments comments,
                                  Diagnostics& diagnostics) {
    if (const auto order = utf16_order(bytes)) {
        diagnostics.warning({std::string(file), 0, 0},
                            "this file is encoded in UTF-16. Save it as UTF-8, because Heartbeat "
                            "and older releases of ha-suite cannot read UTF-16");
        return from_utf16(bytes, *order);
    }
    if (comments == Comments::kWholeLine) return std::nullopt;  // a key is of any bytes
    return from_latin1(bytes, file, diagnostics);
}

}  // namespace hb::config
