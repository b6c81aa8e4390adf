#include "tools/hactl/data/restore_rival.hpp"

#include <gtest/gtest.h>

namespace hb::hactl {
namespace {

TEST(RestoreRival, is_another_node_that_is_starting_the_same_group) {
    ClusterStatus status;
    status.self = node_id(0);
    GroupSummary& group = status.groups.emplace_back();
    group.name = "db";
    group.by_node = {{node_id(0), GroupState::kStarting}, {node_id(1), GroupState::kStopped}};
    EXPECT_FALSE(rival_of_restore(status, "db"));
    group.by_node = {{node_id(0), GroupState::kStopped}, {node_id(1), GroupState::kStarting}};
    EXPECT_TRUE(rival_of_restore(status, "db") == node_id(1));
    EXPECT_FALSE(rival_of_restore(status, "web"));
}

}  // namespace
}  // namespace hb::hactl
