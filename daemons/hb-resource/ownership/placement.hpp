// Which node should own a group: a plain function of the reports of all nodes (rules T3, T4, T5 of
// docs/internals/protocol.md). It knows no time: what depends on time (hold times, back-off) comes
// in as flags.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/model/cluster_state.hpp"
#include "common/model/ids.hpp"
#include "daemons/hb-resource/groups/rules.hpp"

namespace hb::resource {

// What a node reaches, for one group.
struct Connection {
    bool opinion = false;     // an hb-ipfail spoke there
    Conditions faults;        // those that do not forbid the group
    bool blind = false;       // there are ping nodes, and none answers
    std::size_t reached = 0;  // ping nodes, those that may be about to go included
    std::size_t sure = 0;     // ... without them
    // Clients are not served there.
    [[nodiscard]] bool is_cut() const { return faults.first_repelling() != nullptr; }
    [[nodiscard]] bool is_better_than(Outlook start) const {
        return !blind && faults.first(start) == nullptr;
    }
    bool operator==(const Connection&) const = default;
};
// A node that could get the group is judged by what it surely reaches, the owner by all.
[[nodiscard]] bool better_connected(const Connection& a, const Connection& owner);

// One member of the view, as the coordinator sees it for one group.
struct Candidate {
    NodeId node{};
    GroupState state = GroupState::kUnknown;
    std::uint64_t bar = 0;
    Conditions conditions;
    bool wanted = false;            // asked for there
    std::optional<NodeId> move_to;  // asked at this node, for that one
    bool move_back = false;         // ... which is the preferred one, and pins nothing
    bool pinned = false;            // it runs the group under a pinned row
    std::uint64_t pinned_generation = 0;
    bool is_unsure = false;  // L13: it has started the group while it heard nothing
    unsigned load = 0;       // other groups that it has or is to have
    // Why it is better off than the present owner. None: it is not.
    std::optional<CauseKind> better_reach;
    bool no_worse_reach = true;  // ... no worse, for the hold time
    Connection connection;

    // An unknown state is no reason to lose a group, only not to get one.
    [[nodiscard]] bool eligible() const { return !conditions.forbid(); }
    [[nodiscard]] bool gives_away() const { return conditions.has(ConditionKind::kGivesAway); }
    [[nodiscard]] bool holds() const {
        return state == GroupState::kRunning || state == GroupState::kStarting;
    }
};

struct PlacementInput {
    NodeId preferred{};
    std::uint64_t preferred_generation = 0;  // newest known; ends a pin of an older one
    std::vector<Candidate> members;          // by rank
    std::optional<Row> row;                  // of this view; none: the first is to be chosen
    bool auto_failback = false;
    bool holds_failback = false;  // D2
    bool maintenance = false;     // left alone (M1): the row only follows the group
    bool holds_still = false;     // Q11: an owner that may keep the group loses it only by a wish
    bool may_reissue = true;      // T5: the cause of an early release is gone here
};

struct Placement {
    NodeId owner{};
    bool pinned = false;
    std::uint64_t pinned_generation = 0;
    Cause cause;
    bool by_reach = false;  // for hb-ipfail's sake
    bool by_wish = false;
};

// The row to publish next, without its version. Nothing: the present row stays (or no row can be
// given: no node is eligible and none has the group).
[[nodiscard]] std::optional<Placement> choose(const PlacementInput& in,
                                              const TestOnlyRulesDropped& dropped);

}  // namespace hb::resource
