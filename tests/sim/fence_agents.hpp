// The fence agents of one simulated hb-fence: they die with it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "daemons/guards/hb-fence/agents.hpp"
#include "tests/sim/fence_device.hpp"

namespace hb::sim {

class Node;

class FenceAgents final : public fence::Agents {
  public:
    explicit FenceAgents(Node& node) : node_(node) {}
    ~FenceAgents() override;
    void start(const fence::RunAgent& run, Done done) override;
    void kill(std::uint64_t call) override;

  private:
    Node& node_;
    std::map<std::uint64_t, std::shared_ptr<FenceDevice::Call>> calls_;
};

}  // namespace hb::sim
