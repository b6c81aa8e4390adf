// Contact (L1 to L3, L5), and the evidence of ping nodes.
#include "daemons/hb-resource/ownership/contact.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

TEST(Contact, AMajorityIsLostWhenTheLastLeaseOfItEnds) {
    Parts a;
    a.contact.comm_is_there({}, kStart);
    a.acknowledges(kB, kStart + 1s);
    a.contact.judge(/*holds_anything=*/true, kStart + 1s);
    EXPECT_FALSE(a.contact.has_no_majority());
    const MonoTime end = a.contact.next_deadline(kStart + 1s);
    EXPECT_EQ(end, kStart + 1s + lease_length(1s));
    a.contact.judge(true, end);
    EXPECT_TRUE(a.contact.has_no_majority());
    EXPECT_EQ(a.events(), std::vector<std::string>{"majority-lost"});
    a.contact.ignore_quorum(true);
    a.contact.judge(true, end);
    EXPECT_FALSE(a.contact.has_no_majority());
}

TEST(Contact, APeerThatLeftInOrderIsNoPartOfAMajority) {
    Parts a;
    a.contact.comm_is_there({}, kStart);
    a.enter({kA, kB, kC});
    a.reports(kB, GroupState::kStopped);
    a.known.peers.at(kB).report->leaving = true;
    a.acknowledges(kB, kStart + 1s);
    a.contact.judge(true, kStart + 1s);
    EXPECT_TRUE(a.contact.has_no_majority());
}

TEST(Contact, IsolatedIsANodeThatNoPeerAndNoPingNodeAnswers) {
    OwnershipSettings s = settings(kA);
    s.config.pings = {{.name = "router"}};
    Parts a(std::move(s));
    a.contact.comm_is_there({}, kStart);
    a.contact.ping_answered(kStart + 1s);
    a.contact.judge(true, kStart + 1s);
    EXPECT_FALSE(a.contact.is_isolated());
    a.acknowledges(kB, kStart + 2s);
    a.contact.judge(true, kStart + 2s);
    EXPECT_FALSE(a.contact.is_isolated()) << "a peer answers";
    a.contact.judge(true, kStart + 3s);
    EXPECT_TRUE(a.contact.is_isolated());
    a.contact.ping_answered(kStart + 4s);
    a.contact.judge(true, kStart + 4s);
    EXPECT_EQ(a.events(), (std::vector<std::string>{"isolated", "not-isolated"}));
}

TEST(Contact, AHostPausedWhenBothOfItsProcessesSaySo) {
    Parts a;
    EXPECT_FALSE(a.contact.paused(2s, kStart + 5s));
    EXPECT_TRUE(a.contact.comm_paused({.gap = 2s}, kStart + 5s));
    EXPECT_FALSE(a.contact.comm_paused({.gap = 2s}, kStart + 60s));
}

TEST(PingEvidence, OnlyASourceThatOnceAnsweredCounts) {
    PingEvidence pings(/*known=*/false);
    EXPECT_FALSE(pings.counts());
    EXPECT_TRUE(pings.tell_mute());
    EXPECT_FALSE(pings.tell_mute()) << "it is said once";
    pings.answered(kStart, 250ms);
    EXPECT_TRUE(pings.counts());
    EXPECT_TRUE(pings.answers(kStart + 999ms, 1s));
    EXPECT_FALSE(pings.answers(kStart + 1s, 1s));
}

}  // namespace
}  // namespace hb::resource::test
