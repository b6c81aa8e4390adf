// A checker: the process that makes the health checks of one user, as that user. hb-master starts
// one for each user that a `health` line names, `hactl health test` for each test.
#pragma once

namespace hb::health {

// Makes the checks that it was started with, and no others, when it is asked to. Ends with its
// channel.
[[nodiscard]] int run_checker();

}  // namespace hb::health
