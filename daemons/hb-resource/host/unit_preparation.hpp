// UnitPreparation: prepares the units that run on all hosts, when `hactl init --on-both` on any
// node has asked for that. It runs the command that an admin would run on this host, and repeats it
// after a failure, because a missing package may be installed later.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/config/settings.hpp"
#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"

namespace hb::resource {

class UnitPreparation {
  public:
    UnitPreparation(runtime::EventLoop& loop, std::string config_dir, NodeId self,
                    std::function<void(std::string_view)> say);

    // Units that no longer run on all hosts are not tried again.
    void configure(const config::Settings& settings);
    void prepare(const std::vector<std::string>& units);
    [[nodiscard]] std::optional<HostTrouble> trouble() const;

  private:
    void run_after(Duration pause);

    runtime::EventLoop& loop_;
    std::string config_dir_;
    NodeId self_;
    std::string peer_;
    std::set<std::string> due_;
    std::string failure_;
    runtime::Child child_;
};

}  // namespace hb::resource
