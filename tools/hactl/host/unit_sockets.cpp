#include "tools/hactl/host/unit_sockets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

std::vector<std::string> socket_paths_of(const std::string& unit) {
    constexpr std::string_view kListens = "00010000", kStream = "0001";
    const std::set<std::string> files = open_files_of(unit);
    std::vector<std::string> paths;
    std::ifstream table("/proc/net/unix");
    for (std::string line; std::getline(table, line);) {
        std::string other, flags, type, inode, path;
        std::istringstream(line) >> other >> other >> other >> flags >> type >> other >> inode >>
            path;
        if (flags == kListens && type == kStream && files.contains("socket:[" + inode + "]"))
            paths.push_back(path);
    }
    std::ranges::sort(paths);
    return paths;
}

// The kernel hands out the high ports at random, for the unit's own questions.
std::set<std::uint16_t> udp_ports_of(const std::string& unit) {
    constexpr unsigned kFirstRandomPort = 32768;
    const std::set<std::string> files = open_files_of(unit);
    std::set<std::uint16_t> ports;
    for (const char* const path : {"/proc/net/udp", "/proc/net/udp6"}) {
        std::ifstream table(path);
        for (std::string line; std::getline(table, line);) {
            std::istringstream row(line);
            const std::vector<std::string> words(std::istream_iterator<std::string>(row), {});
            if (words.size() < 10 || !files.contains("socket:[" + words[9] + "]")) continue;
            const auto port =
                whole_number<std::uint16_t>(words[1].substr(words[1].find(':') + 1), 16);
            if (port && *port < kFirstRandomPort) ports.insert(*port);
        }
    }
    return ports;
}

// "0.0.0.0:80->80/tcp, :::80->80/tcp, 9000/tcp". A range of ports is left out.
void add_published_ports(std::string_view list, std::vector<TcpConnection>& to) {
    for (std::string_view one : split(list, ',')) {
        if (one.starts_with(' ')) one.remove_prefix(1);
        const auto server = config::parse_server(one.substr(0, one.find("->")));
        if (server && one.ends_with("/tcp")) to.push_back({server->address, server->port});
    }
}

// A container is the unit's if the unit runs compose in its directory, or has its name as a word.
void add_ports_of_containers(const std::string& unit, const std::string& command,
                             std::vector<TcpConnection>& to) {
    std::string said;
    // The question would start a Docker that is stopped.
    if (!unit_runs("docker.service") ||
        runtime::run_program(
            {"timeout", "10", "docker", "ps", "--format",
             R"({{.Names}}|{{.Label "com.docker.compose.project.working_dir"}}|{{.Ports}})"},
            &said) != 0)
        return;
    std::string home = unit_property(unit, "WorkingDirectory");
    if (home.ends_with('/')) home.pop_back();
    for (std::string_view line : split(said, '\n')) {
        const std::string_view name = take_until(line, '|');
        const std::string_view directory = take_until(line, '|');
        const auto has_word = [&](std::string_view word, char end) {
            return command.contains(fmt::format(" {}{}", word, end)) ||
                   command.contains(fmt::format("={}{}", word, end));
        };
        if (directory.empty()
                ? has_word(name, ' ')
                : directory == home || has_word(directory, '/') || has_word(directory, ' '))
            add_published_ports(line, to);
    }
}

}  // namespace

UnitSockets sockets_of(const std::string& unit) {
    const std::string command = unit_property(unit, "ExecStart");
    const std::string program = command.substr(0, command.find(" ; "));
    UnitSockets sockets{.listeners = listeners_of(unit),
                        .paths = socket_paths_of(unit),
                        .udp_ports = udp_ports_of(unit),
                        .is_container = program.contains("/docker") || program.contains("/podman")};
    if (!sockets.listeners.empty() || !command.contains("docker")) return sockets;
    add_ports_of_containers(unit, command, sockets.listeners);
    sockets.is_container = sockets.is_container || !sockets.listeners.empty();
    return sockets;
}

}  // namespace hb::hactl
