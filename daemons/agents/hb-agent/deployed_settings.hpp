// Finds the running containers that a start would replace although no file or image has changed,
// usually because the admin's shell had a variable that the suite lacks. It only reports.
#pragma once

#include "daemons/agents/hb-agent/engine.hpp"

namespace hb::agent {

// Marks such containers in the note. Compose is asked only after a change, and now and then.
void compare_with_files(Engine& engine, const Containers& own, ContainerNote& note, MonoTime now);
// Returns the name of a marked container, or the empty text.
[[nodiscard]] std::string unlike_its_files(const Containers& own, const ContainerNote& note);

}  // namespace hb::agent
