#include "common/config/check_target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/text.hpp"
#include "common/config/command_words.hpp"
#include "common/config/known_programs.hpp"
#include "common/config/values.hpp"

namespace hb::config {

namespace {

constexpr std::uint16_t kDnsPort = 53, kHttpPort = 80, kHttpsPort = 443;
constexpr std::array<std::string_view, 4> kProbeWords = {"connect", "queue", "listen", "dns"};

// No other name is known without DNS.
std::optional<IpAddress> address_or_localhost(std::string_view host) {
    return IpAddress::parse(host == "localhost" ? "127.0.0.1" : host);
}

std::optional<IpAddress> address_in_brackets(std::string_view host) {
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return address_or_localhost(host);
}

std::string_view scheme_of(const HealthCheck& check) {
    return check.kind == CheckKind::kHttps ? "https://" : "http://";
}

std::optional<CheckedServer> web_server_of(const HealthCheck& check) {
    const std::string url = unquoted(check.target, check.secrets);
    if (!url.starts_with(scheme_of(check))) return std::nullopt;
    std::string_view rest = std::string_view(url).substr(scheme_of(check).size());
    auto server = parse_server(take_until(rest, '/'),
                               check.kind == CheckKind::kHttps ? kHttpsPort : kHttpPort);
    if (server) server->rest = fmt::format("/{}", rest);
    return server;
}

std::optional<CheckedServer> name_server_of(const HealthCheck& check) {
    std::string_view name = check.target;
    const std::string_view written = take_until(name, ' ');
    // "fd00::1:53" is an address, not one with a port.
    const auto plain = address_or_localhost(written);
    auto server = plain ? CheckedServer{*plain, kDnsPort} : parse_server(written);
    if (server) server->rest = name;
    return server;
}

}  // namespace

std::string CheckedServer::host() const {
    return address.is_v4() ? address.to_string() : fmt::format("[{}]", address.to_string());
}

std::string CheckedServer::endpoint() const {
    return fmt::format("{}:{}", host(), port);
}

bool CheckedServer::is_loopback() const {
    const std::string text = address.to_string();
    return text.starts_with("127.") || text == "::1";
}

std::optional<CheckedServer> parse_server(std::string_view text, std::uint16_t default_port) {
    if (const std::size_t colon = text.rfind(':'); colon != std::string_view::npos) {
        const auto address = address_in_brackets(text.substr(0, colon));
        const auto port = parse_number(text.substr(colon + 1), 1, UINT16_MAX);
        if (address && port)
            return CheckedServer{*address, static_cast<std::uint16_t>(*port), true};
    }
    const auto address = address_in_brackets(text);
    if (!address || default_port == 0) return std::nullopt;
    return CheckedServer{*address, default_port};
}

std::optional<CheckedServer> server_of(const HealthCheck& check) {
    if (check.asks_http()) return web_server_of(check);
    if (check.kind == CheckKind::kDns) return name_server_of(check);
    if (const std::size_t blank = check.target.find(' ');
        check.kind == CheckKind::kService && blank != std::string::npos)
        return parse_server(std::string_view(check.target).substr(blank + 1));
    return check.kind == CheckKind::kTcp ? parse_server(check.target) : std::nullopt;
}

std::string checked_unit(const HealthCheck& check) {
    if (check.kind == CheckKind::kService) return check.target.substr(0, check.target.find(' '));
    return check.kind == CheckKind::kUnit ? check.target : "";
}

std::string checked_socket(const HealthCheck& check) {
    const std::size_t blank = check.target.find(' ');
    if (check.kind != CheckKind::kService || blank == std::string::npos) return {};
    const std::string path = check.target.substr(blank + 1);
    return is_socket_path(path) ? path : "";
}

bool is_socket_path(std::string_view path) {
    constexpr std::size_t kMostPathBytes = 107;
    return path.starts_with('/') && path.size() <= kMostPathBytes &&
           std::ranges::all_of(path, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      std::string_view("/._-@+").contains(c);
           });
}

std::string_view probe_word(PortProbe probe) {
    return kProbeWords.at(static_cast<std::size_t>(probe));
}

std::optional<PortProbe> probe_named(std::string_view word) {
    const auto found = std::ranges::find(kProbeWords, word);
    if (found == kProbeWords.end()) return std::nullopt;
    return static_cast<PortProbe>(found - kProbeWords.begin());
}

bool needs_probes(const HealthCheck& check) {
    return check.probe != PortProbe::kConnect || !checked_socket(check).empty();
}

// A proxy may pass the connection on to a backend, and MariaDB blocks a host after a few of those.
// An unknown program may be such a proxy.
bool visits_idle_server(const HealthCheck& check) {
    const auto server = server_of(check);
    const KnownProgram& program = known_program(checked_unit(check));
    return server && server->is_loopback() && check.probe == PortProbe::kQueue && !check.on_owner &&
           *program.name != '\0' && !program.suits_a_drain && !program.minds_empty_connections &&
           program.ping == nullptr;
}

bool is_http_port(std::uint16_t port) {
    return port == kHttpPort || port == kHttpsPort;
}

bool is_check_of(const HealthCheck& check, const Group& group) {
    return check.groups.empty() || std::ranges::any_of(check.groups, [&](const std::string& name) {
               return name == group.name || name == group.label;
           });
}

std::string target_at(const HealthCheck& check, const CheckedServer& server) {
    if (check.asks_http())
        return fmt::format("{}{}{}", scheme_of(check),
                           server.names_port ? server.endpoint() : server.host(), server.rest);
    if (check.kind == CheckKind::kService) return checked_unit(check) + " " + server.endpoint();
    if (check.kind != CheckKind::kDns) return server.endpoint();
    return fmt::format("{} {}", server.names_port ? server.endpoint() : server.address.to_string(),
                       server.rest);
}

}  // namespace hb::config
