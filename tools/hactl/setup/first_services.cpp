#include "tools/hactl/setup/first_services.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/config/check_target.hpp"
#include "common/config/host/bound_addresses.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/program.hpp"
#include "daemons/shared/program_files.hpp"
#include "tools/hactl/frame/session.hpp"
#include "tools/hactl/frame/terminal.hpp"
#include "tools/hactl/host/check_trial.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kListensWithin = 3s;  // after systemd has called the unit started

std::string binding_file(const config::WebServer& server, const IpAddress& address) {
    return config::file_that_binds(server, fmt::format("/etc/{}", server.name), address);
}

// The test also knows the addresses behind host names.
bool test_misses_address(const config::WebServer& server, const IpAddress& address) {
    std::string said;
    return server.test_binds && runtime::run_program({"/bin/sh", "-c", server.test}, &said) != 0 &&
           said.contains(config::CheckedServer{address}.host() + ":");
}

bool is_file_system_word(const std::string& word) {
    config::Settings settings;
    config::Diagnostics reported_later;
    config::parse_haresources("node " + word, settings, reported_later);
    return std::ranges::any_of(settings.groups, [](const config::Group& group) {
        return std::ranges::count(group.resources, config::ResourceRole::kFileSystem,
                                  config::role_of) > 0;
    });
}

// PHP's process manager listens on a local socket.
bool never_needs_address(const std::string& word) {
    return is_file_system_word(word) || word.ends_with("-fpm.service");
}

bool is_web_port(const config::CheckedServer& server) {
    return server.port == 80 || server.port == 443;
}

// Only these are the same on both hosts. The usual ports come first.
std::vector<config::CheckedServer> loopback_listeners(const std::string& unit) {
    const IpAddress v4 = IpAddress::parse("127.0.0.1").value();
    const IpAddress v6 = IpAddress::parse("::1").value();
    std::vector<config::CheckedServer> servers;
    for (const TcpConnection& own : listeners_of(unit)) {
        const bool is_any = own.address.bytes == IpAddress{}.bytes;
        // An IPv6 socket may take IPv4 too.
        if (is_any || own.address == v4) servers.push_back({v4, own.port});
        if (is_any ? !own.address.is_v4() : own.address == v6) servers.push_back({v6, own.port});
    }
    std::ranges::sort(servers, {}, [](const config::CheckedServer& server) {
        return std::tuple(!is_web_port(server), server.port, !server.address.is_v4());
    });
    return servers;
}

bool check_passes(const std::string& words) {
    const std::vector<config::HealthCheck> checks =
        config::parse_ha_cf("health all interval=2s " + words).settings.health;
    runtime::EventLoop loop;
    CheckTrial trial(loop, master::find_program(own_libexec_dir(), "hb-health"), "", checks);
    if (checks.empty() || !trial.is_there()) return false;
    const health::CheckResult result = trial.make(checks.front());
    return result.problem.empty() && !result.lacks_port;
}

// Only web servers take an empty connection in silence. A database would count it as an error,
// also behind a proxy.
std::string port_that_passes(const std::string& unit) {
    for (const config::CheckedServer& server : loopback_listeners(unit)) {
        const std::string at = server.endpoint();
        const bool is_web = is_web_port(server) ||
                            (config::web_server_named(unit) != nullptr &&
                             check_passes(fmt::format("status=200-599 http http://{}/", at)));
        if (is_web && check_passes(fmt::format("service {} {}", unit, at))) return at;
    }
    return {};
}

// Returns the empty text if no check of a port has passed.
Result<std::string> try_service(const std::string& unit, bool may_start) {
    if (unit_runs(unit)) return port_that_passes(unit);
    if (!may_start || !has_systemd()) return std::string();
    const Uninterrupted until_it_is_stopped;
    const Result<void> started = start_unit(unit);
    if (started) poll_until(kListensWithin, [&] { return !loopback_listeners(unit).empty(); });
    std::string port = started ? port_that_passes(unit) : "";
    std::string said;
    for (const char* verb : {"stop", "reset-failed"})
        runtime::run_program({"systemctl", verb, "--", unit}, &said);
    if (!started) return std::unexpected(started.error());
    return port;
}

}  // namespace

std::size_t resources_before_address(const Wanted& wanted, const IpAddress& address) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < wanted.resources.size(); i++) {
        if (never_needs_address(wanted.resources[i])) continue;
        const config::WebServer* const server = config::web_server_named(wanted.resources[i]);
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
        const config::WebServer* const server = config::web_server_named(unit);
        if (server == nullptr || config::allows_absent_address(address)) continue;
        const std::string file = binding_file(*server, address);
        if (server->test_binds ? test_misses_address(*server, address) : !file.empty())
            problems.push_back(config::why_it_cannot_start(*server, file, address));
    }
    return problems;
}

Result<void> try_services(Wanted& wanted, const IpAddress& address, bool may_start) {
    for (const std::string& unit : wanted.on_both) {
        const Result<std::string> port = try_service(unit, may_start);
        if (!port) return std::unexpected(port.error());
        if (!port->empty()) wanted.ports[unit] = *port;
        const config::WebServer* const server = config::web_server_named(unit);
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
        const config::WebServer* const server = config::web_server_named(word);
        if (server == nullptr) continue;
        const std::string unit = fmt::format("{}.service", server->name);
        if (const std::string port = try_service(unit, may_start).value_or(""); !port.empty())
            wanted.ports[unit] = port;
        else
            fmt::print(
                "ha.cf gets no health check, because {} does not answer on this host's loopback "
                "address now. 'hactl check' will suggest one.\n",
                word);
    }
    return {};
}

}  // namespace hb::hactl
