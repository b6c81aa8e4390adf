#include "daemons/hb-comm/compat/short_way.hpp"

#include <gtest/gtest.h>

namespace hb::comm {
namespace {

const MonoTime t0{100s};
constexpr Duration kKeepalive = 200ms;
constexpr NodeId kPeer = node_id(1);
constexpr LinkId kLink = link_id(0);

// A heard peer lacks a long frame from `since` on: are frames short `later`? Deadtime is 1 s.
bool tries_after(ShortWay& way, MonoTime since, Duration later) {
    EXPECT_FALSE(way.see(since, 1s, since));
    way.sent(1404);
    EXPECT_FALSE(way.see(since, 1s, since + later));
    return way.is_short();
}

ShortWay after_a_silence_of(Duration length) {
    ShortWay way(kKeepalive);
    way.sent(1404);
    way.peer_lost(kPeer, kLink, t0 - length);
    EXPECT_TRUE(way.is_short());
    way.peer_found(kPeer, kLink, t0);
    EXPECT_FALSE(way.is_short());
    return way;
}

TEST(ShortWay, WhatHelpsAtOnceStays) {
    ShortWay way(kKeepalive);
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_FALSE(way.is_short()) << "short frames are no reason";
    EXPECT_FALSE(tries_after(way, t0, 999ms));
    EXPECT_TRUE(tries_after(way, t0, 1s));
    EXPECT_TRUE(way.see(kNever, 1s, t0 + 1s + kKeepalive));
    EXPECT_FALSE(way.see(kNever, 1s, t0 + 1s + kKeepalive)) << "said once";
    EXPECT_TRUE(way.is_short());
}

TEST(ShortWay, APeerThatWasAwayIsNoReason) {
    ShortWay way = after_a_silence_of(60s);
    EXPECT_FALSE(tries_after(way, t0, 400ms));
}

TEST(ShortWay, APeerThatAnswersAtOnceIsNotLostASecondTime) {
    ShortWay way = after_a_silence_of(kKeepalive);
    EXPECT_TRUE(tries_after(way, t0, 400ms));
}

TEST(ShortWay, ALongFrameThatArrivesEndsTheSuspicion) {
    ShortWay way = after_a_silence_of(kKeepalive);
    EXPECT_FALSE(tries_after(way, t0, 2ms));
    EXPECT_FALSE(way.see(kNever, 1s, t0 + 3ms));
    EXPECT_FALSE(tries_after(way, t0 + 1s, 400ms));
}

TEST(ShortWay, ADeadPeerProvesNothingAndDelaysNoOther) {
    ShortWay way(kKeepalive);
    EXPECT_TRUE(tries_after(way, t0 - 1s, 1s)) << "it died while it lacked something";
    way.peer_lost(kPeer, kLink, t0);
    EXPECT_FALSE(way.see(kNever, 1s, t0 + 1ms));
    EXPECT_TRUE(way.is_short());
    EXPECT_FALSE(tries_after(way, t0 + 2ms, 1ms)) << "the others wait for the new view";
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
