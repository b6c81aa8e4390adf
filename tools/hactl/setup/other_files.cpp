#include "tools/hactl/setup/other_files.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/known_programs.hpp"
#include "common/config/services.hpp"
#include "common/runtime/package_manager.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

// dpkg may know the unit by its path from before /lib became a link.
std::string files_of_package(const std::string& unit_file) {
    const std::string script = runtime::uses_dnf()
                                   ? R"(rpm -qlf "$0")"
                                   : R"sh(dpkg -L $(dpkg -S "*/system/${0##*/}" | cut -d: -f1))sh";
    std::string list;
    return runtime::run_program({"sh", "-c", script, unit_file}, &list) == 0 ? list : "";
}

// Many packages put a file into directories such as /etc/default and /etc/logrotate.d.
std::string directory_of_package(const std::string& unit_file) {
    constexpr std::array kShared{"default", "sysconfig",  "systemd",  "ufw",   "ppp",
                                 "network", "resolvconf", "logcheck", "runit", "sv"};
    constexpr std::string_view kEtc = "/etc/";
    std::map<std::string, unsigned> entries;
    const std::string list = files_of_package(unit_file);
    for (std::string_view path : split(list, '\n')) {
        if (!path.starts_with(kEtc)) continue;
        path.remove_prefix(kEtc.size());
        const std::string name(take_until(path, '/'));
        std::error_code unreadable;
        if (!name.ends_with(".d") && !name.starts_with("cron.") &&
            !std::ranges::contains(kShared, name) &&
            std::filesystem::is_directory(std::string(kEtc) + name, unreadable))
            ++entries[name];
    }
    const auto most = std::ranges::max_element(entries, {}, [](const auto& e) { return e.second; });
    return most == entries.end() ? "" : std::string(kEtc) + most->first;
}

// A script of the package may have written the file, so that the package manager does not list it.
std::string configuration_of(const std::string& unit_file) {
    const std::string directory = directory_of_package(unit_file);
    const std::string file =
        fmt::format("/etc/{}.conf", std::filesystem::path(unit_file).stem().string());
    std::error_code unreadable;
    return directory.empty() && std::filesystem::exists(file, unreadable) ? file : directory;
}

// Root copies no directory that another user can write.
std::string owner_unless_root(const std::string& path) {
    struct stat found{};
    if (::stat(path.c_str(), &found) != 0 || found.st_uid == 0) return {};
    const passwd* const owner = ::getpwuid(found.st_uid);
    return owner == nullptr ? "" : owner->pw_name;
}

}  // namespace

std::string other_files_lines(const Session& session, const config::Settings& settings,
                              const config::Group& group) {
    const std::vector<config::Service> services = config::services_of(settings, group);
    const auto is_other = [](const config::Service& one) {
        return !one.unit.empty() && !is_known_service(one.unit);
    };
    const auto line_for = [&](const std::vector<std::string>& paths, const config::Service* of) {
        config::FilesLine line{.group = group.shown(), .paths = paths};
        line.user = owner_unless_root(paths.front());
        if (of == nullptr) return fmt::format("files {}\n", config::line_of(line));
        if (const char* const own = config::known_program(of->unit).own_file)
            line.exceptions = {own};
        line.reloads_everywhere = of->runs_on_all_hosts();
        if (line.reloads_everywhere || unit_property(of->unit, "CanReload") == "yes")
            line.reload = of->unit;
        return fmt::format("files {}\n", config::line_of(line));
    };
    if (!session.files.empty()) {
        const auto first = std::ranges::find_if(services, is_other);
        return line_for(session.files, first == services.end() ? nullptr : &*first);
    }
    std::string lines;
    for (const config::Service& service : services) {
        if (!is_other(service)) continue;
        const auto unit =
            config::find_unit(service.unit, config::agent_directories(session.config_dir));
        const std::string directory = unit ? configuration_of(unit->path) : "";
        if (directory.empty() && config::files_of(settings, group).empty())
            fmt::print(
                "Nothing copies the configuration of {} to the other host. If it has any, "
                "add a 'files' line to ha.cf.\n",
                service.unit);
        const auto covers = [&](const config::FilesLine& line) {
            return std::ranges::any_of(
                line.paths, [&](const auto& path) { return path.starts_with(directory); });
        };
        if (directory.empty() || std::ranges::any_of(settings.files, covers) ||
            lines.contains(directory + " "))
            continue;
        const std::string line = line_for({directory}, &service);
        if (session.wants(fmt::format("{} has its configuration in {}. ha-suite can keep that "
                                      "equal on all hosts, if nothing in it must differ.",
                                      service.unit, directory)))
            lines += line;
        else
            fmt::print(
                "Nothing copies {} to the other host. To change that, add this line to ha.cf:\n  "
                "{}",
                directory, line);
    }
    return lines;
}

}  // namespace hb::hactl
