// Routed addresses with the real BIRD and FRR, set up by the recipes of docs/guide/routed.md. After
// each fault the client behind the router has to reach the one node that owns the group.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tests/ha-lab/lab/bgp_network.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/recipe.hpp"

namespace hb::lab {
namespace {

std::string routed_block(const std::string& title, const std::string& first) {
    return fmt::format("{}\n", fmt::join(recipe(title, first, "routed.md"), "\n"));
}

class Routed : public ClusterTest, public testing::WithParamInterface<std::string> {
  protected:
    void SetUp() override {
        ClusterConfig config = BgpNetwork::cluster_config();
        config.ha_cf_text = routed_block("Two nodes in different subnets", "node ") +
                            "initdead 5s\n";  // one story boots a node alone
        config.haresources_text = routed_block("Two nodes in different subnets", "node1 web");
        prepare_cluster(config);
        bgp_ = std::make_unique<BgpNetwork>(lab(), BgpOptions{GetParam()});
        for (const unsigned n : {1U, 2U}) {
            bgp_->configure(n, "\n");
            shell(n, fmt::format("PATH=/media/bin:$PATH N={}; systemctl() {{ :; }}\n{}", n,
                                 routed_block(is_frr() ? "With FRR" : "With BIRD", "hactl bgp")));
            bgp_->start_daemon(n);
        }
        cluster().wait("the sessions are up", [&] { return bgp_->has_all_sessions(); });
        start_cluster();
        witness_ = std::make_unique<WitnessHost>(lab());
        witness_->serve(cluster());
        wait_well();
        expect_served_by(1);
    }
    void TearDown() override {
        witness_.reset();
        bgp_.reset();
        ClusterTest::TearDown();
    }

    [[nodiscard]] static bool is_frr() { return GetParam() == "frr"; }
    std::string shell(unsigned n, const std::string& script) {
        const CommandResult result = node(n).run({"sh", "-ec", script});
        EXPECT_EQ(result.exit_code, 0) << script << result.out << result.err;
        return result.out;
    }
    void wait_well() {
        WitnessHost::wait_counts(cluster());
        for (const unsigned n : {1U, 2U})
            hactl(n, {"status", "--check", "--wait", "--timeout", "25"});
    }
    // The waits are far shorter than the hold time, after which any route would win.
    void expect_served_by(unsigned n) {
        for (const char* address : {kRoutedVip, kRoutedVipV6}) {
            cluster().wait(fmt::format("the router sends {} to node{}", address, n),
                           [&] { return node(n).holds(address) && bgp_->next_hop(address) == n; });
            EXPECT_NO_THROW(Probe(lab().far(), address, 10ms)) << address;
        }
    }
    std::uint64_t metric_on(unsigned n) {
        return nlohmann::json::parse(shell(n, "ip -j route show table 94")).at(0).at("metric");
    }
    void boot(unsigned n) {
        node(n).boot();
        bgp_->reconnect(n);
        bgp_->start_daemon(n);
        cluster().start(n);
    }

    std::unique_ptr<BgpNetwork> bgp_;
    std::unique_ptr<WitnessHost> witness_;
};

TEST_P(Routed, waiting_clients_are_woken_after_a_power_failure) {
    for (const unsigned n : {1U, 2U})
        start_silent_server(node(n));
    const WaitingClients v4(lab().far(), kRoutedVip, 10);
    const WaitingClients v6(lab().far(), kRoutedVipV6, 10);
    const LabTime since = LabClock::now();
    const auto woken = [&] {
        return v4.greeted_since(since).size() + v6.greeted_since(since).size();
    };
    EXPECT_TRUE(stays([&] { return woken() == 0; }));
    node(1).power_off();
    cluster().wait("all clients have connected again", [&] { return woken() == 20; });
}

TEST_P(Routed, each_owner_has_a_better_route_also_after_a_blackout) {
    std::uint64_t last = metric_on(1);
    const auto expect_better_on = [&](unsigned n) {
        expect_served_by(n);
        EXPECT_LT(metric_on(n), last);
        last = metric_on(n);
    };
    EXPECT_THAT(hactl(2, {"net", "--seconds", "1"}),
                HasSubstr(fmt::format("announces 2001:db8::10/128 with MED {}", last)));
    // The status shows a former owner that still announces. FRR 10 needs a second stay for that.
    for (const unsigned n : {2U, 1U, 2U, 1U}) {
        hactl(1, {"move", "web", node(n).name()});
        expect_better_on(n);
        wait_well();
    }
    for (const unsigned n : {2U, 1U}) {
        shell(3 - n, "ip address add 192.0.2.10/32 dev lo");  // beside ours, which has a peer
        hactl(1, {"move", "web", node(n).name()});
        expect_better_on(n);
        EXPECT_EQ(
            shell(3 - n, "ip route show table all proto 94; ip -o address show lo scope global"),
            "");
    }
    node(1).power_off();
    expect_better_on(2);
    boot(1);
    wait_well();
    node(1).power_off();
    node(2).power_off();
    boot(1);
    expect_better_on(1);
}

TEST_P(Routed, clients_leave_an_owner_that_is_cut_off_or_frozen) {
    node(1).block_heartbeats(Direction::kBoth, 9694);  // the witness
    node(1).block_heartbeats(Direction::kBoth);
    expect_served_by(2);
    node(1).open_firewall();
    wait_well();
    expect_one_owner();
    two_owners_are_allowed();  // the kernel of a frozen host keeps its address
    node(2).freeze();
    expect_served_by(1);
    node(2).thaw();
    cluster().wait_owner(1, kRoutedVip);
    expect_served_by(1);
}

TEST_P(Routed, the_group_leaves_a_node_that_cannot_announce_it) {
    bgp_->allow_sessions(1, false);
    expect_served_by(2);
    wait_problem(2, "no-bgp-session");
    EXPECT_THAT(hactl(2, {"move", "web", "node1"}, 3), HasSubstr("no BGP session"));
    bgp_->allow_sessions(1, true);
    wait_well();
    node(2).kill(is_frr() ? "bgpd" : "bird");
    expect_served_by(1);
    EXPECT_EQ(shell(2, "ip route show type blackhole"), "");
    if (!is_frr()) return;
    bgp_->kill_daemon(2);
    cluster().wait("zebra is gone", [&] { return !node(2).pid_of("zebra"); });
    bgp_->start_daemon(2);
    wait_well();
    shell(1, "pkill -STOP -x zebra");
    expect_served_by(2);
}

TEST_P(Routed, crashes_and_other_programs_move_nothing) {
    const std::uint64_t metric = metric_on(1);
    EXPECT_THAT(shell(1, "grep -h '^CapEff\\|^Seccomp:' /proc/$(pgrep -x hb-bgp)/status"),
                HasSubstr("0000000000000000"));
    for (const char* daemon : {"hb-bgp", "hb-resource"}) {
        cluster().respawn(1, daemon);
        wait_well();
    }
    shell(1, "ip route del 192.0.2.10 table 94; ip route del 2001:db8::10 proto 94");
    says(1, "The route for 192.0.2.10 was missing");
    says(1, "The route for 2001:db8::10 was missing");
    // node2 has the new setting already, so only its peer needs the restart.
    shell(2, "echo 'rtprio 5' >>/etc/ha.d/ha.cf");
    ASSERT_EQ(cluster().stop(2), 0);
    cluster().start(2);
    wait_well();
    hactl(2, {"apply", "--restart"});
    wait_well();
    expect_served_by(1);
    EXPECT_EQ(metric_on(1), metric);
    nothing_moved(kRoutedVip);

    shell(1, "ip address flush dev lo scope global");
    expect_served_by(1);
    node(1).kill_all();
    shell(1, "/media/libexec/hb-resource --release-all --log stderr");
    two_owners_are_allowed();  // on a slow machine the clean-up comes after the takeover
    EXPECT_EQ(shell(1, "ip route show table all proto 94; ip -o address show lo scope global"), "");
}

TEST_P(Routed, a_wrong_export_is_a_problem) {
    const std::string change =
        "line=$(grep -om1 'redistribute.*route-map' /etc/frr/frr.conf); "
        "vtysh -c configure -c 'router bgp' -c ";
    shell(1, is_frr() ? change + "\"$line ha-suite4 metric 0\""
                      : "sed -i /bgp_med/d /etc/bird/bird.conf; birdc configure");
    wait_problem(2, "route-metric");
    shell(1, is_frr() ? change + "\"no $line ha-suite4\"" : "birdc disable ha_suite_kernel4");
    wait_problem(2, "route-not-announced");
    if (!is_frr() || !node(1).read_file("/etc/frr/frr.conf").contains("table-direct")) return;
    // This is a host that was set up with FRR 8, and has FRR 10 now.
    shell(1, change + "'redistribute kernel route-map ha-suite4'");
    expect_served_by(2);
    wait_problem(2, "no-bgp-session");
    hactl(2, {"move", "web", "node1"}, 3);
}

TEST_P(Routed, a_rehearsal_finds_a_wrong_export_on_the_standby) {
    shell(2, is_frr() ? "vtysh -c configure -c 'no ip prefix-list ha-suite'"
                      : "birdc disable ha_suite_kernel4");
    const CommandResult result =
        node(1).run({"/media/bin/hactl", "rehearse", "--yes", "--timeout", "600"}, 120s);
    EXPECT_EQ(result.exit_code, 7);
    EXPECT_THAT(result.out + result.err, HasSubstr("is not announcing the address 192.0.2.10"));
    expect_served_by(1);
}

INSTANTIATE_TEST_SUITE_P(With, Routed, testing::Values("bird", "frr"),
                         [](const auto& one) { return one.param; });

class RoutedFiles : public ClusterTest {};

TEST_F(RoutedFiles, the_address_of_the_gateway_is_refused) {
    run_cluster({});
    const std::string path = "/etc/ha.d/haresources";
    const std::string before = node(1).read_file(path) + "node1 RoutedAddress::";
    node(1).write_file(path, before + Lab::kRouterAddress + "\n");
    const CommandResult refused = cluster().hactl(1, {"apply"});
    EXPECT_NE(refused.exit_code, 0);
    EXPECT_THAT(refused.out + refused.err, HasSubstr("is already in use on"));
    node(1).write_file(path, before + kRoutedVip + "\n");
    hactl(1, {"apply"});
}

TEST_F(RoutedFiles, a_pair_without_witness_or_daemon_is_told_so) {
    run_cluster({.groups = {{1, "web = RoutedAddress::192.0.2.10"}}});
    EXPECT_THAT(hactl(1, {"check"}),
                HasSubstr("warning: if the nodes lose contact with each other, both may run web. A "
                          "node cannot detect that the group's routed address"));
    cluster().wait_log(1, "cannot connect to the routing daemon");
    cluster().wait("the status names both problems", [&] {
        const std::string status = hactl(1, {"status", "--json"});
        return status.contains("may-run-twice") && status.contains("no-bgp-session");
    });
    EXPECT_THAT(hactl(1, {"bgp", "frr"}), HasSubstr("set origin igp"));
    node(1).write_file("/run/bird.conf", "router id 1.1.1.1;\n" + hactl(1, {"bgp", "bird"}));
    EXPECT_EQ(node(1).run({"bird", "-p", "-c", "/run/bird.conf"}).exit_code, 0);
    EXPECT_THAT(
        hactl(1, {"bgp", "frr", "--as", "1", "--neighbor-as", "2", "--neighbor", "fd00::1"}, 2),
        HasSubstr("to announce 192.0.2.10, add a --neighbor option with the IPv4 address"));
    node(1).write_file("/etc/ha.d/ha.cf",
                       node(1).read_file("/etc/ha.d/ha.cf") + "ucast eth0 192.0.2.10\n");
    EXPECT_THAT(hactl(1, {"check"}, 6),
                HasSubstr("192.0.2.10 is already the address of the host named at ha.cf:"));
}

}  // namespace
}  // namespace hb::lab
