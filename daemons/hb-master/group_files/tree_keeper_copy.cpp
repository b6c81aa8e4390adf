// TreeKeeper: sending the files, and taking those of another node.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "daemons/hb-master/group_files/tree_keeper.hpp"

namespace hb::master {
namespace {

constexpr Duration kDecidedWithin = 4min;  // longer than an offer and its reload can take

std::string why_unfit(const TreeResult& look) {
    if (!look.problem.empty()) return look.problem;
    const std::string failure = look.test_failure.value_or("");
    return failure.empty() ? "" : "the test fails: " + failure;
}

}  // namespace

// ---- the sender

bool TreeKeeper::has_change_at_rest(MonoTime now) const {
    return is_automatic() && !is_touched_ && use().is_running && !use().is_in_maintenance &&
           state_.digest != 0 && state_.digest != record_.agreed().digest &&
           state_.test_failure.empty() && now >= changed_at_ + kAtRestFor;
}

// S9. If the reload fails, each offer tries it again.
bool TreeKeeper::load_unasked(MonoTime now) {
    if (!has_change_at_rest(now) || loaded_ == state_.digest || !may_offer(Urge::kUnasked) ||
        std::exchange(is_load_tried_, true))
        return false;
    reload(true, [this](const Result<void>&) { finish(); });
    return true;
}

bool TreeKeeper::take_wish() {
    const MonoTime now = world_.clock.now();
    const TreeVersion agreed = record_.agreed();
    if (!has_change_at_rest(now) || is_working_ || offered_ || agreed.serial == 0 ||
        agreed.serial < highest_serial() || now < copying_.at)
        return false;
    copying_.attempt(now);
    wake();
    return true;
}

// S6
Result<void> TreeKeeper::may_offer(Urge urge) const {
    if (std::string why = why_unfit(found_); !why.empty()) return failure(std::move(why));
    const std::string apply = "hactl apply --files " + shell_word(shown_);
    if (const std::string why = why_emptied(record_.roots, found_.roots, urge); !why.empty())
        return failure(fmt::format("{}. If that is intended, run '{}{}'", why, apply,
                                   urge == Urge::kUnasked ? "" : " --force"));
    // An admin who takes an edit back leaves a new modification time, and a restore does not.
    if (urge < Urge::kAsked && found_.digest != record_.agreed().digest &&
        found_.newest < record_.agreed_at &&
        std::ranges::contains(record_.versions, found_.digest, &TreeVersion::digest))
        return failure(fmt::format(
            "they are earlier files, as after a restore from a backup. To send them anyway, run "
            "'{}'",
            apply));
    if (urge == Urge::kUnasked && world_.clock.now() < changed_at_ + kAtRestFor)
        return failure("they are still changing");
    return {};
}

void TreeKeeper::offer(Urge urge, bool is_dry_run, std::function<void(Result<TreeVersion>)> then) {
    const auto end = [this, urge, then = std::move(then)](const Result<void>& done) {
        finish();
        if (done) return then(offered_ ? offered_->version : TreeVersion{});
        offered_.reset();
        if (urge == Urge::kUnasked) state_.not_copied = done.error().text;
        then(std::unexpected(done.error()));
    };
    order_ = [this, urge, is_dry_run, end] {
        if (!is_recovered_) return end(failure(not_recovered_));
        const auto after_look = [this, urge, is_dry_run, end, was_touched = is_touched_,
                                 changed_at = changed_at_] {
            // A write through a mapping need not change a file's time, and causes no event. That
            // this look has found one only now is no sign that the files are still changing.
            if (!was_touched && !is_touched_) changed_at_ = changed_at;
            if (const Result<void> allowed = may_offer(urge); !allowed) return end(allowed);
            TreeVersion version = record_.agreed();
            const bool has_changed = version.digest != found_.digest;
            if (has_changed || version.serial < highest_serial() || urge >= Urge::kForced)
                version = {highest_serial() + 1, found_.digest};
            const bool needs_reload =
                has_changed || loaded_ != found_.digest || urge >= Urge::kAsked;
            // A renewed certificate must take effect whatever a standby says, and no admin may be
            // watching.
            const bool is_urgent = urge != Urge::kAmongAll && !is_dry_run;
            offered_ = Offered{version, needs_reload && !is_urgent};
            reload(is_urgent && (urge != Urge::kUnasked || loaded_ != found_.digest), end);
        };
        look(true, after_look, /*reads_all=*/true);
    };
    wake();
}

// S9
void TreeKeeper::load(Urge urge, Then then) {
    const auto end = [this, then = std::move(then)](const Result<void>& done) {
        finish();
        then(done);
    };
    const auto reload_if = [this, end](const Result<void>& allowed) {
        allowed ? reload(true, end) : end(allowed);
    };
    order_ = [this, urge, end, reload_if] {
        if (!is_recovered_) return end(failure(not_recovered_));
        look(true, [this, urge, reload_if] {
            if (found_.problem.empty()) return reload_if(may_offer(urge));
            run({.kind = TreeJob::Kind::kTest}, [reload_if](const TreeResult& tested) {
                const std::string why = why_unfit(tested);
                reload_if(why.empty() ? Result<void>() : failure(why));
            });
        });
    };
    wake();
}

void TreeKeeper::commit(Then then) {
    const auto end = [this, then = std::move(then)](const Result<void>& done) {
        offered_.reset();
        finish();
        then(done);
    };
    order_ = [this, end] {
        if (!offered_) return end(failure("the offer has ended; try again"));
        reload(offered_->needs_reload,
               [this, version = offered_->version, end](const Result<void>& reloaded) {
                   if (!reloaded || version == record_.agreed()) return end(reloaded);
                   keep(agreeing(version), end);
               });
    };
    wake();
}

void TreeKeeper::withdraw() {
    offered_.reset();
    wake();
}

bool TreeKeeper::reloads_here() const {
    return std::ranges::any_of(lines_, [this](const config::FilesLine& line) {
        return !line.reload.empty() && (line.reloads_everywhere || use().is_running);
    });
}

// Before its first files, a standby's service has run with the defaults of its package. Many
// programs open no other port at a reload, and some have no reload.
std::vector<std::string> TreeKeeper::units_to_restart() const {
    const bool is_first = record_.versions.empty() && trial_ && trial_->has_steps;
    return is_first && !use().is_running ? units_ : std::vector<std::string>();
}

void TreeKeeper::reload(bool is_needed, Then then) {
    if (!is_needed) return then({});
    const TreeJob job{.kind = TreeJob::Kind::kReload, .restarts = units_to_restart()};
    if (!reloads_here() && job.restarts.empty()) {
        // A start that is under way may have read other files, unless a hold has come before it.
        if (!use().is_starting)
            loaded_ = state_.digest;
        else if (!trial_ || !trial_->is_staged)
            owes_reload_ = true;
        return then({});
    }
    run(job, [this, then = std::move(then)](const TreeResult& done) {
        if (!done.problem.empty()) {
            say("group-files-reload-fails", Level::kError,
                fmt::format("the reload of {} has failed: {}", shown_, done.problem));
            return then(failure("the reload has failed: " + done.problem));
        }
        loaded_ = state_.digest;
        then({});
    });
}

// ---- a receiver

void TreeKeeper::check(const config::GroupOffer& offer, FilesNumber number, Then then) {
    order_ = [this, offer, number, then = std::move(then)] {
        if (!is_recovered_) {
            finish();
            return then(failure(not_recovered_));
        }
        // S8. A further refusal would keep the files from a third node too, and would hide that
        // this one is outdated. It tries to catch up afterwards.
        if (offer.urge == Urge::kUnasked && would_mix_ && !state_.not_copied.empty()) {
            finish();
            return then({});
        }
        trial_ = Trial{.from = number.by,
                       .taking = {offer.urge, offer.version, true, offer.is_dry_run},
                       .offer = number.count,
                       .life = offer.life,
                       .then = then,
                       .was_running = use().is_running};
        try_offer();
    };
    wake();
}

void TreeKeeper::try_offer() {
    const std::uint64_t offered = trial_->taking.version.digest;
    if (state_.digest != offered && !is_touched_) return fetch();
    look(state_.digest == offered, [this, offered] {
        if (found_.digest != offered) return fetch();
        if (!state_.test_failure.empty()) return fail("the test fails: " + state_.test_failure);
        trial_->record = agreeing(trial_->taking.version);
        reload(loaded_ != offered && !trial_->taking.is_dry_run,
               [this](const Result<void>& done) { done ? passed() : fail(done.error().text); });
    });
}

// S3. The peer's report only suggests it, and the sealed answer decides.
bool TreeKeeper::catch_up(MonoTime now) {
    if (!world_.accepts_files || now < copying_.at || (use().is_in_maintenance && !is_new()))
        return false;
    // A new host takes an edit that was never applied only if no peer has better files.
    const auto worth = [](const GroupFilesState& state) {
        return std::pair(state.agreed.serial, state.digest == state.agreed.digest);
    };
    const ipc::PeerFiles* best = nullptr;
    const GroupFilesState* newest = nullptr;
    for (const ipc::PeerFiles& peer : world_.peers) {
        const GroupFilesState* const there = settled_state(peer);
        if (there == nullptr || there->is_new || there->digest == state_.digest) continue;
        const bool is_applied = there->digest == there->agreed.digest;
        if (!is_new() && !(is_applied && there->agreed.serial > record_.agreed().serial)) continue;
        if (newest != nullptr && worth(*newest) >= worth(*there)) continue;
        best = &peer;
        newest = there;
    }
    if (best == nullptr) return false;
    copying_.attempt(now);
    const bool is_applied = newest->digest == newest->agreed.digest;
    trial_ = Trial{.from = best->node,
                   .taking = {.urge = is_new() ? Urge::kAmongAll : Urge::kUnasked,
                              .version = {is_applied ? newest->agreed.serial : 0, newest->digest}},
                   .was_running = use().is_running};
    fetch();
    return true;
}

void TreeKeeper::fetch() {
    if (!world_.accepts_files)
        return fail("this node has 'accept_files off', so its files must be changed there");
    ask(trial_->from, false, [this](Result<Letter> answer) {
        if (!answer) return fail(answer.error().text);
        trial_->is_staged = true;  // the job may be killed at any point
        TreeRecord record = record_;
        record.has_stood_by = has_stood_by();
        run({.kind = TreeJob::Kind::kStage,
             .letter = std::move(*answer),
             .taking = trial_->taking,
             .record = std::move(record)},
            [this](TreeResult staged) {
                would_mix_ = staged.would_mix;
                if (!staged.problem.empty()) return fail(staged.problem);
                trial_->record = std::move(staged.record);
                trial_->digest = staged.digest;
                trial_->has_steps = staged.count > 0;
                when_held([this] { switch_files(); });
            });
    });
}

// S4
void TreeKeeper::when_held(Step then) {
    held_since_ = world_.clock.now();
    world_.changed();
    when_held_ = std::move(then);
    wake();
}

void TreeKeeper::switch_files() {
    trial_->was_running = use().is_running;
    run({.kind = TreeJob::Kind::kSwitch}, [this](const TreeResult& done) {
        if (!done.problem.empty()) return fail(done.problem);
        held_since_.reset();  // the set is whole, so a failover need not wait for its test
        test_new_files();
    });
}

void TreeKeeper::test_new_files() {
    look(true, [this] {
        if (const std::string why = why_unfit(found_); !why.empty()) return fail(why);
        if (found_.digest != trial_->digest)
            return fail("another program has changed the files meanwhile");
        trial_->needs_reload =
            !trial_->taking.is_dry_run &&
            (trial_->has_steps || trial_->digest == trial_->taking.version.digest);
        reload(trial_->needs_reload,
               [this](const Result<void>& done) { done ? passed() : fail(done.error().text); });
    });
}

void TreeKeeper::passed() {
    trial_->passed = world_.clock.now();
    world_.changed();
    if (const Then then = std::exchange(trial_->then, nullptr)) then({});
    wake();
}

// S5
void TreeKeeper::decide(MonoTime now) {
    const Taking& taking = trial_->taking;
    const GroupFilesReport* const report = world_.report_of(trial_->from);
    const GroupFilesState* const there = report == nullptr ? nullptr : report->find(group());
    const bool is_same_life = report != nullptr && fingerprint64(report->reader) == trial_->life;
    const bool is_open =
        is_same_life && now < *trial_->passed + kDecidedWithin &&
        (report->offer < trial_->offer || (report->offer == trial_->offer && report->is_offering));
    const bool is_decided = there != nullptr && there->agreed == taking.version;
    if (taking.is_offer && is_open && (!is_decided || taking.is_dry_run)) return;
    trial_->passed.reset();
    if (taking.is_offer && (!is_decided || taking.is_dry_run)) return take_back();
    const auto end = [this](const Result<void>& kept) {
        if (!kept) return fail(kept.error().text);
        if (trial_->has_steps)
            say("group-files-taken", Level::kInfo,
                fmt::format("this node now has the files of {} from {}", shown_,
                            world_.nodes.at(rank(trial_->from))));
        trial_.reset();
        finish();
    };
    if (!trial_->is_staged && !record_.is_new && record_.agreed() == taking.version) return end({});
    keep(trial_->record, end);
}

void TreeKeeper::fail(const std::string& why) {
    const bool is_watched = trial_->then && trial_->taking.urge != Urge::kUnasked;
    if (!is_watched && std::exchange(state_.not_copied, why) != why)
        say("group-files-not-taken", Level::kWarn,
            fmt::format("this node keeps its files of {}, although {} has other ones: {}", shown_,
                        world_.nodes.at(rank(trial_->from)), why));
    trial_->refusal = why;
    take_back();
}

void TreeKeeper::take_back() {
    if (trial_->is_staged) return when_held([this] { recover(); });
    end_trial();
}

// The sender hears of a failure only now, so that its admin finds the earlier files in place.
void TreeKeeper::end_trial() {
    const std::optional<Trial> trial = std::exchange(trial_, std::nullopt);
    finish();
    world_.changed();
    if (trial && trial->then) trial->then(failure(trial->refusal));
}

}  // namespace hb::master
