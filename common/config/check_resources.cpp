#include "common/config/check_resources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "common/config/agents/ip_srcaddr.hpp"
#include "common/config/built_in.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

// ---- routes of IPsrcaddr

// Of what came through the parser without an error.
std::optional<SourceSpec> source_of(const Resource& resource) {
    if (role_of(resource) != ResourceRole::kSourceAddress) return std::nullopt;
    const ResourceAgent agent = agent_of(resource);
    if (agent.spelling != AgentSpelling::kBuiltIn) return std::nullopt;
    ParameterProblems problems = check_parameters(*find_built_in(agent.type), agent.parameters);
    if (!agent.mistake.empty() || !problems.empty()) return std::nullopt;
    return source_of_parameters(agent.parameters, problems);
}

// ---- what several groups want

// Several groups may have anything else, or what they share is looked at elsewhere.
bool is_for_one_group(const Resource& resource) {
    if (const auto mount = mount_of(resource))
        return mount->is_exclusive() || mount->device.empty();
    return runs_containers(resource) || !agent_of(resource).is_own();
}

// Each group that has it, with the first resource that is it.
using Uses = std::vector<std::pair<const Group*, const Resource*>>;

std::map<std::string, Uses> shared_things(const Settings& settings) {
    std::map<std::string, Uses> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            if (!is_for_one_group(resource)) continue;
            Uses& uses = all[identity_of(resource)];
            if (uses.empty() || uses.back().first != &group) uses.emplace_back(&group, &resource);
        }
    std::erase_if(all, [](const auto& each) { return each.second.size() < 2; });
    return all;
}

}  // namespace

void check_monitoring(const Settings& settings, Diagnostics& diagnostics) {
    std::vector<std::string_view> known;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            known.emplace_back(resource.word);
            known.emplace_back(resource.type);
        }
    const auto check = [&](const char* directive, const std::string& name, const Position& at) {
        if (!std::ranges::contains(known, name))
            diagnostics.error(at, fmt::format("{}: haresources has no resource '{}'{}", directive,
                                              printable(name), did_you_mean(name, known)));
    };
    for (const MonitorOverride& o : settings.monitoring.overrides)
        check("monitor", o.resource, o.position);
    for (const CallTimeOverride& o : settings.call_times)
        if (!o.resource.empty()) check("agent_timeout", o.resource, o.position);
}

void check_source_addresses(const Settings& settings, Diagnostics& diagnostics) {
    using Routes = std::tuple<std::string, IpAddress, unsigned, std::optional<std::uint32_t>>;
    std::map<Routes, Position> of_others;  // of the groups before this one
    for (const Group& group : settings.groups) {
        std::map<Routes, Position> of_this;
        for (auto at = group.resources.begin(); at != group.resources.end(); ++at) {
            const auto source = source_of(*at);
            if (!source) continue;
            const std::string word = printable(at->word);
            if (std::none_of(group.resources.begin(), at, [&](const Resource& other) {
                    return mentions_address(other, source->address);
                }))
                diagnostics.warning(at->position,
                                    fmt::format("the resource {} needs the address {}, but no "
                                                "earlier resource in the group adds that address",
                                                word, source->address.to_string()));
            const Routes routes = {source->table.empty() ? "main" : source->table,
                                   source->destination, source->destination_prefix, source->metric};
            const auto [first, is_new] = of_this.emplace(routes, at->position);
            if (!is_new)
                diagnostics.error(at->position,
                                  fmt::format("{} conflicts with the resource at {}, because both "
                                              "set the source address of the same routes",
                                              word, to_string(first->second)));
            else if (const auto other = of_others.find(routes); other != of_others.end())
                diagnostics.warning(
                    at->position,
                    fmt::format("{} changes the same routes as a resource in another group (see "
                                "{}), so the two groups cannot run on the same node",
                                word, to_string(other->second)));
        }
        of_others.merge(of_this);
    }
}

void check_shared_resources(const Settings& settings, Diagnostics& diagnostics) {
    for (const auto& [thing, uses] : shared_things(settings)) {
        const Resource& first = *uses[0].second;
        const Mount mount = mount_of(first).value_or(Mount{});
        const std::string what = fmt::format(
            "'{}' is listed in {} groups (first at {}), and these groups can run on different "
            "nodes",
            printable(mount.is_exclusive() ? mount.device : first.word), uses.size(),
            to_string(first.position));
        diagnostics.warning(
            uses[1].second->position,
            mount.is_exclusive()
                ? what +
                      ". If this is a shared disk, two nodes could mount it at once and destroy "
                      "the file system. Put everything that needs the disk on one line"
                : what +
                      ". When one group leaves a node, the resource is stopped on that node, even "
                      "if another group still needs it. Put everything that needs the resource on "
                      "one line");
    }
}

std::map<GroupName, std::string> shared_resources(const Settings& settings) {
    std::map<GroupName, std::string> result;
    for (const auto& [thing, uses] : shared_things(settings))
        for (const auto& [group, resource] : uses) {
            std::string& text = result[group->name];
            text += (text.empty() ? "" : ", ") + printable(resource->word);
        }
    return result;
}

}  // namespace hb::config
