#include "tools/hactl/show/nagios.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/tools/control/scene.hpp"

namespace hb::hactl {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

TEST(Nagios, GetsTheWorstProblemFirst) {
    const NagiosAnswer answer = nagios(control::two_nodes());
    EXPECT_EQ(answer.state, NagiosState::kCritical);
    EXPECT_THAT(answer.text, StartsWith("HA CRITICAL: 10.0.0.6 is down"));
    EXPECT_THAT(answer.text,
                HasSubstr(" | active_nodes=2;;;0;2 running_groups=1;;;0;2 problems=3"));
}

TEST(Nagios, WarnsWhereNoClientSuffers) {
    ClusterStatus status = control::two_nodes();
    status.groups.pop_back();
    const NagiosAnswer answer = nagios(status);
    EXPECT_EQ(answer.state, NagiosState::kWarning);
    EXPECT_THAT(answer.text, StartsWith("HA WARNING: "));
    EXPECT_THAT(answer.text, HasSubstr(" | active_nodes=2;;;0;2 running_groups=1;;;0;1"));
}

TEST(Nagios, TakesNoTextForNumbers) {
    ClusterStatus status = control::two_nodes();
    status.groups.back().label = "a|b";
    EXPECT_THAT(nagios(status).text, StartsWith("HA CRITICAL: a/b is down"));
}

}  // namespace
}  // namespace hb::hactl
