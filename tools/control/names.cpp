#include "tools/control/names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <strings.h>

#include <string_view>
#include <vector>

#include "common/base/secret_values.hpp"
#include "common/config/suggest.hpp"
#include "common/model/group_name.hpp"

namespace hb::control {

namespace {

std::string unknown(const char* what, const std::string& text,
                    const std::vector<std::string_view>& known) {
    if (text.empty() && known.empty()) return fmt::format("there is no {}", what);
    if (text.empty())
        return fmt::format("you must specify a {}; choose from: {}", what, fmt::join(known, ", "));
    if (known.empty())
        return fmt::format("cannot find {1}, because no {0} is configured", what, text);
    const std::string hint = config::did_you_mean(text, known);
    return fmt::format("there is no {} named {}{} Choose from: {}", what, text,
                       hint.empty() ? std::string(".") : hint, fmt::join(known, ", "));
}

}  // namespace

std::expected<const GroupSummary*, std::string> find_group(const ClusterStatus& status,
                                                           const std::string& text) {
    using Test = bool (*)(const GroupSummary&, const std::string&);
    // The first that any group passes decides.
    constexpr Test kTests[] = {
        [](const GroupSummary& g, const std::string& t) { return g.label == t || g.name == t; },
        [](const GroupSummary& g, const std::string& t) { return address_in(g.name) == t; },
        [](const GroupSummary& g, const std::string& t) {
            return g.label.starts_with(t) || g.name.starts_with(t) ||
                   address_in(g.name).starts_with(t);
        },
    };
    std::vector<std::string_view> known;
    for (const GroupSummary& group : status.groups)
        known.emplace_back(group.shown());
    const std::string shown = log::without_secret_values(text);  // as the status has it
    for (const Test test : kTests) {
        std::vector<const GroupSummary*> meant;
        for (const GroupSummary& group : status.groups)
            if (!text.empty() && test(group, shown)) meant.push_back(&group);
        if (meant.size() == 1) return meant.front();
        if (meant.empty()) continue;
        std::vector<std::string_view> names;
        for (const GroupSummary* group : meant)
            names.emplace_back(group->shown());
        return std::unexpected(fmt::format("the group name '{}' is ambiguous: it could mean {}",
                                           text, fmt::join(names, " or ")));
    }
    return std::unexpected(unknown("group", text, known));
}

std::expected<NodeId, std::string> find_node(const ClusterStatus& status, const std::string& text) {
    std::vector<std::string_view> known;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const std::string& name = status.nodes[r].name;
        if (::strcasecmp(name.c_str(), text.c_str()) == 0) return node_id(r);
        known.emplace_back(name);
    }
    return std::unexpected(unknown("node", text, known));
}

std::expected<std::optional<NodeId>, std::string> find_node_if_named(const ClusterStatus& status,
                                                                     const std::string& name) {
    if (name.empty()) return std::nullopt;
    const auto node = find_node(status, name);
    if (!node) return std::unexpected(node.error());
    return *node;
}

}  // namespace hb::control
