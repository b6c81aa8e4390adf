// Agents: the calls of fence agents, as FenceDaemon sees them.
#pragma once

#include <cstdint>
#include <functional>

#include "daemons/guards/hb-fence/fence_core.hpp"

namespace hb::fence {

class Agents {
  public:
    using Done = std::function<void(CallDone done)>;
    virtual ~Agents() = default;
    // `done` is called once, also when it could not be started or was killed.
    virtual void start(const RunAgent& run, Done done) = 0;
    virtual void kill(std::uint64_t call) = 0;
};

}  // namespace hb::fence
