#include "daemons/hb-master/group_files/tree_merge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "daemons/hb-master/group_files/tree_history.hpp"

namespace hb::master {
namespace {

enum class Changed : std::uint8_t { kHere, kThere, kOnBoth };

// A path that differs. An entry is null on the node that lacks it.
struct Differing {
    const TreeEntry* own = nullptr;
    const TreeEntry* theirs = nullptr;
    Changed changed = Changed::kOnBoth;
};
using DifferingPaths = std::map<std::string, Differing>;

bool holds_directory(const TreeEntry* entry) {
    return entry != nullptr && entry->kind == TreeEntry::Kind::kDirectory;
}

bool is_of_package(const TreeEntry* entry) {
    return entry != nullptr && entry->is_of_package;
}

DifferingPaths differing_paths(const Tree& own, const Tree& theirs) {
    DifferingPaths all;
    for (const TreeEntry& entry : own.entries)
        all[entry.path].own = &entry;
    for (const TreeEntry& entry : theirs.entries) {
        Differing& one = all[entry.path];
        one.theirs = &entry;
        if (one.own != nullptr && fingerprint_of(*one.own) == fingerprint_of(entry))
            all.erase(entry.path);
    }
    return all;
}

// ---- certificates

// For a name such as privkey12.pem, it returns what follows the role: "12".
std::optional<std::string> after_role(const std::filesystem::path& path) {
    const std::string stem = path.stem();
    for (const std::string_view role : {"cert", "chain", "fullchain", "privkey", "key"})
        if (stem.starts_with(role)) return stem.substr(role.size());
    return std::nullopt;
}

// A certificate and its key get the same text, and any other file gets the empty one.
std::string certificate_of(const std::filesystem::path& path) {
    constexpr std::array<std::string_view, 4> kEndings = {".pem", ".crt", ".cer", ".key"};
    if (!std::ranges::contains(kEndings, path.extension().native())) return {};
    std::filesystem::path directory = path.parent_path();
    if (directory.filename() == "certs" || directory.filename() == "private")
        directory = directory.parent_path();
    return directory / after_role(path).value_or(path.stem());
}

// Empty unless the entry is a link.
std::string target_of(const TreeEntry* entry) {
    if (entry == nullptr || entry->kind != TreeEntry::Kind::kLink) return {};
    return (std::filesystem::path(parent_of(entry->path)) / entry->mark).lexically_normal();
}

// certbot numbers the files of each renewal, and links to the newest ones.
bool is_renewal_of(const TreeEntry* link, const TreeEntry* earlier) {
    const auto number = [](const TreeEntry* entry) {
        return whole_number<unsigned>(after_role(target_of(entry)).value_or(""));
    };
    return number(earlier) && number(link) > number(earlier) &&
           parent_of(target_of(link)) == parent_of(target_of(earlier));
}

// A certificate is of no use with another key, so a conflict in one part holds all of them.
void keep_certificates_whole(DifferingPaths& all) {
    std::set<std::string> held;
    const auto is_held = [&](const std::string& path) {
        return held.contains(certificate_of(path));
    };
    for (const auto& [path, one] : all)
        if (one.changed == Changed::kOnBoth) held.insert(certificate_of(path));
    held.erase("");
    for (const auto& [path, one] : all)
        if (is_held(target_of(one.changed == Changed::kHere ? one.own : one.theirs)) &&
            !certificate_of(path).empty())
            held.insert(certificate_of(path));
    for (auto& [path, one] : all)
        if (is_held(path)) one.changed = Changed::kOnBoth;
}

// The certificates that are newer on this node. Only for a conflict does the time of a file count,
// because --force must still be able to take a bad edit back.
std::set<std::string> newer_certificates(const DifferingPaths& all, Urge urge) {
    std::set<std::string> newer;
    for (const auto& [path, one] : all) {
        if (one.changed == Changed::kThere || one.own == nullptr || one.theirs == nullptr) continue;
        if (is_renewal_of(one.own, one.theirs))
            newer.insert({certificate_of(path), certificate_of(target_of(one.own))});
        else if (urge == Urge::kResolving && one.own->kind == TreeEntry::Kind::kFile &&
                 one.own->mark != one.theirs->mark && one.own->modified > one.theirs->modified)
            newer.insert(certificate_of(path));
    }
    newer.erase("");
    return newer;
}

// ---- directories

// The directories above that path that only one node has.
std::vector<Differing*> lone_directories_above(std::string path, DifferingPaths& all) {
    std::vector<Differing*> found;
    for (;;) {
        path = parent_of(path);
        const auto above = all.find(path);
        if (above == all.end() || path == "/" ||
            holds_directory(above->second.own) == holds_directory(above->second.theirs))
            return found;
        found.push_back(&above->second);
    }
}

bool is_to_be_removed(const Differing& one, bool exists_here) {
    return one.changed == (exists_here ? Changed::kThere : Changed::kHere);
}

// One node may have removed a directory in which the other one has changed something.
void keep_directories_whole(DifferingPaths& all) {
    const auto hold_above = [&all](const std::string& path, bool exists_here) {
        for (Differing* above : lone_directories_above(path, all))
            if (is_to_be_removed(*above, exists_here)) above->changed = Changed::kOnBoth;
    };
    for (const auto& [path, one] : all)
        if (!is_to_be_removed(one, one.own != nullptr)) hold_above(path, one.own != nullptr);
    for (auto& [path, one] : all)
        for (const Differing* above : lone_directories_above(path, all))
            if (above->changed == Changed::kOnBoth) one.changed = Changed::kOnBoth;
    // A backup keeps its directory in place, but not the other files in it.
    for (auto& [path, one] : all) {
        const bool is_here = holds_directory(one.own);
        const TreeEntry* const directory = is_here ? one.own : one.theirs;
        if (is_here == holds_directory(one.theirs) || !directory->hides_others ||
            !is_to_be_removed(one, is_here))
            continue;
        one.changed = Changed::kOnBoth;
        hold_above(path, is_here);
    }
}

// ---- who has changed what

// Whether the other node has had the agreed version, under either kind of digest.
bool is_known_to(const TreeRecord& record, const TreeRecord& other) {
    return std::ranges::any_of(record.versions, [&](const TreeVersion& version) {
        return version.serial == record.agreed().serial &&
               std::ranges::contains(other.versions, version);
    });
}

// A record of 0.3.0 has no history. The other node's history, or files that are unchanged, show
// what its agreed version was.
TreeHistory history_of(const TreeRecord& record, const Tree& tree, const TreeRecord& other) {
    std::vector<PathState> states = record.history;
    // A later record is empty too if all its paths are in conflict.
    if (states.empty() && record.history_from == 0 && is_known_to(record, other))
        for (const PathState& state : other.history)
            if (state.serial <= record.agreed().serial) states.push_back(state);
    TreeHistory history(states);
    if (tree_digest(tree) == record.agreed().digest)
        history.advance(states_of(tree), record.agreed().serial);
    return history;
}

// Whether the files are those of a version that the other node has had before its history began.
bool precedes_history(const TreeRecord& record, const Tree& tree, const TreeRecord& other) {
    const TreeVersion agreed = record.agreed();
    return (other.history_from == 0 || agreed.serial < other.history_from) &&
           tree_digest(tree) == agreed.digest && is_known_to(record, other);
}

void judge_by_history(DifferingPaths& all, const TwoTrees& both) {
    TreeHistory here = history_of(both.record, both.own, both.answer.record);
    TreeHistory there = history_of(both.answer.record, both.theirs, both.record);
    here.advance(states_of(both.own), TreeHistory::kUnapplied);
    there.advance(states_of(both.theirs), TreeHistory::kUnapplied);
    const bool is_behind = precedes_history(both.record, both.own, both.answer.record);
    const bool is_ahead = precedes_history(both.answer.record, both.theirs, both.record);
    const auto judge = [&](std::uint64_t path, const Differing& one) {
        if (is_behind != is_ahead) return is_behind ? Changed::kThere : Changed::kHere;
        if (there.is_ahead_of(here, path)) return Changed::kThere;
        if (here.is_ahead_of(there, path)) return Changed::kHere;
        if (is_renewal_of(one.theirs, one.own)) return Changed::kThere;
        if (is_renewal_of(one.own, one.theirs)) return Changed::kHere;
        if (is_of_package(one.own) == is_of_package(one.theirs)) return Changed::kOnBoth;
        return is_of_package(one.own) ? Changed::kThere : Changed::kHere;
    };
    for (auto& [path, one] : all)
        one.changed = judge(fingerprint64(path), one);
}

void judge_new_host(DifferingPaths& all, const TreeRecord& record) {
    const std::set<std::uint64_t> kept(record.own_paths.begin(), record.own_paths.end());
    for (auto& [path, one] : all) {
        one.changed = Changed::kThere;
        if (one.own == nullptr || !kept.contains(fingerprint64(path))) continue;
        one.changed = one.theirs == nullptr ? Changed::kHere : Changed::kOnBoth;
        for (Differing* above : lone_directories_above(path, all))
            above->changed = above->theirs == nullptr ? Changed::kHere : Changed::kOnBoth;
    }
}

DifferingPaths judged_paths(const TwoTrees& both) {
    DifferingPaths all = differing_paths(both.own, both.theirs);
    if (both.record.is_new)
        judge_new_host(all, both.record);
    else
        judge_by_history(all, both);
    keep_certificates_whole(all);
    keep_directories_whole(all);
    return all;
}

Tree merged_tree(const TwoTrees& both, Urge urge) {
    const bool is_forced = urge == Urge::kForced;
    if (both.record.is_new && is_forced) return both.theirs;
    const DifferingPaths all = judged_paths(both);
    const std::set<std::string> newer = newer_certificates(all, urge);
    std::map<std::string_view, const TreeEntry*> chosen;
    for (const TreeEntry& entry : both.own.entries)
        chosen[entry.path] = &entry;
    for (const auto& [path, one] : all) {
        const bool is_overruled =
            is_forced || (urge == Urge::kResolving && one.changed == Changed::kOnBoth);
        // As on a host that joins, a package's file goes if the sender's admin has removed it.
        const bool is_unwanted = one.theirs == nullptr && is_of_package(one.own);
        if (one.changed == Changed::kThere || is_unwanted ||
            (is_overruled && !newer.contains(certificate_of(path))))
            chosen[path] = one.theirs;
    }
    Tree merged;
    for (const auto& [path, entry] : chosen)
        if (entry != nullptr) merged.entries.push_back(*entry);
    return merged;
}

// This node's history once it has `files`. A path that still differs keeps its past, so that a
// conflict stays one. Any other path also gets the states that this node has missed.
std::vector<PathState> shared_history(const TwoTrees& both, const Tree& files,
                                      std::uint64_t serial) {
    const TreeHistory before = history_of(both.record, both.own, both.answer.record);
    const TreeHistory theirs = history_of(both.answer.record, both.theirs, both.record);
    TreeHistory after = before;
    for (const PathState& state : both.answer.record.history)
        if (state == theirs.last(state.path) && state.serial > before.last(state.path).serial)
            after.copy_path(state.path, theirs);
    after.advance(states_of(files), serial);
    for (const auto& [path, one] : differing_paths(files, both.theirs))
        after.copy_path(fingerprint64(path), before);
    return after.states();
}

}  // namespace

TreeChange compare_trees(const TwoTrees& both) {
    TreeChange change{.from = tree_digest(both.own),
                      .to = {0, both.answer.digest},
                      .steps = steps_between(both.own, both.theirs),
                      .record = both.record};
    const DifferingPaths all = judged_paths(both);
    for (TreeStep& step : change.steps) {
        const Changed changed = all.at(step.path()).changed;
        step.is_changed_here = changed != Changed::kThere;
        step.is_changed_there = changed != Changed::kHere;
    }
    if (!both.record.is_new)
        change.record.history = shared_history(
            both, both.own,
            std::max(both.record.agreed().serial, both.answer.record.agreed().serial));
    return change;
}

TreeResult summary_of(const TreeChange& comparison) {
    TreeResult summary{.problem = {},
                       .digest = comparison.to.digest,
                       .record = comparison.record,
                       .count = static_cast<std::uint32_t>(comparison.steps.size())};
    for (const TreeStep& step : comparison.steps)
        if (step.is_changed_here)
            ++(step.is_changed_there ? summary.conflicts : summary.own_changes);
    // A certificate runs out, and a directory says less than a file in it.
    const auto first = std::ranges::min_element(comparison.steps, {}, [](const TreeStep& step) {
        const TreeEntry& entry = step.after ? *step.after : *step.before;
        return std::tuple(!step.is_changed_here || !step.is_changed_there,
                          certificate_of(entry.path).empty(), holds_directory(&entry),
                          std::string_view(entry.path));
    });
    if (first != comparison.steps.end()) summary.path = first->path();
    return summary;
}

// A database with the log of another version is damaged. Only an edit on a standby is known not to
// be a service's. A standby whose version the sender has never had holds those of a former owner.
bool would_mix(const TwoTrees& both, Urge urge, const FilesLines& lines) {
    const TreeRecord& record = both.record;
    if (!lines.at(0).is_automatic || urge == Urge::kForced || record.is_new ||
        record.versions.empty() || (record.has_stood_by && is_known_to(record, both.answer.record)))
        return false;
    const auto is_own = [](const auto& one) { return one.second.changed == Changed::kHere; };
    return !std::ranges::all_of(judged_paths(both), is_own) &&
           tree_digest(merged_tree(both, urge)) != both.answer.digest;
}

Result<TreeChange> merge_trees(const TwoTrees& both, const Taking& taking, const FilesLines& lines,
                               std::uint64_t unix_ns) {
    const TreeRecord& theirs = both.answer.record;
    const Tree merged = merged_tree(both, taking.urge);
    std::vector<TreeRoot> roots = roots_of(merged, lines);
    TreeChange change{.from = tree_digest(both.own),
                      .to = {taking.version.serial, tree_digest(merged)},
                      .steps = steps_between(both.own, merged)};
    const std::string apply = "hactl apply --files " + shell_word(lines.at(0).group);
    if (would_mix(both, taking.urge, lines))
        return failure(
            fmt::format("both nodes have changed these files, which may belong together, so this "
                        "node takes all "
                        "or none. Run '{} --force' on the node whose files should stay",
                        apply));
    if (change.from != both.answer.digest) {
        std::string why = why_not_replaced(both.record, change.from, both.answer, taking);
        if (why.empty()) why = why_not_a_tree(merged, lines);
        if (!why.empty()) return failure(why + ". See 'hactl diff' and 'hactl status'");
        why = why_emptied(roots_of(both.own, lines), roots, taking.urge);
        if (!why.empty())
            return failure(fmt::format("{}. If that is intended, run '{} --force'", why, apply));
        // With a new version, that node would no longer count as outdated, and would not catch up.
        if (change.steps.empty() && theirs.agreed().serial < both.record.agreed().serial)
            return failure(fmt::format("this node has newer files. Run '{}' on it", apply));
    }
    // A new host may get files that were never applied. The nodes then agree on them as equals.
    TreeVersion version = taking.is_offer ? taking.version : theirs.agreed();
    if (version.digest != both.answer.digest) version = {};
    // Beside the files that it has kept, the nodes would never agree, and `auto=on` never begin.
    if (theirs.versions.empty() && version.serial == 0 && change.to.digest != both.answer.digest)
        version = {1, both.answer.digest};
    change.record = with_version(theirs, version, std::move(roots), unix_ns);
    const std::uint64_t serial = change.record.agreed().serial;
    change.record.is_by_file = both.answer.is_by_file;
    // What a host keeps beside its first files is its admin's.
    change.record.has_stood_by =
        both.record.has_stood_by || (lines.at(0).is_automatic && both.record.versions.empty());
    change.record.history = shared_history(both, merged, serial);
    change.record.history_from = both.record.history_from != 0 ? both.record.history_from : serial;
    return change;
}

}  // namespace hb::master
