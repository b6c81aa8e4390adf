#include "common/status/slow_stops.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/proofs.hpp"
#include "common/config/resolved.hpp"
#include "common/config/shared_disks.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {

namespace {

// With a tenth to spare, so that the next stop of the same kind fits too, and in its order (L11).
Duration handover_for(Duration took, Duration deadtime) {
    using Tenths = std::chrono::duration<Duration::rep, std::deci>;
    const Duration needed = took + took / 10 - deadtime / 8;
    if (needed > 2s) return std::chrono::ceil<std::chrono::seconds>(needed);
    return std::chrono::ceil<Tenths>(needed);
}

// The addresses are removed in time, however long the rest takes (L11).
bool is_harmed_by_late_stop(const config::Group& group) {
    return config::mounts_file_system(group) ||
           std::ranges::none_of(group.resources, config::is_address);
}

std::optional<SlowStop> slowest_stop(const config::Group& group, const StatusView& view,
                                     const config::Settings& settings) {
    const Duration allowed = config::stop_allowance(settings);
    std::optional<SlowStop> slowest;
    for (const NodeView& node : view.nodes) {
        if (!node.report || node.status == NodeStatus::kDead) continue;
        const auto said = node.report->groups.find(group.name);
        if (said == node.report->groups.end()) continue;
        const Duration took = said->second.longest_stop;
        if (took <= (slowest ? slowest->took : allowed) ||
            !config::lets_go_when_cut_off(settings) ||
            config::proofs_against(settings, node.node).show_host_off())
            continue;
        slowest = SlowStop{.node = node.node,
                           .took = took,
                           .allowed = allowed,
                           .handover = handover_for(took, settings.deadtime),
                           .is_unsafe = is_harmed_by_late_stop(group)};
    }
    return slowest;
}

std::string slow_stop_text(const ClusterStatus& status, const SlowStop& stop) {
    return fmt::format("once took {} ms to stop on {}, but a node that is cut off has only {} ms",
                       to_ms(stop.took), status.nodes.at(rank(stop.node)).name,
                       to_ms(stop.allowed));
}

}  // namespace

void note_slow_stops(ClusterStatus& status, const StatusView& view,
                     const config::Settings& settings) {
    for (std::size_t g = 0; g < status.groups.size(); ++g) {
        GroupSummary& group = status.groups[g];
        const std::optional<SlowStop> stop = slowest_stop(settings.groups.at(g), view, settings);
        group.slow_stop = stop;
        if (stop && !stop->is_unsafe)
            add_remark(group,
                       fmt::format("the group {}. Such a node removes the addresses in time; "
                                   "'handover {}' in ha.cf would let the services finish too",
                                   slow_stop_text(status, *stop), to_string(stop->handover)));
    }
}

void add_slow_stop_problems(const ClusterStatus& status, Problems& out) {
    for (const GroupSummary& group : status.groups) {
        const std::optional<SlowStop>& stop = group.slow_stop;
        if (!stop || !stop->is_unsafe) continue;
        ProblemsOf{out, group.name}
            .add("stop-too-slow",
                 fmt::format("{} {}, so the group may run on two nodes at once", group.shown(),
                             slow_stop_text(status, *stop)),
                 fmt::format("write 'handover {}' in ha.cf, and run 'hactl apply --restart'",
                             to_string(stop->handover)))
            .explain("if the group stops faster now, run " +
                     command_for(status, stop->node, "cleanup " + shell_word(group.shown())));
    }
}

}  // namespace hb
