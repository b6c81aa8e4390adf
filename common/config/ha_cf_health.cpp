// The directives `health` and `status_page` of ha.cf.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "common/base/fingerprint.hpp"
#include "common/base/limits.hpp"
#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/command_words.hpp"
#include "common/config/ha_cf_parser.hpp"
#include "common/config/redaction.hpp"
#include "common/config/suggest.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

constexpr std::array<std::string_view, 10> kCheckKinds = {
    "tcp", "http", "file", "process", "script", "nagios", "dns", "https", "unit", "service"};
constexpr Duration kLeastCheckInterval = 50ms;
constexpr std::int64_t kMostInARow = 1000;
constexpr std::size_t kCheckNameBytes = 64;

bool is_endpoint(std::string_view text) {
    return parse_server(text).has_value();
}

bool is_url(const HealthCheck& check) {
    return unquoted(check.target).find_first_of(" \t") == std::string::npos && server_of(check);
}

// An address, since no check waits for DNS, and no password, since the line is shown.
bool is_proxy(std::string_view text) {
    for (const std::string_view scheme : {"http://", "socks5://"})
        if (text.starts_with(scheme)) {
            text.remove_prefix(scheme.size());
            if (text.ends_with('/')) text.remove_suffix(1);
            const auto server = parse_server(text);
            return server && text.starts_with('[') != server->address.is_v4();
        }
    return false;
}

// "200,204,300-399". Empty: the text is no such list.
std::vector<StatusRange> parse_statuses(std::string_view text) {
    constexpr std::int64_t kLeast = 200, kMost = 599;  // a code below 200 ends no answer
    std::vector<StatusRange> ranges;
    for (const std::string_view part : split(text, ',')) {
        const std::size_t dash = part.find('-');
        const auto from = parse_number(part.substr(0, dash), kLeast, kMost);
        const auto to = dash == std::string_view::npos
                            ? from
                            : parse_number(part.substr(dash + 1), kLeast, kMost);
        if (!from || !to || *to < *from) return {};
        ranges.push_back({static_cast<std::uint32_t>(*from), static_cast<std::uint32_t>(*to)});
    }
    return ranges;
}

std::string statuses_text(const std::vector<StatusRange>& ranges) {
    std::vector<std::string> parts;
    for (const auto& [from, to] : ranges)
        parts.push_back(from == to ? fmt::format("{}", from) : fmt::format("{}-{}", from, to));
    return fmt::format("{}", fmt::join(parts, ","));
}

// The first option that the kind of the check does not have; empty: it has all.
std::string_view foreign_option(const HealthCheck& check) {
    if (check.unverified && check.kind != CheckKind::kHttps) return "verify";
    if (!check.host.empty() && !check.asks_http()) return "host";
    if (!check.statuses.empty() && !check.asks_http()) return "status";
    if (!check.proxy.empty() && !check.asks_http()) return "proxy";
    if (!check.environment.empty() && !check.runs_program()) return "env";
    if (check.probe != PortProbe::kConnect && check.kind != CheckKind::kService) return "probe";
    return "";
}

// As systemctl completes it: "nginx" is "nginx.service".
std::string unit_name(std::string_view name) {
    constexpr std::array<std::string_view, 11> kEndings = {
        ".service", ".socket", ".target", ".mount", ".timer",    ".path",
        ".device",  ".swap",   ".slice",  ".scope", ".automount"};
    const bool is_whole =
        std::ranges::any_of(kEndings, [&](std::string_view e) { return name.ends_with(e); });
    return std::string(name) + (is_whole ? "" : ".service");
}

// What systemd takes for the name of a unit. A template is none.
bool is_unit(std::string_view name) {
    constexpr std::size_t kMostBytes = 255;
    const auto is_good = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               std::string_view(":-_.\\@").contains(c);
    };
    const std::string whole = unit_name(name);
    return whole.size() <= kMostBytes && std::ranges::all_of(whole, is_good) &&
           !whole.starts_with('@') && !whole.starts_with('.') && !whole.contains("@.");
}

// "www.example.org" or "www.example.org.", of labels that DNS takes.
bool is_dns_name(std::string_view name) {
    constexpr std::size_t kLabelBytes = 63, kNameBytes = 253;
    if (name.ends_with('.')) name.remove_suffix(1);
    if (name.empty() || name.size() > kNameBytes) return false;
    while (true) {
        const std::string_view label = name.substr(0, name.find('.'));
        if (label.empty() || label.size() > kLabelBytes ||
            label.find_first_of(" \t/:") != std::string_view::npos)
            return false;
        if (label.size() == name.size()) return true;
        name.remove_prefix(label.size() + 1);
    }
}

// Why a target is none of that kind; empty: it is.
std::string_view wrong_target(const HealthCheck& check) {
    const std::string_view target = check.target;
    switch (check.kind) {
        case CheckKind::kTcp:
            return is_endpoint(target) ? "" : "ADDRESS:PORT, such as 127.0.0.1:80";
        case CheckKind::kHttp:
            return is_url(check) ? ""
                                 : "a URL of the form http://ADDRESS[:PORT]/PATH, such as "
                                   "http://127.0.0.1/healthz. The URL must not contain a user "
                                   "name, and must come last on the line";
        case CheckKind::kHttps:
            return is_url(check) ? ""
                                 : "a URL of the form https://ADDRESS[:PORT]/PATH, such as "
                                   "https://127.0.0.1/healthz. The URL must not contain a user "
                                   "name, and must come last on the line. To set the server name, "
                                   "use the option host=NAME";
        case CheckKind::kUnit:
            return is_unit(target) ? "" : "the name of a systemd unit, such as nginx.service";
        case CheckKind::kService:
            if (check.probe != PortProbe::kConnect && !server_of(check))
                return "UNIT ADDRESS:PORT if it has the option probe=";
            return is_unit(checked_unit(check)) && (server_of(check) || !target.contains(' ') ||
                                                    !checked_socket(check).empty())
                       ? ""
                       : "UNIT [ADDRESS:PORT|/SOCKET], such as nginx.service 127.0.0.1:80";
        case CheckKind::kFile:
        case CheckKind::kScript:
        case CheckKind::kNagios:
            return split_command(target).program().starts_with('/') ? ""
                                                                    : "a path that begins with /";
        case CheckKind::kDns: {
            const auto server = server_of(check);
            return server && is_dns_name(server->rest)
                       ? ""
                       : "ADDRESS[:PORT] NAME, such as 127.0.0.1 www.example.org";
        }
        case CheckKind::kProcess:
            return target.find_first_of(" \t/") == std::string_view::npos
                       ? ""
                       : "a single process name, without spaces or slashes";
    }
    return "";
}

std::string_view why_no_host_name(const HealthCheck& check) {
    const bool has_server = check.asks_http() || check.kind == CheckKind::kTcp ||
                            check.kind == CheckKind::kDns || check.kind == CheckKind::kService;
    return has_server && !server_of(check)
               ? ". ADDRESS is an IP address or localhost, so that no check depends on DNS"
               : "";
}

// Names and addresses have no quotes of their own, so their canonical form has none.
std::string target_of(CheckKind kind, std::string_view written) {
    if (kind == CheckKind::kService)
        return fmt::format("{}", fmt::join(split_command(written).words, " "));
    if (kind != CheckKind::kTcp && kind != CheckKind::kDns && kind != CheckKind::kUnit &&
        kind != CheckKind::kProcess)
        return std::string(written);
    if (written.find_first_of("\"'") == std::string_view::npos) return std::string(written);
    const CommandWords split = split_command(written);
    const std::string plain = fmt::format("{}", fmt::join(split.words, " "));
    return plain.find_first_of("\"'") == std::string::npos ? plain : std::string(written);
}

bool is_variable(std::string_view text) {
    const std::size_t end =
        text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789");
    return end > 0 && end != std::string_view::npos && text[end] == '=';
}

std::string quoted_if_needed(const std::string& value) {
    return value.find_first_of(" \t\v\f\"'\\") == std::string::npos ? value : shell_word(value);
}

std::string_view kind_name(CheckKind kind) {
    return kCheckKinds.at(static_cast<std::size_t>(kind) - 1);
}

std::string shown_target(std::string_view kind, std::string_view target) {
    if (kind == kind_name(CheckKind::kScript) || kind == kind_name(CheckKind::kNagios))
        return shown_command(target);
    return shown_url(unquoted(target));
}

// `pace`: the options for times and counts. Their order is part of the digest that nodes compare.
std::string line_with(const HealthCheck& check, const std::string& pace) {
    std::string line =
        check.groups.empty() ? "all" : fmt::format("{}", fmt::join(check.groups, ","));
    const auto option = [&line](const char* name, const std::string& value) {
        if (!value.empty()) line += fmt::format(" {}={}", name, value);
    };
    option("on", check.on_owner ? "owner" : "");
    line += pace;
    option("delay", check.delay == Duration{} ? "" : hb::to_string(check.delay));
    option("user", quoted_if_needed(check.user));
    option("word", check.word);
    option("host", quoted_if_needed(check.host));
    option("verify", check.unverified ? "no" : "");
    option("status", statuses_text(check.statuses));
    option("proxy", check.proxy);
    option("probe", check.probe == PortProbe::kConnect ? "" : std::string(probe_word(check.probe)));
    option("name", quoted_if_needed(check.name));
    for (const std::string& variable : check.environment)
        option("env", variable);
    return fmt::format("{} {} {}", line, kind_name(check.kind), check.target);
}

}  // namespace

void HaCfParser::take_health_option(const Statement& s, const Word& word, HealthCheck& check) {
    const std::size_t equals = word.text.find('=');
    const std::string_view name = word.text.substr(0, equals);
    const std::string_view written = word.text.substr(equals + 1);
    const std::string value = unquoted(written);
    explain_words(s, {word.text, word.at}, false);
    const auto refuse = [&](const std::string& why) {
        bad_value(s, word.at, fmt::format("in the option {}=, {}", name, why));
    };
    const auto time = [&](Duration& to) {
        const auto read = parse_time(value);
        if (!read) return refuse(read.error().text);
        to = *read;
    };
    const auto count = [&](std::uint32_t& to) {
        const auto read = parse_number(value, 1, kMostInARow);
        if (!read) return refuse(read.error().text);
        to = static_cast<std::uint32_t>(*read);
    };
    constexpr std::array<std::string_view, 15> kOptions = {
        "interval", "timeout", "fall", "rise", "word",   "host",  "verify", "user",
        "delay",    "name",    "env",  "on",   "status", "proxy", "probe"};
    if (name == "interval")
        time(check.interval);
    else if (name == "timeout")
        time(check.timeout);
    else if (name == "fall")
        count(check.fall);
    else if (name == "rise")
        count(check.rise);
    else if (name == "word")
        check.word = written;
    else if (name == "name" && !value.empty() && value.size() <= kCheckNameBytes)
        check.name = value;
    else if (name == "name")
        bad_value(s, word.at,
                  fmt::format("the name of a check must be 1 to {} bytes long", kCheckNameBytes));
    else if (name == "env" && is_variable(value))
        check.environment.emplace_back(written);
    else if (name == "env")
        bad_value(s, word.at,
                  "the option env= must be followed by NAME=VALUE, as in "
                  "env=PGPASSWORD=${file:/etc/ha.d/pg}");
    else if (name == "delay")
        time(check.delay);
    else if (name == "on" && (value == "owner" || value == "all"))
        check.on_owner = value == "owner";
    else if (name == "on")
        bad_value(
            s, word.at,
            fmt::format("the option on= must be 'owner' or 'all', not '{}'", printable(value)));
    else if (name == "status" && !parse_statuses(value).empty())
        check.statuses = parse_statuses(value);
    else if (name == "status")
        bad_value(s, word.at,
                  fmt::format("'{}' is not a valid value for the option status=. List HTTP status "
                              "codes from 200 to 599, as in status=200,204,300-399",
                              printable(value)));
    else if (name == "proxy" && is_proxy(value))
        check.proxy = value;
    else if (name == "proxy")
        bad_value(
            s, word.at,
            "the option proxy= must have the form http://ADDRESS:PORT or socks5://ADDRESS:PORT");
    else if (name == "probe" && probe_named(value))
        check.probe = *probe_named(value);
    else if (name == "probe")
        bad_value(s, word.at,
                  fmt::format("the option probe= must be connect, queue, listen or dns, not '{}'",
                              printable(value)));
    else if (name == "user" && !value.empty())
        check.user = value;
    else if (name == "host" && is_dns_name(value))
        check.host = value;
    else if (name == "verify" && parse_boolean(value))
        check.unverified = !*parse_boolean(value);
    else if (std::ranges::contains(kOptions, name))
        bad_value(s, word.at,
                  fmt::format("the option {}= must be {}, not '{}'", name,
                              name == "verify" ? std::string("yes or no")
                                               : fmt::format("the name of a {}", name),
                              printable(value)));
    else
        broken(s, word.at,
               fmt::format("health checks have no option '{}'{}", printable(name),
                           did_you_mean(name, kOptions)));
}

void HaCfParser::take_health(const Statement& s) {
    Line rest = s.rest;
    HealthCheck check{.position = s.name.at};
    const Word groups = take_word(rest, kBlanks);
    if (groups.text != "all")
        for (const Word& name : split_words({groups.text, groups.at}, ","))
            check.groups.emplace_back(name.text);
    Word word = take_quoted_word(rest);
    bool has_timeout = false;
    for (; word.text.contains('='); word = take_quoted_word(rest)) {
        has_timeout = has_timeout || word.text.starts_with("timeout=");
        take_health_option(s, word, check);
    }
    if (!has_timeout) check.timeout = check.interval;
    const auto kind = std::ranges::find(kCheckKinds, word.text);
    if (kind == kCheckKinds.end())
        return broken(s, word.text.empty() ? groups.at : word.at,
                      fmt::format("'{}' is not a known kind of health check. The kinds are {}{}",
                                  printable(word.text), fmt::join(kCheckKinds, ", "),
                                  did_you_mean(word.text, kCheckKinds)));
    check.kind = static_cast<CheckKind>(kind - kCheckKinds.begin() + 1);
    if (const std::string_view option = foreign_option(check); !option.empty())
        return broken(
            s, word.at,
            fmt::format("health: '{}' checks do not accept the option '{}'", word.text, option));
    const auto namesake = std::ranges::find(out_.settings.health, check.name, &HealthCheck::name);
    if (!check.name.empty() && namesake != out_.settings.health.end())
        return broken(s, s.name.at,
                      fmt::format("health: the check at {} already has the name '{}'",
                                  to_string(namesake->position), printable(check.name)));
    check.target = target_of(check.kind, rest.text);
    explain_words(s, rest, check.runs_program());
    if (const std::string_view wanted = wrong_target(check);
        check.target.empty() || !wanted.empty())
        return broken(
            s, rest.text.empty() ? word.at : rest.at,
            fmt::format("a health check of the kind '{}' needs {}{}", word.text,
                        wanted.empty() ? "a target to check" : wanted, why_no_host_name(check)));
    if (const std::string unit = checked_unit(check); !unit.empty())
        check.target.replace(0, unit.size(), unit_name(unit));
    if (check.interval < kLeastCheckInterval)
        return broken(s, s.name.at,
                      fmt::format("health: the interval must be at least {}",
                                  hb::to_string(kLeastCheckInterval)));
    // A server that is slow deserves more patience than one that is gone.
    if (check.timeout > check.interval && check.kind != CheckKind::kService)
        return broken(s, s.name.at,
                      "health: the timeout is longer than the interval, so checks would overlap");
    if (out_.settings.health.size() == limits::kHealthChecks)
        return limit(
            s, s.name.at,
            fmt::format("too many 'health' lines: the limit is {}", limits::kHealthChecks));
    out_.settings.health.push_back(std::move(check));
}

std::string to_string(const HealthCheck& check) {
    if (!check.name.empty()) return check.name;
    return fmt::format("{} {}", kind_name(check.kind),
                       shown_target(kind_name(check.kind), check.target));
}

std::string shown_health_line(std::string_view line) {
    Line rest{line, {}};
    std::string shown = shown_url(take_word(rest, kBlanks).text);
    Word word = take_quoted_word(rest);
    for (; word.text.contains('='); word = take_quoted_word(rest)) {
        const bool is_plain_proxy =
            word.text.starts_with("proxy=") && is_proxy(word.text.substr(word.text.find('=') + 1));
        if (word.text.contains("://") && !is_plain_proxy) break;
        shown += fmt::format(" {}", word.text.starts_with("env=") ? "env=..." : word.text);
    }
    if (!std::ranges::contains(kCheckKinds, word.text)) return shown + " ...";
    return fmt::format("{} {} {}", shown, word.text, shown_target(word.text, rest.text));
}

std::uint64_t question_of(HealthCheck check) {
    const HealthCheck usual;
    if (!check.on_owner) check.groups.clear();
    check.name.clear();
    check.delay = usual.delay;
    check.interval = check.timeout = usual.interval;
    check.fall = check.rise = usual.fall;
    return fingerprint64(line_of(check));
}

std::string line_of(const HealthCheck& check) {
    return line_with(
        check, fmt::format(" interval={} timeout={} fall={} rise={}", hb::to_string(check.interval),
                           hb::to_string(check.timeout), check.fall, check.rise));
}

std::string suggested_line(const HealthCheck& check) {
    const HealthCheck usual;
    std::string pace;
    if (check.interval != usual.interval) pace += " interval=" + hb::to_string(check.interval);
    if (check.timeout != check.interval) pace += " timeout=" + hb::to_string(check.timeout);
    if (check.fall != usual.fall) pace += fmt::format(" fall={}", check.fall);
    if (check.rise != usual.rise) pace += fmt::format(" rise={}", check.rise);
    return "health " + shown_health_line(line_with(check, pace));
}

void print_health(const Settings& s, CanonicalText& text) {
    for (const HealthCheck& check : s.health)
        text.add("health", line_of(check), check.position);
}

void HaCfParser::take_status_page(const Statement& s) {
    const auto word = one_word(s);
    if (!word) return;
    // hb-web gets the word as it is written, and knows no names.
    if (!is_endpoint(word->text) || word->text.contains("localhost"))
        return bad_value(
            s, word->at,
            fmt::format("'{}' is not a valid ADDRESS:PORT (examples: 127.0.0.1:9694, [::]:9694)",
                        printable(word->text)));
    out_.settings.status_pages.push_back({std::string(word->text), word->at});
}

void print_status_pages(const Settings& s, CanonicalText& text) {
    for (const StatusPage& page : s.status_pages)
        text.add("status_page", page.at, page.position);
}

}  // namespace hb::config
