#include "daemons/hb-resource/data/restarts.hpp"

#include <gtest/gtest.h>

#include "daemons/hb-resource/data/admin_steps.hpp"

namespace hb::resource {
namespace {

// This node is the primary.
class RestartTurns : public testing::Test {
  protected:
    RestartTurns() {
        facts_.entry.record = {.id = {64, 2}, .set = {{node_id(0), 1}, {node_id(1), 1}}};
        facts_.entry.copy = 1;
        replica_.entry = facts_.entry;
        facts_.peers = {{.node = node_id(1), .name = "node2", .report = &replica_}};
    }
    bool is_turn() {
        restarts_.judge(facts_, own_.server);
        return restarts_.is_turn_of_primary(facts_, own_);
    }

    config::DataSpec spec_{.driver = "postgresql"};
    DataRulesDropped dropped_;
    DataFacts facts_{.spec = spec_, .dropped = dropped_, .self = node_id(0)};
    DriverStatus own_{.role = DataRole::kPrimary, .token = "t", .server = {.id = 1}};
    DataReport replica_{
        .role = DataRole::kReplica, .state = CopyState::kGood, .token = "t", .server = {.id = 2}};
    Restarts restarts_;
};

TEST_F(RestartTurns, ThePrimaryWaitsUntilItsReplicaIsBackInSync) {
    EXPECT_FALSE(is_turn());
    restarts_.ask(facts_, own_.server);
    EXPECT_FALSE(is_turn());
    replica_.server.id = 3;
    const DataMember member = facts_.entry.record.set.back();
    facts_.entry.record.set.pop_back();
    EXPECT_FALSE(is_turn());
    facts_.entry.record.set.push_back(member);
    EXPECT_TRUE(is_turn());
    own_.server.id = 4;
    EXPECT_FALSE(is_turn());
    EXPECT_TRUE(restarts_.asked().empty());
}

TEST_F(RestartTurns, AWishExpires) {
    restarts_.ask(facts_, own_.server);
    facts_.now += 1h;
    replica_.server.id = 3;
    EXPECT_FALSE(is_turn());
}

TEST_F(RestartTurns, OnlyAnAdminRestartsALonePrimary) {
    facts_.peers.front().report = nullptr;
    own_.server.restarts_unasked = true;
    EXPECT_FALSE(is_turn());
    restarts_.ask(facts_, own_.server);
    EXPECT_TRUE(is_turn());
}

TEST_F(RestartTurns, AnUpgradeWaitsForMaintenanceDpkgAndTheReplica) {
    own_.server.restarts_unasked = true;
    EXPECT_TRUE(is_turn());
    for (bool* const reason : {&facts_.in_maintenance, &replica_.server.has_old_programs,
                               &replica_.is_down, &facts_.is_leaving}) {
        *reason = true;
        EXPECT_FALSE(is_turn());
        *reason = false;
    }
    own_.server.no_restart = "dpkg";
    EXPECT_FALSE(is_turn());
}

TEST_F(RestartTurns, OnlyACopyOutsideTheSetIsDeletedFirst) {
    std::swap(replica_.role, own_.role);
    replica_.host = "10.0.0.2";
    const DataReport own{.role = DataRole::kStopped, .state = CopyState::kDiverged};
    const auto is_allowed = [&] {
        return stake_of(ipc::RequestKind::kDataRebuildInPlace, facts_, own).has_value();
    };
    EXPECT_FALSE(is_allowed());
    facts_.entry.record.set.erase(facts_.entry.record.set.begin());
    EXPECT_TRUE(is_allowed());
    replica_.is_stalled = true;
    EXPECT_FALSE(is_allowed());
}

TEST(DriverReadiness, AProblemOfAReplicaCountsUnlessTheDriverKnowsBetter) {
    const auto unready = [](const std::string& more) {
        return parse_driver_status("data=good\nlineage=l\nproblem=p\n" + more)->server.unready;
    };
    EXPECT_EQ(unready("role=replica\n"), "p");
    EXPECT_EQ(unready("role=primary\n"), "");
    EXPECT_EQ(unready("role=replica\ncontract=2\nready=yes\n"), "");
    EXPECT_EQ(unready("role=replica\ncontract=2\nunready=u\n"), "u");
    EXPECT_EQ(unready("role=replica\nunready=u\n"), "p");
}

}  // namespace
}  // namespace hb::resource
