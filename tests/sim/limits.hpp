// The limits that the manual states. A history that breaks a property ends in a limit only if the
// limit's cause has occurred in it, and the property is one that this cause is said to cost.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "tests/sim/checkers/checker.hpp"

namespace hb::sim {

class Cluster;
struct Violation;

class Limits : public Checker {
  public:
    // Returns an index into limit_names().
    [[nodiscard]] virtual std::optional<std::size_t> explain(const Violation& violation) const = 0;
};

// The cluster owns the result.
[[nodiscard]] const Limits& watch_for_limits(Cluster& cluster);
[[nodiscard]] std::vector<std::string_view> limit_names();

}  // namespace hb::sim
