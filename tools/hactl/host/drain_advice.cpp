#include "tools/hactl/host/drain_advice.hpp"

#include <fmt/ranges.h>

#include <functional>
#include <set>

#include "common/base/limits.hpp"
#include "common/config/lexer.hpp"
#include "common/config/resolved.hpp"

namespace hb::hactl {

static void name_limits(const config::Settings& settings, const config::Position& at,
                        config::Diagnostics& to) {
    std::size_t drained = 0;
    std::vector<std::string> wide;
    for (const config::Group& group : settings.groups) {
        if (!std::ranges::all_of(group.resources, config::is_address)) continue;
        if (group.resources.size() > limits::kDrainedAddresses)
            wide.push_back(group.shown());
        else
            ++drained;
    }
    if (!wide.empty())
        to.note(at, fmt::format("a group with more than {} addresses is never drained: {}",
                                limits::kDrainedAddresses, fmt::join(wide, ", ")));
    if (drained > limits::kDrainsAtOnce)
        to.note(at, fmt::format("a node drains at most {} groups at once, and there are {}. At a "
                                "standby or a reboot, the clients of the others are reset",
                                limits::kDrainsAtOnce, drained));
}

void advise_on_draining(const config::Settings& settings, const config::Places& places,
                        config::Diagnostics& to) {
    std::set<std::string> units;
    for (const config::Group& group : settings.groups)
        if (std::ranges::all_of(group.resources, config::is_address))
            for (std::string& unit : config::units_to_reload(settings, group))
                units.insert(std::move(unit));
    const auto warn = [&](const char* directive, const std::string& why) {
        to.warning(places.directives.at(directive),
                   fmt::format("'{}' has no effect, because {}", directive, why));
    };
    for (const std::string& word : settings.drained)
        if (std::ranges::none_of(settings.groups, std::bind_front(config::is_named_by, word)))
            to.warning(
                places.directives.at("drain"),
                fmt::format("drain: haresources has no group '{}'", config::printable(word)));
    const bool drains = settings.drain != Duration{};
    if (drains) name_limits(settings, places.directives.at("drain"), to);
    if (settings.drain_move != Duration{} && !settings.drain_reload)
        warn("drain_move", "ha.cf lacks the line 'drain_reload on'");
    else if (settings.drain_move != Duration{} && settings.drain_move < settings.drain)
        warn("drain_move", "its time is shorter than that of 'drain'");
    if (drains && !units.empty() && !places.directives.contains("drain_reload"))
        to.note(places.directives.at("drain"),
                fmt::format("clients that keep their connections to {} are reset at the end of a "
                            "drain. To let them leave between two requests, add the lines "
                            "'drain_reload on' and 'drain_move 10min' once all nodes run this "
                            "version (docs/reference/draining.md)",
                            *units.begin()));
    if (!settings.drain_reload) return;
    if (!drains) return warn("drain_reload", "ha.cf has no 'drain' line");
    if (units.empty())
        warn("drain_reload", "no group of addresses has nginx or HAProxy running on all hosts");
    for (const std::string& unit : units)
        if (std::ranges::all_of(
                config::files_of_server(settings.files, *config::web_server_named(unit)),
                &std::string::empty, &config::FilesLine::test))
            warn("drain_reload", "ha.cf has no 'files' line with a test for " + unit);
}

std::string drains_ended_by_restart(const ClusterStatus& status) {
    std::string text;
    for (const GroupSummary& group : status.groups)
        for (const auto& [node, detail] : group.nodes_with(ConditionKind::kDraining))
            text += fmt::format(
                "The restart can reset the connections of {} that are still finishing on {}.\n",
                group.shown(), status.nodes.at(rank(node)).name);
    return text;
}

}  // namespace hb::hactl
