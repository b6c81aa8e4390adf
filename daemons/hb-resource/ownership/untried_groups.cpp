#include "daemons/hb-resource/ownership/untried_groups.hpp"

#include <fmt/format.h>

#include "common/base/text.hpp"

namespace hb::resource {

void UntriedGroups::judge() {
    if (!known_.view) return;
    bool is_rebuilt = false;
    bool has_word = known_.view->members.size() > 1;
    for (const Member& member : known_.view->members) {
        if (member.node == known_.s.self) continue;
        first_generations_.try_emplace(member.node, member.incarnation.generation);
        const Report* const report = known_.report_of(member.node);
        has_word = has_word && report != nullptr;
        is_rebuilt =
            is_rebuilt || (report != nullptr && report->remembered.contains(known_.s.self));
    }
    if (!is_in_doubt_ || !(has_word || is_rebuilt)) return;
    is_in_doubt_ = false;
    if (!is_rebuilt) return;
    for (const auto& [name, g] : known_.groups) {
        if (g.settings.preferred != known_.s.self || g.is_ours() || !groups_.insert(name).second)
            continue;
        if (known_.s.auto_failback(g.settings))
            outbox_.say_group(
                Level::kWarn, "group-untried", g,
                fmt::format("{} does not move back by itself, because this host has no record of "
                            "its peers, as after a new installation. When the service is ready "
                            "here, run: hactl move {} --back",
                            g.settings.shown(), shell_word(g.settings.shown())));
    }
    save();
}

void UntriedGroups::has_run(const Group& g) {
    if (groups_.erase(g.settings.name) > 0) save();
}

void UntriedGroups::describe(Report& report) const {
    if (!known_.view) return;
    for (const Member& member : known_.view->members)
        if (const auto first = first_generations_.find(member.node);
            first != first_generations_.end() && first->second != member.incarnation.generation)
            report.remembered.insert(member.node);
}

void UntriedGroups::save() {
    std::string text;
    for (const GroupName& name : groups_)
        text.append(name).append("\n");
    outbox_.after_publish(ipc::Store{StateFile::kUntried, text});
}

}  // namespace hb::resource
