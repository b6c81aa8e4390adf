#include "common/config/command_words.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace hb::config {

namespace {

constexpr std::string_view kFileBegin = "${file:";
constexpr std::string_view kEscapable = " \t\"'\\$`&;|<>()[]*?~";
constexpr std::string_view kEscapableInQuotes = "\"\\$`";
constexpr std::string_view kCapitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
constexpr std::size_t kNowhere = std::string_view::npos;

bool begins_blank(std::string_view text) {
    return text.empty() || kBlanks.contains(text.front());
}

// `text` begins with a quote. Where its partner is; kNowhere if it has none.
std::size_t closing_quote(std::string_view text) {
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] == text.front()) return at;
        if (text.front() == '"' && text[at] == '\\') ++at;
    }
    return kNowhere;
}

// `text` begins with '$'. Passwords and patterns have that sign as well, so only the forms count
// that people write for a shell: $(, ${ and the names of the environment.
bool is_expansion(std::string_view text) {
    if (text.starts_with("$(") || text.starts_with("${") || text.starts_with("$HA_")) return true;
    const std::size_t end = std::min(text.find_first_not_of(kCapitals, 1), text.size());
    const bool goes_on = end < text.size() && text[end] >= 'a' && text[end] <= 'z';
    return end > 2 && text[1] > '9' && !goes_on;
}

class Splitter {
  public:
    Splitter(std::string_view text, const SecretTexts& secrets) : rest_(text), secrets_(secrets) {}

    // Returns how many bytes the word had, without the blanks before it.
    std::size_t read_word() {
        while (!rest_.empty() && begins_blank(rest_))
            copy_for_shell(1);
        if (rest_.empty()) return 0;
        const std::size_t before = rest_.size();
        out_.words.emplace_back();
        is_in_data_ = false;
        while (!begins_blank(rest_))
            read_part();
        return before - rest_.size();
    }

    CommandWords read_all() && {
        while (read_word() > 0) {
        }
        // Without a second command, no shell has to stay behind.
        out_.script.insert(0, has_operator_ ? "" : "exec ");
        return std::move(out_);
    }

  private:
    std::string& word() { return out_.words.back(); }
    void copy_for_shell(std::size_t bytes) {
        out_.script += rest_.substr(0, bytes);
        rest_.remove_prefix(bytes);
    }
    void take_letter() {
        word() += rest_.front();
        copy_for_shell(1);
    }
    // The shell would not take it as a letter.
    void take_protected_letter() {
        out_.script += '\\';
        take_letter();
    }
    void ask_for_shell(std::size_t sign_bytes) {
        if (!out_.needs_shell()) out_.shell_sign = rest_.substr(0, sign_bytes);
    }

    void read_part() {
        const char sign = rest_.front();
        if (sign == '"' && (is_in_data_ || begins_data())) {
            is_in_data_ = true;
            out_.doubtful_sign = sign;
            return take_protected_letter();
        }
        if (sign == '\'' || sign == '"') return read_quoted();
        if (sign == '\\') return read_backslash(kEscapable);
        if (read_dollar("")) return;
        if (std::string_view("&;|<>").contains(sign)) return read_operator();
        if ((sign == '*' && word().starts_with('/') && !word().contains('?')) ||
            (word().empty() && rest_.starts_with("~/")))
            ask_for_shell(1);
        take_letter();
    }

    // JSON and programs for awk need their double quotes, and installed `health` lines have them
    // without any protection.
    [[nodiscard]] bool begins_data() {
        const std::size_t end = closing_quote(rest_);
        if (end == kNowhere || out_.needs_shell() ||
            rest_.substr(0, end).find_first_of(" \t$`") != kNowhere)
            return false;
        return word().contains('{') || rest_.substr(end + 1).starts_with(':');
    }

    void read_quoted() {
        const char quote = rest_.front();
        const std::size_t end = closing_quote(rest_);
        if (end == kNowhere) {
            out_.has_open_quote = true;
            return take_protected_letter();
        }
        const std::string_view behind = rest_.substr(end);
        rest_ = rest_.substr(0, end);
        copy_for_shell(1);
        while (!rest_.empty()) {
            if (quote == '"' && rest_.front() == '\\')
                read_backslash(kEscapableInQuotes);
            else if (quote == '\'' || !read_dollar("\""))
                take_letter();
        }
        rest_ = behind;
        copy_for_shell(1);
    }

    void read_backslash(std::string_view escapable) {
        if (rest_.size() < 2 || !escapable.contains(rest_[1])) return take_protected_letter();
        copy_for_shell(1);
        take_letter();
    }

    // False: neither '$' nor '`' stands here. `quote` is the one that is open.
    bool read_dollar(std::string_view quote) {
        const std::size_t end = rest_.starts_with(kFileBegin) ? rest_.find('}') : kNowhere;
        if (end != kNowhere) {
            const std::string path(rest_.substr(kFileBegin.size(), end - kFileBegin.size()));
            const auto known = secrets_.find(path);
            const std::string text(known == secrets_.end() ? rest_.substr(0, end + 1)
                                                           : known->second);
            out_.files.push_back(path);
            word() += text;
            out_.script.append(quote).append(shell_word(text)).append(quote);
            rest_.remove_prefix(end + 1);
        } else if (rest_.starts_with('`') || (rest_.starts_with('$') && is_expansion(rest_))) {
            ask_for_shell(1);
            take_letter();
        } else if (rest_.starts_with('$')) {
            // In a line that has a shell already, $? and $x mean what they mean there.
            out_.needs_shell() ? take_letter() : take_protected_letter();
        } else {
            return false;
        }
        return true;
    }

    [[nodiscard]] bool is_operator(std::size_t bytes) {
        const std::string_view behind = rest_.substr(bytes);
        const bool ends_word = begins_blank(behind);
        if (rest_.front() == '>' || rest_.front() == '<') {
            const std::string_view tail = behind.substr(0, behind.find_first_of(kBlanks));
            const bool stands_alone = ends_word && word().find_first_not_of("12") == kNowhere;
            return stands_alone || (behind.starts_with('/') && !tail.ends_with('>')) ||
                   rest_.substr(0, bytes).ends_with('&');
        }
        return ends_word || word().empty() || bytes > 1 || behind.starts_with('/');
    }

    void read_operator() {
        const std::size_t bytes = std::min(rest_.find_first_not_of("&;|<>"), rest_.size());
        const bool is_in_url = word().contains("://") || word().contains('?');
        if (is_in_url ? begins_blank(rest_.substr(bytes)) && rest_.front() == ';'
                      : is_operator(bytes)) {
            ask_for_shell(bytes);
            has_operator_ = true;
            for (std::size_t i = 0; i < bytes; ++i)
                take_letter();
            return;
        }
        if (!is_in_url && out_.needs_shell()) return take_letter();
        if (!is_in_url && out_.doubtful_sign == 0) out_.doubtful_sign = rest_.front();
        take_protected_letter();
    }

    std::string_view rest_;
    const SecretTexts& secrets_;
    CommandWords out_;
    bool has_operator_ = false;
    bool is_in_data_ = false;  // the double quotes of this word are letters
};

}  // namespace

CommandWords split_command(std::string_view text, const SecretTexts& secrets) {
    return Splitter(text, secrets).read_all();
}

std::string first_program(std::string_view command) {
    const CommandWords words = split_command(command);
    const std::string first = words.program();
    return words.needs_shell() ? first.substr(0, first.find_first_of("&;|<>")) : first;
}

std::string unquoted(std::string_view text, const SecretTexts& secrets) {
    const CommandWords split = split_command(text, secrets);
    return split.words.size() == 1 ? split.words.front() : std::string(text);
}

Word take_quoted_word(Line& line) {
    const std::size_t blanks = std::min(line.text.find_first_not_of(kBlanks), line.text.size());
    const SecretTexts none;
    const std::size_t bytes = Splitter(line.text, none).read_word();
    Word word{line.text.substr(blanks, bytes), line.at};
    word.at.column += static_cast<unsigned>(blanks);
    const std::size_t next =
        std::min(line.text.find_first_not_of(kBlanks, blanks + bytes), line.text.size());
    line.text.remove_prefix(next);
    line.at.column += static_cast<unsigned>(next);
    return word;
}

bool is_dopd(std::string_view command) {
    const std::string_view program = command.substr(0, command.find_first_of(" \t"));
    return program.substr(program.rfind('/') + 1) == "dopd";
}

}  // namespace hb::config
