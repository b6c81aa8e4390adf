// hb-ipfail: the node that clients reach keeps or gets the resources; as little moves as must.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kOther = "10.77.1.100";  // on the heartbeat network

class Ipfail : public ClusterTest {
  protected:
    static ClusterConfig config(const std::string& failback = "on") {
        ClusterConfig config;
        config.keepalive = "200ms";
        config.auto_failback = failback;
        config.more = {std::string("ping ") + kRouter,
                       "respawn hacluster /usr/lib64/heartbeat/ipfail"};
        return config;
    }
    void run(ClusterConfig with) {
        run_cluster(std::move(with));
        // Both have an opinion, and are told that of the other.
        for (unsigned n = 1; n <= 2; ++n)
            cluster().wait_log(n, "Ping node count is balanced.");
        begin();
    }
    [[nodiscard]] std::size_t moves() {
        return lab().addresses().events_of(kVip, addresses_).size();
    }
};

// The router is behind eth0, too: that it is lost says nothing of what lives on eth1.
TEST_F(Ipfail, loss_of_carrier_moves_what_lives_there_and_nothing_else) {
    ClusterConfig with = config();
    with.groups.push_back({1, std::string(kOther) + "/24/eth1"});
    run(with);
    node(1).pull(Cable::kService, Carrier::kLost);
    cluster().wait_owner(2);
    says(1, "eth0 has no carrier: clients cannot reach the groups that use this interface");
    says(1, "goes to node2: node1 had no carrier on the group's network interface");
    says(1, "NS: We are dead. :<");
    EXPECT_TRUE(stays([&] { return node(1).holds(kOther); }));
    nothing_moved(kOther);
    node(1).plug(Cable::kService);
    says(1, "is now as good as that of node2");
    cluster().wait_settled();  // auto_failback, once node1 was no worse for a while
    EXPECT_EQ(moves(), 4U) << "there and back, once";
}

TEST_F(Ipfail, a_carrier_is_followed_without_any_line) {
    run_cluster({});
    begin();
    node(1).pull(Cable::kService, Carrier::kLost);
    cluster().wait_owner(2);
    says(1, "goes to node2: node1 had no carrier on the group's network interface");
    node(1).plug(Cable::kService);
    cluster().wait_settled();
    EXPECT_EQ(moves(), 4U) << "there and back, once";
}

TEST_F(Ipfail, a_ping_node_that_comes_and_goes_moves_once) {
    run(config("off"));
    for (int i = 0; i < 3; ++i) {
        const std::size_t log = lab().log().mark();
        node(1).pull(Cable::kService, Carrier::kKept);
        cluster().wait_log(1, "NS: We are dead. :<", log);
        cluster().wait_owner(2);
        node(1).plug(Cable::kService);
        cluster().wait_log(1, "A ping node just came up.", log);
    }
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    EXPECT_EQ(moves(), 2U);
}

TEST_F(Ipfail, one_of_two_heartbeat_links_is_a_warning_and_nothing_more) {
    ClusterConfig with = config();
    with.media = {"bcast eth0 eth1"};
    run(with);
    node(1).pull(Cable::kHeartbeat, Carrier::kKept);
    says(1, "Link node2:eth1 dead.");
    says(1, "Link Status update: Link node2/eth1 now has status dead");
    says(1, "Ping node count is balanced.");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    node(1).plug(Cable::kHeartbeat);
    says(1, "Link node2:eth1 up.");
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
