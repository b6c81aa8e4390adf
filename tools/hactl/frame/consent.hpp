// The question that hactl asks before a step with a risk.
#pragma once

#include "daemons/control/client.hpp"

namespace hb::hactl {

// `is_sure`: the admin has given --yes. Without it and without a terminal the answer is no.
[[nodiscard]] control::Outcome<void> ask_admin(bool is_sure);

// Whether a person can see a question, and answer it.
[[nodiscard]] bool has_terminal();

}  // namespace hb::hactl
