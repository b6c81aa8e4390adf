// A firewall on udp/694 makes nodes deaf or mute while their kernels still answer for what they
// have: the classic way to two owners, and here to none.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

struct FirewallCase {
    const char* name;
    unsigned node;
    Direction direction;
};

class Firewall : public ClusterTest, public ::testing::WithParamInterface<FirewallCase> {};

TEST_P(Firewall, gives_a_reason_and_never_a_second_owner) {
    run_cluster();
    node(GetParam().node).block_heartbeats(GetParam().direction);

    // Whoever does not hear calls the other dead, and is refused the address.
    const bool node1_deaf = (GetParam().node == 1 && GetParam().direction != Direction::kOut) ||
                            (GetParam().node == 2 && GetParam().direction != Direction::kIn);
    const bool node2_deaf = (GetParam().node == 2 && GetParam().direction != Direction::kOut) ||
                            (GetParam().node == 1 && GetParam().direction != Direction::kIn);
    if (node1_deaf) says(1, "node node2: is dead");
    if (node2_deaf) {
        says(2, "node node1: is dead");
        const std::string name = cluster().config().groups[0].resources;
        cluster().wait("node2 says why it does not start the group", [&] {
            const nlohmann::json group = cluster().group(2, name);
            return group.is_object() && group.at("state") != "running" &&
                   group.at("reason").get<std::string>().find("in use by") != std::string::npos;
        });
        says(2, "is in use by");
    }
    // Mute: it hears that the other one has the address, and says so, and why it keeps off.
    if (node1_deaf && !node2_deaf) {
        const std::string name = cluster().config().groups[0].resources;
        cluster().wait("node2 says why it does not start the group", [&] {
            const nlohmann::json group = cluster().group(2, name);
            return group.is_object() && group.at("owner") == "node1" &&
                   group.at("reason").get<std::string>().find(
                       "heartbeats arrive from node1, but heartbeats sent to node1 are not "
                       "received") != std::string::npos;
        });
    }
    // The side that still hears names the likely cause.
    if (node1_deaf != node2_deaf)
        says(node1_deaf ? 2 : 1, "does not receive this node's heartbeats on eth1");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));

    node(GetParam().node).open_firewall();
    cluster().wait_settled();
    nothing_moved();
}

class DeafOwner : public ClusterTest {};

// It is heard, so no node calls it dead; but it lets go, and says that.
TEST_F(DeafOwner, of_three_nodes_is_replaced) {
    ClusterConfig config;
    config.nodes = 3;
    config.keepalive = "200ms";
    run_cluster(config);
    node(1).block_heartbeats(Direction::kIn);
    cluster().wait_owner(2, kVip);
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    node(1).open_firewall();
    cluster().wait_owner(1, kVip);
}

INSTANTIATE_TEST_SUITE_P(Each, Firewall,
                         ::testing::Values(FirewallCase{"deaf_other", 2, Direction::kIn},
                                           FirewallCase{"mute_other", 2, Direction::kOut},
                                           FirewallCase{"deaf_owner", 1, Direction::kIn},
                                           FirewallCase{"mute_owner", 1, Direction::kOut},
                                           FirewallCase{"silence", 2, Direction::kBoth}),
                         [](const ::testing::TestParamInfo<FirewallCase>& each) {
                             return each.param.name;
                         });

}  // namespace
}  // namespace hb::lab
