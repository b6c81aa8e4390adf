#include "daemons/hb-comm/links/broadcast_reach.hpp"

#include <gtest/gtest.h>

#include <array>

namespace hb::comm {
namespace {

// Two nodes that send a heartbeat every 100 ms.
class BroadcastPair : public ::testing::Test {
  protected:
    static constexpr Duration kPatience = 500ms;

    void run(Duration time) {
        for (const MonoTime end = now_ + time; now_ < end; now_ += 100ms) {
            send(0);
            send(1);
        }
    }
    void send(std::size_t from) {
        const FrameHeader header{.sender = node_id(from), .session = {}, .sequence = ++sequence_};
        const std::size_t to = 1 - from;
        const bool with_copy = copies(from);
        if (is_cut_) return;
        int taken = 0;
        if (hears_subnet_[to]) taken += nodes_[to].hear(header, false, kPatience, now_) ? 1 : 0;
        if (with_copy) taken += nodes_[to].hear(header, true, kPatience, now_) ? 1 : 0;
        EXPECT_LE(taken, 1);
        lost_ += 1 - taken;
    }
    bool copies(std::size_t node) const { return nodes_[node].needs_limited(kPatience, now_); }
    int lost_in(Duration time) {
        lost_ = 0;
        run(time);
        return lost_;
    }

    MonoTime now_ = MonoTime{} + 1000s;
    std::array<BroadcastReach, 2> nodes_{BroadcastReach(now_), BroadcastReach(now_)};
    std::array<bool, 2> hears_subnet_{true, true};
    bool is_cut_ = false;
    std::uint64_t sequence_ = 0;
    int lost_ = 0;
};

TEST_F(BroadcastPair, WithEqualNetmasksCopiesAreSentOnlyDuringACut) {
    EXPECT_FALSE(copies(0));
    EXPECT_EQ(lost_in(5s), 0);
    EXPECT_FALSE(copies(0) || copies(1));
    is_cut_ = true;
    run(5s);
    EXPECT_TRUE(copies(0) && copies(1));
    is_cut_ = false;
    EXPECT_EQ(lost_in(200ms), 0);
    EXPECT_FALSE(copies(0) || copies(1));
}

TEST_F(BroadcastPair, WithOtherNetmasksTheCopiesCarryEveryHeartbeat) {
    hears_subnet_ = {false, false};
    run(2 * kPatience);
    EXPECT_EQ(lost_in(60s), 0);
    hears_subnet_ = {true, true};
    EXPECT_EQ(lost_in(60s), 0);
}

// An address of a group may give one node the broadcast address of the other.
TEST_F(BroadcastPair, ANodeThatHearsTheSubnetOfItsPeerSendsCopiesForIt) {
    hears_subnet_ = {true, false};
    run(3 * kPatience);
    EXPECT_EQ(lost_in(60s), 0);
}

TEST_F(BroadcastPair, ARepeatedDatagramIsNoSecondCopy) {
    const FrameHeader header{.sender = node_id(1), .session = {}, .sequence = 7};
    EXPECT_TRUE(nodes_[0].hear(header, false, kPatience, now_));
    EXPECT_TRUE(nodes_[0].hear(header, false, kPatience, now_));
    EXPECT_FALSE(nodes_[0].hear(header, true, kPatience, now_));
}

}  // namespace
}  // namespace hb::comm
