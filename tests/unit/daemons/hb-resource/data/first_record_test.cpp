#include <gtest/gtest.h>

#include "daemons/hb-resource/data/record_wishes.hpp"

namespace hb::resource {
namespace {

class FirstRecordOfClones : public testing::Test {
  protected:
    [[nodiscard]] bool begins() const { return next_wish(facts_, own_).has_value(); }

    config::DataSpec spec_;
    DataRulesDropped dropped_;
    DataReport peer_{.state = CopyState::kGood,
                     .lineage = "l",
                     .history = DataHistory{{{1, 0, ""}}, 90},
                     .is_empty = true};
    DataFacts facts_{.spec = spec_,
                     .dropped = dropped_,
                     .self = node_id(0),
                     .peers = {{.node = node_id(1), .report = &peer_}},
                     .preferred = node_id(0)};
    OwnStanding own_{.state = CopyState::kGood, .lineage = "l"};
};

TEST_F(FirstRecordOfClones, IsWrittenByTheFullOneOrElseByThePreferredOne) {
    for (const bool is_empty : {false, true}) {
        own_.is_empty = is_empty;
        facts_.preferred = node_id(0);
        EXPECT_TRUE(begins());
        facts_.preferred = node_id(1);
        EXPECT_EQ(begins(), !is_empty);
    }
}

TEST_F(FirstRecordOfClones, WaitsIfBothHaveData) {
    peer_.is_empty = false;
    EXPECT_FALSE(begins());
}

TEST_F(FirstRecordOfClones, WaitsIfTheEmptyCopyMayBeTheNewerOne) {
    own_.is_replica = true;
    EXPECT_FALSE(begins());
    own_.is_replica = false;
    peer_.history = DataHistory{{{1, 0, ""}, {2, 50, "t"}}, 90};
    EXPECT_FALSE(begins());
    peer_.history.reset();
    EXPECT_FALSE(begins());
}

}  // namespace
}  // namespace hb::resource
