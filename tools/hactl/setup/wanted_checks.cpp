#include "tools/hactl/setup/wanted_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/checks/check_addresses.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/services.hpp"

namespace hb::hactl {

std::vector<std::string> heartbeat_problems(const Wanted& wanted, const HostFacts& host) {
    const std::vector<LocalInterface> ways = heartbeat_ways(host.interfaces);
    std::vector<std::string> problems;
    for (const std::string& name : wanted.heartbeats)
        if (std::ranges::find(ways, name, &LocalInterface::name) == ways.end())
            problems.push_back(
                fmt::format("cannot use {} for heartbeats. With --heartbeat, specify an interface "
                            "on {} that is up and can reach other hosts over IPv4. Currently, {}",
                            name, host.name, config::networks_of(host)));
    return problems;
}

std::vector<std::string> not_configured(const Wanted& wanted, const config::Settings& settings) {
    std::vector<std::string> missing;
    const auto address = config::parse_address_spec(wanted.address);
    const auto is_meant = [&](const config::AddressSpec& there) {
        return address && there.address == address->address &&
               (!address->prefix || !there.prefix || there.prefix == address->prefix);
    };
    if (!wanted.address.empty() &&
        std::ranges::none_of(config::group_addresses(settings), is_meant))
        missing.push_back("--address " + wanted.address);
    for (const std::string& word : wanted.resources)
        if (std::ranges::none_of(settings.groups, [&](const config::Group& group) {
                return std::ranges::count(group.resources, word, &config::Resource::word) > 0;
            }))
            missing.push_back(word);
    // A stored ha.cf may have a check of the kind `unit` in its place.
    config::Settings upgraded = settings;
    for (config::HealthCheck& check : upgraded.health)
        if (check.kind == config::CheckKind::kUnit) check.kind = config::CheckKind::kService;
    for (const std::string& unit : wanted.on_both)
        if (std::ranges::count(config::units_on_all_hosts(upgraded), unit) == 0)
            missing.push_back("--on-both " + unit);
    const auto is_replicated = [&](const config::DataSpec& spec) {
        return (wanted.replicated + "::").starts_with(spec.name + "::");
    };
    if (!wanted.replicated.empty() &&
        std::ranges::none_of(config::data_specs(settings), is_replicated))
        missing.push_back("--replicated " + wanted.replicated);
    if (!wanted.witness.empty() &&
        (!settings.witness ||
         settings.witness->host != wanted.witness.substr(0, wanted.witness.find(','))))
        missing.push_back("--witness " + wanted.witness);
    if (!wanted.label.empty() &&
        std::ranges::count(settings.groups, wanted.label, &config::Group::label) == 0)
        missing.push_back("--name " + wanted.label);
    for (const std::string& name : wanted.heartbeats)
        if (std::ranges::count(settings.media, name, &config::Medium::interface) == 0)
            missing.push_back("--heartbeat " + name);
    return missing;
}

}  // namespace hb::hactl
