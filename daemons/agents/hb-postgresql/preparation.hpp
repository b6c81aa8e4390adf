// The action `prepare` (docs/interfaces/drivers.md). It does the slow part of a planned stop while
// the primary still serves.
#pragma once

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

void prepare_stop(const Instance& instance);

}  // namespace hb::postgresql
