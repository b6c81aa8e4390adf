#include "daemons/lib/shared/pulled_mounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/host/mount_units.hpp"
#include "common/config/lexer.hpp"
#include "common/runtime/program.hpp"

namespace hb {
namespace {

using config::ShownUnit;
using config::UnitNames;

// Asks systemd about each unit once.
class UnitGraph {
  public:
    explicit UnitGraph(const ShowUnits& show) : show_(show) {}

    void ask(UnitNames names) {
        std::erase_if(names, [this](const std::string& name) { return known_.contains(name); });
        if (names.empty() || has_failed_) return;
        const std::string answer = show_(names);
        has_failed_ = answer.empty();
        for (const std::string& name : names)
            known_.try_emplace(name);
        for (const ShownUnit& unit : config::shown_units(answer))
            for (const std::string& name : unit.names)
                known_[name] = unit;
    }
    [[nodiscard]] const ShownUnit& operator[](const std::string& name) { return known_[name]; }
    [[nodiscard]] bool has_failed() const { return has_failed_; }

    // This unit, and those that start only because it does. What another target pulls in belongs to
    // the host, and is there on every node.
    [[nodiscard]] UnitNames started_by(const std::string& first, const UnitNames& of_group) {
        const auto is_hosts_target = [&](const std::string& name) {
            return name.ends_with(".target") && !of_group.contains(name);
        };
        ask({first});
        UnitNames all = {known_[first].id};
        for (UnitNames next = known_[first].pulls_in; !next.empty();) {
            std::erase_if(next, [&](const std::string& name) {
                return is_hosts_target(name) || name.ends_with(".slice") || name == "-.mount";
            });
            ask(next);
            for (const std::string& name : std::exchange(next, {}))
                if (const ShownUnit& unit = known_[name];
                    std::ranges::none_of(unit.pulled_in_by, is_hosts_target) &&
                    all.insert(unit.id).second)
                    next.insert_range(unit.pulls_in);
        }
        return all;
    }

  private:
    const ShowUnits& show_;
    std::map<std::string, ShownUnit> known_;
    bool has_failed_ = false;
};

bool lists_mount_point(const config::Group& group, const std::string& directory) {
    return std::ranges::any_of(group.resources, [&](const config::Resource& resource) {
        return config::mount_of(resource).value_or(config::Mount{}).directory == directory;
    });
}

// systemd forgets a unit that nothing refers to, such as a job that cron starts.
UnitNames units_of_admin(const config::AgentDirectories& directories) {
    namespace fs = std::filesystem;
    constexpr std::array kKinds = {".service", ".socket", ".path", ".mount", ".target"};
    UnitNames all;
    std::error_code absent;
    for (const fs::path& file : fs::directory_iterator(directories.units.front(), absent))
        if (std::ranges::contains(kKinds, file.extension()) && !file.stem().native().ends_with('@'))
            all.insert(file.filename());
    return all;
}

// `own` has the units of the group, and `started` also what they pull in.
UnitNames outsiders_that_pull_in(const std::string& mount, const UnitNames& own,
                                 const UnitNames& started, UnitGraph& units,
                                 const config::AgentDirectories& directories) {
    UnitNames candidates = units_of_admin(directories);
    candidates.insert_range(units[mount].pulled_in_by);
    candidates.insert_range(units[mount].triggered_by);
    units.ask(candidates);
    UnitNames all;
    for (const std::string& name : candidates) {
        const ShownUnit& unit = units[name];
        UnitNames starters = unit.pulled_in_by;
        starters.insert_range(unit.triggered_by);
        const bool is_of_group = std::ranges::contains(own, unit.id) ||
                                 (!starters.empty() && std::ranges::includes(started, starters));
        const bool pulls = units[mount].triggered_by.contains(name)
                               ? unit.is_active
                               : config::still_pulls_in(unit, mount, directories);
        // A mount without a file, such as that of a container, is never started by systemd.
        if (pulls && !is_of_group && !unit.files.empty()) all.insert(unit.id);
    }
    return all;
}

std::vector<PulledMount> pulled_mounts_of(const config::Group& group,
                                          const config::Settings& settings,
                                          const config::AgentDirectories& directories,
                                          UnitGraph& units) {
    std::vector<std::pair<std::string, const config::Resource*>> members;
    UnitNames own;
    for (const config::Resource& resource : group.resources)
        if (const auto file = config::unit_behind(resource, directories)) {
            members.emplace_back(file->name, &resource);
            own.insert(file->name);
        }
    units.ask(own);
    for (const auto& [name, resource] : members)
        own.insert(units[name].id);
    std::vector<PulledMount> all;
    UnitNames started;
    for (const auto& [name, resource] : members)
        for (const std::string& needed : units.started_by(name, own)) {
            if (!started.insert(needed).second || !needed.ends_with(".mount")) continue;
            const config::Mount mount = config::read_mount_unit(needed, directories).mount;
            if (mount.is_exclusive() && !lists_mount_point(group, mount.directory) &&
                !config::has_own_disks(settings, mount.directory))
                all.push_back(
                    {false, name, needed, mount.directory, group.shown(), resource->position});
        }
    for (const auto& [name, resource] : members)
        if (const auto mount = config::mount_of(*resource); mount && mount->is_exclusive())
            for (const std::string& other :
                 outsiders_that_pull_in(name, own, started, units, directories))
                all.push_back(
                    {true, other, name, mount->directory, group.shown(), resource->position});
    return all;
}

}  // namespace

std::string PulledMount::text() const {
    return fmt::format(fmt::runtime(is_listed ? "{} needs {}, but is not in the group {}"
                                              : "{} needs {}, which the group {} does not list"),
                       config::printable(unit), config::printable(mount), group);
}

std::string show_dependencies(const UnitNames& units) {
    std::vector<std::string> words = {
        "systemctl", "show", "--property=Id,Names,ActiveState,FragmentPath,DropInPaths,TriggeredBy",
        "--property=Wants,Requires,BindsTo,Upholds,WantedBy,RequiredBy,BoundBy,UpheldBy", "--"};
    words.append_range(units);
    std::string answer;
    return runtime::run_program(std::move(words), &answer) == 0 ? answer : "";
}

Result<std::vector<PulledMount>> find_pulled_mounts(const config::Settings& settings,
                                                    const config::AgentDirectories& directories,
                                                    const ShowUnits& show) {
    UnitGraph units(show);
    std::vector<PulledMount> all;
    for (const config::Group& group : settings.groups)
        all.append_range(pulled_mounts_of(group, settings, directories, units));
    if (units.has_failed()) return failure("systemd does not say which mounts the units need");
    return all;
}

std::string unlisted_mounts_text(const std::vector<PulledMount>& all) {
    std::string text;
    for (const PulledMount& one : all)
        if (!one.is_listed) text += fmt::format("{}\t{}\t{}\n", one.unit, one.mount, one.directory);
    return text;
}

std::vector<std::string> mounts_to_release(std::string_view text, const std::string& unit,
                                           const config::Settings& settings) {
    std::vector<std::string> all;
    for (std::string_view line : split(text, '\n')) {
        if (unit.empty() || take_until(line, '\t') != unit) continue;
        const std::string mount(take_until(line, '\t'));
        const std::string directory(line);
        const auto lists_it = [&](const config::Group& group) {
            return std::ranges::contains(group.resources, unit, config::unit_of) &&
                   lists_mount_point(group, directory);
        };
        if (mount.ends_with(".mount") && !config::has_own_disks(settings, directory) &&
            std::ranges::none_of(settings.groups, lists_it))
            all.push_back(mount);
    }
    return all;
}

}  // namespace hb
