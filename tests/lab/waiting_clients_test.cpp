// K1 to K3: clients that wait for an answer learn of a failover.
#include "tests/ha-lab/lab/waiting_clients.hpp"

#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Waking : public ClusterTest {
  protected:
    static constexpr std::size_t kClients = 40;

    void run_with_servers(std::vector<std::string> more = {}, bool in_container = false) {
        ClusterConfig config{.auto_failback = "off", .more = std::move(more)};
        config.groups = {{.resources = "10.77.0.100/24/eth0 IPv6addr::fd77::100/64/eth0"}};
        run_cluster(config);
        for (const unsigned n : {1U, 2U})
            start_silent_server(node(n), in_container);
    }
    void connect(const NetNamespace& from, const char* address, std::uint16_t port = kSilentPort) {
        clients_.push_back(std::make_unique<WaitingClients>(from, address, kClients, port));
    }
    [[nodiscard]] std::size_t woken() const {
        std::size_t count = 0;
        for (const auto& clients : clients_)
            count += clients->greeted_since(since_).size();
        return count;
    }
    void let_them_wait() {
        since_ = LabClock::now();
        EXPECT_TRUE(stays([&] { return woken() == 0; }));
    }
    void expect_all_woken() {
        cluster().wait("all clients have connected again",
                       [&] { return woken() == kClients * clients_.size(); });
    }
    void boot_with_server(unsigned n) {
        node(n).boot();
        start_silent_server(node(n));
        cluster().start(n);
    }

    std::vector<std::unique_ptr<WaitingClients>> clients_;
    LabTime since_;
};

TEST_F(Waking, reaches_both_families_through_firewalls_and_twice_in_a_row) {
    run_with_servers();
    for (const NetNamespace* host : {&lab().client(), &lab().router(), &node(2).network()})
        drop_invalid_packets(*host);
    connect(lab().client(), kVip);
    connect(lab().client(), kVipV6);
    connect(lab().far(), kVip);
    let_them_wait();
    node(1).power_off();
    expect_all_woken();

    boot_with_server(1);
    cluster().wait_all_active();
    connect(node(1).network(), kVip);  // a client on the next owner
    let_them_wait();
    node(2).power_off();
    expect_all_woken();
    let_them_wait();  // the repeated packets do no harm
}

TEST_F(Waking, works_when_the_rebooted_owner_gets_the_group_again) {
    run_with_servers();
    hactl(2, {"standby", "--stay"});
    connect(lab().client(), kVip);
    let_them_wait();
    node(1).power_off();
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    boot_with_server(1);
    expect_all_woken();
}

TEST_F(Waking, covers_a_container_in_a_planned_move_and_spares_what_is_only_forwarded) {
    run_with_servers({}, /*in_container=*/true);
    for (const unsigned n : {1U, 2U})
        node(n).network().run({"nft", "-f", "-"}, fmt::format(R"(table ip balancer {{
            chain in {{ type nat hook prerouting priority dstnat;
                iif eth0 ip daddr {} tcp dport 7001 dnat to {}:{}; }}
            chain out {{ type nat hook postrouting priority srcnat; oif eth1 masquerade; }}
            chain own {{ type filter hook output priority 0; tcp sport 7001 counter; }}
        }})",
                                                              kVip, "10.77.1.77", kSilentPort));
    // The real server behind the balancer is another host: the container of node2 stands in for it.
    node(2).network().ip("address add 10.77.1.77/24 dev eth1");
    const WaitingClients forwarded(lab().client(), kVip, kClients, 7001);
    connect(lab().client(), kVip);
    let_them_wait();
    hactl(1, {"standby"});
    expect_all_woken();
    EXPECT_THAT(node(2).network().run({"nft", "list", "chain", "balancer", "own"}).out,
                HasSubstr("packets 0 "));
}

TEST_F(Waking, outlasts_the_death_of_daemons_and_a_new_key) {
    run_with_servers();
    connect(lab().client(), kVip);
    let_them_wait();
    hactl(1, {"key", "rotate"});
    cluster().respawn(1, "hb-resource");
    cluster().respawn(2, "hb-connections");
    connect(lab().client(), kVipV6);
    let_them_wait();
    let_them_wait();
    node(1).power_off();
    expect_all_woken();
}

TEST_F(Waking, that_a_firewall_prevents_is_in_the_status_until_it_works) {
    run_with_servers();
    node(2).network().run({"nft", "-f", "-"}, fmt::format(R"(table ip wall {{
        chain out {{ type filter hook output priority 0; tcp sport {} drop; }}
    }})",
                                                          kSilentPort));
    connect(lab().client(), kVip);
    let_them_wait();
    node(1).power_off();
    wait_problem(2, "clients-not-woken");
    node(2).network().run({"nft", "delete", "table", "wall"});
    expect_all_woken();
    cluster().wait("the problem is gone", [&] { return lacks_problem(2, "clients-not-woken"); });
}

TEST_F(Waking, that_keeps_failing_is_in_the_status_and_can_be_turned_off) {
    run_with_servers();
    cluster().wait("the status names the failures", [&] {
        node(2).kill("hb-connections");
        return has_problem(1, "clients-not-woken");
    });
    nothing_moved();
    node(1).write_file("/etc/ha.d/ha.cf",
                       node(1).read_file("/etc/ha.d/ha.cf") + "wake_clients off\n");
    hactl(1, {"apply"});
    cluster().wait("the problem and the processes are gone", [&] {
        return lacks_problem(1, "clients-not-woken") && !node(1).pid_of("hb-connections");
    });
    connect(lab().client(), kVip);
    let_them_wait();
    node(1).power_off();
    cluster().wait_owner(2);
    let_them_wait();
}

}  // namespace
}  // namespace hb::lab
