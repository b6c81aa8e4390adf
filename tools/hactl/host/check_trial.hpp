// CheckTrial: makes the health checks of one user (empty: hacluster) for hactl. If hactl is root,
// it makes them as that user: root may read and reach what hb-health may not, and a check has to
// fail here as it does there.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/runtime/child_process.hpp"
#include "daemons/lib/shared/checker_link.hpp"

namespace hb::hactl {

class CheckTrial {
  public:
    // `program` is hb-health.
    CheckTrial(runtime::EventLoop& loop, const std::string& program, const std::string& user,
               const std::vector<config::HealthCheck>& checks);
    [[nodiscard]] bool is_there() const { return process_ != nullptr; }
    [[nodiscard]] health::Checks& checks() { return link_; }
    // Waits for the result.
    health::CheckResult make(const config::HealthCheck& check);

  private:
    runtime::EventLoop& loop_;
    health::CheckerLink link_;
    std::unique_ptr<runtime::ChildProcess> process_;
};

}  // namespace hb::hactl
