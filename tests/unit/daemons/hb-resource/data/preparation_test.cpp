#include "daemons/hb-resource/data/preparation.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace hb::resource {
namespace {

class PreparedStop : public testing::Test {
  protected:
    template <typename Action>
    [[nodiscard]] auto count() const {
        return std::ranges::count_if(out_.actions, [](const DataAction& one) {
            return std::holds_alternative<Action>(one);
        });
    }

    const config::DataSpec spec_{.driver = "postgresql"};
    const DataRulesDropped dropped_;
    DataFacts facts_{.spec = spec_, .dropped = dropped_};
    DataOutput out_;
    Preparation preparation_;
};

TEST_F(PreparedStop, BeginsAtTheBoundHoweverTheWorkAdvances) {
    preparation_.act(true, facts_, out_);
    facts_.now = preparation_.next_deadline() - 1s;
    preparation_.take(DriverAdvanced{out_.last_id, {"checkpoint", 1}});
    preparation_.act(true, facts_, out_);
    EXPECT_FALSE(preparation_.is_over(facts_.now));
    facts_.now += 1s;
    preparation_.act(true, facts_, out_);
    EXPECT_TRUE(preparation_.is_over(facts_.now));
    EXPECT_EQ(count<DriverCall>(), 1);
    EXPECT_EQ(count<EndDriverCall>(), 1);
}

TEST_F(PreparedStop, FollowsAFailureAndTheNextOneIsPreparedAnew) {
    preparation_.act(true, facts_, out_);
    preparation_.take(DriverDone{out_.last_id, DriverDone::End::kFailed}, facts_, out_);
    EXPECT_TRUE(preparation_.is_over(facts_.now));
    preparation_.act(false, facts_, out_);
    preparation_.act(true, facts_, out_);
    EXPECT_FALSE(preparation_.is_over(facts_.now));
    EXPECT_EQ(count<DriverCall>(), 2);
}

}  // namespace
}  // namespace hb::resource
