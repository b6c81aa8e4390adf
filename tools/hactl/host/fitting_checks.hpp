// Which `service` check suits a unit, and the line of ha.cf that says so. A check must cost the
// service little, and must be slow to condemn a program of which nothing is known. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/tcp_connection.hpp"
#include "common/config/check_target.hpp"
#include "common/config/services.hpp"

namespace hb::hactl {

struct FirstCheck {
    std::string at;  // ADDRESS:PORT, or the path of a Unix socket
    config::PortProbe probe = config::PortProbe::kConnect;
    bool operator==(const FirstCheck&) const = default;
};

// Where a running unit listens on one host.
struct UnitSockets {
    std::vector<TcpConnection> listeners = {};  // no client is filled in
    std::vector<std::string> paths = {};
    std::set<std::uint16_t> udp_ports = {};
    bool is_container = false;  // then its engine holds the ports, and accepts for it
};

// The best one comes first. None of them connects to a healthy server, and none names an address or
// a port that would be another one on the next host.
[[nodiscard]] std::vector<FirstCheck> possible_checks(const std::string& unit,
                                                      const UnitSockets& sockets,
                                                      const std::vector<IpAddress>& floating);

// Whether an empty connection is harmless there, provided that a web server has the port.
[[nodiscard]] bool may_take_empty_connections(const std::string& unit, const FirstCheck& check);

[[nodiscard]] std::string health_line(const std::string& group, const std::string& unit,
                                      const FirstCheck& check, bool on_owner);

// A line that would notice a hang where no `service` check can. The admin may have to complete it.
[[nodiscard]] std::string line_against_hang(const std::string& group,
                                            const config::Service& service);

// The admin has to replace this name. Only the application knows which one its clients use.
inline constexpr std::string_view kExampleSite = "www.example.org";

// A line that would notice a web server's errors, or the empty text if none of the service's
// `servers` is likely to speak HTTP.
[[nodiscard]] std::string line_against_errors(const std::string& group,
                                              const config::Service& service,
                                              std::vector<config::CheckedServer> servers);

}  // namespace hb::hactl
