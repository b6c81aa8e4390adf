// Promise: which rows allow a start, and what raises the bar.
#include "daemons/hb-resource/ownership/promise.hpp"

#include <gtest/gtest.h>

namespace hb::resource::test {
namespace {

constexpr NodeId kSelf = node_id(0), kOther = node_id(1);

TEST(Promise, ARowForThisNodeAllowsOneStart) {
    Promise promise;
    EXPECT_FALSE(promise.allows_start(kSelf));
    EXPECT_TRUE(promise.accept({.version = 1, .owner = kSelf}, kSelf));
    EXPECT_TRUE(promise.allows_start(kSelf));
    EXPECT_EQ(promise.bar(), 0U);
    promise.release();
    EXPECT_FALSE(promise.allows_start(kSelf));
    promise.accept({.version = 2, .owner = kSelf}, kSelf);
    EXPECT_TRUE(promise.allows_start(kSelf));
}

TEST(Promise, ARowForAnotherNodeRaisesTheBarAndNoOlderRowUndoesThat) {
    Promise promise;
    promise.accept({.version = 3, .owner = kOther}, kSelf);
    EXPECT_FALSE(promise.accept({.version = 2, .owner = kSelf}, kSelf));
    EXPECT_FALSE(promise.accept({.version = 3, .owner = kSelf}, kSelf));
    EXPECT_EQ(promise.row()->owner, kOther);
    EXPECT_EQ(promise.bar(), 3U);
    EXPECT_FALSE(promise.allows_start(kSelf));
}

TEST(Promise, AnAdoptedBarHoldsAndNeverFalls) {
    Promise promise;
    promise.adopt_bar(4);
    promise.accept({.version = 4, .owner = kSelf}, kSelf);
    EXPECT_FALSE(promise.allows_start(kSelf));
    promise.adopt_bar(7);
    promise.adopt_bar(1);
    promise.release();
    promise.accept({.version = 5, .owner = kOther}, kSelf);
    EXPECT_EQ(promise.bar(), 7U);
}

TEST(Promise, AfterALostBarOnlyTheSecondRowAllowsAStart) {
    Promise promise;
    promise.assume_lost_bar();
    promise.accept({.version = 5, .owner = kSelf}, kSelf);
    EXPECT_FALSE(promise.allows_start(kSelf));
    promise.accept({.version = 6, .owner = kSelf}, kSelf);
    EXPECT_TRUE(promise.allows_start(kSelf));
}

TEST(Promise, ANewViewKeepsOnlyThePin) {
    Promise promise;
    promise.accept({.version = 2, .owner = kSelf, .pinned = true, .pinned_generation = 9}, kSelf);
    promise.release();
    promise.assume_lost_bar();
    promise.enter_view();
    EXPECT_FALSE(promise.row());
    EXPECT_EQ(promise.pin(), 9U);
    promise.accept({.version = 1, .owner = kSelf}, kSelf);
    EXPECT_TRUE(promise.allows_start(kSelf));
    EXPECT_FALSE(promise.pin());
}

TEST(Promise, ARowForAnotherNodeEndsThePin) {
    Promise promise;
    promise.adopt_pin(true, 0);
    EXPECT_EQ(promise.pin(), 0U);
    promise.accept({.version = 1, .owner = kOther, .pinned = true}, kSelf);
    EXPECT_FALSE(promise.pin());
}

}  // namespace
}  // namespace hb::resource::test
