// The action `status` (docs/reference/drivers.md). It changes nothing, and waits a second or two at
// most.
#pragma once

#include <string>

#include "daemons/hb-postgresql/instance.hpp"

namespace hb::postgresql {

// `problem` is one that the caller has found, or empty.
[[nodiscard]] std::string status_text(const Instance& instance, const std::string& problem);

}  // namespace hb::postgresql
