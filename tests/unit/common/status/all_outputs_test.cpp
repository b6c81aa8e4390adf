// Walks every row of the table of problems through all outputs, which must agree. Prometheus's own
// tool judges the alert rules, on the metrics that the suite writes.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <map>

#include "common/base/markup.hpp"
#include "common/base/text.hpp"
#include "common/status/host_problems.hpp"
#include "common/status/problem_table.hpp"
#include "daemons/reporters/hb-web/metrics.hpp"
#include "daemons/reporters/hb-web/page.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"
#include "tests/unit/tools/control/scene.hpp"
#include "tools/hactl/show/json.hpp"
#include "tools/hactl/show/nagios.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb {
namespace {

using control::kA;
using control::kB;
using testing::HasSubstr;
using Kind = ConditionKind;

// A healthy pair with the group web on node1, and the means to harm it.
struct Scene : ClusterStatus {
    Scene() : ClusterStatus(control::two_nodes()) {
        peer().links.pop_back();
        pings.pop_back();
        groups.pop_back();
        web().label = "web";
    }
    GroupSummary& web() { return groups[0]; }
    NodeSummary& peer() { return nodes[1]; }
    void web_is(GroupState state) { web().state = web().by_node[kA] = state; }
    void has(NodeId node, Kind kind) { web().conditions[node].add({kind, "the detail"}); }
    void peer_is_gone(bool in_order) {
        peer().status = NodeStatus::kDead;
        peer().in_view = false;
        peer().leaving = in_order;
        web().by_node.erase(kB);
    }
    WitnessSummary& third() {
        return witness.emplace(WitnessSummary{.host = "third", .heard = true, .word = {4}});
    }
    GroupFilesState& peer_files() {
        for (NodeSummary& node : nodes)
            node.record.group_files.groups = {{.group = web().name, .digest = 1}};
        return peer().record.group_files.groups[0];
    }
    DataSummary& db() {
        if (!data.empty()) return data[0];
        data = {
            {.name = "postgresql::15/main", .group = web().name, .failover = DataFailover::kVote}};
        data[0].record = {.id = {64, 2}, .set = {{kA, 1}, {kB, 1}}, .lineage = "l"};
        for (const NodeId node : {kA, kB})
            data[0].copies.push_back(
                {node, DataReport{.entry = {.record = data[0].record, .copy = 1},
                                  .role = node == kA ? DataRole::kPrimary : DataRole::kReplica,
                                  .state = CopyState::kGood,
                                  .token = "t"}});
        return data[0];
    }
    DataReport& copy(NodeId node) { return *db().copies[rank(node)].report; }
    BgpState& bgp(NodeId node) {
        web().routed = {*IpAddress::parse("10.0.0.5")};
        for (NodeSummary& each : nodes)
            each.routing = {
                .serial = 1,
                .bgp = BgpState{.daemon = "BIRD", .sessions = {{"router", kEstablished, true}}}};
        nodes[0].routing.bgp->routes = {{web().routed[0], metric_of(1)}};
        return *nodes[rank(node)].routing.bgp;
    }
};

// Each scene has the problem of its row, and none that is worse.
std::map<std::string, Scene> scenes_of_groups() {
    using enum GroupState;
    std::map<std::string, Scene> s;
    for (const char* id : {"starting", "no-quorum", "group-down"})
        s[id].web_is(kStopped);
    s["starting"].view.reset();
    s["no-quorum"].quorum = {.present = 1, .needed = 2};
    s["group-failed"].web_is(kFailed);
    s["group-slow"].web_is(kStarting);
    s["group-retrying"].web_is(kStarting);
    s["group-retrying"].has(kA, Kind::kFailedBefore);
    s["group-unreachable"].web().unreachable = true;
    s["group-stalled"].has(kA, Kind::kStalled);
    s["resource-restarting"].has(kA, Kind::kRestarting);
    s["health-fails"].has(kA, Kind::kIll);
    s["address-conflict"].has(kA, Kind::kConflict);
    s["not-routed"].has(kA, Kind::kNotRouted);
    s["provider-fails"].has(kA, Kind::kProviderFails);
    s["maintenance"].web().maintenance = s["resource-failed"].web().maintenance = true;
    s["resource-failed"].has(kA, Kind::kFailed);
    s["not-monitored"].has(kA, Kind::kNotMonitored);
    s["port-closed"].has(kA, Kind::kPortClosed);
    s["port-blocked"].has(kB, Kind::kPortBlocked);
    s["group-not-stopped"].web().is_stopped = true;
    s["service-fails"].web().conditions[kA].add({Kind::kUnknown, "new", {{}, Impact::kDown}});
    s["group-trouble"].has(kA, Kind::kUnknown);
    s["group-twice"].web().by_node[kB] = kRunning;
    s["copy-runs"].has(kB, Kind::kCopyRuns);
    s["may-run-twice"].web().may_run_twice = true;
    s["disk-unprotected"].web().may_run_twice = true;
    s["disk-unprotected"].web().shared_disk = "/dev/sdb";
    s["no-proof"].web().no_proof = "the witness cannot vote";
    s["disk-unreadable"].has(kB, Kind::kNoDisk);
    s["listens-elsewhere"].has(kB, Kind::kPortNarrow);
    s["port-taken"].has(kB, Kind::kPortTaken);
    s["no-provider"].has(kB, Kind::kNoProvider);
    s["image-differs"].has(kB, Kind::kOtherImage);
    s["account-differs"].has(kB, Kind::kOtherAccount);
    s["stack-differs"].has(kA, Kind::kUnlikeFiles);
    s["containers-unguarded"].has(kB, Kind::kUnguarded);
    s["stop-too-slow"].web().slow_stop = {.took = 9s, .is_unsafe = true};
    s["shared-resource"].web().shares = "nginx";
    s["no-spare"].has(kB, Kind::kNoFiles);
    s["unit-missing"].has(kB, Kind::kNoUnit);
    s["no-takeover"].has(kB, Kind::kStartFailed);
    s["no-carrier"].has(kB, Kind::kNoCarrier);
    s["not-ready"].web().by_node.erase(kB);
    s["health-unknown"].has(kB, Kind::kUnchecked);
    s["group-files-test-fails"].peer_files().test_failure = "a typo";
    s["group-files-differ"].peer_files().digest = 2;
    s["group-files-unusable"].peer_files().unusable = "too large";
    s["group-files-unchecked"].peer_files().digest = 0;
    return s;
}

std::map<std::string, Scene> scenes_of_data_and_routes() {
    std::map<std::string, Scene> s;
    s["data-waits"].copy(kA).is_blocked = true;
    s["data-one-copy"].db().record.id.number++;
    s["data-one-copy"].db().record.set.pop_back();
    s["data-not-ready"].copy(kB).server.unready = "a typo";
    s["data-no-failover"].db().failover = DataFailover::kByAdmin;
    s["data-needs-admin"].copy(kB).needs_admin = true;
    s["data-split-brain"].copy(kB).state = CopyState::kSplit;
    s["data-outdated"].copy(kB).state = CopyState::kOutdated;
    s["data-trouble"].copy(kA).problem = "the archive fails";
    s["data-unsafe"].copy(kA).mirror = MirrorState{};
    s["data-unsafe"].copy(kA).weakness = "the setting 'protocol A' is unsafe";
    s["data-weak-key"].copy(kA).has_weak_key = true;
    s["data-restart-due"].copy(kA).server.restart_due = "new programs";
    s["data-settings-differ"].copy(kA).server.traits = {{"work_mem", 1}};
    s["data-settings-differ"].copy(kB).server.traits = {{"work_mem", 2}};
    s["no-bgp-session"].bgp(kA).sessions.clear();
    s["no-bgp-session"].has(kA, Kind::kNoSession);
    s["route-not-announced"].bgp(kA).routes.clear();
    s["route-without-group"].bgp(kB).routes = {{*IpAddress::parse("10.0.0.5"), 1}};
    s["route-metric"].bgp(kA).routes[0].med = 0;
    s["bgp-session-down"].bgp(kB).sessions.push_back({"other", "Idle"});
    s["bgp-unknown"].peer().routing.serial = 1;
    return s;
}

std::map<std::string, Scene> all_scenes() {
    std::map<std::string, Scene> s = scenes_of_groups();
    s.merge(scenes_of_data_and_routes());
    s["quorum-ignored"].quorum = {.present = 1, .needed = 2, .ignored = true};
    for (const char* id : {"node-dead", "node-runs-apart"})
        s[id].peer_is_gone(false);
    s["node-runs-apart"].third().peer_ignores_vote = true;
    s["node-stopped"].peer_is_gone(true);
    s["node-apart"].peer().in_view = false;
    s["node-no-ping"].peer().no_ping_answers = true;
    s["node-isolated"].peer().isolated = true;
    s["node-standby"].peer().standby = true;
    s["node-removed"].nodes[0].record.is_removed = true;
    s["node-unplugged"].peer().links[0].state = {.fault = ipc::LinkFault::kNoCarrier};
    s["link-dead"].peer().links[0].state.up = false;
    s["link-flaps"].peer().links[0].state.flaps = 3;
    s["link-loses"].peer().links[0].quality.lost = 12;
    s["files-differ"].peer().config_differs.ha_cf = true;
    s["change-open"].peer().record.change_phase = ChangePhase::kPrepared;
    s["node-too-old"].peer().release.version = "0.4.0";
    s["leftover"].peer().leftover = "old";
    s["health-stale"].peer().checks = {{.check = "web", .stale = "it hangs"}};
    s["health-port-gone"].peer().checks = {
        {.check = "web", .stale = "web does not listen on 127.0.0.1:80"}};
    s["service-full"].has(kA, Kind::kFull);
    s["address-unanswered"].has(kB, Kind::kUnanswered);
    s["health-never-passed"].peer().checks = {{.check = "web", .fails = true, .is_untried = true}};
    s["fence-false"].peer().fence_trouble = "it has lied";
    s["fence-false"].peer().has_false_device = true;
    s["fence-slow"].peer().fence_trouble = "it needed 70s";
    s["fence-slow"].peer().has_slow_device = true;
    s["fence-trouble"].peer().fence_trouble = "no answer";
    s["host-sick"].has(kB, Kind::kSick);
    s["disk-full"].has(kB, Kind::kFullDisk);
    s["no-route"].has(kB, Kind::kNoRoute);
    for (int kind = 0; kind <= static_cast<int>(values_of(HostTrouble::Kind{}).last); ++kind) {
        const HostTrouble trouble{static_cast<HostTrouble::Kind>(kind), "thing", "why"};
        s[problem_of(trouble, "node2").id].peer().troubles = {trouble};
    }
    s["ping-dead"].pings[0].status = PingState::kDead;
    s["witness-lost"].third().heard = false;
    s["witness-unfit"].third().doubt = WitnessDoubt::kTooFar;
    s["witness-disk"].third().cannot_write = true;
    s["witness-behind-group"].third().doubt = WitnessDoubt::kByGroup;
    s["witness-aside"].third().behind = true;
    return s;
}

bool is_critical(const ProblemRow& row) {
    return row.harm == Harm::kOutage || row.harm == Harm::kTwoOwners;
}

void expect_listed(const nlohmann::json& list, const ProblemRow& row) {
    const auto is_it = [&](const nlohmann::json& one) {
        return one.at("id") == std::string(row.id) && one.at("outage") == row.is_outage &&
               one.at("severity") == to_string(row.harm);
    };
    EXPECT_TRUE(std::any_of(list.begin(), list.end(), is_it)) << list;
}

void expect_shown(const test::HistoryViews& views, const ProblemRow& row, const Problem& problem) {
    const ClusterStatus& status = views.status;
    const bool is_served = !row.is_outage && row.id != "resource-failed";
    const std::string text = hactl::show(status, {.colour = true});
    EXPECT_THAT(text, HasSubstr(problem.text));
    EXPECT_EQ(text.starts_with("\033[1;31m"), is_critical(row));
    EXPECT_THAT(text, testing::Not(testing::ContainsRegex("coordinator| view")));
    EXPECT_EQ(hactl::nagios(status).state,
              is_critical(row) ? hactl::NagiosState::kCritical : hactl::NagiosState::kWarning);

    const nlohmann::json json = nlohmann::json::parse(hactl::status_json(status, -1));
    const nlohmann::json& group = json.at("groups").at(0);
    expect_listed(json.at("problems"), row);
    EXPECT_EQ(group.at("served"), is_served);

    const std::string metrics = web::metrics(status, views.incidents);
    const std::string takeover = group.at("takeover").at("node2");
    EXPECT_THAT(metrics,
                HasSubstr(fmt::format("{{id=\"{}\",severity=\"{}\"", row.id, to_string(row.harm))));
    EXPECT_EQ(metrics.contains("group_served{group=\"web\"} 1\n"), is_served);
    EXPECT_EQ(metrics.contains("takeover{group=\"web\",node=\"node2\"} 1\n"), takeover == "yes");
    EXPECT_EQ(metrics.contains("takeover{group=\"web\",node=\"node2\"} 0\n"), takeover == "no");
    EXPECT_EQ(metrics.contains("mode=\"automatic\"} 1\n"), group.at("failover") == "automatic");

    const std::string page = web::page(status, views.wall_ms(), views.incidents, views.wall_ms());
    EXPECT_TRUE(page.contains(as_markup(problem.text.substr(0, problem.text.find('\'')))));
    EXPECT_TRUE(page.contains(is_critical(row) ? "banner fill bad" : "banner fill odd"));
    EXPECT_EQ(page.contains("node2 can take over"),
              is_served && group.at("failover") == "automatic");
    EXPECT_TRUE(takeover == "yes" || group.at("failover") != "automatic");
}

void expect_told(const test::HistoryViews& views, const ProblemRow& row, const Problem& problem) {
    expect_listed(views.problems.at("problems"), row);
    // A node that cannot see the cluster does not know whether clients are served.
    const bool is_known = sees_cluster(views.status);
    EXPECT_EQ(views.status.outages->ongoing.has_value(), row.is_outage && is_known);
    EXPECT_EQ(hactl::show(views.status).contains("without service for"), row.is_outage && is_known);
    if (!row.alerts() && row.is_outage) return;  // the group's own problem may be sent
    ASSERT_EQ(!views.messages.empty(), row.alerts());
    if (!row.alerts()) return;
    EXPECT_THAT(views.messages.back().body, HasSubstr(problem.remedy));
    EXPECT_EQ(views.messages.back().health,
              row.is_outage ? message::Health::kOutage : message::Health::kAtRisk);
}

TEST(AllOutputs, AgreeOnEveryRow) {
    const std::map<std::string, Scene> scenes = all_scenes();
    EXPECT_EQ(scenes.size(), kProblemTable.size());
    for (const ProblemRow& row : kProblemTable) {
        const std::string id(row.id);
        SCOPED_TRACE(id);
        for (const std::string_view hidden : split(row.hides, ' '))
            EXPECT_EQ(problem_row(hidden).id, hidden);
        ASSERT_TRUE(scenes.contains(id));
        test::HistoryViews views{Scene()};
        views.lasts(scenes.at(id), 20min);
        const Problems problems = judge(views.status).problems;
        const auto problem = std::ranges::find(problems, id, &Problem::id);
        ASSERT_TRUE(problem != problems.end());
        expect_shown(views, row, *problem);
        expect_told(views, row, *problem);
        test::HistoryViews passive(Scene(), message::Reader::kMonitor);
        passive.lasts(scenes.at(id), 20min);
        ASSERT_FALSE(passive.messages.empty());
        EXPECT_EQ(static_cast<int>(passive.messages.back().health),
                  static_cast<int>(hactl::nagios(views.status).state));
    }
}

TEST(AllOutputs, NoConditionKeepsASpareAwayWithoutAProblem) {
    for (const ConditionRow& row : condition_table()) {
        if (row.kind == Kind::kGivesAway) continue;  // that does not last
        SCOPED_TRACE(static_cast<int>(row.kind));
        Scene scene;
        scene.has(kB, row.kind);
        scene.peer().links[0].state.flaps = 3;  // which explains nothing
        const Verdict verdict = judge(scene);
        const bool is_able = row.effect.start == Outlook::kWorks;
        EXPECT_TRUE(verdict.of(scene.web()).is_served());
        EXPECT_EQ(verdict.of(scene.web()).spares.at(kB).answer == Takeover::kYes, is_able);
        EXPECT_TRUE(is_able || verdict.problems.size() > 1);
    }
}

TEST(AllOutputs, AStopWithoutEvidenceIsNoSecondOwner) {
    Scene scene;
    scene.web().by_node[kB] = GroupState::kStopping;
    EXPECT_EQ(judge(scene).problems.at(0).id, "group-twice");
    scene.has(kB, Kind::kUnconfirmed);
    const Verdict verdict = judge(scene);
    ASSERT_EQ(verdict.problems.size(), 1U);
    EXPECT_EQ(verdict.problems[0].id, "not-ready");
    EXPECT_TRUE(verdict.of(scene.web()).is_served());
}

bool is_outage_after(const Scene& scene, Duration time) {
    test::HistoryViews views{Scene()};
    views.lasts(scene, time);
    const Verdict verdict = judge(views.status);
    EXPECT_EQ(verdict.is_critical(), verdict.of(scene.groups[0]).is_down());
    EXPECT_EQ(verdict.is_critical(), views.status.outages->ongoing.has_value());
    return verdict.is_critical();
}

TEST(AllOutputs, AGroupThatLostItsHostInMaintenanceIsDown) {
    Scene scene;
    scene.web().maintenance = true;
    scene.web().maintenance_by_admin = true;
    scene.web().owner.reset();
    scene.web_is(GroupState::kStopped);
    EXPECT_TRUE(is_outage_after(scene, 50s)) << "after the reboot";
    scene.web().state = GroupState::kUnknown;
    scene.peer_is_gone(false);
    EXPECT_TRUE(is_outage_after(scene, 50s));
    scene.peer_is_gone(true);
    scene.web().cause = {CauseKind::kOwnerSilent};
    EXPECT_FALSE(is_outage_after(scene, 1h)) << "only the suite may be stopped";
    for (const ConditionKind proof : {ConditionKind::kLeaving, ConditionKind::kFailed}) {
        scene.web().conditions = {{node_id(0), {{proof, "evidence"}}}};
        EXPECT_TRUE(is_outage_after(scene, 5s));
    }
    scene.peer_is_gone(false);
    scene.web().conditions = {{scene.view->coordinator, {{ConditionKind::kRemark, "it answers"}}}};
    EXPECT_FALSE(is_outage_after(scene, 1h)) << "the peer is only cut off";
    scene.web().conditions.clear();
    scene.web().is_stopped = true;
    EXPECT_FALSE(is_outage_after(scene, 2min));
}

class AlertRules : public testing::Test {
  protected:
    void SetUp() override {
        // NOLINTNEXTLINE(bugprone-command-processor)
        if (std::system("command -v promtool >/dev/null") != 0) GTEST_SKIP() << "no promtool here";
    }
    struct Target {
        std::string cluster;
        std::string instance;
        bool fails = false;  // after its first answer
    };
    void scrape(const ClusterStatus& status, const Target& target) {
        const std::string all = web::metrics(status, {}) + "up 1";
        for (const std::string_view line : split(all, '\n')) {
            if (line.starts_with('#')) continue;
            const std::size_t name = line.find_first_of("{ "), value = line.rfind(' ');
            series_ += fmt::format(
                "  - {{series: '{}{{job=\"ha-suite\",instance=\"{}\",cluster=\"{}\",{}', values: "
                "'{}{}'}}\n",
                line.substr(0, name), target.instance, target.cluster,
                name == value ? "}" : line.substr(name + 1, value - name - 1),
                line.substr(value + 1),
                !target.fails    ? "x200"
                : line == "up 1" ? " 0x200"
                                 : " stale");
        }
    }
    void expect(int count, const std::string& labels) {
        checks_ += fmt::format(
            "  - {{expr: 'count(ALERTS{{alertstate=\"firing\",{}}}) or vector(0)', eval_time: {}, "
            "exp_samples: [{{labels: '{{}}', value: {}}}]}}\n",
            labels, time_, count);
    }
    void run(const char* interval = "10s") {
        // NOLINTNEXTLINE(bugprone-command-processor)
        FILE* const tool = ::popen("promtool test rules /dev/stdin", "w");
        ASSERT_NE(tool, nullptr);
        fmt::print(tool,
                   "rule_files: ['{0}']\nevaluation_interval: {1}\ntests:\n- interval: {1}\n  "
                   "input_series:\n{2}  promql_expr_test:\n{3}",
                   source_path("config/prometheus.rules.yml"), interval, series_, checks_);
        EXPECT_EQ(::pclose(tool), 0);
    }

    const char* time_ = "1m";
    std::string series_, checks_;
};

TEST_F(AlertRules, FireForEveryRow) {
    const std::map<Harm, const char*> alerts = {
        {Harm::kOutage, "Outage"},     {Harm::kTwoOwners, "TwoOwners"},
        {Harm::kOneCopy, "OneCopy"},   {Harm::kNoReserve, "NoReserve"},
        {Harm::kWeakened, "Weakened"}, {Harm::kByAdmin, "Forgotten"}};
    time_ = "12h";
    for (auto [id, scene] : all_scenes()) {
        const ProblemRow& row = problem_row(id);
        const Problems problems = judge(scene).problems;
        const auto problem = std::ranges::find(problems, id, &Problem::id);
        ASSERT_TRUE(problem != problems.end()) << id;
        const std::string alert =
            fmt::format(R"(alertname="HaSuite{}",id=~"|{}")", alerts.at(row.harm), id);
        scrape(scene, {id, id});
        expect(1, fmt::format(R"({},cluster="{}",nodes="node1+node2",group="{}")", alert, id,
                              problem->about == scene.web().name ? "web" : ""));
        if (!is_critical(row)) expect(0, fmt::format(R"(severity="critical",cluster="{}")", id));
    }
    Scene without_unit;
    without_unit.has(kA, ConditionKind::kLacksUnit);
    scrape(without_unit, {"unit", "unit"});
    expect(1, R"(alertname="HaSuiteOutage",cluster="unit",group="web")");
    scrape(Scene(), {"well", "well"});
    expect(0, R"(cluster="well")");
    run("1h");
}

TEST_F(AlertRules, ARebootIsNoOutageUnlessTheHandoverFails) {
    const std::map<std::string, Scene> scenes = all_scenes();
    scrape(Scene(), {.instance = "off", .fails = true});
    scrape(scenes.at("starting"), {.instance = "booting"});
    scrape(scenes.at("group-down"), {.instance = "joining"});
    scrape(scenes.at("node-stopped"), {.instance = "serving"});
    Scene failed = scenes.at("group-failed");
    failed.peer().name = "other";  // the group of the same name that is served must not hide it
    scrape(failed, {.instance = "failed"});
    expect(1, R"(severity="critical")");
    expect(1, R"(alertname="HaSuiteOutage",nodes="node1+other",group="web")");
    run();
}

TEST_F(AlertRules, AreCriticalWhenNoNodeAnswers) {
    for (const std::string node : {"1", "2"})
        scrape(Scene(), {.instance = node, .fails = true});
    Scene neighbour;
    neighbour.peer().name = "other";
    scrape(neighbour, {.instance = "neighbour"});
    expect(1, R"(severity="critical")");
    expect(1, R"(alertname="HaSuiteNoAnswer",nodes="node1+node2")");
    run();
}

}  // namespace
}  // namespace hb
