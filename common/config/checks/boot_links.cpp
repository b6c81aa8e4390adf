#include "common/config/checks/boot_links.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "common/base/text.hpp"
#include "common/config/host/script_facts.hpp"

namespace hb::config {
namespace {

bool has_systemd(const AgentDirectories& directories) {
    std::error_code absent;
    return std::filesystem::exists(directories.systemd_runs, absent);
}

// systemctl quotes a word that has a backslash, and doubles the backslash.
UnitNames shown_words(std::string_view list) {
    UnitNames all;
    while (!list.empty()) {
        std::string word(take_until(list, ' '));
        if (std::erase(word, '"') > 0)
            for (auto at = word.find('\\'); at != std::string::npos; at = word.find('\\', at + 1))
                word.erase(at, 1);
        all.insert(std::move(word));
    }
    return all;
}

// By each of their names. What only a unit of a group pulls in starts with that group.
using BootUnits = std::map<std::string, ShownUnit>;
BootUnits units_of_a_boot(std::string_view answer, const UnitNames& of_groups) {
    const std::vector<ShownUnit> shown = shown_units(answer);
    // The suite may not be enabled yet. Its own unit is wanted by multi-user.target.
    std::vector<std::string> open = {"default.target", "multi-user.target", "ha-suite.service"};
    for (const ShownUnit& unit : shown)
        if (unit.is_active && unit.id.ends_with(".device")) open.push_back(unit.id);
    BootUnits reached;
    while (!open.empty()) {
        const std::string name = std::move(open.back());
        open.pop_back();
        if (of_groups.contains(name) || !reached.try_emplace(name).second) continue;
        const auto unit = std::ranges::find_if(
            shown, [&](const ShownUnit& one) { return one.names.contains(name); });
        if (unit == shown.end()) continue;
        reached[name] = *unit;
        open.insert(open.end(), unit->names.begin(), unit->names.end());
        open.insert(open.end(), unit->pulls_in.begin(), unit->pulls_in.end());
    }
    return reached;
}

// An alias, such as redis.service, is enabled under the real name of its unit.
UnitNames names_of_unit(const UnitFile& unit) {
    std::error_code no_link;
    const std::string real = std::filesystem::read_symlink(unit.path, no_link).filename();
    if (real.empty() || unit.is_masked || real.contains("@.")) return {unit.name};
    return {unit.name, real};
}

std::vector<std::string> links_below(const std::string& directory, const UnitNames& names) {
    namespace fs = std::filesystem;
    std::error_code absent;
    std::vector<std::string> links;
    for (const fs::path& wanter : fs::directory_iterator(directory, absent)) {
        const std::string kind = wanter.extension();
        if (kind != ".wants" && kind != ".requires" && kind != ".upholds") continue;
        // A link to /dev/null cancels the link of a package.
        for (const std::string& name : names)
            if (fs::exists(fs::symlink_status(wanter / name, absent)) &&
                !fs::is_character_file(wanter / name, absent))
                links.push_back(wanter / name);
    }
    std::ranges::sort(links);
    return links;
}

std::string wanter_of(const std::string& link) {
    return std::filesystem::path(link).parent_path().stem();
}

// Any other unit may need what it pulls in, so its links are the admin's business.
bool only_starts_others(const std::string& unit) {
    return unit.ends_with(".target") || unit.ends_with(".device");
}

// With a `command`, the links are left to the admin.
BootStart enabled_start(const std::string& service, std::vector<std::string> links,
                        const std::string& command) {
    if (!command.empty()) links.clear();
    return {.service = service,
            .links = std::move(links),
            .warning = fmt::format(
                "{} is enabled, so it starts at boot, even while another node runs its group. {}",
                service,
                command.empty() ? "Each node disables it when ha-suite loads this configuration"
                                : fmt::format("Run '{}' on every node", command))};
}

std::string remedy_for_wanter(const std::string& wanter, const std::string& unit) {
    if (only_starts_others(wanter)) return "Remove that dependency";
    // A generator makes postfix.service want postfix@-.service, so no file has that dependency.
    if (wanter == unit.substr(0, unit.find('@')) + ".service")
        return fmt::format(
            "Run 'systemctl disable {}' on every node, and enable those of its instances that are "
            "in no group",
            wanter);
    return fmt::format("Remove that dependency, or add {} to the group", wanter);
}

std::vector<BootStart> starts_of_unit(const UnitFile& unit, const Resource& resource,
                                      const BootUnits& boot, const AgentDirectories& directories) {
    std::vector<BootStart> all;
    std::vector<std::string> links = enabling_links(unit, directories);
    std::erase_if(links, [&](const std::string& link) {
        return !boot.contains(wanter_of(link)) || !only_starts_others(wanter_of(link));
    });
    // An init script with arguments runs only a part of what the unit with its name runs.
    if (!links.empty())
        all.push_back(enabled_start(unit.name, std::move(links),
                                    resource.args.empty() ? "" : "systemctl disable " + unit.name));
    for (const std::string& own : names_of_unit(unit))
        for (const auto& [name, wanter] : boot)
            if (name == wanter.id && still_pulls_in(wanter, own, directories))
                all.push_back(
                    {.service = unit.name,
                     .warning = fmt::format(
                         "{} starts {} at boot, even while another node runs its group. {}", name,
                         unit.name, remedy_for_wanter(name, unit.name))});
    return all;
}

// For an init script without a unit, systemd itself goes by the links of the runlevels.
std::vector<BootStart> starts_of_script(const Resource& resource,
                                        const AgentDirectories& directories) {
    namespace fs = std::filesystem;
    const auto script = find_agent(resource, directories);
    if (!script || !is_init_script(*script, directories)) return {};
    const fs::path etc = fs::path(directories.init_d).parent_path();
    const std::string pattern = "S[0-9][0-9]" + resource.type;
    std::error_code absent;
    std::vector<std::string> links;
    for (const char level : std::string_view("S2345"))
        for (const fs::path& link :
             fs::directory_iterator(etc / fmt::format("rc{}.d", level), absent))
            if (::fnmatch(pattern.c_str(), link.filename().c_str(), 0) == 0) links.push_back(link);
    if (links.empty()) return {};
    // Only the admin knows whether the host needs what the script does at boot.
    return {enabled_start(script->path, std::move(links),
                          fmt::format("update-rc.d {} disable", resource.type))};
}

std::string why_timer_repeats(const std::string& timer, const Group& group) {
    return fmt::format(
        "{} is in a group, but systemd remembers its last run on each host, so a move can repeat "
        "the job or put it off. Enable the timer on all nodes instead, and give its service the "
        "line 'ExecCondition=+hactl here {}'",
        timer, shell_word(group.shown()));
}

std::string why_trigger_harms(const std::string& trigger, const std::string& unit,
                              const Group& group) {
    return fmt::format(
        "{} can start {} on a node that does not run its group. {}", trigger, unit,
        trigger.ends_with(".timer")
            ? fmt::format("If that is a scheduled job, take it out of the group, and give it the "
                          "line 'ExecCondition=+hactl here {}'",
                          shell_word(group.shown()))
            : fmt::format("Add {} to the group, before {}, or disable and stop it on every node",
                          trigger, unit));
}

Event disable_start(const BootStart& start) {
    for (const std::filesystem::path link : start.links) {
        std::error_code error;
        std::filesystem::remove(link, error);
        if (error && error != std::errc::no_such_file_or_directory)
            return {"unit-not-disabled",
                    Level::kWarn,
                    fmt::format("{} still starts at boot, because {} cannot be removed: {}",
                                start.service, link.string(), error.message()),
                    {{"HB_GROUP", start.group}}};
    }
    return {"unit-disabled",
            Level::kNotice,
            fmt::format("{} will no longer start at boot; ha-suite starts it from now on",
                        start.service),
            {{"HB_GROUP", start.group}}};
}

}  // namespace

std::vector<ShownUnit> shown_units(std::string_view answer) {
    std::vector<ShownUnit> all(1);
    for (std::string_view line : split(answer, '\n')) {
        const std::string_view key = take_until(line, '=');
        if (key.empty())
            all.emplace_back();
        else if (key == "Id")
            all.back().id = line;
        else if (key == "Names")
            all.back().names = shown_words(line);
        else if (key == "ActiveState")
            all.back().is_active = line == "active";
        else if (key == "TriggeredBy")
            all.back().triggered_by = shown_words(line);
        else if (key.ends_with("By"))
            all.back().pulled_in_by.merge(shown_words(line));
        else if (key == "PartOf")
            all.back().stops_with = shown_words(line);
        else if (key == "FragmentPath" || key == "DropInPaths")
            all.back().files.merge(shown_words(line));
        else
            all.back().pulls_in.merge(shown_words(line));
    }
    return all;
}

bool still_pulls_in(const ShownUnit& wanter, const std::string& unit,
                    const AgentDirectories& directories) {
    if (!wanter.pulls_in.contains(unit)) return false;
    if (!only_starts_others(wanter.id)) return true;
    for (const std::string& directory : directories.units)
        for (const std::string& link : links_below(directory, {unit}))
            if (directory != directories.units.front() && wanter.names.contains(wanter_of(link)))
                return true;
    return std::ranges::any_of(
        wanter.files, [&](const std::string& file) { return script_text(file).contains(unit); });
}

std::optional<UnitFile> unit_behind(const Resource& resource, const AgentDirectories& directories) {
    const auto agent = find_agent(resource, directories);
    if (!agent || (agent->kind != AgentKind::kUnit && !is_init_script(*agent, directories)) ||
        !has_systemd(directories))
        return std::nullopt;
    return find_unit(resource.type, directories);
}

std::vector<std::string> enabling_links(const UnitFile& unit, const AgentDirectories& directories) {
    return links_below(directories.units.front(), names_of_unit(unit));
}

std::vector<UnitFile> units_of_groups(const Settings& settings,
                                      const AgentDirectories& directories) {
    std::vector<UnitFile> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources)
            if (auto unit = unit_behind(resource, directories)) all.push_back(std::move(*unit));
    return all;
}

std::vector<std::string> boot_question() {
    return {"/bin/systemctl",
            "show",
            "--all",
            "--property=Id,Names,ActiveState,FragmentPath,DropInPaths",
            "--property=Wants,Requires,BindsTo,Upholds,PartOf,TriggeredBy",
            "default.target",
            "ha-suite.service",
            "*"};
}

std::vector<BootStart> boot_starts(const Settings& settings, const AgentDirectories& directories,
                                   std::string_view answer) {
    UnitNames of_groups;
    for (const UnitFile& unit : units_of_groups(settings, directories))
        of_groups.merge(names_of_unit(unit));
    const BootUnits boot = units_of_a_boot(answer, of_groups);
    std::vector<BootStart> all;
    for (const Group& group : settings.groups)
        for (const Resource& resource : group.resources) {
            const auto unit = unit_behind(resource, directories);
            for (BootStart& start : unit ? starts_of_unit(*unit, resource, boot, directories)
                                         : starts_of_script(resource, directories)) {
                start.group = group.name;
                start.at = resource.position;
                all.push_back(std::move(start));
            }
        }
    return all;
}

void check_triggers(const Settings& settings, const AgentDirectories& directories,
                    std::string_view answer, Diagnostics& to) {
    const std::vector<ShownUnit> shown = shown_units(answer);
    const BootUnits boot = units_of_a_boot(answer, {});
    const auto shown_as = [&](const std::string& name) {
        const auto found = std::ranges::find_if(
            shown, [&](const ShownUnit& one) { return one.names.contains(name); });
        return found == shown.end() ? ShownUnit{} : *found;
    };
    for (const Group& group : settings.groups) {
        UnitNames of_group;
        for (const Resource& resource : group.resources)
            if (const auto unit = unit_behind(resource, directories))
                of_group.merge(names_of_unit(*unit));
        for (const Resource& resource : group.resources) {
            const auto unit = unit_behind(resource, directories);
            if (!unit) continue;
            if (unit->name.ends_with(".timer"))
                to.warning(resource.position, why_timer_repeats(unit->name, group));
            const ShownUnit started = shown_as(unit->name);
            for (const std::string& trigger : started.triggered_by) {
                // A service may require its socket, which then goes on listening after a stop.
                const bool may_be_active = shown_as(trigger).is_active || boot.contains(trigger) ||
                                           started.pulls_in.contains(trigger);
                const bool stops_with_it = shown_as(trigger).stops_with.contains(started.id);
                if (of_group.contains(trigger) || !may_be_active) continue;
                if (stops_with_it && !boot.contains(trigger)) continue;
                to.warning(resource.position, why_trigger_harms(trigger, unit->name, group));
            }
        }
    }
}

std::vector<Event> remove_boot_links(const std::vector<BootStart>& starts) {
    std::vector<Event> events;
    for (const BootStart& start : starts)
        if (!start.links.empty()) events.push_back(disable_start(start));
    return events;
}

}  // namespace hb::config
