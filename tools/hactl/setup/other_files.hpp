// The configuration of a service that hactl does not know. Nothing is copied unless the admin says
// so, because such a directory may have files that must differ between the hosts.
#pragma once

#include <string>

#include "common/config/settings.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// Returns the `files` lines for --files, or else those that the admin accepts at a terminal. It
// prints the others. `settings` include the lines of the known programs.
[[nodiscard]] std::string other_files_lines(const Session& session,
                                            const config::Settings& settings,
                                            const config::Group& group);

}  // namespace hb::hactl
