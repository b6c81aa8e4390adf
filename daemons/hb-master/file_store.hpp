// The files of `hactl apply` on the disk of this node: in the state directory, with their numbers,
// and from there in the configuration directory.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/config/file_set.hpp"

namespace hb::master {

// Those of the shared files that the directory has, each with its time and its readers.
[[nodiscard]] Result<config::FileSet> read_config_files(const std::string& config_dir);

// Never stored: an empty set.
[[nodiscard]] Result<config::FileSet> read_stored_files(const std::string& state_dir);

// Returns when all is on disk. Interrupted at any moment, the next call with what is stored then
// goes on. What a file said before is kept beside it, as NAME.before-apply; a key rotation keeps no
// such copy, and removes the earlier ones.
[[nodiscard]] Result<void> store_files(const std::string& state_dir, const std::string& config_dir,
                                       config::FileSet set);

// Writes as much as store_files() would, in the same places, and removes it again.
[[nodiscard]] Result<void> try_storing_files(const std::string& state_dir,
                                             const std::string& config_dir,
                                             const config::FileSet& set);

// False: store_files() was interrupted.
[[nodiscard]] bool is_in_place(const config::FileSet& set);
void mark_in_place(config::FileSet& set);

}  // namespace hb::master
