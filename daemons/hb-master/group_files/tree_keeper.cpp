// TreeKeeper: looking, agreeing and comparing.
#include "daemons/hb-master/group_files/tree_keeper.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/doubling.hpp"
#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "daemons/hb-master/group_files/tree_history.hpp"

namespace hb::master {
namespace {

using JobKind = TreeJob::Kind;

constexpr Duration kAfterTouch = 200ms;  // an editor writes in several steps
constexpr Duration kBetweenTreeLooks = 1s;
constexpr Duration kTreeJobWithin = 45s;  // longer than a test may take
constexpr Duration kHeldAtMost = 5s;      // then another node should get the group
constexpr Duration kFirstPause = 2s;
constexpr Duration kLongestPause = 2min;

// The output of a test has times and process numbers, which are no news.
std::string without_digits(std::string text) {
    std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
    return text;
}

}  // namespace

const GroupFilesReport* TreeWorld::report_of(NodeId node) const {
    const auto peer = std::ranges::find(peers, node, &ipc::PeerFiles::node);
    return peer == peers.end() ? nullptr : &peer->report;
}

void TreeKeeper::Retry::attempt(MonoTime now) {
    pause = Doubling{kFirstPause, kLongestPause}.after(pause);
    at = now + pause;
}

TreeKeeper::TreeKeeper(TreeWorld& world, GroupName group)
    : world_(world),
      state_{.group = std::move(group), .can_go_by_file = true},
      timer_(world.clock, [this]() noexcept { step(); }) {}

void TreeKeeper::configure(FilesLines lines, std::string shown, std::vector<std::string> addresses,
                           std::vector<std::string> late_addresses,
                           std::vector<std::string> units) {
    lines_ = std::move(lines);
    shown_ = std::move(shown);
    addresses_ = std::move(addresses);
    late_addresses_ = std::move(late_addresses);
    units_ = std::move(units);
    look_at_ = test_at_ = kNever;
    is_touched_ = true;
    copying_ = comparing_ = {};
    wake();
}

void TreeKeeper::touched() {
    look_at_ = std::min(look_at_,
                        std::max(world_.clock.now() + kAfterTouch, looked_at_ + kBetweenTreeLooks));
    if (!std::exchange(is_touched_, true)) wake();
}

void TreeKeeper::wake() {
    if (trial_ && !use().is_running) trial_->was_running = false;
    timer_.arm(world_.clock.now());
    const bool was_active = std::exchange(is_active_, use().is_active);
    has_run_ |= is_active_;
    // A service writes its files as it stops, and no look has seen that yet.
    if (was_active && !is_active_ && is_automatic()) touched();
}

// ---- what it says

GroupFilesState TreeKeeper::state() const {
    GroupFilesState state = state_;
    state.agreed = record_.agreed();
    state.is_new = is_new();
    state.is_busy = is_touched_;
    state.is_on_trial = trial_.has_value();
    state.is_all_or_none = is_automatic() && !record_.versions.empty() && !has_stood_by();
    if (!not_recovered_.empty()) state.unusable = not_recovered_;
    if (job_since_ && world_.clock.now() >= *job_since_ + kTreeJobWithin)
        state.unusable = fmt::format("there has been no answer for {} s; a disk may be hung",
                                     kTreeJobWithin / 1s);
    return state;
}

ipc::GroupStanding TreeKeeper::standing() const {
    ipc::GroupStanding standing{.group = group(), .is_held = !is_recovered_ || held_since_};
    if (!not_recovered_.empty())
        standing.no_files = not_recovered_;
    else if (held_since_ && world_.clock.now() >= *held_since_ + kHeldAtMost)
        standing.no_files = "they are being replaced";
    if (lines_.empty()) return standing;
    if (is_new()) standing.no_files = "the host has just joined";
    standing.failed_test = state_.test_failure;
    if (state_.digest == record_.agreed().digest) standing.agreed = state_.digest;
    standing.is_unchecked =
        (state_.digest == 0 && state_.unusable.empty()) || world_.peers.empty() || trial_;
    for (const ipc::PeerFiles& peer : world_.peers)
        if (const GroupFilesState* const there = peer.report.find(group());
            there != nullptr && state_.digest != 0 && !trial_ &&
            there->agreed.serial > record_.agreed().serial && there->agreed.digest != state_.digest)
            standing.old_files = world_.nodes.at(rank(peer.node)) + " has newer ones";
    return standing;
}

void TreeKeeper::say(const char* id, Level level, const std::string& text) {
    world_.host.log({id, level, shortened(text, limits::kEventTextBytes), {{"HB_GROUP", group()}}});
}

// ---- what it knows

ipc::GroupUse TreeKeeper::use() const {
    const auto said = std::ranges::find(world_.use.groups, group(), &ipc::GroupUse::group);
    return said == world_.use.groups.end() ? ipc::GroupUse{} : *said;
}

// Returns null while the files of that peer are not known, or are about to change.
const GroupFilesState* TreeKeeper::settled_state(const ipc::PeerFiles& peer) const {
    const GroupFilesState* const there = peer.report.find(group());
    const bool is_settled = there != nullptr && there->digest != 0 && !there->is_busy &&
                            !there->is_on_trial && !peer.report.is_offering &&
                            there->is_by_file == state_.is_by_file;
    return is_settled ? there : nullptr;
}

std::uint64_t TreeKeeper::highest_serial() const {
    std::uint64_t serial = record_.agreed().serial;
    for (const ipc::PeerFiles& peer : world_.peers)
        if (const GroupFilesState* const there = peer.report.find(group()))
            serial = std::max(serial, there->agreed.serial);
    return serial;
}

TreeRecord TreeKeeper::agreeing(TreeVersion version) const {
    const runtime::WallTime now = world_.clock.wall_time();
    TreeRecord record =
        with_version(record_, version, found_.roots,
                     static_cast<std::uint64_t>((now.seconds * 1'000'000'000) + now.nanoseconds));
    record.is_by_file = state_.is_by_file;
    return with_states(std::move(record), found_.states);
}

// ---- one thing at a time

void TreeKeeper::step() noexcept {
    const MonoTime now = world_.clock.now();
    follow_waits(now);
    if (!is_working_) choose(now);
    arm(now);
    world_.changed();
}

void TreeKeeper::follow_waits(MonoTime now) {
    if (when_held_ && world_.is_obeyed && !use().is_starting) {
        held_since_ = now;
        std::exchange(when_held_, nullptr)();
    }
    if (question_) {
        const NodeId peer = question_->letter.node;
        const GroupFilesReport* const report = world_.report_of(peer);
        const bool is_gone = report == nullptr || report->reader != question_->reader;
        const MonoTime progress = std::max(question_->asked, world_.post.progress_with(peer));
        // An apply does not wait for a comparison.
        if (is_gone || now >= progress + Post::kGiveUp || (order_ && !trial_))
            std::exchange(question_, std::nullopt)
                ->then(failure(world_.nodes.at(rank(peer)) +
                               " does not answer. Files need a network link; a serial line does "
                               "not carry them"));
    }
    if (trial_ && trial_->passed) decide(now);
}

void TreeKeeper::choose(MonoTime now) {
    is_working_ = true;
    if (!is_recovered_ && now >= recovering_.at) return recover();
    if (order_) return std::exchange(order_, nullptr)();
    if (is_recovered_ && !lines_.empty() && !offered_) {
        if (note_standing_by(now)) return;
        if (now >= look_at_) return look(false, [this] { finish(); });
        if (owes_reload_ && world_.is_obeyed && !use().is_starting) {
            owes_reload_ = false;
            return reload(true, [this](const Result<void>&) { finish(); });
        }
        if (!is_touched_ && convert_record()) return;
        if (state_.digest != 0 && !is_touched_ &&
            (agree(now) || complete_history(now) || load_unasked(now) || catch_up(now) ||
             compare(now)))
            return;
    }
    is_working_ = false;
}

void TreeKeeper::arm(MonoTime now) {
    MonoTime next = timer_.armed();
    const auto consider = [&](MonoTime at) {
        if (at > now) next = std::min(next, at);
    };
    if (!lines_.empty()) consider(look_at_);
    for (const Retry* retry : {&recovering_, &agreeing_, &copying_, &comparing_})
        consider(retry->at);
    consider(changed_at_ + kAtRestFor);
    if (job_since_) consider(*job_since_ + kTreeJobWithin);
    if (held_since_) consider(*held_since_ + kHeldAtMost);
    if (question_ || trial_) consider(now + 1s);
    timer_.arm(next);
}

void TreeKeeper::finish() {
    is_working_ = false;
    wake();
}

TreeJob TreeKeeper::complete(TreeJob job) const {
    job.key = config::files_key(group());
    for (const config::FilesLine& line : lines_)
        job.lines.push_back(state_.is_by_file ? config::without_leftovers(line) : line);
    job.is_by_file = state_.is_by_file;
    job.is_owner = use().is_running;
    job.addresses = addresses_;
    job.late_addresses = late_addresses_;
    return job;
}

void TreeKeeper::run(TreeJob job, TreeHost::Done done) {
    job_since_ = world_.clock.now();
    world_.host.run(complete(std::move(job)), [this, done = std::move(done)](TreeResult result) {
        job_since_.reset();
        done(std::move(result));
        wake();
    });
}

// S5. hb-resource holds the group meanwhile.
void TreeKeeper::recover() {
    run({.kind = JobKind::kRecover}, [this](TreeResult result) {
        is_recovered_ = result.problem.empty();
        if (!is_recovered_ && not_recovered_.empty())
            say("group-files-mixed", Level::kError,
                fmt::format("{} cannot start on this node until its files are back: {}", shown_,
                            result.problem));
        if (result.count > 0)
            say("group-files-taken-back", Level::kNotice,
                fmt::format("this node has its earlier files of {} again", shown_));
        // No trial is left that knows what the service has read, and it may have outlived a crash.
        if (trial_ ? !is_recovered_ : result.count > 0 || !not_recovered_.empty())
            owes_reload_ = true;
        not_recovered_ = std::move(result.problem);
        held_since_.reset();
        look_at_ = kNever;
        is_touched_ = true;
        if (is_recovered_) {
            record_ = std::move(result.record);
            if (!trial_) state_.is_by_file = record_.is_by_file || record_.versions.empty();
            recovering_ = {};
        } else {
            recovering_.at = world_.clock.now() + kFirstPause;
        }
        const bool needs_reload =
            trial_ && (trial_->needs_reload || (use().is_running && !trial_->was_running));
        if (!is_recovered_ || !trial_) return end_trial();
        // Peers must not take the digest of the files that are gone for that of this node.
        look(false, [this, needs_reload] {
            reload(needs_reload, [this](const Result<void>&) { end_trial(); });
        });
    });
}

void TreeKeeper::look(bool must_test, Step then, bool reads_all) {
    const MonoTime now = world_.clock.now();
    const bool is_due = must_test || now >= test_at_;
    looked_at_ = now;
    look_at_ = kForever;
    run({.kind = JobKind::kLook, .tested = is_due ? 0 : state_.digest, .reads_all = reads_all},
        [this, then = std::move(then)](TreeResult found) {
            note(found);
            found_ = std::move(found);
            then();
        });
}

void TreeKeeper::note(const TreeResult& found) {
    const bool has_tested = found.test_failure.has_value();
    const MonoTime now = world_.clock.now();
    const bool is_wrong =
        !found.problem.empty() || !found.test_failure.value_or(state_.test_failure).empty();
    if (has_tested) test_at_ = now + (is_wrong ? kLookOften : kLookAtRest);
    is_touched_ = look_at_ != kForever;
    look_at_ = std::min(look_at_, is_wrong ? now + kLookOften : std::max(test_at_, now + 1s));
    if (std::exchange(state_.digest, found.digest) != found.digest) {
        changed_at_ = now;
        is_load_tried_ = false;
        state_.differences.clear();
        comparing_ = agreeing_ = {};
        if (!trial_) {
            state_.not_copied.clear();
            copying_ = {};
        }
        if (!loaded_) loaded_ = found.digest;
    }
    if (state_.unusable != found.problem && !found.problem.empty())
        say("group-files-unusable", Level::kWarn,
            fmt::format("the files of {} cannot be used: {}", shown_, found.problem));
    state_.unusable = found.problem;
    state_.missing = found.missing;
    if (!has_tested || without_digits(*found.test_failure) == without_digits(state_.test_failure))
        return;
    state_.test_failure = *found.test_failure;
    if (!state_.test_failure.empty())
        say("group-files-test-fails", Level::kWarn,
            fmt::format("the files of {} fail their test: {}", shown_, state_.test_failure));
}

void TreeKeeper::keep(const TreeRecord& record, Then then) {
    const auto end = [this, record, then = std::move(then)](const std::string& problem) {
        if (!problem.empty()) return then(failure(problem));
        // A longer history alone does not end the trouble with a copy.
        if (std::exchange(record_, record).agreed_at != record.agreed_at) {
            state_.not_copied.clear();
            copying_ = {};
        }
        agreeing_ = {};
        completed_ = 0;
        then({});
    };
    run({.kind = JobKind::kKeep, .record = record}, [this, record, end](const TreeResult& kept) {
        if (kept.problem.empty() || (trial_ && trial_->is_staged)) return end(kept.problem);
        // The record may be on disk all the same. The files of an apply that was called refused
        // would then spread after the next restart. Without a journal, this job only reads.
        run({.kind = JobKind::kRecover},
            [record, end, problem = kept.problem](const TreeResult& read) {
                end(read.record == record ? "" : problem);
            });
    });
}

// S8. After a power failure, only the record can tell a service's writes from an admin's edit.
bool TreeKeeper::note_standing_by(MonoTime now) {
    const auto has_same_files = [this](const ipc::PeerFiles& peer) {
        const GroupFilesState* const there = settled_state(peer);
        return there != nullptr && there->digest == state_.digest;
    };
    const bool has_sent_all = world_.is_obeyed && !is_active_ && !use().is_starting &&
                              !is_touched_ && state_.digest == record_.agreed().digest &&
                              std::ranges::any_of(world_.peers, has_same_files);
    if (has_sent_all) has_run_ = false;
    const bool stands_by = is_automatic() && (has_sent_all || has_stood_by());
    if (stands_by == record_.has_stood_by || now < agreeing_.at) return false;
    agreeing_.attempt(now);
    TreeRecord record = record_;
    record.has_stood_by = stands_by;
    keep(record, [this](const Result<void>&) { finish(); });
    return true;
}

// S7. The digest in a stored record of 0.3.0 includes backups, so the files are looked at both
// ways.
bool TreeKeeper::convert_record() {
    if (std::exchange(state_.is_by_file, true)) return false;
    state_.differences.clear();
    state_.not_copied.clear();
    copying_ = {};
    is_touched_ = true;
    look(false, [this, digest = found_.digest, roots = found_.roots] {
        if (record_.versions.empty()) return finish();
        TreeRecord record = record_;
        record.is_by_file = state_.is_by_file;
        // The same files may have another digest and another number now, which is no edit.
        if (found_.digest != 0 && !is_touched_) {
            if (loaded_ == digest) loaded_ = found_.digest;
            if (why_emptied(record.roots, roots, Urge::kUnasked).empty())
                record.roots = found_.roots;
            if (digest == record.agreed().digest)
                record = agreeing({record.agreed().serial, found_.digest});
        }
        keep(record, [this](const Result<void>&) { finish(); });
    });
    return true;
}

// A record of 0.3.0 has no history, and an admin may have ended a conflict by hand. Files that only
// some nodes share are not agreed, but their next edit on one of them is no conflict either.
bool TreeKeeper::complete_history(MonoTime now) {
    const bool is_shared = !record_.history.empty() &&
                           std::ranges::any_of(world_.peers, [this](const ipc::PeerFiles& peer) {
                               const GroupFilesState* const there = settled_state(peer);
                               return there != nullptr && there->digest == state_.digest;
                           });
    if ((state_.digest != record_.agreed().digest && !is_shared) || state_.digest == completed_ ||
        now < agreeing_.at)
        return false;
    const TreeRecord record = with_states(record_, found_.states);
    if (record == record_) {
        completed_ = state_.digest;
        return false;
    }
    agreeing_.attempt(now);
    keep(record, [this](const Result<void>&) { finish(); });
    return true;
}

// S3: files that are equal count as agreed, however they came to be so. A new serial needs all
// nodes, because it makes the others catch up.
bool TreeKeeper::agree(MonoTime now) {
    TreeVersion newest =
        record_.agreed().digest == state_.digest ? record_.agreed() : TreeVersion{};
    std::size_t equal = 1;
    for (const ipc::PeerFiles& peer : world_.peers) {
        const GroupFilesState* const there = settled_state(peer);
        if (there == nullptr) continue;
        // That host has joined, and has taken these files beside its own.
        if (newest.serial == 0 && !record_.is_new &&
            there->agreed == TreeVersion{1, state_.digest} && record_.versions.empty())
            newest = there->agreed;
        if (there->digest != state_.digest) continue;
        ++equal;
        if (there->agreed.digest == state_.digest && there->agreed.serial > newest.serial)
            newest = there->agreed;
    }
    if (equal == world_.nodes.size()) {
        state_.not_copied.clear();
        if (newest.serial == 0 || newest.serial < highest_serial())
            newest = {highest_serial() + 1, state_.digest};
    }
    const bool is_news = newest.serial > record_.agreed().serial ||
                         (newest.serial == record_.agreed().serial && newest != record_.agreed());
    if (!(is_news || (record_.is_new && equal > 1)) || now < agreeing_.at) return false;
    agreeing_.attempt(now);
    keep(agreeing(newest), [this](const Result<void>& kept) {
        if (!kept) state_.not_copied = kept.error().text;
        finish();
    });
    return true;
}

bool TreeKeeper::compare(MonoTime now) {
    std::erase_if(state_.differences, [this](const TreeDifference& known) {
        const GroupFilesReport* const report = world_.report_of(known.node);
        const GroupFilesState* const there = report == nullptr ? nullptr : report->find(group());
        return there == nullptr || there->digest != known.digest;
    });
    for (const ipc::PeerFiles& peer : world_.peers) {
        const GroupFilesState* const there = settled_state(peer);
        if (there == nullptr || there->digest == state_.digest) continue;
        const auto known = std::ranges::find(state_.differences, peer.node, &TreeDifference::node);
        if (known != state_.differences.end() && (known->count > 0 || now < comparing_.at))
            continue;
        const auto end = [this, node = peer.node, digest = there->digest](const TreeResult& found) {
            const bool is_good = found.problem.empty() && found.digest == digest;
            if (found.is_stale) touched();
            if (!is_good) comparing_.attempt(world_.clock.now());
            std::erase_if(state_.differences, [&](const auto& one) { return one.node == node; });
            state_.differences.push_back({node, digest, is_good ? found.count : 0,
                                          is_good ? found.path : found.problem, found.conflicts,
                                          found.own_changes});
            if (!is_good || found.record == record_) return finish();
            keep(found.record, [this](const Result<void>&) { finish(); });
        };
        ask(peer.node, true, [this, end](Result<Letter> answer) {
            if (!answer) return end({.problem = answer.error().text});
            run({.kind = JobKind::kCompare, .letter = std::move(*answer), .record = record_}, end);
        });
        return true;
    }
    return false;
}

// ---- letters

void TreeKeeper::ask(NodeId peer, bool is_to_compare, std::function<void(Result<Letter>)> then) {
    const GroupFilesReport* const report = world_.report_of(peer);
    const Letter letter{peer, config::files_key(group()), world_.host.random()};
    const std::string reader = report != nullptr ? report->reader : "";
    run({.kind = JobKind::kAsk, .letter = letter, .reader = reader, .is_to_compare = is_to_compare},
        [this, letter, reader, then = std::move(then)](TreeResult made) {
            if (!made.problem.empty()) return then(failure(made.problem));
            question_ = Question{letter, reader, world_.clock.now(), then};
            Letter question = letter;
            question.sealed = std::move(made.letter);
            world_.post.send(std::move(question));
        });
}

void TreeKeeper::receive(Letter letter) {
    if (!letter.is_answer) {
        const NodeId from = letter.node;
        questions_.insert_or_assign(from, std::move(letter));
        return answer_next();
    }
    if (question_ && question_->letter.talk == letter.talk && question_->letter.node == letter.node)
        std::exchange(question_, std::nullopt)->then(std::move(letter));
}

void TreeKeeper::answer_next() {
    if (is_answering_ || questions_.empty()) return;
    is_answering_ = true;
    Letter question = std::move(questions_.extract(questions_.begin()).mapped());
    const Letter head{question.node, question.about, question.talk, true};
    const bool is_whole = is_recovered_ && !lines_.empty() && !(trial_ && trial_->is_staged);
    world_.host.run(
        complete({.kind = JobKind::kAnswer,
                  .letter = std::move(question),
                  .refusal = is_whole ? "" : "its files are being replaced; try again",
                  .record = record_}),
        [this, head](TreeResult made) {
            is_answering_ = false;
            if (made.is_stale) touched();
            Letter answer = head;
            answer.sealed = std::move(made.letter);
            if (!answer.sealed.empty())
                world_.post.send(std::move(answer));
            else
                say("group-files-not-given", Level::kWarn,
                    fmt::format("a question of {} for the files of {} was not "
                                "answered: {}",
                                world_.nodes.at(rank(head.node)), shown_, made.problem));
            answer_next();
        });
}

}  // namespace hb::master
