#include "daemons/hb-resource/data/database_set.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

TEST(ForcedCopy, IsWhatIsOnTheDiskAfterTheCommand) {
    const config::DataSpec spec{.driver = "postgresql"};
    const DataRulesDropped dropped;
    DataFacts facts{.spec = spec, .dropped = dropped, .self = node_id(0)};
    DatabaseSet set(node_id(0), {}, {});
    DataOutput out;
    const auto answer_status = [&](const std::string& lineage) {
        set.act(facts, out);
        set.take(DriverDone{.id = out.last_id,
                            .text = "role=stopped\ndata=good\nlineage=" + lineage + "\n"},
                 facts, out);
    };
    answer_status("replaced");
    EXPECT_TRUE(set.force(facts));
    EXPECT_FALSE(set.wish(facts));
    answer_status("restored");
    const ipc::DataWish wish = set.wish(facts).value_or(ipc::DataWish{});
    EXPECT_EQ(wish.step, ipc::DataStep::kForce);
    EXPECT_EQ(wish.lineage, "restored");
}

// A host without data, whose peer is the primary.
class FirstCopy : public testing::Test {
  protected:
    FirstCopy() {
        facts_.entry = {.record = {.id = {.era = 1, .number = 1}, .set = {{node_id(1), 1}}},
                        .copy = 1};
        primary_.entry = facts_.entry;
        set_.act(facts_, out_);
        set_.take(DriverDone{.id = out_.last_id, .text = "role=stopped\ndata=none\n"}, facts_,
                  out_);
        EXPECT_TRUE(set_.wish(facts_));
        facts_.entry.copy++;
    }
    bool is_begun() {
        set_.act(facts_, out_);
        return set_.report(facts_).state == CopyState::kRebuilding;
    }

    config::DataSpec spec_{.driver = "postgresql"};
    DataRulesDropped dropped_;
    DataReport primary_{.role = DataRole::kPrimary, .token = "t", .host = "10.0.0.2"};
    DataFacts facts_{.spec = spec_,
                     .dropped = dropped_,
                     .self = node_id(0),
                     .is_settled = true,
                     .has_view = true,
                     .peers = {{.node = node_id(1), .report = &primary_}},
                     .awaits_files = true};
    DatabaseSet set_{node_id(0), {}, {}};
    DataOutput out_;
};

TEST_F(FirstCopy, WaitsForTheFilesOfItsGroup) {
    EXPECT_FALSE(is_begun());
    facts_.awaits_files = false;
    (void)set_.wish(facts_);
    EXPECT_TRUE(is_begun());
}

TEST_F(FirstCopy, IsMadeAllTheSameIfTheyDoNotCome) {
    facts_.now += 14s;
    EXPECT_FALSE(is_begun());
    EXPECT_LE(set_.next_deadline(spec_, facts_.now), facts_.now + 1s);
    facts_.now += 1s;
    EXPECT_TRUE(is_begun());
}

}  // namespace
}  // namespace hb::resource
