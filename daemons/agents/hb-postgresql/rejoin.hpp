// The action `rejoin` (docs/interfaces/drivers.md). It may be killed at any instant, and throws a
// Failure.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

void rejoin(Instance instance, const std::string& host, bool full);

}  // namespace hb::postgresql
