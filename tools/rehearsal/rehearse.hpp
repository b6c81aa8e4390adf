// `hactl rehearse`: tries on the real cluster whether it would survive its faults. Every fault ends
// by itself, and hb-finish brings the groups back when this process ends, in whatever way.
#pragma once

#include "tools/hactl/frame/session.hpp"

namespace hb::rehearsal {

[[nodiscard]] control::ExitCode run_rehearsal(const hactl::Session& session);

}  // namespace hb::rehearsal
