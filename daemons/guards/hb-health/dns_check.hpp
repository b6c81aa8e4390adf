// The check `dns`: one question for the IPv4 address of a name, by c-ares. It is asked once: an
// answer that is lost is a failure, and `fall` allows for that.
#pragma once

#include <memory>

#include "common/runtime/event_loop.hpp"
#include "daemons/guards/hb-health/running_check.hpp"

namespace hb::health {

[[nodiscard]] std::unique_ptr<RunningCheck> start_dns_check(runtime::EventLoop& loop,
                                                            const config::HealthCheck& check,
                                                            Made made);

}  // namespace hb::health
