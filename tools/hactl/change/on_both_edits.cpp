#include "tools/hactl/change/on_both_edits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "common/base/text.hpp"
#include "common/config/check_target.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"
#include "common/config/web_servers.hpp"
#include "tools/hactl/change/first_checks.hpp"
#include "tools/hactl/host/drain_advice.hpp"

namespace hb::hactl {
namespace {

using Units = std::vector<std::string>;

bool is_one_of_units(const config::Resource& resource, const Units& units) {
    return std::ranges::contains(units, config::unit_of(resource));
}

bool runs_one_of_units(const config::Group& group, const Units& units) {
    return std::ranges::any_of(group.resources, [&](const config::Resource& resource) {
        return is_one_of_units(resource, units);
    });
}

bool keeps_only_addresses(const config::Group& group, const Units& leaving) {
    return std::ranges::all_of(group.resources, [&](const config::Resource& resource) {
        return config::is_address(resource) || is_one_of_units(resource, leaving);
    });
}

// As in "process haproxy" or "script /etc/keepalived/check_haproxy.sh".
bool has_check_that_mentions(const config::Settings& settings, const config::Group& group,
                             const std::string& unit) {
    const std::string name = unit.substr(0, unit.rfind(".service"));
    return std::ranges::any_of(settings.health, [&](const config::HealthCheck& check) {
        return config::is_check_of(check, group) && check.target.contains(name);
    });
}

std::vector<config::Group> groups_with_an_address(const config::Settings& settings) {
    std::vector<config::Group> groups = settings.groups;
    std::erase_if(groups, [](const config::Group& group) {
        return std::ranges::none_of(group.resources, config::is_address);
    });
    return groups;
}

// A group without a label is known by its first resource, which may be leaving.
std::string name_afterwards(const config::Group& group, const Units& leaving) {
    if (!group.label.empty() || !is_one_of_units(group.resources.front(), leaving))
        return group.shown();
    return std::ranges::find_if(group.resources, config::is_address)->word;
}

// The keys are line numbers. An empty text deletes the line, with the lines that continue it.
std::string with_lines_replaced(std::string_view text,
                                const std::map<unsigned, std::string>& replacements) {
    std::string result;
    bool continues_replaced = false;
    for (unsigned number = 1; !text.empty(); number++) {
        const std::string_view line = take_until(text, '\n');
        const auto other = replacements.find(number);
        if (other == replacements.end() && !continues_replaced) {
            result += fmt::format("{}\n", line);
            continue;
        }
        if (other != replacements.end() && !other->second.empty())
            result += other->second + (line.ends_with('\r') ? "\r\n" : "\n");
        continues_replaced = line.ends_with('\\') || line.ends_with("\\\r");
    }
    return result;
}

// Returns the text without that word of that line, and without the blank before it.
std::string without_resource(std::string text, const config::Resource& resource) {
    std::size_t begin = 0;
    for (unsigned line = 1; line < resource.position.line; line++)
        begin = text.find('\n', begin) + 1;
    const std::size_t at = text.find(resource.word, begin + resource.position.column - 1);
    if (at == std::string::npos) return text;
    const std::size_t blank = at > begin && text[at - 1] == ' ' ? 1 : 0;
    return text.erase(at - blank, resource.word.size() + blank);
}

// Each directive that ha.cf lacks, with the comment before it.
std::string lacking_lines(std::string_view lines, const config::Places& places) {
    std::string result, comment;
    while (!lines.empty()) {
        const std::string line(take_until(lines, '\n'));
        comment += line + "\n";
        if (line.empty() || line.starts_with('#')) continue;
        if (!places.directives.contains(line.substr(0, line.find(' ')))) result += comment;
        comment.clear();
    }
    return result;
}

// `drain` also holds for the groups of addresses whose services are not known, and may harm them.
void add_drain(CompletedFiles& files, const config::Settings& settings,
               const std::vector<config::Group>& groups, const Units& units) {
    const config::Places places = config::parse_ha_cf(files.ha_cf).places;
    // The further lines have no effect where the admin has turned one of these off.
    if (places.directives.contains("drain_reload") ||
        (places.directives.contains("drain") && settings.drain == Duration{}))
        return;
    const std::string lines = lacking_lines(drain_lines(units), places);
    const auto other = std::ranges::find_if(settings.groups, [&](const config::Group& group) {
        return keeps_only_addresses(group, {}) && config::services_of(settings, group).empty() &&
               !std::ranges::contains(groups, group.name, &config::Group::name);
    });
    if (other == settings.groups.end() || settings.drain != Duration{})
        files.ha_cf += lines;
    else if (!lines.empty())
        files.said += fmt::format(
            "ha.cf gets no 'drain' line, because it would also hold for the group {}. See "
            "docs/reference/draining.md.\n",
            other->shown());
}

}  // namespace

std::vector<std::string> web_servers_in_checks(const config::Settings& settings) {
    std::vector<std::string> units;
    for (const config::KnownProgram& server : config::kKnownWebServers) {
        const std::string unit = fmt::format("{}.service", server.name);
        if (std::ranges::any_of(groups_with_an_address(settings), [&](const config::Group& group) {
                return has_check_that_mentions(settings, group, unit);
            }))
            units.push_back(unit);
    }
    return units;
}

Result<std::vector<config::Group>> groups_to_complete(const Wanted& wanted,
                                                      const config::Settings& settings) {
    const std::vector<config::Group> all = groups_with_an_address(settings);
    std::vector<config::Group> groups;
    std::vector<std::string> names;
    for (const config::Group& group : all) {
        names.push_back(group.shown());
        const auto is_checked = [&](const std::string& unit) {
            return has_check_that_mentions(settings, group, unit);
        };
        if (wanted.label.empty() ? all.size() == 1 || runs_one_of_units(group, wanted.on_both) ||
                                       std::ranges::any_of(wanted.on_both, is_checked)
                                 : wanted.label == group.label || wanted.label == group.name)
            groups.push_back(group);
    }
    if (all.empty()) return failure("no group in haresources has a floating address");
    if (groups.empty())
        return failure(fmt::format("use --name to say which group needs {}. The choices are {}",
                                   fmt::join(wanted.on_both, " and "), fmt::join(names, ", ")));
    for (const config::Group& group : settings.groups)
        if (runs_one_of_units(group, wanted.on_both) &&
            (!keeps_only_addresses(group, wanted.on_both) ||
             !std::ranges::contains(groups, group.name, &config::Group::name)))
            return failure(fmt::format(
                "{}: the group {} starts {}, which may need the group's other resources. If it can "
                "run without them, first take it out of that line with 'hactl edit'",
                to_string(group.position), group.shown(), fmt::join(wanted.on_both, " or ")));
    return groups;
}

CompletedFiles completed(CompletedFiles files, const config::Settings& settings,
                         const std::vector<config::Group>& groups, Wanted wanted) {
    const Units units = wanted.on_both;
    std::vector<std::string> names;
    std::map<unsigned, std::string> lines;
    for (const config::Group& group : groups) {
        names.push_back(name_afterwards(group, units));
        for (auto one = group.resources.rbegin(); one != group.resources.rend(); ++one)
            if (is_one_of_units(*one, units))
                files.haresources = without_resource(std::move(files.haresources), *one);
        if (!runs_one_of_units(group, units)) continue;
        for (config::FilesLine line : config::files_of(settings, group)) {
            line.group = names.back();
            line.reloads_everywhere = !line.reload.empty();
            lines[line.position.line] = "files " + config::line_of(line);
        }
    }
    const auto is_chosen = [&](const GroupName& name) {
        return std::ranges::contains(groups, name, &config::Group::name);
    };
    for (const config::HealthCheck& check : settings.health) {
        const std::string unit = config::checked_unit(check);
        const std::vector<GroupName> of = settings.groups_of(check);
        if (check.kind != config::CheckKind::kService || !std::ranges::contains(units, unit) ||
            !std::ranges::all_of(of, is_chosen))
            continue;
        // The admin may have tuned a check, so it stays unless the new one sees more.
        const bool has_port = check.target != unit;
        if (check.on_owner || of.size() < groups.size() ||
            (!has_port && wanted.ports.contains(unit))) {
            lines[check.position.line] = "";
        } else {
            std::erase(wanted.on_both, unit);
            wanted.ports.erase(unit);
        }
    }
    const std::string before = files.ha_cf;
    files.ha_cf = with_lines_replaced(before, lines);
    const std::size_t kept = files.ha_cf.size();
    files.ha_cf += health_lines(wanted, fmt::format("{}", fmt::join(names, ",")));
    if (std::ranges::any_of(groups, [&](const auto& g) { return keeps_only_addresses(g, units); }))
        add_drain(files, settings, groups, units);
    if (lines.empty() && files.ha_cf.size() == kept) files.ha_cf = before;
    return files;
}

CompletedFiles with_new_group(CompletedFiles files, const config::Settings& settings,
                              const Wanted& wanted, const std::string& preferred) {
    files.haresources = with_lines_replaced(files.haresources, {}) + group_line(wanted, preferred);
    files.ha_cf = with_lines_replaced(files.ha_cf, {}) + health_lines(wanted, group_word(wanted));
    if (wanted.moves_only_address()) add_drain(files, settings, {}, wanted.on_both);
    return files;
}

}  // namespace hb::hactl
