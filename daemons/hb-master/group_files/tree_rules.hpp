// What root does with the files of a group that another node sends: rules S1 to S3 and S6 of
// docs/internals/protocol.md. Pure. The other node knows authkeys, and is believed in nothing else.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/file_set.hpp"
#include "common/config/settings.hpp"
#include "common/model/file_tree.hpp"

namespace hb::master {

using FilesLines = std::vector<config::FilesLine>;
using Urge = config::GroupOffer::Urge;

[[nodiscard]] std::string hash_of(std::string_view content);
[[nodiscard]] std::uint64_t fingerprint_of(const TreeEntry& entry);
[[nodiscard]] std::uint64_t tree_digest(const Tree& tree);  // never 0
[[nodiscard]] std::vector<TreeRoot> roots_of(const Tree& tree, const FilesLines& lines);

struct TreePlace {
    const config::FilesLine* line = nullptr;
    std::string root;
};
// Returns nothing for a path that no line covers, that is excepted, or that is not normal.
[[nodiscard]] std::optional<TreePlace> place_of(const std::string& path, const FilesLines& lines);

// S2. These return the empty text if there is no objection.
[[nodiscard]] std::string why_not_allowed(const TreeEntry& entry, const config::FilesLine& line);
[[nodiscard]] std::string why_too_large(std::size_t files, std::size_t entries, std::size_t bytes);
[[nodiscard]] std::string why_not_a_tree(const Tree& tree, const FilesLines& lines);

// The entries and fingerprints of the answer to that question, without contents.
[[nodiscard]] TreeLetter answer_to(const TreeLetter& question, const Tree& own);
// The files of the node that has answered. It fails unless they are within this node's lines.
[[nodiscard]] Result<Tree> tree_of_peer(const TreeLetter& answer, const Tree& own,
                                        const FilesLines& lines);
// The removals come first, from the inside out. A path that changes between a directory and
// something else has two steps.
[[nodiscard]] std::vector<TreeStep> steps_between(const Tree& before, Tree after);
// Unlike root, a user cannot change a directory that is read-only, even its own. These steps make
// such directories writable first, and give them their modes at the end.
[[nodiscard]] std::vector<TreeStep> with_writable_directories(std::vector<TreeStep> steps,
                                                              const Tree& before);

// Why this node is to get the files of another.
struct Taking {
    Urge urge = Urge::kUnasked;
    TreeVersion version = {};
    bool is_offer = false;  // otherwise this node catches up
    bool is_dry_run = false;
};

// S3 and S7: why this node takes none of the files.
[[nodiscard]] std::string why_not_replaced(const TreeRecord& own, std::uint64_t own_digest,
                                           const TreeLetter& answer, const Taking& taking);
// S6
[[nodiscard]] std::string why_emptied(const std::vector<TreeRoot>& before,
                                      const std::vector<TreeRoot>& after, Urge urge);

// A version with the serial 0 is not added.
[[nodiscard]] TreeRecord with_version(TreeRecord record, TreeVersion version,
                                      std::vector<TreeRoot> roots, std::uint64_t unix_ns);

}  // namespace hb::master
