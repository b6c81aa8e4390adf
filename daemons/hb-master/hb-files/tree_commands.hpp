// Runs the `test` and `reload` of `files` lines. It blocks, so only a child of hb-master calls it.
#pragma once

#include <string>

#include "daemons/hb-master/group_files/tree_job.hpp"

namespace hb::master {

// Both return what the first command that fails has said, or the empty text.
[[nodiscard]] std::string run_tests(const TreeJob& job);
[[nodiscard]] std::string run_reloads(const TreeJob& job);

}  // namespace hb::master
