#include "tools/hactl/change/node_edits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/lexer.hpp"
#include "common/config/parser.hpp"
#include "common/config/values.hpp"

namespace hb::hactl {
namespace {

using LineWords = std::vector<config::Word>;
// Changes one line, which has no line end. The words point into the original text.
using LineEdit = std::function<void(std::string& line, const LineWords& words)>;

std::string edited(std::string_view text, const LineEdit& edit) {
    std::string result;
    if (text.starts_with(config::kByteOrderMark)) {
        result = config::kByteOrderMark;
        text.remove_prefix(result.size());
    }
    for (bool is_continued = false; !text.empty();) {
        std::string_view original = take_until(text, '\n');
        const bool has_return = original.ends_with('\r');
        original.remove_suffix(has_return ? 1 : 0);
        const LineWords words = config::split_words(
            {original.substr(0, original.find('#')), {.column = 1}}, config::kBlanksAndCommas);
        std::string line(original);
        if (!words.empty() && !is_continued) edit(line, words);
        is_continued = !words.empty() && words.back().text.ends_with('\\');
        result += line + (has_return ? "\r\n" : "\n");
    }
    return result;
}

bool is_word(const config::Word& word, const std::string& lower) {
    return config::to_lower(word.text) == lower;
}

std::size_t offset_of(const config::Word& word) {
    return word.at.column - 1;
}

bool is_ucast_line(const LineWords& words) {
    return words.size() == 3 && (is_word(words[0], "ucast") || is_word(words[0], "ucast6"));
}

bool is_ucast_line_of(const std::string& line, const LineWords& words, const std::string& node) {
    return is_ucast_line(words) && line.ends_with("# " + node);
}

// The address that a host has in one of these networks, other than one of a group.
std::optional<IpAddress> address_in(const LocalInterface& network, const HostFacts& host,
                                    const config::Settings& settings, bool is_v4) {
    const std::vector<config::AddressSpec> moving = config::group_addresses(settings);
    for (const LocalInterface& interface : host.interfaces)
        for (const LocalAddress& own : interface.addresses) {
            const auto has_it = [&](const LocalAddress& net) {
                return in_network(own.address, net);
            };
            if (own.address.is_v4() == is_v4 && !config::is_link_local(own.address) &&
                std::ranges::any_of(network.addresses, has_it) &&
                !std::ranges::contains(moving, own.address, &config::AddressSpec::address))
                return own.address;
        }
    return std::nullopt;
}

// All nodes get the same file, so a link that names only the peer needs this host as well.
std::string ucast_lines(const config::Settings& settings, const HostFacts& here,
                        const HostFacts& joiner) {
    using enum config::MediumKind;
    std::map<std::pair<std::string, bool>, std::vector<std::string>> links;
    for (const config::Medium& medium : settings.media)
        if (medium.kind == kUcast || medium.kind == kUcast6)
            links[{medium.interface, medium.kind == kUcast}].push_back(medium.peer);
    std::string text;
    for (const auto& [link, peers] : links) {
        const auto& [name, is_v4] = link;
        const LocalInterface* const network = find_interface(here.interfaces, name);
        for (const HostFacts* host : {&here, &joiner}) {
            if (network == nullptr || (host == &here && peers.size() >= settings.nodes.size()))
                continue;
            const std::optional<IpAddress> address = address_in(*network, *host, settings, is_v4);
            if (address && !std::ranges::contains(peers, address->to_string()))
                text += ucast_line(name, *address, host->name);
        }
    }
    return text;
}

bool is_name_of(const config::Word& word, const std::string& node) {
    return is_word(word, node) ||
           (!IpAddress::parse(word.text) && config::to_lower(word.text).starts_with(node + "."));
}

// In the option nodes= of replicated data. An empty `name` takes the node out, if two are left.
std::string with_copy_on(std::string text, const std::string& node, const std::string& name) {
    constexpr std::string_view kOption = "::nodes=";
    for (std::size_t at = text.find(kOption); at != std::string::npos;
         at = text.find(kOption, at)) {
        const std::size_t word = text.find_last_of(" \t\n", at) + 1;
        at += kOption.size();
        if (!std::string_view(text).substr(word).starts_with("Replicated::")) continue;
        const std::string list = text.substr(at, text.find_first_of(": \t\r\n\\#", at) - at);
        std::vector<std::string_view> names = split(list, ',');
        for (std::string_view& one : names)
            if (config::to_lower(one) == node) one = name;
        std::erase(names, std::string_view());
        if (names.size() > 1)
            text.replace(at, list.size(), fmt::format("{}", fmt::join(names, ",")));
    }
    return text;
}

bool fences_all(const config::Settings& settings) {
    for (std::size_t by = 0; by < settings.nodes.size(); ++by)
        for (std::size_t node = 0; node < settings.nodes.size(); ++node)
            if (by != node && !settings.fencing.covers(node_id(by), node_id(node))) return false;
    return settings.nodes.size() > 1;
}

}  // namespace

MarkedLinks mark_links_of(const std::string& node, const std::string& text,
                          const std::vector<std::string>& nodes, const std::string& self,
                          const LinkOwners& owners) {
    const auto owner_of = [&](const std::string& line, const LineWords& words) -> std::string {
        if (const auto known = owners.find(std::string(words[2].text)); known != owners.end())
            return known->second;
        for (const std::string& name : nodes)
            if (is_ucast_line_of(line, words, name) || is_word(words[2], name)) return name;
        for (const std::string& name : nodes)
            if (is_name_of(words[2], name)) return name;
        return {};
    };
    const auto link_of = [](const LineWords& words) {
        return fmt::format("{} {}", config::to_lower(words[0].text), words[1].text);
    };
    std::map<std::string, std::multiset<std::string>> links;  // with the owner of each line
    edited(text, [&](std::string& line, const LineWords& words) {
        if (is_ucast_line(words)) links[link_of(words)].insert(owner_of(line, words));
    });
    MarkedLinks marked;
    marked.text = edited(text, [&](std::string& line, const LineWords& words) {
        if (!is_ucast_line(words) || is_ucast_line_of(line, words, node)) return;
        const std::multiset<std::string>& link = links.at(link_of(words));
        const std::string owner = owner_of(line, words);
        const bool may_be = owner.empty() && !link.contains(node);
        // A file need not have a line for the host that reads it.
        const bool is_left_over =
            link.count("") == 1 && std::ranges::all_of(nodes, [&](const std::string& name) {
                return name == node || name == self || link.contains(name);
            });
        if (owner == node || (may_be && is_left_over))
            line += "  # " + node;
        else if (may_be)
            marked.unknown.emplace_back(words[2].text);
    });
    return marked;
}

std::string ha_cf_linked(const std::string& text, const HostFacts& here, const HostFacts& joiner) {
    return text + ucast_lines(config::parse_ha_cf(text).settings, here, joiner);
}

std::string ha_cf_with_witness(const std::string& text) {
    const config::Settings settings = config::parse_ha_cf(text).settings;
    const std::size_t at = text.rfind(kWitnessAside);
    if (settings.nodes.size() != 2 || settings.witness || at == std::string::npos) return text;
    return std::string(text).erase(at, kWitnessAside.size());
}

std::string ha_cf_renamed(const std::string& text, const std::string& node,
                          const std::string& name) {
    return edited(text, [&](std::string& line, const LineWords& words) {
        if (is_ucast_line_of(line, words, node)) {
            line.replace(line.size() - node.size(), node.size(), name);
            if (is_name_of(words[2], node)) line.replace(offset_of(words[2]), node.size(), name);
        }
        const auto named =
            std::find_if(words.begin() + 1, words.end(),
                         [&](const config::Word& word) { return is_word(word, node); });
        if (is_word(words[0], "node") && named != words.end())
            line.replace(offset_of(*named), node.size(), name);
    });
}

std::string haresources_renamed(const std::string& text, const std::string& node,
                                const std::string& name) {
    return haresources_without(with_copy_on(text, node, name), node, name);
}

std::string ha_cf_with(const std::string& text, const config::Settings& settings,
                       const HostFacts& here, const HostFacts& joiner) {
    const std::string all = edited(text, [&](std::string& line, const LineWords& words) {
        if (is_word(words[0], "witness")) line.insert(0, kWitnessAside);
        if (is_word(words[0], "node") && is_word(words.back(), settings.nodes.back()))
            line.insert(offset_of(words.back()) + words.back().text.size(), " " + joiner.name);
    });
    return all + ucast_lines(settings, here, joiner);
}

std::string ha_cf_without(const std::string& text, const config::Settings& settings,
                          const std::string& node) {
    const bool keeps_quorum = settings.nodes.size() > 3;
    return edited(text, [&](std::string& line, const LineWords& words) {
        const auto named =
            std::find_if(words.begin() + 1, words.end(),
                         [&](const config::Word& word) { return is_word(word, node); });
        const bool is_node_line = is_word(words[0], "node");
        if (is_node_line && named != words.end() && words.size() > 2)
            line.erase(offset_of(*named) - 1, named->text.size() + 1);
        else if (is_word(words[0], "witness") && settings.nodes.size() == 2)
            line.insert(0, kWitnessAside);
        else if (((is_node_line || is_ucast_line(words)) && named != words.end()) ||
                 is_ucast_line_of(line, words, node) ||
                 (is_word(words[0], "quorum") && !keeps_quorum))
            line.insert(0, fmt::format("# Removed with {}: ", node));
    });
}

std::string ha_cf_readdressed(const std::string& text, const config::Settings& settings,
                              const HostFacts& here, const HostFacts& joiner, bool keeps_old) {
    bool has_changed = false;
    const std::string result = edited(text, [&](std::string& line, const LineWords& words) {
        if (!is_ucast_line_of(line, words, joiner.name)) return;
        const auto old = IpAddress::parse(words[2].text);
        const LocalInterface* const network =
            find_interface(here.interfaces, std::string(words[1].text));
        if (!old || network == nullptr || config::holder_of(*old, joiner) != nullptr) return;
        auto address = address_in(*network, joiner, settings, old->is_v4());
        // Behind a router, the two hosts share no network.
        if (const auto* theirs = find_interface(joiner.interfaces, network->name);
            !address && theirs != nullptr)
            address = address_in(*theirs, joiner, settings, old->is_v4());
        if (!address) return;
        const bool is_there =
            std::ranges::any_of(settings.media, [&](const config::Medium& medium) {
                return medium.interface == network->name &&
                       IpAddress::parse(medium.peer) == address;
            });
        std::string fresh = line;
        fresh.replace(offset_of(words[2]), words[2].text.size(), address->to_string());
        if (!is_there)
            line = keeps_old ? fmt::format("{}\n{}", line, fresh) : fresh;
        else if (!keeps_old)
            line.insert(0, "# Replaced: ");
        has_changed = true;
    });
    return has_changed ? result : text;
}

std::string ha_cf_without_links(const std::string& text,
                                const std::vector<std::string>& interfaces) {
    return edited(text, [&](std::string& line, const LineWords& words) {
        if (is_ucast_line(words) && std::ranges::contains(interfaces, words[1].text))
            line.insert(0, "#");
    });
}

std::string haresources_without(const std::string& text, const std::string& node,
                                const std::string& heir) {
    return edited(with_copy_on(text, node, ""), [&](std::string& line, const LineWords& words) {
        if (is_word(words[0], node)) line.replace(offset_of(words[0]), node.size(), heir);
    });
}

std::string no_such_node(const ClusterStatus& status, const std::string& name) {
    std::vector<std::string> names;
    for (const NodeSummary& node : status.nodes)
        names.push_back(node.name);
    return fmt::format("{} is not a node of this cluster. The nodes of the cluster are: {}", name,
                       fmt::join(names, ", "));
}

NodeEffects effects_of(const config::Settings& before, const config::Settings& after) {
    NodeEffects effects;
    const auto say = [&](std::string sentence, bool is_less_safe = false) {
        effects.sentences.push_back(std::move(sentence));
        effects.is_less_safe = effects.is_less_safe || is_less_safe;
    };
    const std::size_t nodes = after.nodes.size();
    if (nodes == 1) {
        say(fmt::format("Only {} is left, so there is no failover any more.", after.nodes[0]),
            true);
    } else if (after.has_quorum()) {
        say(fmt::format(
            "Groups will run only while at least {} of the {} nodes can reach each other.",
            nodes / 2 + 1, nodes));
    } else if (!after.witness && !fences_all(after)) {
        say("If all heartbeat links fail, a split brain can occur, because the cluster will have "
            "no quorum, witness or fencing. To protect a two-node cluster, run 'hactl "
            "witness add HOST'.",
            before.has_quorum() || before.witness);
    } else if (before.has_quorum() && !after.witness) {
        say("With only two nodes, the cluster can no longer use majority voting. Failover will "
            "rely on fencing alone.");
    }
    if (before.witness && !after.witness)
        say(fmt::format(
            "The witness {} will no longer be used, because it works only with two nodes.",
            before.witness->host));
    if (after.witness)
        say(fmt::format("The two nodes will use the witness {}.", after.witness->host));
    if (fences_all(before) && !fences_all(after) && nodes > 1)
        say("No fence device is configured for the new node. After the node has joined, add a "
            "stonith_host line for it to ha.cf.",
            true);
    return effects;
}

}  // namespace hb::hactl
