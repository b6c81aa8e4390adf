#include "common/config/boot_links.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "common/config/script_facts.hpp"

namespace hb::config {
namespace {

// An init script with arguments runs only a part of what the unit with its name runs.
std::optional<UnitFile> unit_behind(const Resource& resource, const AgentDirectories& directories) {
    if (!resource.args.empty()) return std::nullopt;
    const auto agent = find_agent(resource, directories);
    if (!agent || (agent->kind != AgentKind::kUnit && !is_init_script(*agent, directories)))
        return std::nullopt;
    return find_unit(resource.type, directories);
}

}  // namespace

std::vector<std::string> boot_links(const std::string& unit, const AgentDirectories& directories) {
    namespace fs = std::filesystem;
    const fs::path root = directories.units.front();
    std::error_code absent;
    std::vector<std::string> names = {unit};
    // An alias, such as redis.service, is enabled under the real name of its unit.
    if (const fs::path real = fs::read_symlink(root / unit, absent).filename();
        !real.empty() && real != unit)
        names.push_back(real.string());
    std::vector<std::string> links;
    for (const char* target : {"multi-user", "graphical", "default", "sockets", "timers", "paths",
                               "local-fs", "remote-fs"})
        for (const std::string& name : names)
            if (const fs::path link = root / fmt::format("{}.target.wants", target) / name;
                fs::exists(fs::symlink_status(link, absent)))
                links.push_back(link.string());
    return links;
}

std::vector<Event> remove_boot_links(const Settings& settings,
                                     const AgentDirectories& directories) {
    std::error_code error;
    if (!std::filesystem::exists(directories.systemd_runs, error)) return {};
    std::vector<Event> events;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            const auto unit = unit_behind(resource, directories);
            if (!unit) continue;
            for (const std::string& link : boot_links(unit->name, directories))
                if (std::filesystem::remove(link, error))
                    events.push_back(
                        {"unit-disabled",
                         Level::kNotice,
                         fmt::format("{} will no longer start at boot; ha-suite starts "
                                     "it from now on",
                                     unit->name),
                         {{"HB_GROUP", group.name}}});
                else
                    events.push_back({"unit-not-disabled",
                                      Level::kWarn,
                                      fmt::format("{} still starts at boot, because {} cannot be "
                                                  "removed: {}",
                                                  unit->name, link, error.message()),
                                      {{"HB_GROUP", group.name}}});
        }
    return events;
}

}  // namespace hb::config
