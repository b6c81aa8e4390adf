// VirtualRoute, VirtualRule: a route or a routing rule that moves with its group.
#include "common/config/agents/routing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/ip_address.hpp"
#include "common/base/text.hpp"
#include "common/config/agents/descriptions.hpp"
#include "common/config/lexer.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

using IpWords = std::vector<std::string>;

// Marks our entries, so that a stop leaves an equal entry of the host alone. No routing daemon of
// rt_protos has this number.
constexpr const char* kOwnProtocol = "94";

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::contains(words, word);
}

bool names_protocol(std::string_view word) {
    return is_any_of(word, {"proto", "protocol"});
}

// Of "192.0.2.1" or "192.0.2.0/24".
std::optional<IpAddress> prefix_address(std::string_view word) {
    const std::size_t slash = word.find('/');
    const auto address = IpAddress::parse(word.substr(0, slash));
    if (!address || slash == std::string_view::npos) return address;
    const auto bits = whole_number<unsigned>(word.substr(slash + 1));
    return bits && *bits <= (address->is_v4() ? 32U : 128U) ? address : std::nullopt;
}

std::unexpected<Error> no_prefix(const std::string& keyword, const std::string& value) {
    return failure(fmt::format("'{}' must be followed by an address or a network, not by '{}'",
                               keyword, printable(value)));
}

// As the first word says, else as the first address is.
const char* take_family(IpWords& words) {
    if (is_any_of(words.front(), {"inet", "inet6"})) {
        const bool is_v4 = words.front() == "inet";
        words.erase(words.begin());
        return is_v4 ? "-4" : "-6";
    }
    for (const std::string& word : words)
        if (const auto address = prefix_address(word)) return address->is_v4() ? "-4" : "-6";
    return "-4";
}

Result<IpWords> route_selector(const IpWords& words) {
    IpWords selector;
    bool has_destination = false;
    for (auto word = words.begin(); word != words.end() && *word != "nexthop"; ++word) {
        const bool wants_address = is_any_of(*word, {"via", "src", "from"});
        if (wants_address || names_protocol(*word) ||
            is_any_of(*word, {"dev", "table", "vrf", "metric", "preference", "tos"})) {
            const std::string& keyword = selector.emplace_back(*word);
            if (++word == words.end()) return failure(fmt::format("'{}' has no value", keyword));
            if (wants_address && !prefix_address(*word) && !word->starts_with("inet"))
                return no_prefix(keyword, *word);
            selector.push_back(*word);
            if (wants_address && word->starts_with("inet") && word + 1 != words.end())
                selector.push_back(*++word);
        } else if (!has_destination && (*word == "default" || prefix_address(*word))) {
            has_destination = true;
            selector.insert(selector.end(), {"exact", *word});
        }
    }
    if (has_destination) return selector;
    return failure(
        "the route has no destination; write a route such as '192.0.2.0/24,via,10.0.0.1' or "
        "'default,dev,eth0'");
}

Result<IpWords> rule_selector(const IpWords& words) {
    IpWords selector;
    for (auto word = words.begin(); word != words.end(); ++word) {
        const bool wants_address = is_any_of(*word, {"from", "to"});
        if (!wants_address && !names_priority(*word) && !names_protocol(*word) &&
            !is_any_of(*word, {"fwmark", "iif", "oif", "table", "lookup"}))
            continue;
        const std::string& keyword = *word;
        if (++word == words.end()) return failure(fmt::format("'{}' has no value", keyword));
        if (wants_address && is_any_of(*word, {"all", "default"})) continue;
        if (wants_address && !prefix_address(*word)) return no_prefix(keyword, *word);
        selector.insert(selector.end(), {keyword, *word});
    }
    // Without one, the order of the rules would be the order in which groups came to this node.
    if (std::ranges::any_of(words, names_priority)) return selector;
    return failure(
        "the rule has no priority; add a priority, as in "
        "'from,192.0.2.0/24,table,7,priority,1000'");
}

template <RoutingKind Kind>
void check_routing(const Parameters& given, ParameterProblems& problems) {
    const char* const name = Kind == RoutingKind::kRoute ? "route" : "rule";
    const std::string& text = value_of(given, name);
    if (const auto commands = routing_commands(Kind, text); !commands)
        problems.push_back({name, fmt::format("the {} '{}' is not valid: {}", name, printable(text),
                                              commands.error().text)});
}

constexpr AgentParameter kOptionalEntry = {
    .name = "optional",
    .brief = "whether the group may run without this route or rule",
    .text =
        "With yes, the group starts even if the route or rule cannot be added. The failure is only "
        "logged.",
    .kind = ParameterKind::kBoolean,
    .standard = "false"};

constexpr AgentParameter kVirtualRouteParameters[] = {
    {.name = "route",
     .brief = "the arguments of 'ip route add', separated by commas",
     .text = "The route to add, for example 192.0.2.0/24,via,10.0.0.1,dev,eth0. If the route "
             "contains an IPv6 address, put the whole route in square brackets.",
     .required = true},
    kOptionalEntry};

constexpr AgentParameter kVirtualRuleParameters[] = {
    {.name = "rule",
     .brief = "the arguments of 'ip rule add', separated by commas",
     .text = "The rule to add, for example from,192.0.2.0/24,table,7,priority,1000. If the rule "
             "contains an IPv6 address, put the whole rule in square brackets.",
     .required = true},
    kOptionalEntry};

}  // namespace

bool names_priority(std::string_view word) {
    return is_any_of(word, {"priority", "prio", "preference", "pref", "order"});
}

std::string misspelt_keyword(std::string_view text) {
    static const std::vector<std::string_view> kWithValue = split(
        "via dev src from to table lookup vrf metric priority preference order protocol scope tos "
        "dsfield dscp weight mtu advmss rtt rttvar reordering window cwnd initcwnd initrwnd "
        "ssthresh realms rto_min hoplimit features quickack congctl expires nhid as fwmark iif oif "
        "uidrange ipproto sport dport goto type tun_id flowlabel suppress_prefixlength "
        "suppress_ifgroup fastopen_no_cookie",
        ' ');
    static const std::vector<std::string_view> kWithoutValue = split(
        "default all any inet inet6 onlink pervasive nexthop unicast local broadcast multicast "
        "anycast throw unreachable prohibit blackhole nat not nop l3mdev",
        ' ');
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    bool is_value = false;
    for (const std::string_view word : split(text, ',')) {
        if (word == "encap") break;  // each kind of tunnel has a grammar of its own
        if (word == "lock" || std::exchange(is_value, false)) continue;
        // ip(8) accepts many abbreviations.
        const auto begins = [word](std::string_view keyword) { return keyword.starts_with(word); };
        is_value = std::ranges::any_of(kWithValue, begins);
        if (is_value || std::ranges::any_of(kWithoutValue, begins)) continue;
        for (const auto* keywords : {&kWithValue, &kWithoutValue})
            if (const std::string hint = did_you_mean(word, *keywords); !hint.empty())
                return fmt::format("'{}' is not a keyword of a route or rule{}", printable(word),
                                   hint);
    }
    return {};
}

Result<RoutingCommands> routing_commands(RoutingKind kind, std::string_view text) {
    if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
    const std::vector<std::string_view> parts = split(text, ',');
    IpWords words(parts.begin(), parts.end());
    if (std::ranges::any_of(words, &std::string::empty))
        return failure("the comma-separated list has an empty item");
    const char* const family = take_family(words);
    if (std::ranges::none_of(words, names_protocol))
        words.insert(words.begin(), {"protocol", kOwnProtocol});
    const bool is_route = kind == RoutingKind::kRoute;
    const auto selector = is_route ? route_selector(words) : rule_selector(words);
    if (!selector) return std::unexpected(selector.error());
    const auto command = [&](const char* verb, IpWords rest) {
        rest.insert(rest.begin(), {family, is_route ? "route" : "rule", verb});
        return rest;
    };
    // The host's own route to the same destination stays behind ours, and counts again afterwards.
    return RoutingCommands{.add = command(is_route ? "prepend" : "add", words),
                           .list = command("list", *selector),
                           .remove = command("delete", words)};
}

const BuiltInAgent kVirtualRouteAgent = {
    .type = "VirtualRoute",
    .brief = "Adds a route",
    .text =
        "Adds a route when the group starts on this node, and deletes the route when the group "
        "stops.",
    .parameters = kVirtualRouteParameters,
    .positional = 1,
    .gives_way = true,
    .times = kOfAddresses,
    .check = check_routing<RoutingKind::kRoute>,
};

const BuiltInAgent kVirtualRuleAgent = {
    .type = "VirtualRule",
    .brief = "Adds a routing rule",
    .text =
        "Adds a routing rule when the group starts on this node, and deletes the rule when the "
        "group stops.",
    .parameters = kVirtualRuleParameters,
    .positional = 1,
    .gives_way = true,
    .times = kOfAddresses,
    .check = check_routing<RoutingKind::kRule>,
};

}  // namespace hb::config
