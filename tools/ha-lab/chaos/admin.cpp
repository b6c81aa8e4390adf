#include "tools/ha-lab/chaos/admin.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>

namespace hb::chaos {

void Admin::give(const Step& step, unsigned node, const std::string& words, bool is_undo) {
    if (!stage_.node(node).is_on()) return;
    lab::Argv argv = {kHactl};
    std::istringstream all(words);
    for (std::string word; all >> word;)
        argv.push_back(word);
    commands_.push_back({step, is_undo, node, words, {clock_.now(), kNever}});
    running_[commands_.size() - 1] = stage_.node(node).spawn(argv, "hactl");
}

void Admin::begin(const Step& step) {
    if (!step.kind->remedies.empty()) remedied_[std::string(step.kind->name)] = step;
    if (step.kind->command.empty()) return;
    const std::string words = step.fill(step.kind->command);
    if (step.kind->must_be_finished) debts_[words] = {step, clock_.now()};
    give(step, step.node, words, false);
}

void Admin::end(const Step& step) {
    if (!step.kind->undo.empty()) give(step, step.node, step.fill(step.kind->undo), true);
    if (!step.kind->interrupts) return;
    for (const auto& [place, process] : running_) {
        const Step& given = commands_[place].step;
        if (given.kind == step.kind && given.at == step.at && !process->has_ended())
            stage_.node(step.node).signal(*process, SIGKILL);
    }
}

void Admin::watch() {
    for (auto one = running_.begin(); one != running_.end();) {
        Command& command = commands_[one->first];
        command.exit_code = one->second->exit_code();
        if (!command.exit_code) {
            if (command.step.kind->has(kAddsGuest)) stage_.accept_invitation();
            ++one;
            continue;
        }
        command.keys_agree = observer_.keys_agree();
        command.span.until = clock_.now();
        const auto debt = debts_.find(
            command.is_undo ? command.words : command.step.fill(command.step.kind->command));
        if (debt != debts_.end() && command.exit_code == 0 &&
            command.span.from >= debt->second.since)
            debts_.erase(debt);
        one = running_.erase(one);
    }
}

void Admin::tidy_up(const Scene& scene) {
    // The nodes have to find each other by themselves.
    const bool are_together = std::ranges::all_of(
        scene.looks, [&](const Look& look) { return look.members == scene.looks.size(); });
    // `hactl node add` waits for its join, and may ask the admin to tidy up first.
    const bool is_busy = std::ranges::any_of(running_, [this](const auto& one) {
        return !commands_[one.first].step.kind->has(kAddsGuest);
    });
    const bool is_inviting = !running_.empty();
    if (!are_together || is_busy || clock_.now() < next_tidying_) return;
    next_tidying_ = clock_.now() + kDeadtime;
    const std::size_t before = commands_.size();
    for (const Look& look : scene.looks) {
        std::map<std::string, const Step*> due;
        for (const auto& [name, step] : remedied_)
            for (const Remedy& remedy : step.kind->remedies)
                if (look.problems.contains(std::string(remedy.problem)))
                    due[std::string(remedy.command)] = &step;
        for (const auto& [words, step] : due)
            give(*step, look.node, words, true);
    }
    if (!debts_.empty()) {
        // One at a time and in turn, because one of them may be refused until another is through.
        const auto turn = static_cast<std::ptrdiff_t>(repetitions_++ % debts_.size());
        const auto& [words, debt] = *std::next(debts_.begin(), turn);
        const std::string narrower(debt.step.kind->narrower_command);
        if (!is_inviting || !debt.step.kind->has(kAddsGuest))
            give(debt.step, debt.step.node,
                 debts_.size() > 1 && !narrower.empty() ? narrower : words, false);
    }
    for (std::size_t place = before; place < commands_.size(); ++place)
        commands_[place].is_tidying = true;
}

std::vector<std::string> Admin::unfinished() const {
    std::set<std::string> all;
    for (const auto& [place, process] : running_)
        all.insert(commands_[place].words);
    for (const auto& [words, debt] : debts_)
        all.insert(words);
    return {all.begin(), all.end()};
}

}  // namespace hb::chaos
