#include "tools/hactl/show/nagios.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/status/verdict.hpp"

namespace hb::hactl {

namespace {

// What is behind a '|' would be performance data.
std::string plain(std::string text) {
    std::ranges::replace(text, '|', '/');
    std::ranges::replace(text, '\n', ' ');
    return text;
}

std::string performance(const ClusterStatus& status, std::size_t problems) {
    const auto active = std::ranges::count(status.nodes, NodeStatus::kActive, &NodeSummary::status);
    const auto running =
        std::ranges::count(status.groups, GroupState::kRunning, &GroupSummary::state);
    return fmt::format("active_nodes={};;;0;{} running_groups={};;;0;{} problems={};;;0", active,
                       status.nodes.size(), running, status.groups.size(), problems);
}

}  // namespace

NagiosAnswer nagios(const ClusterStatus& status) {
    const Verdict verdict = judge(status);
    const Problems& problems = verdict.problems;
    const std::string numbers = performance(status, problems.size());
    if (problems.empty())
        return {NagiosState::kOk,
                fmt::format("HA OK: {} | {}\n", headline(status, verdict), numbers)};
    const bool is_critical = verdict.is_critical();
    std::string text = fmt::format("HA {}: {} | {}\n", is_critical ? "CRITICAL" : "WARNING",
                                   plain(problems.front().text), numbers);
    for (const Problem& problem : problems)
        text += fmt::format("{}. What to do: {}\n", plain(problem.text), plain(problem.remedy));
    return {is_critical ? NagiosState::kCritical : NagiosState::kWarning, text};
}

NagiosAnswer nagios_without_status(const std::string& why) {
    return {NagiosState::kCritical, fmt::format("HA CRITICAL: {}\n", plain(why))};
}

}  // namespace hb::hactl
