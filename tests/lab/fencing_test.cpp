// Nodes that switch each other off: Debian's fence agents against simulated BMCs, and humans.
#include <fmt/format.h>

#include "tests/ha-lab/lab/bmc.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr Duration kAgentPatience = 90s;  // agents are Python programs, and the machine may be busy

class Fencing : public ClusterTest {
  protected:
    void SetUp() override {
        if (const std::string why = Bmc::cannot_run(); !why.empty()) GTEST_SKIP() << why;
    }
    // A stonith_host line per node, with what `parameters` says of its BMC.
    void run_with(const std::vector<std::string>& lines, ClusterConfig config = {}) {
        config.more.insert(config.more.end(), lines.begin(), lines.end());
        run_cluster(std::move(config));
    }
    static std::string ipmi(unsigned node, const std::string& parameters) {
        return fmt::format("stonith_host * fence_ipmilan nodes=node{} {}", node, parameters);
    }
    // As a BMC at that place would be addressed, before there is a lab.
    static std::string at_bmc(unsigned node, const std::string& password = Bmc::kPassword) {
        return fmt::format("ip=10.77.0.200 ipport={} username=fence password={} lanplus=1 cipher=3",
                           6230 + node, password);
    }
    void wait_told_off(const Bmc& bmc) {
        cluster().wait(
            "a BMC is told to switch its node off", [&] { return bmc.was_told_off(); },
            kAgentPatience);
    }
    // By node2, from node1, which its BMC switches off when it is told to.
    void wait_taken_over(Bmc& bmc) {
        cluster().wait(
            "node1 is off, and node2 has the address",
            [&] {
                bmc.serve();
                return !node(1).is_on() && node(2).holds(kVip);
            },
            kAgentPatience);
    }
    // An agent that says "off" once it was told so, and then runs the command.
    void write_switch(const std::string& command) {
        cluster().write_script("/run/switch",
                               "#!/bin/sh\n! grep -qx action=off || { touch /tmp/off; " + command +
                                   "; }\n[ -e /tmp/off ] || exit 0\necho Status: OFF; exit 2\n");
    }
    nlohmann::json vip(unsigned asked) { return cluster().group(asked, "10.77.0.100/24/eth0"); }
    std::string reason(unsigned asked) {
        const nlohmann::json group = vip(asked);
        return group.is_null() ? std::string() : group.at("reason").get<std::string>();
    }
    void expect_no_password() { EXPECT_THAT(lab().log().text(), Not(HasSubstr(Bmc::kPassword))); }
};

TEST_F(Fencing, a_confirmed_power_off_lets_the_other_take_over) {
    run_with({ipmi(1, at_bmc(1)), ipmi(2, at_bmc(2))});
    Bmc one(lab(), 1);
    Bmc two(lab(), 2);
    node(1).block_heartbeats(Direction::kBoth);
    wait_told_off(one);
    EXPECT_TRUE(node(1).holds(kVip)) << "the healthy owner goes on until then";
    EXPECT_FALSE(node(2).holds(kVip));
    wait_taken_over(one);
    cluster().wait_log(
        2, "node node1 now reset. The node is powered off, as confirmed by fence_ipmilan");
    EXPECT_FALSE(two.was_told_off());
    EXPECT_THAT(hactl(2, {"fence", "history"}),
                HasSubstr("was fenced (confirmed by fence_ipmilan)"));
    expect_no_password();
}

TEST_F(Fencing, a_slow_bmc_is_waited_for) {
    run_with({ipmi(1, at_bmc(1))});
    Bmc one(lab(), 1);
    node(1).block_heartbeats(Direction::kBoth);
    wait_told_off(one);
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }, 5s));
    wait_taken_over(one);
}

TEST_F(Fencing, a_wrong_password_blocks_the_takeover_until_a_human_confirms) {
    run_with({ipmi(1, at_bmc(1, "wrong-password"))});
    Bmc one(lab(), 1);
    cluster().wait_log(2, "STONITH device fence_ipmilan (for node1) not operational!");
    hactl(2, {"fence", "test", "node1"}, 3);
    EXPECT_THAT(
        hactl(2, {"fence", "confirm", "node1"}, 3),
        HasSubstr("node1 is still sending heartbeats, which shows that it is not powered off"));

    node(1).power_off();
    cluster().wait(
        "node2 says why it waits",
        [&] {
            return reason(2).contains(
                "fencing node1 (attempt 1: fence device fence_ipmilan failed (");
        },
        kAgentPatience);
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    EXPECT_FALSE(one.was_told_off());
    hactl(2, {"fence", "confirm", "node1"});
    cluster().wait_owner(2);
    EXPECT_THAT(lab().log().text(), Not(HasSubstr("wrong-password")));
}

TEST_F(Fencing, an_unreachable_bmc_gives_way_when_the_node_returns) {
    run_with({ipmi(1, "ip=10.77.0.99 username=fence password=x lanplus=1 login_timeout=1")});
    node(1).block_heartbeats(Direction::kBoth);
    cluster().wait_log(2, "Resetting node node1 with [fence_ipmilan]");
    node(1).open_firewall();
    cluster().wait_log(2, "node1 no longer needs to be fenced");
    cluster().wait_settled();
    EXPECT_TRUE(node(1).holds(kVip));
}

// Both run something that the other one wants: both have a reason to shoot.
TEST_F(Fencing, a_race_of_two_has_one_survivor) {
    ClusterConfig config;
    config.groups = {{1, "10.77.0.100/24/eth0"}, {2, "10.77.0.101/24/eth0"}};
    config.more = {"fence_delay 30s"};
    run_with({ipmi(1, at_bmc(1)), ipmi(2, at_bmc(2))}, config);
    Bmc one(lab(), 1);
    Bmc two(lab(), 2);
    node(1).block_heartbeats(Direction::kBoth);
    cluster().wait(
        "one of them is switched off",
        [&] {
            one.serve();
            two.serve();
            return !node(1).is_on() || !node(2).is_on();
        },
        kAgentPatience);
    EXPECT_TRUE(node(1).is_on()) << "the one that the node lines name first survives";
    cluster().wait(
        "it has both addresses",
        [&] { return node(1).holds(kVip) && node(1).holds("10.77.0.101"); }, kAgentPatience);
    EXPECT_FALSE(one.was_told_off());
}

// G16. The BMC of node2 takes its time, and node1 still answers on the service network.
TEST_F(Fencing, a_slow_bmc_leaves_one_survivor_while_the_first_node_answers) {
    ClusterConfig config;
    config.groups = {{1, "10.77.0.100/24/eth0"}, {2, "10.77.0.101/24/eth0"}};
    config.more = {"fence_delay 1s"};
    run_with({ipmi(1, at_bmc(1)), ipmi(2, at_bmc(2))}, config);
    Bmc one(lab(), 1);
    Bmc two(lab(), 2);
    node(1).block_heartbeats(Direction::kBoth);
    wait_told_off(two);
    EXPECT_TRUE(stays([&] { return !one.was_told_off(); }, 3s));
    unsaid({"Resetting node node1"});
    cluster().wait(
        "node1 has both addresses",
        [&] {
            two.serve();
            return node(1).holds(kVip) && node(1).holds("10.77.0.101");
        },
        kAgentPatience);
    EXPECT_FALSE(one.was_told_off());
    wait_problem(1, "fence-slow");
}

// The agent says "on" until it is used, as for a host that hangs. It prints much, but no status.
TEST_F(Fencing, a_silent_first_node_is_fenced_after_the_delay_by_exit_codes_alone) {
    ClusterConfig config;
    config.groups = {{1, "10.77.0.100/24/eth0"}, {2, "10.77.0.101/24/eth0"}};
    config.more = {"fence_delay 1s", "fence_timeout 1000s",
                   "stonith_host * /run/switch nodes=node1:1,node2:2"};
    prepare_cluster(config);
    cluster().write_script("/run/switch",
                           "#!/bin/sh\nseq 5000\n! grep -qx action=off || exec touch /tmp/off\n"
                           "[ ! -e /tmp/off ] || exit 2\n");
    start_cluster();
    node(1).power_off();
    cluster().wait("node2 takes over", [&] { return node(2).holds(kVip); }, kAgentPatience);
    EXPECT_TRUE(node(2).has_file("/tmp/off"));
}

// The shell ends every call with 2, which of a status would mean "off".
TEST_F(Fencing, an_agent_that_cannot_run_confirms_nothing) {
    prepare_cluster({.more = {"fence_check off", "stonith_host node2 /run/switch nodes=node1"}});
    cluster().write_script("/run/switch", "#!/bin/sh\nif then\n");
    start_cluster();
    node(1).power_off();
    cluster().wait_log(2, "STONITH of node1 failed.");
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
}

// The BMC of node1 has no power either, and the power switch behind it says "on".
TEST_F(Fencing, the_second_node_fences_a_host_that_has_died_with_its_bmc) {
    ClusterConfig config;
    config.groups = {{1, "10.77.0.100/24/eth0"}, {2, "10.77.0.101/24/eth0"}};
    config.more = {"fence_timeout 3s", "stonith_host node1 /bin/false nodes=node2",
                   "stonith_host node2 /run/switch nodes=node1 level=2"};
    config.more.push_back(ipmi(1, at_bmc(1)));
    prepare_cluster(config);
    write_switch("true");
    std::optional<Bmc> one(std::in_place, lab(), 1);
    start_cluster();
    one.reset();
    node(1).power_off();
    cluster().wait("node2 takes over", [&] { return node(2).holds(kVip); }, kAgentPatience);
    EXPECT_TRUE(node(2).has_file("/tmp/off"));
}

TEST_F(Fencing, a_device_that_exceeds_its_time_limit_is_a_problem) {
    prepare_cluster({.more = {"fence_timeout 3s", "fence_check off",
                              "stonith_host node2 /run/switch nodes=node1"}});
    write_switch("exec sleep 60");
    start_cluster();
    node(1).power_off();
    cluster().wait_owner(2);
    wait_problem(2, "fence-slow");
    node(2).run({"rm", "/tmp/off"});
    hactl(2, {"fence", "test", "node1"});
    cluster().wait("the repair is believed", [&] { return lacks_problem(2, "fence-slow"); });
}

TEST_F(Fencing, levels_go_on_to_the_next_device) {
    run_with({ipmi(1, "level=1 ip=10.77.0.99 username=fence password=x lanplus=1 login_timeout=1"),
              ipmi(1, "level=2 " + at_bmc(1))});
    Bmc one(lab(), 1);
    node(1).block_heartbeats(Direction::kBoth);
    wait_taken_over(one);
}

TEST_F(Fencing, meatware_asks_a_human) {
    run_with({"stonith_host * meatware node1 node2"});
    node(1).power_off();
    cluster().wait_log(2, "OPERATOR INTERVENTION REQUIRED to reset node1.");
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    cluster().wait("status says what it waits for", [&] {
        return reason(2).contains(
            "waiting for an admin to switch the node off and run 'hactl lost node1'");
    });
    hactl(2, {"fence", "confirm", "node1"});
    cluster().wait_owner(2);
    cluster().boot(1);
    cluster().wait_settled();
}

// hb-fence dies in the middle: the new one is asked again.
TEST_F(Fencing, a_dead_hb_fence_is_asked_again) {
    run_with({ipmi(1, at_bmc(1))});
    Bmc one(lab(), 1);
    node(1).block_heartbeats(Direction::kBoth);
    cluster().wait_log(2, "Resetting node node1 with [fence_ipmilan]");
    node(2).kill("hb-fence");
    wait_taken_over(one);
}

// The standard-input interface with the agent that switches nothing off.
TEST_F(Fencing, an_admin_fences_a_node_with_fence_dummy) {
    run_with({"stonith_host node2 fence_dummy nodes=node1 status_file=/tmp/power"});
    node(2).run({"/bin/sh", "-c", "echo -n on >/tmp/power; chmod 666 /tmp/power"});
    EXPECT_EQ(hactl(2, {"fence", "test", "node1"}), "fence_dummy: on\n");
    EXPECT_THAT(hactl(2, {"fence", "node1"}, 3), HasSubstr("node1 is still running"));
    hactl(2, {"fence", "node1", "--force", "--no-wait"});
    // It says off and the node goes on: what it said is not believed, and said aloud.
    cluster().wait_log(
        2, "node node1 now reset. The node is powered off, as confirmed by fence_dummy");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
}

// G14. The device says "on" and "off" as it is told, but it is that of another machine. Nothing but
// the device could vouch for the group without an address.
class WrongDevice : public Fencing, public ::testing::WithParamInterface<const char*> {};

TEST_P(WrongDevice, proves_nothing_until_it_passes_again) {
    ClusterConfig config;
    config.deadtime = "3s";  // the owner has half of it to show that it lives
    config.initdead = "6s";
    config.groups = {{1, GetParam()}, {1, "thing"}};
    config.more = {"stonith_host node2 fence_dummy nodes=node1 status_file=/tmp/power"};
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/thing", kClockedScript);
    const auto switch_on = [&] {
        node(2).run({"/bin/sh", "-c", "echo -n on >/tmp/power; chmod 666 /tmp/power"});
    };
    switch_on();
    start_cluster();
    hactl(2, {"fence", "test", "node1"});
    node(1).block_heartbeats(Direction::kBoth);
    cluster().wait(
        "the lie is found", [&] { return has_problem(2, "fence-false"); }, kAgentPatience);
    EXPECT_TRUE(stays([&] { return !node(2).has_file("/run/clocked.started"); }));

    node(1).open_firewall();
    cluster().wait_settled();
    cluster().stop(2);
    cluster().start(2);
    cluster().wait_settled();
    wait_problem(2, "fence-false");  // with the first report of hb-resource
    hactl(2, {"fence", "test", "node1"}, 3);
    switch_on();
    hactl(2, {"fence", "test", "node1"});
    cluster().wait("the device is believed", [&] { return lacks_problem(2, "fence-false"); });
    EXPECT_FALSE(node(1).has_file("/run/clocked.stopped"));
}

INSTANTIATE_TEST_SUITE_P(Each, WrongDevice,
                         ::testing::Values("10.77.0.100/24/eth0", "IPv6addr::fd77::100/64/eth0"));

// A power switch that wants numbers, and whose outlets an admin renames.
TEST_F(Fencing, an_outlet_is_looked_up_before_each_call) {
    run_with({"stonith_host node2 apcmaster 10.77.0.201 apc secret"});
    node(2).write_file(
        "/run/fence_apc",
        "#!/bin/sh\nwhile IFS='=' read -r name value; do eval \"$name='$value'\"; done\n"
        "[ $action != list ] || exec cat /run/outlets\n"
        "echo \"$plug\" >/tmp/plug; echo Status: ON\n",
        0755);
    ASSERT_EQ(node(2).run({"mount", "--bind", "/run/fence_apc", "/usr/sbin/fence_apc"}).exit_code,
              0);
    for (const std::string outlet : {"2", "7"}) {
        node(2).write_file("/run/outlets", "1,router\n" + outlet + ",Node1\n");
        EXPECT_EQ(hactl(2, {"fence", "test", "node1"}), "apcmaster: on\n");
        EXPECT_EQ(node(2).run({"cat", "/tmp/plug"}).out, outlet + "\n");
    }
    node(2).write_file("/run/outlets", "1,router\n");
    EXPECT_THAT(hactl(2, {"fence", "test", "node1"}, 3),
                HasSubstr("the device has no outlet named node1"));
}

}  // namespace
}  // namespace hb::lab
