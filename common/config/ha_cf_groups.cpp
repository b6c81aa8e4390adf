// The directives of ha.cf about groups and their resources; all are this suite's own.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "common/config/command_words.hpp"
#include "common/config/ha_cf_parser.hpp"
#include "common/config/local_data_line.hpp"
#include "common/config/values.hpp"

namespace hb::config {

namespace {

constexpr Duration kLeastInterval = 100ms;
constexpr std::int64_t kMostRestarts = 1000;
constexpr std::string_view kCalls[] = {"start", "stop", "status"};  // by CallKind, from 1

std::string print_interval(Duration interval) {
    return interval == Duration::zero() ? "off" : hb::to_string(interval);
}

// "HH:MM"
std::optional<unsigned> minute_of_day(std::string_view text) {
    const std::size_t colon = text.find(':');
    if (colon == std::string_view::npos || text.size() - colon != 3) return std::nullopt;
    const auto hour = parse_number(text.substr(0, colon), 0, 24);
    const auto minute = parse_number(text.substr(colon + 1), 0, 59);
    if (!hour || !minute || *hour * 60 + *minute > 24 * 60) return std::nullopt;
    return static_cast<unsigned>(*hour * 60 + *minute) % (24 * 60);
}

}  // namespace

// monitor TIME|off [RESOURCE...]. A resource word may contain commas.
void HaCfParser::take_monitor(const Statement& s) {
    const std::vector<Word> words = split_words(s.rest, kBlanks);
    const Word& time = words[0];
    Duration interval{};
    if (parse_boolean(time.text) != false) {
        const Result<Duration> value = parse_time(time.text);
        if (!value)
            return bad_value(s, time.at,
                             value.error().text + ". To disable monitoring, write 'off'");
        if (*value < kLeastInterval)
            return bad_value(
                s, time.at,
                fmt::format("the interval must be at least {}; use 'off' to disable monitoring",
                            hb::to_string(kLeastInterval)));
        interval = *value;
    }
    Monitoring& monitoring = out_.settings.monitoring;
    if (words.size() == 1) {
        if (monitor_at_) {
            const std::string twice =
                fmt::format("the 'monitor' interval for all resources is given twice, first at {}",
                            to_string(*monitor_at_));
            if (monitoring.interval == interval)
                return diagnostics_.warning(s.name.at, twice + ": one line is enough");
            return broken(s, s.name.at, twice + ", with a different value: keep only one line");
        }
        monitor_at_ = s.name.at;
        monitoring.interval = interval;
        return;
    }
    for (std::size_t i = 1; i < words.size(); i++)
        monitoring.overrides.push_back({std::string(words[i].text), interval, words[i].at});
}

void print_monitor(const Settings& s, CanonicalText& text) {
    const Monitoring& m = s.monitoring;
    text.add_value("monitor", print_interval(m.interval), m.interval == Monitoring{}.interval);
    for (const MonitorOverride& o : m.overrides)
        text.add("monitor", fmt::format("{} {}", print_interval(o.interval), o.resource),
                 o.position);
}

void HaCfParser::take_provider_address(const Statement& s) {
    for (const Word& word : split_words(s.rest, kBlanks))
        out_.settings.provider_addresses.push_back({std::string(word.text), word.at});
}

void print_provider_address(const Settings& s, CanonicalText& text) {
    for (const NamedResource& named : s.provider_addresses)
        text.add("provider_address", named.resource, named.position);
}

// local_data PATH|volume:NAME...
void HaCfParser::take_local_data(const Statement& s) {
    Line rest = s.rest;
    for (Word word = take_quoted_word(rest); !word.text.empty(); word = take_quoted_word(rest)) {
        const std::string place = unquoted(word.text);
        const bool is_volume = place.starts_with(kVolumePrefix) && place != kVolumePrefix;
        if ((is_volume || place.starts_with('/')) && can_be_local_data(place))
            out_.settings.local_data.push_back(place);
        else
            bad_value(s, word.at,
                      fmt::format("'{}' must be a path such as /var/lib/shop, or a volume such as "
                                  "volume:shop_cache",
                                  printable(word.text)));
    }
}

void print_local_data(const Settings& s, CanonicalText& text) {
    for (const std::string& place : s.local_data)
        text.add("local_data", local_data_word(place));
}

// drain TIME|off [GROUP...]. The unit of the time may be a word of its own.
void HaCfParser::take_drain(const Statement& s) {
    std::vector<Word> words = split_words(s.rest, kBlanks);
    const bool has_unit =
        words.size() > 1 && parse_time(fmt::format("{} {}", words[0].text, words[1].text));
    const std::size_t first_group = has_unit ? 2 : 1;
    Statement time = s;
    if (words.size() > first_group) {
        time.rest.text = s.rest.text.substr(
            0, static_cast<std::size_t>(words[first_group].text.data() - s.rest.text.data()));
        std::erase_if(time.words, [&](const Word& word) {
            return word.text.data() >= words[first_group].text.data();
        });
    }
    if (time.words.empty()) time = s;
    read(time, out_.settings.drain);
    out_.settings.drained.clear();
    for (std::size_t i = first_group; i < words.size(); i++)
        out_.settings.drained.emplace_back(words[i].text);
}

// auto_failback on [GROUP...]|off|legacy
void HaCfParser::take_auto_failback(const Statement& s) {
    const std::vector<Word> words = split_words(s.rest, kBlanks);
    const bool has_groups = words.size() > 1 && words[0].text == "on";
    out_.settings.failing_back.clear();
    if (!has_groups) return read(s, out_.settings.auto_failback);
    out_.settings.auto_failback = AutoFailback::kOn;
    for (std::size_t i = 1; i < words.size(); i++)
        out_.settings.failing_back.emplace_back(words[i].text);
}

std::string auto_failback_text(const Directive& d, const Settings& s) {
    std::string words = text_of(d, s.auto_failback);
    for (const std::string& group : s.failing_back)
        words += " " + group;
    return words;
}

void print_drain(const Settings& s, CanonicalText& text) {
    std::string words = print_interval(s.drain);
    for (const std::string& group : s.drained)
        words += " " + group;
    if (words != print_interval({})) text.add("drain", words);
}

// agent_timeout start|stop|status TIME [RESOURCE...]
void HaCfParser::take_agent_timeout(const Statement& s) {
    const std::vector<Word> words = split_words(s.rest, kBlanks);
    const auto found = std::ranges::find(kCalls, words[0].text);
    if (found == std::end(kCalls))
        return bad_value(s, words[0].at,
                         fmt::format("the action must be start, stop or status, not '{}'",
                                     printable(words[0].text)));
    if (words.size() < 2)
        return broken(s, words[0].at,
                      fmt::format("'agent_timeout' needs a time; the syntax is 'agent_timeout {}'",
                                  s.directive->syntax));
    const Result<Duration> time = parse_time(words[1].text);
    if (!time) return bad_value(s, words[1].at, time.error().text);
    if (*time < kLeastInterval)
        return bad_value(
            s, words[1].at,
            fmt::format("the timeout must be at least {}", hb::to_string(kLeastInterval)));
    const auto kind = static_cast<CallKind>(found - std::begin(kCalls) + 1);
    std::vector<CallTimeOverride>& all = out_.settings.call_times;
    if (words.size() == 2) all.push_back({kind, {}, *time, words[0].at});
    for (std::size_t i = 2; i < words.size(); i++)
        all.push_back({kind, std::string(words[i].text), *time, words[i].at});
}

void print_agent_timeout(const Settings& s, CanonicalText& text) {
    for (const CallTimeOverride& o : s.call_times)
        text.add("agent_timeout",
                 fmt::format("{} {}{}{}", kCalls[static_cast<std::size_t>(o.kind) - 1],
                             hb::to_string(o.time), o.resource.empty() ? "" : " ", o.resource),
                 o.position);
}

// restarts COUNT [TIME]
void HaCfParser::take_restarts(const Statement& s) {
    if (s.words.size() > 2)
        return broken(s, s.words[2].at,
                      fmt::format("unexpected word '{}'; the syntax is 'restarts {}'",
                                  printable(s.words[2].text), s.directive->syntax));
    const auto count = parse_number(s.words[0].text, 0, kMostRestarts);
    if (!count) return bad_value(s, s.words[0].at, count.error().text);
    out_.settings.monitoring.restarts = static_cast<unsigned>(*count);
    if (s.words.size() < 2) return;
    const Result<Duration> window = parse_time(s.words[1].text);
    if (!window) return bad_value(s, s.words[1].at, window.error().text);
    if (*window < 1s) return bad_value(s, s.words[1].at, "the time must be at least 1s");
    out_.settings.monitoring.restart_window = *window;
}

void print_restarts(const Settings& s, CanonicalText& text) {
    const auto words = [](const Monitoring& m) {
        return fmt::format("{} {}", m.restarts, hb::to_string(m.restart_window));
    };
    text.add_value("restarts", words(s.monitoring), words(s.monitoring) == words({}));
}

// failback_window HH:MM-HH:MM...
void HaCfParser::take_failback_window(const Statement& s) {
    for (const Word& word : s.words) {
        const std::size_t dash = word.text.find('-');
        const auto from = minute_of_day(word.text.substr(0, dash));
        const auto to = dash == std::string_view::npos ? std::nullopt
                                                       : minute_of_day(word.text.substr(dash + 1));
        if (!from || !to || *from == *to) {
            bad_value(
                s, word.at,
                fmt::format("'{}' is not a valid time range; write a range such as 02:00-04:30",
                            printable(word.text)));
            continue;
        }
        out_.settings.failback_windows.push_back({*from, *to});
    }
}

void print_failback_window(const Settings& s, CanonicalText& text) {
    std::string words;
    for (const FailbackWindow& w : s.failback_windows)
        words += fmt::format("{}{:02}:{:02}-{:02}:{:02}", words.empty() ? "" : " ", w.from / 60,
                             w.from % 60, w.to / 60, w.to % 60);
    if (!words.empty()) text.add("failback_window", std::move(words));
}

}  // namespace hb::config
