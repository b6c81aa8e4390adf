// The processes of a node's PostgreSQL server that serve the lab's client.
#pragma once

#include "tests/ha-lab/lab/node.hpp"

namespace hb::lab {

// Sends SIGKILL to one of them, as the OOM killer does. Returns false if there is none.
bool kill_backend(Node& node);

}  // namespace hb::lab
