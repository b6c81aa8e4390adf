#include "common/status/slow_stops.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"

namespace hb {
namespace {

ClusterStatus after_a_stop(Duration took, const std::string& ha_cf,
                           std::vector<config::Resource> resources = {}) {
    config::Settings settings =
        config::parse_ha_cf("node a b\nbcast eth1\nkeepalive 100ms\ndeadtime 1s\n" + ha_cf)
            .settings;
    settings.groups = {{.name = "g", .resources = std::move(resources)}};
    Report report;
    report.groups["g"].longest_stop = took;
    StatusView view;
    view.nodes = {{.node = node_id(0), .name = "a"},
                  {.node = node_id(1), .name = "b", .report = report}};
    ClusterStatus status = compose_status(view, {{.name = "g"}}, MonoTime{});
    note_slow_stops(status, view, settings);
    return status;
}

bool is_a_problem_with(std::vector<config::Resource> resources) {
    Problems found;
    add_slow_stop_problems(after_a_stop(5s, "witness w\n", std::move(resources)), found);
    return !found.empty() && found.front().id == "stop-too-slow";
}

TEST(SlowStops, TheProposedHandoverFits) {
    EXPECT_FALSE(after_a_stop(250ms, "witness w\n").groups[0].slow_stop);
    for (const Duration took : {251ms, 1000ms, 5003ms, 90000ms}) {
        const SlowStop stop =
            after_a_stop(took, "witness w\n").groups[0].slow_stop.value_or(SlowStop{});
        EXPECT_EQ(stop.node, node_id(1));
        EXPECT_EQ(stop.allowed, 250ms);
        EXPECT_FALSE(after_a_stop(took, "witness w\nhandover " + to_string(stop.handover) + "\n")
                         .groups[0]
                         .slow_stop);
    }
}

TEST(SlowStops, AreAProblemWithAFileSystemOrWithoutAnAddress) {
    const config::Resource address{.type = "IPaddr"};
    EXPECT_FALSE(is_a_problem_with({address, {.type = "nginx"}}));
    EXPECT_TRUE(is_a_problem_with({{.type = "nginx"}}));
    EXPECT_TRUE(is_a_problem_with({address, {.type = "Filesystem"}}));
    EXPECT_TRUE(is_a_problem_with({address, {.type = "ocf", .args = {"heartbeat:Filesystem"}}}));
}

TEST(SlowStops, MatterOnlyWhereAPeerGoesByTheTime) {
    EXPECT_TRUE(after_a_stop(5s, "node c\n").groups[0].slow_stop);
    EXPECT_TRUE(after_a_stop(5s, "ping 10.0.0.1\n").groups[0].slow_stop);
    EXPECT_FALSE(after_a_stop(5s, "").groups[0].slow_stop);
    EXPECT_FALSE(after_a_stop(5s, "node c\nwatchdog /dev/watchdog\nwatchdog_evidence on\n")
                     .groups[0]
                     .slow_stop);
}

}  // namespace
}  // namespace hb
