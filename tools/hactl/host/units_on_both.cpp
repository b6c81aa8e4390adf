#include "tools/hactl/host/units_on_both.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "common/config/check_target.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/lexer.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "tools/hactl/host/this_host.hpp"

namespace hb::hactl {
namespace {

constexpr const char* kHoldDropIn =
    "# Written by hactl. At a shutdown, this unit and the other ordinary services, which may\n"
    "# be its backends, run until the floating address and its connections have left.\n"
    "[Unit]\n"
    "Wants=ha-suite-hold@%n.service ha-suite-hold@multi-user.target.service\n";
constexpr const char* kRestartDropIn =
    "\n# After a crash, the service is back before the address would move.\n"
    "[Service]\n"
    "Restart=on-failure\n"
    "RestartSec=10ms\n";

bool systemctl(const char* verb, const std::string& unit) {
    std::string said;
    return runtime::run_program({"systemctl", verb, "--", unit}, &said) == 0;
}

bool is_held_at_shutdown(const std::string& unit) {
    return unit_property(unit, "Wants").contains("ha-suite-hold@");
}

Result<void> add_drop_in(const std::string& unit) {
    const std::string path = fmt::format("/etc/systemd/system/{}.d/ha-suite-on-both.conf", unit);
    // The admin may have edited it.
    if (std::error_code absent; std::filesystem::exists(path, absent)) return {};
    const bool lacks_restart = unit_property(unit, "Restart") == "no";
    if (!lacks_restart && is_held_at_shutdown(unit)) return {};
    auto written =
        install_file(path, std::string(kHoldDropIn) + (lacks_restart ? kRestartDropIn : ""), 0644);
    if (!written) return written;
    fmt::print("With {}, systemd {}stops {} at a shutdown only after the address has left.\n", path,
               lacks_restart ? "restarts the service after a crash, and " : "",
               lacks_restart ? "it" : unit);
    return {};
}

}  // namespace

bool is_started_by_group(const std::string& unit, const config::Settings& settings) {
    return std::ranges::any_of(settings.groups, [&](const config::Group& group) {
        return std::ranges::any_of(group.resources, [&](const config::Resource& resource) {
            return resource.type == unit || resource.type + ".service" == unit;
        });
    });
}

std::vector<std::string> units_on_both(const config::Settings& settings) {
    std::vector<std::string> units;
    for (const config::HealthCheck& check : settings.health) {
        std::string unit = config::checked_unit(check);
        if (check.kind == config::CheckKind::kService && !check.on_owner &&
            !is_started_by_group(unit, settings) && std::ranges::count(units, unit) == 0)
            units.push_back(std::move(unit));
    }
    return units;
}

std::string unit_property(const std::string& unit, const std::string& name) {
    std::string said;
    if (!has_systemd() ||
        runtime::run_program({"systemctl", "show", "--value", "--property=" + name, "--", unit},
                             &said) != 0)
        return {};
    return said.substr(0, said.find('\n'));
}

bool unit_runs(const std::string& unit) {
    return has_systemd() && systemctl("is-active", unit);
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
        if (!systemctl("is-enabled", unit) && !systemctl("enable", unit))
            warn(failure(unit + " cannot be enabled"));
        // For a unit that runs already, this starts its hold.
        if (warn(start_unit(unit)))
            fmt::print("{} runs on this host, and starts at boot.\n", unit);
        else
            stopped.push_back(unit);
    }
    return stopped;
}

std::string why_renewal_would_fail(const config::Settings& settings) {
    const auto has_port_80 = [](const config::HealthCheck& check) {
        const auto server = config::server_of(check);
        return check.kind == config::CheckKind::kService && !check.on_owner && server &&
               server->port == 80;
    };
    if (std::ranges::none_of(settings.health, has_port_80)) return {};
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
    if (std::string why = why_renewal_would_fail(settings); !why.empty())
        to.warning(std::ranges::find(settings.health, config::CheckKind::kService,
                                     &config::HealthCheck::kind)
                       ->position,
                   std::move(why));
    const auto peer = std::ranges::find_if(
        settings.nodes, [&](const std::string& name) { return name != loaded.own_node; });
    for (const std::string& unit : units_on_both(settings)) {
        if (peer == settings.nodes.end() || unit_property(unit, "LoadState") != "loaded") continue;
        const bool is_disabled = unit_property(unit, "UnitFileState") == "disabled";
        if (!is_disabled && is_held_at_shutdown(unit)) continue;
        to.warning(
            std::ranges::find(settings.health, unit, config::checked_unit)->position,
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
