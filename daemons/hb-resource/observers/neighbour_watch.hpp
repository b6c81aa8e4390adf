// NeighbourWatch: finds the addresses of other nodes' groups that answer no ARP or NDP (H7). The
// kernel asks, so no IP packet is sent. Silence counts only where the owner's own MAC address is a
// neighbour, because hosts on isolated ports never see each other's answers.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "common/runtime/events.hpp"
#include "daemons/hb-resource/groups/findings.hpp"
#include "daemons/hb-resource/ownership/sink.hpp"

namespace hb::resource {

class NeighbourWatch {
  public:
    NeighbourWatch(runtime::EventLoop& loop, Sink sink);
    // Nothing is told inside this.
    void plan(const std::vector<NeighbourPlan>& all);

  private:
    void look() noexcept;

    Sink sink_;
    std::vector<NeighbourPlan> plan_;
    std::set<IpAddress> missed_;  // at the last look
    std::map<GroupName, IpAddress> told_;
    runtime::Timer timer_;
};

}  // namespace hb::resource
