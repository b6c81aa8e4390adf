// How closely hb-comm watches for a pause of its host (L5).
#pragma once

#include <algorithm>

#include "common/base/time.hpp"
#include "common/model/probe_window.hpp"

namespace hb {

// hb-comm wakes at least so often in the length of a lease. Its last sleep counts as a part of a
// pause, so a long sleep would make the node release its groups after a pause that it could bear.
[[nodiscard]] constexpr unsigned gap_looks(Duration deadtime) {
    return static_cast<unsigned>(std::clamp<Duration::rep>(lease_length(deadtime) / 125ms, 6, 18));
}

}  // namespace hb
