// A checker: the process that makes the health checks of one user, as that user. hb-master starts
// one for each user that a `health` line names, `hactl health test` for each test.
#pragma once

#include <string>
#include <vector>

namespace hb::health {

// Makes the checks that it was started with, and no others, when it is asked to. Ends with its
// channel. `arguments`: the option for private words; from a hb-master of 0.1.0, the lines.
[[nodiscard]] int run_checker(const std::vector<std::string>& arguments);

}  // namespace hb::health
