#include "common/status/route_problems.hpp"

#include <gtest/gtest.h>

#include "daemons/hb-resource/ownership/route_serials.hpp"

namespace hb {
namespace {

// One node with a session, whose group is in that state. Returns the ids of the findings.
std::string route_findings(GroupState state, std::optional<std::uint32_t> med,
                           std::uint64_t serial = 100) {
    const IpAddress address = IpAddress::v4(0xc000020a);
    BgpState bgp{.daemon = "BIRD", .sessions = {{"10.0.0.254", kEstablished, true, false}}};
    if (med) bgp.routes.push_back({address, *med});
    ClusterStatus status;
    status.nodes.emplace_back().routing = {serial, serial, bgp};
    status.groups.push_back({.name = "web", .by_node = {{node_id(0), state}}, .routed = {address}});
    Problems found;
    add_route_problems(status, found);
    std::string ids;
    for (const Problem& problem : found)
        ids += problem.id;
    return ids;
}

TEST(RouteProblems, only_the_owner_announces_and_with_a_med_that_can_be_beaten) {
    using enum GroupState;
    EXPECT_EQ(route_findings(kRunning, metric_of(100)), "");
    EXPECT_EQ(route_findings(kStopped, std::nullopt), "");
    EXPECT_EQ(route_findings(kRunning, std::nullopt), "route-not-announced");
    EXPECT_EQ(route_findings(kRunning, 0), "route-metric");
    EXPECT_EQ(route_findings(kStopped, metric_of(100)), "route-without-group");
}

TEST(RouteProblems, a_metric_that_has_run_out_is_named_until_the_next_start) {
    const std::uint64_t last = kWorstMetric - 1;
    EXPECT_EQ(metric_of(last), 1U);
    EXPECT_EQ(route_findings(GroupState::kRunning, 1, last), "route-metric");
    EXPECT_EQ(route_findings(GroupState::kRunning, metric_of(last + 1), last + 1), "");
}

TEST(RouteSerial, follows_the_disk_and_a_plausible_clock) {
    constexpr std::uint64_t kSecondDayOf2026 = 1'767'312'000;
    EXPECT_EQ(resource::first_route_serial(0, kSecondDayOf2026), 1440U);
    for (const std::uint64_t clock : {std::uint64_t{1}, kSecondDayOf2026, 3 * kSecondDayOf2026})
        EXPECT_EQ(resource::first_route_serial(5000, clock), 5032U);
}

}  // namespace
}  // namespace hb
