#include "daemons/hb-master/file_orders.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "common/config/load.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/file_store.hpp"

namespace hb::master {

namespace {

using config::FileSet;
using config::SharedFile;
using ipc::FilesTask;

constexpr Duration kLookAgain = 50ms;      // whether a reload is possible
constexpr Duration kReloadPossible = 15s;  // at most, after a daemon died
constexpr const char* kStage = "/files-to-check";

bool needs_restart(const ReloadOutcome& outcome) {
    return std::ranges::any_of(outcome.changes,
                               [](const ReloadChange& c) { return !c.refused.empty(); });
}

// The key of the witness belongs to the line of ha.cf that names it.
bool is_asked_for(std::string_view name, const std::vector<std::string>& names) {
    return names.empty() ||
           std::ranges::find(names, name == config::kWitnessKeyFile ? "ha.cf" : name) !=
               names.end();
}

// It serves one request.
Result<FileSet> take_proposal(const std::string& run_dir, std::uint64_t proposal) {
    if (proposal == 0) return FileSet{};
    const std::string path = config::proposal_path(run_dir, proposal);
    std::string text = runtime::read_state_file(path).value_or(std::nullopt).value_or("");
    ::unlink(path.c_str());
    Result<FileSet> set = config::parse_file_set(text);
    config::wipe(text);
    if (!set) return failure(path + " is gone: ask again");
    return set;
}

// The keys on disk count as well as those in effect: they are part of what would travel.
Result<FileSet> read_files_to_send(const std::string& config_dir) {
    Result<FileSet> set = read_config_files(config_dir);
    const SharedFile* const authkeys = set ? set->find(config::kAuthkeysFile) : nullptr;
    if (authkeys == nullptr) return set;
    config::AuthKeys keys = config::parse_authkeys(authkeys->text).keys;
    std::string why = config::why_no_files_travel(keys);
    config::wipe(keys);
    if (!why.empty()) return failure(std::move(why));
    return set;
}

}  // namespace

FileOrders::FileOrders(Suite& suite, Reload& reload, std::string program, Restart restart)
    : suite_(suite),
      reload_(reload),
      program_(std::move(program)),
      restart_(std::move(restart)),
      timer_(suite.loop, [this]() noexcept { wait(); }) {}

void FileOrders::carry_out(const ipc::FilesOrder& order) {
    next_ = order;
    if (!is_busy_) begin();
}

void FileOrders::check() noexcept {
    if (process_) process_->check();
}

void FileOrders::begin() {
    if (!next_) return;
    order_ = std::move(*next_);
    next_.reset();
    is_busy_ = true;
    done_ = {.task = order_.task, .number = order_.number, .life = order_.life};
    // A new life of hb-membership may ask for what the last one had asked.
    if (order_.task == FilesTask::kTake && order_.number == suite_.prepared.files.in_force)
        return answer({.ok = true});
    const bool only_seals = order_.task == FilesTask::kShow || order_.task == FilesTask::kGive;
    const Result<void> begun = order_.task == FilesTask::kShow    ? show()
                               : order_.task == FilesTask::kGive  ? give()
                               : order_.task == FilesTask::kOffer ? offer()
                                                                  : open_sealed();
    if (!begun) return refuse(begun.error().text);
    if (only_seals) return answer({.ok = true});
    reload_staged(true, [this](const ReloadOutcome& outcome) { tried(outcome); });
}

// ---- files and seals

// What is shown has no number, so no node takes it for an offer.
Result<void> FileOrders::show() {
    Result<FileSet> set = read_files_to_send(suite_.prepared.options.config_dir);
    if (!set) return std::unexpected(set.error());
    Result<void> sealed = seal(*set);
    wipe(*set);
    return sealed;
}

Result<void> FileOrders::give() {
    if (order_.number != suite_.prepared.files.in_force)
        return failure("other files have just come into force");
    FileSet set = with_history(suite_.prepared.files, suite_.history.history());
    // ha-suite 0.1.0 has stored neither a history nor a time, and the receiver needs one of them.
    if (Result<FileSet> on_disk = read_config_files(suite_.prepared.options.config_dir)) {
        for (SharedFile& file : set.files)
            if (const SharedFile* const here = on_disk->find(file.name);
                file.edited_ms == 0 && here != nullptr && here->text == file.text)
                file.edited_ms = here->edited_ms;
        wipe(*on_disk);
    }
    Result<void> sealed = seal(set);
    wipe(set);
    return sealed;
}

Result<void> FileOrders::offer() {
    const Options& options = suite_.prepared.options;
    Result<FileSet> proposal = take_proposal(options.run_dir, order_.proposal);
    if (!proposal) return std::unexpected(proposal.error());
    Result<FileSet> on_disk = read_files_to_send(options.config_dir);
    if (!on_disk) return std::unexpected(on_disk.error());
    FileSet offered = suite_.prepared.files;
    offered.in_force = order_.number;
    offered.is_forced = proposal->is_forced;
    FileHistory history = suite_.history.history();
    for (const std::string_view name : config::kSharedFiles) {
        if (!is_asked_for(name, order_.names)) continue;
        const SharedFile* const here = on_disk->find(name);
        if (here == nullptr && name == config::kWitnessKeyFile) continue;
        if (here == nullptr) return failure(fmt::format("{}: there is no such file", name));
        SharedFile file = *here;
        file.count = order_.number.count;
        history.note(file);
        if (const SharedFile* const proposed = proposal->find(name)) file.text = proposed->text;
        history.note(file);
        offered.put(std::move(file));
    }
    offered = with_history(std::move(offered), history);
    done_.needs_all = shuts_out_others(offered, suite_.prepared.loaded.keys) ||
                      removes_a_medium(offered, suite_.prepared.loaded.settings.media);
    Result<void> done = seal(offered);
    if (done) done = plan(offered, *on_disk);
    for (FileSet* set : {&offered, &*on_disk, &*proposal})
        wipe(*set);
    return done;
}

Result<void> FileOrders::open_sealed() {
    auto text = suite_.reader.open(order_.sealed, suite_.prepared.loaded.keys);
    if (!text) return std::unexpected(text.error());
    auto offered = config::parse_file_set(*text);
    config::wipe(*text);
    if (!offered) return failure("these files are of another version of ha-suite");
    if (offered->in_force != order_.number)
        return failure("these files are those of another 'hactl apply'");
    auto on_disk = read_config_files(suite_.prepared.options.config_dir);
    if (!on_disk) return std::unexpected(on_disk.error());
    Result<void> done = plan(*offered, *on_disk);
    wipe(*offered);
    wipe(*on_disk);
    return done;
}

Result<void> FileOrders::seal(const FileSet& set) {
    auto sealed = seal_files(set, suite_.prepared.loaded.keys, order_.readers);
    if (!sealed) return std::unexpected(sealed.error());
    done_.sealed = std::move(*sealed);
    return {};
}

Result<void> FileOrders::plan(const FileSet& offered, const FileSet& on_disk) {
    const config::Loaded& running = suite_.prepared.loaded;
    auto made = plan_files(offered,
                           {.on_disk = on_disk,
                            .stored = suite_.prepared.files,
                            .history = suite_.history.history(),
                            .keys = running.keys,
                            .accepts_files = running.settings.accept_files},
                           order_.task != FilesTask::kTake);
    if (!made) return std::unexpected(made.error());
    plan_ = std::move(*made);
    return {};
}

// The configuration as it would be, in a directory of its own. Files that the order does not
// concern have the text that is in effect: an edit that is not finished yet stays out of it.
Result<void> FileOrders::stage() const {
    namespace fs = std::filesystem;
    const std::string directory = suite_.prepared.options.run_dir + kStage;
    std::error_code error;
    fs::remove_all(directory, error);
    if (::mkdir(directory.c_str(), 0700) != 0) return errno_failure(directory);
    for (const fs::directory_entry& entry :
         fs::directory_iterator(suite_.prepared.options.config_dir, error))
        fs::create_symlink(entry.path(), directory / entry.path().filename(), error);
    if (error) return failure(fmt::format("{}: {}", directory, error.message()));
    for (const std::string_view name : config::kSharedFiles) {
        const SharedFile* file = plan_.to_run.find(name);
        if (file == nullptr) file = suite_.prepared.loaded.texts.find(name);
        if (file == nullptr) continue;
        const std::string path = fmt::format("{}/{}", directory, name);
        if (auto done = runtime::replace_durably(path, file->text); !done) return done;
    }
    return {};
}

// ---- the trial, and the real thing

void FileOrders::when_possible(Step what) {
    waiting_ = std::move(what);
    waits_until_ = runtime::now() + kReloadPossible;
    timer_.arm(runtime::now());
}

void FileOrders::wait() noexcept {
    if (!reload_.is_possible() && runtime::now() < waits_until_)
        return timer_.arm(runtime::now() + kLookAgain);
    std::exchange(waiting_, nullptr)();
}

void FileOrders::reload_staged(bool dry_run, Reload::Then then) {
    when_possible([this, dry_run, then = std::move(then)] {
        if (const Result<void> staged = stage(); !staged) return refuse(staged.error().text);
        reload_.ask({.dry_run = dry_run,
                     .who = fmt::format("'hactl apply' of {}", order_.who),
                     .directory = suite_.prepared.options.run_dir + kStage,
                     .then = then});
    });
}

void FileOrders::tried(const ReloadOutcome& outcome) {
    done_.outcome = outcome;
    const bool restarts = order_.may_restart && needs_restart(outcome);
    if (!outcome.ok && !restarts) return answer(outcome);
    write("--try-files", plan_.to_store,
          [this] { order_.task == FilesTask::kTake ? take() : remember_number(); });
}

// F1: no later apply has this number, whatever happens to this node.
void FileOrders::remember_number() {
    FileSet kept = suite_.prepared.files;
    kept.seen = plan_.to_store.seen;
    write("--keep-files", kept, [this] {
        suite_.prepared.files.seen = plan_.to_store.seen;
        answer(done_.outcome);
    });
    wipe(kept);
}

void FileOrders::take() {
    write("--keep-files", plan_.to_store, [this] {
        wipe(suite_.prepared.files);
        suite_.prepared.files = plan_.to_store;
        mark_in_place(suite_.prepared.files);
        suite_.history.note(plan_.to_run);
        suite_.reader.renew();  // F6
        if (!needs_restart(done_.outcome))
            return reload_staged(false, [this](const ReloadOutcome& outcome) { answer(outcome); });
        suite_.log.log(Level::kNotice, "restart-for-files",
                       "this node has taken newer files from the others, which need a restart: "
                       "nothing runs here yet");
        restart_();
        answer(done_.outcome);
    });
}

void FileOrders::write(const char* option, const FileSet& set, Step then) {
    said_.clear();
    runtime::ChildSpec writer{.argv = {program_, "--state-dir", suite_.prepared.options.state_dir,
                                       "--config-dir", suite_.prepared.options.config_dir, option},
                              .program = program_file(program_),
                              .input = to_text(set),
                              .death_signal = SIGKILL};
    waiting_ = std::move(then);
    const auto ended = [this](const runtime::ExitStatus& status) noexcept {
        const std::unique_ptr<runtime::ChildProcess> process = std::move(process_);
        if (status.ok()) return std::exchange(waiting_, nullptr)();
        refuse(fmt::format("the files cannot be kept on disk: {}",
                           said_.empty() ? status.to_string() : said_));
    };
    auto started = runtime::ChildProcess::start(
        suite_.loop, writer,
        {.on_line = [this](std::string_view line) noexcept { said_ = line; }, .on_exit = ended});
    config::wipe(writer.input);
    if (!started) return refuse(started.error().text);
    process_ = std::move(*started);
}

// ---- back to hb-membership

void FileOrders::refuse(std::string why) {
    answer({.text = std::move(why)});
}

void FileOrders::answer(ReloadOutcome outcome) {
    std::error_code ignored;
    std::filesystem::remove_all(suite_.prepared.options.run_dir + kStage, ignored);
    wipe(plan_.to_store);
    wipe(plan_.to_run);
    if (!outcome.ok) done_.sealed.clear();
    done_.outcome = std::move(outcome);
    done_.memory = suite_.files_memory();
    if (DaemonProcess* membership = suite_.find(Program::kMembership)) membership->send(done_);
    is_busy_ = false;
    begin();
}

}  // namespace hb::master
