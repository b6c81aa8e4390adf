// Whether every program that ha.cf asks for is at work on this host. hb-master finds that out, and
// the status of this node shows it. It is not sent to the peers, and nothing is decided by it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/base/fields.hpp"

namespace hb {

struct HostReadiness {
    static constexpr std::size_t kMost = 16;

    std::vector<std::string> awaited;  // the names of programs that do not run or do not listen
    HB_FIELDS(HostReadiness, HB_F(awaited, Most{kMost}))
};

}  // namespace hb
