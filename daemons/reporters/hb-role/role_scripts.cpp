#include "daemons/reporters/hb-role/role_scripts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/secret_values.hpp"

namespace hb::role {

namespace {

constexpr std::string_view kState = "STATE";  // an argument

}  // namespace

Result<RoleScripts> RoleScripts::read(const std::vector<std::string>& words) {
    const Result<std::vector<config::RoleScript>> scripts = config::read_role_words(words);
    if (!scripts) return std::unexpected(scripts.error());
    RoleScripts all;
    for (const config::RoleScript& script : *scripts)
        all.scripts_.push_back({script});
    for (Script& script : all.scripts_)
        script.key = fmt::format(
            "{:016x}", fingerprint64(fmt::format("{}\n{}\n{}\n{}", script.group, script.state,
                                                 script.node, fmt::join(script.argv, "\n"))));
    return all;
}

KnownStates RoleScripts::known_states() const {
    KnownStates states;
    for (const Script& script : scripts_) {
        const auto group = groups_.find(script.group_name);
        const bool is_busy =
            group != groups_.end() && (group->second.running || !group->second.waiting.empty());
        states[script.key] = is_busy ? "" : script.known;
    }
    return states;
}

void RoleScripts::recall(const KnownStates& states) {
    for (Script& script : scripts_)
        if (const auto at = states.find(script.key); at != states.end()) script.known = at->second;
}

void RoleScripts::take(std::string_view line) {
    const nlohmann::json json = nlohmann::json::parse(line, nullptr, false);
    const auto text = [&json](const char* name) {
        const auto found = json.find(name);
        return found == json.end() || !found->is_string() ? "" : found->get<std::string>();
    };
    if (!json.is_object() || text("event") != "group-role") return;
    const std::string name = text("group"), label = text("label"), node = text("host");
    const std::string role = text("role");
    const auto* const known = std::ranges::find(
        config::kRoleStates, role, &std::pair<std::string_view, std::string_view>::first);
    if (known == config::kRoleStates.end()) return;
    const std::string state(known->second);
    Group& group = groups_[name];
    for (Script& script : scripts_) {
        if (log::without_secret_values(script.group) != name && script.group != label) continue;
        if (!script.node.empty() && script.node != node) continue;
        script.group_name = name;
        if (std::exchange(script.known, state) == state && text("after").empty()) continue;
        if (script.state != config::kAnyRoleState && script.state != state) continue;
        std::vector<std::string> argv = script.argv;
        if (script.state == config::kAnyRoleState) std::ranges::replace(argv, kState, state);
        if (group.waiting.size() == kMostWaiting) group.waiting.pop_front();
        group.waiting.push_back(std::move(argv));
    }
}

std::vector<Call> RoleScripts::due(MonoTime now) {
    std::vector<Call> calls;
    for (auto& [name, group] : groups_) {
        if (group.waiting.empty() || (group.running && now < group.waits_until)) continue;
        calls.push_back({++calls_, std::move(group.waiting.front())});
        group.waiting.pop_front();
        group.running = calls_;
        group.waits_until = now + kPatience;
    }
    return calls;
}

void RoleScripts::ended(std::uint64_t call) {
    for (auto& [name, group] : groups_)
        if (group.running == call) group.running.reset();
}

MonoTime RoleScripts::next_deadline() const {
    MonoTime next = kForever;
    for (const auto& [name, group] : groups_)
        if (!group.waiting.empty())
            next = std::min(next, group.running ? group.waits_until : MonoTime{});
    return next;
}

bool RoleScripts::is_idle() const {
    return std::ranges::all_of(groups_, [](const auto& each) {
        return each.second.waiting.empty() && !each.second.running;
    });
}

}  // namespace hb::role
