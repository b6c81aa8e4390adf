#include "tools/hactl/data/other_copies.hpp"

#include <gtest/gtest.h>

#include "common/base/version.hpp"

namespace hb::hactl {
namespace {

TEST(OtherCopies, a_former_primary_is_awaited_until_its_driver_has_answered) {
    ClusterStatus status;
    status.nodes.resize(2);
    status.nodes[1].in_view = true;
    status.nodes[1].release.version = kVersion;
    const auto is_done = [&](const std::optional<DataReport>& report) {
        DataSummary data;
        data.copies.push_back({.node = node_id(1), .report = report});
        return work_left_on_other_copies(status, data).empty();
    };
    using enum DataRole;
    EXPECT_FALSE(is_done(std::nullopt));
    EXPECT_FALSE(is_done(DataReport{.role = kPrimary, .server = {.id = 1}}));
    EXPECT_FALSE(is_done(DataReport{.role = kStopped}));
    EXPECT_FALSE(is_done(DataReport{.role = kReplica}));
    EXPECT_FALSE(is_done(DataReport{.role = kReplica, .weakness = "WAL", .server = {.id = 2}}));
    EXPECT_TRUE(is_done(DataReport{.role = kReplica, .server = {.id = 2}}));
    EXPECT_TRUE(is_done(DataReport{.role = kStopped, .needs_admin = true}));
    status.nodes[1].in_view = false;
    EXPECT_TRUE(is_done(std::nullopt));
}

}  // namespace
}  // namespace hb::hactl
