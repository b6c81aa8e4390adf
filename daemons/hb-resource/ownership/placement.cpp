#include "daemons/hb-resource/ownership/placement.hpp"

#include <algorithm>

namespace hb::resource {

bool better_connected(const Connection& a, const Connection& owner) {
    if (a.blind || objection(owner.faults, a.faults, Motive::kOptional) != nullptr) return false;
    return owner.is_cut() || (a.opinion && owner.opinion && a.sure > owner.reached);
}

namespace {

const Candidate* find(const PlacementInput& in, NodeId n) {
    for (const Candidate& c : in.members)
        if (c.node == n) return &c;
    return nullptr;
}

bool can_get(const Candidate& c) {
    return c.eligible() && c.state != GroupState::kUnknown;
}

// The preferred node if it qualifies, else the lowest rank that does.
template <typename Predicate>
const Candidate* pick(const PlacementInput& in, Predicate qualifies) {
    if (const Candidate* p = find(in, in.preferred); p != nullptr && qualifies(*p)) return p;
    for (const Candidate& c : in.members)
        if (qualifies(c)) return &c;
    return nullptr;
}

// A node that is known to fail comes after one that is in doubt, and that after one without a
// fault. Nodes that boot together get the results of their health checks in any order, so for the
// first row a missing result counts neither against the preferred node nor for another.
bool comes_after(const Candidate& c, const Connection& other, const PlacementInput& in) {
    using enum Outlook;
    const auto counts = [&](const Condition& fault) {
        const Outlook start = fault.effect.start;
        if (start >= kDefective)
            return in.row ? other.faults.first(start) == nullptr : other.is_better_than(kAwaited);
        if (start == kAwaited && !in.row && c.node == in.preferred) return false;
        return start >= kRisky && other.is_better_than(kRisky);
    };
    return better_connected(other, c.connection) ||
           std::ranges::any_of(c.connection.faults, counts);
}

// The owner of a group that no node has: of the nodes that come after no other the preferred one,
// else the one with the fewest groups, else the lowest rank.
const Candidate* pick_free(const PlacementInput& in) {
    const auto may = [&](const Candidate& c) {
        return can_get(c) && std::ranges::none_of(in.members, [&](const Candidate& other) {
                   return can_get(other) && comes_after(c, other.connection, in);
               });
    };
    if (const Candidate* p = find(in, in.preferred); p != nullptr && may(*p)) return p;
    const Candidate* best = nullptr;
    for (const Candidate& c : in.members)
        if (may(c) && (best == nullptr || c.load < best->load)) best = &c;
    return best;
}

bool pin_holds(bool pinned, std::uint64_t generation, const PlacementInput& in) {
    return pinned && in.preferred_generation <= generation;
}

Placement place(const Candidate& c, CauseKind cause) {
    return {.owner = c.node, .cause = {cause}};
}

Placement pinned_at(const Candidate& c, const PlacementInput& in, const TestOnlyRulesDropped& drop,
                    CauseKind cause) {
    return {.owner = c.node,
            .pinned = !drop.t4_pin,
            .pinned_generation = in.preferred_generation,
            .cause = {cause},
            .by_wish = true};
}

// The node that an admin wants to have the group, on whichever node that was asked; a takeover goes
// before a move. Nothing: there is no wish, that node cannot have it, or has it.
struct Wish {
    const Candidate* to = nullptr;
    bool back = false;  // and no pin
};
Wish wished(const PlacementInput& in, NodeId owner) {
    const bool pinned = in.row && in.row->pinned;
    for (const Candidate& c : in.members)
        if (c.node == owner && (c.wanted || (c.move_to == owner && !c.move_back))) return {};
    if (const Candidate* c =
            pick(in, [&](const Candidate& m) { return m.node != owner && m.wanted && can_get(m); }))
        return {c};
    for (const Candidate& c : in.members) {
        if (!c.move_to) continue;
        const Candidate* to = find(in, *c.move_to);
        if (to == nullptr || !can_get(*to)) continue;
        if (to->node == owner && !(c.move_back && pinned)) continue;
        return {to, c.move_back};
    }
    return {};
}

// Its pin was taken off while the preferred node cannot have it.
bool unpinned_by_wish(const PlacementInput& in) {
    return in.row && in.row->pinned && in.auto_failback &&
           std::ranges::any_of(in.members, [](const Candidate& c) { return c.move_back; });
}

// The row fulfils a wish, and the node that reported the wish has not seen the row yet. Until then
// no other wish is followed: two that contradict each other are done one after the other, not to
// and fro.
bool is_as_wished(const PlacementInput& in, NodeId owner) {
    return std::ranges::any_of(in.members, [&](const Candidate& c) {
        return (c.node == owner && c.wanted) || (c.move_to == owner && !c.move_back);
    });
}

bool anyone_gives_away(const PlacementInput& in, NodeId except) {
    return std::ranges::any_of(
        in.members, [&](const Candidate& c) { return c.node != except && c.gives_away(); });
}

Placement move_to(const Wish& wish, const PlacementInput& in, const TestOnlyRulesDropped& drop) {
    if (wish.back) {
        Placement p = place(*wish.to, CauseKind::kSentBack);
        p.by_wish = true;
        return p;
    }
    return pinned_at(*wish.to, in, drop, wish.to->wanted ? CauseKind::kTakeover : CauseKind::kMove);
}

// L13: the clients are with a holder that was not cut off. M7: and with one whose status answers.
const Candidate* pick_holder(const PlacementInput& in, const TestOnlyRulesDropped& drop) {
    const auto may_keep = [](const Candidate& m) { return m.holds() && can_get(m); };
    const Candidate* const sure = pick(in, [&](const Candidate& m) {
        return may_keep(m) && (!m.is_unsure || drop.l13_yields) &&
               !m.conditions.has(ConditionKind::kUnconfirmed);
    });
    return sure != nullptr ? sure : pick(in, may_keep);
}

// T3: the first row of a group in a view. Holders are looked at here and nowhere else (T4).
std::optional<Placement> first_row(const PlacementInput& in, const TestOnlyRulesDropped& drop) {
    if (const Candidate* c = pick_holder(in, drop)) {
        // A wish that the new view found half done stays an explicit move: failback must not undo
        // it.
        if (anyone_gives_away(in, c->node)) return pinned_at(*c, in, drop, CauseKind::kMovedThere);
        Placement p = place(*c, CauseKind::kRunsThere);
        if (!drop.t4_pin && pin_holds(c->pinned, c->pinned_generation, in)) {
            p.pinned = true;
            p.pinned_generation = c->pinned_generation;
        }
        return p;
    }
    if (const Wish wish = wished(in, in.preferred); wish.to != nullptr)
        return move_to(wish, in, drop);
    if (const Candidate* c = pick_free(in)) {
        if (anyone_gives_away(in, c->node)) return pinned_at(*c, in, drop, CauseKind::kGivenAway);
        return place(*c,
                     c->node == in.preferred ? CauseKind::kPreferred : CauseKind::kPreferredUnable);
    }
    // A primary that was deposed behind a cut must not make its successor stop.
    const Candidate* holder = pick(in, [](const Candidate& m) {
        return m.holds() && !m.conditions.has(ConditionKind::kNoData);
    });
    if (holder == nullptr) holder = pick(in, [](const Candidate& m) { return m.holds(); });
    if (holder != nullptr) return place(*holder, CauseKind::kNoOtherNode);
    return std::nullopt;
}

// Of the nodes that are better off than the owner, the one that reaches most; then as pick() does.
const Candidate* best_connected(const PlacementInput& in, const Candidate& owner) {
    const auto better = [&](const Candidate& c) {
        return c.node != owner.node && c.better_reach && can_get(c);
    };
    std::size_t most = 0;
    for (const Candidate& c : in.members)
        if (better(c)) most = std::max(most, c.connection.sure);
    return pick(in, [&](const Candidate& c) { return better(c) && c.connection.sure == most; });
}

// T4: reasons to move a group from an owner that may keep it.
std::optional<Placement> better_than(const Candidate& owner, const PlacementInput& in,
                                     const TestOnlyRulesDropped& drop) {
    if (is_as_wished(in, owner.node)) {
        if (in.row->pinned || drop.t4_pin) return std::nullopt;
        return move_to({&owner}, in, drop);  // it was there for another reason
    }
    if (const Wish wish = wished(in, owner.node); wish.to != nullptr)
        return move_to(wish, in, drop);
    if (unpinned_by_wish(in)) return place(owner, CauseKind::kUnpinned);
    if (in.holds_still) return std::nullopt;
    if (const Candidate* c = best_connected(in, owner)) {
        Placement p = place(*c, c->better_reach.value_or(CauseKind::kUnknown));
        if (p.cause.kind != CauseKind::kPingNodes) p.cause.node = owner.node;
        p.by_reach = true;
        return p;
    }
    const Candidate* preferred = find(in, in.preferred);
    if (in.auto_failback && !in.holds_failback && preferred != nullptr &&
        preferred->node != owner.node && can_get(*preferred) &&
        (preferred->no_worse_reach || drop.t4_failback_no_worse) &&
        !pin_holds(in.row->pinned, in.row->pinned_generation, in))
        return place(*preferred, CauseKind::kFailback);
    return std::nullopt;
}

// T5: the owner let go by itself and may have it again.
std::optional<Placement> spent_row(const Candidate& owner, const PlacementInput& in,
                                   const TestOnlyRulesDropped& drop) {
    if (drop.t5_spent || !in.may_reissue || owner.state != GroupState::kStopped ||
        owner.bar < in.row->version || !owner.eligible())
        return std::nullopt;
    Placement p = place(owner, CauseKind::kLetGo);
    if (pin_holds(in.row->pinned, in.row->pinned_generation, in)) {
        p.pinned = true;
        p.pinned_generation = in.row->pinned_generation;
    }
    return p;
}

// Test only: what goes wrong when later reports of holders move rows (T4, last sentence dropped).
std::optional<Placement> follow_holders(const Candidate& owner, const PlacementInput& in) {
    if (owner.holds()) return std::nullopt;
    const Candidate* c = pick(in, [](const Candidate& m) { return m.holds() && can_get(m); });
    if (c == nullptr || c->node == owner.node) return std::nullopt;
    return place(*c, CauseKind::kRunsThere);
}

// M1: rows name the node that has it, and move nothing.
std::optional<Placement> left_alone(const PlacementInput& in, const TestOnlyRulesDropped& drop) {
    if (in.row) return std::nullopt;
    // The other holders stop (M2), so a node that has found only a part must not oust the whole.
    const auto serves = [](const Candidate& m) {
        return m.holds() && m.conditions.first(Impact::kDown) == nullptr &&
               !m.conditions.has(ConditionKind::kNoData);
    };
    const bool is_served = std::ranges::any_of(in.members, serves);
    const auto counts = [&](const Candidate& m) { return is_served ? serves(m) : m.holds(); };
    const Candidate* c = pick(in, [&](const Candidate& m) { return counts(m) && can_get(m); });
    if (c == nullptr) c = pick(in, counts);
    if (c == nullptr) return std::nullopt;
    Placement p = place(*c, CauseKind::kKept);
    // A restart of the preferred node in maintenance, as in a change of all nodes, ends no pin.
    p.pinned = !drop.t4_pin && c->pinned;
    if (p.pinned) p.pinned_generation = std::max(c->pinned_generation, in.preferred_generation);
    return p;
}

}  // namespace

std::optional<Placement> choose(const PlacementInput& in, const TestOnlyRulesDropped& drop) {
    // A failed stop blocks the group where it failed, loudly (T13).
    if (!drop.t92_failed) {
        for (const Candidate& c : in.members) {
            if (c.state != GroupState::kFailed) continue;
            if (in.row && in.row->owner == c.node) return std::nullopt;
            return place(c, CauseKind::kStopFailed);
        }
    }
    if (in.maintenance) return left_alone(in, drop);
    if (!in.row) return first_row(in, drop);

    const Candidate* owner = find(in, in.row->owner);
    if (owner == nullptr) return first_row(in, drop);  // cannot be: rows name members
    if (owner->eligible()) {
        if (drop.t4_holders_once) {
            if (auto p = follow_holders(*owner, in)) return p;
        }
        if (auto p = better_than(*owner, in, drop)) return p;
        return spent_row(*owner, in, drop);
    }
    if (const Wish wish = wished(in, owner->node); wish.to != nullptr)
        return move_to(wish, in, drop);
    const CauseKind why = condition_row(owner->conditions.first(Outlook::kForbidden)->kind).cause;
    if (const Candidate* c = pick_free(in)) {
        if (owner->gives_away() || anyone_gives_away(in, c->node))
            return pinned_at(*c, in, drop, why);
        return place(*c, why);
    }
    if (drop.t4_only_to_eligible) {  // test only: a row to a node that cannot have it
        for (const Candidate& c : in.members)
            if (c.node != owner->node) return place(c, CauseKind::kNoOtherNode);
    }
    return std::nullopt;
}

}  // namespace hb::resource
