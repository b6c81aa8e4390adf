// Finds the reasons for which a `notify` line of hb-message could deliver nothing on this host.
// They are warnings, because a node without alerts is better than one that does not start. None of
// them quotes a URL or an address.
#pragma once

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

// Lines of other programs, and those that a shell reads, are passed over.
void check_message_line(const NotifyLine& line, Diagnostics& diagnostics);

}  // namespace hb::config
