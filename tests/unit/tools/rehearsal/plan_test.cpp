#include "tools/rehearsal/plan.hpp"

#include <gmock/gmock.h>

#include "daemons/hb-comm/links/link_silence.hpp"
#include "daemons/helpers/hb-finish/way_home.hpp"
#include "tests/unit/tools/control/scene.hpp"
#include "tools/rehearsal/outage_meter.hpp"
#include "tools/rehearsal/report.hpp"

namespace hb::rehearsal {
namespace {

using control::kA;
using control::kB;

std::vector<std::string> titles_of(const Plan& plan) {
    std::vector<std::string> titles;
    titles.reserve(plan.steps.size());
    for (const Step& step : plan.steps)
        titles.push_back(step.title);
    return titles;
}

TEST(RehearsalPlan, HarmlessStepsComeFirstAndEachGroupEndsAtHome) {
    EXPECT_THAT(titles_of(make_plan(control::two_nodes(), {}, {"hb-comm"}, false)),
                testing::ElementsAre("stop heartbeats on the link eth0",
                                     "stop heartbeats on the link eth1", "kill hb-comm on node1",
                                     "move 10.0.0.5 to node2", "move 10.0.0.5 to node1",
                                     "move 10.0.0.6 to node1", "move 10.0.0.6 to node2"));
}

TEST(RehearsalPlan, SparesTheOnlyLinkAndANodeWithoutData) {
    ClusterStatus status = control::two_nodes();
    status.nodes[1].links.pop_back();
    status.groups.pop_back();
    status.groups[0].conditions[kB].add({ConditionKind::kNoData, "it has no copy"});
    EXPECT_THAT(make_plan(status, {}, {}, false).steps, testing::IsEmpty());
}

TEST(RehearsalReport, HasNotPassedBeforeTheLastStepHas) {
    Report report{.plan = make_plan(control::two_nodes(), {}, {}, false), .results = {{}}};
    EXPECT_FALSE(report.has_passed());
    EXPECT_THAT(show_report(report), testing::HasSubstr("not run"));
    report.results.resize(report.plan.steps.size());
    EXPECT_TRUE(report.has_passed());
}

TEST(RehearsalMeter, CountsFromTheLastAnswerToTheNextOne) {
    OutageMeter meter(MonoTime{});
    meter.note(true, MonoTime{} + 10ms);
    EXPECT_EQ(meter.longest(), 0ms);
    meter.note(false, MonoTime{} + 20ms);
    meter.note(true, MonoTime{} + 50ms);
    EXPECT_EQ(meter.longest(), 40ms);
}

TEST(RehearsalSilence, EndsByItselfAndWhenItIsTheOnlyLink) {
    const MonoTime now = MonoTime{} + 1h;
    comm::LinkSilence silence;
    EXPECT_FALSE(silence.drops(LinkId{0}, true, now));
    silence.begin({1, 3s}, now);
    EXPECT_FALSE(silence.drops(LinkId{0}, true, now));
    EXPECT_FALSE(silence.drops(LinkId{1}, true, now + 3s));
    EXPECT_TRUE(silence.drops(LinkId{1}, true, now));
    EXPECT_FALSE(silence.drops(LinkId{1}, false, now));
    EXPECT_FALSE(silence.drops(LinkId{1}, true, now));
}

TEST(RehearsalEnd, SendsAGroupHomeAndUnpinsIt) {
    ClusterStatus status = control::two_nodes();
    GroupSummary& group = status.groups[0];
    const std::vector<config::GroupPlace> places = {{group.name, "node1", false}};
    group.course = GroupCourse{.destination = kA};
    EXPECT_THAT(finish::way_home(places, status).away, testing::IsEmpty());
    group.course = GroupCourse{.destination = kA, .pinned = true};
    EXPECT_EQ(finish::way_home(places, status).requests.at(0).kind, ipc::RequestKind::kMoveBack);
    EXPECT_EQ(finish::way_home({{group.name, "node2", true}}, status).requests.at(0).target, kB);
    group.course = GroupCourse{.destination = kB};
    EXPECT_THAT(finish::way_home(places, status).requests, testing::IsEmpty());
    EXPECT_THAT(finish::way_home(places, status).away, testing::SizeIs(1));
}

}  // namespace
}  // namespace hb::rehearsal
