#include "tools/hactl/setup/wanted_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/checks/check_addresses.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/lexer.hpp"
#include "common/config/local_data_line.hpp"
#include "common/config/services.hpp"
#include "tools/hactl/host/data_advice.hpp"

namespace hb::hactl {

std::vector<std::string> heartbeat_problems(const Wanted& wanted, const HostFacts& host) {
    const std::vector<LocalInterface> ways = heartbeat_ways(host.interfaces);
    std::vector<std::string> problems;
    for (const std::string& name : wanted.heartbeats)
        if (!std::ranges::contains(ways, name, &LocalInterface::name))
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
                return std::ranges::contains(group.resources, word, &config::Resource::word);
            }))
            missing.push_back(word);
    // A stored ha.cf may have a check of the kind `unit` in its place.
    config::Settings upgraded = settings;
    for (config::HealthCheck& check : upgraded.health)
        if (check.kind == config::CheckKind::kUnit) check.kind = config::CheckKind::kService;
    for (const std::string& unit : wanted.on_both)
        if (!std::ranges::contains(config::units_on_all_hosts(upgraded), unit))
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
        !std::ranges::contains(settings.groups, wanted.label, &config::Group::label))
        missing.push_back("--name " + wanted.label);
    for (const std::string& name : wanted.heartbeats)
        if (!std::ranges::contains(settings.media, name, &config::Medium::interface))
            missing.push_back("--heartbeat " + name);
    return missing;
}

std::vector<std::string> word_problems(const Wanted& wanted) {
    std::vector<std::string> all;
    for (const std::string& word : wanted.resources)
        if (word.find_first_of("#\n") != std::string::npos)
            all.push_back(
                fmt::format("the resource '{}' must not contain '#' or a line break, because "
                            "the rest of its line in haresources would be ignored",
                            config::printable(word)));
    for (const std::string& word : {wanted.replicated, wanted.witness})
        if (word.find_first_of("#\n\t ") != std::string::npos)
            all.push_back(
                fmt::format("the value '{}' is not valid: --replicated and --witness do not "
                            "accept spaces or '#'",
                            config::printable(word)));
    if (const auto address = config::parse_address_spec(wanted.address); !address) {
        all.push_back(
            fmt::format("the value of --address is not valid: {}. Write the address in the "
                        "form 10.0.0.5/24",
                        address.error().text));
    }
    return all;
}

std::vector<std::string> moving_and_on_both(const Wanted& wanted,
                                            const config::Settings& settings) {
    std::vector<std::string> all;
    for (const std::string& unit : wanted.on_both)
        if (std::ranges::contains(config::moving_services(settings), unit, &config::Service::unit))
            all.push_back(
                fmt::format("{} cannot both run on both hosts and move with the address", unit));
    return all;
}

Result<std::string> local_data_lines(const std::vector<std::string>& places) {
    std::string lines = places.empty() ? "" : kLocalDataComment;
    for (const std::string& place : places) {
        if (!config::can_be_local_data(place))
            return failure(fmt::format("--local-data '{}' must be a path or volume:NAME",
                                       config::printable(place)));
        lines += fmt::format("local_data {}\n", config::local_data_word(place));
    }
    return lines;
}

}  // namespace hb::hactl
