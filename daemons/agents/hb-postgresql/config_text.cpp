#include "daemons/agents/hb-postgresql/config_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/text.hpp"
#include "common/model/own_lines.hpp"

namespace hb::postgresql {
namespace {

std::string lower_case(std::string_view text) {
    std::string lower(text);
    for (auto& c : lower)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return lower;
}

void skip_any(std::string_view& text, std::string_view these) {
    text.remove_prefix(std::min(text.find_first_not_of(these), text.size()));
}

std::string_view take_word(std::string_view& text, std::string_view ends = " \t\r#") {
    skip_any(text, " \t\r");
    const auto word = text.substr(0, text.find_first_of(ends));
    text.remove_prefix(word.size());
    return word;
}

std::optional<Setting> parse_setting(std::string_view line) {
    const auto name = lower_case(take_word(line, " \t\r#='"));
    if (name.empty()) return std::nullopt;
    skip_any(line, " \t=");
    if (!line.starts_with('\'')) return Setting{name, take_word(line)};
    std::string value;
    for (std::size_t at = 1; at < line.size(); ++at) {
        if (line.substr(at).starts_with("''") || (line[at] == '\\' && at + 1 < line.size()))
            ++at;
        else if (line[at] == '\'')
            return Setting{name, value};
        value += line[at];
    }
    return std::nullopt;
}

std::string without_own_lines(std::string_view text) {
    auto kept = part_own_lines(text).others;
    return kept.empty() || kept.ends_with('\n') ? kept : kept + '\n';
}

// A line of the driver would take away the admin's own way in as that user, such as `trust`. So it
// is added only if the first line for Unix sockets does not plainly let the driver in.
bool admits_local_user(std::string_view text, std::string_view user) {
    while (!text.empty()) {
        auto line = take_until(text, '\n');
        const auto type = take_word(line);
        if (type.empty() || type.starts_with("host")) continue;
        const auto database = take_word(line);
        const auto role = take_word(line);
        const auto method = take_word(line);
        return type == "local" && (database == "all" || database == "postgres") &&
               (role == "all" || role == user) && (method == "peer" || method == "trust") &&
               take_word(line).empty();
    }
    return false;
}

}  // namespace

bool is_only_loopback(std::string_view addresses) {
    return std::ranges::all_of(split(addresses, ','), [](std::string_view address) {
        const auto word = take_word(address);
        return word.empty() || word == "localhost" || word == "127.0.0.1" || word == "::1";
    });
}

std::vector<std::vector<std::string>> access_rules(std::string_view text) {
    std::vector<std::vector<std::string>> rules;
    bool continues = false;
    while (!text.empty()) {
        auto line = take_until(text, '\n');
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (!std::exchange(continues, line.ends_with('\\'))) rules.emplace_back();
        if (continues) line.remove_suffix(1);
        for (auto word = take_word(line); !word.empty(); word = take_word(line))
            std::erase(rules.back().emplace_back(word), '"');
    }
    std::erase(rules, std::vector<std::string>());
    return rules;
}

// The lists of databases and roles may have blanks, so the address is found from the method.
std::string trusted_strangers(const std::vector<std::string>& rule) {
    constexpr std::ptrdiff_t kFirstMethod = 4;
    if (std::ssize(rule) <= kFirstMethod || !rule.front().starts_with("host")) return "";
    // With `ident`, the server believes the client's own host, which can give any name.
    const auto method =
        std::find_if(rule.begin() + kFirstMethod, rule.end(),
                     [](const std::string& word) { return word == "trust" || word == "ident"; });
    if (method == rule.end()) return "";
    const std::string& last = *(method - 1);
    const bool has_mask =
        method > rule.begin() + kFirstMethod && !last.contains('/') &&
        (last.contains(':') || last.find_first_not_of("0123456789.") == last.npos);
    const std::string address = has_mask ? *(method - 2) + " " + last : last;
    const bool is_ipv4_loopback =
        address.starts_with("127.") &&
        (has_mask ? last.starts_with("255.")
                  : whole_number<int>(last.substr(last.find('/') + 1)).value_or(0) >= 8);
    const bool is_this_host = is_ipv4_loopback || address == "::1/128" ||
                              address == "::1 ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff" ||
                              address == "localhost" || address == "samehost";
    return is_this_host ? "" : address;
}

bool is_of_one_host(std::string_view name) {
    return name == "listen_addresses" || name == "cluster_name" || name.starts_with("primary_") ||
           name == "synchronous_standby_names" || name.starts_with("recovery_target");
}

std::vector<Setting> parse_settings(std::string_view text) {
    std::vector<Setting> settings;
    while (!text.empty())
        if (auto setting = parse_setting(take_until(text, '\n')))
            settings.push_back(std::move(*setting));
    return settings;
}

std::string value_of(const Settings& settings, std::string_view name, std::string_view otherwise) {
    const auto found = settings.find(name);
    return found == settings.end() ? std::string(otherwise) : found->second;
}

std::string single_quoted(std::string_view value) {
    std::string text = "'";
    for (const char c : value) {
        if (c == '\'' || c == '\\') text += '\\';
        text += c;
    }
    return text + "'";
}

std::string settings_text(const Settings& settings) {
    std::string text = "# ha-suite writes this file, and overwrites every change.\n";
    for (const auto& [name, value] : settings)
        text += fmt::format("{} = {}\n", name, single_quoted(value));
    return text;
}

bool is_on(std::string_view value) {
    const auto word = lower_case(value);
    return word == "on" || word == "1" || word.starts_with('t') || word.starts_with('y');
}

bool weakens_commits(std::string_view name, std::string_view value) {
    if (name != "synchronous_commit" && name != "fsync" && name != "full_page_writes") return false;
    return !is_on(value) && lower_case(value) != "remote_apply";
}

std::string standby_names(std::string_view waits_for) {
    // Without quotes a NAME could be a number or a keyword.
    return waits_for.empty() ? "" : fmt::format("\"{}\"", waits_for);
}

Settings own_settings(const Settings& admin, const Part& part, const std::string& port,
                      const std::string& socket_directory) {
    Settings own{
        {"synchronous_standby_names", standby_names(part.waits_for)},
        {"primary_conninfo", part.upstream},
        {"primary_slot_name", ""},

        {"wal_log_hints", "on"},
        {"restart_after_crash", "off"},
        // WAL and history files from an archive would bypass the comparison of `follow`.
        {"restore_command", part.restore_command},
        {"recovery_target_timeline", "latest"},
        {"recovery_min_apply_delay", "0"},
        // The server logs each retry, also when it has no primary to try.
        {"wal_retrieve_retry_interval", part.upstream.empty() ? "5s" : "500ms"},
    };
    for (const auto& [name, value] : admin) {
        if (weakens_commits(name, value)) own[name] = "on";
        if (name.starts_with("recovery_target") && name != "recovery_target_timeline" &&
            name != "recovery_target_action" && name != "recovery_target_inclusive")
            own[name] = "";
    }
    for (const auto& [name, value] :
         Settings{{"wal_sender_timeout", "10s"}, {"wal_receiver_timeout", "10s"}})
        if (!admin.contains(name)) own[name] = value;
    for (const auto* name : {"max_wal_senders", "max_replication_slots"})
        if (whole_number<int>(value_of(admin, name)).value_or(10) < 5) own[name] = "10";
    if (admin.contains("hot_standby")) own["hot_standby"] = "on";
    if (lower_case(value_of(admin, "wal_level")) == "minimal") own["wal_level"] = "replica";
    if (is_only_loopback(value_of(admin, "listen_addresses"))) own["listen_addresses"] = "*";
    if (value_of(admin, "unix_socket_directories", "default").empty())
        own["unix_socket_directories"] = socket_directory;
    if (!port.empty()) own["port"] = port;
    return own;
}

std::string with_include(std::string_view text, std::string_view file) {
    return fmt::format("{}include_if_exists = {}{}\n", without_own_lines(text), single_quoted(file),
                       kOwnLineEnd);
}

std::string without_overrides(std::string_view text, const Settings& own, const Settings& admin) {
    std::map<std::string, bool> overrides;  // the last line with a name counts
    for (const auto& [name, value] : parse_settings(text))
        overrides[name] = own.contains(name) && admin.contains(name) && admin.at(name) == value;
    std::string edited;
    while (!text.empty()) {
        const auto line = take_until(text, '\n');
        const auto setting = parse_setting(line);
        if (setting && overrides[setting->first]) edited += kDisabledLine;
        edited.append(line) += '\n';
    }
    return edited;
}

std::string with_access_lines(std::string_view text, std::string_view user,
                              std::string_view stream_role, const PeerAddresses& peers) {
    const auto rest = without_own_lines(text);
    std::string lines;
    const auto add = [&](const std::string& line) {
        lines.append(line).append(kOwnLineEnd) += '\n';
    };
    if (!admits_local_user(rest, user)) add(fmt::format("local postgres \"{}\" peer", user));
    const auto admit = [&](const std::string& from) {
        if (stream_role.empty()) return;
        add(fmt::format("host postgres,replication {} {} scram-sha-256", kPeerRole, from));
        // A replica copies logical slots through a session in the database.
        add(fmt::format("host postgres,replication {} {} scram-sha-256", stream_role, from));
    };
    if (peers) {
        for (const auto& address : *peers)
            admit(address + (address.contains(':') ? "/128" : "/32"));
    } else {
        admit("all");
    }
    add(fmt::format("host all,replication +{} all reject", kPeerRole));
    return lines + rest;
}

std::string with_start_mode(std::string_view start_conf, std::string_view from,
                            std::string_view to) {
    std::string edited;
    bool has_mode = false;
    while (!start_conf.empty()) {
        const auto line = take_until(start_conf, '\n');
        auto rest = line;
        const auto mode = take_word(rest);
        has_mode = has_mode || !mode.empty();
        edited.append(mode == from ? to : line) += '\n';
    }
    return has_mode ? edited : fmt::format("{}{}\n", edited, to);
}

}  // namespace hb::postgresql
