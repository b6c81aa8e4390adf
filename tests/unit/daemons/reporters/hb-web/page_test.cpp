#include "daemons/reporters/hb-web/page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/markup.hpp"
#include "common/status/incident_html.hpp"
#include "common/status/verdict.hpp"
#include "daemons/reporters/hb-web/metrics.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"
#include "tests/unit/tools/control/scene.hpp"
#include "tools/hactl/diagnose/timeline.hpp"

namespace hb::web {
namespace {

using control::kA;
using control::kB;
using testing::HasSubstr;
using testing::Not;

constexpr std::int64_t kNow = 1'790'000'000'000;
const Event kLoss{"node-dead", Level::kWarn, "node node2: is dead", {}};
const Event kTakeover{"group-runs",
                      Level::kNotice,
                      "web runs on node1, 1.03 s after node2 was lost",
                      {{"HB_GROUP", "10.0.0.5"}, {"HB_AFTER", "loss"}, {"HB_INTERVAL_MS", "1030"}}};
constexpr std::int64_t kPageDay = 86'400'000;

std::string card_in(const ClusterStatus& status, const std::string& name) {
    const std::string text = page(status, kNow, {}, kNow);
    const std::size_t begin = text.find("<h2>" + name + "</h2>");
    return text.substr(begin, text.find("</article>", begin) - begin);
}

std::string figure_in(const Incidents& incidents, std::int64_t now_ms, const std::string& name) {
    const std::string text = page(control::two_nodes(), now_ms, incidents, now_ms);
    const std::size_t begin = text.find("<dd>", text.find("<dt>" + name)) + 4;
    return text.substr(begin, text.find('<', begin) - begin);
}

TEST(Page, SaysWhatIsWrongAndWhatHappened) {
    ClusterStatus status = control::two_nodes();
    status.groups[0].label = "web";
    status.groups[0].reason = "<script>alert(1)</script>";
    Incidents incidents;
    status.outages = OutageRecord{1, {{kNow - 1030, kNow, "10.0.0.5"}}};
    incidents.see(kLoss, kNow);
    incidents.see(kTakeover, kNow);
    const std::string text = page(status, kNow, incidents, kNow + 1000);
    EXPECT_THAT(text, HasSubstr(">Outage of 10.0.0.6</h1>"));
    EXPECT_THAT(text, HasSubstr(as_markup(judge(status).problems.front().text)));
    EXPECT_THAT(text, HasSubstr("web runs on node1, 1.03 s after node2 was lost"));
    EXPECT_THAT(text, HasSubstr("Clients were without service for 1.03 s."));
    EXPECT_THAT(text, HasSubstr("&lt;script&gt;alert(1)&lt;/script&gt;"));
    EXPECT_THAT(text, Not(HasSubstr("<script>alert")));
}

TEST(Page, SaysWhatTheNextFailureWouldDo) {
    ClusterStatus status = control::two_nodes();
    EXPECT_THAT(page(status, kNow, {}, kNow), HasSubstr("If node1 fails, node2 can take over"));
    status.nodes[1].standby = true;
    EXPECT_THAT(page(status, kNow, {}, kNow),
                HasSubstr(std::string("If node1 fails, no node can take over: node2 ") +
                          to_string(ConditionKind::kStandby)));
    status.nodes[1].status = NodeStatus::kDead;
    EXPECT_THAT(
        page(status, kNow, {}, kNow),
        HasSubstr(std::string("no node can take over: node2 ") + to_string(ConditionKind::kAway)));
    status = control::two_nodes();
    status.witness.emplace();
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("node2 might not be able to take over"));
    EXPECT_THAT(card_in(status, "Witness"), HasSubstr("Unreachable"));
    status.quorum = {.present = 2, .needed = 2};
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("would have no quorum"));
}

TEST(Page, HasTheDateOfWhatIsNotFromToday) {
    EXPECT_THAT(page(control::two_nodes(), kNow, {}, kNow), Not(HasSubstr("since 2026-")));
    EXPECT_THAT(page(control::two_nodes(), kNow, {}, kNow + 2 * kPageDay),
                HasSubstr("since 2026-"));
}

TEST(Page, ShowsAGroupOnEachNodeThatRunsIt) {
    ClusterStatus status = control::two_nodes();
    status.groups[0].label = "web";
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("web <code>10.0.0.5</code>"));
    EXPECT_THAT(card_in(status, "node2"), HasSubstr("No group runs on node2"));
    EXPECT_THAT(card_in(status, "node2"), HasSubstr("eth1 from node1 is down"));
    EXPECT_THAT(card_in(status, "Groups"), HasSubstr("10.0.0.6"));
    status.groups[0].by_node[kB] = GroupState::kRunning;
    for (const char* node : {"node1", "node2"})
        EXPECT_THAT(card_in(status, node), HasSubstr("group bad\"><h3>web"));
}

TEST(Page, PromisesNoFailoverToAReplicaWhoseDriverFails) {
    ClusterStatus status = control::two_nodes();
    status.groups.pop_back();
    status.groups[0].by_node[kB] = GroupState::kStopped;
    status.nodes[1].links.clear();
    DataReport replica;
    replica.entry.copy = 1;
    replica.role = DataRole::kReplica;
    replica.state = CopyState::kGood;
    DataReport primary = replica;
    primary.token = "t";
    primary.role = DataRole::kPrimary;
    DataSummary& data = status.data.emplace_back();
    data.group = "10.0.0.5";
    data.failover = DataFailover::kVote;
    data.record.set = {{kA, 1}, {kB, 1}};
    data.copies = {{kA, primary}, {kB, replica}};
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("node2 can take over"));
    EXPECT_THAT(card_in(status, "node2"), HasSubstr("Online"));
    replica.problem = "disk error";
    data.copies[1].report = replica;
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("node2 might not be able to take over"));
    EXPECT_THAT(card_in(status, "node2"), HasSubstr("Needs attention"));
}

TEST(Page, ShowsAMissingCopyAndBlockedWrites) {
    ClusterStatus status = control::two_nodes();
    status.groups.pop_back();
    status.nodes[1].links.clear();
    DataReport primary;
    primary.token = "t";
    primary.entry.copy = 1;
    primary.role = DataRole::kPrimary;
    primary.state = CopyState::kGood;
    DataSummary& data = status.data.emplace_back();
    data.group = "10.0.0.5";
    data.record.set = {{kA, 1}};
    data.copies = {{kA, primary}, {kB, std::nullopt}};
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("Only one copy"));
    EXPECT_THAT(card_in(status, "node2"), HasSubstr("Data not in sync"));
    primary.is_blocked = true;
    data.copies[0].report = primary;
    EXPECT_THAT(card_in(status, "node1"), HasSubstr("Writes are blocked"));
}

TEST(Page, HasNoRecordOfTimesThatTheNodeDidNotSee) {
    Incidents incidents;
    EXPECT_EQ(figure_in(incidents, kNow, "No record"), "7 d 0 h");
    incidents.recall({remark(kNow, "begun"), unwatched(kNow + kPageDay, kNow + 2 * kPageDay)});
    EXPECT_EQ(figure_in(incidents, kNow + 3 * kPageDay, "No record"), "5 d 0 h");
    const std::int64_t later = kNow + 10 * kPageDay;
    EXPECT_EQ(figure_in(incidents, later, "No record"), "no gaps");
    EXPECT_FALSE(incidents.watch(later));
    EXPECT_EQ(figure_in(incidents, later + 9000, "No record"), "9.00 s");
    EXPECT_TRUE(incidents.watch(later + 9000));
    EXPECT_EQ(figure_in(incidents, later + 10'000, "No record"), "9.00 s");
    for (std::size_t i = 0; i < Incidents::kRemembered; ++i)
        incidents.see(kLoss, later + 10'000);
    EXPECT_EQ(figure_in(incidents, later + 10'000, "No record"), "7 d 0 h")
        << "the rest is dropped";
}

TEST(Page, ReadsAFileWithoutCausesAndWithoutTheLengthsOfGaps) {
    const auto kept = parse_episodes(R"({"version": 1, "episodes": [{"events": [
        {"time_ms": 1790000000000, "seen_by": "", "event": "unwatched", "level": "notice",
         "text": "an old gap", "fields": {}}]}, {"events": [
        {"time_ms": 1790086400000, "seen_by": "", "event": "node-dead", "level": "warning",
         "text": "an old death", "fields": {}},
        {"time_ms": 1790086400010, "seen_by": "", "event": "group-runs", "level": "notice",
         "text": "an old failover", "fields": {"HB_INTERVAL_MS": "1030"}}]}]})");
    ASSERT_TRUE(kept);
    Incidents incidents;
    incidents.recall(*kept);
    const std::int64_t later = kNow + 3 * kPageDay;
    for (const Incident& incident : *kept)
        EXPECT_THAT(page(control::two_nodes(), later, incidents, later),
                    HasSubstr(incident.event.text));
    EXPECT_EQ(figure_in(incidents, later, "No record"), "5 d 0 h");
}

TEST(Page, HasTheFiguresOfTheTimelineAndTheMetrics) {
    const OutageRecord record{.began_ms = 1,
                              .ended = {{kNow - kWeekMs - 9000, kNow - kWeekMs - 8000, "web"},
                                        {kNow - kWeekMs - 1000, kNow - kWeekMs + 1000, "web"},
                                        {.from_ms = kNow - 9000,
                                         .to_ms = kNow - 8500,
                                         .group = "web",
                                         .is_planned = true}},
                              .ongoing = Interruption{kNow - 5000, kNow - 3000, "web"}};
    ClusterStatus status = control::two_nodes();
    status.outages = record;
    Incidents incidents;
    incidents.see(kTakeover, kNow - kPageDay);  // only the record counts
    const Period week{kNow - kWeekMs, kNow};
    const auto episodes = hactl::timeline_of(recorded_incidents(record, status.groups, week));
    for (const std::string& text : {page(status, kNow, incidents, kNow),
                                    hactl::timeline_html(episodes, week, kNow - 1000, 1)})
        for (const char* part :
             {"Outages</dt><dd>2<", "Moves</dt><dd>1<", "service</dt><dd>6.50 s<",
              "has been without service for 5 s", "was without service for 2 s"})
            EXPECT_THAT(text, HasSubstr(part));
    EXPECT_THAT(hactl::show_figures(episodes, week, 1),
                HasSubstr("2 outages, 1 planned move, 6.50 s"));
    EXPECT_THAT(outage_metrics(status, kNow), HasSubstr("\nha_suite_recent_outages 2\n"));
    EXPECT_THAT(outage_metrics(status, kNow),
                HasSubstr("\nha_suite_recent_downtime_seconds 6.5\n"));
}

TEST(Page, ShowsASplitBrainAsTheHeadline) {
    Incidents incidents;
    incidents.see(kTakeover, kNow);
    EXPECT_TRUE(incidents.see({"split-brain", Level::kError, "web ran twice", {}}, kNow + 1));
    EXPECT_THAT(page(control::two_nodes(), kNow, incidents, kNow + 2),
                HasSubstr("<span>web ran twice"));
}

TEST(Page, CallsAMovePlannedOnlyIfTheRecordSaysSo) {
    for (const auto& [is_planned, badge] :
         {std::pair{true, ">Planned move</b>"}, std::pair{false, ">Outage</b>"}}) {
        ClusterStatus moved = control::two_nodes();
        moved.groups.pop_back();
        moved.outages = OutageRecord{1, {{kNow - 9000, kNow, "10.0.0.5", false, is_planned}}};
        ClusterStatus moving = moved;
        moving.groups[0].state = GroupState::kStopping;
        moving.groups[0].reason = "a slow stop";
        moving.groups[0].age = moving.groups[0].down_for = kStepTime;
        Event runs = kTakeover;
        runs.fields = {{"HB_GROUP", "10.0.0.5"},
                       {"HB_NODE", "node1"},
                       {"HB_AFTER", "move"},
                       {"HB_INTERVAL_MS", "9000"}};
        Incidents incidents;
        incidents.look(moving, kNow - 9000);
        incidents.see(runs, kNow);
        incidents.look(moved, kNow);
        EXPECT_THAT(page(moved, kNow, incidents, kNow), HasSubstr(badge));
    }
}

TEST(Incidents, KnowSinceWhenClientsAreWithoutAGroupAndWhy) {
    ClusterStatus runs = control::two_nodes(), fails = runs, starts = runs;
    runs.groups[0].reason = "its preferred node";
    fails.groups[0].state = GroupState::kStopped;
    fails.groups[0].reason = "node1: start failed";
    starts.groups[0].state = GroupState::kStarting;
    starts.groups[0].reason = "again";
    for (ClusterStatus* status : {&runs, &fails, &starts})
        status->groups.pop_back();
    hb::test::HistoryViews views(runs);
    const std::int64_t since_ms = views.wall_ms();
    for (const ClusterStatus& step : {fails, starts, fails})
        views.lasts(step, 1min);
    ASSERT_EQ(views.incidents.all().size(), 1U) << "each attempt has the same end";
    EXPECT_THAT(views.incidents.all().back().event.text,
                HasSubstr("is stopped. Reason: node1: start failed"));
    const std::int64_t later_ms = views.wall_ms() + 120'000;
    EXPECT_THAT(page(views.status, views.wall_ms(), views.incidents, later_ms),
                HasSubstr("First seen at " + html::short_time(since_ms, later_ms)));
    for (const ClusterStatus& step : {runs, fails, runs})
        views.lasts(step, 100ms);
    EXPECT_EQ(views.incidents.all().size(), 1U) << "a step on the way is no news";
}

TEST(Incidents, AreRememberedWithinLimits) {
    Incidents incidents;
    std::vector<Incident> before(2 * Incidents::kRemembered, {.at_ms = 1, .event = kTakeover});
    before.push_back({.at_ms = 2, .event = {"link-up", Level::kInfo, std::string(5000, 'x'), {}}});
    incidents.recall(before);
    incidents.see(kTakeover, 3);
    EXPECT_FALSE(incidents.see({"address-added", Level::kInfo, "no news", {}}, 4));
    EXPECT_EQ(incidents.all().size(), Incidents::kRemembered);
    EXPECT_EQ(incidents.all().back().at_ms, 3);
    EXPECT_EQ(incidents.starts().at("10.0.0.5").count, 1U) << "counters begin with the process";
}

TEST(Incidents, OutliveTheirProcess) {
    Incidents before, after;
    before.see(kTakeover, kNow);
    auto kept = parse_episodes(before.text(kNow));
    ASSERT_TRUE(kept);
    kept->push_back(unwatched(kNow, kNow + 3'600'000));
    after.recall(*kept);
    const std::string text = page(control::two_nodes(), kNow, after, kNow + 3'600'000);
    EXPECT_THAT(text, HasSubstr("web runs on node1, 1.03 s after node2 was lost"));
    EXPECT_THAT(text, HasSubstr("for up to 60 min, this node could not record incidents, because "
                                "it was stopped, starting or disconnected"));
    EXPECT_TRUE(after.starts().empty());

    Incidents large;
    const Event endless{"link-up", Level::kInfo, "up", {{"HB_REASON", std::string(900, '\xff')}}};
    for (std::size_t i = 0; i < Incidents::kRemembered; ++i)
        large.see(endless, kNow);
    EXPECT_LT(large.text(kNow).size(), 1024U * 1024);
}

TEST(Health, IsForLoadBalancers) {
    ClusterStatus status = control::two_nodes();
    status.groups[0].label = "web";
    EXPECT_EQ(health(status, "").code, 200);
    EXPECT_EQ(health(status, "web").code, 200);
    EXPECT_EQ(health(status, "10.0.0.5").code, 200);
    EXPECT_EQ(health(status, "10.0.0.6").code, 503) << "it runs nowhere";
    EXPECT_EQ(health(status, "nothing").code, 404);
    status.groups[0].owner = kB;
    EXPECT_EQ(health(status, "web").code, 503) << "it runs elsewhere";
    status.groups[0].owner = kA;
    status.groups[0].unreachable = true;
    EXPECT_EQ(health(status, "web").code, 503);
    status.nodes[0].in_view = false;
    EXPECT_EQ(health(status, "").code, 503);
}

TEST(Metrics, AreThoseOfTheStatus) {
    ClusterStatus status = control::two_nodes();
    status.groups[0].label = "we\"b";
    Incidents incidents;
    incidents.see(kTakeover, 0);
    incidents.see({"late-heartbeat", Level::kWarn, "late", {{"HB_NODE", "node2"}}}, 0);
    const std::string text = metrics(status, incidents);
    for (const char* line : {
             "\n# TYPE ha_suite_node_active gauge\nha_suite_node_active{node=\"node1\"} 1\n",
             "\nha_suite_link_up{node=\"node2\",link=\"eth1\"} 0\n",
             "\nha_suite_link_lost_ratio{node=\"node2\",link=\"eth0\"} 0.03\n",
             "\nha_suite_group_running{group=\"we\\\"b\",node=\"node1\"} 1\n",
             "\nha_suite_group_running{group=\"we\\\"b\",node=\"node2\"} 0\n",
             "\nha_suite_problems{id=\"group-down\"} 1\n",
             "\nha_suite_group_outage_seconds_total{group=\"we\\\"b\"} 1.03\n",
             "\nha_suite_late_heartbeats_total{node=\"node2\"} 1\n",
         })
        EXPECT_THAT(text, HasSubstr(line));
}

TEST(Metrics, KeepTheReleasedValuesOfTheLabelCause) {
    using enum CauseKind;
    for (const auto& [kind, label] : std::map<CauseKind, std::string>{
             {kPreferred, "its preferred node"},
             {kPreferredUnable, "its preferred node cannot have it"},
             {kTakeover, "takeover was asked for there"},
             {kMove, "a move was asked for"},
             {kFailback, "failback to its preferred node"},
             {kPingNodes, "it reaches more ping nodes"},
             {kNoCarrier, "a node has no carrier for it"},
             {kOwnerLeaves, "moved because it is leaving"},
             {kOwnerStandsBy, "moved because it is on standby or being stopped"},
             {kOwnerIsolated, "moved because it is isolated"},
             {kOwnerFailed, "moved because the start failed there"}}) {
        const ClusterStatus status = control::two_nodes();
        ClusterStatus moved = status;
        moved.groups[0].owner = kB;
        moved.groups[0].cause = {kind, kA};
        Incidents incidents;
        incidents.look(status, 0);
        incidents.look(moved, 0);
        EXPECT_THAT(metrics(moved, incidents), HasSubstr("cause=\"" + label + "\","));
    }
}

TEST(Metrics, SayWhyAGroupMovedOrIsNotStarted) {
    ClusterStatus status = control::two_nodes();
    Incidents incidents;
    incidents.look(status, 0);
    ClusterStatus moved = status;
    moved.groups[0].owner = kB;
    moved.groups[0].cause = {CauseKind::kHealth, kA};
    moved.groups[1].blocked_by = "G8";
    moved.nodes[1].checks = {{.check = "tcp 127.0.0.1:80", .answered = true, .said = {}}};
    incidents.look(moved, 0);
    incidents.look(moved, 0);
    incidents.see({"program-back", Level::kInfo, "back", {{"HB_PROGRAM", "hb-comm"}}}, 0);
    for (int i = 0; i < 2; ++i)
        incidents.see({"frames-refused",
                       Level::kInfo,
                       "refused",
                       {{"HB_REASON", "another key"}, {"HB_COUNT", "5"}}},
                      0);
    const std::string text = metrics(moved, incidents);
    EXPECT_THAT(text, HasSubstr("cause=\"its health check fails on a node\",kind=\"health\"} 1\n"));
    for (const char* line : {
             "\nha_suite_group_blocked{group=\"10.0.0.6\",rule=\"G8\"} 1\n",
             "\nha_suite_health_check_passes{node=\"node2\",check=\"tcp 127.0.0.1:80\"} 1\n",
             "\nha_suite_program_restarts_total{program=\"hb-comm\"} 1\n",
             "\nha_suite_bad_frames_total{reason=\"another key\"} 10\n",
         })
        EXPECT_THAT(text, HasSubstr(line));
}

TEST(Metrics, HaveTheReleaseOfEachNodeAsFarAsItIsKnown) {
    ClusterStatus status = control::two_nodes();
    status.nodes[0].release = {.version = "0.2.0", .restart_due = true};
    status.nodes[1].release = {.version = "0.1\"0"};
    const std::string text = metrics(status, {});
    EXPECT_THAT(text, HasSubstr("\nha_suite_node_info{node=\"node1\",version=\"0.2.0\"} 1\n"
                                "ha_suite_node_info{node=\"node2\",version=\"0.1\\\"0\"} 1\n"));
    EXPECT_THAT(text, HasSubstr("\nha_suite_node_restart_due{node=\"node1\"} 1\n# "));
}

TEST(Metrics, CountFromZeroSoThatTheFirstOutageIsAnIncrease) {
    const std::string text = metrics(control::two_nodes(), {});
    for (const char* line : {
             "\nha_suite_group_starts_total{group=\"10.0.0.5\"} 0\n",
             "\nha_suite_group_outage_seconds_total{group=\"10.0.0.5\"} 0\n",
             "\nha_suite_late_heartbeats_total{node=\"node2\"} 0\n",
         })
        EXPECT_THAT(text, HasSubstr(line));
    EXPECT_THAT(text, Not(HasSubstr("late_heartbeats_total{node=\"node1\"}"))) << "its own";
}

TEST(Page, ShowsNoOutageWhileThePeerMayBeServing) {
    ClusterStatus cut_off = control::two_nodes();
    cut_off.groups.pop_back();
    cut_off.nodes[1].status = NodeStatus::kDead;
    cut_off.groups[0].state = GroupState::kStopped;
    EXPECT_THAT(page(cut_off, kNow, {}, kNow), HasSubstr(">No contact with the peer</h1>"));
}

}  // namespace
}  // namespace hb::web
