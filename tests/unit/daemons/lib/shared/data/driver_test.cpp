#include "daemons/lib/shared/data/driver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::resource {
namespace {

using testing::ElementsAre;

TEST(Driver, AStatusMayHaveLinesThatAreNotOurs) {
    const auto status = parse_driver_status(
        "warning: no locale\nrole=primary\ndata=good\nlineage=7\nlater=key\nwaits=none\n"
        "replica=some backup tool 0/1 5\nreplica=ha_2 0/30 12\n");
    ASSERT_TRUE(status);
    EXPECT_EQ(status->role, DataRole::kPrimary);
    ASSERT_EQ(status->replicas.size(), 1U);
    EXPECT_EQ(status->replicas[0].name, "ha_2");
    EXPECT_EQ(status->replicas[0].lag, 12U);
}

TEST(Driver, AStatusWithoutRoleDataOrLineageIsRefused) {
    for (const char* text :
         {"", "role=master\ndata=none", "role=stopped", "role=stopped\ndata=good",
          "role=stopped\ndata=good\nlineage=two words"})
        EXPECT_FALSE(parse_driver_status(text)) << text;
}

TEST(Driver, OnlyAWellFormedLineIsProgress) {
    EXPECT_EQ(parse_advance("advancing=recovery 30 120"), (DataWork{"recovery", 30, 120}));
    EXPECT_EQ(parse_advance("advancing=checkpoint 7"), (DataWork{"checkpoint", 7, 0}));
    for (const char* line : {"advancing=", "advancing=copy", "advancing=copy 1 2 3", "advancing= 1",
                             "advancing the replica has failed", "progress=5"})
        EXPECT_FALSE(parse_advance(line)) << line;
    EXPECT_EQ((DataWork{"copy", 30, 120}).percent(), 25U);
    EXPECT_EQ((DataWork{"copy", UINT64_MAX, 1}).percent(), 100U);
    EXPECT_FALSE((DataWork{"copy", 30, 0}).percent());
}

TEST(Driver, ArgumentsAreThoseOfTheContract) {
    EXPECT_THAT(arguments_of({Verb::kPromote, "", "t", "n"}), ElementsAre("t", "n"));
    EXPECT_THAT(arguments_of({Verb::kFollow, "h", "t", "n"}), ElementsAre("h", "n"));
    EXPECT_THAT(arguments_of({Verb::kFollow}), ElementsAre());
    EXPECT_THAT(arguments_of({Verb::kDemote}), ElementsAre("clean"));
    EXPECT_THAT(arguments_of({Verb::kRejoin, "h", "t", "", true}), ElementsAre("h", "full"));
}

TEST(Driver, OnlyFollowHasVerdicts) {
    EXPECT_EQ(end_of(Verb::kFollow, 20), DriverDone::End::kDiverged);
    EXPECT_EQ(end_of(Verb::kFollow, 21), DriverDone::End::kAhead);
    EXPECT_EQ(end_of(Verb::kPromote, 20), DriverDone::End::kFailed);
}

}  // namespace
}  // namespace hb::resource
