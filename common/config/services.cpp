#include "common/config/services.hpp"

#include <algorithm>
#include <iterator>

#include "common/config/check_target.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/resolved.hpp"

namespace hb::config {
namespace {

bool is_moving_service(const Resource& resource) {
    return runs_processes(resource) || (is_replicated(resource) && !resource.is_drbd);
}

bool is_started_by_a_group(const Settings& settings, const std::string& unit) {
    return std::ranges::any_of(settings.groups, [&](const Group& group) {
        return std::ranges::contains(group.resources, unit, unit_of);
    });
}

// Adds the check's port to its service, which it first adds to the list if that runs on all hosts.
void note_service_check(const Settings& settings, const HealthCheck& check,
                        std::vector<Service>& services) {
    const std::string unit = checked_unit(check);
    auto service = std::ranges::find(services, unit, &Service::unit);
    if (service == services.end()) {
        if (check.on_owner || is_started_by_a_group(settings, unit)) return;
        service =
            services.insert(service, {.name = unit, .unit = unit, .position = check.position});
    }
    if (const auto server = server_of(check)) service->ports.insert(server->port);
}

}  // namespace

std::vector<Service> services_of(const Settings& settings, const Group& group) {
    std::vector<Service> services;
    for (std::size_t i = 0; i < group.resources.size(); i++) {
        const Resource& resource = group.resources[i];
        if (is_moving_service(resource))
            services.push_back({.name = agent_of(resource).type,
                                .unit = unit_of(resource),
                                .resource = i,
                                .position = resource.position});
    }
    for (const HealthCheck& check : settings.health)
        if (check.kind == CheckKind::kService && is_check_of(check, group))
            note_service_check(settings, check, services);
    return services;
}

std::vector<Service> moving_services(const Settings& settings) {
    std::vector<Service> services;
    for (const Group& group : settings.groups)
        std::ranges::copy_if(services_of(settings, group), std::back_inserter(services),
                             &Service::moves);
    return services;
}

// A check of all groups names its unit also while there is no group.
std::vector<Service> services_on_all_hosts(const Settings& settings) {
    std::vector<Service> services;
    for (const HealthCheck& check : settings.health)
        if (check.kind == CheckKind::kService) note_service_check(settings, check, services);
    return services;
}

std::vector<std::string> units_on_all_hosts(const Settings& settings) {
    std::vector<std::string> units;
    for (const Service& service : services_on_all_hosts(settings))
        units.push_back(service.unit);
    return units;
}

bool belongs_on_all_nodes(const Resource& resource, const Settings& settings) {
    return std::ranges::contains(units_on_all_hosts(settings), unit_of(resource));
}

}  // namespace hb::config
