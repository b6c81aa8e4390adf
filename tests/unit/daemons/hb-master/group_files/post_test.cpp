// S1: letters in parcels that are lost, late or repeated.
#include "daemons/hb-master/group_files/post.hpp"

#include <gtest/gtest.h>

#include "tests/unit/daemons/fake_host.hpp"

namespace hb::master {
namespace {

// Both ends call the other one node 0, so a parcel needs no new address.
class TwoPosts : public testing::Test {
  protected:
    TwoPosts() { restart_receiver(); }
    void restart_receiver() {
        receiver.emplace(
            clock, [this](const Parcel& parcel) { under_way.push_back(parcel); },
            [this](Letter letter) { delivered.push_back(std::move(letter.sealed)); });
    }
    Parcel carry_one() {
        Parcel parcel = under_way.at(0);
        under_way.pop_front();
        if (parcel.bytes.size() <= largest)
            (parcel.is_receipt ? sender : *receiver).arrived(parcel);
        return parcel;
    }
    void carry_for(Duration length) {
        for (const MonoTime end = clock.now() + length; clock.now() < end; clock.go_on(10ms))
            while (!under_way.empty())
                carry_one();
    }

    const std::string long_text = std::string(3 * limits::kParcelBytes, 'a') + "z";
    hb::test::FakeClock clock;
    std::deque<Parcel> under_way;
    std::size_t largest = limits::kParcelBytes;
    std::vector<std::string> delivered;
    Post sender{clock, [this](const Parcel& parcel) { under_way.push_back(parcel); },
                [](const Letter&) {}};
    std::optional<Post> receiver;
};

TEST_F(TwoPosts, ALetterPassesASmallMtu) {
    largest = 600;
    sender.send({.talk = 1, .sealed = long_text});
    carry_for(10s);
    EXPECT_TRUE(delivered == std::vector{long_text});
}

// This is a loss of about 1 % of the datagrams. Each parcel and each receipt needs 1 ms.
TEST_F(TwoPosts, ALossCostsAFewRoundTrips) {
    constexpr std::size_t kParcels = 500;
    sender.send({.talk = 1, .sealed = std::string(kParcels * limits::kParcelBytes, 'a')});
    std::size_t pieces = 0;
    for (std::size_t step = 0; step < 5 * kParcels && delivered.empty(); ++step) {
        clock.go_on(1ms);
        if (under_way.empty()) continue;
        if (!under_way.front().is_receipt && ++pieces % 8 == 0)
            under_way.pop_front();
        else
            carry_one();
    }
    EXPECT_EQ(delivered.size(), 1U);
}

TEST_F(TwoPosts, ALinkThatHasBecomeSlowIsNotFilledWithCopies) {
    const std::string text(200 * limits::kParcelBytes, 'a');
    sender.send({.talk = 1, .sealed = text});
    carry_for(1s);
    sender.send({.talk = 2, .sealed = text});
    std::size_t bytes = 0;
    for (int step = 0; step < 2000 && delivered.size() < 2; ++step) {
        const std::size_t arriving = under_way.size();
        clock.go_on(15ms);
        for (std::size_t n = 0; n < arriving; ++n)
            bytes += carry_one().bytes.size();
    }
    EXPECT_EQ(delivered.size(), 2U);
    EXPECT_LT(bytes, text.size() + text.size() / 10);
}

TEST_F(TwoPosts, ALateCopyOfAnEarlierLetterDisturbsNothing) {
    sender.send({.about = 1, .talk = 1, .sealed = "first"});
    sender.send({.about = 2, .talk = 2, .sealed = long_text});
    const Parcel first = carry_one();
    carry_one();
    carry_one();
    under_way.push_back(first);
    carry_for(1s);
    EXPECT_TRUE(delivered == (std::vector<std::string>{"first", long_text}));
}

TEST_F(TwoPosts, AReceiverThatHasLostTheBeginningGetsItAgain) {
    sender.send({.talk = 1, .sealed = long_text});
    carry_one();
    restart_receiver();
    carry_for(1s);
    EXPECT_TRUE(delivered == std::vector{long_text});
}

TEST_F(TwoPosts, ALetterWithoutReceiptsIsGivenUp) {
    largest = 0;
    sender.send({.talk = 1, .sealed = "text"});
    carry_for(Post::kGiveUp + 2s);
    EXPECT_EQ(clock.next_deadline(), kForever);
}

}  // namespace
}  // namespace hb::master
