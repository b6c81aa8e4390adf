// History: all that this node remembers of the cluster's past. It alone compares a report or a
// verdict with the one before. Ages, the grace of problems, `hactl why`, the events about groups
// and the record of outages are views of it. No decision on ownership rests on it. Pure.
//
// The verdict says whether a group is down, but is computed too seldom to time a move. The exact
// times of a stop and of the next start therefore come from the reports.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/event.hpp"
#include "common/config/shown_names.hpp"
#include "daemons/hb-membership/history/group_moments.hpp"
#include "daemons/hb-membership/history/group_service.hpp"
#include "daemons/hb-membership/history/outage_recorder.hpp"

namespace hb::membership {

// Lengths are measured on the first clock, and dated by the second.
struct Instant {
    MonoTime mono{};
    std::int64_t wall_ns = 0;
    [[nodiscard]] std::int64_t wall_ms() const { return wall_ns / 1'000'000; }
};

class History {
  public:
    struct Events {
        std::vector<Event> logged;  // these also go to the clients of the control socket
        std::vector<Event> told;    // only to those clients, because another process logs them
    };

    // Only the record of outages outlives the process; `kept` is that of the previous one.
    History(NodeId self, const config::Settings& settings, const std::optional<OutageRecord>& kept,
            bool is_respawn, Instant now);
    void see_reload(const config::Settings& settings, MonoTime now);

    // Takes every report that is news, in order, also those of this node.
    Events see(NodeId node, const Report& report, Instant now);
    void see_checks(NodeId node, const ChecksTopic& said, MonoTime now);
    // The node is back with its next report, because it may have rebooted meanwhile.
    void see_silence(NodeId node, MonoTime last_heard, Instant now);
    [[nodiscard]] bool is_silent(NodeId node) const { return silent_.contains(node); }
    void see_resource_gone(Instant now);

    // Judges the status, remembers what has changed, and fills in all that depends on the past.
    // Call it after changes and at next_deadline(), with a status whose secrets are hidden.
    void look(ClusterStatus& status, Instant now);
    [[nodiscard]] MonoTime next_deadline() const { return next_; }
    // Gives the same answer as look(), and remembers nothing.
    void describe(ClusterStatus& status, Instant now) const { History(*this).look(status, now); }
    // Returns nothing if there is no such group.
    [[nodiscard]] std::optional<GroupStory> why(const GroupName& group,
                                                const StatusView& view) const;

    // The suite stops in an orderly way.
    void stop(MonoTime now) { recorder_.stop(now); }
    [[nodiscard]] const OutageRecord& record() const { return recorder_.record(); }
    // Returns true once after each change of the record.
    [[nodiscard]] bool take_change() { return recorder_.take_change(); }

  private:
    struct Group {
        std::string shown;  // empty: our haresources does not have it, but some report does
        bool has_data = false;
        GroupMoments moments;
        GroupService service;
        Recovery recovery;
        std::optional<Pause> untold;  // an outage that has ended, unless the next check fails
    };
    struct Check {
        std::vector<GroupName> groups;
        bool asks_service = false;
        Duration timeout{};
    };
    static void note_recovery(Group& known, const ClusterStatus& status, GroupSummary& group,
                              const GroupVerdict& found);
    void configure(const config::Settings& settings);
    void see_change(NodeId node, const GroupName& name, const GroupReport* before,
                    const GroupReport& said, Instant now, Events& events);
    [[nodiscard]] Verdict judge_with_grace(ClusterStatus& status, MonoTime now);

    NodeId self_;
    std::vector<std::string> nodes_;
    config::ShownNames names_;
    std::int64_t began_ns_;
    std::size_t most_moments_ = 0;  // of one group
    Duration stall_lasts_{};        // before a node reports it
    std::map<NodeId, GroupMap<GroupReport>> reports_;
    NodeSet silent_;  // their next report is news, whatever it says
    std::map<GroupName, Group> groups_;
    std::map<std::string, Check> checks_;         // by the names under which the nodes report them
    std::map<std::uint64_t, MonoTime> problems_;  // since when each one with a grace has been there
    bool has_served_ = false;  // until then a group that is down is no step of a change
    MonoTime reloaded_ = kNever;
    MonoTime next_ = kForever;
    OutageRecorder recorder_;
};

}  // namespace hb::membership
