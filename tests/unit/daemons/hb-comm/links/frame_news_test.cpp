#include "daemons/hb-comm/links/frame_news.hpp"

#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-comm/core/comm_net.hpp"

namespace hb::comm {
namespace {

constexpr FrameNews::Pace kPace{
    .keepalive = 100ms, .received_within = 250ms, .acknowledged_within = 400ms};

// Frames of one peer, each of which acknowledges the frame of ours that left 10 ms before it came.
class Frames {
  public:
    std::vector<ipc::FrameSeen> at(MonoTime when, std::vector<TopicUpdate> topics = {}) {
        std::vector<ipc::FrameSeen> told;
        news.on_deadline(kPace, when, told);
        news.see({.peer = kB,
                  .generation = 7,
                  .sequence = ++sequence,
                  .received = when,
                  .fresh = fresh,
                  .head = {},
                  .topics = std::move(topics),
                  .acknowledged_sent = when - 10ms,
                  .acknowledged_deadtime = 1s},
                 head, kPace, told);
        return told;
    }
    // Two frames behind the first: the leases that were waited for are there.
    MonoTime settled() {
        at(t0);
        at(t0 + 100ms);
        return t0 + 100ms;
    }

    FrameNews news;
    FrameHead head{.incarnation = {7, 1}, .deadtime = 1s, .heard = {}};
    std::uint64_t sequence = 0;
    bool fresh = true;
};

TEST(FrameNews, AtRestEverySecondFrameIsTold) {
    Frames frames;
    const MonoTime from = frames.settled();
    std::vector<MonoTime> told;
    for (int i = 1; i <= 6; ++i)
        for (const ipc::FrameSeen& seen : frames.at(from + i * 100ms)) {
            told.push_back(seen.received);
            EXPECT_EQ(seen.acknowledged_sent, seen.received - 10ms);
            EXPECT_EQ(seen.head.incarnation, frames.head.incarnation);
        }
    EXPECT_EQ(told, (std::vector<MonoTime>{from + 200ms, from + 400ms, from + 600ms}));
}

TEST(FrameNews, TheLastFrameOfAPeerIsTold) {
    Frames frames;
    const MonoTime from = frames.settled();
    EXPECT_EQ(frames.news.next_deadline(kPace), kForever);
    EXPECT_TRUE(frames.at(from + 100ms).empty());
    EXPECT_EQ(frames.news.next_deadline(kPace), from + 250ms);
    std::vector<ipc::FrameSeen> told;
    frames.news.on_deadline(kPace, from + 249ms, told);
    EXPECT_TRUE(told.empty());
    frames.news.on_deadline(kPace, from + 250ms, told);
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told[0].received, from + 100ms);
    EXPECT_EQ(told[0].acknowledged_sent, from + 90ms);
    EXPECT_EQ(frames.news.next_deadline(kPace), kForever);
}

TEST(FrameNews, NewsComeAtOnceBehindWhatWaited) {
    const auto change = [](Frames& frames, int what) -> std::vector<TopicUpdate> {
        switch (what) {
            case 0:
                return {topic(Topic::kReport, 3)};
            case 1:
                frames.head.incarnation.respawn++;
                return {};
            case 2:
                frames.head.deadtime = 2s;
                return {};
            case 3:
                frames.head.own.push_back({Topic::kReport, {{7, 1}, 3}});
                return {};
            case 4:
                frames.head.heard.push_back({.peer = kA, .links = 1, .session = {}});
                return {};
            default:
                frames.fresh = false;
                return {};
        }
    };
    for (int what = 0; what < 6; ++what) {
        Frames frames;
        const MonoTime from = frames.settled();
        EXPECT_TRUE(frames.at(from + 100ms).empty());
        const auto topics = change(frames, what);
        const auto told = frames.at(from + 110ms, topics);
        ASSERT_EQ(told.size(), 2U) << what;
        EXPECT_EQ(told[0].received, from + 100ms);
        EXPECT_EQ(told[0].head.incarnation, (Incarnation{7, 1}));
        EXPECT_TRUE(told[0].topics.empty());
        EXPECT_EQ(told[1].received, from + 110ms);
        EXPECT_EQ(told[1].head, frames.head);
        EXPECT_EQ(told[1].topics, topics);
    }
}

TEST(FrameNews, WhichTopicsThePeerHasIsNoNews) {
    Frames frames;
    frames.head.heard.push_back({.peer = kA, .links = 1, .session = {}});
    const MonoTime from = frames.settled();
    frames.head.heard[0].has.push_back({Topic::kReport, {{7, 1}, 3}});
    EXPECT_TRUE(frames.at(from + 100ms).empty());
}

// T9.3: a start may wait for the lease behind a report, and a goodbye for who has heard it.
TEST(FrameNews, WhatAnswersAChangeIsNotHeldBack) {
    Frames frames;
    const MonoTime from = frames.settled();
    EXPECT_EQ(frames.at(from + 20ms, {topic(Topic::kReport, 3)}).size(), 1U);
    EXPECT_EQ(frames.at(from + 25ms).size(), 1U);  // what it acknowledged left before
    EXPECT_EQ(frames.at(from + 40ms).size(), 1U);  // that is it
    EXPECT_TRUE(frames.at(from + 50ms).empty());
    frames.news.expect(from + 55ms);
    EXPECT_EQ(frames.at(from + 60ms).size(), 1U);
    EXPECT_EQ(frames.at(from + 70ms).size(), 1U);
    EXPECT_TRUE(frames.at(from + 80ms).empty());
}

TEST_F(Net, AtRestNeighboursAreToldNowAndThen) {
    CommSettings a = settings_of(kA), b = settings_of(kB);
    a.keepalive = b.keepalive = 100ms;
    add(a);
    add(b);
    run(5s);
    clear();
    run(10s);
    EXPECT_GE(sent_by(kA).size(), 100U);
    EXPECT_LE(sent_by(kA).size(), 115U);
    for (const NodeId n : {kA, kB}) {
        EXPECT_GE(of<ipc::FrameSeen>(n).size(), 30U);  // of more than a hundred
        EXPECT_LE(of<ipc::FrameSeen>(n).size(), 40U);
        EXPECT_EQ(of<ipc::Acknowledged>(n).size(), of<ipc::FrameSeen>(n).size());
        EXPECT_TRUE(of<ipc::CommListens>(n).empty());  // no peer is about to be judged
    }
}

TEST_F(Net, WhileAPeerIsSilentHbCommSaysThatItListens) {
    two_nodes();
    run(5s);
    nodes.at(kB).frozen = true;
    clear();
    run(1s);
    const std::size_t until_deadtime = of<ipc::CommListens>(kA).size();
    EXPECT_GE(until_deadtime, 4U);  // from the middle of its deadtime on, an eighth apart
    EXPECT_LE(until_deadtime, 6U);
    run(1s);
    EXPECT_EQ(of<ipc::CommListens>(kA).size(), until_deadtime + 8);
}

}  // namespace
}  // namespace hb::comm
