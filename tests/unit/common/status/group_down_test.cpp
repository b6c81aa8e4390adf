#include "common/status/group_down.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/status/failing_checks.hpp"
#include "common/status/remedies.hpp"
#include "common/status/verdict.hpp"
#include "daemons/reporters/hb-web/page.hpp"
#include "tests/unit/tools/control/scene.hpp"
#include "tools/hactl/show/show.hpp"
#include "tools/hactl/show/why.hpp"

namespace hb {
namespace {

using control::kA;
using control::kB;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class GroupDown : public testing::Test {
  protected:
    GroupDown() {
        status_.groups.pop_back();
        status_.pings.clear();
        status_.nodes[1].links.clear();
        group().label = "web";
        group().reason = "THE LONG REASON";
    }
    GroupSummary& group() { return status_.groups[0]; }
    Problem first() { return judge(status_).problems.at(0); }
    void stop() { group().state = group().by_node[kA] = GroupState::kStopped; }
    void lose_peer(const char* rule) {
        stop();
        group().by_node.erase(kB);
        group().blocked_by = rule;
        status_.nodes[1] = {.name = "node2", .status = NodeStatus::kDead};
    }
    config::Settings with(const std::string& lines) {
        config::Settings settings =
            config::parse_ha_cf("node node1 node2\nbcast eth1\n" + lines).settings;
        settings.groups = {{.name = group().name}};
        return settings;
    }
    void both_report(const std::string& line, CheckState check) {
        const config::Settings settings = with(line);
        check.check = names_of_checks(settings.health).at(0);
        for (NodeSummary& node : status_.nodes)
            node.checks = {check};
        group().failing_checks.clear();
        note_failing_checks(status_, settings);
    }
    static bool has_once(const std::string& text, const std::string& part) {
        return text.contains(part) && text.find(part) == text.rfind(part);
    }

    ClusterStatus status_ = control::two_nodes();
};

TEST_F(GroupDown, ACheckThatFailsEverywhereIsOneProblemThatIsSaidOnce) {
    group().conditions[kA] = {{ConditionKind::kIll, "at length"}};
    group().conditions[kB] = {{ConditionKind::kIll, "at length"}};
    both_report("health all http http://127.0.0.1/healthz\n", {.fails = true, .said = "404"});
    ASSERT_EQ(judge(status_).problems.size(), 1U);
    EXPECT_EQ(first().id, "health-fails");
    EXPECT_THAT(first().text, AllOf(HasSubstr(" /healthz "), HasSubstr("both"), HasSubstr("404")));
    EXPECT_TRUE(has_once(hactl::show(status_), first().text));
    EXPECT_THAT(hactl::show(status_), Not(HasSubstr(group().reason)));
    EXPECT_TRUE(has_once(hactl::show(status_, {.details = true}), group().reason));
    const std::string page = web::page(status_, 1, {}, 1);
    EXPECT_TRUE(has_once(page, first().text));
    EXPECT_TRUE(has_once(page, group().reason));
    EXPECT_LT(page.find("<details id="), page.find(group().reason));

    both_report("health all http http://127.0.0.1/s3cret\n", {.fails = true, .said = "404"});
    EXPECT_THAT(first().text, AllOf(HasSubstr("404"), Not(HasSubstr("s3cret"))));
}

TEST_F(GroupDown, OnOwnerIsOfferedOnlyForACheckOfAServiceThatMoves) {
    group().conditions[kB] = {{ConditionKind::kIll, "at length"}};
    const auto remedy = [&](const std::string& check, const std::string& resources) {
        config::Settings settings = with("health all " + check + "\n");
        config::Diagnostics ignored;
        settings.groups.clear();
        config::parse_haresources("node1 10.0.0.5 " + resources, settings, ignored);
        settings.groups.at(0).name = group().name;
        status_.nodes[1].checks = {
            {.check = names_of_checks(settings.health).at(0), .fails = true}};
        group().failing_checks.clear();
        note_failing_checks(status_, settings);
        return first().remedy;
    };
    EXPECT_THAT(remedy("service nginx.service 127.0.0.1:80", "app"),
                AllOf(HasSubstr("systemctl status nginx.service"), Not(HasSubstr("on=owner"))));
    EXPECT_THAT(remedy("tcp 127.0.0.1:80", ""), Not(HasSubstr("on=owner")));
    EXPECT_THAT(remedy("tcp 127.0.0.1:80", "nginx"), HasSubstr("on=owner"));
    group().services = {{"haproxy.service", true}};
    EXPECT_THAT(remedy("tcp 127.0.0.1:80", ""), HasSubstr("systemctl status haproxy.service"));
}

TEST_F(GroupDown, ACheckOnTheOwnerIsBlamedOnlyForItsOwnFailure) {
    stop();
    const std::string failure = "no such file";
    group().conditions[kA] = {{ConditionKind::kFailedBefore, failure}};
    group().conditions[kB] = {{ConditionKind::kStartFailed, failure}};
    const CheckState failed{.said = "404", .idle = true};
    for (const CheckState& check :
         {failed, CheckState{.idle = true}, {.said = "404", .idle = true, .is_untried = true}}) {
        both_report("health 10.0.0.5 on=owner http http://127.0.0.1/healthz\n", check);
        EXPECT_EQ(first().id, "group-down");
        EXPECT_EQ(first().text.contains("/healthz"), check == failed);
        EXPECT_EQ(has_once(first().text, failure), check != failed);
        EXPECT_THAT(first().remedy, HasSubstr("'hactl cleanup web --node node2'"));
    }
}

TEST_F(GroupDown, AStoppedGroupIsAProblemOnlyWhileItRuns) {
    group().is_stopped = true;
    EXPECT_EQ(first().id, "group-not-stopped");
    stop();
    group().owner.reset();
    EXPECT_TRUE(all_findings(status_).empty());
    EXPECT_FALSE(judge(status_).of(group()).is_down());
}

TEST_F(GroupDown, NoRemedyPassesACommandToANodeThatIsTooOld) {
    EXPECT_THAT(command_for(status_, kB, "active"), HasSubstr("--node node2"));
    status_.nodes[1].release.version = "0.2.0";
    EXPECT_THAT(command_for(status_, kB, "active"), testing::Not(HasSubstr("--node")));
}

TEST_F(GroupDown, APeerIsGivenUpOnlyWhereThatHelps) {
    status_.witness = WitnessSummary{.host = "third", .word = {4}};
    for (const char* rule : {"T9", "Q6", "G1", "G5", "G10"}) {
        lose_peer(rule);
        EXPECT_THAT(first().remedy, HasSubstr("'hactl lost node2'")) << rule;
    }
    for (const char* rule : {"G3", "G8", "G11", "G12"}) {  // it shows signs of life
        lose_peer(rule);
        EXPECT_THAT(first().remedy, Not(HasSubstr("hactl lost"))) << rule;
    }
    lose_peer("G7");
    status_.quorum = {.present = 1, .needed = 2};
    EXPECT_TRUE(has_once(hactl::show(status_), "'hactl lost node2'"));
}

TEST_F(GroupDown, ALossOfDataIsOfferedOnlyIfTheMissingCopyCounts) {
    lose_peer("Q6");
    status_.data = {{.group = group().name,
                     .record = {.id = {64, 2}, .set = {{kA, 1}, {kB, 1}}},
                     .copies = {{kA, {}}, {kB, {}}}}};
    EXPECT_THAT(first().remedy, HasSubstr("'hactl lost node2 --accept-data-loss'"));
    status_.data[0].record.set.pop_back();
    EXPECT_THAT(first().remedy, HasSubstr("'hactl lost node2'"));
}

TEST_F(GroupDown, ARecordThatTheWitnessDoubtsIsNotCalledUpToDate) {
    lose_peer("Q6");
    status_.witness = WitnessSummary{.host = "third", .heard = true, .word = {4}, .vote = kB};
    status_.data = {{.group = "another group",
                     .record = {.id = {64, 2}, .set = {{kA, 1}}},
                     .copies = {{kA, {}}, {kB, {}}}}};
    EXPECT_EQ(std::ranges::count(judge(status_).problems, "data-one-copy", &Problem::id), 0);
    const auto offers_loss = HasSubstr("'hactl lost node2 --accept-data-loss'");
    EXPECT_THAT(first().remedy, AllOf(offers_loss, HasSubstr("start node2")));
    status_.data[0].record.forced_over = {32, 1};  // the data of node2 would not be served any more
    EXPECT_THAT(first().remedy, AllOf(offers_loss, Not(HasSubstr("start node2"))));
}

TEST_F(GroupDown, AMissingCopyNeedsABackup) {
    lose_peer("");
    group().conditions[kA].add({ConditionKind::kNoData, "missing"});
    status_.data = {{.group = group().name,
                     .record = {.id = {64, 2}, .set = {{kA, 1}, {kB, 1}}},
                     .copies = {{kA, DataReport{.state = CopyState::kMissing}}, {kB, {}}}}};
    EXPECT_THAT(first().remedy, AllOf(HasSubstr("data restore"), Not(HasSubstr("hactl lost"))));
}

TEST_F(GroupDown, ANodeThatBootsAloneSaysHowLongItWaits) {
    lose_peer("");
    status_.nodes[1].status = NodeStatus::kInit;
    status_.view.reset();
    status_.first_wait = 24500ms;
    EXPECT_EQ(first().id, "starting");
    EXPECT_THAT(first().text, HasSubstr(" 25 s "));
    EXPECT_THAT(web::page(status_, 1000, {}, 11'000), HasSubstr(" 15 s "));
    ClusterStatus later = status_;
    later.first_wait = 3s;
    EXPECT_FALSE(differ(status_, later));
    status_.witness.emplace();
    EXPECT_THAT(first().remedy, HasSubstr("'hactl lost node2'"));
}

TEST_F(GroupDown, ADeadServiceInMaintenanceIsNotSaidToRun) {
    group().maintenance = true;
    EXPECT_THAT(hactl::show(status_), HasSubstr("running on"));
    EXPECT_THAT(hactl::show_why(status_, group(), {}, 0), HasSubstr("web runs"));
    group().conditions[kA].add({ConditionKind::kFailed, "nginx has failed"});
    EXPECT_EQ(first().id, "resource-failed");
    EXPECT_THAT(hactl::show(status_), Not(HasSubstr("running on")));
    EXPECT_THAT(hactl::show_why(status_, group(), {}, 0), Not(HasSubstr("web runs")));
}

TEST_F(GroupDown, ChecksWithOneProgramHaveSeparateNames) {
    const config::Settings settings = with(
        "health all script /bin/ask s3cret\nhealth all tcp 127.0.0.1:80\n"
        "health all script /bin/ask other\nhealth all script /bin/ask third\n");
    EXPECT_THAT(names_of_checks(settings.health),
                ElementsAre("all script /bin/ask ...", "all tcp 127.0.0.1:80",
                            "all script /bin/ask ... #2", "all script /bin/ask ... #3"));
}

}  // namespace
}  // namespace hb
