#include "tools/hactl/show/show.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "tests/unit/tools/control/scene.hpp"

namespace hb::hactl {
namespace {

using control::kA;
using control::kB;
using control::two_nodes;

TEST(Show, AHealthyPairWithAFault) {
    EXPECT_EQ(
        show(two_nodes()),
        "3 problems:\n"
        "  10.0.0.6 is down: node2 may not start the group: "
        "address held by 52:54:00:00:00:01\n"
        "    hactl why 10.0.0.6\n"
        "  link eth1 to node2 is dead; node2 does not hear this node on eth1: is udp/694 open in "
        "its firewall?\n"
        "    hactl net\n"
        "  ping node far-router does not answer: its name cannot be resolved\n"
        "    check that the ping node is on, and check the network cable\n"
        "\n"
        "This node is node1 (active). Members: node1, node2.\n"
        "\n"
        "Nodes\n"
        "  node1       active, this node\n"
        "  node2       active\n"
        "              link eth0 up, 0.4 ms, 3 of 100 incoming packets lost, 7 % of outgoing "
        "packets lost\n"
        "              link eth1 dead, works in one direction only, flapping (went down 4 times); "
        "node2 does not hear this node on eth1: is udp/694 open in its firewall?\n"
        "  10.0.0.254  ping, answers in 0.4 ms, 2 of 100 lost\n"
        "  far-router  dead, last answered 70 s ago, 100 of 100 lost: its name cannot be resolved\n"
        "\n"
        "Groups\n"
        "  10.0.0.5    running on node1, for 3 min\n"
        "  10.0.0.6    stopped, to run on node2\n");
}

TEST(Show, VersionsAndWhereARestartIsDue) {
    ClusterStatus status = two_nodes();
    const std::size_t problems = judge(status).problems.size();
    status.nodes[0].release = {.version = "0.6.0", .restart_due = false};
    status.nodes[1].release = {.version = "0.5.0", .restart_due = true};
    const std::string text = show(status);
    EXPECT_TRUE(
        text.contains("  node1       active, this node, version 0.6.0\n"
                      "  node2       active, version 0.5.0\n"))
        << text;
    EXPECT_TRUE(text.contains(
        "\n"
        "ha-suite needs a restart on node2, because the installed programs differ "
        "from the running ones. When all nodes have the package, run: hactl upgrade\n"))
        << text;
    EXPECT_EQ(judge(status).problems.size(), problems);
}

TEST(Show, DaemonsThatTellNoVersionAreOlderThanTheTool) {
    ClusterStatus status = two_nodes();
    note_older_daemons(status);
    EXPECT_EQ(status.nodes[0].release, (Release{.version = "0.1.0", .restart_due = true}));
    EXPECT_EQ(status.nodes[1].release, Release{});

    const Release told{.version = "0.2.0", .restart_due = false};
    status.nodes[0].release = told;
    note_older_daemons(status);
    EXPECT_EQ(status.nodes[0].release, told);
}

TEST(Show, ANodeWithOtherFiles) {
    ClusterStatus status = two_nodes();
    status.nodes[1].config_differs = {.ha_cf = true, .haresources = true};
    EXPECT_NE(show(status).find("  node2       active\n"
                                "              the configuration differs between node2 and node1 "
                                "(ha.cf and haresources). Run 'hactl diff node2' to see how\n"
                                "              link eth0 up"),
              std::string::npos)
        << show(status);
}

TEST(Show, WhatHealthChecksSayOnEachNode) {
    ClusterStatus status = two_nodes();
    EXPECT_EQ(show_health(status, 1000),
              "No node has a health check: see the 'health' directive in ha.cf.\n");
    status.nodes[0].checks = {{.check = "tcp 127.0.0.1:80",
                               .answered = true,
                               .fails = false,
                               .since = 880,
                               .took = 400us,
                               .said = {}},
                              {.check = "nagios /bin/check_load"}};
    status.nodes[1].checks = {{.check = "tcp 127.0.0.1:80",
                               .answered = true,
                               .fails = true,
                               .since = 1010,
                               .took = 1ms,
                               .said = "Connection refused"}};
    EXPECT_EQ(show_health(status, 1000),
              "tcp 127.0.0.1:80\n"
              "  node1  has been passing for 2 min (the last run took 0.4 ms)\n"
              "  node2  has been failing for 1 s (the last run took 1.0 ms): Connection refused\n"
              "nagios /bin/check_load\n"
              "  node1  no answer yet\n"
              "  node2  the node has reported no result for this check\n");
    status.nodes[0].checks = {{.check = "unit a", .answered = true, .stale = "systemd is away"}};
    status.nodes[1].checks = {{.check = "unit a", .idle = true}};
    EXPECT_EQ(
        show_health(status, 1000),
        "unit a\n"
        "  node1  no recent result (the last run passed): systemd is away\n"
        "  node2  skipped, because the group is in maintenance or is not running on the node\n");
}

TEST(Show, ALonelyNode) {
    ClusterStatus status = two_nodes();
    status.view.reset();
    status.nodes[0].status = NodeStatus::kUp;
    status.nodes[0].in_view = false;
    status.nodes[0].standby = true;
    status.nodes[1] = {"node2", NodeStatus::kInit, false, false, false, false, std::nullopt, {}};
    status.nodes[1].links.push_back({"eth0", {.fault = ipc::LinkFault::kSilent}});
    status.groups.clear();
    status.pings.clear();
    EXPECT_EQ(show(status),
              "2 problems:\n"
              "  node1 is starting, and is waiting for node2\n"
              "    start node2, or wait until node1 goes on alone\n"
              "  node1 is on standby, so it will not take over any group\n"
              "    run 'hactl active' on node1\n"
              "For more, run 'hactl status --details'.\n"
              "\n"
              "This node is node1 (up). It is not a cluster member yet.\n"
              "\n"
              "Nodes\n"
              "  node1  up, this node, on standby\n"
              "  node2  init, never seen\n"
              "         link eth0 dead, nothing received yet\n"
              "\n"
              "Groups\n"
              "  none: haresources is empty\n");
}

TEST(Show, AGroupElsewhereAndADeadNode) {
    ClusterStatus status = two_nodes();
    status.installed = false;
    status.nodes[1].status = NodeStatus::kDead;
    status.nodes[1].in_view = false;
    status.nodes[1].heard_ago = 3h;
    status.nodes[1].links.clear();
    status.groups.pop_back();
    status.groups[0].preferred = kB;
    const std::string text = show(status);
    EXPECT_NE(show(status, {.details = true})
                  .find("Members: node1 (membership view 3). The coordinator is node1. Not all "
                        "nodes have accepted this list of members yet.\n"),
              std::string::npos);
    EXPECT_NE(text.find("node2       dead, last seen 3 h ago\n"), std::string::npos);
    status.nodes[1].standby = status.nodes[1].leaving = true;
    EXPECT_NE(show(status).find("node2       dead, last seen 3 h ago, shut down cleanly\n"),
              std::string::npos);
    EXPECT_NE(text.find("running on node1 (preferred: node2), for 3 min\n"), std::string::npos);
}

TEST(Show, WhetherThereIsAMajority) {
    ClusterStatus status = two_nodes();
    const auto second_line = [&] {
        const std::string text = show(status);
        const std::size_t begin = text.find('\n', text.find("This node is node1")) + 1;
        return text.substr(begin, text.find('\n', begin) - begin);
    };
    status.quorum = QuorumSummary{.present = 2, .needed = 2, .ignored = false};
    EXPECT_EQ(second_line(), "Quorum: 2 of 2 nodes, 2 needed.");
    status.quorum->present = 1;
    EXPECT_EQ(
        second_line(),
        "Quorum: 1 of 2 nodes, 2 needed. Without a majority, this node will not start any group.");
    status.quorum->ignored = true;
    EXPECT_EQ(second_line(),
              "Quorum: 1 of 2 nodes, 2 needed. There is no majority, but groups may run because an "
              "admin allowed it.");
}

TEST(Show, FitsTheTerminal) {
    const std::string text = show(two_nodes(), {.columns = 80, .colour = true});
    EXPECT_NE(text.find("\033[1;31m3 problems:\033[0m\n"
                        "  10.0.0.6 is down: node2 may not start the group: address held by\n"
                        "  52:54:00:00:00:01\n"),
              std::string::npos)
        << text;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
        EXPECT_LE(line.size(), 80U) << line;
}

TEST(Show, AGroupWithALabelThatNoClientReaches) {
    ClusterStatus status = two_nodes();
    status.groups[0].label = "web";
    status.groups[0].unreachable = true;
    EXPECT_NE(
        show(status).find("  web         10.0.0.5, running on node1, unreachable, for 3 min\n"),
        std::string::npos)
        << show(status);
}

TEST(PeopleTime, HasOneUnit) {
    EXPECT_EQ(people_time(0s), "0 ms");
    EXPECT_EQ(people_time(999ms), "999 ms");
    EXPECT_EQ(people_time(119s), "119 s");
    EXPECT_EQ(people_time(2min), "2 min");
    EXPECT_EQ(people_time(119min), "119 min");
    EXPECT_EQ(people_time(47h), "47 h");
    EXPECT_EQ(people_time(48h), "2 days");
}

TEST(WaitingGroups, TellWhatIsNews) {
    const ClusterStatus before = two_nodes();
    EXPECT_TRUE(waiting_groups(before, before).empty());
    ClusterStatus after = before;
    after.groups[0].owner = kB;
    after.groups[0].reason = "node1 is gone (decided by node2)";
    after.groups[1].age = 0s;
    EXPECT_TRUE(waiting_groups(before, after).empty()) << "what runs is told by others";
    after.groups[0].owner.reset();
    after.groups[0].state = GroupState::kUnknown;
    after.groups[0].reason = "node1 is unreachable";
    after.groups[1].reason = "node2 may not start the group: waiting for node3";
    const std::vector<Event> events = waiting_groups(before, after);
    ASSERT_EQ(events.size(), 2U);
    EXPECT_EQ(events[0].id, "group-waits");
    EXPECT_EQ(events[0].level, Level::kWarn);
    EXPECT_EQ(events[0].text, "the group 10.0.0.5 is in an unknown state: node1 is unreachable");
    EXPECT_EQ(events[1].text,
              "the group 10.0.0.6 is stopped: node2 may not start the group: waiting for node3");
}

TEST(Show, AFenceDeviceThatDoesNotAnswerIsShownWithItsNode) {
    ClusterStatus status = two_nodes();
    status.nodes[0].fence_trouble = "fence_ipmilan (for node2): Connection timed out";
    EXPECT_NE(show(status).find("is not responding: fence_ipmilan (for node2): "
                                "Connection timed out\n"),
              std::string::npos);
}

TEST(Show, TheHistoryOfFencingIsOneLineATry) {
    const std::vector<FenceRecord> history = {
        {.target = node_id(1), .ago = 3s, .ok = true, .by = "fence_apc", .text = "off"},
        {.target = node_id(1), .ago = 3min, .ok = false, .by = "ipmi", .text = "no answer"}};
    EXPECT_EQ(show_fence_history(two_nodes(), history),
              "3 s ago  node2 was fenced (confirmed by fence_apc)\n3 min ago  node2 could NOT be "
              "fenced with ipmi: no answer\n");
    EXPECT_EQ(show_fence_history(two_nodes(), {}),
              "this node has not fenced any node since hb-fence started\n");
}

}  // namespace
}  // namespace hb::hactl
