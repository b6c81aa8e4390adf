// What a built-in agent needs of this host.
#pragma once

#include "common/config/built_in.hpp"

namespace hb::config {

// `given` must have passed check_parameters().
[[nodiscard]] ParameterProblems problems_on_host(const BuiltInAgent& agent,
                                                 const Parameters& given);

}  // namespace hb::config
