// The suite is stopped and started in maintenance: what runs, runs on; nobody else takes it.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kGroup = "10.77.0.100/24/eth0";

class Maintenance : public ClusterTest {
  protected:
    void maintenance(const char* what) { hactl(1, {"maintenance", what}); }
    void wait_group(unsigned asked, const std::string& state, const std::string& reason) {
        cluster().wait(fmt::format("node{} says: {}, {}", asked, state, reason), [&] {
            const nlohmann::json g = cluster().group(asked, kGroup);
            return !g.is_null() && g.value("state", "") == state &&
                   g.value("reason", "").find(reason) != std::string::npos;
        });
    }
};

TEST_F(Maintenance, the_suite_of_the_owner_restarts_without_a_gap) {
    run_cluster();
    maintenance("on");
    EXPECT_TRUE(cluster().group(2, kGroup).value("maintenance", false));
    Probe probe(lab().client(), kVip);
    begin();
    EXPECT_EQ(cluster().stop(1), 0);
    wait_group(2, "unknown",
               "node1 left the cluster while it was running the group in maintenance mode, and has "
               "not come back");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    cluster().start(1);
    cluster().wait_all_active();
    wait_group(2, "running", "group is in maintenance");
    maintenance("off");
    wait_group(1, "running", "");
    EXPECT_FALSE(cluster().group(1, kGroup).value("maintenance", true));
    nothing_moved();
    EXPECT_EQ(probe.report().lost(), 0U);
}

TEST_F(Maintenance, a_group_outlives_its_suite_but_not_its_host) {
    run_cluster();
    maintenance("on");
    EXPECT_EQ(cluster().stop(1), 0);
    wait_problem(2, "not-monitored");
    EXPECT_TRUE(stays([&] { return lacks_problem(2, "group-down"); }, 5s));
    node(1).power_off();
    wait_problem(2, "group-down");
    EXPECT_TRUE(lacks_problem(2, "not-monitored") && lacks_problem(2, "resource-failed"));
}

TEST_F(Maintenance, a_host_that_is_shutting_down_says_so) {
    run_cluster();
    maintenance("on");
    node(1).write_file("/run/ha-suite/host-stops", "");
    EXPECT_EQ(cluster().stop(1), 0);
    wait_problem(2, "group-down");
    EXPECT_FALSE(node(1).has_file("/run/ha-suite/host-stops"));
}

TEST_F(Maintenance, a_removed_address_is_put_back_afterwards_as_before) {
    run_cluster({.more = {"monitor off"}});
    maintenance("on");
    maintenance("off");
    node(1).network().ip("addr del 10.77.0.100/24 dev eth0\n");
    says(1, "Restored the address 10.77.0.100 on");
    cluster().wait_owner(1);
}

TEST_F(Maintenance, all_suites_restart_at_once_and_nothing_moves) {
    run_cluster();
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    maintenance("on");
    begin();
    EXPECT_EQ(cluster().stop(2), 0);
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_TRUE(node(2).holds(kVip));
    cluster().start_all();
    cluster().wait_all_active();
    wait_group(1, "running", "group is in maintenance");
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    nothing_moved();
}

TEST_F(Maintenance, nobody_takes_over_from_a_dead_node_before_it_ends_and_that_is_known) {
    run_cluster();
    maintenance("on");
    node(1).power_off();
    wait_group(2, "unknown",
               "node1 left the cluster while it was running the group in maintenance mode");
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    EXPECT_THAT(hactl(2, {"maintenance", "off"}),
                HasSubstr("will not start on any node until node1 comes back"));
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    cluster().boot(1);
    cluster().wait_settled();
}

TEST_F(Maintenance, a_crash_of_everything_is_cleaned_up_without_it) {
    run_cluster();
    maintenance("on");
    node(1).kill_all();
    ASSERT_TRUE(node(1).wait_exit(cluster().master(1), Cluster::kGenerous));
    EXPECT_EQ(
        node(1).run({"/media/libexec/hb-resource", "--release-all", "--log", "stderr"}).exit_code,
        0);
    EXPECT_TRUE(node(1).holds(kVip));
    cluster().start(1);
    cluster().wait_all_active();
    maintenance("off");
    cluster().wait_settled();
}

TEST_F(Maintenance, a_part_on_the_standby_is_not_completed_beside_an_absent_owner) {
    ClusterConfig config;
    config.groups = {{.preferred = 1, .resources = "10.77.0.100/24/eth0 thing"}};
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/thing",
                           "#!/bin/sh\ncase $1 in\nstart) : > /run/thing;;\n"
                           "stop) rm -f /run/thing;;\nstatus) if [ -e /run/thing ]; then "
                           "echo running; else echo stopped; fi;;\nesac\n");
    start_cluster();
    maintenance("on");
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_EQ(cluster().stop(2), 0);
    node(2).write_file("/run/thing", "");
    cluster().start(2);
    cluster().wait("node2 has found the part", [&] {
        const nlohmann::json g = cluster().group(2, kGroup);
        return !g.is_null() && g.value("state", "") == "running";
    });
    hactl(2, {"maintenance", "off"});
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }));
    cluster().start(1);
    cluster().wait("the part is stopped", [&] { return !node(2).has_file("/run/thing"); });
    cluster().wait_owner(1);
}

TEST_F(Maintenance, what_fails_is_shown_and_not_touched) {
    ClusterConfig config;
    config.groups = {{.preferred = 1, .resources = "10.77.0.100/24/eth0 thing"}};
    config.more = {"monitor 300ms"};
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/thing",
                           "#!/bin/sh\ncase $1 in\nstart) echo x >> /run/starts; : > /run/thing;;\n"
                           "stop) rm -f /run/thing;;\nstatus) if [ -e /run/thing ]; then "
                           "echo x >> /run/seen; echo running; else echo stopped; fi;;\nesac\n");
    start_cluster();
    // Asked again: so the first answer was heard, and its status is believed.
    cluster().wait("thing is monitored", [&] {
        return node(1).run({"sh", "-c", "[ $(wc -l < /run/seen) -ge 2 ]"}).exit_code == 0;
    });
    maintenance("on");
    node(1).remove_file("/run/thing");
    wait_group(2, "running", "thing has failed (not running)");
    EXPECT_EQ(node(1).run({"ip", "addr", "del", "10.77.0.100/24", "dev", "eth0"}).exit_code, 0);
    EXPECT_TRUE(stays([&] { return !node(1).holds(kVip) && !node(2).holds(kVip); }));
    EXPECT_EQ(node(1).read_file("/run/starts"), "x\n");
    maintenance("off");
    cluster().wait_settled();
    cluster().wait("thing is restarted", [&] { return node(1).has_file("/run/thing"); });
}

}  // namespace
}  // namespace hb::lab
