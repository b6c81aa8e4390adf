#include "tests/ha-lab/chaos/coverage.hpp"

#include <algorithm>
#include <csignal>

#include "daemons/lib/control/exit_code.hpp"

namespace hb::chaos {
namespace {

constexpr std::size_t kKindsOfTurn = 4;

bool has_ended_as_intended(const Command& command) {
    const Kind& kind = *command.step.kind;
    if (kind.claim == Claim::kFilesPass)
        return command.exit_code == static_cast<int>(control::ExitCode::kRefused) ||
               command.exit_code == static_cast<int>(control::ExitCode::kBadConfig);
    return command.exit_code == 0 || (kind.interrupts && command.exit_code == 128 + SIGKILL);
}

}  // namespace

std::set<std::string> kinds_played(const Record& record) {
    std::set<std::string> names;
    for (const Act& act : record.acts)
        if (act.step.kind->command.empty() && act.has_struck) names.emplace(act.step.kind->name);
    for (const Command& command : record.commands)
        if (!command.is_undo && has_ended_as_intended(command))
            names.emplace(command.step.kind->name);
    return names;
}

Coverage::Coverage(const std::vector<Profile>& profiles, const std::vector<std::string>& left_out) {
    for (const Kind& kind : kinds())
        for (const Profile& profile : profiles)
            if (kind.suits(profile)) turns_.emplace(kind.name, 0);
    note({left_out.begin(), left_out.end()});
    due_ = turns_.size();
}

void Coverage::note(const std::set<std::string>& played) {
    for (const std::string& name : played)
        turns_.erase(name);
}

std::vector<std::string> Coverage::take_turn(const Profile& profile) {
    std::vector<std::string> names = missing();
    // A profile that changes its nodes does so in every round anyway.
    std::erase_if(names, [&](const std::string& name) {
        return !find_kind(name)->suits(profile) || find_kind(name)->has(kChangesNodes);
    });
    // A kind that suits every profile has more chances later.
    std::ranges::stable_sort(names, {}, [this](const std::string& name) {
        return std::pair(turns_.at(name), find_kind(name)->fits == nullptr);
    });
    names.resize(std::min(names.size(), kKindsOfTurn));
    for (const std::string& name : names)
        ++turns_.at(name);
    return names;
}

std::vector<std::string> Coverage::missing() const {
    std::vector<std::string> names;
    for (const auto& [name, turns] : turns_)
        names.push_back(name);
    return names;
}

}  // namespace hb::chaos
