#include "common/config/check_resources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "common/config/address_spec.hpp"
#include "common/config/agents/containers.hpp"
#include "common/config/agents/ip_srcaddr.hpp"
#include "common/config/built_in.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"
#include "common/config/shared_disks.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

// ---- routes of IPsrcaddr

constexpr std::string_view kType = "IPsrcaddr";

// Of what came through the parser without an error.
std::optional<SourceSpec> source_of(const Resource& resource) {
    const BuiltInAgent* const agent = find_built_in(kType);
    if (resource.type != kType || agent == nullptr) return std::nullopt;
    const Arguments arguments = built_in_arguments(*agent, resource.args);
    ParameterProblems problems = check_parameters(*agent, arguments.given);
    if (arguments.refused || !problems.empty()) return std::nullopt;
    return source_of_parameters(arguments.given, problems);
}

bool provides(const Resource& resource, const IpAddress& address) {
    if (const auto own = address_of(resource)) return own->address == address;
    // An OCF agent, or a script: ip=10.0.0.5, 10.0.0.5/24.
    return std::ranges::any_of(resource.args, [&](std::string_view arg) {
        arg.remove_prefix(arg.find('=') + 1);
        return IpAddress::parse(arg.substr(0, arg.find('/'))) == address;
    });
}

// ---- what several groups want

constexpr std::string_view kUnit = ".service";

// What two groups would have in common, and whether it is a disk.
struct Thing {
    std::string name;
    bool is_disk = false;
    auto operator<=>(const Thing&) const = default;
};

// Nothing: several groups may have it, or what they share is looked at elsewhere.
std::optional<Thing> thing_of(const Resource& resource) {
    if (resource.type == "Filesystem") {
        const std::optional<std::string> disk = exclusive_disk_of(resource);
        return disk ? std::optional(Thing{*disk, true}) : std::nullopt;
    }
    const bool is_container = resource.type == kContainerType || resource.type == kComposeType;
    if (is_address_type(resource.type) || is_replicated(resource) ||
        (find_built_in(resource.type) != nullptr && !is_container))
        return std::nullopt;
    // A unit and its script of /etc/init.d are one service.
    std::string_view name = resource.word;
    if (name.ends_with(kUnit)) name.remove_suffix(kUnit.size());
    return Thing{std::string(name), false};
}

// Each group that has it, with the first resource that is it.
using Uses = std::vector<std::pair<const Group*, const Resource*>>;

std::map<Thing, Uses> shared_things(const Settings& settings) {
    std::map<Thing, Uses> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            const std::optional<Thing> thing = thing_of(resource);
            if (!thing) continue;
            Uses& uses = all[*thing];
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
        if (std::ranges::find(known, name) == known.end())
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
                    return provides(other, source->address);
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
        const std::string what = fmt::format(
            "'{}' is listed in {} groups (first at {}), and these groups can run on different "
            "nodes",
            printable(thing.name), uses.size(), to_string(uses[0].second->position));
        diagnostics.warning(
            uses[1].second->position,
            thing.is_disk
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
