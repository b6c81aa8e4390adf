// The host's own network lives on beside the suite: restarted, given another address, late.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class HostNetwork : public ClusterTest {
  protected:
    void shell(unsigned number, const std::string& script) {
        const CommandResult done = node(number).run({"sh", "-c", "set -e; " + script});
        ASSERT_EQ(done.exit_code, 0) << script << "\n" << done.err;
    }
    // As `ifdown eth0; ifup eth0`.
    void restart_network(unsigned number, const std::string& own) {
        shell(number, fmt::format("ip link set eth0 down; ip addr flush dev eth0; sleep 0.3; "
                                  "ip link set eth0 up; ip addr add {}/24 brd + dev eth0; "
                                  "ip route replace default via {}",
                                  own, Lab::kRouterAddress));
    }
    // Packets that no program gave an address have the host's own one.
    void sends_from(unsigned number, const std::string& own) {
        for (const char* to : {Lab::kClientAddress, Lab::kFarAddress})
            cluster().wait(fmt::format("node{} sends to {} from {}", number, to, own), [&] {
                const std::string route = node(number).run({"ip", "route", "get", to}).out;
                return route.find("src " + own + " ") != std::string::npos;
            });
    }
};

TEST_F(HostNetwork, is_restarted_on_the_owner) {
    run_cluster();
    restart_network(1, node(1).address(Cable::kService));
    cluster().wait_owner(1);
    sends_from(1, node(1).address(Cable::kService));
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    sends_from(1, node(1).address(Cable::kService));
}

TEST_F(HostNetwork, is_restarted_on_the_standby_before_a_takeover_and_after_it) {
    run_cluster();
    restart_network(2, node(2).address(Cable::kService));
    node(1).power_off();
    cluster().wait_owner(2);
    sends_from(2, node(2).address(Cable::kService));
    restart_network(2, "10.77.0.52");  // another lease, this time
    cluster().wait_owner(2);
    sends_from(2, "10.77.0.52");
}

TEST_F(HostNetwork, comes_late_and_clients_do_not_notice) {
    prepare_cluster();
    shell(1, "ip addr flush dev eth0");
    start_cluster();
    Probe client(lab().client(), kVip);
    const std::string own = node(1).address(Cable::kService);
    shell(1, fmt::format("ip addr add {}/24 brd + dev eth0; ip route replace default via {}", own,
                         Lab::kRouterAddress));
    sends_from(1, own);
    EXPECT_EQ(client.report().lost(), 0U);
}

class HeartbeatNetwork : public HostNetwork, public ::testing::WithParamInterface<const char*> {
  protected:
    static ClusterConfig with_its_media() {
        const std::string kind = GetParam();
        ClusterConfig config;
        config.media = {kind + " eth1"};
        if (kind == "mcast") config.media = {"mcast eth1 239.0.0.42 694 1 0"};
        if (kind == "ucast") config.media = {"ucast eth1 10.77.1.1", "ucast eth1 10.77.1.2"};
        return config;
    }
};

TEST_P(HeartbeatNetwork, is_restarted) {
    const std::string kind = GetParam();
    run_cluster(with_its_media());
    // To one that they know by its address the others find back only there.
    shell(1, fmt::format("ip addr flush dev eth1; sleep 0.1; ip addr add {}/24 brd + dev eth1",
                         kind == "ucast" ? "10.77.1.1" : "10.77.1.51"));
    EXPECT_TRUE(stays([&] { return !lab().log().find("node2", "is dead", log_); }));
    cluster().wait_all_active();
}

TEST_P(HeartbeatNetwork, is_restarted_under_an_address_of_another_subnet) {
    ClusterConfig config = with_its_media();
    config.groups.push_back({.preferred = 1, .resources = "192.0.2.10/24/eth1"});
    run_cluster(config);
    // node2 takes nothing from an address to which it has no route on that interface.
    shell(2, "echo 1 >/proc/sys/net/ipv4/conf/eth1/rp_filter");
    shell(1, "ip addr del 10.77.1.1/24 dev eth1; ip addr add 10.77.1.1/24 brd + dev eth1");
    EXPECT_TRUE(stays([&] { return !lab().log().find("node2", "is dead", log_); }));
    cluster().respawn(1, "hb-comm");
    EXPECT_TRUE(stays([&] { return !lab().log().find("node2", "is dead", log_); }));
}

TEST_P(HeartbeatNetwork, has_another_netmask_on_each_node) {
    prepare_cluster(with_its_media());
    shell(2, "ip -4 addr flush dev eth1; ip addr add 10.77.1.2/25 brd + dev eth1");
    start_cluster();
    hactl(1, {"status", "--check"});
}

TEST_P(HeartbeatNetwork, gets_another_netmask_on_one_node) {
    prepare_cluster(with_its_media());
    start_cluster();
    shell(2, "ip addr add 10.77.1.2/25 brd + dev eth1; ip addr del 10.77.1.2/24 dev eth1");
    EXPECT_TRUE(stays([&] { return !lab().log().find("node1", "is dead", log_); }));
    EXPECT_FALSE(lab().log().find("node2", "is dead", log_));
}

INSTANTIATE_TEST_SUITE_P(Each, HeartbeatNetwork, ::testing::Values("bcast", "mcast", "ucast"),
                         [](const auto& medium) { return std::string(medium.param); });

// As many pairs of Heartbeat have it: each ha.cf names only the other node.
TEST_F(HostNetwork, is_not_cut_by_the_ucast_line_of_the_other_node) {
    ClusterConfig config;
    config.media = {"ucast eth1 10.77.1.2"};
    prepare_cluster(config);
    const std::string for_node1 = node(1).read_file("/etc/ha.d/ha.cf");
    shell(2, "sed -i s/10.77.1.2/10.77.1.1/ /etc/ha.d/ha.cf");
    start_cluster();
    const auto refusal = HasSubstr("10.77.1.2 is this host's own address");
    EXPECT_THAT(hactl(1, {"apply", "--force"}, 6), refusal);
    node(2).write_file("/etc/ha.d/ha.cf", for_node1);
    EXPECT_THAT(hactl(2, {"check"}, 6), refusal);
    EXPECT_THAT(hactl(2, {"reload"}, 6), refusal);
    node(2).write_file("/etc/ha.d/ha.cf", for_node1 + "ucast eth1 10.77.1.1\n");
    hactl(2, {"reload"});
    cluster().wait_all_active();
}

TEST_F(HostNetwork, is_not_cut_by_a_change_of_the_medium) {
    ClusterConfig config;
    config.media = {"bcast eth1"};
    run_cluster(config);
    const auto change = [&](const char* to) {
        shell(1, fmt::format("sed -i 's/^bcast .*/bcast {}/' /etc/ha.d/ha.cf", to));
    };
    change("eth0");
    EXPECT_THAT(hactl(1, {"apply"}, 3), HasSubstr("this node would lose contact with node2"));
    change("eth1 eth0");
    hactl(1, {"apply"});
    for (const unsigned n : {1U, 2U})
        cluster().wait("two links",
                       [&] { return cluster().hactl(n, {"status", "--check"}).exit_code == 0; });
    change("eth0");
    hactl(1, {"apply"});
    EXPECT_TRUE(stays([&] { return !lab().log().find("node2", "is dead", log_); }));
}

// A switch that runs the spanning tree lights a port at once and forwards half a minute later.
class LatePort : public HostNetwork {
  protected:
    // node1, the preferred one, boots into it; the other cable is a direct one.
    void node1_comes_back(ClusterConfig config) {
        config.media = {"bcast eth1 eth0"};
        run_cluster(std::move(config));
        node(1).power_off();
        cluster().wait_owner(2);
        node(1).boot();
        node(1).pull(Cable::kService, Carrier::kKept);
        cluster().start(1);
        cluster().wait_all_active();
        EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }, 5s)) << "no client reaches it now";
    }
    void forwards() {
        node(1).plug(Cable::kService);
        cluster().wait_owner(1);
    }
};

TEST_F(LatePort, is_no_place_to_go_home_to) {
    node1_comes_back({});
    cluster().wait_log(1, "The switch port might not be forwarding traffic yet");
    forwards();
}

TEST_F(LatePort, is_no_place_to_go_home_to_with_ping_nodes) {
    ClusterConfig config;
    config.more = {std::string("ping ") + kRouter, "respawn hacluster /usr/lib64/heartbeat/ipfail"};
    node1_comes_back(config);
    forwards();
}

}  // namespace
}  // namespace hb::lab
