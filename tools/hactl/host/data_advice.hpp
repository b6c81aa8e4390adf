// What an admin has to know before a service or a file system first joins a moving group: data
// that would stay behind in a move, and data that a mount would hide. It asks Docker, systemd and
// the kernel of this host, and changes nothing. Caches look like data, so all this is only advice.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::hactl {

struct DataPlace {
    std::string path;   // empty if it does not exist yet
    std::string words;  // for people
};

// Returns the words of the places that neither move with the group, nor are copied by a `files`
// line, nor are meant for passing things such as logs. A place below another one is left out.
[[nodiscard]] std::vector<std::string> places_left_behind(std::vector<DataPlace> places,
                                                          const config::Settings& settings,
                                                          const config::Group& group);
// The directories of the files that a process, given as /proc/PID, has open for writing, and
// its working directory if that is in /var/lib or /var/spool.
[[nodiscard]] std::vector<DataPlace> places_open_in(const std::string& process);

// Takes the output of debugfs for 'ls -p /'. Returns nothing if it has not listed the directory.
[[nodiscard]] std::optional<bool> lists_any_file(std::string_view listing);

// `before` has the groups that this host runs already.

// Warns of each service that is new in its group, or whose group gets other file systems.
void name_data_left_behind(const config::Settings& settings, const config::Settings& before,
                           const std::string& config_dir, config::Diagnostics& to);
// Warns of each new mount point that has files, unless its disk is known to have some too. Returns
// the consequences for a plan.
std::string name_hidden_data(const config::Settings& settings, const config::Settings& before,
                             config::Diagnostics& to);

}  // namespace hb::hactl
