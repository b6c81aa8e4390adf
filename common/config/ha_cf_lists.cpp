// The directives of ha.cf that name several things: nodes, ping nodes, programs, users.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "common/base/limits.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/command_words.hpp"
#include "common/config/ha_cf_parser.hpp"
#include "common/config/redaction.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

// Programs that came with Heartbeat and speak its programming interface.
constexpr std::array kHeartbeatClients = std::to_array<std::string_view>(
    {"ccm", "dopd", "apphbd", "pingd", "mgmtd", "cibmon", "hbagent", "evmsd", "lha-snmpagent"});

constexpr std::size_t kMostClients = 64;  // respawn lines
constexpr std::size_t kMostNotify = 16;   // notify lines

std::string_view base_name(std::string_view path) {
    return path.substr(path.rfind('/') + 1);
}

void add_names(std::string_view list, std::vector<std::string>& names) {
    for (const Word& name : split_words({list, {}}, ","))
        if (std::ranges::find(names, name.text) == names.end()) names.emplace_back(name.text);
}

}  // namespace

void print_nodes(const Settings& s, CanonicalText& text) {
    for (const std::string& node : s.nodes)
        text.add("node", node);
}

void HaCfParser::take_nodes(const Statement& s) {
    Settings& settings = out_.settings;
    for (const Word& word : s.words) {
        if (const auto bad = bad_node_name(word.text)) {
            bad_value(s, word.at, bad->text);
            continue;
        }
        if (const auto first = settings.find_node(word.text)) {
            diagnostics_.warning(word.at, fmt::format("node '{}' is given twice, first at {}",
                                                      settings.node_name(*first),
                                                      to_string(out_.places.nodes[rank(*first)])));
            continue;
        }
        if (settings.nodes.size() == limits::kNodes) {
            limit(s, word.at, fmt::format("too many nodes: the limit is {}", limits::kNodes));
            return;
        }
        settings.nodes.push_back(to_lower(word.text));
        out_.places.nodes.push_back(word.at);
    }
}

// --- ping nodes ---

void HaCfParser::add_ping(PingNode node) {
    std::vector<PingNode>& pings = out_.settings.pings;
    const auto first = std::ranges::find(pings, node.name, &PingNode::name);
    if (first != pings.end()) {
        const std::string twice = fmt::format("ping node '{}' is given twice, first at {}",
                                              node.name, to_string(first->position));
        if (first->members == node.members && first->v6 == node.v6)
            diagnostics_.warning(node.position, twice + ": it is pinged only once");
        else
            diagnostics_.error(node.position, twice + ", with different hosts");
        return;
    }
    if (pings.size() == limits::kPingNodes) {
        diagnostics_.error_once(
            node.position, fmt::format("too many ping nodes: the limit is {}", limits::kPingNodes));
        return;
    }
    for (const std::string& host : node.members)
        if (const auto address = IpAddress::parse(host); address && is_link_local(*address))
            diagnostics_.warning(
                node.position,
                fmt::format(
                    "{} is a link-local address. Pings to it will probably fail, because no "
                    "interface can be specified here. Use an address that every node can reach",
                    host));
    std::size_t hosts = node.members.size();
    for (const PingNode& other : pings)
        hosts += other.members.size();
    if (hosts > limits::kPingHosts) {
        diagnostics_.error_once(
            node.position,
            fmt::format("too many hosts to ping: the limit is {}", limits::kPingHosts));
        return;
    }
    pings.push_back(std::move(node));
}

// `ping` and `ping6`.
void HaCfParser::take_ping(const Statement& s) {
    const bool v6 = s.directive->name == "ping6";
    for (const Word& word : s.words) {
        if (const auto bad = bad_ping_host(word.text, v6 ? PingFamily::kV6 : PingFamily::kV4)) {
            bad_value(s, word.at, bad->text);
            continue;
        }
        const std::string host = to_lower(word.text);
        add_ping({host, {host}, false, v6, word.at});
    }
}

void HaCfParser::take_ping_group(const Statement& s) {
    PingNode group{to_lower(s.words[0].text), {}, true, false, s.words[0].at};
    if (const auto bad = bad_node_name(s.words[0].text)) {
        bad_value(s, s.words[0].at, bad->text);
        return;
    }
    if (s.words.size() < 2) {
        broken(s, s.words[0].at,
               fmt::format("the ping group '{}' has no hosts; the syntax is 'ping_group {}'",
                           group.name, s.directive->syntax));
        return;
    }
    for (std::size_t i = 1; i < s.words.size(); i++) {
        const Word& word = s.words[i];
        const std::string host = to_lower(word.text);
        if (const auto bad = bad_ping_host(word.text, PingFamily::kAny))
            bad_value(s, word.at, bad->text);
        else if (std::ranges::find(group.members, host) != group.members.end())
            diagnostics_.warning(word.at, fmt::format("'{}' appears twice in this group", host));
        else if (group.members.size() == limits::kNodes)
            return limit(
                s, word.at,
                fmt::format("too many hosts in this ping group: the limit is {}", limits::kNodes));
        else
            group.members.push_back(host);
    }
    add_ping(std::move(group));
}

void print_pings(const Settings& s, CanonicalText& text) {
    for (const PingNode& p : s.pings) {
        const std::string members = fmt::format("{}", fmt::join(p.members, " "));
        if (p.is_group)
            text.add("ping_group", fmt::format("{} {}", p.name, members), p.position);
        else
            text.add(p.v6 ? "ping6" : "ping", members, p.position);
    }
}

void HaCfParser::take_gate_ignore(const Statement& s) {
    for (const Word& word : s.words) {
        const std::optional<MacAddress> mac = MacAddress::parse(word.text);
        // The lowest bit of the first byte: a group of hosts, which answers nothing.
        if (!mac || (mac->bytes[0] & 1U) != 0 || *mac == MacAddress{}) {
            bad_value(
                s, word.at,
                fmt::format("'{}' is not a valid unicast MAC address (example: 52:54:00:12:34:56)",
                            printable(word.text)));
            continue;
        }
        out_.settings.gate_ignore.push_back(*mac);
    }
}

void print_gate_ignore(const Settings& s, CanonicalText& text) {
    for (const MacAddress& mac : s.gate_ignore)
        text.add("gate_ignore", mac.to_string());
}

void HaCfParser::take_bgp_neighbors(const Statement& s) {
    for (const Word& word : s.words) {
        const bool is_numeric = word.text.find_first_not_of("0123456789.") == std::string::npos;
        if (const auto address = IpAddress::parse(word.text))
            out_.settings.bgp_neighbors.push_back(address->to_string());
        else if (!is_numeric && !bad_interface(word.text))
            out_.settings.bgp_neighbors.emplace_back(word.text);
        else
            bad_value(s, word.at,
                      fmt::format("'{}' is neither an IP address nor the name of an interface",
                                  printable(word.text)));
    }
}

void print_bgp_neighbors(const Settings& s, CanonicalText& text) {
    for (const std::string& neighbor : s.bgp_neighbors)
        text.add("bgp_neighbors", neighbor);
}

// --- the witness ---

void HaCfParser::take_witness(const Statement& s) {
    WitnessHost witness{.host = to_lower(s.words[0].text), .position = s.words[0].at};
    const auto bad_host = bad_ping_host(s.words[0].text, PingFamily::kAny);
    if (bad_host) bad_value(s, s.words[0].at, bad_host->text);
    if (s.words.size() > 2)
        broken(s, s.words[2].at,
               fmt::format("unexpected word '{}'; the syntax is 'witness {}'",
                           printable(s.words[2].text), s.directive->syntax));
    if (bad_host || s.words.size() > 2) return;
    if (s.words.size() == 2) {
        const auto port = parse_number(s.words[1].text, 1, 65535);
        if (!port) return broken(s, s.words[1].at, "the port " + port.error().text);
        witness.port = static_cast<std::uint16_t>(*port);
    }
    out_.settings.witness = std::move(witness);
}

void print_witness(const Settings& s, CanonicalText& text) {
    if (s.witness)
        text.add("witness", fmt::format("{} {}", s.witness->host, s.witness->port),
                 s.witness->position);
}

// --- programs ---

// `USER PROGRAM [ARGUMENT...]`; commas belong to the program's words.
bool HaCfParser::check_command(const Statement& s) {
    Line rest = s.rest;
    const Word user = take_word(rest, kBlanks);
    if (rest.text.empty()) {
        broken(s, user.at,
               fmt::format("the '{}' line gives a user but no program to run; write '{} {}'",
                           s.directive->name, s.directive->name, s.directive->syntax));
        return false;
    }
    const Word program = take_word(rest, kBlanks);
    if (program.text.starts_with('/') && !program.text.ends_with('/')) return true;
    broken(s, program.at,
           fmt::format("Client child command [{}] is not full pathname. Write the program's "
                       "absolute path, which begins with '/'",
                       printable(program.text)));
    return false;
}

void HaCfParser::take_respawn(const Statement& s) {
    if (!check_command(s)) return;
    Line rest = s.rest;
    RespawnLine line;
    line.user = take_word(rest, kBlanks).text;
    line.command = rest.text;
    line.position = rest.at;
    const std::string_view program = base_name(take_word(rest, kBlanks).text);
    line.is_ipfail = program == "ipfail";
    line.is_heartbeat_client =
        std::ranges::find(kHeartbeatClients, program) != kHeartbeatClients.end();

    const auto first = std::ranges::find(out_.settings.respawn, true, &RespawnLine::is_ipfail);
    if (line.is_ipfail && first != out_.settings.respawn.end()) {
        diagnostics_.warning(
            line.position,
            fmt::format("ipfail is given twice, first at {}; it is started only once",
                        to_string(first->position)));
        return;
    }
    if (line.is_heartbeat_client && !is_dopd(line.command))
        diagnostics_.note(
            line.position,
            fmt::format("'{}' needs Heartbeat's client API, which ha-suite does not provide: the "
                        "line is accepted, but the program is not started",
                        program));
    if (s.directive->name == "failfast")
        diagnostics_.warning(
            line.position,
            fmt::format(
                "failfast: if '{}' dies, ha-suite restarts the program and does not reset the host",
                program));
    if (out_.settings.respawn.size() == kMostClients)
        return limit(s, line.position,
                     fmt::format("too many 'respawn' lines: the limit is {}", kMostClients));
    out_.settings.respawn.push_back(std::move(line));
}

void print_respawn(const Settings& s, CanonicalText& text) {
    for (const RespawnLine& r : s.respawn)
        text.add("respawn", fmt::format("{} {}", r.user, r.command), r.position);
}

// A first word that is no path is the user.
void HaCfParser::take_notify(const Statement& s) {
    Line rest = s.rest;
    NotifyLine line;
    if (!split_command(rest.text).program().starts_with('/')) {
        Line command = rest;
        line.user = take_word(command, kBlanks).text;
        if (!split_command(command.text).program().starts_with('/') && !check_command(s)) return;
        rest = command;
    }
    line.command = rest.text;
    line.position = rest.at;
    if (split_command(line.command).program().ends_with('/'))
        return broken(
            s, line.position,
            fmt::format("notify: [{}] is not a program", printable(shown_command(line.command))));
    explain_words(s, rest, true);
    if (out_.settings.notify.size() == kMostNotify)
        return limit(s, line.position,
                     fmt::format("too many 'notify' lines: the limit is {}", kMostNotify));
    out_.settings.notify.push_back(std::move(line));
}

std::string shown_notify_line(std::string_view line) {
    if (split_command(line).program().starts_with('/')) return shown_command(line);
    Line rest{line, {}};
    const std::string user = shown_url(take_word(rest, kBlanks).text);
    return rest.text.empty() ? user : user + " " + shown_command(rest.text);
}

// Doubtful words are no error: earlier releases accept such lines, and an error would keep the
// suite from starting after an upgrade.
void HaCfParser::explain_words(const Statement& s, const Line& text, bool is_command) {
    const CommandWords words = split_command(text.text);
    const std::string_view directive = s.directive->name;
    for (const std::string& path : words.files)
        if (!path.starts_with('/'))
            broken(s, text.at,
                   fmt::format("{}: the path in ${{file:PATH}} must begin with /", directive));
    if (words.has_open_quote)
        diagnostics_.warning(
            text.at,
            fmt::format(
                "{}: a quotation mark is never closed, so it is treated as an ordinary character{}",
                directive,
                text.has_comment
                    ? ". Note that '#' starts a comment even inside quotes. To use a value "
                      "that contains '#', store it in a file and write ${file:PATH}"
                    : "; if this is intended, write \\ before the quote"));
    if (!is_command) return;
    if (words.needs_shell())
        diagnostics_.note(
            text.at,
            fmt::format("{}: this command is run by /bin/sh, because it contains '{}'. If you do "
                        "not mean this as shell syntax, put the argument in single quotes",
                        directive, words.shell_sign));
    else if (words.doubtful_sign == '"')
        diagnostics_.warning(
            text.at, fmt::format("{}: an argument looks like JSON, so ha-suite does not remove its "
                                 "double quotes. If the program should receive them, put the whole "
                                 "argument in single quotes to avoid this warning",
                                 directive));
    else if (words.doubtful_sign != 0)
        diagnostics_.warning(
            text.at,
            fmt::format(
                "{}: '{}' inside a word is passed to the program literally. If this is intended, "
                "quote the word. If you meant a shell operator, put spaces around it",
                directive, words.doubtful_sign));
}

void print_notify(const Settings& s, CanonicalText& text) {
    for (const NotifyLine& n : s.notify)
        text.add("notify", n.user.empty() ? n.command : n.user + " " + n.command, n.position);
}

// --- users and the environment ---

void HaCfParser::take_apiauth(const Statement& s) {
    const std::vector<Word> words = split_words(s.rest, kBlanks);
    ApiClient client{.name = std::string(words[0].text), .groups = {}, .position = words[0].at};
    for (const Word& word : std::span(words).subspan(1)) {
        const bool user = word.text.starts_with("uid=");
        std::vector<std::string>& names = user ? client.users : client.groups;
        const std::size_t before = names.size();
        if (user || word.text.starts_with("gid=")) add_names(word.text.substr(4), names);
        if (names.size() > before) continue;
        return broken(s, word.at,
                      fmt::format("unexpected word '{}'; the syntax is 'apiauth {}'",
                                  printable(word.text), s.directive->syntax));
    }
    if (client.users.empty() && client.groups.empty())
        return broken(s, words[0].at,
                      "an 'apiauth' line must list users with uid=, or groups with gid=");
    std::vector<ApiClient>& all = out_.settings.apiauth;
    const auto first = std::ranges::find(all, client.name, &ApiClient::name);
    if (first != all.end()) {
        const std::string twice = fmt::format("apiauth for '{}' is given twice, first at {}",
                                              printable(client.name), to_string(first->position));
        if (first->users == client.users && first->groups == client.groups)
            return diagnostics_.warning(words[0].at, twice + ": one line is enough");
        return broken(s, words[0].at,
                      twice + ", with different users or groups: list them all on one line");
    }
    all.push_back(std::move(client));
}

void print_apiauth(const Settings& s, CanonicalText& text) {
    for (const ApiClient& c : s.apiauth) {
        std::string words = c.name;
        if (!c.users.empty()) words += fmt::format(" uid={}", fmt::join(c.users, ","));
        if (!c.groups.empty()) words += fmt::format(" gid={}", fmt::join(c.groups, ","));
        text.add("apiauth", std::move(words), c.position);
    }
}

// env NAME=VALUE: the value is the rest of the line.
void HaCfParser::take_env(const Statement& s) {
    const std::size_t equals = s.rest.text.find('=');
    const std::string name(s.rest.text.substr(0, equals));
    const bool is_name = equals != std::string_view::npos && !name.empty() &&
                         (name[0] < '0' || name[0] > '9') && std::ranges::all_of(name, [](char c) {
                             return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                                    (c >= 'A' && c <= 'Z');
                         });
    if (!is_name) return broken(s, s.words[0].at, "'env' must be followed by NAME=VALUE");
    const std::string value(s.rest.text.substr(equals + 1));
    if (name == "address_labels" && !parse_boolean(value))
        diagnostics_.warning(
            s.words[0].at,
            fmt::format("env: address_labels must be on or off, not '{}'; addresses get labels",
                        printable(value)));
    const bool is_new = out_.settings.env.insert_or_assign(name, value).second;
    if (!is_new)
        diagnostics_.warning(
            s.words[0].at,
            fmt::format("env: the variable {} is set twice; the last value is used", name));
}

void print_env(const Settings& s, CanonicalText& text) {
    for (const auto& [name, value] : s.env)
        text.add("env", fmt::format("{}={}", name, value));
}

}  // namespace hb::config
