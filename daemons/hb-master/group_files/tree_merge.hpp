// Judges the files of two nodes one by one: which node has changed a path, and what a receiver
// therefore takes (rule S3 of docs/internals/protocol.md). Pure.
#pragma once

#include <cstdint>

#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master {

struct TwoTrees {
    Tree own;
    TreeRecord record;
    Tree theirs;        // from tree_of_peer()
    TreeLetter answer;  // its entries are not needed
};

// The steps say which node has changed each path. The record also has what is equal on both.
[[nodiscard]] TreeChange compare_trees(const TwoTrees& both);
// What the status needs of such a comparison.
[[nodiscard]] TreeResult summary_of(const TreeChange& comparison);

// S8: whether this node takes nothing, because it would get a mixture of files that belong
// together.
[[nodiscard]] bool would_mix(const TwoTrees& both, Urge urge, const FilesLines& lines);
// What this node takes, or why it takes nothing. `to` has the digest of its files afterwards.
[[nodiscard]] Result<TreeChange> merge_trees(const TwoTrees& both, const Taking& taking,
                                             const FilesLines& lines, std::uint64_t unix_ns);

}  // namespace hb::master
