// Every problem that `hactl status` can name (docs/interfaces/hactl-status-json.md) is brought
// about and named; of a healthy cluster there are none.
#include <fmt/format.h>

#include "tests/ha-lab/lab/bmc.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// Fails on a node that has /run/no-start or /run/no-stop; takes its time to stop with /run/slow.
// With /run/stale its start says why it fails, and takes its time.
constexpr const char* kFailingThing = R"(#!/bin/sh
here=/run/is-${0##*/}
case $1 in
  start) [ -e /run/stale ] && { echo "out of date"; sleep 1; exit 1; }
    [ -e /run/no-start ] && exit 1; touch $here ;;
  stop) [ -e /run/no-stop ] && exit 1; [ -e /run/slow ] && sleep 2; rm -f $here ;;
  status) [ -e $here ] && echo running || echo stopped ;;
esac
)";

class Problems : public ClusterTest {
  protected:
    void prepare(ClusterConfig config = {}) {
        prepare_cluster(std::move(config));
        for (const char* name : {"thing", "shared"})
            cluster().write_script(std::string("/etc/ha.d/resource.d/") + name, kFailingThing);
    }
    void run(ClusterConfig config = {}) {
        prepare(std::move(config));
        start_cluster();
    }
    void named(unsigned asked, const std::string& id) {
        cluster().wait(fmt::format("node{} names {}", asked, id),
                       [&] { return has_problem(asked, id); });
    }
    void gone(unsigned asked, const std::string& id) {
        cluster().wait(fmt::format("{} is over", id), [&] { return lacks_problem(asked, id); });
    }
    void touch(unsigned n, const std::string& path) { node(n).write_file(path, ""); }
    // The length of a fault, not a wait for anything.
    void pass(Duration length) {
        lab().wakeup().wait(length, [] { return false; });
    }
};

TEST_F(Problems, of_a_healthy_cluster_there_are_none) {
    run();
    for (const unsigned n : {1U, 2U}) {
        hactl(n, {"status", "--check", "--wait", "--timeout", "25"});
        EXPECT_THAT(hactl(n, {"status"}), HasSubstr("All well: 2 nodes, 1 group."));
    }
}

TEST_F(Problems, of_nodes) {
    prepare({.initdead = "120s"});
    cluster().start(1);
    named(1, "starting");
    cluster().wait("it counts down", [&] { return hactl(1, {"status"}).contains(" s for node2"); });
    cluster().start(2);
    cluster().wait_settled();
    EXPECT_TRUE(lacks_problem(1, "starting"));
    hactl(2, {"standby", "--stay"});
    named(1, "node-standby");
    hactl(2, {"active"});
    gone(1, "node-standby");
    hactl(1, {"maintenance", "on"});
    named(2, "maintenance");
    hactl(1, {"maintenance", "off"});
    gone(2, "maintenance");
    node(2).write_file("/etc/ha.d/haresources", "node2 10.77.0.100/24/eth0\n");
    hactl(2, {"reload"});
    named(1, "files-differ");
    cluster().stop(2);
    named(1, "node-stopped");
    cluster().start(2);
    gone(1, "node-stopped");
    node(2).power_off();
    named(1, "node-dead");
}

// A backup from before a 'node add' or 'node remove' brings such a file back.
TEST_F(Problems, of_a_node_that_returns_with_another_list_of_nodes) {
    run({.keepalive = "200ms"});  // as three nodes need it
    const auto blames_the_list = [&](unsigned n, const char* command) {
        return cluster().hactl(n, {command}).out.contains("'node' lines");
    };
    const auto restart_with = [&](const std::string& text) {
        cluster().stop(2);
        node(2).write_file("/etc/ha.d/ha.cf", text);
        cluster().start(2);
    };
    const std::string shared = node(2).read_file("/etc/ha.d/ha.cf");
    restart_with(shared + "node node0\n");
    for (const unsigned n : {1U, 2U}) {
        cluster().wait("the status says why", [&] { return blames_the_list(n, "status"); });
        EXPECT_TRUE(blames_the_list(n, "net"));
    }
    restart_with(shared);
    cluster().wait_settled();
    EXPECT_FALSE(blames_the_list(1, "net"));
    cluster().stop(2);
    named(1, "node-stopped");
    EXPECT_TRUE(stays([&] { return !blames_the_list(1, "status"); }));
}

TEST_F(Problems, of_groups) {
    run({.groups = {{1, "thing"}, {1, "10.77.0.100/24 shared"}, {1, "10.77.0.51/24 shared"}}});
    named(1, "may-run-twice");
    named(1, "shared-resource");
    touch(2, "/run/no-start");
    cluster().hactl(1, {"move", "thing", "node2"});
    named(1, "no-takeover");
    touch(1, "/run/no-stop");
    node(2).remove_file("/run/no-start");
    hactl(2, {"cleanup", "thing"});
    cluster().hactl(1, {"move", "thing", "node2", "--no-wait"});
    named(2, "group-failed");
}

TEST_F(Problems, of_a_group_that_starts_nowhere) {
    prepare({.groups = {{1, "thing"}}});
    for (const unsigned n : {1U, 2U})
        touch(n, "/run/no-start");
    cluster().start_all();
    named(1, "group-down");
}

TEST_F(Problems, of_a_start_that_is_tried_again) {
    prepare({.groups = {{1, "10.77.0.100/24/eth0 thing"}}});
    for (const unsigned n : {1U, 2U})
        touch(n, "/run/stale");
    cluster().start_all();
    named(1, "group-retrying");
    EXPECT_THAT(hactl(1, {"status", "--check", "--details"}, 7), HasSubstr("date)"));
}

TEST_F(Problems, of_an_address_that_arp_cannot_protect) {
    run({.groups = {{1, "192.0.2.7/32/lo"}}});
    named(2, "may-run-twice");
}

TEST_F(Problems, of_a_standby_without_its_service_cable) {
    run();
    node(2).pull(Cable::kService, Carrier::kLost);
    named(1, "no-carrier");
}

TEST_F(Problems, of_a_node_without_any_cable) {
    run();
    node(2).pull(Cable::kService, Carrier::kLost);
    node(2).pull(Cable::kHeartbeat, Carrier::kLost);
    named(2, "node-unplugged");
}

TEST_F(Problems, of_a_standby_where_a_check_fails) {
    prepare({.more = {"health all interval=500ms fall=2 rise=2 file /run/ok"}});
    touch(1, "/run/ok");
    start_cluster();
    named(1, "health-fails");
    for (const Argv& words :
         {Argv{"standby"}, Argv{"standby", "--stay"}, Argv{"move", kVip, "node2"}})
        EXPECT_THAT(hactl(1, words, 3), HasSubstr("--force to move the group anyway"));
    hactl(2, {"takeover"}, 3);
    hactl(1, {"move", kVip, "node2", "--force"});
    EXPECT_THAT(hactl(1, {"status", "--json"}), HasSubstr("because an admin moved it there"));
    hactl(2, {"failback"});
}

TEST_F(Problems, of_links_and_cables) {
    run({.media = {"bcast eth0 eth1"}});
    node(1).pull(Cable::kHeartbeat, Carrier::kLost);
    named(2, "link-dead");
    for (int i = 0; i < 4; ++i) {
        node(1).plug(Cable::kHeartbeat);
        gone(2, "link-dead");
        node(1).pull(Cable::kHeartbeat, Carrier::kLost);
        cluster().wait("it is out again",
                       [&] { return has_problem(2, "link-dead") || has_problem(2, "link-flaps"); });
    }
    node(1).plug(Cable::kHeartbeat);
    named(2, "link-flaps");
    for (const unsigned n : {1U, 2U})
        node(n).pull(Cable::kService, Carrier::kLost);
    named(1, "group-unreachable");
}

TEST_F(Problems, of_a_link_that_loses_frames) {
    run({.keepalive = "50ms", .media = {"bcast eth0 eth1"}});
    node(1).lose_packets(Cable::kHeartbeat, 45);
    named(2, "link-loses");
}

TEST_F(Problems, of_evidence) {
    run({.keepalive = "200ms", .more = {std::string("ping ") + kRouter}});
    node(2).pull(Cable::kService, Carrier::kKept);
    named(2, "ping-dead");
    named(1, "node-no-ping");
    node(2).pull(Cable::kHeartbeat, Carrier::kKept);
    named(2, "node-isolated");
}

TEST_F(Problems, of_a_service_that_is_ill) {
    run({.more = {"health all interval=500ms fall=2 rise=2 tcp 127.0.0.1:80"}});
    named(1, "health-fails");
}

TEST_F(Problems, of_a_minority) {
    run({.nodes = 3, .keepalive = "150ms"});
    for (const unsigned n : {2U, 3U})
        node(n).power_off();
    named(1, "no-quorum");
    hactl(1, {"quorum", "ignore"});
    named(1, "quorum-ignored");
}

TEST_F(Problems, of_a_fence_device) {
    if (const std::string why = Bmc::cannot_run(); !why.empty()) GTEST_SKIP() << why;
    run({.more = {"stonith_host * fence_ipmilan nodes=node2 ip=10.77.0.222 username=fence "
                  "password=secret lanplus=1"}});
    named(1, "fence-trouble");
}

TEST_F(Problems, of_the_witness) {
    run({.keepalive = "150ms"});
    WitnessHost witness(lab());
    witness.serve(cluster());
    gone(1, "witness-lost");
    witness.kill();
    named(1, "witness-lost");
    cluster().wait("the cause is known", [&] {
        return hactl(1, {"status", "--json"})
            .contains("nothing is listening on the witness's port");
    });
}

TEST_F(Problems, of_two_owners) {
    two_owners_are_allowed();
    run({.groups = {{1, "10.77.0.100/24/eth0 thing"}}});
    touch(1, "/run/slow");
    touch(2, "/run/slow");
    for (const Cable cable : {Cable::kHeartbeat, Cable::kService})
        node(1).pull(cable, Carrier::kKept);
    cluster().wait("node2 has taken over", [&] { return node(2).holds(kVip); });
    pass(1s);
    for (const Cable cable : {Cable::kHeartbeat, Cable::kService})
        node(1).plug(cable);
    cluster().wait("one of them names it",
                   [&] { return has_problem(1, "group-twice") || has_problem(2, "group-twice"); });
}

}  // namespace
}  // namespace hb::lab
