// The files of a group as values: what a node lists, sends and stores (docs/internals/protocol.md,
// section 18). Nodes compare fingerprints, so a change to fingerprint_of() needs a new format.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/group_files.hpp"

namespace hb {

struct TreeEntry {
    enum class Kind : std::uint8_t { kFile = 1, kDirectory, kLink };

    std::string path;
    Kind kind = Kind::kFile;
    std::uint32_t mode = 0;
    // By name, or a number that has no name. Under `user=`, empty stands for that user's own.
    std::string owner = {};
    std::string group = {};
    std::uint64_t size = 0;
    std::string mark = {};  // the hash of a file, or the target of a link

    // The following are no part of the fingerprint.
    std::uint64_t modified = 0;  // Unix time in nanoseconds
    std::uint64_t stamp = 0;     // while it stays, the file need not be read again; 0: it must be
    bool is_private = false;     // not every user can read it
    bool hides_others = false;   // a directory with entries that are excepted
    std::optional<std::string> content = {};
    // Under `user=`, these name another owner or group on which the access to the entry depends.
    std::string needed_owner = {};
    std::string needed_group = {};
    // It is still as its package wrote it. Only a node that has no agreed version says so (S3).
    bool is_of_package = false;
    HB_FIELDS(TreeEntry, HB_F(path, Bytes{limits::kTreePathBytes}), HB_F(kind),
              HB_F(mode, Within{0, 07777}), HB_F(owner, NameOrNone{limits::kGroupNameBytes}),
              HB_F(group, NameOrNone{limits::kGroupNameBytes}),
              HB_F(size, Within{0, limits::kTreeBytes}), HB_F(mark, Bytes{limits::kTreePathBytes}),
              HB_F(modified), HB_F(stamp), HB_F(is_private), HB_F(hides_others),
              HB_F(content, Bytes{limits::kTreeBytes}),
              HB_F(needed_owner, NameOrNone{limits::kGroupNameBytes}),
              HB_F(needed_group, NameOrNone{limits::kGroupNameBytes}), HB_F(is_of_package))
};
HB_VALUES(TreeEntry::Kind, kFile, kLink)

// Sorted by path, so a directory comes before its entries.
struct Tree {
    std::vector<TreeEntry> entries;
    HB_FIELDS(Tree, HB_F(entries, Most{limits::kTreeEntries}))
};

// How much there is below one path of a `files` line.
struct TreeRoot {
    std::string path;
    std::uint32_t files = 0;  // with the links, and without empty files
    HB_FIELDS(TreeRoot, HB_F(path, Bytes{limits::kTreePathBytes}), HB_F(files))
};

// What a path has held from one version on.
struct PathState {
    std::uint64_t path = 0;   // its fingerprint64()
    std::uint64_t entry = 0;  // its fingerprint_of(); 0: the path does not exist
    std::uint64_t serial = 0;
    HB_FIELDS(PathState, HB_F(path), HB_F(entry), HB_F(serial))
};

// What a node keeps on disk about the files of one group.
struct TreeRecord {
    static constexpr std::size_t kMostVersions = 256;
    static constexpr std::size_t kMostEarlierStates = 2000;

    std::vector<TreeVersion> versions;  // the oldest first; the last one is agreed
    std::uint64_t agreed_at = 0;        // Unix time in nanoseconds
    bool is_new = false;                // `hactl join` sets it
    std::vector<TreeRoot> roots = {};   // of the agreed files
    bool is_by_file = false;            // S7: which kind of digest the agreed version has
    // S3: the states that were applied, or were equal on two nodes. Those of one path are in order.
    std::vector<PathState> history = {};
    std::uint64_t history_from = 0;  // the first serial that `history` covers; 0: none
    // While `is_new`: the fingerprint64() of each path that `hactl join` has promised to keep.
    std::vector<std::uint64_t> own_paths = {};
    // S8: the group has not run on this node since its files were last the agreed ones. Only a
    // group with `auto=on` says so.
    bool has_stood_by = false;
    HB_FIELDS(TreeRecord, HB_F(versions, Most{kMostVersions}), HB_F(agreed_at), HB_F(is_new),
              HB_F(roots, Most{limits::kTreeEntries}), HB_F(is_by_file),
              HB_F(history, Most{3 * limits::kTreeEntries}), HB_F(history_from),
              HB_F(own_paths, Most{limits::kTreeEntries}), HB_F(has_stood_by))

    [[nodiscard]] TreeVersion agreed() const {
        return versions.empty() ? TreeVersion{} : versions.back();
    }
};

// A question for the entries that the asking node lacks, or the answer.
struct TreeLetter {
    std::uint64_t about = 0;  // these three as in the parcels, which are not sealed
    std::uint64_t talk = 0;
    bool is_answer = false;
    // In a question these are of all entries of the asking node, and in an answer of those among
    // them that the answering node does not have.
    std::vector<std::uint64_t> fingerprints = {};

    std::string reader = {};  // the key for the answer
    bool is_to_compare = false;

    std::string problem = {};  // why the answer has nothing else
    std::uint64_t digest = 0;
    TreeRecord record = {};
    std::vector<TreeEntry> entries = {};

    bool is_by_file = false;  // S7; questions and answers have it
    HB_FIELDS(TreeLetter, HB_F(about), HB_F(talk), HB_F(is_answer),
              HB_F(fingerprints, Most{limits::kTreeEntries}), HB_F(reader, Bytes{kReaderKeyBytes}),
              HB_F(is_to_compare), HB_F(problem, Sentence{limits::kTreeTextBytes}), HB_F(digest),
              HB_F(record, OrNone{}), HB_F(entries, Most{limits::kTreeEntries}), HB_F(is_by_file))
};

// One path that differs. `before` is the entry of this node, and `after` that of the other one.
struct TreeStep {
    std::optional<TreeEntry> before;
    std::optional<TreeEntry> after;
    // A journal has these, so that it can be undone whatever ha.cf says by then.
    std::string root = {};
    std::string user = {};
    std::string staging = {};  // the directory in which the new and the old entry wait
    // A comparison has these, if the files are judged one by one.
    bool is_changed_here = false;
    bool is_changed_there = false;
    HB_FIELDS(TreeStep, HB_F(before), HB_F(after), HB_F(root, Bytes{limits::kTreePathBytes}),
              HB_F(user, NameOrNone{limits::kGroupNameBytes}),
              HB_F(staging, Bytes{2 * limits::kTreePathBytes}), HB_F(is_changed_here),
              HB_F(is_changed_there))

    [[nodiscard]] const std::string& path() const { return after ? after->path : before->path; }
};
inline std::string_view fault(const TreeStep& step) {
    return step.before || step.after ? "" : "a step has no entry";
}

// The journal of a switch to other files, or the comparison that `hactl diff` shows.
struct TreeChange {
    std::uint64_t from = 0;  // the digest of this node's files
    TreeVersion to = {};
    std::vector<TreeStep> steps = {};
    TreeRecord record = {};  // what this node stores if the new files stay
    std::string kept = {};   // the directory with the copies of the replaced files
    HB_FIELDS(TreeChange, HB_F(from), HB_F(to, OrNone{}),
              HB_F(steps, Most{2 * limits::kTreeEntries}), HB_F(record, OrNone{}),
              HB_F(kept, Bytes{limits::kTreePathBytes}))
};

// What a child of hb-master has found or made. Each job fills in what it knows.
struct TreeResult {
    std::string problem;  // empty: the job has succeeded
    std::uint64_t digest = 0;
    std::uint64_t newest = 0;  // the latest `modified` of all entries
    std::vector<TreeRoot> roots = {};
    std::optional<std::string> test_failure = {};  // empty: the test passes; none: it did not run
    TreeRecord record = {};
    std::string letter = {};      // sealed
    std::uint32_t count = 0;      // of the paths that differ
    std::string path = {};        // the one that matters most
    std::uint32_t conflicts = 0;  // these two as in TreeDifference
    std::uint32_t own_changes = 0;
    std::vector<PathState> states = {};  // of all entries, without serials
    std::vector<std::string> missing = {};
    bool would_mix = false;  // the problem is that of S8
    bool is_stale = false;   // a file was not as listed, so the last look is out of date
    HB_FIELDS(TreeResult, HB_F(problem, Sentence{limits::kTreeTextBytes}), HB_F(digest),
              HB_F(newest), HB_F(roots, Most{limits::kTreeEntries}),
              HB_F(test_failure, Sentence{limits::kTreeTextBytes}), HB_F(record, OrNone{}),
              HB_F(letter, Bytes{limits::kLetterBytes}), HB_F(count),
              HB_F(path, Sentence{limits::kTreeTextBytes}), HB_F(conflicts), HB_F(own_changes),
              HB_F(states, Most{limits::kTreeEntries}),
              HB_F(missing, Most{GroupFilesState::kMostMissing}, Sentence{limits::kTreeTextBytes}),
              HB_F(would_mix), HB_F(is_stale))
};

[[nodiscard]] inline std::string parent_of(const std::string& path) {
    return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

}  // namespace hb
