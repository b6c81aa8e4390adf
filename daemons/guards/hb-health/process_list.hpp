// The check `process`: reads /proc. That can hang on a process that hangs itself, so it is done in
// a child.
#pragma once

#include <sys/types.h>

#include <string>

namespace hb::health {

[[nodiscard]] bool process_runs(const std::string& name);

// Kills a child of this process with its descendants, also those that have left its process group,
// as the commands of timeout(1) and su(1) do.
void kill_descendants(pid_t pid);

}  // namespace hb::health
