// MountGuard: does for the disks of groups what BootGuard does for their services, and
// reports what it cannot prevent. Another hb-master ("hb-master --guard-mounts") looks and edits,
// so the loop never waits for a disk or for systemd. Groups without units and mounts need no look.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class MountGuard {
  public:
    MountGuard(Suite& suite, std::function<void()> on_change);

    [[nodiscard]] const std::vector<HostTrouble>& troubles() const { return troubles_; }
    // Goes by the settings that are in force then.
    void look_soon();

  private:
    void look() noexcept;
    void take_line(std::string_view line);
    void looked(const runtime::ChildEnd& end);

    Suite& suite_;
    std::function<void()> on_change_;
    const std::string program_;
    std::vector<HostTrouble> troubles_;
    std::vector<HostTrouble> found_;  // by the look that is under way
    bool is_due_ = false;             // although a look is under way
    bool has_failed_ = false;
    runtime::Timer timer_;
    runtime::Child child_;
};

// The child. It reads the texts in effect from its standard input.
[[nodiscard]] int guard_mounts(const Options& options);

}  // namespace hb::master
