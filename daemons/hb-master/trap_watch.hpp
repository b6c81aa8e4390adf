// TrapWatch: keeps a boot from mounting the disk of a group, and reports data that would stay
// behind in a move. Another hb-master ("hb-master --find-traps") looks and edits, so the loop never
// waits for a disk, for systemd or for Docker. A cluster without disks and moving services needs no
// look.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/model/host_trouble.hpp"
#include "common/runtime/child.hpp"
#include "daemons/hb-master/suite.hpp"

namespace hb::master {

class TrapWatch {
  public:
    TrapWatch(Suite& suite, std::function<void()> on_change);

    [[nodiscard]] const std::vector<HostTrouble>& troubles() const { return troubles_; }
    void look_soon();
    // A service may have a file open only now and then, so its data is reported until a reload.
    void reloaded();

  private:
    void look() noexcept;
    void take_line(std::string_view line);
    void looked(const runtime::ChildEnd& end);

    Suite& suite_;
    std::function<void()> on_change_;
    const std::string program_;
    std::vector<HostTrouble> troubles_;
    std::vector<HostTrouble> found_;  // by the look that is under way
    bool forgets_data_ = false;
    bool has_failed_ = false;
    Duration pause_{};
    runtime::Timer timer_;
    runtime::Child child_;
};

// The child. It reads the texts in effect from its standard input.
[[nodiscard]] int find_traps(const Options& options, const std::string& cgroup_tree);

}  // namespace hb::master
