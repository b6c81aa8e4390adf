// The judges of drains, connections and alarms, and the ceilings of what they excuse.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/ha-lab/lab/ceiling.hpp"
#include "tests/unit/ha-lab/chaos/chaos_case.hpp"

namespace hb::chaos {
namespace {

// The address moves from node1 at 12 s.
Case drained_until(Time end) {
    Case c(kWorkloads.back().on(kPair));
    c.did("move", 1, {11s, 11s});
    c.record.runs.push_back({"web", true, 1, {1s, 12s}, 12s});
    c.record.drains = {{1, {12s - 1ms, end}}};
    return c;
}

TEST(ChaosClients, a_drain_ends_in_time_and_leaves_nothing) {
    EXPECT_EQ(drained_until(12s + kDrainTime).verdict(), "");
    EXPECT_EQ(drained_until(30s).verdict(), "bad drain");
    EXPECT_EQ(drained_until(30s).did("freeze", 1, {13s, 30s}).verdict(), "");
    EXPECT_EQ(drained_until(30s).did("freeze", 2, {13s, 30s}).verdict(), "bad drain");
    Case left = drained_until(13s);
    left.record.rounds[1].last.draining = {2};
    EXPECT_EQ(left.verdict(), "no recovery");
}

TEST(ChaosClients, a_node_that_drains_answers_no_arp_request) {
    Case c = drained_until(15s);
    c.record.choruses = {{12s, {1, 2}}, {13s, {2, 3}}};
    EXPECT_EQ(c.verdict(), "");
    c.record.choruses.push_back({14s, {1, 2}});
    EXPECT_EQ(c.verdict(), "bad drain");
}

TEST(ChaosClients, a_node_that_drains_gets_no_new_client) {
    Case c = drained_until(15s);
    c.record.looks = {{.node = 1, .span = {11s, 11s}, .is_due = false, .clients = {"a"}},
                      {.node = 1, .span = {13s, 13s}, .is_due = false, .clients = {"a", "b"}},
                      {.node = 1, .span = {14s, 14s}, .is_due = false, .clients = {"b"}}};
    EXPECT_EQ(c.verdict(), "");
    c.record.looks.back().clients.insert("c");
    EXPECT_EQ(c.verdict(), "bad drain");
}

// node2 gets the address at 12 s, and a connection with node1 from 11 s breaks.
Case broken_at(Time at) {
    Case c = drained_until(at);
    c.record.runs.push_back({"web", true, 2, {12s}});
    c.record.breakages = {{1, {11s, at}}};
    return c;
}

std::size_t broken(const Case& c) {
    return static_cast<std::size_t>(
        std::ranges::count(judge(c.record), "broken connection", &Violation::judge));
}

TEST(ChaosClients, a_connection_lasts_until_the_deadline_of_a_drain) {
    EXPECT_EQ(broken(broken_at(12s + kDrainTime)), 0U);
    EXPECT_EQ(broken(broken_at(13s)), 1U);
    EXPECT_EQ(broken(broken_at(11500ms)), 1U) << "before the move";
    EXPECT_EQ(broken(broken_at(13s).did("reboot", 1, {11s, 20s})), 1U);
    EXPECT_EQ(broken(broken_at(13s).did("heartbeat-cable", 1, {11s, 20s})), 1U);
    EXPECT_EQ(broken(broken_at(13s).did("service-dies", 2, {12s, 12s}, "jobs")), 1U);
    EXPECT_EQ(broken(broken_at(13s).did("kill-daemon", 1, {14s, 14s})), 1U) << "it came later";
}

TEST(ChaosClients, the_early_ends_of_a_drain_are_counted) {
    const auto excuses = [](const Case& c) {
        EXPECT_EQ(broken(c), 0U);
        return limits_met(c.record);
    };
    EXPECT_EQ(excuses(broken_at(13s).did("kill-daemon", 2, {13s, 13s})),
              once(limit::kBrokenByFault));
    EXPECT_EQ(excuses(broken_at(13s).did("stop", 3, {13s, 14s})), once(limit::kNodeCameOrWent));
    Case again = broken_at(13s);
    again.record.runs.back().span.until = 13s;
    EXPECT_EQ(excuses(again), once(limit::kMovedAgain));
}

TEST(ChaosClients, planned_work_raises_no_alarm) {
    for (const Alarm::Kind kind : {Alarm::Kind::kOutage, Alarm::Kind::kRunsTwice}) {
        Case c(kPair);
        c.did("move", 1, {11s, 11s}).did("reboot", 2, {12s, 14s}).record.alarms = {{15s, 1, kind}};
        EXPECT_EQ(c.verdict(), "false alarm");
        EXPECT_EQ(Case(c).did("power-off", 1, {16s, 17s}).verdict(), "false alarm");
        EXPECT_EQ(Case(c).did("power-off", 1, {14s, 17s}).verdict(), "");
        EXPECT_EQ(Case(c).did("reboot", 1, {13s, 17s}).verdict(), "") << "both were away";
    }
    Case seen(kPair);
    seen.said_all_well({15s, 15s}).record.looks[0].problems = {"group-twice"};
    EXPECT_EQ(seen.verdict(), "false alarm");
}

TEST(Ceilings, leave_room_for_chance_but_not_for_a_new_fault) {
    const lab::Shares shares{"some", 1000, {{"common", 100}}};
    const auto ceiling = [&](const char* excuse, std::uint64_t trials) {
        return lab::ceiling_for(shares.expected(excuse, trials));
    };
    EXPECT_GT(ceiling("common", 2000), 300U);
    EXPECT_LT(ceiling("common", 2000), 600U);
    EXPECT_GE(ceiling("unseen", 10), 1U);
    EXPECT_LT(ceiling("unseen", 1000), 10U);
}

}  // namespace
}  // namespace hb::chaos
