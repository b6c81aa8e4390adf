#include "daemons/reporters/hb-notify/group_roles.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hb::notify {

// Notify programs compare the reasons in this file, so they must not be reworded.
std::optional<GroupRoles::Role> GroupRoles::role_in(const ClusterStatus& status,
                                                    const GroupSummary& group) {
    const auto at = group.by_node.find(status.self);
    if (at == group.by_node.end()) return std::nullopt;
    switch (at->second) {
        case GroupState::kRunning:
            return Role{"owner", {}};
        case GroupState::kFailed:
            return Role{"unfit", "its stop failed here"};
        case GroupState::kStopped:
            break;
        case GroupState::kUnknown:
        case GroupState::kStarting:
        case GroupState::kStopping:
            return std::nullopt;
    }
    const NodeSummary& here = status.nodes.at(rank(status.self));
    if (here.leaving) return Role{"stopped", {}};
    // Programs act on this word. The group would be down here, or has failed to start.
    const Conditions& all = group.on(status.self);
    const auto repelling =
        std::ranges::find(all, Effect{Outlook::kWouldFail, Impact::kDown}, &Condition::effect);
    if (const Condition* const why =
            repelling != all.end() ? &*repelling : all.find(ConditionKind::kStartFailed))
        return Role{"unfit", why->detail.empty() ? "the node " + in_words(*why) : why->detail};
    if (here.standby) return Role{"unfit", "the node is on standby"};
    if (here.isolated) return Role{"unfit", "the node is isolated"};
    // These are the other reasons for which the status says that the node cannot take over.
    Conditions obstacles = spare_conditions(status, group, status.self);
    obstacles.remove(ConditionKind::kAway);  // a node that is starting keeps its role
    const Condition* const bar = obstacles.first(Outlook::kDefective);
    if (const Condition* const why = bar != nullptr ? bar : obstacles.find(ConditionKind::kNoPing))
        return Role{"unfit", "the node " + in_words(*why)};
    return Role{"standby", {}};
}

std::vector<Event> GroupRoles::take(const ClusterStatus& status, bool anew) {
    std::vector<Event> all;
    std::erase_if(known_, [&](const auto& each) {
        const auto& [group, known] = each;
        if (std::ranges::contains(status.groups, group, &GroupSummary::name)) return false;
        all.push_back(news(group, known.label, {"unfit", "it is not in haresources any more"}));
        return true;
    });
    for (const GroupSummary& group : status.groups) {
        const std::optional<Role> role = role_in(status, group);
        if (!role) continue;
        Known& known = known_[group.name];
        const bool is_news = anew || known.word != role->word;
        known = {group.label, role->word, group.maintenance};
        const bool is_alone = std::ranges::all_of(group.by_node, [&](const auto& on) {
            return on.first == status.self || on.second == GroupState::kStopped;
        });
        const bool has_healed =
            (is_alone || role->word != "owner") && ran_twice_.erase(group.name) > 0;
        const bool is_again = has_healed && role->word == "owner";
        if (is_news || is_again) all.push_back(news(group.name, group.label, *role));
        if (is_again) all.back().fields.emplace_back("HB_AFTER", "split-brain");
    }
    return all;
}

void GroupRoles::hear(const Event& event) {
    for (const auto& [name, value] : event.fields)
        if (event.id == "split-brain" && name == "HB_GROUP") ran_twice_.insert(value);
}

std::vector<Event> GroupRoles::end() {
    std::vector<Event> all;
    for (const auto& [group, known] : known_)
        if (known.word != "stopped" && (known.word != "owner" || !known.is_maintained))
            all.push_back(news(group, known.label, {"stopped", {}}));
    known_.clear();
    return all;
}

Event GroupRoles::news(const GroupName& group, const std::string& label, const Role& role) {
    Event event{
        "group-role",
        Level::kInfo,
        fmt::format("for group {}, this node has the role '{}'{}{}", label.empty() ? group : label,
                    role.word, role.reason.empty() ? "" : ": ", role.reason),
        {{"HB_GROUP", group}, {"HB_ROLE", role.word}}};
    if (!label.empty()) event.fields.emplace_back("HB_LABEL", label);
    if (!role.reason.empty()) event.fields.emplace_back("HB_REASON", role.reason);
    return event;
}

}  // namespace hb::notify
