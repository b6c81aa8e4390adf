// OwnRestart: restarts the suite on this node alone through systemd, with the groups in
// maintenance. It asks only for what the daemons of every release can do.
//
// A note in the run directory names the groups whose maintenance it has begun. A later call thus
// ends that maintenance after an interruption, and never ends an admin's.
#pragma once

#include <set>
#include <string>

#include "daemons/control/client.hpp"

namespace hb::hactl {

class OwnRestart {
  public:
    explicit OwnRestart(std::string run_dir);

    [[nodiscard]] bool is_unfinished() const { return !held_.empty(); }
    [[nodiscard]] control::Outcome<void> run(const ClusterStatus& before);
    [[nodiscard]] control::Outcome<void> end_maintenance();

  private:
    [[nodiscard]] control::Outcome<void> set_maintenance(bool on) const;

    std::string run_dir_;
    std::string note_path_;
    std::set<GroupName> held_;
};

}  // namespace hb::hactl
