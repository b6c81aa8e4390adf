// Outages: how long clients were without a group that runs again, and since what. The journal of
// its node has that in one line at the end of each start; pages of other nodes show it, too. Pure.
// It also names a split brain, when a peer that was lost turns out to run a group that runs here.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/event.hpp"
#include "common/model/cluster_state.hpp"
#include "common/model/cluster_status.hpp"
#include "common/model/ids.hpp"
#include "common/model/node_set.hpp"

namespace hb::membership {

class Outages {
  public:
    // The time from the stop of a group, or the loss of its node, to its next start.
    struct Gap {
        GroupName group;
        MonoTime since{};
        MonoTime until{};
        bool is_loss = false;
        bool has_moved = false;
    };

    Outages(NodeId self, std::vector<std::string> nodes) : self_(self), nodes_(std::move(nodes)) {}

    // What a node reports, this one included. `shown`: how people call a group.
    template <typename Shown>
    [[nodiscard]] std::vector<Event> see(NodeId node, const Report& report, MonoTime now,
                                         const Shown& shown) {
        std::vector<Event> events;
        const bool is_first = node == self_ && !std::exchange(knows_itself_, true);
        auto next = groups_.begin();  // both are sorted alike
        for (const auto& [name, said] : report.groups) {
            if (said.state == GroupState::kUnknown) continue;  // its hb-resource asks what runs
            if (next == groups_.end() || next->first != name)
                next = groups_.try_emplace(name).first;
            Group& group = (next++)->second;
            if (ends_split_brain(node, group, said))
                events.push_back(split_brain(node, name, shown(name)));
            if (group.unseen.contains(node)) found_after_silence(node, group, said.state);
            const bool is_running = said.state == GroupState::kRunning;
            const bool is_told = node == self_ ? !is_first : group.gone.has_value();
            if (is_running && !group.on.contains(node) && is_told)
                events.push_back(runs(node, name, shown(name), said.transition, now));
            if (const std::optional<Gone>& gone = group.gone; is_running && gone)
                gaps_.push_back({name, gone->since, now, gone->with_its_node, gone->from != node});
            turn(node, group, is_running, now);
            if (said.order.is_stopped || said.is_restarting) group.gone.reset();  // as ordered
        }
        return events;
    }
    // Returns the gaps that have ended since the last call.
    [[nodiscard]] std::vector<Gap> take_gaps() { return std::exchange(gaps_, {}); }
    [[nodiscard]] bool is_gone_with_its_node(const GroupName& name) const;
    // Whether this event about a peer's report belongs in our own log.
    [[nodiscard]] static bool is_logged_here(const Event& event) {
        return event.id == "split-brain";
    }
    [[nodiscard]] bool is_lost(NodeId node) const;
    // The node fell silent: what ran there is away since it was last heard.
    void lost(NodeId node, MonoTime last_heard);
    // Adds to the reason of each group that has failed over which node it was taken over from.
    void explain(ClusterStatus& status) const;

  private:
    struct Gone {
        NodeId from{};
        MonoTime since{};
        bool with_its_node = false;
    };
    struct Group {
        NodeSet on;                // more than one node after a split brain
        std::optional<Gone> gone;  // only while it runs on no node
        NodeSet unseen;            // these were lost, and have not reported on the group since
        std::optional<NodeId> taken_from;
    };
    static void turn(NodeId node, Group& group, bool is_running, MonoTime now);
    static void found_after_silence(NodeId node, Group& group, GroupState state);
    [[nodiscard]] bool ends_split_brain(NodeId node, const Group& group,
                                        const GroupReport& said) const;
    [[nodiscard]] Event split_brain(NodeId peer, const GroupName& name,
                                    const std::string& shown) const;
    // "group-runs" of this node, "group-runs-there" of another one.
    [[nodiscard]] Event runs(NodeId node, const GroupName& name, const std::string& shown,
                             const TransitionId& transition, MonoTime now) const;

    NodeId self_;
    std::vector<std::string> nodes_;
    bool knows_itself_ = false;
    std::map<GroupName, Group> groups_;
    std::vector<Gap> gaps_;
};

}  // namespace hb::membership
