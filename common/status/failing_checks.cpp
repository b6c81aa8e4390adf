#include "common/status/failing_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/check_health.hpp"
#include "common/config/check_target.hpp"

namespace hb {
namespace {

std::string long_name_of(const config::HealthCheck& check) {
    if (!check.name.empty()) return check.name;
    const std::string groups =
        check.groups.empty() ? "all" : fmt::format("{}", fmt::join(check.groups, ","));
    return fmt::format("{}{}{}{} {}", groups, check.on_owner ? " on=owner" : "",
                       check.user.empty() ? "" : " user=", check.user, to_string(check));
}

std::string short_name_of(const config::HealthCheck& check) {
    const std::string shown = to_string(check);
    const auto server = config::server_of(check);
    // A path that may be a secret is replaced by dots.
    if (check.asks_http() && server && server->rest.size() > 1 && shown.ends_with(server->rest) &&
        !shown.ends_with("..."))
        return server->rest;
    return "'" + shown + "'";
}

// A check with on=owner rests once it has stopped its group, and keeps its answer until the next
// start has ended, however that ends.
bool is_to_blame(const config::HealthCheck& line, const CheckState& check,
                 const GroupSummary& group, NodeId node) {
    if (!line.on_owner) return check.fails && group.on(node).has(ConditionKind::kIll);
    return check.idle && !check.said.empty() && !check.is_untried &&
           (group.on(node).has(ConditionKind::kStartFailed) ||
            group.on(node).has(ConditionKind::kFailedBefore));
}

void blame_check(ClusterStatus& status, const config::Settings& settings,
                 const config::HealthCheck& line, const CheckState& check, NodeId node) {
    const auto has_same_name = [&](const config::HealthCheck& other) {
        return short_name_of(other) == short_name_of(line);
    };
    const std::string name = std::ranges::count_if(settings.health, has_same_name) == 1
                                 ? short_name_of(line)
                                 : "'" + check.check + "'";
    const std::vector<GroupName> groups = settings.groups_of(line);
    for (GroupSummary& group : status.groups)
        if (is_to_blame(line, check, group, node) && std::ranges::contains(groups, group.name) &&
            !std::ranges::contains(group.failing_checks, node, &FailingCheck::node))
            group.failing_checks.push_back({node, name, check.said, config::checked_unit(line),
                                            !config::managed_resource_of(settings, line).empty(),
                                            static_cast<std::uint32_t>(line.position.line)});
}

// A full server moves nothing, so hb-resource does not report it.
void note_full_server(ClusterStatus& status, const config::Settings& settings,
                      const config::HealthCheck& line, const CheckState& check, NodeId node) {
    if (!check.is_full) return;
    const std::vector<GroupName> groups = settings.groups_of(line);
    for (GroupSummary& group : status.groups)
        if (std::ranges::contains(groups, group.name))
            group.conditions[node].add({ConditionKind::kFull, check.said});
}

}  // namespace

std::vector<std::string> names_of_checks(const std::vector<config::HealthCheck>& checks) {
    std::vector<std::string> names;
    // A name is a key, which has to be the same after its way to another node.
    for (const config::HealthCheck& check : checks)
        names.push_back(plain_text(long_name_of(check), limits::kReasonBytes));
    for (auto name = names.begin(); name != names.end(); ++name) {
        if (std::find(names.begin(), name, *name) == name) continue;
        // The number has to survive the limit on texts between nodes.
        const std::string stem = plain_text(*name, limits::kReasonBytes - 8);
        for (int number = 2; std::ranges::count(names, *name) > 1; ++number)
            *name = fmt::format("{} #{}", stem, number);
    }
    return names;
}

void note_failing_checks(ClusterStatus& status, const config::Settings& settings) {
    const auto has_news = [](const CheckState& check) {
        return check.fails || check.is_full || (check.idle && !check.said.empty());
    };
    const auto has_any = [&](const NodeSummary& node) {
        return std::ranges::any_of(node.checks, has_news);
    };
    if (std::ranges::none_of(status.nodes, has_any)) return;
    const std::vector<std::string> names = names_of_checks(settings.health);
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        const std::vector<CheckState>& checks = status.nodes[r].checks;
        for (std::size_t i = 0; i < names.size(); ++i) {
            const auto check = std::ranges::find(checks, names[i], &CheckState::check);
            if (check == checks.end() || !has_news(*check)) continue;
            note_full_server(status, settings, settings.health[i], *check, node_id(r));
            blame_check(status, settings, settings.health[i], *check, node_id(r));
        }
    }
}

}  // namespace hb
