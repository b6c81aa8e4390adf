#include "daemons/hb-comm/compat/short_way.hpp"

#include <gtest/gtest.h>

namespace hb::comm {
namespace {

const MonoTime t0{100s};
constexpr Duration kKeepalive = 200ms;
constexpr NodeId kPeer = node_id(1);
constexpr LinkId kLink = link_id(0);

TEST(ShortWay, WhatHelpsAtOnceStays) {
    ShortWay way(kKeepalive);
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_FALSE(way.is_short()) << "short frames are no reason";
    way.sent(1404);
    EXPECT_FALSE(way.peer_found(kPeer, kLink, t0));
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_TRUE(way.is_short());
    way.sent(1100);
    EXPECT_TRUE(way.peer_found(kPeer, kLink, t0 + kKeepalive));
    EXPECT_FALSE(way.peer_found(kPeer, kLink, t0 + 2 * kKeepalive)) << "said once";
    EXPECT_TRUE(way.is_short());
}

TEST(ShortWay, APeerThatWasAwayIsNoReason) {
    ShortWay way(kKeepalive);
    way.sent(1404);
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_FALSE(way.peer_found(kPeer, kLink, t0 + 60s));
    EXPECT_FALSE(way.is_short());
}

TEST(ShortWay, APeerThatIsHeardAndLacksSomethingForADeadtimeIsLost) {
    ShortWay way(kKeepalive);
    way.sent(1404);
    EXPECT_FALSE(way.see(t0, 1s, t0 + 999ms));
    EXPECT_FALSE(way.is_short());
    EXPECT_FALSE(way.see(t0, 1s, t0 + 1s));
    EXPECT_TRUE(way.is_short());
    EXPECT_TRUE(way.see(kNever, 1s, t0 + 1s + kKeepalive));
}

TEST(ShortWay, ADeadPeerProvesNothingAndDelaysNoOther) {
    ShortWay way(kKeepalive);
    way.sent(1404);
    EXPECT_FALSE(way.see(t0 - 1s, 1s, t0)) << "it died while it lacked something";
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_FALSE(way.see(kNever, 1s, t0 + 1ms));
    EXPECT_FALSE(way.peer_found(node_id(2), kLink, t0 + 1ms));
    EXPECT_TRUE(way.is_short());
    EXPECT_FALSE(way.see(t0 + 2ms, 1s, t0 + 2ms));
    EXPECT_FALSE(way.is_short()) << "the others wait for the new view";
}

TEST(ShortWay, LargeTopicsTravelInPieces) {
    ShortWay way(kKeepalive);
    FrameBody body;
    body.topics = {{Topic::kReport, {{7, 1}, 1}, std::string(5000, 'x')}};
    way.offer({}, body, t0);
    std::size_t frames = 0;
    do {
        const auto frame = way.take(100, t0);
        ASSERT_TRUE(frame);
        ASSERT_TRUE(frame->body.slice);
        way.offer({}, body, t0);
    } while (++frames < 5);
    EXPECT_TRUE(way.more());
}

}  // namespace
}  // namespace hb::comm
