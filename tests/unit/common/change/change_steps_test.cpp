// A model checker for N1 to N6. It tries every order of steps, with every peer hidden or seen in
// any phase that it has had, and with every timer run out or not. That covers crashes and cuts too.
#include "common/change/change_steps.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <set>

#include "common/change/cluster_change.hpp"

namespace hb::config {
namespace {

using enum ChangePhase;

constexpr Duration kModelPatience = 20s;
constexpr std::size_t kModelNodes = 3;
const std::array<std::string, kModelNodes> kModelNames = {"a", "b", "c"};

struct ModelNode {
    ChangePhase phase = kUnknown;
    std::set<ChangePhase> published = {kUnknown};  // kUnknown also stands for "not heard"
    auto operator<=>(const ModelNode&) const = default;
};
using ModelState = std::array<ModelNode, kModelNodes>;
using Seen = std::array<ChangePhase, kModelNodes>;

class ChangeModel {
  public:
    ChangeModel(ChangeNotice notice, ChangeRulesDropped dropped)
        : notice_(std::move(notice)), dropped_(dropped) {
        ModelState first;
        first[0] = {kPrepared, {kUnknown, kPrepared}};
        for (std::deque<ModelState> open = {first}; !open.empty(); open.pop_front())
            if (states_.insert(open.front()).second)
                for (std::size_t node = 0; node < kModelNodes; ++node)
                    for (const ChangePhase next : steps_of(open.front(), node)) {
                        ModelState state = open.front();
                        const ChangePhase own = state.at(node).phase;
                        EXPECT_TRUE(own == kUnknown ||
                                    may_follow(own, next, !is_member(node, true)));
                        state.at(node).phase = next;
                        state.at(node).published.insert(next);
                        open.push_back(state);
                    }
    }

    [[nodiscard]] bool can_split() const {
        return std::ranges::any_of(states_, [this](const ModelState& state) {
            return any_member(state, {kFinishing, kDone}) &&
                   any_member(state, {kReturning, kUndone});
        });
    }

    // After any faults, do the nodes end the change when they are left in peace?
    [[nodiscard]] bool always_ends() const {
        std::set<Seen> starts;
        for (const ModelState& state : states_)
            starts.insert({state[0].phase, state[1].phase, state[2].phase});
        return std::ranges::all_of(starts, [this](const Seen& start) { return ends_from(start); });
    }

  private:
    [[nodiscard]] bool is_member(std::size_t node, bool of_new_cluster) const {
        return kModelNames.at(node) != (of_new_cluster ? notice_.leaving : notice_.joining);
    }
    [[nodiscard]] bool any_member(const ModelState& state,
                                  const std::set<ChangePhase>& phases) const {
        for (std::size_t node = 0; node < kModelNodes; ++node)
            if (is_member(node, true) && is_member(node, false) &&
                phases.contains(state.at(node).phase))
                return true;
        return false;
    }

    [[nodiscard]] ChangeStep step(std::size_t self, const Seen& seen, bool maintenance,
                                  Duration waited) const {
        ClusterStatus status;
        for (std::size_t node = 0; node < kModelNodes; ++node)
            if (is_member(node, runs_new_files(seen.at(self))))
                status.nodes.push_back({.name = kModelNames.at(node),
                                        .in_view = seen.at(node) != kUnknown,
                                        .record = {notice_.id, seen.at(node)}});
        status.groups.push_back(
            {.state = GroupState::kRunning, .maintenance = maintenance, .maintenance_known = true});
        return next_change_step({.notice = notice_,
                                 .phase = seen.at(self),
                                 .self = kModelNames.at(self),
                                 .status = &status,
                                 .waited = waited,
                                 .patience = kModelPatience,
                                 .dropped = dropped_});
    }

    [[nodiscard]] std::set<ChangePhase> steps_of(const ModelState& state, std::size_t self) const {
        const ChangePhase own = state.at(self).phase;
        if (own == kUnknown) return {is_member(self, false) ? kPrepared : kSwitched};
        std::set<ChangePhase> all;
        if (!is_open(own) || (!is_member(self, false) && own == kReverted)) return all;
        Seen seen{};
        seen.at(self) = own;
        const std::size_t one = (self + 1) % kModelNodes;
        const std::size_t other = (self + 2) % kModelNodes;
        for (const ChangePhase first : state.at(one).published)
            for (const ChangePhase second : state.at(other).published)
                for (int choice = 0; choice < 4; ++choice) {
                    seen.at(one) = first;
                    seen.at(other) = second;
                    if (const auto next = step(self, seen, choice % 2 == 0, choice / 2 * 1h).next)
                        all.insert(*next);
                }
        return all;
    }

    // Here a node hears exactly those that have the same list of nodes.
    [[nodiscard]] bool ends_from(Seen phases) const {
        std::array<Duration, kModelNodes> waited = {0s, 7s, 13s};
        const auto has_new = [&](std::size_t node) {
            return runs_new_files(phases.at(node)) && is_member(node, true);
        };
        for (int tick = 0; tick < 600; ++tick)
            for (std::size_t self = 0; self < kModelNodes; ++self) {
                const ChangePhase own = phases.at(self);
                if (!is_open(own) || (!is_member(self, false) && own == kReverted)) continue;
                Seen seen = phases;
                for (std::size_t node = 0; node < kModelNodes; ++node)
                    if (has_new(node) != has_new(self)) seen.at(node) = kUnknown;
                const bool has_ended = own == kFinishing || own == kReturning;
                const auto next = step(self, seen, !has_ended, waited.at(self) += 1s).next;
                if (next) std::tie(phases.at(self), waited.at(self)) = std::pair(*next, 0s);
            }
        for (std::size_t node = 0; node < kModelNodes; ++node)
            if (is_member(node, true) && is_member(node, false) && is_open(phases.at(node)))
                return false;
        return true;
    }

    ChangeNotice notice_;
    ChangeRulesDropped dropped_;
    std::set<ModelState> states_;
};

const ChangeNotice kAdds{.id = 1, .author = "a", .joining = "c"};
const ChangeNotice kRemoves{.id = 1, .author = "a", .leaving = "c"};

TEST(ChangeSteps, NoOrderOfStepsEndsInTwoClustersOrInNone) {
    for (const ChangeNotice& notice : {kAdds, kRemoves}) {
        const ChangeModel model(notice, {});
        EXPECT_FALSE(model.can_split());
        EXPECT_TRUE(model.always_ends());
    }
}

TEST(ChangeSteps, EachRuleIsNeeded) {
    EXPECT_TRUE(ChangeModel(kRemoves, {.n3_all = true}).can_split());
    EXPECT_TRUE(ChangeModel(kRemoves, {.n4_arrived = true}).can_split());
    EXPECT_FALSE(ChangeModel(kRemoves, {.n5_look = true}).always_ends());
}

TEST(ChangeSteps, ACancelNeedsNoDaemonAndComesTooLateWhenAllHaveArrived) {
    const std::string self = "a";
    ChangeFacts facts{.notice = kAdds, .phase = kArrived, .self = self, .is_cancelled = true};
    EXPECT_EQ(next_change_step(facts).next, kReverted);
    facts.phase = kFinishing;
    EXPECT_EQ(next_change_step(facts).next, std::nullopt);
}

TEST(ChangeSteps, AnAdminsMaintenanceIsNoSignalWhileAMemberLacksTheChange) {
    const ChangeNotice notice{.id = 1, .author = "a"};
    ClusterStatus status;
    status.nodes.resize(2);
    status.nodes[0].name = notice.author;
    status.nodes[1].in_view = true;
    GroupSummary& group = status.groups.emplace_back();
    group.maintenance = group.maintenance_known = group.maintenance_by_admin = true;
    const ChangeFacts facts{.notice = notice,
                            .phase = kPrepared,
                            .self = notice.author,
                            .status = &status,
                            .patience = 1s};
    EXPECT_EQ(next_change_step(facts).next, std::nullopt);
    status.nodes[1].record = {.change = 1, .change_phase = kPrepared};
    EXPECT_EQ(next_change_step(facts).next, kSwitched);
}

TEST(ChangeSteps, AMemberWithTheNewFilesAndNoRecordHoldsNothingUpForEver) {
    const ChangeNotice notice{.id = 1, .author = "a"};
    ClusterStatus status;
    status.nodes = {{.name = "a", .in_view = true}, {.name = "b", .in_view = true}};
    ChangeFacts facts{.notice = notice,
                      .phase = kArrived,
                      .self = notice.author,
                      .status = &status,
                      .patience = kModelPatience};
    EXPECT_EQ(next_change_step(facts).next, std::nullopt) << "its phase may be on its way";
    facts.view_age = kModelPatience;
    EXPECT_EQ(next_change_step(facts).next, kFinishing);
    status.nodes[1].config_differs.ha_cf = true;
    EXPECT_EQ(next_change_step(facts).next, std::nullopt);
}

TEST(ChangeSteps, ANewNodeFollowsADecisionThatItHasMissed) {
    ClusterStatus status;
    status.nodes = {{.name = "a"}, {.name = "b", .in_view = true}, {.name = "c", .in_view = true}};
    const ChangeFacts facts{.notice = kAdds,
                            .phase = kSwitched,
                            .self = kAdds.joining,
                            .status = &status,
                            .waited = kModelPatience,
                            .patience = kModelPatience};
    for (const ChangePhase peer : {kArrived, kFinishing, kDone}) {
        status.nodes[1].record = {kAdds.id, peer};
        EXPECT_EQ(next_change_step(facts).next, peer == kArrived ? kReverted : kArrived);
    }
    status.nodes[1].record = {kAdds.id + 1, kDone};
    EXPECT_EQ(next_change_step(facts).next, kReverted) << "that was another change";
}

TEST(ChangeRecord, KeepsAllTextsUntilItHasEnded) {
    FileSet running;
    running.put({.name = "ha.cf", .text = "node a b\n"});
    running.put({.name = "authkeys", .text = "secret\n"});
    FileSet fresh;
    fresh.put({.name = "ha.cf", .text = "node a b c\n"});
    ClusterChange change = prepare_change(kAdds, running, fresh);
    EXPECT_EQ(parse_cluster_change(to_text(change)).value(), change);
    EXPECT_EQ(texts_of_phase(change), running);
    change.phase = kSwitched;
    running.put(fresh.files.front());
    EXPECT_EQ(texts_of_phase(change), running);
    change.phase = kDone;
    EXPECT_THAT(to_text(change), testing::Not(testing::HasSubstr("secret")));
    EXPECT_THAT(to_text(change), testing::Not(testing::HasSubstr("node a b")));
}

}  // namespace
}  // namespace hb::config
