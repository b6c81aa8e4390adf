// Directives of one value: reading it from a line, and writing it in canonical form. What is right
// for each stands in its row (directives.cpp).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/config/ha_cf_parser.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {

bool OnReload::replaced(ipc::Program program) const {
    return std::ranges::contains(replaces, program);
}

std::vector<std::string_view> Directive::words() const {
    std::vector<std::string_view> result;
    for (const Word& word : split_words({choices.empty() ? syntax : choices, {}}, "|"))
        result.push_back(word.text);
    return result;
}

std::string Directive::default_text() const {
    if (!fallback.empty() || form.text == nullptr) return std::string(fallback);
    const std::string text = form.text(*this, {});
    return text.empty() ? "none" : text;
}

std::optional<Word> HaCfParser::one_word(const Statement& s) {
    if (s.words.size() == 1) return s.words[0];
    broken(s, s.words[1].at,
           fmt::format("unexpected word '{}'; the syntax is '{} {}'", printable(s.words[1].text),
                       s.directive->name, s.directive->syntax));
    return std::nullopt;
}

void HaCfParser::read(const Statement& s, Duration& to) {
    const Directive& d = *s.directive;
    if (!d.none.empty() && s.words.size() == 1 && parse_boolean(s.words[0].text) == false) {
        to = {};
        return;
    }
    // "0,5" is two words, as commas separate them; parse_time knows what was meant.
    const std::string_view behind = s.rest.text.substr(s.words[0].text.size());
    const bool is_decimal =
        behind.size() > 1 && behind[0] == ',' && behind[1] >= '0' && behind[1] <= '9';
    if (s.words.size() > 2 && !is_decimal)
        return broken(s, s.words[2].at,
                      fmt::format("unexpected word '{}'; the syntax is '{} {}'",
                                  printable(s.words[2].text), d.name, d.syntax));
    std::string text(is_decimal ? s.rest.text : s.words[0].text);
    if (s.words.size() == 2 && !is_decimal) text += " " + std::string(s.words[1].text);
    const Result<Duration> value = parse_time(text);
    if (!value) return bad_value(s, s.words[0].at, value.error().text);
    if (d.longest != Duration{} && *value > d.longest)
        bad_value(s, s.words[0].at,
                  fmt::format("the time must be at most {}", hb::to_string(d.longest)));
    else if (*value >= d.shortest)
        to = *value;
    else if (!d.refusal.empty())
        broken(s, s.words[0].at, std::string(d.refusal));
    else
        bad_value(s, s.words[0].at,
                  fmt::format("the time must be at least {}{}", hb::to_string(d.shortest),
                              d.none.empty() ? "" : ", or the word 'off'"));
}

void HaCfParser::read(const Statement& s, unsigned& to) {
    to = number(s).value_or(to);
}

std::optional<unsigned> HaCfParser::number(const Statement& s) {
    const std::optional<Word> word = one_word(s);
    if (!word) return std::nullopt;
    const auto value = parse_number(word->text, s.directive->least, s.directive->most);
    if (value) return static_cast<unsigned>(*value);
    bad_value(s, word->at, value.error().text);
    return std::nullopt;
}

void HaCfParser::read(const Statement& s, std::string& to) {
    const Directive& d = *s.directive;
    std::string_view value;
    if (d.form.type == ValueType::kPath) {
        const std::optional<Word> word = one_word(s);
        if (!word) return;
        value = word->text;
        if (!value.starts_with('/'))
            return bad_value(s, word->at,
                             fmt::format("'{}' is not an absolute path", printable(value)));
    } else {
        const std::optional<std::size_t> index = choice(s);
        if (!index) return;
        value = d.words()[*index];
    }
    to = value == d.none ? std::string_view() : value;
}

void HaCfParser::read(const Statement& s, bool& to) {
    if (const auto index = choice(s)) to = *index == 0;
}

void HaCfParser::read(const Statement& s, std::optional<bool>& to) {
    if (const auto index = choice(s)) to = *index == 0;
}

std::optional<std::size_t> HaCfParser::choice(const Statement& s) {
    const Directive& d = *s.directive;
    const std::optional<Word> word = one_word(s);
    if (!word) return std::nullopt;
    const std::vector<std::string_view> words = d.words();
    std::string value = to_lower(word->text);
    if (std::ranges::contains(words, "on"))
        if (const auto is_on = parse_boolean(value)) value = *is_on ? "on" : "off";
    const auto found = std::ranges::find(words, value);
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    const std::string given = printable(word->text);
    const std::string hint = did_you_mean(word->text, words);
    if (!d.refusal.empty())
        broken(s, word->at, fmt::format(fmt::runtime(d.refusal), given, hint));
    else if (d.is_switch())
        bad_value(s, word->at, fmt::format("the value must be on or off, not '{}'", given));
    else if (d.is_idle())
        bad_value(
            s, word->at,
            fmt::format("'{}' is not a valid value; the choices are {}{}", given, d.syntax, hint));
    else
        bad_value(s, word->at,
                  fmt::format("'{}' is not a valid value; the choices are {}", given,
                              fmt::join(words, ", ")));
    return std::nullopt;
}

std::string text_of(const Directive& d, Duration value) {
    const bool is_none = value == Duration::zero() && !d.none.empty();
    return is_none ? std::string(d.none) : hb::to_string(value);
}

std::string text_of(const Directive&, unsigned value) {
    return std::to_string(value);
}

std::string text_of(const Directive&, const std::string& value) {
    return value;
}

std::string text_of(const Directive& d, bool value) {
    return std::string(d.words()[value ? 0 : 1]);
}

std::string text_of(const Directive& d, std::optional<bool> value) {
    return value ? text_of(d, *value) : std::string();
}

}  // namespace hb::config
