// The configuration files that `hactl apply` gives to all nodes: which of them are in force, and
// what nodes tell each other of them (docs/internals/protocol.md, section 13). Plain values.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/fields.hpp"
#include "common/model/ids.hpp"

namespace hb {

// Counts every `hactl apply`, on whichever node. Of two the greater is newer.
struct FilesNumber {
    std::uint64_t count = 0;  // 0: apply was never used
    NodeId by{};              // where it was asked for
    [[nodiscard]] explicit operator bool() const { return count != 0; }
    auto operator<=>(const FilesNumber&) const = default;
    HB_FIELDS(FilesNumber, HB_F(count, Given{}), HB_F(by))
};

// Files are sealed for their readers, each named by a public key (common/wire/sealed_text.hpp).
using ReaderKeys = std::vector<std::string>;
inline constexpr std::size_t kReaderKeyBytes = 32;

// Topic `files`, by hb-membership.
struct FilesTopic {
    // What this node offers to all; or what is in force, for a node that has older files.
    FilesNumber number;
    std::string sealed;  // the files; empty: none
    // The newest offer that this node has looked at, and why it cannot have these files.
    FilesNumber judged;
    std::vector<std::string> problems;
    bool asks = false;  // to see the files of the other nodes (hactl diff)
    std::string shown;  // the answer: its files as they are now, sealed

    std::string reader;       // the key of this node's hb-master
    FilesNumber reader_with;  // the files in force when it was made: new files bring a new key
    ReaderKeys sealed_for;
    std::string asks_for;  // the key of the hactl that asks
    ReaderKeys shown_for;
    std::string not_shown;      // why not
    std::string not_in_effect;  // why the files in force are only on disk here; empty: they are not
    FilesNumber seen;           // F1: the greatest number that this node has offered or looked at
    // In place of `problems` for the files of a group, and if one of them is too long for that
    // list. The limit of that list is part of the format.
    std::string group_problem;
    HB_FIELDS(FilesTopic, HB_F(number, OrNone{}), HB_F(sealed, Bytes{limits::kFilesBytes}),
              HB_F(judged, OrNone{}), HB_F(problems, Most{limits::kFilesProblems}), HB_F(asks),
              HB_F(shown, Bytes{limits::kFilesBytes}), HB_F(reader, Bytes{kReaderKeyBytes}),
              HB_F(reader_with, OrNone{}),
              HB_F(sealed_for, Most{limits::kNodes}, Bytes{kReaderKeyBytes}),
              HB_F(asks_for, Bytes{kReaderKeyBytes}),
              HB_F(shown_for, Most{limits::kNodes}, Bytes{kReaderKeyBytes}), HB_F(not_shown),
              HB_F(not_in_effect), HB_F(seen, OrNone{}),
              HB_F(group_problem, Sentence{limits::kEventTextBytes}))
};
inline std::string_view fault(const FilesTopic& topic) {
    return !topic.sealed.empty() && !topic.number ? "sealed: without a number" : "";
}

}  // namespace hb
