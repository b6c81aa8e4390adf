// From the reports of a pair to the status, the record, the events and the messages.
#include <gtest/gtest.h>

#include <random>

#include "common/status/downtime.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"

namespace hb::membership {
namespace {

using enum GroupState;
using message::Health;

constexpr NodeId kHere = node_id(0), kPeer = node_id(1);
const Incarnation kLife{10, 1};

config::HealthCheck service_check() {
    return {.kind = config::CheckKind::kService, .target = "web.service", .name = "probe"};
}

// Seen by the coordinator, which has the witness's vote while it is alone.
class WatchedPair {
  public:
    explicit WatchedPair(NodeId first, message::Reader reader = message::Reader::kPerson)
        : owner(first), view(view_with(first)), views(compose(), reader, {service_check()}) {
        for (const NodeId id : {kHere, kPeer})
            views.see(id, *node(id).report);
        lasts(1min);
        views.messages.clear();
    }
    NodeView& node(NodeId id) { return view.nodes[rank(id)]; }
    GroupReport& group(NodeId id) { return node(id).report->groups["web"]; }
    [[nodiscard]] ClusterStatus compose() const {
        ClusterStatus status = compose_status(view, {{"web", kHere}}, {});
        if (!status.nodes[1].in_view) status.witness = witness;
        return status;
    }
    void lasts(Duration time) { views.lasts(compose(), time); }
    void is(GroupState state, Duration time) {
        group(owner).state = state;
        views.see(owner, *node(owner).report);
        lasts(time);
    }
    void check_says(NodeId id, bool fails, Duration decided_in) {
        const CheckState check{
            .check = "probe", .answered = true, .fails = fails, .decided_in = decided_in};
        views.history.see_checks(id, {{check}}, views.now);
    }
    void shuts_peer_down() {
        node(kPeer).report->is_host_stopping = node(kPeer).leaving = true;
        if (owner == kPeer) {
            is(kStopping, 2ms);
            is(kStopped, 0s);
            hands_over(CauseKind::kOwnerLeaves);
            is(kRunning, 5ms);
        }
        loses_peer(0s);
    }
    [[nodiscard]] std::int64_t recorded_outage_ms() const {
        const std::vector<Interruption>& ended = views.status.outages->ended;
        EXPECT_EQ(ended.size(), 1U);
        return ended.at(0).is_planned ? 0 : ended.at(0).to_ms - ended.at(0).from_ms;
    }
    void hands_over(CauseKind cause) {
        owner = owner == kHere ? kPeer : kHere;
        node(kHere).table->rows["web"].owner = owner;
        node(kHere).table->rows["web"].cause = {cause};
    }
    void loses_peer(Duration silence) {
        node(kPeer).status = NodeStatus::kDead;
        view.accepted->members.pop_back();
        views.history.see_silence(kPeer, views.now - silence, views.instant());
        Event dead{"node-dead", Level::kWarn, "dead", {{"HB_NODE", "node2"}}};
        if (node(kPeer).leaving) dead.fields.emplace_back("HB_REASON", "it has left");
        views.tell(dead);
    }
    void gets_peer_back() {
        node(kPeer).status = NodeStatus::kActive;
        node(kPeer).leaving = node(kPeer).report->is_host_stopping = false;
        view.accepted->members.push_back({kPeer, kLife});
        group(kPeer).state = kStopped;
        views.see(kPeer, *node(kPeer).report);
        views.tell(
            {"node-status", Level::kInfo, "back", {{"HB_NODE", "node2"}, {"HB_STATUS", "active"}}});
        lasts(1min);
    }
    [[nodiscard]] bool has_alerted_outage() const {
        return std::ranges::count(views.messages, Health::kOutage, &message::Message::health) > 0;
    }

    NodeId owner;
    std::optional<WitnessSummary> witness = WitnessSummary{.vote = kHere};  // while it is alone
    StatusView view;
    hb::test::HistoryViews views;

  private:
    static StatusView view_with(NodeId first) {
        StatusView made;
        made.self = kHere;
        made.accepted = View{{3, kHere, kLife}, {{kHere, kLife}, {kPeer, kLife}}};
        made.installed = true;
        for (const NodeId id : {kHere, kPeer}) {
            NodeView& each = made.nodes.emplace_back();
            each.node = id;
            each.name = id == kHere ? "node1" : "node2";
            each.status = NodeStatus::kActive;
            each.report = Report{kLife, made.accepted->id};
            each.report->groups["web"].state = id == first ? kRunning : kStopped;
            each.report->groups["web"].transition = {1, 1, 1};
        }
        made.nodes[0].table = Table{made.accepted->id, {{"web", {1, first}}}};
        return made;
    }
};

void expect_down_since(const WatchedPair& pair, std::int64_t from_ms) {
    const hb::test::HistoryViews& views = pair.views;
    const GroupSummary& web = views.status.groups[0];
    EXPECT_TRUE(judge(views.status).of(web).is_down());
    EXPECT_EQ(views.wall_ms() - to_ms(web.down_for.value()), from_ms);
    if (const auto& ongoing = views.status.outages->ongoing) {
        EXPECT_EQ(ongoing->from_ms, from_ms);
        EXPECT_EQ(views.problems.at("down").at(0).at("outage"), true);
    }
    if (web.is_outage && *web.down_for >= kLongCall + message::MessageCore::kLasting) {
        ASSERT_FALSE(views.messages.empty());
        EXPECT_EQ(views.messages.back().health, Health::kOutage);
    }
}

void expect_over(const WatchedPair& pair, Period truth, bool has_started) {
    const hb::test::HistoryViews& views = pair.views;
    EXPECT_TRUE(judge(views.status).of(views.status.groups[0]).is_served());
    EXPECT_FALSE(views.status.groups[0].down_for);
    EXPECT_FALSE(views.status.outages->ongoing);
    EXPECT_TRUE(views.problems.at("down").empty());
    // The page, the timeline and the metrics read the record in this way.
    const auto listed = downtimes_of(recorded_incidents(*views.status.outages, {}, truth));
    ASSERT_EQ(listed.size(), 1U);
    EXPECT_EQ(listed[0].period.from_ms, truth.from_ms);
    EXPECT_EQ(listed[0].period.to_ms, truth.to_ms);
    if (!has_started) return;
    const Incident& runs = views.events.at(views.events.size() - 2);
    EXPECT_EQ(runs.at_ms, truth.to_ms);
    EXPECT_EQ(interval_ms_of(runs.event), truth.to_ms - truth.from_ms);
    EXPECT_EQ(views.history.why("web", pair.view)->moments.back().at_ns / 1'000'000, truth.to_ms);
    EXPECT_EQ(views.wall_ms() - to_ms(*views.status.groups[0].age), truth.to_ms);
}

void play_random_pause(WatchedPair& pair, std::mt19937& dice) {
    const auto some_time = [&] {
        return Duration(1ms * (1 + dice() % (dice() % 2 == 0 ? 900 : 50'000)));
    };
    enum { kLoss, kMove, kRestart, kUnreachable, kKinds };
    const auto kind = dice() % kKinds;
    const std::int64_t from_ms = pair.views.wall_ms();
    const auto step = [&](GroupState state, Duration least = {}) {
        pair.is(state, least + some_time());
        expect_down_since(pair, from_ms);
    };
    const bool is_loss = kind == kLoss && pair.owner == kPeer;
    const GroupReport well = pair.group(pair.owner);
    if (kind == kUnreachable) {
        pair.group(pair.owner).conditions.add({ConditionKind::kNoCarrier});
        step(kRunning, kStepTime);
        pair.group(pair.owner) = well;
    } else {
        if (is_loss) {
            pair.lasts(3s);
            pair.loses_peer(3s);
        } else {
            step(kStopping);
            step(kStopped);
        }
        if (kind != kRestart) pair.hands_over(is_loss ? CauseKind::kLetGo : CauseKind::kMove);
        for (auto attempts = 1 + dice() % 3; attempts > 0; --attempts) {
            step(kStopped);
            step(kStarting);
        }
    }
    const Period truth{from_ms, pair.views.wall_ms()};
    pair.is(kRunning, message::MessageCore::kGather + some_time());
    expect_over(pair, truth, kind != kUnreachable);
    EXPECT_TRUE(pair.views.messages.empty() ||
                pair.views.messages.back().health != Health::kOutage);
    if (is_loss) pair.gets_peer_back();
}

TEST(OneHistory, AllViewsGiveAnOutageTheSameBeginningAndEnd) {
    for (unsigned seed = 0; seed < 30 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 dice(seed);
        WatchedPair pair(kPeer, message::Reader::kMonitor);
        for (int pause = 0; pause < 12; ++pause)
            play_random_pause(pair, dice);
    }
}

TEST(OneHistory, AskingChangesNothingAndGetsTheAnswerOfALook) {
    WatchedPair pair(kHere);
    const OutageRecord before = pair.views.history.record();
    pair.group(kHere).state = kFailed;
    ClusterStatus asked;
    for (int question = 0; question < 3; ++question) {
        pair.views.now += 1min;
        asked = pair.compose();
        pair.views.history.describe(asked, pair.views.instant());
    }
    EXPECT_TRUE(pair.views.history.record() == before);
    pair.lasts(0s);
    EXPECT_TRUE(asked == pair.views.status);
    EXPECT_EQ(asked.groups[0].down_for, Duration(0));
}

TEST(OneHistory, AnOrderlyRebootAlertsAnOutageOnlyIfTheHandoverFails) {
    for (const bool fails : {false, true}) {
        WatchedPair pair(kPeer);
        pair.node(kPeer).leaving = true;
        pair.is(kStopping, 12s);
        pair.is(kStopped, 0s);
        pair.loses_peer(0s);
        pair.hands_over(CauseKind::kOwnerLeaves);
        pair.is(kStopped, 3s);
        pair.is(kStarting, 12s);
        pair.is(fails ? kStopped : kRunning, 1min);
        pair.gets_peer_back();
        EXPECT_EQ(pair.has_alerted_outage(), fails);
        EXPECT_EQ(pair.views.status.outages->ongoing.has_value(), fails);
    }
}

TEST(OneHistory, AfterAFailedCheckAMoveCountsFromTheLastPass) {
    WatchedPair pair(kPeer);
    pair.check_says(kPeer, true, 8s);
    pair.group(kPeer).conditions.add({ConditionKind::kIll, "no answer"});
    pair.is(kStopping, 1ms);
    pair.is(kStopped, 2ms);
    pair.hands_over(CauseKind::kHealth);
    pair.is(kRunning, 5s);
    EXPECT_EQ(pair.recorded_outage_ms(), 8003);
    const std::vector<Incident>& events = pair.views.events;
    EXPECT_EQ(interval_ms_of(events.at(events.size() - 2).event), 8003);
    EXPECT_EQ(pair.views.status.groups[0].recovery.after, 8003ms);
    ASSERT_EQ(pair.views.messages.size(), 1U);
    EXPECT_EQ(pair.views.messages[0].subject, pair.views.status.groups[0].recovery.text);
}

TEST(OneHistory, OnlyTheOwnersFullServerCountsAndFromTheFirstCheckThatFoundIt) {
    WatchedPair pair(kPeer);
    CheckState full{.check = "probe", .answered = true, .is_full = true, .decided_in = 50s};
    pair.views.history.see_checks(kHere, {{full}}, pair.views.now);
    full.decided_in = 32s;
    pair.views.history.see_checks(kPeer, {{full}}, pair.views.now);
    pair.group(kPeer).conditions = {{ConditionKind::kFull, "no room"}};
    pair.is(kRunning, 10s);
    pair.group(kPeer).conditions = {};
    pair.is(kRunning, 5s);
    EXPECT_EQ(pair.recorded_outage_ms(), 42000);
}

TEST(OneHistory, AFirstRunBetweenTwoLooksIsFollowedByARecovery) {
    WatchedPair pair(kPeer);
    pair.group(kPeer).state = kStopped;
    hb::test::HistoryViews views(pair.compose());
    for (const GroupState state : {kStopped, kRunning, kStopped}) {
        pair.group(kPeer).state = state;
        views.see(kPeer, *pair.node(kPeer).report);
    }
    views.lasts(pair.compose(), 1min);
    pair.group(kPeer).state = kRunning;
    views.see(kPeer, *pair.node(kPeer).report);
    views.lasts(pair.compose(), 5s);
    EXPECT_EQ(views.status.groups[0].recovery.number, 1U);
}

TEST(OneHistory, AFailedCheckCountsAlsoIfTheMoveOvertakesIt) {
    for (const bool has_started : {false, true}) {
        WatchedPair pair(kPeer);
        pair.group(kPeer).conditions.add({ConditionKind::kIll, "no answer"});
        pair.is(kStopped, 3ms);
        pair.hands_over(CauseKind::kHealth);
        if (has_started) pair.is(kRunning, 0s);
        pair.check_says(kPeer, true, 2s);
        pair.is(kRunning, 5s);
        EXPECT_EQ(pair.recorded_outage_ms(), 2000);
        EXPECT_EQ(pair.views.status.groups[0].recovery.after, 2s);
        ASSERT_EQ(pair.views.messages.size(), 1U);
        EXPECT_EQ(pair.views.messages[0].subject, pair.views.status.groups[0].recovery.text);
    }
}

TEST(OneHistory, ARestartInPlaceCountsFromTheLastPassEvenIfNoLookSeesIt) {
    WatchedPair pair(kHere);
    pair.check_says(kHere, true, 6s);
    pair.group(kHere).conditions = {{ConditionKind::kRestarting, "it is restarted"}};
    pair.views.see(kHere, *pair.node(kHere).report);
    pair.views.now += 40ms;
    pair.group(kHere).conditions = {{ConditionKind::kUnchecked}};
    pair.check_says(kHere, false, 0s);
    pair.is(kRunning, 1500ms);
    EXPECT_TRUE(pair.views.messages.empty()) << "no check has passed yet";
    pair.group(kHere).conditions = {};
    pair.is(kRunning, 5s);
    EXPECT_EQ(pair.recorded_outage_ms(), 6040);
    ASSERT_EQ(pair.views.messages.size(), 1U);
    EXPECT_EQ(pair.views.messages[0].health, Health::kGood);
}

TEST(OneHistory, AServiceThatStaysIsDownFromItsLastPassToItsNext) {
    WatchedPair pair(kHere);
    const std::int64_t from_ms = pair.views.wall_ms() - 6000;
    pair.group(kHere).conditions.add({ConditionKind::kIll, "no answer"});
    pair.is(kRunning, 0s);
    pair.check_says(kHere, true, 6s);
    pair.lasts(1min);
    pair.check_says(kHere, true, 6s);  // as every minute
    pair.lasts(1min);
    expect_down_since(pair, from_ms);
    pair.check_says(kHere, false, 2s);
    pair.group(kHere).conditions = {};
    pair.is(kRunning, 1min);
    EXPECT_EQ(pair.recorded_outage_ms(), 124'000);
    ASSERT_EQ(pair.views.messages.size(), 2U);
    EXPECT_EQ(pair.views.messages[1].health, Health::kGood);
    EXPECT_EQ(pair.views.messages[1].subject, pair.views.status.groups[0].recovery.text);
}

TEST(OneHistory, ACheckThatFailsOnASpareNodeDatesNothing) {
    WatchedPair pair(kHere);
    pair.check_says(kPeer, true, 6s);
    pair.group(kPeer).conditions.add({ConditionKind::kIll, "no answer"});
    pair.views.see(kPeer, *pair.node(kPeer).report);
    pair.lasts(1h);
    EXPECT_FALSE(pair.views.status.outages->ongoing);
    EXPECT_TRUE(pair.views.status.outages->ended.empty());
}

TEST(OneHistory, ALostOwnerIsARiskWhileItShowsSignsOfLife) {
    enum { kNoSign, kAddress, kAddressDespiteVote, kWitness, kWitnessOfIdlePeer, kSigns };
    for (int sign = 0; sign < kSigns; ++sign) {
        SCOPED_TRACE(sign);
        WatchedPair pair(kPeer);
        pair.group(kHere).is_answered = sign == kAddress || sign == kAddressDespiteVote;
        if (sign < kAddressDespiteVote) pair.witness.reset();
        if (sign >= kWitness) pair.witness->hears_both = true;
        if (sign == kWitness) pair.witness->vote = kPeer;
        pair.loses_peer(3s);
        pair.lasts(10min);
        const bool is_outage = sign == kNoSign || sign == kWitnessOfIdlePeer;
        EXPECT_FALSE(pair.views.messages.empty());
        EXPECT_EQ(pair.has_alerted_outage(), is_outage);
        EXPECT_EQ(judge(pair.views.status).is_critical(), is_outage);
        EXPECT_EQ(pair.views.status.outages->ongoing.has_value(), sign == kWitnessOfIdlePeer);
        if (is_outage) continue;
        pair.group(kHere).is_answered = false;
        pair.witness.reset();
        pair.lasts(message::MessageCore::kLasting);
        EXPECT_TRUE(pair.has_alerted_outage()) << "the signs have ended";
    }
}

TEST(OneHistory, AnOrderlyRebootIsNotToldUnlessTheHostStaysAway) {
    for (const NodeId first : {kHere, kPeer}) {
        WatchedPair pair(first);
        pair.shuts_peer_down();
        pair.lasts(message::MessageCore::kReboot - 1s);
        pair.gets_peer_back();
        pair.lasts(1h);
        EXPECT_TRUE(pair.views.messages.empty());
        pair.shuts_peer_down();
        pair.lasts(message::MessageCore::kReboot + 1s);
        ASSERT_EQ(pair.views.messages.size(), 1U);
        EXPECT_EQ(pair.views.messages[0].health, Health::kAtRisk);
        EXPECT_EQ(pair.views.messages[0].subject, judge(pair.views.status).problems.at(0).text);
        pair.gets_peer_back();
        ASSERT_EQ(pair.views.messages.size(), 2U);
        EXPECT_EQ(pair.views.messages[1].health, Health::kGood);
    }
}

TEST(OneHistory, ARebootHidesNoOutage) {
    WatchedPair pair(kHere);
    pair.shuts_peer_down();
    pair.lasts(20s);
    pair.group(kHere).conditions.add({ConditionKind::kIll, "no answer"});
    pair.is(kRunning, message::MessageCore::kLasting);
    EXPECT_TRUE(pair.has_alerted_outage());
}

TEST(OneHistory, ANodeThatStopsAlertsAnOutageOnlyIfItIsTheLast) {
    for (const bool is_last : {false, true}) {
        WatchedPair pair(kHere);
        if (is_last) pair.loses_peer(0s);
        pair.lasts(1min);
        pair.node(kHere).leaving = true;
        pair.is(kStopping, 1s);
        pair.is(kStopped, 3s);
        if (auto last = pair.views.sender.last(pair.views.now))
            pair.views.messages.push_back(*last);
        EXPECT_EQ(pair.has_alerted_outage(), is_last);
    }
}

TEST(OneHistory, AGroupThatLostItsHostInMaintenanceIsRecordedAndAlerted) {
    for (const bool is_orderly : {false, true}) {
        WatchedPair pair(kPeer);
        for (const NodeId id : {kHere, kPeer})
            pair.group(id).maintenance.on = true;
        pair.lasts(1h);
        EXPECT_FALSE(pair.has_alerted_outage());
        const std::int64_t from_ms = pair.views.wall_ms();
        pair.node(kPeer).leaving = is_orderly;
        if (is_orderly) pair.group(kPeer).conditions.add({ConditionKind::kLeaving, "shut down"});
        pair.views.messages.clear();
        EXPECT_EQ(judge(pair.compose()).is_critical(), is_orderly) << "with the goodbye";
        pair.loses_peer(0s);
        pair.lasts(20s);
        pair.group(kPeer).conditions = {};
        pair.gets_peer_back();
        expect_down_since(pair, from_ms);
        for (const message::Message& sent : pair.views.messages)
            EXPECT_EQ(sent.health, Health::kOutage) << sent.body;
        pair.is(kRunning, 1min);
        ASSERT_EQ(pair.views.status.outages->ended.size(), 1U);
        EXPECT_FALSE(pair.views.status.outages->ended[0].is_planned);
        EXPECT_EQ(pair.views.status.outages->ended[0].from_ms, from_ms);
    }
}

TEST(OneHistory, ASuiteThatIsStoppedInMaintenanceIsNoOutageUntilTheAddressFallsSilent) {
    WatchedPair pair(kPeer);
    for (const NodeId id : {kHere, kPeer})
        pair.group(id).maintenance.on = true;
    pair.lasts(1h);
    pair.node(kPeer).leaving = true;
    pair.loses_peer(0s);
    pair.lasts(90s);
    EXPECT_FALSE(pair.has_alerted_outage());
    EXPECT_FALSE(pair.views.status.outages->ongoing);
    EXPECT_EQ(pair.views.problems.at("unknown").size(), 1U);
    ASSERT_FALSE(pair.views.messages.empty());
    EXPECT_FALSE(pair.views.messages.back().body.contains("no outage"));
    const std::int64_t from_ms = pair.views.wall_ms();
    pair.group(kHere).conditions.add({ConditionKind::kFailed, "it is silent"});
    pair.lasts(1min);
    expect_down_since(pair, from_ms);
    EXPECT_TRUE(pair.has_alerted_outage());
}

}  // namespace
}  // namespace hb::membership
