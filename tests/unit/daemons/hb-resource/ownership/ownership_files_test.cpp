// What one core makes of the standing of a group's files (S4).
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;

TEST(OwnershipFiles, AHeldGroupStartsOnlyAfterItsRelease) {
    Scene a(kA);
    a.tell(ipc::FilesStanding{1, {{.group = "g", .is_held = true}}});
    a.starts();
    EXPECT_EQ(a.mine().state, GroupState::kStopped);
    ASSERT_TRUE(a.did<ipc::FilesUse>());
    EXPECT_EQ(a.newest<ipc::FilesUse>(), (ipc::FilesUse{1, {{.group = "g"}}}));
    a.tell(ipc::FilesStanding{2, {{.group = "g"}}});
    EXPECT_EQ(a.mine().state, GroupState::kStarting);
    EXPECT_EQ(a.newest<ipc::FilesUse>(),
              (ipc::FilesUse{2, {{.group = "g", .is_starting = true, .is_active = true}}}));
}

// ha-sim has no files of groups, so this rule is not among those of tests/sim/rules.cpp.
TEST(OwnershipFiles, WithoutTheRuleAHeldGroupStarts) {
    OwnershipSettings s = settings(kA);
    s.dropped.s4_hold = true;
    Scene a(kA, std::move(s));
    a.tell(ipc::FilesStanding{1, {{.group = "g", .is_held = true}}});
    a.starts();
    EXPECT_EQ(a.mine().state, GroupState::kStarting);
}

TEST(OwnershipFiles, AHoldLearnsOfAStartUnderWayAndOfItsEnd) {
    Scene a(kA);
    a.starts();
    a.tell(ipc::FilesStanding{1, {{.group = "g", .is_held = true}}});
    ASSERT_TRUE(a.did<ipc::FilesUse>());
    EXPECT_EQ(a.newest<ipc::FilesUse>(),
              (ipc::FilesUse{1, {{.group = "g", .is_starting = true, .is_active = true}}}));
    a.kernel_says(GroupAnswer::kRunning, true);
    EXPECT_EQ(a.newest<ipc::FilesUse>(),
              (ipc::FilesUse{1, {{.group = "g", .is_running = true, .is_active = true}}}));
}

TEST(OwnershipFiles, ARunningGroupIsNeverStoppedForItsFiles) {
    Scene a(kA);
    a.runs();
    a.tell(ipc::FilesStanding{1, {{"g", true, "mixed", "it fails", "b has newer ones"}}});
    for (int i = 0; i < 120; ++i) {
        a.run(250ms);
        a.acknowledged();
    }
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
}

TEST(OwnershipFiles, AMoveToANodeWhoseTestFailsNeedsForce) {
    for (const char* on_owner : {"", "it fails"}) {
        Scene a(kA);
        a.runs();
        a.tell(ipc::FilesStanding{1, {{.group = "g", .failed_test = on_owner}}});
        a.peer_reports(GroupState::kStopped, 1, [](Report& r) {
            r.groups["g"].conditions.add({ConditionKind::kFailedTest, "it fails"});
        });
        ipc::AdminRequest move{
            .kind = ipc::RequestKind::kMove, .scope = ipc::Scope::kGroup, .target = kB};
        EXPECT_FALSE(a.ask(move).ok);
        EXPECT_FALSE(a.ask(ipc::RequestKind::kStandby).ok);
        EXPECT_EQ(a.mine().state, GroupState::kRunning);
        move.force = true;
        EXPECT_TRUE(a.ask(move).ok);
    }
}

}  // namespace
}  // namespace hb::resource
