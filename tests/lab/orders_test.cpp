// An admin stops, starts and restarts a group, commands the other node, and goes on without it.
#include "common/base/text.hpp"
#include "common/change/cluster_change.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/service_forms.hpp"

namespace hb::lab {
namespace {

class AdminOrders : public ClusterTest {
  protected:
    static ClusterConfig with_web(unsigned nodes = 2) {
        ClusterConfig config;
        config.nodes = nodes;
        config.keepalive = "150ms";
        config.haresources_text = "node1 web = 10.77.0.100/24/eth0\n";
        return config;
    }
    nlohmann::json web(unsigned asked) {
        return cluster().status(asked).value().at("groups").at(0);
    }
    void cut_power_of_both() {
        for (const unsigned n : {1U, 2U})
            node(n).power_off();
        for (const unsigned n : {1U, 2U})
            cluster().boot(n);
        cluster().wait_all_active();
    }
    void wait_dead(unsigned asked, unsigned about) {
        cluster().wait("the node is dead",
                       [&] { return cluster().node_status(asked, about) == "dead"; });
    }
    bool runs_nowhere() { return !node(1).holds(kVip) && !node(2).holds(kVip); }
};

TEST_F(AdminOrders, a_stopped_group_stays_stopped_through_a_power_failure_and_a_new_address) {
    run_cluster(with_web());
    hactl(2, {"stop", "web"});
    EXPECT_TRUE(runs_nowhere());
    hactl(1, {"move", "web", "node2"}, 3);
    hactl(1, {"restart", "web"}, 3);
    begin();
    cut_power_of_both();
    hactl(1, {"status", "--check", "--wait"});
    EXPECT_EQ(web(1).at("stopped"), true);
    node(1).write_file("/etc/ha.d/haresources", "node1 web = 10.77.0.101/24/eth0\n");
    hactl(1, {"apply"});
    EXPECT_EQ(web(2).at("stopped"), true);
    nothing_moved();
    nothing_moved("10.77.0.101");

    // node1 misses the start, and must not bring the stop back.
    node(1).power_off();
    wait_dead(2, 1);
    hactl(2, {"start", "web"});
    EXPECT_TRUE(node(2).holds("10.77.0.101"));
    hactl(2, {"stop", "web"}, 3);
    cluster().boot(1);
    cluster().wait_owner(1, "10.77.0.101");
}

TEST_F(AdminOrders, a_restart_from_the_other_node_keeps_the_owner) {
    run_cluster(with_web());
    hactl(1, {"move", "web", "node2"});
    begin();
    hactl(1, {"restart", "web"});
    hactl(2, {"restart", "web"});
    EXPECT_TRUE(node(2).holds(kVip));
    cluster().wait("the address has gone and come twice",
                   [&] { return lab().addresses().events_of(kVip, addresses_).size() == 4; });
}

TEST_F(AdminOrders, name_the_command_for_a_service_only_if_it_runs_on_all_hosts) {
    ClusterConfig config = with_web();
    config.haresources_text =
        "node1 web = 10.77.0.100/24/eth0\nnode1 app = 10.77.0.101/24/eth0 app\n";
    config.more.emplace_back(kCheckOfWebUnit);
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/resource.d/app", R"(#!/bin/sh
case $1 in
  start) touch /run/app ;;
  stop) rm -f /run/app ;;
  status) [ -e /run/app ] && echo running || echo stopped ;;
esac
)");
    for (const unsigned n : {1U, 2U})
        node(n).spawn({"/usr/bin/python3", "-Sc",
                       "import socket\n"
                       "server = socket.create_server(('', 80))\n"
                       "while True: server.accept()[0].close()"},
                      "web");
    start_cluster();
    hactl(1, {"status", "--check", "--wait"});
    for (const std::string verb : {"restart", "stop", "start", "cleanup"}) {
        const std::string command =
            "systemctl " + (verb == "cleanup" ? "restart" : verb) + " web.service";
        EXPECT_THAT(hactl(2, {verb, "web", "--dry-run", "--json"}), HasSubstr(command));
        EXPECT_THAT(hactl(2, {verb, "web"}), HasSubstr(command));
        EXPECT_THAT(hactl(2, {verb, "app"}), Not(HasSubstr("systemctl")));
    }
}

TEST_F(AdminOrders, standby_and_maintenance_outlast_a_power_failure) {
    run_cluster(with_web());
    hactl(1, {"maintenance", "on"});
    hactl(1, {"maintenance", "off"});
    hactl(2, {"standby", "--persist", "--node", "node1"});
    EXPECT_TRUE(node(2).holds(kVip));
    hactl(2, {"maintenance", "on"});
    hactl(1, {"standby", "--persist"});  // this waits for the disk
    cut_power_of_both();
    cluster().wait("node2 knows of the maintenance",
                   [&] { return web(2).at("maintenance") == true; });
    EXPECT_TRUE(runs_nowhere());
    hactl(1, {"maintenance", "off"});
    cluster().wait_owner(2);
    hactl(2, {"move", "web", "node1"}, 3);
    hactl(2, {"active", "--node", "node1"});
    cluster().wait_owner(1);
}

TEST_F(AdminOrders, a_dry_run_is_answered_and_changes_nothing) {
    run_cluster(with_web());
    for (Argv words : std::vector<Argv>{{"move", "web", "node2"},
                                        {"takeover"},
                                        {"standby", "--node", "node1"},
                                        {"standby", "--persist"},
                                        {"stop", "web"},
                                        {"restart", "web"},
                                        {"maintenance", "on"}}) {
        words.insert(words.end(), {"--dry-run", "--json"});
        EXPECT_EQ(nlohmann::json::parse(hactl(2, words)).at("changed"), true) << join(words);
    }
    hactl(2, {"fence", "confirm", "node1", "--dry-run"}, 3);
    hactl(2, {"cleanup", "--node", "node1"});
    hactl(2, {"status", "--check", "--wait"});
    EXPECT_EQ(web(2).at("maintenance"), false);
    nothing_moved();
}

TEST_F(AdminOrders, lost_is_refused_until_the_host_is_off_and_then_needs_no_vote) {
    ClusterConfig config = with_web();
    config.media = {"ucast eth1 10.77.1.1", "ucast eth1 10.77.1.2"};
    run_cluster(config);
    WitnessHost witness(lab());
    witness.serve(cluster());
    WitnessHost::wait_counts(cluster());
    hactl(2, {"lost", "node1", "--yes"}, 3);
    node(1).block_heartbeats(Direction::kBoth);
    wait_dead(2, 1);
    hactl(2, {"lost", "node1", "--yes", "--force"}, 3);  // the witness hears it
    witness.kill();
    cluster().stop(1);
    cluster().wait("the witness is gone",
                   [&] { return cluster().status(2).value().at("witness").at("heard") == false; });
    EXPECT_THAT(hactl(2, {"lost", "node1", "--yes"}, 3), HasSubstr("--force"));
    node(1).power_off();
    hactl(2, {"lost", "node1", "--dry-run"});
    hactl(2, {"lost", "node1"}, 3);  // nobody has agreed
    EXPECT_FALSE(node(2).holds(kVip));
    hactl(2, {"lost", "node1", "--yes"});
    EXPECT_TRUE(node(2).holds(kVip));
    begin();
    cluster().respawn(2, "hb-membership");
    hactl(2, {"lost", "node1", "--dry-run"});
    nothing_moved();
    node(2).signal(cluster().master(2), SIGKILL);
    cluster().wait("the suite has ended", [&] { return !cluster().has_processes(2); });
    cluster().start(2);
    cluster().wait_owner(2);
}

TEST_F(AdminOrders, a_single_node_with_ucast_links_can_get_a_peer_again) {
    ClusterConfig config = with_web(1);
    config.media = {"ucast eth1 10.77.1.1"};
    run_cluster(config);
    hactl(1, {"node", "add", "node2", "--dry-run"});
}

TEST_F(AdminOrders, lost_needs_all_missing_nodes_and_ends_maintenance_and_standby) {
    ClusterConfig config = with_web(3);
    config.more = {"stonith_host * /bin/false nodes=node1"};
    run_cluster(config);
    hactl(3, {"standby", "--persist"});
    hactl(3, {"maintenance", "on"});
    for (const unsigned n : {1U, 2U}) {
        node(n).power_off();
        wait_dead(3, n);
    }
    hactl(3, {"lost", "node1", "--yes"}, 3);
    hactl(3, {"lost", "node1", "node2", "--yes"});
    EXPECT_TRUE(node(3).holds(kVip));
}

TEST_F(AdminOrders, lost_rolls_back_a_change_that_waits_for_the_host) {
    prepare_cluster(with_web());
    node(1).power_off();
    config::ClusterChange change{.notice = {.id = 1, .author = "node1"},
                                 .phase = ChangePhase::kArrived};
    for (const std::string name : {"ha.cf", "haresources", "authkeys"})
        change.after.put({.name = name, .text = node(2).read_file("/etc/ha.d/" + name)});
    change.before = change.after;
    node(2).run({"mkdir", "-p", "/var/lib/ha-suite"});
    node(2).write_file(config::change_path("/var/lib/ha-suite"), to_text(change));
    cluster().start(2);
    wait_dead(2, 1);
    ASSERT_EQ(web(2).at("maintenance"), true);
    const CommandResult lost = node(2).run({"/media/bin/hactl", "lost", "node1", "--yes"}, 120s);
    EXPECT_EQ(lost.exit_code, 0) << lost.out << lost.err;
    EXPECT_TRUE(node(2).holds(kVip));
}

TEST_F(AdminOrders, every_help_fits_80_columns) {
    prepare_cluster();
    const std::string list = hactl(1, {"help"});
    std::string all = hactl(1, {"--help"});
    EXPECT_FALSE(all.contains("\n  failback")) << "older forms are left to 'hactl help'";
    EXPECT_THAT(list, HasSubstr("\n  failback"));
    all += list;
    for (std::string_view line : split(list, '\n'))
        if (line.size() > 2 && line.starts_with("  ") && line[2] >= 'a') {
            line.remove_prefix(2);
            all += hactl(1, {std::string(take_until(line, ' ')), "--help"});
        }
    EXPECT_THAT(all, HasSubstr("--accept-data-loss"));
    for (const std::string_view line : split(all, '\n'))
        EXPECT_LE(line.size(), 80U) << line;
}

}  // namespace
}  // namespace hb::lab
