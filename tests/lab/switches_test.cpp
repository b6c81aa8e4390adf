// Switches and fabrics as they are, and what else speaks ARP on a network.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/if_packet.h>
#include <net/if.h>

#include <thread>

#include "tests/ha-lab/lab/arp_packet.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// Sends the same frame from the client's host all the time.
class Noise {
  public:
    Noise(const Lab& lab, std::string frame)
        : frame_(std::move(frame)), socket_(lab.client().open_socket(AF_PACKET, SOCK_RAW, 0)) {
        lab.client().inside(
            [this] { to_.sll_ifindex = static_cast<int>(::if_nametoindex("eth0")); });
        to_.sll_family = AF_PACKET;
        thread_ = std::jthread([this](const std::stop_token& stop) {
            for (; !stop.stop_requested(); std::this_thread::sleep_for(50ms))
                (void)::sendto(socket_.get(), frame_.data(), frame_.size(), 0,
                               reinterpret_cast<const sockaddr*>(&to_), sizeof to_);
        });
    }

  private:
    std::string frame_;
    Fd socket_;
    sockaddr_ll to_{};
    std::jthread thread_;
};

const Mac kStranger = {2, 0, 0, 0, 9, 9};

std::string bytes_of(const ArpPacket& packet) {
    return {reinterpret_cast<const char*>(&packet), sizeof packet};
}

class Switches : public ClusterTest {
  protected:
    void node2_takes_over() {
        node(1).power_off();
        cluster().wait_owner(2);
    }
};

// Ports of EVPN fabrics have neigh_suppress; ARP inspection does the same.
TEST_F(Switches, that_pass_no_question_from_nobody_make_no_second_owner) {
    run_cluster();
    lab().switch_network().ip("link set " + node(1).port(Cable::kService) +
                              " type bridge_slave neigh_suppress on\n");
    node(1).block_heartbeats(Direction::kBoth);
    says(2, "is in use by");
    cluster().wait_owner(1);
}

TEST_F(Switches, whoever_asks_from_nobody_keeps_no_takeover_waiting) {
    run_cluster();
    const Noise tracking(lab(),
                         bytes_of(arp_request(kStranger, kStranger, "0.0.0.0", Cluster::kVip)));
    node2_takes_over();
}

TEST_F(Switches, another_vlan_of_the_trunk_has_addresses_of_its_own) {
    run_cluster();
    std::string tagged = bytes_of(arp_request(kStranger, kStranger, Cluster::kVip, Cluster::kVip));
    const char tag[] = {'\x81', 0, 0, 20};
    tagged.insert(offsetof(ether_header, ether_type), tag, sizeof tag);
    const Noise test_system(lab(), std::move(tagged));
    node2_takes_over();
}

// Tunnels and overlays, too, may carry less than the interfaces at their ends say.
TEST_F(Switches, that_lose_long_packets_pass_short_ones) {
    ClusterConfig config;
    config.groups.clear();
    for (int i = 0; i < 30; ++i)
        config.groups.push_back(
            {.preferred = 1, .resources = "10.77.0." + std::to_string(100 + i) + "/24/eth0"});
    prepare_cluster(config);
    for (unsigned n : {1U, 2U})
        lab().switch_network().ip("link set " + node(n).port(Cable::kHeartbeat) + " mtu 1300\n");
    cluster().start_all();
    cluster().wait_log(1, "large heartbeat packets are being lost");
    cluster().wait_settled();
    node2_takes_over();
}

// Linux's bridge then answers for the addresses that it knows. Older kernels do so whichever MAC
// address is asked.
class Tables : public Switches, public testing::WithParamInterface<std::string> {
  protected:
    void run_behind_a_table() {
        const std::string& address = GetParam();
        ClusterConfig config;
        config.groups = {{.preferred = 1,
                          .resources = address.contains(':') ? "IPv6addr::" + address + "/64/eth0"
                                                             : address + "/24/eth0"}};
        run_cluster(config);
        const std::string port = node(1).port(Cable::kService);
        lab().switch_network().sysctl("ipv6/conf/service/disable_ipv6", "0");
        lab().switch_network().ip(
            fmt::format("link set {0} type bridge_slave neigh_suppress on\n"
                        "neigh add {1} lladdr {2} dev service nud permanent\n",
                        port, address, node(1).mac(Cable::kService)));
        two_owners_are_allowed();  // the table's answers would look like a second one
    }
};

TEST_P(Tables, hide_no_living_owner_and_keep_no_dead_one) {
    run_behind_a_table();
    EXPECT_THAT(hactl(2, {"net", "--json"}), HasSubstr(node(1).mac(Cable::kService)));
    node(1).freeze();  // only its kernel answers
    says(2, "is in use by");
    EXPECT_TRUE(stays([&] { return !node(2).holds(GetParam()); }));
    node(1).pull(Cable::kService, Carrier::kKept);
    cluster().wait("node2 takes over", [&] { return node(2).holds(GetParam()); });
}

INSTANTIATE_TEST_SUITE_P(Switches, Tables, testing::Values("10.77.0.100", "fd77::100"));

// Announcements count as they are, so only the word that the host is off helps against this.
TEST_F(Switches, that_announce_for_the_dead_are_not_believed_once_it_is_known_to_be_off) {
    run_cluster();
    const std::string mac = node(1).mac(Cable::kService);
    node(1).power_off();
    {
        const Noise fabric(lab(), bytes_of(arp_request(parse_mac(mac), parse_mac(mac),
                                                       Cluster::kVip, Cluster::kVip)));
        says(2, "is in use by node1 (MAC address " + mac + ")");
        hactl(2, {"fence", "confirm", "node1"});
        cluster().wait_owner(2);
    }
}

// Hosts behind isolated ports reach the router and the clients, and not each other.
TEST_F(Switches, that_keep_hosts_apart_keep_no_group_from_moving) {
    run_cluster();
    for (const unsigned n : {1U, 2U})
        lab().switch_network().ip("link set " + node(n).port(Cable::kService) +
                                  " type bridge_slave isolated on\n");
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    hactl(1, {"takeover"});
    cluster().wait_owner(1);
    node2_takes_over();
}

// A template, or a restored backup: the clone of node1 boots beside it.
TEST_F(Switches, a_clone_of_a_node_runs_nothing) {
    ClusterConfig config;
    config.nodes = 3;
    config.groups = {{.preferred = 1, .resources = std::string(Cluster::kVip) + "/24/eth0 beside"}};
    config.ha_cf_text = "node node1 node2\nkeepalive 200ms\ndeadtime 1s\ninitdead 1s\nbcast eth1\n";
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/beside",
                           "#!/bin/sh\n[ $1 != status ] || echo stopped\n");
    cluster().start(1);
    cluster().start(2);
    cluster().wait_owner(1);
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 2s))
        << "two that start together leave both";
    ASSERT_EQ(node(3).run({"hostname", "node1"}).exit_code, 0);
    cluster().start(3);
    cluster().wait("the clone's suite ends", [&] { return cluster().master(3).has_ended(); });
    EXPECT_EQ(cluster().master(3).exit_code(), 6);
    cluster().wait_log(3, "another host already uses the name node1");
    cluster().wait_owner(1);
}

}  // namespace
}  // namespace hb::lab
