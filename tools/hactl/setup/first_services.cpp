#include "tools/hactl/setup/first_services.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "common/base/version.hpp"
#include "common/config/check_target.hpp"
#include "common/config/host/bound_addresses.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/program.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "tools/hactl/frame/session.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/check_trial.hpp"
#include "tools/hactl/host/front_page.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/unit_sockets.hpp"
#include "tools/hactl/host/units_on_both.hpp"
#include "tools/hactl/host/wrapper_units.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kListensWithin = 3s;  // after systemd has called the unit started

std::string binding_file(const config::KnownProgram& server, const IpAddress& address) {
    return config::file_that_binds(server, fmt::format("/etc/{}", server.name), address);
}

// The test also knows the addresses behind host names.
bool test_misses_address(const config::KnownProgram& server, const IpAddress& address) {
    std::string said;
    return server.test_binds && runtime::run_program({"/bin/sh", "-c", server.test}, &said) != 0 &&
           said.contains(config::CheckedServer{address}.host() + ":");
}

std::optional<config::Resource> resource_of_word(const std::string& word) {
    config::Settings settings;
    config::Diagnostics reported_later;
    config::parse_haresources("node " + word, settings, reported_later);
    if (settings.groups.empty() || settings.groups.front().resources.empty()) return std::nullopt;
    return settings.groups.front().resources.front();
}

bool is_file_system_word(const std::string& word) {
    const std::optional<config::Resource> resource = resource_of_word(word);
    return resource && (config::role_of(*resource) == config::ResourceRole::kFileSystem ||
                        config::role_of(*resource) == config::ResourceRole::kDrbdScript);
}

// PHP's process manager listens on a local socket.
bool never_needs_address(const std::string& word) {
    return is_file_system_word(word) || word.ends_with("-fpm.service");
}

bool check_passes(const std::string& words) {
    const std::vector<config::HealthCheck> checks =
        config::parse_ha_cf("health all interval=2s " + words).settings.health;
    runtime::EventLoop loop;
    CheckTrial trial(loop, master::find_program(own_libexec_dir(), "hb-health"), "", checks);
    if (checks.empty() || !trial.is_there()) return false;
    return trial.make(checks.front()).problem.empty();
}

bool trial_passes(const std::string& unit, const FirstCheck& check) {
    return check_passes(
        fmt::format("probe={} service {} {}", config::probe_word(check.probe), unit, check.at));
}

std::optional<FirstCheck> check_that_passes(const std::string& unit, const IpAddress& address) {
    constexpr std::uint16_t kNamePort = 53;
    const UnitSockets sockets = sockets_of(unit);
    for (const FirstCheck& check : possible_checks(unit, sockets, {address})) {
        const auto server = config::parse_server(check.at);
        // A name server may have any port. Clients ask the usual one at the floating address, and
        // drop an answer that comes from another.
        if (const FirstCheck query{check.at, config::PortProbe::kDns};
            server && server->is_loopback() && sockets.udp_ports.contains(server->port) &&
            config::web_server_named(unit) == nullptr && trial_passes(unit, query)) {
            const FirstCheck floating{config::CheckedServer{address, kNamePort}.endpoint(),
                                      query.probe};
            return server->port == kNamePort && trial_passes(unit, floating) ? floating : query;
        }
        if (!trial_passes(unit, check)) continue;
        if (check.probe != config::PortProbe::kQueue || !server->is_loopback()) return check;
        // This connection is the one that the check would make when clients wait.
        const FirstCheck connecting{check.at};
        if (!trial_passes(unit, connecting)) continue;
        // A TLS port that expects the PROXY protocol logs each connection, and answers no request.
        const bool is_silent =
            may_take_empty_connections(unit, check) &&
            (server->port == 80 || check_passes(fmt::format("status=200-599 http http://{}{}",
                                                            check.at, uncached_front_page())));
        return is_silent ? connecting : check;
    }
    return std::nullopt;
}

// Returns nothing if no check of a port or socket has passed.
Result<std::optional<FirstCheck>> try_service(const std::string& unit, const IpAddress& address,
                                              bool may_start) {
    if (unit_runs(unit)) return check_that_passes(unit, address);
    if (!may_start || !has_systemd()) return std::nullopt;
    const Uninterrupted until_it_is_stopped;
    const Result<void> started = start_unit(unit);
    if (started)
        poll_until(kListensWithin,
                   [&] { return !possible_checks(unit, sockets_of(unit), {address}).empty(); });
    std::optional<FirstCheck> check = started ? check_that_passes(unit, address) : std::nullopt;
    std::string said;
    for (const char* verb : {"stop", "reset-failed"})
        runtime::run_program({"systemctl", verb, "--", unit}, &said);
    if (!started) return std::unexpected(started.error());
    return check;
}

// Returns the empty text unless systemd runs the resource as a service.
std::string service_unit_of(const std::string& word, const std::string& config_dir) {
    const std::optional<config::Resource> resource = resource_of_word(word);
    const std::string unit = resource ? unit_run_for(*resource, config_dir) : "";
    return unit.ends_with(".service") ? unit : "";
}

}  // namespace

std::size_t resources_before_address(const Wanted& wanted, const IpAddress& address) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < wanted.resources.size(); i++) {
        if (never_needs_address(wanted.resources[i])) continue;
        const config::KnownProgram* const server = config::web_server_named(wanted.resources[i]);
        if (server == nullptr || !binding_file(*server, address).empty() ||
            test_misses_address(*server, address))
            break;
        count = i + 1;
    }
    return count;
}

std::vector<std::string> binding_problems(const Wanted& wanted, const IpAddress& address) {
    std::vector<std::string> problems;
    for (const std::string& unit : wanted.on_both) {
        const config::KnownProgram* const server = config::web_server_named(unit);
        if (server == nullptr || config::allows_absent_address(address)) continue;
        const std::string file = binding_file(*server, address);
        if (server->test_binds ? test_misses_address(*server, address) : !file.empty())
            problems.push_back(config::why_it_cannot_start(*server, file, address));
    }
    return problems;
}

Result<void> try_services(Wanted& wanted, const IpAddress& address, bool may_start) {
    for (const std::string& unit : wanted.on_both) {
        const auto check = try_service(unit, address, may_start);
        if (!check) return std::unexpected(check.error());
        if (*check) wanted.ports[unit] = **check;
        const config::KnownProgram* const server = config::web_server_named(unit);
        if (server != nullptr && config::allows_absent_address(address) &&
            !binding_file(*server, address).empty())
            fmt::print("{} binds {}, so the other host needs the sysctl ip_nonlocal_bind too.\n",
                       unit, address.to_string());
    }
    // A service must not be started without what its group provides for it.
    may_start = may_start && wanted.replicated.empty();
    for (std::size_t i = 0; i < wanted.resources.size(); i++) {
        const std::string& word = wanted.resources[i];
        may_start = may_start && i < wanted.before_address && !is_file_system_word(word);
        const config::KnownProgram* const server = config::web_server_named(word);
        const std::string unit = server != nullptr ? fmt::format("{}.service", server->name)
                                                   : service_unit_of(word, kConfigDir);
        if (unit.empty()) continue;
        if (const auto check = try_service(unit, address, may_start).value_or(std::nullopt))
            wanted.ports[unit] = *check;
    }
    return {};
}

void replace_wrappers(Wanted& wanted, const config::Settings& existing,
                      const std::string& config_dir) {
    const auto is_configured = [&](const std::string& unit) {
        return std::ranges::contains(config::moving_services(existing), unit,
                                     &config::Service::unit) ||
               std::ranges::contains(existing.health, unit, config::checked_unit);
    };
    for (std::vector<std::string>* const words : {&wanted.on_both, &wanted.resources}) {
        std::vector<std::string> real;
        for (const std::string& word : *words) {
            const std::string unit = service_unit_of(word, config_dir);
            const std::vector<std::string> instances =
                is_configured(unit) ? std::vector<std::string>() : instances_behind(unit);
            if (instances.empty())
                real.push_back(word);
            else
                fmt::print("{} has no process of its own, so the cluster uses {} in its place.\n",
                           unit, fmt::join(instances, " and "));
            for (const std::string& instance : instances)
                if (!std::ranges::contains(*words, instance)) real.push_back(instance);
        }
        *words = std::move(real);
    }
}

}  // namespace hb::hactl
