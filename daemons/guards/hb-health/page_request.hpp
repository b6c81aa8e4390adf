// The request for a web server's front page. It does without libcurl, which would stay in the
// locked memory of every web pair for one status line a minute.
#pragma once

#include <memory>

#include "common/config/check_target.hpp"
#include "common/runtime/event_loop.hpp"
#include "daemons/guards/hb-health/running_check.hpp"

namespace hb::health {

[[nodiscard]] std::unique_ptr<RunningCheck> start_page_request(runtime::EventLoop& loop,
                                                               const config::CheckedServer& server,
                                                               Made made);

}  // namespace hb::health
