// S1, K1: the parcels of hb-master and the pages of hb-connections never cost a heartbeat.
#include "daemons/hb-comm/links/page_queue.hpp"
#include "tests/unit/daemons/hb-comm/core/comm_net.hpp"

namespace hb::comm {
namespace {

Parcel parcel_for(NodeId node) {
    return {.node = node, .about = 1, .talk = 2, .whole = 4, .bytes = "text"};
}

TEST_F(Net, AParcelFollowsAHeartbeatInAFrameOfItsOwn) {
    for (const NodeId node : {kA, kB, kC})
        add(settings_of(node, 3));
    run(1s);
    clear();
    input(kA, parcel_for(kB));
    publish(kA, {topic(Topic::kReport, 1)});
    run(1s);
    const std::vector<SendFrame> frames = sent_by(kA);
    const auto has_parcel = [](const SendFrame& frame) { return frame.body.parcel.has_value(); };
    ASSERT_GE(frames.size(), 3U);
    EXPECT_EQ(std::ranges::count_if(frames, has_parcel), 1);
    EXPECT_TRUE(has_parcel(frames[1]));
    EXPECT_TRUE(frames[1].body.topics.empty());
    for (std::size_t i = 1; i < frames.size(); ++i)
        EXPECT_EQ(frames[i].header.sequence, frames[i - 1].header.sequence + 1);
    EXPECT_EQ(of<Parcel>(kB), std::vector{parcel_for(kA)}) << "once, although on two links";
    EXPECT_TRUE(of<Parcel>(kC).empty());
}

TEST_F(Net, AParcelForANodeThatIsNotHeardIsDropped) {
    add(settings_of(kA));
    input(kA, parcel_for(kB));
    add(settings_of(kB));
    run(1s);
    EXPECT_TRUE(std::ranges::none_of(
        sent_by(kA), [](const SendFrame& frame) { return frame.body.parcel.has_value(); }));
}

TEST_F(Net, PagesWaitUntilThoseBeforeThemAreAcknowledged) {
    add(settings_of(kA));
    add(settings_of(kB));
    input(kB, ResourceHere{});
    run(1s);
    clear();
    const auto pages_sent = [&] {
        return static_cast<std::size_t>(std::ranges::count_if(
            sent_by(kA), [](const SendFrame& frame) { return !frame.body.page.empty(); }));
    };
    nodes[kB].frozen = true;
    for (int i = 0; i < 100; i++)
        input(kA, ipc::ConnectionPages{kA, {limits::kPagesAtOnce, "page"}});
    run(400ms);
    EXPECT_EQ(pages_sent(), limits::kPagesAtOnce);
    nodes[kB].frozen = false;
    run(1s);
    EXPECT_EQ(pages_sent(), PageQueue::kMostWaiting);
    const std::vector<ipc::ConnectionPages> arrived = of<ipc::ConnectionPages>(kB);
    ASSERT_GE(arrived.size(), PageQueue::kMostWaiting - limits::kPagesAtOnce);
    EXPECT_EQ(arrived.back(), (ipc::ConnectionPages{kA, {"page"}}));
}

}  // namespace
}  // namespace hb::comm
