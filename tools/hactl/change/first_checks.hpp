// The `health` lines that `hactl init` writes, as far as the other host's release knows them. Pure.
#pragma once

#include <string>

#include "tools/hactl/host/fitting_checks.hpp"

namespace hb::hactl {

struct Wanted;

// With their comments.
[[nodiscard]] std::string health_lines(const Wanted& wanted, const std::string& group);

// Whether the other host's release has kept one of these checks out of ha.cf.
[[nodiscard]] bool has_check_for_later(const Wanted& wanted);

}  // namespace hb::hactl
