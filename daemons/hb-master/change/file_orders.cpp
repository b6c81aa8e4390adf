#include "daemons/hb-master/change/file_orders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "common/config/parser.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/secrets.hpp"
#include "daemons/hb-master/change/file_store.hpp"

namespace hb::master {

namespace {

using config::FileSet;
using config::SharedFile;
using ipc::FilesTask;

constexpr Duration kLookAgain = 50ms;      // whether a reload is possible
constexpr Duration kReloadPossible = 15s;  // at most, after a daemon died

constexpr const char* kChangeInProgress =
    "a cluster-wide configuration change is still in progress: see 'hactl status'";

// The key of the witness belongs to the line of ha.cf that names it.
bool is_asked_for(std::string_view name, const std::vector<std::string>& names) {
    return names.empty() ||
           std::ranges::contains(names, name == config::kWitnessKeyFile ? "ha.cf" : name);
}

// The keys on disk count as well as those in effect: they are part of what would travel.
Result<FileSet> read_files_to_send(FilesHost& files) {
    Result<FileSet> set = files.read_files();
    const SharedFile* const authkeys = set ? set->find(config::kAuthkeysFile) : nullptr;
    if (authkeys == nullptr) return set;
    config::AuthKeys keys = config::parse_authkeys(authkeys->text).keys;
    std::string why = config::why_no_files_travel(keys);
    config::wipe(keys);
    if (!why.empty()) return failure(std::move(why));
    return set;
}

}  // namespace

FileOrders::FileOrders(runtime::Clock& clock, MasterHost& host, FilesHost& files,
                       Supervisor& supervisor, ChangeKeeper& keeper, FileSet& stored,
                       GroupOrders* groups)
    : clock_(clock),
      host_(host),
      files_(files),
      supervisor_(supervisor),
      keeper_(keeper),
      stored_(stored),
      groups_(groups),
      timer_(clock, [this]() noexcept { wait(); }) {}

void FileOrders::carry_out(const ipc::FilesOrder& order) {
    next_ = order;
    if (!is_busy_) begin();
}

void FileOrders::begin() {
    if (!next_) return;
    order_ = std::move(*next_);
    next_.reset();
    is_busy_ = true;
    group_.reset();
    done_ = {.task = order_.task, .number = order_.number, .life = order_.life};
    if (order_.task == FilesTask::kLoad) return load_group();
    // A new life of hb-membership may ask for what the last one had asked.
    if (order_.task == FilesTask::kTake && order_.number == stored_.in_force)
        return answer({.ok = true});
    const bool only_seals = order_.task == FilesTask::kShow || order_.task == FilesTask::kGive;
    // N7: the next phase of the change would replace files that are taken now.
    if (!only_seals && is_open(keeper_.change().phase) &&
        !(order_.task == FilesTask::kTake && is_joining()))
        return refuse(kChangeInProgress);
    if (const Result<void> begun = read_order(); !begun) return refuse(begun.error().text);
    if (only_seals) return answer({.ok = true});
    if (group_ || order_.is_wished) {
        if (groups_ == nullptr) return refuse("this node keeps no files of groups");
        return order_.task == FilesTask::kOffer ? offer_group() : follow_group_offer();
    }
    // The new files do not name this node, so it cannot try them.
    if (plan_.to_run.change && plan_.to_run.change->leaving == files_.running().own_node)
        return tried({.ok = true});
    reload_planned(true, [this](const ReloadOutcome& outcome) { tried(outcome); });
}

bool FileOrders::is_joining() const {
    const config::ClusterChange& change = keeper_.change();
    return is_open(change.phase) && change.notice.joining == files_.running().own_node;
}

// ---- files and seals

// This parses texts that nothing has judged yet. A bug in a parser must not end the suite.
Result<void> FileOrders::read_order() try {
    return order_.task == FilesTask::kShow    ? show()
           : order_.task == FilesTask::kGive  ? give()
           : order_.task == FilesTask::kOffer ? offer()
                                              : open_sealed();
} catch (const std::exception& bug) {
    return failure(refusal_for(bug));
}

// What is shown has no number, so no node takes it for an offer.
Result<void> FileOrders::show() {
    Result<FileSet> set = read_files_to_send(files_);
    if (!set) return std::unexpected(set.error());
    Result<void> sealed = seal(*set);
    wipe(*set);
    return sealed;
}

Result<void> FileOrders::give() {
    if (order_.number != stored_.in_force)
        return failure("the files were replaced by another 'hactl apply' in the meantime");
    if (!may_give_files(keeper_.change())) return failure(kChangeInProgress);
    FileSet set = stored_;
    // ha-suite 0.1.0 has stored neither a history nor a time, and the receiver needs one of them.
    if (Result<FileSet> on_disk = files_.read_files()) {
        for (SharedFile& file : set.files)
            if (const SharedFile* const here = on_disk->find(file.name);
                file.edited_ms == 0 && here != nullptr && here->text == file.text)
                file.edited_ms = here->edited_ms;
        // N7: ha-suite 0.2.0 has stored the number of a change without any file.
        for (const SharedFile& running : files_.running().texts.files) {
            const SharedFile* const here = on_disk->find(running.name);
            if (!stored_.files.empty() || here == nullptr) continue;
            SharedFile file = running;
            file.is_closed = here->is_closed;
            file.group = here->group;
            make_unasked(file);
            set.put(std::move(file));
        }
        wipe(*on_disk);
    }
    set = with_history(std::move(set), files_.history());
    Result<void> sealed = seal(set);
    wipe(set);
    return sealed;
}

Result<void> FileOrders::offer() {
    Result<FileSet> proposal =
        order_.proposal == 0 ? FileSet{} : files_.take_proposal(order_.proposal);
    if (!proposal) return std::unexpected(proposal.error());
    group_ = proposal->group;
    if (group_ || order_.is_wished) return {};
    Result<FileSet> on_disk = read_files_to_send(files_);
    if (!on_disk) return std::unexpected(on_disk.error());
    FileSet offered = stored_;
    offered.in_force = order_.number;
    offered.is_forced = proposal->is_forced;
    offered.change = proposal->change;
    offered.is_repair = proposal->is_repair;
    FileHistory history = files_.history();
    for (const std::string_view name : config::kSharedFiles) {
        if (!is_asked_for(name, order_.names)) continue;
        const SharedFile* const here = on_disk->find(name);
        if (here == nullptr && name == config::kWitnessKeyFile) continue;
        if (here == nullptr) return failure(fmt::format("{}: there is no such file", name));
        SharedFile file = *here;
        file.count = order_.number.count;
        history.note(file);
        if (const SharedFile* const proposed = proposal->find(name)) {
            file.text = proposed->text;
            file.edited_ms = std::max(file.edited_ms, proposed->edited_ms);
        }
        history.note(file);
        offered.put(std::move(file));
    }
    offered = with_history(std::move(offered), history);
    // A change that a node misses is taken back (N4).
    done_.needs_all =
        !offered.change && (shuts_out_others(offered, files_.running().keys) ||
                            removes_a_medium(offered, files_.running().settings.media));
    Result<void> done = seal(offered);
    if (done) done = plan(offered, *on_disk);
    for (FileSet* set : {&offered, &*on_disk, &*proposal})
        wipe(*set);
    return done;
}

Result<void> FileOrders::open_sealed() {
    auto text = files_.open(order_.sealed);
    if (!text) return std::unexpected(text.error());
    auto offered = config::parse_file_set(*text);
    config::wipe(*text);
    if (!offered) return failure("these files come from a different version of ha-suite");
    if (offered->in_force != order_.number)
        return failure("the received files come from a different run of 'hactl apply'");
    group_ = offered->group;
    if (group_) return {};
    // N7. A node that joins has got the files from `hactl join`, and an upgrade needs none.
    if (offered->files.empty() && !is_joining() && !offered->change)
        return failure(
            "a peer has sent a configuration version without its files. Run "
            "'hactl diff' to compare the files, and copy those that differ from that peer");
    auto on_disk = files_.read_files();
    if (!on_disk) return std::unexpected(on_disk.error());
    Result<void> done = plan(*offered, *on_disk);
    wipe(*offered);
    wipe(*on_disk);
    return done;
}

Result<void> FileOrders::seal(const FileSet& set) {
    auto sealed = files_.seal(set, order_.readers);
    if (!sealed) return std::unexpected(sealed.error());
    done_.sealed = std::move(*sealed);
    return {};
}

Result<void> FileOrders::plan(const FileSet& offered, const FileSet& on_disk) {
    const config::Loaded& running = files_.running();
    auto made = plan_files(offered,
                           {.on_disk = on_disk,
                            .stored = stored_,
                            .history = files_.history(),
                            .keys = running.keys,
                            .accepts_files = running.settings.accept_files},
                           order_.task != FilesTask::kTake);
    if (!made) return std::unexpected(made.error());
    plan_ = std::move(*made);
    return {};
}

// ---- the trial, and the real thing

void FileOrders::when_possible(Step what) {
    waiting_ = std::move(what);
    waits_until_ = clock_.now() + kReloadPossible;
    timer_.arm(clock_.now());
}

void FileOrders::wait() noexcept {
    if (!supervisor_.reload().is_possible() && clock_.now() < waits_until_)
        return timer_.arm(clock_.now() + kLookAgain);
    std::exchange(waiting_, nullptr)();
}

void FileOrders::reload_planned(bool dry_run, Reload::Then then) {
    when_possible([this, dry_run, then = std::move(then)] {
        // Files that the order does not concern have the text that is in effect, so an edit that is
        // not finished yet stays out of it.
        FileSet texts = files_.running().texts;
        for (const SharedFile& file : plan_.to_run.files)
            texts.put(file);
        supervisor_.reload().ask({.dry_run = dry_run,
                                  .who = fmt::format("'hactl apply' by {}", order_.who),
                                  .texts = {&texts},
                                  .then = then});
        wipe(texts);
    });
}

void FileOrders::tried(const ReloadOutcome& outcome) {
    done_.outcome = outcome;
    const bool is_change = plan_.to_run.change.has_value();
    // F9: the node that offers a repair runs with the right files already.
    const bool is_repaired = plan_.to_run.is_repair && order_.task != FilesTask::kOffer;
    needs_restart_ = config::is_refused(outcome.changes);
    if (!outcome.ok && !(needs_restart_ && (order_.may_restart || is_change || is_repaired)))
        return answer(outcome);
    if (is_change || is_repaired) {
        done_.outcome.ok = true;
        for (ReloadChange& change : done_.outcome.changes)
            change.refused.clear();
    }
    write(FilesHost::Write::kTrial, plan_.to_store, [this] {
        order_.task == FilesTask::kTake ? take() : remember_number(plan_.to_store.seen);
    });
}

// F1: no later apply has this number, whatever happens to this node.
void FileOrders::remember_number(FilesNumber seen) {
    FileSet kept = stored_;
    kept.seen = seen;
    write(FilesHost::Write::kKeep, kept, [this, seen] {
        stored_.seen = seen;
        answer(done_.outcome);
    });
    wipe(kept);
}

void FileOrders::take() {
    // N1: the trial has covered the new texts, but they wait in the record of the change.
    if (plan_.to_run.change) {
        FileSet before = stored_before_switch(plan_, files_.running().texts);
        wipe(plan_.to_store);
        plan_.to_store = std::move(before);
    }
    write(FilesHost::Write::kKeep, plan_.to_store, [this] {
        wipe(stored_);
        stored_ = plan_.to_store;
        mark_in_place(stored_);
        files_.renew_reader();  // F6
        if (plan_.to_run.change)
            return keeper_.begin(plan_.to_run, [this] { answer(done_.outcome); });
        files_.note_texts(plan_.to_run);
        if (!needs_restart_)
            return reload_planned(false, [this](const ReloadOutcome& outcome) { answer(outcome); });
        host_.log({"restart-for-files",
                   Level::kNotice,
                   "the other nodes have newer configuration files, so ha-suite is restarting to "
                   "use them",
                   {}});
        supervisor_.restart();
        answer(done_.outcome);
    });
}

void FileOrders::write(FilesHost::Write how, const FileSet& set, Step then) {
    waiting_ = std::move(then);
    files_.write(how, set, [this](const Result<void>& written) {
        if (written) return std::exchange(waiting_, nullptr)();
        refuse(fmt::format("the files cannot be saved to disk ({})", written.error().text));
    });
}

// ---- the files of a group

void FileOrders::offer_group() {
    if (std::string why = config::why_no_files_travel(files_.running().keys); !why.empty())
        return refuse(std::move(why));
    groups_->offer(group_, order_.number, [this](const Result<config::GroupOffer>& offer) {
        if (!offer) return refuse(offer.error().text);
        FileSet set;
        set.in_force = order_.number;
        set.group = *offer;
        if (const Result<void> sealed = seal(set); !sealed) return refuse(sealed.error().text);
        done_.group = groups_->name_of(*offer);
        done_.version = offer->version;
        done_.outcome.ok = true;
        note_reload(*offer);
        remember_number(std::max(stored_.seen, order_.number));
    });
}

// S9: nothing leaves this node, so neither its key nor a change of the cluster matters.
void FileOrders::load_group() {
    const Result<FileSet> proposal = files_.take_proposal(order_.proposal);
    if (!proposal) return refuse(proposal.error().text);
    group_ = proposal->group;
    if (!group_ || groups_ == nullptr) return refuse("the order names no group with files");
    groups_->load(*group_, [this](const Result<void>& done) {
        if (!done) return refuse(done.error().text);
        note_reload(*group_);
        answer({.ok = true});
    });
}

void FileOrders::note_reload(const config::GroupOffer& offer) {
    if (groups_->has_reloaded(offer))
        done_.outcome.changes = {
            {.what = "reload",
             .wording = "this node has tested the files, and has reloaded the service"}};
}

// Only the node that has made the offer is told to take it.
void FileOrders::follow_group_offer() {
    if (!group_) return refuse("the order has no offer");
    done_.group = groups_->name_of(*group_);
    if (order_.task == FilesTask::kTake)
        return groups_->commit(order_.number, [this](const Result<void>& done) {
            done ? answer({.ok = true}) : refuse(done.error().text);
        });
    // F6: an offer that was recorded cannot be played again.
    if (order_.number <= stored_.seen)
        return refuse("another 'hactl apply' has come first; try again");
    stored_.seen = order_.number;
    groups_->check(*group_, order_.number, [this](const Result<void>& done) {
        if (!done) return refuse(done.error().text);
        done_.outcome.ok = true;
        remember_number(order_.number);
    });
}

// ---- back to hb-membership

void FileOrders::refuse(std::string why) {
    answer({.text = std::move(why)});
}

void FileOrders::answer(ReloadOutcome outcome) {
    wipe(plan_.to_store);
    wipe(plan_.to_run);
    if (!outcome.ok) done_.sealed.clear();
    if (group_) outcome.changes = done_.outcome.changes;
    done_.outcome = std::move(outcome);
    done_.memory = files_.memory();
    host_.send(Program::kMembership, done_);
    is_busy_ = false;
    begin();
}

}  // namespace hb::master
