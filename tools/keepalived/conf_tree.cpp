#include "tools/keepalived/conf_tree.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <optional>

namespace hb::keepalived {

namespace {

constexpr std::size_t kMostDepth = 20;  // of includes and of definitions in definitions
constexpr std::size_t kMostLines = 100'000;
// Of all that definitions put in: one that has itself twice doubles at each depth.
constexpr std::size_t kMostDefinedBytes = std::size_t{1024} * 1024;
constexpr std::size_t kMostOpenBlocks = 100;
constexpr std::string_view kBlanks = " \t\r";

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

class Reader {
  public:
    Reader(const std::string& instance, const FindFiles& find_files)
        : instance_(instance), find_files_(find_files) {
        definitions_ = {{"_INSTANCE", instance}, {"_HASH", "#"}, {"_BANG", "!"}};
        open_.emplace_back();
    }

    void read_file(const ConfFile& file, std::size_t depth) {
        const std::string directory = file.path.substr(0, file.path.find_last_of('/'));
        config::Position at{.file = file.path, .line = 0, .column = 1};
        std::string_view left = file.text;
        while (!left.empty()) {
            const std::size_t end = std::min(left.find('\n'), left.size());
            ++at.line;
            definitions_["_PWD"] = directory;
            read_line(left.substr(0, end), at, depth);
            left.remove_prefix(std::min(end + 1, left.size()));
        }
    }

    ConfTree take() {
        while (open_.size() > 1) {
            tree_.diagnostics.error(open_.back().at, "this block has no end: a '}' is missing");
            close(open_.back().at);
        }
        tree_.statements = std::move(open_.front().block);
        return std::move(tree_);
    }

  private:
    void read_line(std::string_view raw, const config::Position& at, std::size_t depth) {
        if (++lines_ > kMostLines || depth > kMostDepth || defined_bytes_ > kMostDefinedBytes)
            return tree_.diagnostics.error_once(
                at, "too many lines, or a file or definition that contains itself");
        std::string_view line = trimmed(raw);
        if (defining_) return add_to_definition(line);
        line = trimmed(without_comment(line));
        if (line.empty()) return;
        if (line.starts_with("include") && include(line, at, depth)) return;
        if (line.starts_with('@')) {
            const std::size_t end = std::min(line.find_first_of(kBlanks), line.size());
            const bool is_other = line.substr(1).starts_with('^');
            const std::string_view name = line.substr(is_other ? 2 : 1, end - (is_other ? 2 : 1));
            if ((name == instance_) != is_other) read_line(line.substr(end), at, depth + 1);
            return;
        }
        if (line.starts_with('$') && define(line)) return;
        if (line.starts_with("~SEQ") || line.starts_with("~LST"))
            return tree_.diagnostics.error(
                at, "~SEQ and ~LST are not read: write out what they stand for");
        const std::string meant = with_values(line);
        if (meant == line) return take_words(line, at);
        std::string_view left = meant;
        while (!left.empty()) {
            const std::size_t end = std::min(left.find('\n'), left.size());
            read_line(left.substr(0, end), at, depth + 1);
            left.remove_prefix(std::min(end + 1, left.size()));
        }
    }

    bool include(std::string_view line, const config::Position& at, std::size_t depth) {
        const std::size_t end = line.find_first_of(kBlanks);
        if (end == std::string_view::npos || line.substr(0, end) == "include_check") return false;
        const std::string pattern(trimmed(line.substr(end)));
        const std::vector<ConfFile> files = find_files_(pattern, at.file);
        if (files.empty()) tree_.diagnostics.warning(at, "there is no file " + pattern);
        for (const ConfFile& file : files)
            read_file(file, depth + 1);
        return true;
    }

    // $NAME=VALUE; a backslash at the end: the lines behind it, too.
    bool define(std::string_view line) {
        std::size_t end = 1;
        while (end < line.size() && is_name_letter(line[end]))
            ++end;
        if (end == 1 || end == line.size() || line[end] != '=') return false;
        defining_ = std::string(line.substr(1, end - 1));
        definitions_[*defining_].clear();
        add_to_definition(trimmed(line.substr(end + 1)));
        return true;
    }
    void add_to_definition(std::string_view line) {
        const bool goes_on = line.ends_with('\\');
        if (goes_on) line.remove_suffix(1);
        std::string& value = definitions_[*defining_];
        value += line;
        if (goes_on)
            value += '\n';
        else
            defining_.reset();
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
            result += found->second;
            defined_bytes_ += found->second.size();
            i = braces ? end : end - 1;
        }
        return result;
    }

    // Braces open and close blocks, wherever they stand.
    void take_words(std::string_view line, const config::Position& at) {
        Statement statement{.words = {}, .at = at, .block = {}};
        std::string word;
        bool is_word = false;
        char quote = 0;
        const auto end_word = [&] {
            if (is_word) statement.words.push_back(std::exchange(word, {}));
            is_word = false;
        };
        const auto end_statement = [&] {
            end_word();
            if (!statement.words.empty()) open_.back().block.push_back(statement);
            statement.words.clear();
        };
        for (std::size_t i = 0; i < line.size(); ++i) {
            const char c = line[i];
            if (c == '\\' && i + 1 < line.size()) {
                word += line[++i];
                is_word = true;
            } else if (quote != 0 ? c == quote : c == '"' || c == '\'') {
                quote = quote == 0 ? c : '\0';
                is_word = true;
            } else if (quote != 0) {
                word += c;
            } else if (kBlanks.contains(c)) {
                end_word();
            } else if (c == '{') {
                end_word();
                open(statement);
                statement.words.clear();
            } else if (c == '}') {
                end_statement();
                close(at);
            } else {
                word += c;
                is_word = true;
            }
        }
        end_statement();
    }

    // A brace on a line of its own belongs to the statement before it.
    void open(Statement statement) {
        if (open_.size() > kMostOpenBlocks)
            return tree_.diagnostics.error_once(statement.at, "too many blocks in each other");
        std::vector<Statement>& before = open_.back().block;
        if (statement.words.empty() && !before.empty()) {
            statement = std::move(before.back());
            before.pop_back();
        }
        open_.push_back(std::move(statement));
    }
    void close(const config::Position& at) {
        if (open_.size() == 1) return tree_.diagnostics.error(at, "this '}' ends no block");
        Statement done = std::move(open_.back());
        open_.pop_back();
        open_.back().block.push_back(std::move(done));
    }

    std::string instance_;
    const FindFiles& find_files_;
    std::map<std::string, std::string> definitions_;
    std::optional<std::string> defining_;
    std::size_t lines_ = 0;
    std::size_t defined_bytes_ = 0;
    std::vector<Statement> open_;  // blocks that have not ended; the first is the file
    ConfTree tree_;
};

}  // namespace

std::string Statement::rest() const {
    return words.size() < 2 ? ""
                            : fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
}

const Statement* Statement::find(std::string_view wanted) const {
    const auto found = std::ranges::find(block, wanted, &Statement::name);
    return found == block.end() ? nullptr : &*found;
}

std::string Statement::value_of(std::string_view wanted) const {
    const Statement* const found = find(wanted);
    return found == nullptr ? "" : found->rest();
}

double Statement::number_of(std::string_view wanted, double otherwise) const {
    const std::string text = value_of(wanted);
    double value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    return error == std::errc() && end != text.data() && value > 0 ? value : otherwise;
}

const Statement* ConfTree::global(std::string_view wanted) const {
    for (const Statement& statement : statements)
        if (statement.name() == "global_defs")
            if (const Statement* const found = statement.find(wanted)) return found;
    return nullptr;
}

ConfTree read_conf(const ConfFile& file, const std::string& instance, const FindFiles& find_files) {
    Reader reader(instance, find_files);
    reader.read_file(file, 0);
    return reader.take();
}

}  // namespace hb::keepalived
