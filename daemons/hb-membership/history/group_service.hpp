// GroupService: the part of History that knows where one group has run, and since when clients
// have been without it. It decides what is an outage and what is a planned move
// (docs/reference/status.md).
#pragma once

#include <map>
#include <optional>

#include "common/model/node_set.hpp"
#include "common/status/verdict.hpp"

namespace hb::membership {

// A time in which clients were without a group.
struct Pause {
    MonoTime since{};
    MonoTime until{};
    bool is_planned = false;
};

class GroupService {
  public:
    struct Gone {
        NodeId from{};
        MonoTime since{};
        bool with_its_node = false;
    };
    struct Start {
        std::optional<Gone> after;     // none: it is the first start, or an admin ordered the stop
        std::optional<Pause> earlier;  // the previous start ended it, and no look has come since
    };

    // Ask this before see().
    [[nodiscard]] bool ends_split_brain(NodeId self, NodeId node, const GroupReport& said) const;
    // Returns something if the group has started on that node.
    [[nodiscard]] std::optional<Start> see(NodeId node, const GroupReport& said, MonoTime reloaded,
                                           MonoTime now);
    void see_silence(NodeId node, MonoTime last_heard);

    // Only the time between these two counts. excuse() and look() return the pause that they end.
    void expect(MonoTime now);
    [[nodiscard]] std::optional<Pause> excuse(MonoTime now);
    [[nodiscard]] std::optional<Pause> look(const GroupSummary& group, const GroupVerdict& found,
                                            MonoTime now);
    void count_as_failure();

    void describe(GroupSummary& group, const GroupVerdict& found, MonoTime now) const;
    [[nodiscard]] std::optional<NodeId> taken_from() const { return taken_from_; }
    // From then on, the present pause is recorded as an outage. kForever: there is no pause.
    [[nodiscard]] MonoTime outage_from() const;
    [[nodiscard]] Pause pause_until(MonoTime until) const;

  private:
    struct Spell {  // the present pause
        MonoTime since{};
        MonoTime sure_since{};           // later, until a start confirms what the reports suggest
        MonoTime started = kForever;     // unless it has been down after that
        MonoTime fails_from = kForever;  // it runs without serving, and that is a failure from then
        bool has_gap = false;            // between a stop and a start
        bool has_moved = false;
        bool is_failure = false;
    };
    struct Run {
        TransitionId transition;
        MonoTime since{};
    };
    [[nodiscard]] Start start_on(NodeId node, MonoTime reloaded, MonoTime now);
    void leave(const Gone& gone);
    void look_at_place(const GroupSummary& group, MonoTime now);
    Spell& begin_spell(MonoTime now);
    [[nodiscard]] std::optional<Pause> end_spell(MonoTime now);

    NodeSet on_;                        // more than one node after a split brain
    NodeSet unseen_;                    // these were lost, and have not reported on the group since
    std::optional<Gone> gone_;          // only while it runs on no node
    std::optional<NodeId> taken_from_;  // by a failover
    MonoTime expected_since_ = kForever;
    std::optional<Spell> spell_;
    std::optional<NodeId> owner_;  // these two have been so since `placed_`
    std::optional<GroupState> state_;
    MonoTime placed_{};
    std::map<NodeId, Run> runs_;  // that no node has reported as ended
};

}  // namespace hb::membership
