// The checks `unit` and `service`. With a port, the second one asks whether the server takes a
// connection. It sends no byte, so it reaches no application and leaves no line in an access log.
// With a probe, or with a Unix socket, it asks the kernel first and connects seldom or never.
// A closed port fails the check. With `on=owner`, it does so only if the unit has no process.
#pragma once

#include <cstdint>
#include <memory>

#include "common/runtime/event_loop.hpp"
#include "daemons/guards/hb-health/refusals.hpp"
#include "daemons/guards/hb-health/running_check.hpp"
#include "daemons/guards/hb-health/unit_states.hpp"

namespace hb::health {

// `id` names the question to `units`. `refusals` belongs to the server, and outlives the check.
[[nodiscard]] std::unique_ptr<RunningCheck> start_unit_check(runtime::EventLoop& loop,
                                                             UnitStates& units, std::uint64_t id,
                                                             const config::HealthCheck& check,
                                                             Refusals& refusals, Made made);

}  // namespace hb::health
