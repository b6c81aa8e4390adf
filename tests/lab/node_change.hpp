// The base of the tests that change a running cluster. Its service counts its starts and stops.
#pragma once

#include <fmt/format.h>

#include <sstream>

#include "common/change/cluster_change.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {

inline constexpr const char* kChangedHaCf = "/etc/ha.d/ha.cf";
inline constexpr const char* kChangedGroups = "/etc/ha.d/haresources";
inline constexpr const char* kChangeFile = "/var/lib/ha-suite/change";
inline constexpr Duration kChangeEnds = 150s;
inline constexpr const char* kCountedScript = R"(#!/bin/sh
case $1 in
  start) [ -e /run/counted ] || echo start >>/run/calls; touch /run/counted ;;
  stop) [ ! -e /run/counted ] || echo stop >>/run/calls; rm -f /run/counted ;;
  status) [ -e /run/counted ] && echo running || echo stopped ;;
esac
)";

class NodeChange : public ClusterTest {
  protected:
    // The lab has three hosts, and the first `members` of them are the cluster.
    void run_members(unsigned members, const std::string& media = "bcast eth1\n") {
        ClusterConfig config{.nodes = 3};
        config.ha_cf_text = fmt::format(
            "node node1 node2{}\nkeepalive 200ms\ndeadtime 1s\ninitdead 2s\n"
            "auto_failback on\n{}",
            members == 3 ? " node3" : "", media);
        config.haresources_text = "node1 web = 10.77.0.100/24/eth0 counted\n";
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/counted", kCountedScript);
        if (members == 2) node(3).remove_file(kChangedHaCf);
        for (unsigned n = 1; n <= members; ++n)
            cluster().start(n);
        wait_well(1);
        cluster().wait_owner(1);
        begin();
    }
    void wait_well(unsigned n) {
        const CommandResult result = node(n).run(
            {"/media/bin/hactl", "status", "--check", "--wait", "--timeout", "140"}, kChangeEnds);
        EXPECT_EQ(result.exit_code, 0) << "node" << n << ": " << result.out << result.err;
    }
    void edit(unsigned n, const std::string& path, const std::string& from, const std::string& to) {
        std::string text = node(n).read_file(path);
        text.replace(text.find(from), from.size(), to);
        node(n).write_file(path, text);
    }
    void append(unsigned n, const std::string& path, const std::string& lines) {
        node(n).write_file(path, node(n).read_file(path) + lines);
    }
    void restart(unsigned n) {
        EXPECT_EQ(cluster().stop(n), 0);
        cluster().start(n);
        cluster().wait_answer(n);
    }
    std::string said_by(unsigned n, const std::string& path) {
        return node(n).has_file(path) ? node(n).read_file(path) : "";
    }
    // The output goes to /run/asked of node1, and ends with the exit code.
    void ask_in_background(const std::string& words) {
        node(1).write_file("/run/asked", "");
        node(1).spawn(
            {"sh", "-c", "{ /media/bin/hactl " + words + "; echo exit $?; } >/run/asked 2>&1"},
            "hactl");
    }
    std::string answer() {
        cluster().wait(
            "hactl ends", [&] { return said_by(1, "/run/asked").contains("exit "); }, kChangeEnds);
        return said_by(1, "/run/asked");
    }
    Argv invite_node3() { return invite_with("node add node3"); }
    Argv invite_with(const std::string& command) {
        ask_in_background(command);
        cluster().wait("hactl prints its line",
                       [&] { return said_by(1, "/run/asked").contains("hactl join "); });
        const std::string said = said_by(1, "/run/asked");
        Argv words(3);
        std::istringstream(said.substr(said.find("join "))) >> words[0] >> words[1] >> words[2];
        return words;
    }
    void add_node3() {
        hactl(3, invite_node3());
        cluster().start(3);
        EXPECT_THAT(answer(), HasSubstr("are now: node1, node2, node3.\nexit 0"));
    }
    ChangePhase phase_on(unsigned n) {
        const auto change = config::parse_cluster_change(said_by(n, kChangeFile));
        return change ? change->phase : ChangePhase::kUnknown;
    }
    std::size_t nodes_known_to(unsigned n) {
        return cluster()
            .status(n)
            .value_or(nlohmann::json::object())
            .value("nodes", nlohmann::json())
            .size();
    }
    void service_was_left_alone() {
        EXPECT_EQ(said_by(1, "/run/calls"), "start\n");
        EXPECT_EQ(said_by(2, "/run/calls") + said_by(3, "/run/calls"), "");
    }
};

}  // namespace hb::lab
