#include "tools/hactl/node_edits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/check_addresses.hpp"
#include "common/config/lexer.hpp"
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
                std::ranges::count(moving, own.address, &config::AddressSpec::address) == 0)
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
            if (address && std::ranges::count(peers, address->to_string()) == 0)
                text += ucast_line(name, *address, host->name);
        }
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

std::string ha_cf_with(const std::string& text, const config::Settings& settings,
                       const HostFacts& here, const HostFacts& joiner) {
    const std::string all = edited(text, [&](std::string& line, const LineWords& words) {
        if (is_word(words[0], "witness"))
            line.insert(0, "# Disabled, because a witness works only with two nodes: ");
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
        else if (((is_node_line || is_ucast_line(words)) && named != words.end()) ||
                 is_ucast_line_of(line, words, node) || is_word(words[0], "witness") ||
                 (is_word(words[0], "quorum") && !keeps_quorum))
            line.insert(0, fmt::format("# Removed with {}: ", node));
    });
}

std::string ha_cf_readdressed(const std::string& text, const config::Settings& settings,
                              const HostFacts& here, const HostFacts& joiner) {
    bool has_changed = false;
    const std::string result = edited(text, [&](std::string& line, const LineWords& words) {
        if (!is_ucast_line_of(line, words, joiner.name)) return;
        const auto old = IpAddress::parse(words[2].text);
        const LocalInterface* const network =
            find_interface(here.interfaces, std::string(words[1].text));
        if (!old || network == nullptr || config::holder_of(*old, joiner) != nullptr) return;
        if (const auto address = address_in(*network, joiner, settings, old->is_v4())) {
            line.replace(offset_of(words[2]), words[2].text.size(), address->to_string());
            has_changed = true;
        }
    });
    return has_changed ? result : text;
}

std::string ha_cf_without_links(const std::string& text,
                                const std::vector<std::string>& interfaces) {
    return edited(text, [&](std::string& line, const LineWords& words) {
        if (is_ucast_line(words) && std::ranges::count(interfaces, words[1].text) > 0)
            line.insert(0, "#");
    });
}

std::string haresources_without(const std::string& text, const std::string& node,
                                const std::string& heir) {
    return edited(text, [&](std::string& line, const LineWords& words) {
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
    } else if (before.has_quorum()) {
        say("With only two nodes, the cluster can no longer use majority voting. Failover will "
            "rely on fencing alone.");
    }
    if (before.witness && !after.witness)
        say(fmt::format(
            "The witness {} will no longer be used, because it works only with two nodes.",
            before.witness->host));
    if (fences_all(before) && !fences_all(after) && nodes > 1)
        say("No fence device is configured for the new node. After the node has joined, add a "
            "stonith_host line for it to ha.cf.",
            true);
    return effects;
}

}  // namespace hb::hactl
