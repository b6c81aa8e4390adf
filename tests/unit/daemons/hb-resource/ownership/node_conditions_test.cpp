// What the conditions of an owner and of a target mean for each kind of move.
#include <set>

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

// These lists repeat what the manual promises, so that a wrong row in the table fails a test.
bool is_known_to_fail(ConditionKind kind) {
    using enum ConditionKind;
    return std::set{kNoSession, kNoCarrier, kNoRoute, kIll, kNoUnit, kFailedTest, kUnready}
        .contains(kind);
}
bool ends_service(ConditionKind kind) {
    using enum ConditionKind;
    return std::set{kNoSession, kNoCarrier, kIll, kFailed, kStalled, kNeedsPowerOff}.contains(kind);
}

// Node b runs the group, and c is its only other place. Node a judges.
struct TwoPlaces : Parts {
    TwoPlaces(const Conditions& at_b, const Conditions& at_c) {
        enter({kB, kA, kC});
        becomes(GroupState::kStopped);
        on(GroupPlaces{.group = "g", .places = {kVip}}, kStart);
        says(kB, GroupState::kRunning, at_b);
        says(kC, GroupState::kStopped, at_c);
        accepts({.version = 1, .owner = kB});
    }
    void says(NodeId node, GroupState state, const Conditions& there) {
        hears(node);
        reports(node, state);
        Report& said = *known.peers.at(node).report;
        said.groups["g"].conditions = there;
        said.working_routes = there.has(ConditionKind::kNoRoute) ? 0 : kIpv4Bit;
    }
    bool accepts_move(bool force) {
        wishes.cancel(g());
        on(ipc::AdminRequest{.kind = ipc::RequestKind::kMove,
                             .scope = ipc::Scope::kAll,
                             .target = kC,
                             .force = force},
           kStart);
        return g().wishes.move_to == kC;
    }
    bool moves_unasked(NodeId preferred) {
        PlacementInput in{.preferred = preferred, .row = g().row(), .auto_failback = true};
        for (const NodeId node : {kB, kC})
            in.members.push_back({.node = node,
                                  .state = known.said_by(node, "g")->state,
                                  .conditions = conditions.on(node, g())});
        connectivity.note([&](const Group&) { return in.members; }, kStart);
        connectivity.compare(in, g(), kStart + 1h);
        return choose(in, {}).has_value();
    }
};

void expect_safe_moves(ConditionKind at_b, ConditionKind at_c) {
    const Conditions owner{{at_b}}, target{{at_c}};
    TwoPlaces a(owner, target);
    const bool is_eligible = !target.forbid();
    // A new wish replaces the one to give the group away.
    const bool may_be_named = is_eligible || at_c == ConditionKind::kGivesAway;
    EXPECT_EQ(a.accepts_move(true), may_be_named && at_c != ConditionKind::kNotReported);
    if (owner.forbid()) {
        EXPECT_EQ(a.moves_unasked(kB), is_eligible) << "the last node still tries";
    } else if (is_known_to_fail(at_c) || !is_eligible) {
        EXPECT_FALSE(a.moves_unasked(kB) || a.moves_unasked(kC));
    }
    if (!is_known_to_fail(at_c)) return;
    EXPECT_EQ(a.accepts_move(false), ends_service(at_b));
}

TEST(NodeConditions, ForEveryPairAServedGroupGoesWhereItWouldFailOnlyByForce) {
    for (const ConditionRow& b : condition_table())
        for (const ConditionRow& c : condition_table()) {
            SCOPED_TRACE(testing::Message() << "owner " << static_cast<int>(b.kind) << ", target "
                                            << static_cast<int>(c.kind));
            if (b.kind != c.kind || b.kind != ConditionKind::kNoRoute)
                expect_safe_moves(b.kind, c.kind);
        }
}

TEST(NodeConditions, ARouteThatNoMemberHasSpeaksAgainstNone) {
    const Conditions lost{{ConditionKind::kNoRoute}};
    EXPECT_TRUE(TwoPlaces(lost, lost).accepts_move(false));
    EXPECT_FALSE(TwoPlaces(lost, lost).moves_unasked(kB));
}

TEST(NodeConditions, NothingOnTheOwnerKeepsAGroupFromANodeThatIsWell) {
    for (const ConditionRow& row : condition_table()) {
        const Conditions owner{{row.kind}};
        TwoPlaces a(owner, {});
        EXPECT_TRUE(a.accepts_move(false)) << row.words;
        EXPECT_EQ(a.moves_unasked(kB), owner.forbid() || row.effect.repels()) << row.words;
    }
    EXPECT_TRUE(TwoPlaces({}, {}).moves_unasked(kC));
}

TEST(NodeConditions, ADoubtfulNodeGetsAGroupOnlyFromOneThatIsNoBetter) {
    using enum ConditionKind;
    const Conditions ill{{kIll}};
    for (const ConditionKind kind : {kFullDisk, kSick, kOldFiles, kUnchecked}) {
        const Conditions doubt{{kind}};
        EXPECT_FALSE(TwoPlaces({}, doubt).accepts_move(false));
        EXPECT_TRUE(TwoPlaces(doubt, doubt).accepts_move(false));
        EXPECT_FALSE(TwoPlaces(doubt, doubt).moves_unasked(kC));
        EXPECT_EQ(TwoPlaces(ill, doubt).moves_unasked(kB), kind != kUnchecked);
    }
}

TEST(NodeConditions, AKindOfALaterVersionIsObeyedByItsEffect) {
    const Conditions later{{ConditionKind::kUnknown, "new", {Outlook::kWouldFail, Impact::kDown}}};
    EXPECT_FALSE(TwoPlaces({}, later).accepts_move(false));
    EXPECT_FALSE(TwoPlaces({}, later).moves_unasked(kC));
    EXPECT_TRUE(TwoPlaces(later, {}).moves_unasked(kB));
}

TEST(NodeConditions, AGroupThatIsGivenAwayAvoidsTheNodeThatIsKnownToFail) {
    for (const ConditionRow& b : condition_table())
        for (const ConditionRow& c : condition_table()) {
            if (!is_known_to_fail(b.kind) || c.effect.start >= Outlook::kDefective) continue;
            PlacementInput in{.preferred = kB, .row = Row{.version = 1, .owner = kA}};
            for (const NodeId node : {kA, kB, kC})
                in.members.push_back({.node = node, .state = GroupState::kStopped});
            in.members[0].conditions.add({ConditionKind::kGivesAway});
            in.members[1].connection.faults.add({b.kind});
            in.members[2].connection.faults.add({c.kind});
            for (const bool blind : {false, true}) {
                in.members[2].connection.blind = blind;
                EXPECT_EQ(choose(in, {})->owner, kC) << b.words << "; " << c.words;
            }
        }
}

void tell_of_peer(Scene& a, ConditionKind kind) {
    Report said{.incarnation = {7, 1}, .view = a.view().id, .tests_itself = true};
    said.groups["g"] = {.bar = 1, .state = GroupState::kStopped};
    said.groups["g"].conditions.add({kind, "so it is"});
    a.tell(ipc::PeerReport{.peer = a.peer(), .report = said});
}

TEST(NodeConditions, AFullDiskOnTheOwnerLeavesTheGuardOfStandbyOn) {
    Scene a(kA);
    a.runs();
    tell_of_peer(a, ConditionKind::kIll);
    a.tell(HostTested{{Ailment::kFull, "/var is full"}});
    ASSERT_TRUE(a.mine().conditions.has(ConditionKind::kFullDisk));
    EXPECT_FALSE(a.ask(ipc::RequestKind::kStandby).ok);
    EXPECT_FALSE(a.ask({.kind = ipc::RequestKind::kStandby, .stay = true}).ok);
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
}

TEST(NodeConditions, ASickOwnerStepsAsideOnlyForANodeThatCanStartTheService) {
    using enum ConditionKind;
    const std::set fit{kFullDisk, kOldFiles, kUnchecked, kUnready};
    for (const ConditionKind kind : {kFullDisk, kOldFiles, kUnchecked, kUnready, kFailedTest,
                                     kNoUnit, kIll, kSick, kNoFiles}) {
        Scene a(kA);
        a.runs();
        tell_of_peer(a, kind);
        a.tell(HostTested{{Ailment::kHangs, "the disk hangs"}});
        a.tell(GroupsStuck{{"g"}});
        for (const MonoTime end = a.now() + 1min; a.now() < end; a.acknowledged())
            a.run(250ms);
        EXPECT_EQ(a.mine().conditions.has(kSteppedAside), fit.contains(kind))
            << hb::to_string(kind);
    }
}

TEST(NodeConditions, ASickReplicaMakesWayForAPrimaryThatCouldNotStartAgain) {
    const Conditions primary{{ConditionKind::kFailedTest}};
    EXPECT_EQ(objection({}, primary, Motive::kSickSpare), nullptr);
}

TEST(NodeConditions, OneFaultDoesNotHideAnother) {
    Scene a(kA);
    a.runs();
    a.tell(GroupTrouble{"g", "no status", ConditionKind::kNotMonitored});
    a.tell(GroupTrouble{"g", "no API", ConditionKind::kProviderFails});
    EXPECT_EQ(a.mine().conditions.remarks(), "no API; no status");
}

}  // namespace
}  // namespace hb::resource::test
