// The web servers that the suite knows by name, and the floating addresses without which they have
// to start. Pure.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

struct WebServer {
    const char* name;    // of its unit, its init script, its process and its directory in /etc
    const char* test;    // of its files
    const char* ending;  // of the files that it reads
    bool test_binds;     // so the test fails on a host that lacks an address
};
inline constexpr auto kKnownWebServers = std::to_array<WebServer>({
    {"nginx", "nginx -t", "", true},
    {"haproxy", "haproxy -c -f /etc/haproxy/haproxy.cfg", ".cfg", false},
    {"apache2", "apache2ctl configtest", ".conf", false},
    {"httpd", "httpd -t", ".conf", false},
});

// By the name of its unit or init script; null for any other word.
[[nodiscard]] const WebServer* web_server_named(std::string_view word);

// Whether a `listen` or `bind` directive names that address, and needs the host to have it.
[[nodiscard]] bool binds_address(std::string_view text, const IpAddress& address);

// Those that the group gets only after it has started a web server.
[[nodiscard]] std::vector<std::string> addresses_after_web_server(const Group& group);

}  // namespace hb::config
