#include "tools/keepalived/conf_tree.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include "common/config/lexer.hpp"

namespace hb::keepalived {

namespace {

constexpr std::size_t kMostDepth = 20;  // of includes and of definitions in definitions
constexpr std::size_t kMostLines = 100'000;
constexpr std::size_t kMostWords = 500'000;  // and braces
constexpr std::size_t kMostLineBytes = 4096;
constexpr std::size_t kMostIncludes = 1000;
// Of all that definitions put in: one that has itself twice doubles at each depth.
constexpr std::size_t kMostDefinedBytes = std::size_t{1024} * 1024;
constexpr std::size_t kMostOpenBlocks = 100;
constexpr std::string_view kBlanks = " \t\r\v\f";
constexpr std::string_view kNoBreakSpace = "\xc2\xa0";

std::string_view trimmed(std::string_view text) {
    const std::size_t begin = text.find_first_not_of(kBlanks);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(kBlanks) + 1 - begin);
}

bool is_name_letter(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

// Up to a '#' or '!' that stands in no quotes.
std::string_view without_comment(std::string_view line) {
    char quote = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
        if (line[i] == '\\')
            ++i;
        else if (quote != 0)
            quote = line[i] == quote ? '\0' : quote;
        else if (line[i] == '"' || line[i] == '\'')
            quote = line[i];
        else if (line[i] == '#' || line[i] == '!')
            return line.substr(0, i);
    }
    return line;
}

std::string_view cut_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

// `text` begins behind a backslash, and is not empty.
char cut_escape(std::string_view& text) {
    constexpr std::string_view kLetters = "abEfnrtv";
    constexpr std::string_view kMeant = "\a\b\x1b\f\n\r\t\v";
    const char first = text.front();
    const std::size_t skipped = first == 'x' ? 1 : 0;
    const std::string_view digits = text.substr(skipped, 3 - skipped);
    unsigned code = 0;
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), code, first == 'x' ? 16 : 8);
    if (error == std::errc()) {
        text.remove_prefix(static_cast<std::size_t>(end - text.data()));
        return static_cast<char>(code);
    }
    text.remove_prefix(1);
    if (first == 'c' && !text.empty()) {
        const auto control = static_cast<char>(text.front() & 0x1f);
        text.remove_prefix(1);
        return control;
    }
    return kLetters.contains(first) ? kMeant[kLetters.find(first)] : first;
}

struct CutWord {
    std::string text;
    std::string_view written;
    bool has_open_quote = false;
};
// A word ends at a blank or at one of `ends`, outside of quotes.
CutWord cut_word(std::string_view& line, std::string_view ends) {
    CutWord word{.text = {}, .written = line};
    char quote = 0;
    while (!line.empty()) {
        const char c = line.front();
        if (quote == 0 && (kBlanks.contains(c) || ends.contains(c))) break;
        line.remove_prefix(1);
        if (c == '\\' && !line.empty())
            word.text += cut_escape(line);
        else if (quote != 0 ? c == quote : c == '"' || c == '\'')
            quote = quote == 0 ? c : '\0';
        else
            word.text += c;
    }
    word.written.remove_suffix(line.size());
    word.has_open_quote = quote != 0;
    return word;
}

class Reader {
  public:
    Reader(const std::string& path, const std::string& instance, const FindFiles& find_files)
        : find_files_(find_files) {
        tree_.path = path;
        tree_.instance = instance;
        definitions_["_INSTANCE"].value = instance;
        definitions_["_HASH"].value = "#";
        definitions_["_BANG"].value = "!";
        open_.emplace_back();
    }

    void read_file(const ConfFile& file, std::size_t depth) {
        config::Position at{.file = file.path, .line = 0, .column = 1};
        if (!file.problem.empty()) return refuse(at, "the file cannot be read: " + file.problem);
        bytes_ += file.text.size();
        if (bytes_ > kMostConfBytes)
            return refuse(
                at,
                fmt::format(
                    "the configuration is too large: its files contain more than {} bytes in total",
                    kMostConfBytes));
        if (file.text.contains('\0'))
            return refuse(
                at, "the file seems to be in UTF-16: convert it with 'iconv -f UTF-16 -t UTF-8'");
        std::string_view left = file.text;
        if (left.starts_with(config::kByteOrderMark))
            left.remove_prefix(config::kByteOrderMark.size());
        if (!left.contains('\n') && trimmed(left).contains('\r'))
            return refuse(at, "the file has CR line endings: save it with LF line endings");
        const std::string directory = file.path.substr(0, file.path.find_last_of('/'));
        while (!left.empty() && !is_refused_) {
            ++at.line;
            definitions_["_PWD"].value = directory;
            read_line(without_comment(cut_line(left)), at, depth);
        }
    }

    ConfTree take() {
        if (is_refused_) return std::move(tree_);
        while (open_.size() > 1) {
            tree_.diagnostics.error(open_.back().at,
                                    "this block is never closed: a '}' is missing");
            close(open_.back().at);
        }
        for (const auto& [name, definition] : definitions_)
            note_if_unused(name, definition);
        tree_.statements = std::move(open_.front().block);
        return std::move(tree_);
    }

  private:
    struct Definition {
        std::string value;
        config::Position at;  // line 0: keepalived's own
        bool is_used = false;
    };

    void refuse(const config::Position& at, std::string why) {
        if (!std::exchange(is_refused_, true)) tree_.diagnostics.error(at, std::move(why));
    }

    bool is_within_limits(std::string_view line, const config::Position& at, std::size_t depth) {
        if (++lines_ > kMostLines)
            refuse(at, fmt::format("the configuration is too large: it has more than {} lines",
                                   kMostLines));
        else if (depth > kMostDepth)
            refuse(at,
                   fmt::format(
                       "includes and $NAME definitions are nested more than {} levels deep. Check "
                       "for a file that includes itself, or a definition that refers to itself",
                       kMostDepth));
        else if (defined_bytes_ > kMostDefinedBytes)
            refuse(at, fmt::format("the $NAME definitions expand to more than {} bytes. Check for "
                                   "a definition that refers to itself",
                                   kMostDefinedBytes));
        else if (line.size() > kMostLineBytes)
            refuse(at, fmt::format("this line has more than {} bytes{}", kMostLineBytes,
                                   line.contains('$')
                                       ? ": check for a $NAME definition that refers to itself"
                                       : ""));
        return !is_refused_;
    }

    void read_line(std::string_view raw, const config::Position& at, std::size_t depth) {
        const std::string_view line = trimmed(raw);
        if (!is_within_limits(line, at, depth)) return;
        if (defining_ != nullptr) return add_to_definition(line);
        if (line.empty()) return;
        const std::string_view first = line.substr(0, line.find_first_of(kBlanks));
        const std::string_view rest = trimmed(line.substr(first.size()));
        if (line.starts_with('@')) {
            const bool is_other = first.starts_with("@^");
            const std::string host(first.substr(is_other ? 2 : 1));
            const bool applies = (host == tree_.instance) != is_other;
            tree_.host_lines.push_back({host, fmt::format("{} {}", first, rest), at, applies});
            if (applies) read_line(rest, at, depth + 1);
            return;
        }
        if (line.starts_with('$') && define(line, at)) return;
        if (line.starts_with("~SEQ") || line.starts_with("~LST"))
            return tree_.diagnostics.error(at,
                                           "~SEQ and ~LST are not supported: expand them by hand");
        const std::string meant = with_values(line);
        if (meant == line)
            return is_include(first) && !rest.empty() ? include(rest, at, depth)
                                                      : take_words(line, at);
        for (std::string_view left = meant; !left.empty() && !is_refused_;)
            read_line(cut_line(left), at, depth + 1);
    }

    static bool is_include(std::string_view word) {
        constexpr std::string_view kInclude = "include";
        return word == kInclude || (word.substr(0, word.size() - 1) == kInclude &&
                                    std::string_view("rmwba").contains(word.back()));
    }

    void include(std::string_view written, const config::Position& at, std::size_t depth) {
        const std::vector<std::string> words = words_in(written);
        const std::string pattern = words.size() == 1 ? words.front() : std::string(written);
        const std::vector<ConfFile> files = find_files_(pattern, at.file);
        includes_ += std::max<std::size_t>(files.size(), 1);
        if (includes_ > kMostIncludes)
            return refuse(at,
                          fmt::format("the configuration includes too many files (the limit is {})",
                                      kMostIncludes));
        if (files.empty())
            tree_.diagnostics.warning(
                at, "no file matches the include pattern " + config::printable(pattern));
        for (const ConfFile& file : files) {
            tree_.included.try_emplace(file.path, at);
            read_file(file, depth + 1);
        }
    }

    // $NAME=VALUE; a backslash at the end: the lines behind it, too.
    bool define(std::string_view line, const config::Position& at) {
        std::size_t end = 1;
        while (end < line.size() && is_name_letter(line[end]))
            ++end;
        if (end == 1 || end == line.size() || line[end] != '=') return false;
        const std::string name(line.substr(1, end - 1));
        defining_ = &definitions_[name];
        note_if_unused(name, *defining_);
        *defining_ = {.value = {}, .at = at};
        add_to_definition(trimmed(line.substr(end + 1)));
        return true;
    }
    void add_to_definition(std::string_view line) {
        const bool goes_on = line.ends_with('\\');
        if (goes_on) line.remove_suffix(1);
        defining_->value += line;
        if (goes_on)
            defining_->value += '\n';
        else
            defining_ = nullptr;
    }
    void note_if_unused(const std::string& name, const Definition& definition) {
        if (!definition.is_used && definition.at.line != 0)
            tree_.diagnostics.note(
                definition.at,
                fmt::format("${} is defined here, but this definition is never used", name));
    }

    // Puts their values in place of $NAME and ${NAME}. A name without a definition stays.
    [[nodiscard]] std::string with_values(std::string_view line) {
        std::string result;
        for (std::size_t i = 0; i < line.size() && defined_bytes_ <= kMostDefinedBytes; ++i) {
            const bool braces = line.substr(i).starts_with("${");
            const std::size_t begin = i + (braces ? 2 : 1);
            std::size_t end = begin;
            while (line[i] == '$' && end < line.size() && is_name_letter(line[end]))
                ++end;
            const auto found = end > begin && end <= line.size()
                                   ? definitions_.find(std::string(line.substr(begin, end - begin)))
                                   : definitions_.end();
            if (found == definitions_.end()) {
                result += line[i];
                continue;
            }
            result += found->second.value;
            defined_bytes_ += found->second.value.size();
            found->second.is_used = true;
            i = braces ? end : end - 1;
        }
        return result;
    }

    // Braces open and close blocks, wherever they stand.
    void take_words(std::string_view line, const config::Position& at) {
        if (line.contains(kNoBreakSpace))
            tree_.diagnostics.warning(at,
                                      "this line contains a no-break space (U+00A0), which does "
                                      "not separate words as an ordinary space does");
        const Statement empty{.words = {}, .written = {}, .at = at, .block = {}};
        Statement statement = empty;
        const auto end_statement = [&] {
            if (!statement.words.empty())
                open_.back().block.push_back(std::exchange(statement, empty));
        };
        for (; !line.empty() && !is_refused_; line = trimmed(line)) {
            if (++words_ > kMostWords)
                return refuse(
                    at, fmt::format("the configuration is too large: it has more than {} words",
                                    kMostWords));
            if (line.front() == '{') {
                line.remove_prefix(1);
                open(std::exchange(statement, empty));
            } else if (line.front() == '}') {
                line.remove_prefix(1);
                end_statement();
                close(at);
            } else {
                CutWord word = cut_word(line, "{}");
                if (word.has_open_quote)
                    tree_.diagnostics.warning(at,
                                              "a closing quote is missing, so the rest of the line "
                                              "is read as quoted text");
                statement.written.append(statement.words.empty() ? "" : " ").append(word.written);
                statement.words.push_back(std::move(word.text));
            }
        }
        end_statement();
    }

    // A brace on a line of its own belongs to the statement before it.
    void open(Statement statement) {
        if (open_.size() > kMostOpenBlocks)
            return refuse(statement.at, fmt::format("blocks are nested more than {} levels deep",
                                                    kMostOpenBlocks));
        std::vector<Statement>& before = open_.back().block;
        if (statement.words.empty() && !before.empty() && !before.back().has_braces) {
            statement = std::move(before.back());
            before.pop_back();
        }
        statement.has_braces = true;
        open_.push_back(std::move(statement));
    }
    void close(const config::Position& at) {
        if (open_.size() == 1)
            return tree_.diagnostics.error(at, "this '}' has no matching opening brace");
        Statement done = std::move(open_.back());
        open_.pop_back();
        open_.back().block.push_back(std::move(done));
    }

    const FindFiles& find_files_;
    std::map<std::string, Definition> definitions_;
    Definition* defining_ = nullptr;
    std::size_t bytes_ = 0;
    std::size_t lines_ = 0;
    std::size_t words_ = 0;
    std::size_t includes_ = 0;
    std::size_t defined_bytes_ = 0;
    bool is_refused_ = false;
    std::vector<Statement> open_;  // blocks that have not ended; the first is the file
    ConfTree tree_;
};

}  // namespace

std::string Statement::rest() const {
    return words.size() < 2 ? ""
                            : fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
}

ConfTree read_conf(const ConfFile& file, const std::string& instance, const FindFiles& find_files) {
    Reader reader(file.path, instance, find_files);
    reader.read_file(file, 0);
    return reader.take();
}

std::string instance_of_host(std::string_view host) {
    return std::string(host.substr(0, host.find('.')));
}

std::vector<std::string> words_in(std::string_view text) {
    std::vector<std::string> words;
    for (text = trimmed(text); !text.empty(); text = trimmed(text))
        words.push_back(cut_word(text, "").text);
    return words;
}

}  // namespace hb::keepalived
