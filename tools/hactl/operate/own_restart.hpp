// OwnRestart: restarts the suite on this node alone through systemd, with the groups in
// maintenance. It asks only for what the daemons of every release can do.
//
// A note in the run directory names the groups whose maintenance it has begun. A later call thus
// ends that maintenance after an interruption, and never ends an admin's.
#pragma once

#include <set>
#include <string>

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

inline constexpr const char* kUpgradeErrand = "upgrade";

class OwnRestart {
  public:
    explicit OwnRestart(const Session& session);

    [[nodiscard]] bool is_unfinished() const { return !held_.empty(); }
    void run(const ClusterStatus& before);
    void end_maintenance();

  private:
    void set_maintenance(bool on) const;

    const Session& session_;
    std::string note_path_;
    std::set<GroupName> held_;
};

}  // namespace hb::hactl
