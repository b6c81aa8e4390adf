// The only part of the driver that runs as root. It reads no file of the database's user, and
// changes nothing behind a link that another user than root could have made.
#pragma once

#include <string>
#include <vector>

#include "daemons/agents/hb-postgresql/files.hpp"

namespace hb::postgresql {

// The owner of the first of these paths that exists and is not root's; else "postgres".
[[nodiscard]] std::string owner_of(const std::vector<Path>& paths);

// Makes those of the directories that are missing, for the user, and then becomes that user.
// Returns false if there is no such user.
[[nodiscard]] bool become(const std::string& user, const std::vector<Path>& directories);

}  // namespace hb::postgresql
