// The checks of one simulated hb-health: they say whether the services of its node work, after a
// moment, or hang.
#pragma once

#include "daemons/lib/shared/checks.hpp"

namespace hb::sim {

class Node;

class HealthChecks final : public health::Checks {
  public:
    explicit HealthChecks(Node& node) : node_(node) {}
    void start(const config::HealthCheck& check, Done done) override;

  private:
    Node& node_;
};

}  // namespace hb::sim
