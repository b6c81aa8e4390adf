// Writes hb-resource's files of the table of state. They are in the run directory, so no write
// waits for a disk. A text that cannot be written is kept in this process, to be tried again.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/state_table.hpp"

namespace hb::resource {

// An empty text removes the file.
[[nodiscard]] Result<void> write_run_file(const std::string& run_dir, StateFile file,
                                          const std::string& text);

// Repeats the writes that have failed, and returns one that fails again.
[[nodiscard]] std::optional<HostTrouble> retry_run_files();

}  // namespace hb::resource
