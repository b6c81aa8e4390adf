#include "daemons/hb-membership/outages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace hb::membership {

namespace {

std::string in_words(Duration d) {
    const double ms = std::chrono::duration<double, std::milli>(d).count();
    return ms < 1000 ? fmt::format("{:.0f} ms", ms) : fmt::format("{:.2f} s", ms / 1000);
}

}  // namespace

bool Outages::turn(NodeId node, Group& group, bool runs, MonoTime now) {
    if (!runs) {
        if (group.on != node) return false;
        group = {.on = std::nullopt, .gone = Gone{node, now, false}};
        return false;
    }
    return std::exchange(group.on, node) != node;
}

bool Outages::any_runs_on(NodeId node) const {
    return std::ranges::any_of(groups_, [&](const auto& each) { return each.second.on == node; });
}

void Outages::lost(NodeId node, MonoTime last_heard) {
    for (auto& [name, group] : groups_)
        if (group.on == node) group = {.on = std::nullopt, .gone = Gone{node, last_heard, true}};
}

Event Outages::runs(NodeId node, const GroupName& name, const std::string& shown,
                    const TransitionId& transition, MonoTime now) const {
    const std::string& on = nodes_.at(rank(node));
    Event event{node == self_ ? "group-runs" : "group-runs-there",
                Level::kNotice,
                fmt::format("{} runs on {}", shown, on),
                {{"HB_GROUP", name}, {"HB_NODE", on}}};
    if (transition) event.fields.emplace_back("HB_TRANSITION", to_string(transition));
    const std::optional<Gone>& gone = groups_.at(name).gone;
    if (!gone) return event;
    const Duration away = now - gone->since;
    const std::string& from = nodes_.at(rank(gone->from));
    event.text += fmt::format(", {} after {}", in_words(away),
                              gone->with_its_node  ? from + " was lost"
                              : gone->from != node ? from + " released it"
                              : node == self_      ? "it stopped here"
                                                   : "it stopped there");
    event.fields.emplace_back("HB_AFTER", gone->with_its_node  ? "loss"
                                          : gone->from != node ? "move"
                                                               : "stop");
    event.fields.emplace_back(
        "HB_INTERVAL_MS",
        fmt::format("{}", std::chrono::duration_cast<std::chrono::milliseconds>(away).count()));
    return event;
}

}  // namespace hb::membership
