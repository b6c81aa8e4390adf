// Checks: who makes the checks that hb-health's core asks for. On a host: HostChecks.
#pragma once

#include <functional>
#include <string>

#include "common/config/settings.hpp"
#include "common/model/check_result.hpp"
#include "common/runtime/unique_fd.hpp"

namespace hb::health {

class Checks {
  public:
    using Done = std::function<void(const CheckResult& result)>;
    virtual ~Checks() = default;
    // `done` is called once, soon after the check's timeout at the latest, never inside this.
    virtual void start(const config::HealthCheck& check, Done done) = 0;
    // The channel to the process that makes the checks of this user.
    virtual void connect(const std::string& /*user*/, runtime::UniqueFd /*channel*/) {}
};

}  // namespace hb::health
