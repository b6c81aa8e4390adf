// PolicyReturn: has hb-agent give Docker its restart policies back when a container or a stack has
// left the cluster. On a standby, no call of the resource's agent marks that moment. A failed run
// is repeated, and Docker's guard completes one that a reboot has interrupted.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"

namespace hb::resource {

class PolicyReturn {
  public:
    PolicyReturn(runtime::EventLoop& loop, std::string program,
                 std::function<void(std::string_view)> say);

    // These are the instance names of the resources that are in force, or have yet to stop.
    void keep_only(std::set<std::string> instances);
    [[nodiscard]] std::optional<HostTrouble> trouble() const;

  private:
    void run_after(Duration pause);

    runtime::EventLoop& loop_;
    std::string program_;
    std::set<std::string> instances_;
    bool is_due_ = false;
    std::string failure_;
    runtime::Child child_;
};

}  // namespace hb::resource
