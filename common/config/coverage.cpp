#include "common/config/coverage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/check_target.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/resolved.hpp"
#include "common/config/web_servers.hpp"

namespace hb::config {
namespace {

bool makes_request(const HealthCheck& check) {
    return check.asks_http() || check.kind == CheckKind::kDns;
}

Coverage coverage_by_port(const HealthCheck& check, const std::string& name) {
    const auto server = server_of(check);
    const std::string at = server ? server->endpoint() : checked_socket(check);
    switch (server ? check.probe : PortProbe::kQueue) {
        case PortProbe::kConnect:
            break;
        case PortProbe::kQueue:
            if (visits_idle_server(check))
                return {CheckedBy::kQueue,
                        {},
                        fmt::format("{} is checked for accepting its clients on {}, and by a "
                                    "connection once a minute.",
                                    name, at)};
            return {CheckedBy::kQueue,
                    {BlindSpot::kIdleHang},
                    fmt::format("{} is checked for listening on {}, and for accepting its clients. "
                                "A hang is noticed only when a client connects.",
                                name, at)};
        case PortProbe::kListen:
            return {CheckedBy::kListener,
                    {BlindSpot::kHang},
                    fmt::format("{} is checked only for listening on {}, so a hang will go "
                                "unnoticed.",
                                name, at)};
        case PortProbe::kDns:
            return {
                CheckedBy::kDns, {}, fmt::format("{} is checked by a DNS query to {}.", name, at)};
    }
    return {
        CheckedBy::kConnection, {}, fmt::format("{} is checked by a connection to {}.", name, at)};
}

Coverage coverage_by_status(const Group& group, const Service& service) {
    const Resource* const resource =
        service.resource ? &group.resources.at(*service.resource) : nullptr;
    if (resource != nullptr && is_replicated(*resource))
        return {CheckedBy::kDriver, {}, "The replicated database is checked by its driver."};
    // A script or an OCF agent may send a request of its own.
    const bool is_sure =
        resource == nullptr || service.name == service.unit || runs_containers(*resource);
    return {CheckedBy::kStatus,
            {BlindSpot::kHang},
            fmt::format("{} is checked only for running, so a hang {} go unnoticed.", service.name,
                        is_sure ? "will" : "may")};
}

}  // namespace

const char* keyword_of(CheckedBy how) {
    switch (how) {
        case CheckedBy::kNothing:
            return "nothing";
        case CheckedBy::kStatus:
            return "status";
        case CheckedBy::kListener:
            return "listener";
        case CheckedBy::kQueue:
            return "queue";
        case CheckedBy::kConnection:
            return "connection";
        case CheckedBy::kDns:
            return "dns";
        case CheckedBy::kRequest:
            return "request";
        case CheckedBy::kDriver:
            break;
    }
    return "driver";
}

const char* keyword_of(BlindSpot spot) {
    switch (spot) {
        case BlindSpot::kDeath:
            return "death";
        case BlindSpot::kHang:
            return "hang";
        case BlindSpot::kIdleHang:
            return "idle-hang";
        case BlindSpot::kRefusal:
            return "refusal";
        case BlindSpot::kBackends:
            break;
    }
    return "backends";
}

bool Coverage::misses(BlindSpot spot) const {
    return std::ranges::contains(blind_spots, spot);
}

Coverage coverage_of(const Settings& settings, const Group& group, const Service& service) {
    Coverage coverage = coverage_by_status(group, service);
    if (coverage.how == CheckedBy::kDriver) return coverage;
    const HealthCheck* request = nullptr;
    bool has_other_checks = false;
    for (const HealthCheck& check : settings.health) {
        if (!is_check_of(check, group)) continue;
        has_other_checks = has_other_checks || makes_request(check) || check.runs_program();
        if (request == nullptr && makes_request(check)) request = &check;
        if (check.kind != CheckKind::kService || checked_unit(check) != service.unit ||
            check.target == service.unit)
            continue;
        if (Coverage other = coverage_by_port(check, service.name); other.how > coverage.how)
            coverage = std::move(other);
    }
    // The files do not say which of several services a request reaches, or what a program tests.
    if (request != nullptr && services_of(settings, group).size() == 1)
        return {CheckedBy::kRequest,
                {},
                fmt::format("{} is checked by '{}'.", service.name, to_string(*request))};
    const bool has_backends = web_server_named(service.unit) != nullptr ||
                              std::ranges::any_of(service.ports, is_http_port);
    coverage.blind_spots.push_back(BlindSpot::kRefusal);
    if (has_backends) coverage.blind_spots.push_back(BlindSpot::kBackends);
    coverage.text += has_backends ? " Its answers and its backends are not checked."
                                  : " The content of its answers is not checked.";
    if (coverage.how == CheckedBy::kConnection &&
        known_program(service.unit).minds_empty_connections)
        coverage.text += " With the option probe=queue, it would not count each check as a client.";
    if (has_other_checks) coverage.text += " The group's other health checks may make up for that.";
    return coverage;
}

Coverage coverage_of_wrapper(const Service& service) {
    return {CheckedBy::kNothing,
            {BlindSpot::kDeath, BlindSpot::kHang, BlindSpot::kRefusal},
            service.name +
                " has no process of its own, so it counts as running even if its server has died."};
}

}  // namespace hb::config
