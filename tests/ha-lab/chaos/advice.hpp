// The commands that the remedies of a status name, read as an admin reads them. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "tests/ha-lab/chaos/record.hpp"

namespace hb::chaos {

[[nodiscard]] std::vector<Advice> read_advice(std::string_view remedy);

// Whether some node's status names a command that begins with these words, and either leaves the
// node to the admin or names this one.
[[nodiscard]] bool is_advised(const Scene& scene, std::string_view words, unsigned node);

}  // namespace hb::chaos
