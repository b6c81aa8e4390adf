// Does a TreeJob. It blocks and changes the user of the process, so only a child of hb-master calls
// it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/wire/sealed_text.hpp"
#include "daemons/hb-master/group_files/tree_job.hpp"

namespace hb::master {

struct TreeBench {
    const std::string& state_dir;
    const std::string& run_dir;
    const config::AuthKeys& keys;
    const wire::SealReader& reader;
    std::vector<std::uint64_t> keys_in_use;  // of the groups that have a keeper
    int watches = -1;                        // an inotify instance
};

[[nodiscard]] TreeResult do_tree_job(const TreeJob& job, const TreeBench& bench);

}  // namespace hb::master
