// The driver's part in `hactl data restore`. Each function throws a Failure.
#pragma once

#include <string>

#include "daemons/agents/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// Lets the command fill a directory beside the data, and recovers that up to `time`, or to the
// target that the command has set. The database keeps running.
void recover_backup(const Instance& instance, const std::string& command, const std::string& time);
// Stops the server, keeps its data, and puts the recovered backup in its place.
void use_restored(const Instance& instance);
void drop_restored(const Instance& instance);
// Names a recovered backup that was neither used nor dropped; empty if there is none.
[[nodiscard]] std::string forgotten_restore(const Instance& instance);

}  // namespace hb::postgresql
