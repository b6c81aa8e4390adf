// BootGuard: keeps the services of groups from starting at boot (common/config/checks/boot_links.hpp). It
// never waits for systemd.
#pragma once

#include <memory>
#include <string>

#include "common/runtime/child_process.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class BootGuard {
  public:
    explicit BootGuard(Suite& suite) : suite_(suite) {}

    // Goes by the settings that are in force.
    void disable_services();

  private:
    void remove_links();
    void ask_systemd();
    void say_unanswered(const std::string& why);

    Suite& suite_;
    std::string answer_;
    std::unique_ptr<runtime::ChildProcess> systemctl_;
};

}  // namespace hb::master
