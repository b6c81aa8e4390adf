// authkeys. The order of lines does not count. What Heartbeat took is taken with the same meaning:
// a key that differs from its key, on the advice of a message, makes two clusters of one. Texts
// never quote what could be a key: they name line, column and what is known by heart.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "common/base/limits.hpp"
#include "common/config/lexer.hpp"
#include "common/config/look_alikes.hpp"
#include "common/config/parser.hpp"
#include "common/config/secrets.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

struct Method {
    std::string_view name;
    AuthMethod method;
    std::string_view warning;  // empty: none
    bool is_heartbeats = false;
};
constexpr std::array kMethods = {
    Method{"crc", AuthMethod::kCrc,
           "the crc method only detects corrupted packets, so any host on the network can forge "
           "cluster messages. Use hmac-sha256 to sign the messages, or xchacha20-poly1305 to sign "
           "and encrypt them",
           true},
    Method{"md5", AuthMethod::kMd5,
           "the md5 method is out of date. Use hmac-sha256 to sign cluster messages, or "
           "xchacha20-poly1305 to sign and encrypt them",
           true},
    Method{"sha1", AuthMethod::kSha1,
           "the sha1 method is out of date. Use hmac-sha256 to sign cluster messages, or "
           "xchacha20-poly1305 to sign and encrypt them",
           true},
    Method{"hmac-sha256", AuthMethod::kHmacSha256, ""},
    Method{"blake2b", AuthMethod::kBlake2b, ""},
    Method{"xchacha20-poly1305", AuthMethod::kXchacha20Poly1305, ""},
};
constexpr auto kMostId = static_cast<std::int64_t>(limits::kAuthKeys) - 1;

class AuthkeysParser {
  public:
    explicit AuthkeysParser(ParsedKeys& out) : out_(out), diagnostics_(out.diagnostics) {}
    void parse(std::string_view text, std::string_view file);

  private:
    void take_line(const std::vector<Word>& words);
    void take_auth(const std::vector<Word>& words);
    void take_key(const std::vector<Word>& words, std::uint8_t id);
    // Does the line say what another one has said?
    [[nodiscard]] bool is_known(const std::vector<Word>& words, std::uint8_t id) const;
    [[nodiscard]] std::optional<std::uint8_t> id_of(const Word& word);
    [[nodiscard]] const Method* method_of(const Word& word);

    ParsedKeys& out_;
    Diagnostics& diagnostics_;
    std::optional<Position> auth_at_;
    std::optional<std::uint8_t> auth_id_;
    std::array<std::optional<Position>, limits::kAuthKeys> id_at_;
};

// "auth1" and "1sha1" as Heartbeat read them: a number ends or begins where its digits do.
void split_first(std::vector<Word>& words) {
    constexpr std::string_view kDigits = "0123456789";
    const std::string_view text = words[0].text;
    const bool is_auth = text.starts_with("auth");
    const std::size_t end = is_auth ? 4 : text.find_first_not_of(kDigits);
    if (end == 0 || end >= text.size()) return;
    if (is_auth && text.find_first_not_of(kDigits, end) != std::string_view::npos) return;
    Word second{text.substr(end), words[0].at};
    second.at.column += static_cast<unsigned>(end);
    words[0].text = text.substr(0, end);
    words.insert(words.begin() + 1, std::move(second));
}

// A comment may stand behind what is needed; Heartbeat passed over whatever stood there.
bool ends_with_only(const std::vector<Word>& words, std::size_t needed) {
    return words.size() <= needed || words[needed].text.starts_with('#');
}

void AuthkeysParser::parse(std::string_view text, std::string_view file) {
    const std::vector<Line> lines = split_lines(text, file, Comments::kWholeLine, diagnostics_);
    if (lines.empty() && diagnostics_.has_errors()) return;
    for (const Line& line : lines) {
        std::vector<Word> words = split_words(line, kBlanks);
        split_first(words);
        take_line(words);
    }
    name_look_alikes(lines, Comments::kWholeLine, diagnostics_);
    const Position whole{std::string(file), 0, 0};
    if (!auth_at_) {
        diagnostics_.error(whole, "the line 'auth N', which selects the signing key, is missing");
        return;
    }
    if (auth_id_ && !id_at_[*auth_id_])
        diagnostics_.error(*auth_at_,
                           fmt::format("Auth Key [{}] not found in keyfile. The 'auth' line must "
                                       "give the number of a key that is listed in this file",
                                       *auth_id_));
}

void AuthkeysParser::take_line(const std::vector<Word>& words) {
    const char first = words[0].text[0];
    if (words[0].text == "auth") {
        take_auth(words);
    } else if ((first >= '0' && first <= '9') || first == '-') {
        if (const auto id = id_of(words[0])) take_key(words, *id);
    } else {
        constexpr std::string_view kAuth[] = {"auth"};
        const std::string suggestion = did_you_mean(words[0].text, kAuth);
        diagnostics_.error(
            words[0].at, fmt::format("each line must be 'auth N' or 'N METHOD KEY'{}", suggestion));
        const bool is_meant = !suggestion.empty() || words[0].text.starts_with("auth");
        if (is_meant && !auth_at_) auth_at_ = words[0].at;  // there is one, misspelt
    }
}

std::optional<std::uint8_t> AuthkeysParser::id_of(const Word& word) {
    const auto id = parse_number(word.text, 0, kMostId);
    if (id) return static_cast<std::uint8_t>(*id);
    diagnostics_.error(
        word.at,
        fmt::format("Invalid authnum. A key number must be a whole number from 0 to {}", kMostId));
    return std::nullopt;
}

void AuthkeysParser::take_auth(const std::vector<Word>& words) {
    if (auth_at_) {
        const std::string twice =
            fmt::format("'auth' is given twice, first at {}", to_string(*auth_at_));
        const bool is_same = words.size() > 1 && auth_id_ && id_of(words[1]) == auth_id_;
        if (is_same)
            diagnostics_.warning(words[0].at, twice + ". Remove one of the two lines");
        else
            diagnostics_.error(words[0].at,
                               twice + ", with a different number: keep only one line");
        return;
    }
    auth_at_ = words[0].at;
    if (words.size() < 2) {
        diagnostics_.error(words[0].at, "'auth' needs the number of a key");
        return;
    }
    auth_at_ = words[1].at;
    auth_id_ = id_of(words[1]);
    if (!ends_with_only(words, 2))
        diagnostics_.warning(
            words[2].at,
            "'auth' takes one number: the rest of the line is ignored, as in Heartbeat");
    if (auth_id_) out_.keys.sign_with = *auth_id_;
}

const Method* AuthkeysParser::method_of(const Word& word) {
    for (const Method& m : kMethods)
        if (m.name == word.text) return &m;
    std::vector<std::string_view> names;
    for (const Method& m : kMethods)
        names.push_back(m.name);
    diagnostics_.error(word.at, fmt::format("Invalid authtype: the supported methods are crc, md5, "
                                            "sha1, hmac-sha256, blake2b and xchacha20-poly1305{}",
                                            did_you_mean(word.text, names)));
    return nullptr;
}

bool AuthkeysParser::is_known(const std::vector<Word>& words, std::uint8_t id) const {
    const auto known = out_.keys.keys.find(id);
    if (known == out_.keys.keys.end() || words.size() < 2) return false;
    const auto method = std::ranges::find(kMethods, words[1].text, &Method::name);
    const std::string_view key = words.size() > 2 ? words[2].text : std::string_view();
    return method != kMethods.end() && method->method == known->second.method &&
           (method->method == AuthMethod::kCrc || key == known->second.key);
}

void AuthkeysParser::take_key(const std::vector<Word>& words, std::uint8_t id) {
    if (id_at_[id]) {
        const std::string twice =
            fmt::format("key {} is given twice, first at {}", id, to_string(*id_at_[id]));
        if (is_known(words, id))
            diagnostics_.warning(words[0].at, twice + ". Remove one of the two lines");
        else
            diagnostics_.error(words[0].at, twice +
                                                ", and the two lines differ. Keep only one of them "
                                                "(Heartbeat used the later line)");
        return;
    }
    id_at_[id] = words[0].at;
    if (words.size() < 2) {
        diagnostics_.error(
            words[0].at,
            fmt::format("key {} has no authentication method; write the line as 'N METHOD KEY'",
                        id));
        return;
    }
    const Method* method = method_of(words[1]);
    if (method == nullptr) return;
    const bool wants_key = method->method != AuthMethod::kCrc;
    if (!wants_key && !ends_with_only(words, 2)) {
        diagnostics_.error(words[2].at,
                           "Auth method [crc] doesn't use a key. Remove the text after 'crc'");
        return;
    }
    if (wants_key && words.size() < 3) {
        diagnostics_.error(
            words[1].at,
            fmt::format(
                "Auth method [{}] requires a key. Write the secret after the name of the method",
                method->name));
        return;
    }
    if (wants_key && !ends_with_only(words, 3)) {
        if (!method->is_heartbeats) {
            diagnostics_.error(words[3].at,
                               "unexpected word after the key: a key is one word, without spaces");
            return;
        }
        // What `openssl md5` prints before the hash: no secret, so it may be named.
        constexpr std::string_view kOpenssl = "(stdin)=";
        diagnostics_.warning(
            words[3].at,
            words[2].text.ends_with(kOpenssl)
                ? "this key is not secret. Only the first word after the method is used as the "
                  "key, and that word is openssl's label '(stdin)=', not the hash. Keep this line "
                  "until all nodes run ha-suite, then change the key on all of them"
                : "only the first word after the method is used as the key, as in Heartbeat; the "
                  "rest of the line is ignored");
    }
    // Heartbeat took it as the key, so both ends agree only if we do, too.
    if (wants_key && words[2].text.starts_with('#'))
        diagnostics_.warning(
            words[2].at,
            "the word that begins with '#' is used as the key; it does not start a comment");
    if (!method->warning.empty()) diagnostics_.warning(words[1].at, std::string(method->warning));
    out_.keys.keys[id] = {method->method, wants_key ? std::string(words[2].text) : std::string()};
}

}  // namespace

ParsedKeys parse_authkeys(std::string_view text, std::string_view file) {
    ParsedKeys result;
    AuthkeysParser(result).parse(text, file);
    return result;
}

bool is_auth_method(std::string_view word) {
    return std::ranges::find(kMethods, word, &Method::name) != kMethods.end();
}

std::string print_authkeys(const AuthKeys& keys) {
    std::string text = fmt::format("auth {}\n", keys.sign_with);
    for (const auto& [id, key] : keys.keys) {
        std::string_view name;
        for (const Method& m : kMethods)
            if (m.method == key.method) name = m.name;
        text += fmt::format("{} {}{}{}\n", id, name, key.key.empty() ? "" : " ", key.key);
    }
    return text;
}

}  // namespace hb::config
