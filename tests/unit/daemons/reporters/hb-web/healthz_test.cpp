#include "daemons/reporters/hb-web/healthz.hpp"

#include <gtest/gtest.h>

namespace hb::web {
namespace {

class HealthzOverTime : public testing::Test {
  protected:
    HealthzOverTime() {
        status_.nodes = {{.name = "node1", .status = NodeStatus::kActive, .in_view = true}, {}};
        status_.groups = {{.name = "g", .label = "web"}};
        see(GroupState::kRunning, status_.self);
    }
    void see(GroupState here, std::optional<NodeId> owner) {
        GroupSummary& group = status_.groups.at(0);
        group.state = group.by_node[status_.self] = here;
        group.owner = owner;
        healthz_.see(status_, now_);
    }
    int code(std::string_view group = "web") { return healthz_.answer(status_, group, now_).code; }

    MonoTime now_{1000s};
    ClusterStatus status_{.self = node_id(0)};
    Healthz healthz_;
};

TEST_F(HealthzOverTime, AnswersForAReplicaWithinItsLimit) {
    EXPECT_EQ(code("web/replica"), 404);
    const DataRecord record{.id = {64, 2}, .set = {{node_id(0), 1}, {node_id(1), 1}}};
    const DataReport replica{.entry = {.record = record, .copy = 1},
                             .role = DataRole::kReplica,
                             .state = CopyState::kGood,
                             .server = {.unapplied = 8U << 20U}};
    status_.data = {{.group = "g", .record = record, .copies = {{node_id(0), replica}}}};
    EXPECT_EQ(code("web/replica"), 200);
    EXPECT_EQ(code("web/replica/16MB"), 200);
    EXPECT_EQ(code("web/replica/15MB"), 503) << "the true lag may be almost twice the reported one";
    EXPECT_EQ(code("web/replica/16"), 400);
    EXPECT_EQ(code("other/replica"), 404);
    status_.data[0].record.set.erase(status_.data[0].record.set.begin());
    EXPECT_EQ(code("web/replica"), 503);
    status_.data[0].record = record;
    status_.data[0].copies[0].report.value().role = DataRole::kPrimary;
    EXPECT_EQ(code("web/replica"), 503);
}

TEST_F(HealthzOverTime, StaysWhileASuccessorDoesNotKnowYet) {
    status_.nodes.at(0).in_view = false;
    const MonoTime began = now_;
    for (; now_ < began + Healthz::kDoubtFor; now_ += 1s) {
        see(GroupState::kUnknown, std::nullopt);
        EXPECT_EQ(code(), 200);
        EXPECT_EQ(code(""), 200);
    }
    EXPECT_EQ(code(), 503);
    EXPECT_EQ(code(""), 503);
    EXPECT_EQ(code("db"), 404);
}

TEST_F(HealthzOverTime, EndsAtOnceWhenItIsKnown) {
    see(GroupState::kStopping, status_.self);
    EXPECT_EQ(code(), 503);
    see(GroupState::kUnknown, std::nullopt);
    EXPECT_EQ(code(), 503) << "a doubt is no yes";
    see(GroupState::kRunning, status_.self);
    see(GroupState::kUnknown, node_id(1));
    EXPECT_EQ(code(), 503);
}

TEST_F(HealthzOverTime, NeedsARecentWord) {
    healthz_.heard(now_ += 2s);
    EXPECT_TRUE(healthz_.is_fresh(now_ += 2s));
    EXPECT_FALSE(healthz_.is_fresh(now_ += 1s));
    see(GroupState::kUnknown, std::nullopt);
    EXPECT_EQ(code(), 503) << "the group may have moved meanwhile";
}

}  // namespace
}  // namespace hb::web
