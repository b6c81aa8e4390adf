// The driver's part in `hactl data remove`. Both actions can be repeated, and throw a Failure.
#pragma once

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// Makes the stopped primary a database that starts without the suite.
void release(const Instance& instance);
// Starts it unless a unit has done that, and removes the suite's roles and access rules.
void forget_suite(const Instance& instance);

}  // namespace hb::postgresql
