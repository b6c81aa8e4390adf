// The admin's pager: a webhook on each node receives the alerts of hb-message, and a `notify`
// script notes each status that says "runs twice", however briefly. It judges nothing.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/lab.hpp"

namespace hb::chaos {

class Pager {
  public:
    Pager(lab::Lab& lab, const Clock& clock) : lab_(lab), clock_(clock) {}

    [[nodiscard]] static std::string lines_of_ha_cf();

    // The webhook is on the node's loopback interface, so no fault delays an alert. A node needs
    // the first call after each boot, and the second one when it has lost power.
    void connect(unsigned node);
    void disconnect(unsigned node) { webhooks_.erase(node); }

    // Since the history began.
    [[nodiscard]] std::vector<Alarm> alarms() const;

  private:
    void receive(unsigned node, const lab::Fd& listener, const std::stop_token& stop);

    lab::Lab& lab_;
    const Clock& clock_;
    mutable std::mutex mutex_;
    std::vector<Alarm> outages_;
    std::map<unsigned, std::jthread> webhooks_;
};

}  // namespace hb::chaos
