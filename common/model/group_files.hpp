// What each node publishes about the files of its groups (docs/internals/protocol.md, section 18).
// Plain values. They are hints for the status and for the timing: no file is written on their word.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/cluster_files.hpp"
#include "common/model/ids.hpp"

namespace hb {

// Files on which the nodes have agreed. The serial tells a return to earlier files from a node that
// has stayed behind.
struct TreeVersion {
    std::uint64_t serial = 0;  // 0: the nodes have never agreed
    std::uint64_t digest = 0;
    HB_FIELDS(TreeVersion, HB_F(serial), HB_F(digest))
};

// How the files of a peer differ from those of this node.
struct TreeDifference {
    NodeId node{};
    std::uint64_t digest = 0;  // of the peer's files, when they were compared
    std::uint32_t count = 0;   // 0: they could not be compared
    std::string text;          // the path that matters most, or why there was no comparison
    // How many of those paths both nodes have changed, and how many only this node. The peer has
    // changed the rest. Both numbers mean nothing unless the files are judged one by one.
    std::uint32_t conflicts = 0;
    std::uint32_t own_changes = 0;
    HB_FIELDS(TreeDifference, HB_F(node), HB_F(digest), HB_F(count),
              HB_F(text, Sentence{limits::kTreeTextBytes}), HB_F(conflicts), HB_F(own_changes))
};

struct GroupFilesState {
    static constexpr std::size_t kMostMissing = 4;

    GroupName group;
    std::uint64_t digest = 0;  // of the files on disk; 0: not known
    TreeVersion agreed = {};
    bool is_new = false;       // the host has just joined, and still lacks the files
    bool is_busy = false;      // `digest` may be about to change
    bool is_on_trial = false;  // the files are those of another node, and may be taken back
    std::string unusable = {};
    std::string test_failure = {};
    std::string not_copied = {};  // why the last copy that the suite began by itself has failed
    std::vector<TreeDifference> differences = {};
    bool can_go_by_file = false;            // only 0.5.0 reads it
    bool is_by_file = false;                // S7: false until the stored record has been converted
    std::vector<std::string> missing = {};  // paths of the lines that do not exist on this node
    bool is_all_or_none = false;            // S8: the group may have changed them on this node
    HB_FIELDS(GroupFilesState, HB_F(group, Name{limits::kGroupNameBytes}), HB_F(digest),
              HB_F(agreed, OrNone{}), HB_F(is_new), HB_F(is_busy), HB_F(is_on_trial),
              HB_F(unusable, Sentence{limits::kTreeTextBytes}),
              HB_F(test_failure, Sentence{limits::kTreeTextBytes}),
              HB_F(not_copied, Sentence{limits::kTreeTextBytes}),
              HB_F(differences, Most{limits::kNodes}), HB_F(can_go_by_file), HB_F(is_by_file),
              HB_F(missing, Most{kMostMissing}, Sentence{limits::kTreeTextBytes}),
              HB_F(is_all_or_none))
};

// It is empty on a node without a `files` line.
struct GroupFilesReport {
    std::string reader;  // the public key for which peers seal letters; new at each start
    std::vector<GroupFilesState> groups = {};
    std::uint64_t offer = 0;  // the count of this node's newest offer of a group's files
    bool is_offering = false;
    std::uint64_t wishes = 0;  // grows whenever `auto=on` wants an offer
    HB_FIELDS(GroupFilesReport, HB_F(reader, Bytes{kReaderKeyBytes}),
              HB_F(groups, Most{limits::kTreeGroups}), HB_F(offer), HB_F(is_offering), HB_F(wishes))

    [[nodiscard]] const GroupFilesState* find(const GroupName& group) const {
        for (const GroupFilesState& state : groups)
            if (state.group == group) return &state;
        return nullptr;
    }
};

}  // namespace hb
