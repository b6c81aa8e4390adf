#include "tools/hactl/host/wrapper_units.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/host/script_facts.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {

bool is_wrapper(const std::string& unit) {
    std::string said;
    if (!unit.ends_with(".service") || !has_systemd() ||
        runtime::run_program(
            {"systemctl", "show", "--value",
             "--property=ExecStartPre,ExecStart,ExecStartPost,ExecStop", "--", unit},
            &said) != 0)
        return false;
    std::vector<std::string_view> commands = split(said, '\n');
    std::erase_if(commands, [](std::string_view line) { return !line.starts_with("{ path="); });
    return !commands.empty() && std::ranges::all_of(commands, [](std::string_view command) {
        return command.starts_with("{ path=/bin/true ") ||
               command.starts_with("{ path=/usr/bin/true ");
    });
}

std::vector<std::string> instances_behind(const std::string& unit) {
    if (!is_wrapper(unit)) return {};
    const std::string stem = unit.substr(0, unit.rfind('.')) + "@";
    const std::string parts = unit_property(unit, "ConsistsOf");
    const std::string wanted = " " + unit_property(unit, "Wants") + " ";
    std::vector<std::string> instances;
    for (const std::string_view part : split(parts, ' '))
        if (part.starts_with(stem) && part.ends_with(".service") &&
            wanted.contains(fmt::format(" {} ", part)))
            instances.emplace_back(part);
    std::ranges::sort(instances);
    return instances;
}

std::vector<std::string> wrappers_around(const std::vector<std::string>& units) {
    const auto is_listed = [&](const std::string& one) {
        return std::ranges::contains(units, one);
    };
    std::vector<std::string> wrappers;
    for (const std::string& unit : units) {
        const std::string wrapper = unit.substr(0, unit.find('@')) + ".service";
        if (!unit.contains('@') || std::ranges::contains(wrappers, wrapper)) continue;
        const std::vector<std::string> instances = instances_behind(wrapper);
        if (!instances.empty() && std::ranges::all_of(instances, is_listed))
            wrappers.push_back(wrapper);
    }
    return wrappers;
}

std::string unit_run_for(const config::Resource& resource, const std::string& config_dir) {
    const config::AgentDirectories directories = config::agent_directories(config_dir);
    const auto agent = config::find_agent(resource, directories);
    if (!agent) return {};
    if (agent->kind == config::AgentKind::kUnit) return agent->unit;
    return config::is_init_script(*agent, directories) ? config::unit_of(resource) : "";
}

void warn_of_wrappers(const config::Settings& settings, const std::string& config_dir,
                      config::Diagnostics& to) {
    const auto look_at = [&](const std::string& unit, const config::Position& at) {
        if (!is_wrapper(unit)) return;
        const std::vector<std::string> instances = instances_behind(unit);
        to.warning(at,
                   fmt::format("{} has no process of its own, so nothing notices if its server "
                               "dies. Write {} in its place",
                               unit,
                               instances.empty() ? "the unit that runs the server"
                                                 : fmt::to_string(fmt::join(instances, " and "))));
    };
    for (const config::Group& group : settings.groups)
        for (const config::Resource& resource : group.resources)
            if (config::runs_processes(resource))
                look_at(unit_run_for(resource, config_dir), resource.position);
    for (const config::HealthCheck& check : settings.health)
        look_at(config::checked_unit(check), check.position);
}

}  // namespace hb::hactl
