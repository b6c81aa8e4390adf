#include "tests/ha-lab/chaos/admin.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <sstream>

#include "daemons/lib/control/exit_code.hpp"
#include "tests/ha-lab/chaos/advice.hpp"
#include "tests/ha-lab/chaos/judges.hpp"

namespace hb::chaos {

void Admin::give(const Step& step, unsigned node, const std::string& words, bool is_undo) {
    if (!stage_.is_awake(node)) return;
    lab::Argv argv = {kHactl};
    std::istringstream all(words);
    for (std::string word; all >> word;)
        argv.push_back(word);
    commands_.push_back({step, is_undo, node, words, {clock_.now(), kNever}});
    running_[commands_.size() - 1] = stage_.node(node).spawn(argv, "hactl");
}

void Admin::expect_data_trouble(const Step& step) {
    data_step_ = step;
    data_step_->group = kDataGroup;
    data_complaints_ = 0;
    has_forced_ = false;
}

void Admin::begin(const Step& step) {
    if (step.kind->has(kRollsBack | kAcceptsLoss)) expect_data_trouble(step);
    if (step.kind->claim == Claim::kGroupStopped) stop_ = step;
    if (step.kind->has(kReplacesHost)) {
        replacement_ = step;
        replacement_tried_ = clock_.now();
    }
    if (!step.kind->remedies.empty()) remedied_[std::string(step.kind->name)] = step;
    if (step.kind->command.empty()) return;
    if (step.kind->narrower_command == "apply haresources") edit_ = step;
    const std::string words = step.fill(step.kind->command);
    if (step.kind->must_be_finished) debts_[words] = {step, clock_.now()};
    give(step, step.desk(), words, false);
    if (step.kind->has(kAcceptsLoss) && stage_.is_awake(step.desk()))
        commands_.back().gives_up = {clock_.now(),
                                     stage_.database()->in_copy(step.node),
                                     {stage_.database()->in_copy(step.desk())}};
}

void Admin::end(const Step& step) {
    if (!step.kind->undo.empty()) give(step, step.node, step.fill(step.kind->undo), true);
    if (step.kind->interrupts) interrupt(step);
}

void Admin::interrupt(const Step& step) {
    for (const auto& [place, process] : running_) {
        const Step& given = commands_[place].step;
        if (given.kind == step.kind && given.at == step.at && !process->has_ended())
            stage_.node(step.desk()).signal(*process, SIGKILL);
    }
}

// A fault may end the command, or the join after it has used up its invitation.
void Admin::see_to_replacement() {
    const Step step = *replacement_;
    if (!stage_.read(step.node, kHaCfPath).empty()) return replacement_.reset();
    const Time waited = clock_.now() - replacement_tried_;
    if (std::ranges::any_of(running_, [&](const auto& one) {
            return commands_[one.first].step.kind == step.kind;
        })) {
        stage_.accept_invitation(step.node);
        if (waited > 15 * kDeadtime) interrupt(step);
    } else if (waited > kDeadtime && stage_.is_awake(step.desk())) {
        replacement_tried_ = clock_.now();
        give(step, step.desk(), step.fill(step.kind->command), false);
        commands_.back().is_tidying = true;
    }
}

void Admin::watch() {
    if (replacement_) see_to_replacement();
    for (auto one = running_.begin(); one != running_.end();) {
        Command& command = commands_[one->first];
        command.exit_code = one->second->exit_code();
        if (!command.exit_code) {
            if (command.step.kind->has(kAddsGuest)) stage_.accept_invitation(kGuest);
            ++one;
            continue;
        }
        command.keys_agree = observer_.keys_agree();
        command.runs_installed = observer_.runs_installed_programs();
        command.span.until = clock_.now();
        if (command.step.kind->has(kRestoresBackup) && !command.is_undo && command.exit_code != 0 &&
            command.exit_code != static_cast<int>(control::ExitCode::kRefused))
            expect_data_trouble(command.step);
        const auto debt = debts_.find(
            command.is_undo ? command.words : command.step.fill(command.step.kind->command));
        if (debt != debts_.end() && command.exit_code == 0 &&
            command.span.from >= debt->second.since)
            debts_.erase(debt);
        one = running_.erase(one);
    }
}

// `hactl node remove` may refuse a node that has an in-sync copy. It is stopped until it has none.
void Admin::free_guest(const Scene& scene) {
    const std::optional<DataLook>& data = scene.looks.front().data;
    if (!data) return;
    const bool is_in_the_way =
        data->in_sync.contains(kGuest) && std::ranges::any_of(debts_, [](const auto& debt) {
            return debt.second.step.kind->has(kRemovesGuest);
        });
    if (has_stopped_guest_ && (!is_in_the_way || clock_.now() >= next_tidying_)) {
        // Another copy has to take its place first, or it would be in sync again.
        if (data->in_sync.size() < 2 && clock_.now() < next_tidying_) return;
        stage_.start_suite(kGuest);
        has_stopped_guest_ = false;
        next_tidying_ = clock_.now();
    } else if (!has_stopped_guest_ && is_in_the_way && running_.empty() && data->all_follow &&
               data->in_sync.size() > 1 && scene.looks.front().maintained.empty() &&
               !scene.looks.front().problems.contains("node-standby")) {
        stage_.stop_suite(kGuest);
        has_stopped_guest_ = true;
        next_tidying_ = clock_.now() + 10 * kDeadtime;
    }
}

bool Admin::force_fullest_copy(const Scene& scene) {
    const std::vector<Commit> commits = stage_.database()->commits();
    Erasure erasure{clock_.now()};
    unsigned fullest = 0;
    std::ptrdiff_t most = -1;
    for (const Look& look : scene.looks) {
        const Numbers copy = stage_.database()->in_copy(look.node);
        erasure.erased.insert(copy.begin(), copy.end());
        const std::ptrdiff_t count = std::ranges::count_if(
            commits, [&](const Commit& commit) { return copy.contains(commit.number); });
        if (count <= most || !is_advised(scene, "data force", look.node)) continue;
        most = count;
        fullest = look.node;
        erasure.left = {copy};
    }
    if (fullest == 0) return false;
    give(*data_step_, fullest, data_step_->fill("data force {group} --yes"), true);
    commands_.back().gives_up = std::move(erasure);
    return true;
}

// The admin acts only on what a status asks for, and has asked for some time.
void Admin::decide_on_data(const Scene& scene) {
    constexpr unsigned kComplaints = 4;
    if (!data_step_ || stage_.database() == nullptr) return;
    std::set<unsigned> waiting;
    unsigned primary = 0;
    bool is_split = false;
    bool is_asked = false;
    for (const Look& look : scene.looks) {
        if (look.data->primary == look.node) primary = look.node;
        if (says_all_well(look)) continue;
        if (look.data->need_admin.contains(look.node)) waiting.insert(look.node);
        is_split |= look.problems.contains("data-split-brain");
        is_asked |= look.problems.contains("data-needs-admin") || look.data->primary == 0;
    }
    data_complaints_ = is_asked || is_split || !waiting.empty() ? data_complaints_ + 1 : 0;
    if (data_complaints_ < kComplaints) return;
    data_complaints_ = 0;
    has_forced_ =
        primary == 0 || waiting.empty() || waiting.contains(primary) || (is_split && !has_forced_);
    // `hactl lost` has chosen a copy already.
    if (data_step_->kind->has(kAcceptsLoss)) has_forced_ = false;
    has_forced_ = has_forced_ && force_fullest_copy(scene);
    if (has_forced_ || primary == 0) return;
    const Database& database = *stage_.database();
    for (const unsigned node : waiting) {
        if (!is_advised(scene, "data rebuild", node)) continue;
        Erasure erasure{clock_.now(), database.in_copy(node), {database.in_copy(primary)}};
        give(*data_step_, node, data_step_->fill("data rebuild {group} --yes"), true);
        commands_.back().gives_up = std::move(erasure);
    }
}

// The only record of an apply that reached no peer is in the state directory of its node.
void Admin::renew_forgotten_applies(const Scene& scene) {
    if (!data_step_ || (data_step_->kind->restores & kState) == 0) return;
    for (const Command& command : commands_ | std::views::drop(first_of_round_))
        if (command.step.kind->must_be_finished && command.step.kind->has(kChangesFiles) &&
            !command.is_tidying && command.node == data_step_->node &&
            is_advised(scene, command.words, command.node))
            debts_.try_emplace(command.words, Debt{command.step, clock_.now()});
}

// A change of the nodes takes an edit along that was not applied yet. If the change is taken back,
// the edit is kept beside the file.
void Admin::fetch_edit_put_aside(const Scene& scene) {
    if (!edit_ || scene.without_last_edit.size() < scene.looks.size()) return;
    const std::string aside = stage_.read(edit_->node, std::string(kGroupsPath) + ".not-applied");
    if (!aside.contains(stage_.last_edit())) return;
    stage_.node(edit_->node).write_file(kGroupsPath, aside);
    debts_[edit_->fill(edit_->kind->command)] = {*edit_, clock_.now()};
}

void Admin::tidy_up(const Scene& scene) {
    free_guest(scene);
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
                if (look.problems.contains(std::string(remedy.problem)) &&
                    (remedy.command != kCleanup || is_advised(scene, kCleanup, look.node)))
                    due[std::string(remedy.command)] = &step;
        for (const auto& [words, step] : due)
            give(*step, look.node, words, true);
    }
    // The start may have been refused, or its node may have been away.
    for (const std::string& group : scene.looks.front().stopped) {
        if (!stop_) break;
        stop_->group = group;
        give(*stop_, scene.looks.front().node, stop_->fill(stop_->kind->undo), true);
    }
    decide_on_data(scene);
    renew_forgotten_applies(scene);
    fetch_edit_put_aside(scene);
    if (!debts_.empty()) {
        // One at a time and in turn, because one of them may be refused until another is through.
        const auto turn = static_cast<std::ptrdiff_t>(repetitions_++ % debts_.size());
        const auto& [words, debt] = *std::next(debts_.begin(), turn);
        const std::string narrower(debt.step.kind->narrower_command);
        // A node whose state has gone back no longer knows which edit came first.
        if (data_step_ && data_step_->kind->has(kRollsBack) &&
            is_advised(scene, words + " --resolve", debt.step.node))
            give(debt.step, debt.step.node, words + " --resolve", false);
        else if (!is_inviting || !debt.step.kind->has(kAddsGuest))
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
