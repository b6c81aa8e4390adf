#include "common/config/look_alikes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

struct LookAlike {
    char32_t first;
    char32_t last;
    const char* name;
    const char* remedy;
    bool is_blank = false;  // cannot be seen: worth a word even where it does no harm
};
constexpr std::array kLookAlikes = std::to_array<LookAlike>({
    {0x00a0, 0x00a0, "a no-break space", "write an ordinary space", true},
    {0x00ab, 0x00ab, "a typographic quote", "write the word without quotes"},
    {0x00ad, 0x00ad, "a soft hyphen", "remove it", true},
    {0x00bb, 0x00bb, "a typographic quote", "write the word without quotes"},
    {0x2000, 0x200a, "a typographic space", "write an ordinary space", true},
    {0x200b, 0x200f, "a zero-width character", "remove it", true},
    {0x2010, 0x2015, "a typographic dash", "write '-'"},
    {0x2018, 0x201f, "a typographic quote", "write the word without quotes"},
    {0x202f, 0x202f, "a narrow no-break space", "write an ordinary space", true},
    {0x2060, 0x2060, "a zero-width character", "remove it", true},
    {0x2212, 0x2212, "a minus sign", "write '-'"},
    {0x3000, 0x3000, "an ideographic space", "write an ordinary space", true},
    {0x3001, 0x3001, "an ideographic comma", "write an ordinary space"},
    {0xfeff, 0xfeff, "a byte order mark", "remove it", true},
    {0xff01, 0xff5e, "a full-width character", "write the ordinary ASCII character instead"},
});

struct Sighting {
    const LookAlike* kind = nullptr;
    char32_t code = 0;
    std::size_t offset = 0;
};

Sighting first_look_alike(std::string_view text) {
    for (std::size_t i = 0; i < text.size();) {
        const Character c = character_at(text, i);
        if (c.bytes > 1)
            for (const LookAlike& kind : kLookAlikes)
                if (c.code >= kind.first && c.code <= kind.last) return {&kind, c.code, i};
        i += std::max<std::size_t>(c.bytes, 1);
    }
    return {};
}

// Is this what stands before a key: `auth`, `1`, `1 sha1`?
bool is_before_key(std::string_view text) {
    const std::vector<Word> words = split_words({text, {}}, kBlanks);
    if (words.empty() || words.size() > 2) return false;
    const bool is_number = words[0].text.find_first_not_of("0123456789") == std::string_view::npos;
    if (words.size() == 1) return is_number || words[0].text == "auth";
    return is_number && is_auth_method(words[1].text);
}

}  // namespace

void name_look_alikes(const std::vector<Line>& lines, Comments comments, Diagnostics& diagnostics) {
    for (const Line& line : lines) {
        const Sighting found = first_look_alike(line.text);
        if (found.kind == nullptr) continue;
        const bool has_keys = comments == Comments::kWholeLine;
        if (has_keys && !is_before_key(line.text.substr(0, found.offset))) continue;
        Position at = line.at;
        at.column += static_cast<unsigned>(found.offset);
        const std::string what =
            fmt::format("{} (U+{:04X})", found.kind->name, static_cast<unsigned>(found.code));
        if (diagnostics.explain(at,
                                fmt::format("this line contains {}; {}", what, found.kind->remedy)))
            continue;
        if (found.kind->is_blank && !has_keys)
            diagnostics.warning(
                at, fmt::format("this line contains {}, which is treated as part of a word", what));
    }
}

}  // namespace hb::config
