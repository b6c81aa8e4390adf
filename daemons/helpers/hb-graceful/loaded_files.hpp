// What the files of a web server say about a reload: whether it would activate anything, and
// whether it would cut connections. It sees only the paths of `files` lines.
#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/config/web_servers.hpp"

namespace hb::graceful {

// A directory changes whenever an editor or `hactl apply` has worked in it, but it is also the only
// trace of a file that has been deleted.
enum class Directories : std::uint8_t { kIgnored, kCounted };

// Fails with the first path that has changed after `loaded`, which is a time since 1970. It also
// fails if root would run a test on files that another user can change. Otherwise it returns the
// server's stop timeout, as stop_timeout_in() does.
[[nodiscard]] Result<Duration> examine_files(const std::vector<config::FilesLine>& lines,
                                             const config::KnownProgram& server, Duration loaded,
                                             Directories directories);

}  // namespace hb::graceful
