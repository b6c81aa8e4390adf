#include "tools/hactl/host/web_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/data_spec.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/config/shared_disks.hpp"
#include "common/config/web_servers.hpp"

namespace hb::hactl {
namespace {

bool is_web_server(const config::Resource& resource) {
    return config::web_server_named(config::unit_of(resource)) != nullptr;
}

}  // namespace

bool could_run_on_both(const config::Group& group) {
    return std::ranges::any_of(group.resources, is_web_server) &&
           std::ranges::any_of(group.resources, config::is_address) &&
           std::ranges::all_of(group.resources, [&](const config::Resource& resource) {
               return config::is_address(resource) || is_web_server(resource);
           });
}

void advise_on_web_servers(const config::Settings& settings, config::Diagnostics& to) {
    for (const config::Group& group : settings.groups) {
        const std::vector<config::Service> services = config::services_of(settings, group);
        const auto server = std::ranges::find_if(services, [](const config::Service& one) {
            return one.moves() && config::web_server_named(one.unit) != nullptr;
        });
        if (server == services.end()) continue;
        if (could_run_on_both(group))
            to.note(
                server->position,
                fmt::format(
                    "{} could run on all nodes, so that open connections can finish after a move. "
                    "To change that, run this on the group's owner: hactl init --on-both {}",
                    server->name, server->unit));
    }
}

bool has_data_in_web_pair(const config::Settings& settings) {
    return settings.deadtime < kVirtualDeadtime && !config::units_on_all_hosts(settings).empty() &&
           (!config::data_specs(settings).empty() ||
            std::ranges::any_of(settings.groups, config::holds_storage));
}

void warn_of_short_deadtime(const config::Loaded& loaded, config::Diagnostics& to) {
    to.warning(
        loaded.places.directives.at("deadtime"),
        fmt::format("'deadtime {}' suits a service that runs on both hosts. This "
                    "cluster also has data, which would fail over whenever a snapshot pauses "
                    "this virtual machine. Write 'deadtime {}', 'warntime {}' and "
                    "'keepalive {}'",
                    to_string(loaded.settings.deadtime), to_string(kVirtualDeadtime),
                    to_string(kVirtualDeadtime / 2), to_string(kVirtualDeadtime / 5)));
}

}  // namespace hb::hactl
