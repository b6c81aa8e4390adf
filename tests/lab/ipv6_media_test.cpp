// Heartbeats over IPv6 and nothing else: mcast6 and ucast6, by address, link-local address and
// name.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

struct MediaCase {
    const char* name;
    std::vector<std::string> media;
    std::size_t links = 1;
};
class Ipv6Media : public ClusterTest, public ::testing::WithParamInterface<MediaCase> {
  protected:
    // As `n` sees those to its peer: each heard, and hearing.
    [[nodiscard]] std::size_t good_links(unsigned n) {
        const auto status = cluster().status(n);
        if (!status) return 0;
        std::size_t good = 0;
        for (const nlohmann::json& node : status->at("nodes"))
            for (const nlohmann::json& link : node.at("links"))
                good += link.at("status") == "up" && link.at("fault") == "none" ? 1U : 0U;
        return good;
    }
};

TEST_P(Ipv6Media, CarriesACluster) {
    ClusterConfig config;
    config.media = GetParam().media;
    run_cluster(config);
    for (const unsigned n : {1U, 2U})
        cluster().wait("all links are up", [&] { return good_links(n) == GetParam().links; });
    // Both ways: one that works one way only is named. And the line with the own address.
    for (const char* text : {"does not receive this node's heartbeats", "Unable to send"})
        EXPECT_EQ(lab().log().count("node", text), 0U) << text;

    // The cable is out, and in again.
    begin();
    node(2).pull(Cable::kHeartbeat, Carrier::kLost);
    says(2, "eth1 detects no signal");
    says(2, "Link node1:eth1 dead.");
    says(1, "node node2: is dead");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    node(2).plug(Cable::kHeartbeat);
    cluster().wait_settled();
    nothing_moved();

    // A firewall that lets them through one way.
    begin();
    node(2).block_heartbeats(Direction::kIn);
    says(2, "node node1: is dead");
    says(1, "does not receive this node's heartbeats on eth1");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    node(2).open_firewall();
    cluster().wait_settled();
    nothing_moved();

    node(1).power_off();
    cluster().wait_owner(2);
}

INSTANTIATE_TEST_SUITE_P(
    Each, Ipv6Media,
    ::testing::Values(
        MediaCase{"mcast6", {"mcast6 eth1 ff12::1:2:3:4 694 1 0"}},
        MediaCase{"ucast6", {"ucast6 eth1 fd77:0:0:1::1", "ucast6 eth1 fd77:0:0:1::2"}},
        MediaCase{"names", {"ucast6 eth1 node1-hb", "ucast6 eth1 node2-hb"}},
        // What the kernel makes of the MAC addresses 02:00:0a:4d:01:01 and :02.
        MediaCase{"link_local",
                  {"ucast6 eth1 fe80::aff:fe4d:101%eth1", "ucast6 eth1 fe80::aff:fe4d:102"}},
        MediaCase{
            "all",
            {"bcast eth1", "mcast eth1 239.77.0.1 694 1 0", "mcast6 eth1 ff12::1:2:3:4 694 1 0",
             "ucast6 eth1 fd77:0:0:1::1", "ucast6 eth1 fd77:0:0:1::2"},
            4}),
    [](const ::testing::TestParamInfo<MediaCase>& each) { return std::string(each.param.name); });

// The interface is set down and up. The group is still joined, and while the kernel makes sure that
// its addresses are nobody else's, nothing can be sent and nobody complains.
class Ipv6Interface : public ClusterTest {};

TEST_F(Ipv6Interface, Mcast6ComesBackWithItsInterface) {
    ClusterConfig config;
    config.media = {"mcast6 eth1 ff12::1:2:3:4 694 1 0"};
    run_cluster(config);
    node(2).network().sysctl("ipv6/conf/eth1/accept_dad", "1");
    node(2).network().ip("link set eth1 down\n");
    says(2, "Link node1:eth1 dead.");
    node(2).network().ip("link set eth1 up\n");
    says(2, "Link node1:eth1 up.");
    says(1, "Link node2:eth1 up.");
    cluster().wait_settled();
    unsaid({"Unable to send"});
}

}  // namespace
}  // namespace hb::lab
