// Healthz: the answers to load balancers, over time. The restart of a daemon is no outage, so a
// "yes" stands for a while in which the successor does not know yet. But nothing stands without a
// recent word of hb-membership: the group may have moved since. Pure.
#pragma once

#include <map>
#include <optional>
#include <string_view>

#include "common/model/cluster_status.hpp"
#include "daemons/reporters/hb-web/page.hpp"

namespace hb::web {

// Answers GROUP/replica and GROUP/replica/LAG. Returns nothing for any other path.
[[nodiscard]] std::optional<HealthAnswer> replica_health(const ClusterStatus& status,
                                                         std::string_view path);

class Healthz {
  public:
    static constexpr Duration kAskEvery = 1s;
    static constexpr Duration kFreshFor = 3s;
    static constexpr Duration kDoubtFor = 30s;  // agents take their time to say what runs

    void see(const ClusterStatus& status, MonoTime now);
    void heard(MonoTime now) { heard_ = now; }  // hb-membership has nothing new to say
    [[nodiscard]] bool is_fresh(MonoTime now) const { return now < heard_ + kFreshFor; }

    // As health(), of the status that was seen last.
    [[nodiscard]] HealthAnswer answer(const ClusterStatus& status, std::string_view group,
                                      MonoTime now) const;

  private:
    MonoTime heard_ = kNever;
    // Until when a "yes" stands; kForever: it is certain. The empty name is the node's own.
    std::map<GroupName, MonoTime> yes_until_;
};

}  // namespace hb::web
