#include "tools/keepalived/routing_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "common/base/limits.hpp"

namespace hb::keepalived {

namespace {

// keepalived has the grammar of ip(8), and some words of its own.
std::vector<std::string> as_ip_words(std::vector<std::string> words) {
    for (const char* own : {"no_track", "add", "prepend", "append"})
        std::erase(words, own);
    std::ranges::replace(words, std::string("gw"), std::string("via"));
    const auto via = std::ranges::find(words, "via");
    if (words.end() - via >= 4 && via[2] == "or") {
        const std::vector<std::string> hops = {"nexthop", "via", via[1], "nexthop", "via", via[3]};
        words.erase(via, via + 4);
        // Each gateway is reached over the interface of its network.
        if (const auto device = std::ranges::find(words, "dev"); words.end() - device >= 2)
            words.erase(device, device + 2);
        words.append_range(hops);
    }
    const auto family = std::ranges::find(words, "inet6");
    if (family != words.end() && family != words.begin() && family[-1] != "via")
        std::rotate(words.begin(), family, family + 1);
    if (const auto all = std::ranges::find(words, "default6"); all != words.end()) *all = "::/0";
    return words;
}

}  // namespace

void RoutingWords::add(const Statement& instance, std::vector<Resource>& resources,
                       std::vector<Placed>& links) {
    for (const auto& [name, kind] : {std::pair("virtual_routes", config::RoutingKind::kRoute),
                                     std::pair("virtual_rules", config::RoutingKind::kRule)})
        for (const Statement* entry : ledger_.entries(block_of(instance.block), name)) {
            const std::string word = word_of(kind, *entry);
            if (word.empty()) continue;
            resources.push_back({word, word, {}, entry->at});
            const auto at = [&](const char* one) { return std::ranges::find(entry->words, one); };
            const auto end = entry->words.end();
            if (kind == config::RoutingKind::kRoute && at("no_track") == end &&
                at("nexthop") == end && end - at("dev") >= 2)
                links.push_back({at("dev")[1], entry->at});
        }
}

std::string RoutingWords::word_of(config::RoutingKind kind, const Statement& entry) {
    ledger_.take_words(entry);
    const bool is_rule = kind == config::RoutingKind::kRule;
    std::vector<std::string> words = as_ip_words(entry.words);
    if (is_rule && std::ranges::none_of(words, config::names_priority))
        words.insert(words.end(), {"priority", std::to_string(next_priority_--)});
    std::string text = fmt::format("{}", fmt::join(words, ","));
    if (text.contains(':')) text = "[" + text + "]";
    std::string word =
        fmt::format("{}::{}::optional=yes", is_rule ? "VirtualRule" : "VirtualRoute", text);

    const auto commands = config::routing_commands(kind, text);
    if (!commands || word.size() > limits::kGroupNameBytes) {
        ledger_.remarks().warning(
            entry.at, fmt::format("'{}' is left out: {}", fmt::join(entry.words, " "),
                                  commands ? "it is too long for a resource in haresources"
                                           : commands.error().text));
        return {};
    }
    for (const char* order : {"add", "append"})
        if (std::ranges::contains(entry.words, order))
            ledger_.remarks().warning(
                entry.at,
                fmt::format(
                    "the keyword '{}' is ignored. If the host already has a "
                    "route to the same destination, the group's route overrides "
                    "it. To keep using the host's route, give the group's route a higher metric",
                    order));
    ledger_.remarks().note(
        entry.at,
        "as with keepalived, a group starts even if a route or rule cannot be added. To make a "
        "route or rule mandatory, remove '::optional=yes' from its entry in haresources");
    return word;
}

}  // namespace hb::keepalived
