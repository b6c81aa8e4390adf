// GroupService: the part of History that knows where one group has run, and since when clients
// have been without it. It decides what is an outage and what is a planned move
// (docs/reference/status.md).
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "common/model/node_set.hpp"
#include "common/status/verdict.hpp"

namespace hb::membership {

// What a pause began with.
struct Mishap {
    enum class Kind : std::uint8_t { kLost, kHung, kFailed, kCheckFailed, kWritesWaited };
    Kind kind{};
    NodeId node{};
};

// A time in which clients were without a group.
struct Pause {
    MonoTime since{};
    MonoTime until{};
    bool is_planned = false;
    bool follows_service = false;  // this process had seen the group run before
    std::optional<Mishap> mishap = {};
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
        std::optional<MonoTime> last_pass = {};  // of the check whose failure caused the stop
    };
    struct FailedCheck {
        MonoTime last_pass{};
        Mishap::Kind kind{};
    };

    // Ask this before see().
    [[nodiscard]] bool ends_split_brain(NodeId self, NodeId node, const GroupReport& said) const;
    // Returns something if the group has started on that node.
    [[nodiscard]] std::optional<Start> see(NodeId node, const GroupReport& said, MonoTime reloaded,
                                           MonoTime now);
    void see_silence(NodeId node, MonoTime last_heard);
    // A failed check dates an outage back to its last pass. It never proves one: the node's report
    // has to show that the service suffers, or has stopped. Call see_conditions() before see().
    void see_conditions(NodeId node, const Conditions& conditions, MonoTime now);
    // A node reports a stall only when it has lasted for a while.
    void see_stall(NodeId node, MonoTime since, MonoTime now);
    void see_failed_check(NodeId node, const FailedCheck& check, MonoTime now);
    void see_no_failed_check(NodeId node, MonoTime first_pass, MonoTime now);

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
        bool has_gap = false;            // between a stop and a start, or two passes of a check
        bool has_moved = false;
        bool is_failure = false;
        bool follows_service = false;
        std::optional<Mishap> mishap = {};
        std::optional<MonoTime> last_pass = {};
        MonoTime first_pass = kForever;  // of the check that has recovered in place
        MonoTime check_recovered = kNever;
    };
    struct Flight {  // from a node on which the service suffered
        NodeId from{};
        MonoTime run_began{};
        MonoTime at{};
    };
    struct Run {
        TransitionId transition;
        MonoTime since{};
    };
    [[nodiscard]] Start start_on(NodeId node, MonoTime reloaded, MonoTime now);
    void leave(const Gone& gone);
    void blame_check(NodeId node, MonoTime now);
    void date_back(NodeId node, const FailedCheck& check, MonoTime run_began, MonoTime now);
    void look_at_place(const GroupSummary& group, MonoTime now);
    Spell& begin_spell(MonoTime now);
    [[nodiscard]] std::optional<Pause> end_spell(MonoTime now);

    MonoTime runs_since_ = kNever;  // its newest start
    std::map<NodeId, FailedCheck> failed_checks_;
    std::optional<Flight> flight_;      // the newest
    NodeSet suffering_;                 // their reports say that the service would not work there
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
