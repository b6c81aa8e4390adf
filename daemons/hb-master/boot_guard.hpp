// BootGuard: keeps the services of groups from starting at boot
// (common/config/checks/boot_links.hpp). It never waits for systemd.
#pragma once

#include <memory>
#include <string>

#include "common/runtime/child.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class BootGuard {
  public:
    explicit BootGuard(Suite& suite);

    // Goes by the settings that are in force.
    void disable_services();

  private:
    void remove_links();
    void answered(const runtime::ChildEnd& end);

    Suite& suite_;
    std::string answer_;
    runtime::Child systemctl_;
};

}  // namespace hb::master
