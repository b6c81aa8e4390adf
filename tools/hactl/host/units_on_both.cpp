#include "tools/hactl/host/units_on_both.hpp"

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "common/base/version.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/lexer.hpp"
#include "common/net/tcp_table.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

bool systemctl(const char* verb, const std::string& unit) {
    std::string said;
    return runtime::run_program({"systemctl", verb, "--", unit}, &said) == 0;
}

// A script writes it, because the package's upgrade has to correct it too.
Result<void> add_drop_in(const std::string& unit) {
    std::fflush(stdout);
    if (runtime::run_program({std::string(kLibexecDir) + "/write-drop-in", unit}) == 0) return {};
    return failure(unit + " has not got its drop-in");
}

// Returns null unless a service on all hosts is checked on the port of certbot's own server.
const config::Service* on_challenge_port(const std::vector<config::Service>& services) {
    static constexpr std::uint16_t kChallengePort = 80;
    const auto found = std::ranges::find_if(
        services, [](const config::Service& one) { return one.ports.contains(kChallengePort); });
    return found == services.end() ? nullptr : &*found;
}

}  // namespace

std::string unit_property(const std::string& unit, const std::string& name) {
    std::string said;
    if (!has_systemd() ||
        runtime::run_program({"systemctl", "show", "--value", "--property=" + name, "--", unit},
                             &said) != 0)
        return {};
    return said.substr(0, said.find('\n'));
}

bool is_held_at_shutdown(const std::string& unit) {
    return unit_property(unit, "Wants").contains("ha-suite-hold@");
}

bool unit_runs(const std::string& unit) {
    return has_systemd() && systemctl("is-active", unit);
}

std::set<std::string> open_files_of(const std::string& unit) {
    namespace fs = std::filesystem;
    std::set<std::string> files;
    const std::string cgroup = unit_property(unit, "ControlGroup");
    if (cgroup.empty()) return files;
    std::error_code gone;
    for (fs::directory_iterator process("/proc", gone), end; process != end;
         process.increment(gone)) {
        const std::string groups = text_of_file(process->path() / "cgroup").value_or("");
        if (!groups.contains(":" + cgroup + "\n") && !groups.contains(":" + cgroup + "/")) continue;
        for (fs::directory_iterator file(process->path() / "fd", gone); file != end;
             file.increment(gone))
            files.insert(fs::read_symlink(file->path(), gone));
    }
    return files;
}

std::vector<TcpConnection> listeners_of(const std::string& unit) {
    const std::set<std::string> files = open_files_of(unit);
    std::vector<TcpConnection> listeners;
    std::ignore =
        for_each_tcp_socket(1U << TCP_LISTEN, [&](const inet_diag_msg& socket, nlmsghdr&) {
            if (files.contains(fmt::format("socket:[{}]", socket.idiag_inode)))
                listeners.push_back(connection_of(socket));
        });
    return listeners;
}

std::set<std::uint16_t> ports_here(const config::Service& service) {
    std::set<std::uint16_t> ports = service.ports;
    for (const TcpConnection& listener : listeners_of(service.unit))
        ports.insert(listener.port);
    return ports;
}

Result<void> start_unit(const std::string& unit) {
    systemctl("reset-failed", unit);
    if (systemctl("start", unit)) return {};
    return failure(fmt::format("{0} does not start on this host: see 'journalctl -u {0}'", unit));
}

std::vector<std::string> missing_units(const std::vector<std::string>& units,
                                       const std::string& config_dir) {
    std::vector<std::string> problems;
    for (const std::string& unit : units) {
        const auto file = config::find_unit(unit, config::agent_directories(config_dir));
        if (file ? file->is_masked : unit_property(unit, "LoadState") != "loaded")
            problems.push_back(fmt::format(
                "{} has to run on both hosts, but {}", config::printable(unit),
                file ? "it is masked on this one" : "this one has no such unit. Install it first"));
    }
    return problems;
}

std::vector<std::string> keep_units_running(const std::vector<std::string>& units) {
    std::vector<std::string> stopped;
    if (!has_systemd()) return stopped;
    const auto warn = [](const Result<void>& done) {
        if (!done) fmt::print(stderr, "Warning: {}.\n", done.error().text);
        return done.has_value();
    };
    for (const std::string& unit : units) {
        warn(add_drop_in(unit));
        runtime::run_program({"systemctl", "daemon-reload"});
        // An instance that a generator has enabled starts at boot only if its wrapper does.
        const bool is_enabled = systemctl("is-enabled", unit) &&
                                unit_property(unit, "UnitFileState") != "enabled-runtime";
        if (!is_enabled && !systemctl("enable", unit)) warn(failure(unit + " cannot be enabled"));
        // For a unit that runs already, this starts its hold.
        if (warn(start_unit(unit)))
            fmt::print("{} runs on this host, and starts at boot.\n", unit);
        else
            stopped.push_back(unit);
    }
    return stopped;
}

std::string why_renewal_would_fail(const config::Settings& settings) {
    if (on_challenge_port(config::services_on_all_hosts(settings)) == nullptr) return {};
    std::error_code absent;
    for (const std::filesystem::path& path :
         std::filesystem::directory_iterator("/etc/letsencrypt/renewal", absent)) {
        const std::string text = path.extension() == ".conf" ? text_of_file(path).value_or("") : "";
        // With another port, certbot sits behind the web server.
        if (text.contains("\nauthenticator = standalone") && !text.contains("\nhttp01_port"))
            return fmt::format(
                "{} lets certbot renew in the mode standalone, for which the web server must stop. "
                "The address would then leave, and the renewal would fail. Get that certificate "
                "again with --webroot, --nginx or --apache",
                config::printable(path.native()));
    }
    return {};
}

void check_units_on_both(const config::Loaded& loaded, config::Diagnostics& to) {
    const config::Settings& settings = loaded.settings;
    const std::vector<config::Service> services = config::services_on_all_hosts(settings);
    if (std::string why = why_renewal_would_fail(settings); !why.empty())
        to.warning(on_challenge_port(services)->position, std::move(why));
    const auto peer = std::ranges::find_if(
        settings.nodes, [&](const std::string& name) { return name != loaded.own_node; });
    for (const config::Service& service : services) {
        const std::string& unit = service.unit;
        if (peer == settings.nodes.end() || unit_property(unit, "LoadState") != "loaded") continue;
        const bool is_disabled = unit_property(unit, "UnitFileState") == "disabled";
        if (!is_disabled && is_held_at_shutdown(unit)) continue;
        to.warning(
            service.position,
            fmt::format(
                "on this host, {0} {1}. To change that, run 'hactl init --on-both {0} --peer {2}'",
                unit,
                is_disabled ? "does not start at boot"
                            : "may stop before the address has left at a shutdown",
                *peer));
    }
}

Result<void> install_file(const std::string& path, const std::string& text, mode_t mode) {
    std::error_code error;
    const mode_t mask = ::umask(S_IWGRP | S_IWOTH);
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
    ::umask(mask);
    return runtime::replace_durably(path, text, mode);
}

}  // namespace hb::hactl
