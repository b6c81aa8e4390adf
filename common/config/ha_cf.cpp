// ha.cf as a whole: lines, schema, defaults, and the directives of one value.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/config/ha_cf_parser.hpp"
#include "common/config/look_alikes.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

std::vector<std::string_view> directive_names() {
    std::vector<std::string_view> names;
    for (const Directive& d : directives())
        names.push_back(d.name);
    return names;
}

// Of the names of directives. What stands behind them may be a no-break space and the value.
constexpr std::string_view kLetters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-";

std::string_view trim_end(std::string_view text) {
    return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

bool is_medium(const Directive& d) {
    return d.form.type == ValueType::kMedium;
}

}  // namespace

Parsed parse_ha_cf(std::string_view text, std::string_view file) {
    return HaCfParser(file).parse(text);
}

HaCfParser::HaCfParser(std::string_view file) {
    out_.places.file = file;
}

Parsed HaCfParser::parse(std::string_view bytes) {
    const std::vector<Line> lines =
        split_lines(bytes, out_.places.file, Comments::kAnywhere, diagnostics_);
    // Whatever such a file lacks follows from the error that it has.
    if (lines.empty() && diagnostics_.has_errors()) return std::move(out_);
    for (const Line& line : lines)
        take_line(line);
    fill_in_defaults();
    settle_failback();
    settle_udpport();
    settle_fencing();
    report_idle();
    name_look_alikes(lines, Comments::kAnywhere, diagnostics_);
    return std::move(out_);
}

void HaCfParser::take_line(Line line) {
    Statement s;
    s.name = take_word(line, kBlanksAndCommas);
    const bool is_word_cut = line.has_comment && line.text == trim_end(line.text);
    line.text = trim_end(line.text);
    s.rest = line;
    s.words = split_words(line, kBlanksAndCommas);
    s.directive = look_up(s.name);
    if (s.directive == nullptr) return;
    const std::string name(s.directive->name);

    if (s.words.empty()) {
        broken(s, s.name.at,
               fmt::format("'{}' needs a value; the syntax is '{} {}'", name, name,
                           s.directive->syntax));
        return;
    }
    // Half a password would show only when a node has to be fenced.
    if (is_word_cut && name == "stonith_host")
        diagnostics_.warning(s.words.back().at,
                             "stonith_host: '#' starts a comment even in the middle of this word. "
                             "To use a value that contains '#', define the device with "
                             "'stonith TYPE FILE'. Otherwise, put a space before the comment");
    if (!check_repetition(s)) return;
    const bool adds = s.directive->repeat == Repeat::kOften;
    if (adds)
        out_.places.directives.emplace(name, s.words[0].at);
    else
        out_.places.directives.insert_or_assign(name, s.words[0].at);
    if (!s.directive->has_secrets) {
        std::string& raw = out_.settings.raw[name];
        if (!adds) raw.clear();
        if (!raw.empty()) raw += '\n';
        raw += s.directive->shown(s.rest.text);
    }
    (this->*s.directive->form.read)(s);
    if (s.directive->is_idle()) remember_idle(s);
}

bool HaCfParser::check_repetition(const Statement& s) {
    const std::string name(s.directive->name);
    std::string value;
    for (const Word& word : s.words)
        value.append(value.empty() ? "" : " ").append(word.text);
    const auto [before, is_first] = given_.emplace(name, Given{s.name.at, value});
    if (is_first) return true;
    const Given first = std::exchange(before->second, {s.name.at, value});
    const bool is_idle = s.directive->is_idle();  // that is said of all lines
    if (s.directive->repeat == Repeat::kOften || is_idle) return true;
    const std::string twice =
        fmt::format("'{}' is given twice, first at {}", name, to_string(first.at));
    if (value == first.value) {
        diagnostics_.warning(s.name.at, twice + ", with the same value: one line is enough");
        return false;
    }
    if (s.directive->repeat == Repeat::kOnce) {
        broken(s, s.name.at, twice + ", with a different value: keep only one line");
        return false;
    }
    diagnostics_.warning(
        s.name.at,
        fmt::format(
            "{}. As in Heartbeat, the last value wins, so ha-suite uses '{}' and ignores '{}'",
            twice, printable(value), printable(first.value)));
    return true;
}

const Directive* HaCfParser::look_up(const Word& name) {
    if (name.text == "udp") {
        diagnostics_.warning(name.at, "directive 'udp' replaced by 'bcast'");
        return find_directive("bcast");
    }
    const Directive* directive = find_directive(name.text);
    if (directive == nullptr) {
        static const std::vector<std::string_view> kNamesOfAll = directive_names();
        diagnostics_.error(name.at, fmt::format("Illegal directive [{}]{}", printable(name.text),
                                                did_you_mean(name.text, kNamesOfAll)));
        // It may have been meant as one; do not complain that there is none.
        const std::string_view letters = name.text.substr(0, name.text.find_first_not_of(kLetters));
        const Directive* meant = find_directive(closest(letters, kNamesOfAll));
        if (meant != nullptr) out_.places.broken.insert(std::string(meant->name));
        if (meant != nullptr && is_medium(*meant)) out_.places.broken.insert("medium");
    }
    return directive;
}

void HaCfParser::broken(const Statement& s, const Position& at, std::string text) {
    diagnostics_.error(at, std::move(text));
    out_.places.broken.insert(std::string(s.directive->name));
    if (is_medium(*s.directive)) out_.places.broken.insert("medium");
}

void HaCfParser::limit(const Statement& s, const Position& at, std::string text) {
    diagnostics_.error_once(at, std::move(text));
    out_.places.broken.insert(std::string(s.directive->name));
}

void HaCfParser::bad_value(const Statement& s, const Position& at, std::string_view text) {
    broken(s, at, fmt::format("{}: {}", s.directive->name, text));
}

// --- what is accepted without effect ---

void HaCfParser::remember_idle(const Statement& s) {
    idle_[std::string(s.directive->name)].push_back(s.name.at);
    if (is_medium(*s.directive)) out_.places.idle_media.push_back(s.name.at);
}

// One warning per directive, however often it was given.
void HaCfParser::report_idle() {
    constexpr std::size_t kMostLines = 10;
    for (const auto& [name, places] : idle_) {
        if (out_.places.broken.contains(name)) continue;  // an error says more
        std::string also;
        for (std::size_t i = 1; i < std::min(places.size(), kMostLines); i++)
            also += fmt::format("{}{}", i == 1 ? "" : ", ", places[i].line);
        if (places.size() > kMostLines) also += ", ...";
        if (!also.empty())
            also = fmt::format(" (the directive also appears on line{} {})",
                               places.size() > 2 ? "s" : "", also);
        diagnostics_.warning(places[0], fmt::format("'{}' has no effect: {}{}", name,
                                                    find_directive(name)->idle, also));
    }
}

// --- defaults ---

void HaCfParser::fill_in_defaults() {
    for (const Directive& d : directives())
        if (d.derive != nullptr && !out_.places.directives.contains(std::string(d.name)))
            d.derive(out_.settings);
}

void HaCfParser::settle_failback() {
    const auto given = out_.places.directives.find("auto_failback");
    if (nice_failback_) {
        const AutoFailback meant = *nice_failback_ ? AutoFailback::kOff : AutoFailback::kOn;
        const Position& at = given_.at("nice_failback").at;
        const char* word = *nice_failback_ ? "off" : "on";
        if (given == out_.places.directives.end()) {
            out_.settings.auto_failback = meant;
        } else if (!out_.places.broken.contains("auto_failback") &&
                   (out_.settings.auto_failback == AutoFailback::kOff) !=
                       (meant == AutoFailback::kOff)) {
            // Heartbeat read every nice_failback below an auto_failback as `auto_failback off`.
            if (at.line > given->second.line) out_.settings.auto_failback = AutoFailback::kOff;
            const bool is_off = out_.settings.auto_failback == AutoFailback::kOff;
            diagnostics_.warning(
                at, fmt::format(
                        "'nice_failback' is obsolete, and contradicts auto_failback at {}. As in "
                        "Heartbeat, the result is 'auto_failback {}'. Remove the 'nice_failback' "
                        "line, and set auto_failback to the value that you want",
                        to_string(given->second), is_off ? "off" : "on"));
            return;
        }
        diagnostics_.warning(
            at, fmt::format(
                    "'nice_failback' is obsolete; ha-suite treats this line as 'auto_failback {}'",
                    word));
        return;
    }
    if (out_.settings.auto_failback != AutoFailback::kLegacy) return;
    if (out_.places.broken.contains("auto_failback")) return;
    if (out_.places.broken.contains("nice_failback")) return;
    Position at{out_.places.file, 0, 0};
    if (given != out_.places.directives.end()) at = given->second;
    diagnostics_.warning(at, "Deprecated 'legacy' auto_failback option selected.");
    diagnostics_.warning(at, "Please convert to 'auto_failback on'.");
    diagnostics_.warning(at, "See documentation for conversion details.");
}

// --- directives of other words ---

void HaCfParser::take_nice_failback(const Statement& s) {
    read(s, nice_failback_);
}

void HaCfParser::take_crm(const Statement& s) {
    const bool is_off = s.words.size() == 1 && parse_boolean(s.words[0].text) == false;
    if (is_off) return;
    broken(s, s.words[0].at,
           fmt::format("'{} {}' means that Pacemaker manages the resources, but ha-suite does not "
                       "work with Pacemaker. Write '{} off' and list the groups in haresources. If "
                       "you want to keep Pacemaker, run it on corosync and leave ha-suite disabled",
                       s.directive->name, printable(s.rest.text), s.directive->name));
}

}  // namespace hb::config
