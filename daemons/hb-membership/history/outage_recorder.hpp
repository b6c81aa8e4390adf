// OutageRecorder: the part of History that writes the record of outages. It dates and merges the
// pauses of the groups, and bridges the time in which this process did not run. The record changes
// only when something happens.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/model/cluster_status.hpp"
#include "common/model/node_set.hpp"
#include "common/model/outage_record.hpp"
#include "daemons/hb-membership/history/group_service.hpp"

namespace hb::membership {

class OutageRecorder {
  public:
    // `kept` is the record of the previous process. `is_respawn`: the suite itself has kept
    // running.
    OutageRecorder(const std::optional<OutageRecord>& kept, bool is_respawn, MonoTime now,
                   std::int64_t now_ms);

    void see(NodeId node, const Report& report);
    void see_split_brain(const GroupName& group, const std::string& peer, std::int64_t now_ms);
    void see_served(const GroupName& group);
    void set_clock(MonoTime now, std::int64_t now_ms);
    // The first group that is served ends it. The pauses of the others continue the same outage.
    [[nodiscard]] bool ends_blackout(const ClusterStatus& status, const Verdict& judged,
                                     MonoTime now);
    void see_end(const GroupName& group, const std::optional<Pause>& pause);
    void see_ongoing(const std::map<GroupName, Pause>& outages);
    // The suite stops in an orderly way.
    void stop(MonoTime now);

    [[nodiscard]] const OutageRecord& record() const { return record_; }
    // Returns true once after each change of the record.
    [[nodiscard]] bool take_change();

  private:
    [[nodiscard]] std::int64_t wall_ms(MonoTime at) const;
    [[nodiscard]] Interruption interruption_of(const GroupName& group, const Pause& pause) const;
    void add(Interruption fresh);

    OutageRecord record_;
    bool has_changed_ = true;
    std::int64_t boot_ms_ = 0;  // the wall time of MonoTime's zero
    // The suite has come back from a crash, and has not yet found a node that kept serving.
    std::optional<MonoTime> blackout_since_;
    NodeSet reported_;                       // during that time
    std::optional<Interruption> inherited_;  // was going on when the previous process ended
};

}  // namespace hb::membership
