#include "common/config/lexer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/redaction.hpp"

namespace hb::config {
namespace {

constexpr std::size_t kMostQuoted = 60;
constexpr std::size_t kLineBytes = 64 * 1024;  // so no word is longer than daemons take

constexpr unsigned kFirstAboveC1 = 0xa0;  // U+0080 to U+009F are control characters as well

bool is_control(char c) {
    const auto byte = static_cast<unsigned char>(c);
    return (byte < 0x20 && kBlanks.find(c) == std::string_view::npos) || byte == 0x7f;
}

std::string_view without_comment(std::string_view line, Comments comments) {
    if (comments == Comments::kAnywhere) return line.substr(0, line.find('#'));
    const std::size_t first = line.find_first_not_of(kBlanks);
    const bool is_comment = first != std::string_view::npos && line[first] == '#';
    return is_comment ? std::string_view() : line;
}

bool is_text(std::string_view line, const Position& at, Diagnostics& diagnostics) {
    const auto place = [&at](std::size_t offset) {
        Position p = at;
        p.column += static_cast<unsigned>(offset);
        return p;
    };
    for (std::size_t i = 0; i < line.size(); i++) {
        if (is_control(line[i])) {
            diagnostics.error(place(i),
                              fmt::format("this line contains a control character (0x{:02x})",
                                          static_cast<unsigned char>(line[i])));
            return false;
        }
    }
    return true;
}

// Names travel between nodes and into logs, so they have to be text. A key may be of any bytes.
// A file that was saved in the wrong way gets one message, and not one for each line.
bool is_saved_as_text(std::string_view text, std::string_view file, Comments comments,
                      Diagnostics& diagnostics) {
    const bool has_wide_characters = text.substr(0, 4).contains('\0');
    for (unsigned number = 1; !text.empty(); number++) {
        std::string_view line = take_until(text, '\n');
        if (line.ends_with('\r')) line.remove_suffix(1);
        const auto refuse = [&](std::size_t offset, const std::string& why) {
            diagnostics.error({std::string(file), number, static_cast<unsigned>(offset) + 1}, why);
            return false;
        };
        const auto convert = [&](const char* from) {
            return fmt::format(
                "convert the file with 'iconv -f {0} -t UTF-8 {1} -o {1}.new', and "
                "use the new one",
                from, file);
        };
        if (has_wide_characters)
            return refuse(
                0, "this file seems to be in UTF-16, but must be in UTF-8; " + convert("UTF-16"));
        if (number == 1 && text.empty() && line.contains('\r'))
            return refuse(line.find('\r'),
                          "the lines of this file end with a bare carriage return (CR). Save it "
                          "with the line ends of Unix or Windows");
        const std::size_t bad = comments == Comments::kWholeLine
                                    ? std::string_view::npos
                                    : first_not_utf8(without_comment(line, comments));
        if (bad != std::string_view::npos)
            return refuse(bad, "this text is not in UTF-8. If it is in Latin-1 or Windows-1252, " +
                                   convert("WINDOWS-1252"));
    }
    return true;
}

Line cut_front(const Line& line, std::size_t count) {
    count = std::min(count, line.text.size());
    Line rest{line.text.substr(count), line.at, line.has_comment};
    rest.at.column += static_cast<unsigned>(count);
    return rest;
}

}  // namespace

Character character_at(std::string_view text, std::size_t offset) {
    text.remove_prefix(std::min(offset, text.size()));
    const auto byte = [text](std::size_t i) -> unsigned {
        return i < text.size() ? static_cast<unsigned char>(text[i]) : 0u;
    };
    const unsigned lead = byte(0);
    if (lead < 0x80) return {lead, 1};
    const std::size_t length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
    unsigned code = lead & (0xffu >> (length + 1));
    for (std::size_t i = 1; i < length; i++) {
        if ((byte(i) & 0xc0) != 0x80) return {};
        code = code << 6 | (byte(i) & 0x3f);
    }
    const unsigned least = length == 4 ? 0x10000 : length == 3 ? 0x800 : kFirstAboveC1;
    const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
    const bool is_good = lead >= 0xc0 && lead < 0xf8 && code >= least && code <= 0x10ffff;
    if (!is_good || is_surrogate) return {};
    return {code, length};
}

std::size_t first_not_utf8(std::string_view text) {
    for (std::size_t i = 0; i < text.size();) {
        const std::size_t bytes = character_at(text, i).bytes;
        if (bytes == 0) return i;
        i += bytes;
    }
    return std::string_view::npos;
}

std::vector<Line> split_lines(std::string_view text, std::string_view file, Comments comments,
                              Diagnostics& diagnostics) {
    std::vector<Line> lines;
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    if (!is_saved_as_text(text, file, comments, diagnostics)) return lines;
    for (unsigned number = 1; !text.empty(); number++) {
        std::string_view line = take_until(text, '\n');
        if (line.ends_with('\r')) line.remove_suffix(1);
        const std::size_t whole = line.size();
        line = without_comment(line, comments);
        if (line.find_first_not_of(kBlanks) == std::string_view::npos) continue;

        const Position at{std::string(file), number, 1};
        if (line.size() > kLineBytes) {
            diagnostics.error(
                at, fmt::format("this line is longer than the limit of {} KiB", kLineBytes / 1024));
            continue;
        }
        if (!is_text(line, at, diagnostics)) continue;
        lines.push_back({line, at, line.size() != whole});
    }
    return lines;
}

Word take_word(Line& line, std::string_view separators) {
    line = cut_front(line, line.text.find_first_not_of(separators));
    const std::size_t length = std::min(line.text.find_first_of(separators), line.text.size());
    const Word word{line.text.substr(0, length), line.at};
    line = cut_front(line, length);
    line = cut_front(line, line.text.find_first_not_of(separators));
    return word;
}

std::vector<Word> split_words(const Line& line, std::string_view separators) {
    std::vector<Word> words;
    Line rest = line;
    while (true) {
        const Word word = take_word(rest, separators);
        if (word.text.empty()) return words;
        words.push_back(word);
    }
}

std::string printable(std::string_view quoted) {
    const std::string text = shown_url(quoted);
    std::string result;
    std::size_t i = 0;
    while (i < text.size() && i < kMostQuoted) {
        const std::size_t bytes = character_at(text, i).bytes;
        if (bytes == 0 || static_cast<unsigned char>(text[i]) < 0x20 || text[i] == 0x7f)
            result += '?';
        else
            result += text.substr(i, bytes);
        i += std::max<std::size_t>(bytes, 1);
    }
    if (i < text.size()) result += "...";
    return result;
}

}  // namespace hb::config
