// Servers that were started in the instance's data directory, and whose directory no longer has
// that name: it was renamed, or a mount hides it. They keep the port, and can still commit.
#pragma once

#include <vector>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

struct Stray {
    int pid = 0;  // of the postmaster
    bool is_primary = false;
};

[[nodiscard]] std::vector<Stray> find_strays(const Instance& instance);
// Returns when all their processes have ended. Their data stays where it is.
void stop_strays(const Instance& instance);

}  // namespace hb::postgresql
