// Doubling: a pause that is twice as long each time, up to a limit. Its user knows when a row ends.
#pragma once

#include <algorithm>

#include "common/base/time.hpp"

namespace hb {

struct Doubling {
    Duration first;
    Duration longest;

    // `last` is zero at the beginning of a row.
    [[nodiscard]] constexpr Duration after(Duration last) const {
        return std::min(last == Duration::zero() ? first : 2 * last, longest);
    }
    [[nodiscard]] constexpr Duration doubled(unsigned times) const {
        Duration pause = after({});
        for (; times > 0 && pause < longest; --times)
            pause = after(pause);
        return pause;
    }
};

}  // namespace hb
