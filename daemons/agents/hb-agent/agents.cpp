#include <array>

#include "daemons/agents/hb-agent/agent.hpp"

namespace hb::agent {

std::span<const Agent> agents() {
    static const std::array all = {
#define HB_BUILT_IN(type, file) k##type##Actions,
#include "common/config/agents/agents.def"
#undef HB_BUILT_IN
    };
    return all;
}

}  // namespace hb::agent
