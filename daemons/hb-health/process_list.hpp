// The check `process`: reads /proc. That can hang on a process that hangs itself, so it is done in
// a child.
#pragma once

#include <string>

namespace hb::health {

[[nodiscard]] bool process_runs(const std::string& name);
// Whether /proc keeps the processes of other users from this one (hidepid).
[[nodiscard]] bool hides_processes();

}  // namespace hb::health
