// Finds what a service keeps outside the disks of its group, and would leave behind in a move. It
// asks Docker, systemd and the kernel of this host, waits for them, and changes nothing.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "daemons/lib/shared/local_data_memory.hpp"

namespace hb {

struct LocalData {
    config::Position position;  // of the service
    std::string text;           // a sentence without its full stop
    std::string word;           // by which a `local_data` line accepts the loss
    bool is_bound = false;      // it is a bind mount of a container
};
[[nodiscard]] LocalData local_data_of(const RememberedPlace& place);

// For a service that joins a group, the older files in its volumes and state directories count too.
// Skips the services that `before` has already, in a group with the same file systems.
[[nodiscard]] std::vector<LocalData> find_local_data(const config::Settings& settings,
                                                     const config::Settings& before,
                                                     const std::string& config_dir);

// Whether a look could find anything.
[[nodiscard]] bool can_have_local_data(const config::Settings& settings);
// Adds what the services have written, and drops what is covered by now. With the suite's
// `cgroup_tree`, it also looks at what scripts and OCF agents have started.
[[nodiscard]] LocalDataMemory look_for_writes(const config::Settings& settings,
                                              const LocalDataMemory& before,
                                              const std::string& config_dir,
                                              const std::string& cgroup_tree);

// Empty directories and sockets are no data. Packages make them.
[[nodiscard]] bool has_any_file(const std::string& directory);

}  // namespace hb
