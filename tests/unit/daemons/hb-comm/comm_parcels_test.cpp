// S1: the parcels of hb-master never cost a heartbeat.
#include "tests/unit/daemons/hb-comm/comm_net.hpp"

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

}  // namespace
}  // namespace hb::comm
