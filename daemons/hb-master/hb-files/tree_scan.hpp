// Lists the files of a group as they are on disk. It blocks, so only a child of hb-master calls it.
#pragma once

#include <functional>

#include "daemons/hb-master/group_files/tree_rules.hpp"

namespace hb::master {

// It reads only the files that have changed since `earlier`, and none at all if the tree is too
// large. It adds a watch for each directory to the inotify instance `watches`, unless that is -1.
[[nodiscard]] Result<Tree> scan_tree(const FilesLines& lines, const Tree& earlier, int watches);

// Whether root may test the files, even if they cannot be copied.
[[nodiscard]] Result<void> check_writers(const FilesLines& lines);

// Fills in the content of a file of that listing. It fails if the file has changed since.
[[nodiscard]] Result<void> read_contents(const FilesLines& lines,
                                         const std::vector<TreeEntry*>& entries);

}  // namespace hb::master
