// The server or the unit that a health check asks. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/ip_address.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

struct CheckedServer {
    IpAddress address;
    std::uint16_t port = 0;
    bool names_port = false;  // false: the port is that of the kind
    std::string rest = {};    // the path of a URL, with its secrets; the name of a DNS question

    [[nodiscard]] std::string host() const;      // "127.0.0.1", "[::1]"
    [[nodiscard]] std::string endpoint() const;  // "127.0.0.1:80", "[::1]:80"
    [[nodiscard]] bool is_loopback() const;
};

// "ADDRESS:PORT", or "ADDRESS" if there is a default port.
[[nodiscard]] std::optional<CheckedServer> parse_server(std::string_view text,
                                                        std::uint16_t default_port = 0);
// None: the check is of another kind, or its target is wrong.
[[nodiscard]] std::optional<CheckedServer> server_of(const HealthCheck& check);
// Of a `unit` or `service` check; otherwise empty.
[[nodiscard]] std::string checked_unit(const HealthCheck& check);
// The path of a `service` check that names a Unix socket; otherwise empty.
[[nodiscard]] std::string checked_socket(const HealthCheck& check);
// Whether a `service` check can name that socket.
[[nodiscard]] bool is_socket_path(std::string_view path);
// As the option probe= has it.
[[nodiscard]] std::string_view probe_word(PortProbe probe);
[[nodiscard]] std::optional<PortProbe> probe_named(std::string_view word);
// Whether the line has probe=, or names a Unix socket.
[[nodiscard]] bool needs_probes(const HealthCheck& check);
// Whether a check with probe=queue connects now and then although no client waits.
[[nodiscard]] bool visits_idle_server(const HealthCheck& check);
// 80 or 443.
[[nodiscard]] bool is_http_port(std::uint16_t port);
// Whether the check names that group, or all groups.
[[nodiscard]] bool is_check_of(const HealthCheck& check, const Group& group);
// The target of the same check at another server.
[[nodiscard]] std::string target_at(const HealthCheck& check, const CheckedServer& server);

}  // namespace hb::config
