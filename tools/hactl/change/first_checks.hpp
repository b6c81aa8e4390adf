// The `health` lines that `hactl init` writes. Pure.
#pragma once

#include <string>

#include "tools/hactl/host/fitting_checks.hpp"

namespace hb::hactl {

struct Wanted;

// With their comments.
[[nodiscard]] std::string health_lines(const Wanted& wanted, const std::string& group);

}  // namespace hb::hactl
