#include "daemons/hb-web/healthz.hpp"

#include <algorithm>
#include <utility>

#include "common/base/group_name.hpp"
#include "common/log/secret_values.hpp"

namespace hb::web {

void Healthz::see(const ClusterStatus& status, MonoTime now) {
    if (!is_fresh(now)) yes_until_.clear();
    heard_ = now;
    std::map<GroupName, MonoTime> next;
    const auto note = [&](const GroupName& name, bool is_yes, bool is_unknown) {
        const auto before = yes_until_.find(name);
        if (is_yes)
            next[name] = kForever;
        else if (is_unknown && before != yes_until_.end())
            next[name] = std::min(before->second, now + kDoubtFor);
    };
    const NodeSummary& self = status.nodes.at(rank(status.self));
    note("", health(status, "").code == 200, !self.leaving);
    for (const GroupSummary& group : status.groups) {
        const auto here = group.by_node.find(status.self);
        const bool is_elsewhere = group.owner && group.owner != status.self;
        const bool is_unknown = here == group.by_node.end() || here->second == GroupState::kUnknown;
        note(group.name, health(status, group.name).code == 200, is_unknown && !is_elsewhere);
    }
    yes_until_ = std::move(next);
}

HealthAnswer Healthz::answer(const ClusterStatus& status, std::string_view group,
                             MonoTime now) const {
    HealthAnswer said = health(status, group);
    if (said.code != 503) return said;
    const auto named = std::ranges::find_if(status.groups, [&](const GroupSummary& g) {
        return is_called(log::without_secret_values(group), g.name, g.label);
    });
    const auto yes =
        yes_until_.find(group.empty() || named == status.groups.end() ? "" : named->name);
    if (yes == yes_until_.end() || yes->second == kForever || now >= yes->second) return said;
    return {200, "a daemon is restarting, so the previous answer is repeated\n"};
}

}  // namespace hb::web
