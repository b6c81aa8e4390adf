// Lets commits pass on a primary that goes on alone while a checkpoint runs.
//
// Only the checkpointer ends the wait for a replica, and it reads no reload while it writes at full
// speed. Until it does, the driver connects as a replica and confirms what is on the local disk.
#pragma once

#include <string_view>

#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/server.hpp"

namespace hb::postgresql {

inline constexpr std::string_view kStandIn = "own-disk";

// `alone` waits for no replica. It is in force again when this returns.
void stand_in_for_replica(const Instance& instance, Connection& session, const Part& alone);

}  // namespace hb::postgresql
