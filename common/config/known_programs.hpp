// All that the suite knows about particular programs, with one row for each. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "common/base/time.hpp"

namespace hb::config {

// After a reload, the old workers finish the open requests, and then close their connections. A
// signal can kill Apache, and a reload makes Caddy cut its WebSockets, so they have no such row.
struct GentleReload {
    enum class Signal : std::uint8_t { kHangUp, kUser2 };
    Signal signal;
    const char* stop_timeout;  // the directive after whose time the old workers cut their clients
    Duration bare_unit;        // of that time
    bool replaces_workers;     // after a crash, without reading its files
    bool has_server_states;    // which an admin sets at run time, and a reload forgets
};
inline constexpr GentleReload kNginxReload{GentleReload::Signal::kHangUp, "worker_shutdown_timeout",
                                           1s, true, false};
inline constexpr GentleReload kHaproxyReload{GentleReload::Signal::kUser2, "hard-stop-after", 1ms,
                                             false, true};

struct KnownProgram {
    // Of its unit, init script or OCF agent. A * at the end stands for any text.
    const char* name = "";
    std::array<std::uint16_t, 2> usual_ports = {};
    // Its clients lose nothing if some of them stay on the old host, unlike a broker's subscribers.
    bool suits_a_drain = false;
    // Other programs may be too busy to accept for many seconds, and yet be healthy.
    bool accepts_at_once = false;
    // Other programs may open their port long before they have finished their start, as Tomcat
    // does.
    bool listens_when_ready = false;
    // It counts a connection without a request as a bad one, or passes it on to a backend.
    bool minds_empty_connections = false;
    // It blocks a host after many connections that end before the login, so this command asks it.
    const char* ping = nullptr;
    bool logs_refused_queries = false;  // of DNS
    const char* own_file = nullptr;  // in its directory, which each installation makes for itself
    // What it writes and can make again, with blanks between them: patterns for the names of files,
    // and whole directories. A lone * says that the program keeps no data at all.
    const char* remakes = "";
    const char* works_in = nullptr;  // a directory that its workers enter only during a request

    // ---- for a web server whose process and whose directory in /etc have its name too
    const char* test = nullptr;  // of its files
    const char* ending = "";     // of the files that it reads
    bool test_binds = false;     // so the test fails on a host that lacks an address
    const GentleReload* reload = nullptr;
};

// The first row that fits counts. Those with a `test` come first.
// clang-format off
inline constexpr auto kKnownPrograms = std::to_array<KnownProgram>({
    {.name = "nginx", .usual_ports = {80, 443}, .suits_a_drain = true, .accepts_at_once = true,
     .remakes = "*", .test = "nginx -t", .test_binds = true, .reload = &kNginxReload},
    {.name = "haproxy", .usual_ports = {80, 443}, .suits_a_drain = true, .accepts_at_once = true,
     .minds_empty_connections = true, .remakes = "*",
     .test = "haproxy -c -f /etc/haproxy/haproxy.cfg", .ending = ".cfg", .reload = &kHaproxyReload},
    {.name = "apache2", .usual_ports = {80, 443}, .suits_a_drain = true, .accepts_at_once = true,
     .remakes = "/var/lib/apache2 /var/lib/php", .test = "apache2ctl configtest",
     .ending = ".conf"},
    {.name = "httpd", .usual_ports = {80, 443}, .suits_a_drain = true, .accepts_at_once = true,
     .remakes = "/var/lib/php", .test = "httpd -t", .ending = ".conf"},

    {.name = "angie", .suits_a_drain = true},
    {.name = "apache", .usual_ports = {80, 443}},
    {.name = "bind9", .usual_ports = {53}, .logs_refused_queries = true, .own_file = "rndc.key",
     .remakes = "managed-keys.bind* *.mkeys* named.stats named_dump.db"},
    {.name = "caddy", .usual_ports = {80, 443}, .suits_a_drain = true},
    {.name = "chrony*", .remakes = "*"},
    {.name = "conmon", .remakes = "*"},
    {.name = "dnsmasq*", .usual_ports = {53}, .accepts_at_once = true},
    {.name = "dovecot", .usual_ports = {143}},
    {.name = "envoy", .suits_a_drain = true},
    {.name = "exim*", .usual_ports = {25}, .listens_when_ready = true},
    {.name = "h2o", .suits_a_drain = true},
    {.name = "haproxy*", .minds_empty_connections = true, .remakes = "*"},
    {.name = "hitch", .suits_a_drain = true},
    {.name = "knot", .usual_ports = {53}},
    {.name = "lighttpd", .usual_ports = {80, 443}, .suits_a_drain = true},
    {.name = "mariadb*", .usual_ports = {3306}, .ping = "/usr/bin/mariadb-admin ping"},
    {.name = "mosquitto*", .listens_when_ready = true},
    {.name = "mysql*", .usual_ports = {3306}, .ping = "/usr/bin/mysqladmin ping"},
    {.name = "named*", .usual_ports = {53}, .logs_refused_queries = true, .own_file = "rndc.key",
     .remakes = "managed-keys.bind* *.mkeys* named.stats named_dump.db"},
    {.name = "nfs-kernel-server", .usual_ports = {2049}},
    {.name = "nfs-server", .usual_ports = {2049}},
    {.name = "nfsserver", .usual_ports = {2049}},
    {.name = "node*", .remakes = "node_modules"},
    {.name = "nsd", .usual_ports = {53}},
    {.name = "ntp*", .remakes = "*"},
    {.name = "openresty", .suits_a_drain = true},
    {.name = "pdns", .usual_ports = {53}},
    {.name = "pgsql", .usual_ports = {5432}},
    {.name = "php*", .listens_when_ready = true, .remakes = "/var/lib/php", .works_in = "/var/www"},
    {.name = "podman", .remakes = "*"},
    {.name = "postfix*", .usual_ports = {25}, .listens_when_ready = true,
     .remakes = "/var/lib/postfix"},
    {.name = "postgresql*", .usual_ports = {5432}, .listens_when_ready = true},
    {.name = "pound", .suits_a_drain = true},
    {.name = "python*", .remakes = "__pycache__"},
    {.name = "redis", .usual_ports = {6379}},
    {.name = "redis-server", .usual_ports = {6379}},
    {.name = "ruby*", .remakes = "bootsnap"},
    {.name = "samba", .usual_ports = {445}},
    {.name = "sendmail", .usual_ports = {25}},
    {.name = "slapd", .usual_ports = {389}},
    {.name = "smbd", .usual_ports = {445}},
    {.name = "Squid", .usual_ports = {3128}},
    {.name = "squid", .usual_ports = {3128}, .suits_a_drain = true, .remakes = "*"},
    {.name = "traefik", .suits_a_drain = true},
    {.name = "trafficserver", .suits_a_drain = true},
    {.name = "unbound", .usual_ports = {53}, .remakes = "*"},
    {.name = "varnish", .usual_ports = {80, 443}, .suits_a_drain = true, .remakes = "*"},
});
// clang-format on

inline constexpr std::span<const KnownProgram> kKnownWebServers{
    kKnownPrograms.begin(), std::ranges::find(kKnownPrograms, nullptr, &KnownProgram::test)};

// Takes "nginx", "nginx.service" or "nginx@site.service". An unknown program gets an empty row.
[[nodiscard]] inline const KnownProgram& known_program(std::string_view word) {
    static constexpr KnownProgram kUnknown;
    word = word.substr(0, word.find_first_of("@."));
    for (const KnownProgram& program : kKnownPrograms) {
        const std::string_view name = program.name;
        if (name.ends_with('*') ? word.starts_with(name.substr(0, name.size() - 1)) : word == name)
            return program;
    }
    return kUnknown;
}

}  // namespace hb::config
