// OutageRecorder: the only writer of the record of outages. It decides what is an outage and what
// is a planned move (docs/guide/monitoring.md). The record changes only when something happens.
// Pure.
//
// The status tells whether a group is down, but is composed too seldom to time a move. The exact
// times between a stop and the next start therefore come from the reports, as gaps.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/model/cluster_status.hpp"
#include "common/model/node_set.hpp"
#include "common/model/outage_record.hpp"
#include "daemons/hb-membership/history/outages.hpp"

namespace hb::membership {

class OutageRecorder {
  public:
    // Commits may wait for a few seconds for a replica that is merely slow.
    static constexpr Duration kSlowWrites = 5s;

    // `kept` is the record of the previous process. `is_respawn`: the suite itself has kept
    // running.
    OutageRecorder(const std::optional<OutageRecord>& kept, bool is_respawn, MonoTime now,
                   std::int64_t now_ms);

    void see(NodeId node, const Report& report);
    void see(const Outages::Gap& gap);
    void see_split_brain(const GroupName& group, const std::string& peer, std::int64_t now_ms);
    void see_reload(MonoTime now) { reloaded_ = now; }
    using IsLost = std::function<bool(const GroupName&)>;  // has it gone with its node?
    // To be shown every status that is composed after a change, and one at next_deadline().
    void look(const ClusterStatus& status, const IsLost& is_lost, MonoTime now,
              std::int64_t now_ms);
    [[nodiscard]] MonoTime next_deadline() const { return next_; }
    // The suite stops in an orderly way.
    void stop(MonoTime now);

    [[nodiscard]] const OutageRecord& record() const { return record_; }
    // Returns true once after each change of the record.
    [[nodiscard]] bool take_change();

  private:
    // The present interruption of one group.
    struct Spell {
        MonoTime since{};
        MonoTime started = kForever;     // the end of its gap, unless it has been down after that
        MonoTime fails_from = kForever;  // it runs without serving, and that is a failure from then
        bool has_gap = false;
        bool has_moved = false;
        bool is_failure = false;
        // From then on, it is an outage.
        [[nodiscard]] MonoTime outage_from() const;
    };
    void set_clock(MonoTime now, std::int64_t now_ms);
    [[nodiscard]] std::int64_t wall_ms(MonoTime at) const;
    void look_at_group(const ClusterStatus& status, const GroupSummary& group,
                       const IsLost& is_lost, MonoTime now);
    void look_at_blackout(const ClusterStatus& status, MonoTime now);
    void note_ongoing(MonoTime now);
    [[nodiscard]] Interruption interruption_of(const GroupName& group, const Spell& spell,
                                               MonoTime until) const;
    void end_spell(const GroupName& group, MonoTime now);
    void add(Interruption fresh);

    OutageRecord record_;
    bool has_changed_ = true;
    std::int64_t boot_ms_ = 0;  // the wall time of MonoTime's zero
    std::map<GroupName, Spell> spells_;
    // Since when each group has been configured and out of maintenance. Earlier times do not count.
    std::map<GroupName, MonoTime> managed_since_;
    // The suite has come back from a crash, and has not yet found a node that kept serving.
    std::optional<MonoTime> blackout_since_;
    NodeSet reported_;                       // during that time
    std::optional<Interruption> inherited_;  // was going on when the previous process ended
    MonoTime began_;                         // kForever after the first look
    MonoTime reloaded_ = kNever;
    MonoTime next_ = kForever;
};

}  // namespace hb::membership
