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
