// WitnessSupport: Q6 and Q7.
#include "daemons/hb-resource/ownership/witness_support.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

constexpr WitnessWord kCounts{4}, kParting{5}, kAside{6};

struct Pair : Parts {
    Pair() : Parts(settings(kA)) {}
    WitnessSupport& witness() { return contact.witness(); }
};

TEST(WitnessSupport, WithoutAWitnessNothingIsForbidden) {
    Pair a;
    EXPECT_TRUE(a.witness().allows_takeover());
    EXPECT_TRUE(a.witness().lets_go_on(kStart));
    a.witness().stands({.word = kAside});
    EXPECT_TRUE(a.witness().allows_takeover());
    EXPECT_TRUE(a.witness().lets_go_on(kStart));
}

TEST(WitnessSupport, LastsAsLongAsALease) {
    Pair a;
    a.witness().stands({.word = kCounts});
    EXPECT_FALSE(a.witness().allows_takeover());
    EXPECT_FALSE(a.witness().lets_go_on(kStart));
    a.witness().acknowledged({.sent = kStart, .deadtime = {}}, kStart);
    EXPECT_TRUE(a.witness().lets_go_on(kStart + 700ms));
    EXPECT_FALSE(a.witness().lets_go_on(kStart + 750ms));
    EXPECT_EQ(a.witness().next_deadline(), kStart + 750ms);
}

TEST(WitnessSupport, IsNoneForANodeThatParts_NorWhenTheOtherHasTheVote) {
    Pair a;
    a.witness().acknowledged({.sent = kStart, .deadtime = {}}, kStart);
    a.witness().stands({.word = kParting});
    EXPECT_FALSE(a.witness().lets_go_on(kStart));
    a.witness().stands({.word = kCounts, .supports_other = true});
    EXPECT_FALSE(a.witness().lets_go_on(kStart));
}

TEST(WitnessSupport, ANodeThatNeitherSupportsLetsGo) {
    Pair a;
    a.witness().stands({.word = kCounts});
    a.contact.comm_is_there({}, kStart);
    a.contact.judge(true, kStart + 1s);
    EXPECT_TRUE(a.contact.is_lost());
    a.acknowledges(kB, kStart + 1s);
    a.contact.judge(true, kStart + 1s);
    EXPECT_FALSE(a.contact.is_lost()) << "the other node is enough";
}

}  // namespace
}  // namespace hb::resource::test
