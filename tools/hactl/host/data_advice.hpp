// What an admin has to decide before a service or a file system first joins a group: data
// that would stay behind in a move, and data that a mount would hide. It changes nothing.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"
#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

inline constexpr const char* kLocalDataComment =
    "\n# This data stays on its host in a move or a failover.\n";

// Takes the output of debugfs for 'ls -p /'. Returns nothing if it has not listed the directory.
[[nodiscard]] std::optional<bool> lists_any_file(std::string_view listing);

void name_data_left_behind(const config::Settings& settings, const std::string& config_dir,
                           config::Diagnostics& to);

// `before` has the groups that this host runs already.

// Refuses a service with local data that is new in its group, or whose group gets other file
// systems, unless the admin accepts the loss at a terminal. Returns what ha.cf then needs.
[[nodiscard]] std::string lines_for_local_data(const Session& session,
                                               const config::Settings& settings,
                                               const config::Settings& before, bool is_init);
// Warns of each new mount point that has files, unless its disk is known to have some too. Returns
// the consequences for a plan.
std::string name_hidden_data(const config::Settings& settings, const config::Settings& before,
                             config::Diagnostics& to);

}  // namespace hb::hactl
