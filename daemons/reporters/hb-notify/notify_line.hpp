// What programs of `notify` lines are told: one JSON object a line,
// docs/interfaces/notify-events.md is the contract. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/cluster_status.hpp"
#include "common/status/verdict.hpp"

namespace hb::notify {

struct Stamp {
    std::string host;          // this node
    std::uint64_t number = 0;  // counts lines since hb-notify started
    std::int64_t time_ms = 0;  // wall time since 1970
};

using DownGroups = std::map<GroupName, bool>;  // with GroupSummary::is_outage

// What the newest `problems` event has said.
class ToldProblems {
  public:
    // Returns true if the event has to be sent again.
    bool see(const ClusterStatus& status);
    [[nodiscard]] std::string line(const Stamp& stamp) const;

  private:
    Problems problems_;
    DownGroups down_;
    std::vector<GroupName> unknown_;
    std::vector<std::string> shut_down_;
};

// Nothing: not of interest to programs.
[[nodiscard]] std::optional<std::string> event_line(const Event& event, const Stamp& stamp);
// All that is known at this moment, after hb-notify came to know it (anew).
[[nodiscard]] std::string snapshot_line(const ClusterStatus& status, const Stamp& stamp);
[[nodiscard]] std::string view_line(const ClusterStatus& status, const Stamp& stamp);
[[nodiscard]] std::string problems_line(const Problems& problems, const Stamp& stamp,
                                        const DownGroups& down = {},
                                        const std::vector<GroupName>& unknown = {},
                                        const std::vector<std::string>& shut_down = {});
[[nodiscard]] std::string lost_line(std::uint64_t lost, const Stamp& stamp);

}  // namespace hb::notify
