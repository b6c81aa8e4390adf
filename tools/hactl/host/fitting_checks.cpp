#include "tools/hactl/host/fitting_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <tuple>

#include "common/config/web_servers.hpp"

namespace hb::hactl {
namespace {

using config::known_program;
using config::PortProbe;

bool blocks_hosts(std::string_view unit) {
    return known_program(unit).ping != nullptr;
}

PortProbe probe_for(const std::string& unit, const UnitSockets& sockets, std::uint16_t port) {
    constexpr std::uint16_t kNamePort = 53, kMysqlPort = 3306;
    const bool is_proxy = config::web_server_named(unit) != nullptr;
    if (sockets.is_container || blocks_hosts(unit) || (port == kMysqlPort && !is_proxy))
        return PortProbe::kListen;
    return port == kNamePort && !is_proxy ? PortProbe::kDns : PortProbe::kQueue;
}

// The addresses by which every host can reach its own copy of this listener.
std::vector<IpAddress> shared_addresses(const IpAddress& bound,
                                        const std::vector<IpAddress>& floating) {
    const IpAddress v4 = IpAddress::parse("127.0.0.1").value();
    const IpAddress v6 = IpAddress::parse("::1").value();
    // An IPv6 socket may take IPv4 too.
    if (bound.bytes == IpAddress{}.bytes)
        return bound.is_v4() ? std::vector{v4} : std::vector{v4, v6};
    if (bound == v4 || bound == v6 || std::ranges::contains(floating, bound)) return {bound};
    return {};
}

bool accepts_at_once(const std::string& unit, const FirstCheck& check) {
    return known_program(unit).accepts_at_once || check.probe == PortProbe::kListen ||
           (check.probe == PortProbe::kConnect && !check.at.starts_with('/'));
}

// A service on both hosts gets 1.5 s or 3 s for a restart, and 8 s or 32 s if it is only slow. A
// restart by the owner ends all connections, so it waits for at least 10 s.
std::string pace_of(const std::string& unit, const FirstCheck& check, bool on_owner) {
    const bool is_prompt = accepts_at_once(unit, check);
    if (on_owner && is_prompt) return "on=owner interval=2s fall=5";
    if (on_owner)
        return fmt::format("on=owner interval=2s timeout=8s fall=4{}",
                           known_program(unit).listens_when_ready ? "" : " delay=10min");
    if (check.probe == PortProbe::kDns) return "interval=1s timeout=2s fall=4";
    return is_prompt ? "interval=500ms timeout=2s fall=4" : "interval=1s timeout=8s fall=4";
}

}  // namespace

std::vector<FirstCheck> possible_checks(const std::string& unit, const UnitSockets& sockets,
                                        const std::vector<IpAddress>& floating) {
    constexpr std::uint16_t kFirstRandomPort = 32768;
    std::vector<config::CheckedServer> servers;
    for (const TcpConnection& own : sockets.listeners)
        for (const IpAddress& address : shared_addresses(own.address, floating))
            if (own.port < kFirstRandomPort) servers.push_back({address, own.port});
    // A port that only this host can reach is more likely to be for statistics or for control.
    const auto is_public = [&](std::uint16_t port) {
        return std::ranges::any_of(sockets.listeners, [&](const TcpConnection& own) {
            return own.port == port && !config::CheckedServer{own.address}.is_loopback();
        });
    };
    std::ranges::sort(servers, {}, [&](const config::CheckedServer& server) {
        return std::tuple(!is_public(server.port), !config::is_http_port(server.port), server.port,
                          !server.is_loopback(), !server.address.is_v4());
    });
    std::vector<FirstCheck> checks;
    for (const config::CheckedServer& server : servers)
        if (FirstCheck one{server.endpoint(), probe_for(unit, sockets, server.port)};
            std::ranges::count(checks, one) == 0)
            checks.push_back(std::move(one));
    // Beside a port, a socket is usually for control. Other names may contain a process's number.
    if (sockets.listeners.empty() && !sockets.is_container && !blocks_hosts(unit))
        for (const std::string& path : sockets.paths)
            if (config::is_socket_path(path) &&
                (path.ends_with(".sock") || path.ends_with(".socket")))
                checks.push_back({path});
    return checks;
}

bool may_take_empty_connections(const std::string& unit, const FirstCheck& check) {
    const auto server = config::parse_server(check.at);
    return server && server->is_loopback() && check.probe == PortProbe::kQueue &&
           !known_program(unit).minds_empty_connections &&
           (config::is_http_port(server->port) || config::web_server_named(unit) != nullptr);
}

std::string health_line(const std::string& group, const std::string& unit, const FirstCheck& check,
                        bool on_owner) {
    return fmt::format("health {} {}{} service {} {}", group, pace_of(unit, check, on_owner),
                       check.probe == PortProbe::kConnect
                           ? ""
                           : fmt::format(" probe={}", config::probe_word(check.probe)),
                       unit, check.at);
}

std::string line_against_hang(const std::string& group, const config::Service& service) {
    const std::string test =
        blocks_hosts(service.unit)
            ? fmt::format("user=mysql script {}", known_program(service.unit).ping)
            : "script /PATH/OF/YOUR/TEST";
    return fmt::format("health {} {}interval=10s {}", group,
                       service.moves() ? "on=owner delay=10min " : "", test);
}

std::string line_against_errors(const std::string& group, const config::Service& service,
                                std::vector<config::CheckedServer> servers) {
    constexpr std::uint16_t kPlainPort = 80, kTlsPort = 443;
    // A proxy may carry any protocol on another port.
    if (const config::KnownProgram* const known = config::web_server_named(service.unit);
        known == nullptr || known->minds_empty_connections)
        std::erase_if(servers, [](const auto& one) { return !config::is_http_port(one.port); });
    else if (servers.empty())
        servers.push_back({IpAddress::parse("127.0.0.1").value(), kPlainPort});
    if (servers.empty()) return {};
    // Beside 443, port 80 usually only redirects, which works without the application.
    const config::CheckedServer server = std::ranges::min(servers, {}, [](const auto& one) {
        return std::tuple(one.port != kTlsPort, one.port != kPlainPort, !one.is_loopback());
    });
    // A standby would ask the owner at a floating address. No move cures an expired certificate.
    return fmt::format("health {} {}interval=10s timeout=5s host={} status=200-499 {}://{}/", group,
                       service.moves() || !server.is_loopback() ? "on=owner delay=10min " : "",
                       kExampleSite,
                       server.port == kTlsPort ? "verify=no https https" : "http http",
                       config::is_http_port(server.port) ? server.host() : server.endpoint());
}

}  // namespace hb::hactl
