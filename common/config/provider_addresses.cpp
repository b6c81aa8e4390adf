#include "common/config/provider_addresses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/config/built_in.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

// These are in the package resource-agents.
constexpr auto kAgentsOfProviders = std::to_array<std::string_view>(
    {"aliyun-vpc-move-ip", "aws-vpc-move-ip", "aws-vpc-route53", "awseip", "awsvip",
     "gcp-vpc-move-ip", "gcp-vpc-move-route", "gcp-vpc-move-vip"});

const NamedResource* line_that_names(const Settings& settings, const Resource& resource) {
    const std::string agent = agent_of(resource).type;
    const auto found =
        std::ranges::find_if(settings.provider_addresses, [&](const NamedResource& named) {
            return named.resource == resource.word || named.resource == agent;
        });
    return found == settings.provider_addresses.end() ? nullptr : &*found;
}

bool is_handled_by_suite(const Resource& resource) {
    const ResourceAgent agent = agent_of(resource);
    return (agent.is_own() || find_built_in(agent.type) != nullptr) &&
           role_of(resource) != ResourceRole::kProviderAddress;
}

}  // namespace

bool is_provider_address(const Settings& settings, const Resource& resource) {
    return role_of(resource) == ResourceRole::kProviderAddress ||
           (line_that_names(settings, resource) != nullptr && !is_handled_by_suite(resource));
}

void check_provider_addresses(const Settings& settings, Diagnostics& diagnostics) {
    std::vector<std::string> known;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            const std::string agent = known.emplace_back(agent_of(resource).type);
            known.emplace_back(resource.word);
            const NamedResource* const line = line_that_names(settings, resource);
            if (line != nullptr && is_handled_by_suite(resource))
                diagnostics.error(
                    line->position,
                    fmt::format("provider_address: '{}' is built into ha-suite. Name the script or "
                                "OCF agent that calls the provider's API",
                                printable(line->resource)));
            if (line == nullptr && std::ranges::contains(kAgentsOfProviders, agent))
                diagnostics.warning(
                    resource.position,
                    fmt::format("an outage of the provider's API would stop this group. To prevent "
                                "that, add the line 'provider_address {}' to ha.cf",
                                agent));
        }
    for (const NamedResource& named : settings.provider_addresses)
        if (!std::ranges::contains(known, named.resource))
            diagnostics.error(
                named.position,
                fmt::format("provider_address: haresources has no resource '{}'{}",
                            printable(named.resource),
                            did_you_mean(named.resource, std::vector<std::string_view>(
                                                             known.begin(), known.end()))));
}

}  // namespace hb::config
