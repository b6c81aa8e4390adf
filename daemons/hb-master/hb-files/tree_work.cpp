#include "daemons/hb-master/hb-files/tree_work.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/runtime/package_manager.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/hb-master/group_files/tree_history.hpp"
#include "daemons/hb-master/group_files/tree_merge.hpp"
#include "daemons/hb-master/hb-files/tree_commands.hpp"
#include "daemons/hb-master/hb-files/tree_scan.hpp"
#include "daemons/hb-master/hb-files/tree_switch.hpp"
#include "daemons/lib/shared/tree_access.hpp"
#include "proto/codec.hpp"

namespace hb::master {
namespace {

// The same seals carry configuration files, which begin with another line.
constexpr std::string_view kLetterHead = "ha-suite group files 1\n";
constexpr const char* kOtherRules = "a node has just changed its release; try again";
// For `hactl diff`.
constexpr std::size_t kMostShownBytes = std::size_t{64} * 1024;
constexpr std::size_t kMostShownOfAll = std::size_t{512} * 1024;

bool is_public_text(const std::string& content) {
    return !content.contains('\0') && !content.contains("PRIVATE KEY");
}

// The entries whose content `hactl diff` may show get it.
Result<void> read_public(const FilesLines& lines, std::vector<TreeEntry*> entries) {
    std::size_t bytes = 0;
    std::erase_if(entries, [&bytes](const TreeEntry* entry) {
        return entry->is_private || entry->size > kMostShownBytes ||
               (bytes += entry->size) > kMostShownOfAll;
    });
    Result<void> done = read_contents(lines, entries);
    for (TreeEntry* entry : entries)
        if (entry->content && !is_public_text(*entry->content)) entry->content.reset();
    return done;
}

// The scripts of packages make links to their files, such as those in sites-enabled.
void mark_package_files(std::vector<TreeEntry>& entries) {
    const auto file_of = [](const TreeEntry& entry) -> std::string {
        if (entry.kind != TreeEntry::Kind::kLink) return entry.path;
        return (std::filesystem::path(parent_of(entry.path)) / entry.mark).lexically_normal();
    };
    std::set<std::string> files;
    for (const TreeEntry& entry : entries)
        if (entry.kind != TreeEntry::Kind::kDirectory) files.insert(file_of(entry));
    const std::set<std::string> untouched = runtime::untouched_among(files);
    for (TreeEntry& entry : entries)
        entry.is_of_package = untouched.contains(file_of(entry));
}

// On a rebuilt host, a package's script has made them for an empty database. With those settings,
// the cluster's database would refuse its clients.
void mark_database_settings(const FilesLines& lines, std::vector<TreeEntry>& entries) {
    for (TreeEntry& entry : entries)
        for (const config::FilesLine& line : lines)
            entry.is_of_package |=
                entry.path.ends_with(".conf") && config::is_driver_file(line, entry.path);
}

class TreeWork {
  public:
    TreeWork(const TreeJob& job, const TreeBench& bench)
        : job_(job), bench_(bench), store_(bench.state_dir, job.key) {}

    [[nodiscard]] TreeResult run() {
        if (const Result<void> done = work(); !done)
            result_ = {.problem = done.error().text,
                       .would_mix = result_.would_mix,
                       .is_stale = result_.is_stale};
        return std::move(result_);
    }

  private:
    [[nodiscard]] Result<void> work() {
        using enum TreeJob::Kind;
        switch (job_.kind) {
            case kRecover:
                return recover();
            case kLook:
                return look();
            case kTest:
                return check_writers(job_.lines).transform([this] {
                    result_.test_failure = run_tests(job_);
                });
            case kAsk:
                return ask();
            case kAnswer:
                return answer();
            case kCompare:
                return compare();
            case kStage:
                return stage();
            case kSwitch:
                lock(job_.key);
                return store_.switch_over();
            case kKeep:
                lock(job_.key);
                return store_.keep(job_.record);
            case kReload:
                result_.problem = run_reloads(job_);
                return {};
        }
        return {};
    }

    // A child of the last hb-master may not have died yet.
    void lock(std::uint64_t key) {
        const std::string directory = config::files_directory(bench_.state_dir, key);
        lock_.reset(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
        if (lock_) ::flock(lock_.get(), LOCK_EX);
    }

    [[nodiscard]] Result<void> recover() {
        // The group may have had another name when a switch was interrupted.
        std::error_code ignored;
        for (const auto& other : std::filesystem::directory_iterator(
                 parent_of(config::files_directory(bench_.state_dir, job_.key)), ignored)) {
            const auto key = whole_number<std::uint64_t>(other.path().filename().string(), 16);
            if (!key || std::ranges::contains(bench_.keys_in_use, *key)) continue;
            lock(*key);
            std::ignore = TreeStore(bench_.state_dir, *key).recover();
        }
        lock(job_.key);
        const Result<bool> is_undone = store_.recover();
        if (!is_undone) return std::unexpected(is_undone.error());
        result_.count = *is_undone ? 1 : 0;
        result_.record = store_.record();
        return {};
    }

    [[nodiscard]] std::string listing_path() const {
        return config::files_directory(bench_.run_dir, job_.key) + "/listing";
    }

    // A write through a mapping need not change a file's time, so its remembered hash would stay
    // wrong for ever.
    void forget_listing() {
        std::error_code ignored;
        std::filesystem::remove(listing_path(), ignored);
        result_.is_stale = true;
    }

    // The listing is only a cache, so a failure to save it is none.
    [[nodiscard]] Result<Tree> scan() const {
        const std::string path = listing_path();
        const std::string text = read_own_file(path).value_or(std::nullopt).value_or("");
        const Tree earlier = proto::decode<Tree>(text).value_or(Tree{});
        const bool is_look = job_.kind == TreeJob::Kind::kLook;
        Result<Tree> tree =
            scan_tree(job_.lines, job_.reads_all ? Tree{} : earlier, is_look ? bench_.watches : -1);
        if (is_look && tree && *tree != earlier && make_own_directories(parent_of(path)))
            std::ignore = runtime::replace_state_file(path, proto::encode(*tree));
        return tree;
    }

    [[nodiscard]] Result<void> look() {
        const Result<Tree> tree = scan();
        if (!tree) return std::unexpected(tree.error());
        result_.digest = tree_digest(*tree);
        result_.roots = roots_of(*tree, job_.lines);
        for (const TreeEntry& entry : tree->entries)
            result_.newest = std::max(result_.newest, entry.modified);
        result_.states = states_of(*tree);
        for (const TreeRoot& root : result_.roots)
            if (result_.missing.size() < GroupFilesState::kMostMissing &&
                !std::ranges::binary_search(tree->entries, root.path, {}, &TreeEntry::path))
                result_.missing.push_back(root.path);
        if (result_.digest != job_.tested) result_.test_failure = run_tests(job_);
        store_.remove_old_copies();
        return {};
    }

    // ---- letters (S1)

    [[nodiscard]] Result<void> seal(const TreeLetter& letter, const std::string& reader) {
        if (reader.empty()) return failure("the other node has not said its key yet; try again");
        Result<std::string> sealed = wire::seal_text(
            std::string(kLetterHead) + proto::encode(letter), bench_.keys, {reader});
        if (!sealed) return std::unexpected(sealed.error());
        result_.letter = std::move(*sealed);
        return {};
    }

    [[nodiscard]] Result<TreeLetter> open() const {
        const Result<std::string> text = bench_.reader.open(job_.letter.sealed, bench_.keys);
        if (!text) return std::unexpected(text.error());
        if (!text->starts_with(kLetterHead))
            return failure("the other node runs a different version of ha-suite");
        auto letter = proto::decode<TreeLetter>(std::string_view(*text).substr(kLetterHead.size()));
        if (letter && (letter->about != job_.key || letter->talk != job_.letter.talk ||
                       letter->is_answer != job_.letter.is_answer))
            return failure("the other node has answered another question");
        if (letter && !letter->problem.empty())
            return failure("the other node cannot send its files: " + letter->problem);
        return letter;
    }

    [[nodiscard]] Result<void> ask() {
        const Result<Tree> own = scan();
        if (!own) return std::unexpected(own.error());
        TreeLetter question{.about = job_.key,
                            .talk = job_.letter.talk,
                            .reader = bench_.reader.public_key(),
                            .is_to_compare = job_.is_to_compare,
                            .is_by_file = job_.is_by_file};
        for (const TreeEntry& entry : own->entries)
            question.fingerprints.push_back(fingerprint_of(entry));
        return seal(question, job_.reader);
    }

    [[nodiscard]] Result<TreeLetter> files_for(const TreeLetter& question) {
        if (question.is_by_file != job_.is_by_file) return failure(kOtherRules);
        const Result<Tree> own = job_.refusal.empty() ? scan() : failure(job_.refusal);
        if (!own) return std::unexpected(own.error());
        TreeLetter letter = answer_to(question, *own);
        letter.record = job_.record;
        if (job_.record.versions.empty()) mark_package_files(letter.entries);
        std::vector<TreeEntry*> all;
        for (TreeEntry& entry : letter.entries)
            all.push_back(&entry);
        const Result<void> read =
            question.is_to_compare ? read_public(job_.lines, all) : read_contents(job_.lines, all);
        if (read) return letter;
        forget_listing();
        return std::unexpected(read.error());
    }

    [[nodiscard]] Result<void> answer() {
        const Result<TreeLetter> question = open();
        if (!question) return std::unexpected(question.error());
        Result<TreeLetter> letter = files_for(*question);
        if (!letter)
            letter = TreeLetter{.about = job_.key,
                                .talk = question->talk,
                                .is_answer = true,
                                .problem = letter.error().text};
        return seal(*letter, question->reader);
    }

    [[nodiscard]] Result<TwoTrees> read_both() const {
        Result<TreeLetter> letter = open();
        if (!letter) return std::unexpected(letter.error());
        if (letter->is_by_file != job_.is_by_file) return failure(kOtherRules);
        Result<Tree> own = scan();
        if (!own) return std::unexpected(own.error());
        Result<Tree> theirs = tree_of_peer(*letter, *own, job_.lines);
        if (!theirs) return std::unexpected(theirs.error());
        letter->entries.clear();
        if (job_.record.versions.empty()) {
            mark_package_files(own->entries);
            if (!job_.is_owner && !letter->record.versions.empty())
                mark_database_settings(job_.lines, own->entries);
        }
        return TwoTrees{std::move(*own), job_.record, std::move(*theirs), std::move(*letter)};
    }

    [[nodiscard]] Result<void> compare() {
        Result<TwoTrees> both = read_both();
        if (!both) return std::unexpected(both.error());
        TreeChange change = compare_trees(*both);
        result_ = summary_of(change);
        change.record = {};
        std::vector<TreeEntry*> own;
        for (TreeStep& step : change.steps)
            if (step.before) own.push_back(&*step.before);
        const std::string path =
            config::comparison_path(bench_.run_dir, job_.key, job_.letter.node);
        Result<void> done = read_public(job_.lines, own);
        if (!done) forget_listing();
        if (done) done = make_own_directories(parent_of(path));
        if (done) done = runtime::replace_state_file(path, proto::encode(change));
        return done;
    }

    [[nodiscard]] Result<void> stage() {
        Result<TwoTrees> both = read_both();
        if (!both) return std::unexpected(both.error());
        const runtime::WallTime now = runtime::wall_time();
        Result<TreeChange> change = merge_trees(
            *both, job_.taking, job_.lines,
            static_cast<std::uint64_t>((now.seconds * 1'000'000'000) + now.nanoseconds));
        if (!change) {
            result_.would_mix = would_mix(*both, job_.taking.urge, job_.lines);
            return std::unexpected(change.error());
        }
        result_ = summary_of(*change);
        change->steps = with_writable_directories(std::move(change->steps), both->own);
        lock(job_.key);
        return store_.stage(std::move(*change), job_.lines, !job_.taking.is_dry_run);
    }

    const TreeJob& job_;
    const TreeBench& bench_;
    const TreeStore store_;
    runtime::UniqueFd lock_;
    TreeResult result_;
};

}  // namespace

TreeResult do_tree_job(const TreeJob& job, const TreeBench& bench) {
    return TreeWork(job, bench).run();
}

}  // namespace hb::master
