// The fence devices of a history. Each node has a controller, which listens on the service network
// as a BMC does, so a host without that network cannot reach it. The nodes get an agent for it.
//
// It switches nothing itself: serve() says which hosts have to lose their power.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/cluster.hpp"

namespace hb::chaos {

class Controllers {
  public:
    Controllers(lab::Cluster& cluster, const Clock& clock);

    // The line of ha.cf for the controller of that node.
    [[nodiscard]] static std::string line_for(unsigned node);

    void set(unsigned node, Controller behaviour) { devices_[node] = {behaviour}; }
    // Answers the agents, and returns the orders that take effect now. To be called often.
    [[nodiscard]] std::vector<Outage> serve();
    [[nodiscard]] bool have_orders() const { return !orders_.empty(); }
    [[nodiscard]] const std::vector<Lie>& lies() const { return lies_; }

  private:
    struct Device {
        Controller behaviour;
        bool was_told_off = false;
    };

    void take_order(unsigned node, unsigned by);
    [[nodiscard]] bool says_on(unsigned node);

    lab::Lab& lab_;
    const Clock& clock_;
    lab::Fd socket_;
    std::map<unsigned, Device> devices_;
    std::multimap<Time, Outage> orders_;  // by the time at which they take effect
    std::vector<Lie> lies_;
};

}  // namespace hb::chaos
