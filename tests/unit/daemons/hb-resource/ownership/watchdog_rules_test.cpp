// WatchdogRules: since when a peer is lost, and when this node is to be reset (G5).
#include "daemons/hb-resource/ownership/watchdog_rules.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

TEST(WatchdogRules, APeerIsLostWhenNoNodeThatIsHeardHearsIt) {
    Parts a;
    a.hears(kB);
    a.hears(kC);
    a.known.peers.at(kB).status.hears = {kC};
    a.known.peers.at(kC).status.hearing = ipc::Hearing::kSilent;
    a.watchdog.note_losses(kStart + 1s);
    EXPECT_EQ(a.watchdog.lost_since(kC), std::nullopt) << "b hears it";
    a.known.peers.at(kB).status.hears = {};
    a.watchdog.note_losses(kStart + 2s);
    EXPECT_EQ(a.watchdog.lost_since(kC), kStart + 2s);
    // Node b returns after a while: until then it may have been the majority of c.
    a.hears(kB, kStart + 5s);
    a.watchdog.note_losses(kStart + 5s);
    EXPECT_EQ(a.watchdog.lost_since(kC), kStart + 5s);
}

TEST(WatchdogRules, ItIsFedUntilADeadtimeAfterTheMajorityWasLost) {
    Parts a;
    a.becomes(GroupState::kRunning);
    a.contact.comm_is_there({}, kStart);
    a.acknowledges(kB, kStart + 1s);
    const MonoTime lost = kStart + 1s + lease_length(a.known.s.config.deadtime);
    a.contact.judge(true, lost);
    a.watchdog.note_letting_go();
    EXPECT_TRUE(a.watchdog.may_feed(lost + a.known.s.config.deadtime - 1ms));
    EXPECT_FALSE(a.watchdog.may_feed(lost + a.known.s.config.deadtime));
    a.becomes(GroupState::kStopped);
    a.watchdog.note_letting_go();
    EXPECT_TRUE(a.watchdog.may_feed(lost + 1min)) << "nothing is left here";
}

}  // namespace
}  // namespace hb::resource::test
