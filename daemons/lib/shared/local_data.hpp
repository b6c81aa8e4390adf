// Finds what a moving service keeps outside the disks of its group, and would leave behind in a
// move. It asks Docker, systemd and the kernel of this host, waits for them, and changes nothing.
#pragma once

#include <string>
#include <vector>

#include "common/config/settings.hpp"

namespace hb {

struct DataPlace {
    std::string path;           // empty for a volume that does not exist yet
    std::string words;          // for people
    std::string volume = {};    // its name, or its path in the container if it has none
    bool may_be_empty = false;  // it counts only if it has files
};

// Returns the places that do not move with the group, are not meant for passing things such as
// logs, and are named by no `files` or `local_data` line. A place below another one is left out.
[[nodiscard]] std::vector<DataPlace> places_left_behind(std::vector<DataPlace> places,
                                                        const config::Settings& settings,
                                                        const config::Group& group);
// The directories of the files that a process, given as /proc/PID, has open for writing, and
// its working directory if that is in /var/lib or /var/spool.
[[nodiscard]] std::vector<DataPlace> places_open_in(const std::string& process);

struct LocalData {
    config::Position position;  // in haresources
    std::string text;           // a sentence without its full stop
    std::string word;           // by which a `local_data` line accepts the loss
};
// Skips the services that `before` has already, in a group with the same file systems. With the
// suite's `cgroup_tree`, it also looks at what scripts and OCF agents have started.
[[nodiscard]] std::vector<LocalData> find_local_data(const config::Settings& settings,
                                                     const config::Settings& before,
                                                     const std::string& config_dir,
                                                     const std::string& cgroup_tree = {});

// Empty directories and sockets are no data. Packages make them.
[[nodiscard]] bool has_any_file(const std::string& directory);
[[nodiscard]] std::string without_links(const std::string& path);

}  // namespace hb
