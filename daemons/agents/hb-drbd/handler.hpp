// drbd-fence-peer, the fence-peer handler of drbd.conf. DRBD runs it to ask whether this node
// may go on without its peer. It passes the suite's answer on, and waits as long as there is none.
#pragma once

#include "daemons/agents/hb-drbd/events.hpp"

namespace hb::drbd {

// Returns the exit code.
[[nodiscard]] int run_handler(const char* name, const Words& arguments);

}  // namespace hb::drbd
