// HostChecks: the checks of a real host. It hands each to the code of its kind, and ends it at its
// timeout. Nothing here blocks the loop: a call that may hang is made in a child.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/runtime/event_loop.hpp"
#include "common/runtime/events.hpp"
#include "daemons/guards/hb-health/child_checks.hpp"
#include "daemons/guards/hb-health/http_checks.hpp"
#include "daemons/guards/hb-health/refusals.hpp"
#include "daemons/guards/hb-health/running_check.hpp"
#include "daemons/guards/hb-health/unit_states.hpp"
#include "daemons/lib/shared/checks.hpp"

namespace hb::health {

class HostChecks final : public Checks {
  public:
    explicit HostChecks(runtime::EventLoop& loop);
    ~HostChecks() override;
    // Loads what the check needs, so that this does not take from its first timeout.
    void prepare(const config::HealthCheck& check);
    void start(const config::HealthCheck& check, Done done) override;

  private:
    [[nodiscard]] std::unique_ptr<RunningCheck> make(const config::HealthCheck& check,
                                                     std::uint64_t id);
    void ended(std::uint64_t id, CheckResult result);
    void deliver() noexcept;

    runtime::EventLoop& loop_;
    UnitStates units_;
    std::map<std::string, Refusals> refusals_;  // by the check's target
    HttpChecks http_;
    ChildChecks children_;
    std::uint64_t next_id_ = 1;
    struct Call {
        Done done;
        std::unique_ptr<RunningCheck> running;
        std::unique_ptr<runtime::Timer> timeout;
    };
    std::map<std::uint64_t, Call> calls_;
    std::vector<std::pair<std::uint64_t, CheckResult>> ended_;
    runtime::Defer deliver_;
};

}  // namespace hb::health
