// The table of kinds, the planner and the diaries of `ha-lab chaos`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/ha-lab/chaos/plan.hpp"
#include "tests/ha-lab/chaos/scripts.hpp"
#include "tests/ha-lab/chaos/service.hpp"
#include "tests/ha-lab/chaos/slow_work.hpp"
#include "tests/ha-lab/chaos/story.hpp"

namespace hb::chaos {
namespace {

constexpr unsigned kRounds = 300;

TEST(ChaosKinds, every_row_is_complete) {
    for (const Kind& kind : kinds()) {
        SCOPED_TRACE(kind.name);
        const Step step{.kind = &kind, .group = "web", .choice = "some"};
        EXPECT_EQ(find_kind(kind.name), &kind);
        EXPECT_TRUE(kind.begin != nullptr || !kind.command.empty());
        EXPECT_FALSE(step.beginning().empty());
        const bool ends = kind.repair != nullptr || !kind.undo.empty() || kind.interrupts;
        EXPECT_EQ(ends, kind.length != Length::kNone);
        EXPECT_EQ(ends, !step.ending().empty());
        EXPECT_TRUE(kind.repair == nullptr || !kind.occupies.empty());
        for (const std::string_view name : kind.brings == "{choice}"
                                               ? kind.choices
                                               : std::vector{kind.brings, kind.taken_back_by})
            EXPECT_TRUE(name.empty() || find_kind(name) != nullptr);
    }
}

TEST(ChaosPlan, follows_from_profile_and_seed) {
    const auto told = [](std::size_t profile, std::uint64_t seed, unsigned rounds) {
        return tell_plan(make_plan(kProfiles.at(profile), seed, rounds));
    };
    EXPECT_EQ(told(0, 7, 4), told(0, 7, 4));
    EXPECT_NE(told(0, 7, 4), told(0, 8, 4));
    EXPECT_NE(told(0, 7, 4), told(1, 7, 4));
    EXPECT_TRUE(told(0, 7, 4).starts_with(told(0, 7, 2)));
}

TEST(ChaosPlan, uses_every_kind_that_fits_and_no_other) {
    std::vector<Profile> profiles;
    for (const Profile& profile : kProfiles)
        for (const Workload& workload : kWorkloads)
            if (workload.suits(profile)) profiles.push_back(workload.on(profile));
    for (const Profile& profile : profiles) {
        std::set<const Kind*> used;
        for (const std::vector<Step>& round : make_plan(profile, 1, 2 * kRounds).rounds)
            for (const Step& step : round) {
                used.insert(step.kind);
                ASSERT_TRUE(step.node >= 1 && step.node <= profile.nodes);
                ASSERT_TRUE(step.other >= 1 && step.other <= profile.nodes);
                ASSERT_NE(step.node, step.other);
            }
        for (const Kind& kind : kinds())
            EXPECT_EQ(used.contains(&kind), kind.suits(profile))
                << kind.name << " in " << profile.name;
    }
}

TEST(ChaosPlan, faults_overlap_and_come_back_but_never_share_a_repair) {
    unsigned overlaps = 0;
    unsigned returns = 0;
    for (const std::vector<Step>& round :
         make_plan(kProfiles[1].with_database(), 2, kRounds).rounds)
        for (auto first = round.begin(); first != round.end(); ++first)
            for (auto second = first + 1; second != round.end(); ++second) {
                const Time pause = second->at - (first->at + first->lasts);
                const std::string thing = first->fill(first->kind->occupies);
                const bool is_same =
                    !thing.empty() && thing == second->fill(second->kind->occupies);
                ASSERT_LE(first->at, second->at);
                ASSERT_FALSE(is_same && pause <= 0s) << thing;
                overlaps += pause < 0s ? 1U : 0U;
                returns += is_same && pause < kDeadtime ? 1U : 0U;
            }
    EXPECT_GT(overlaps, kRounds);
    EXPECT_GT(returns, kRounds / 5);
}

TEST(ChaosPlan, a_cut_has_any_length_and_a_fault_follows_at_once) {
    std::set<std::int64_t> tenths;
    for (const std::vector<Step>& round : make_plan(kProfiles[1], 1, kRounds, Theme::kCut).rounds) {
        ASSERT_GE(round.size(), 2U);
        const Step& cut = round[round.size() - 2];
        const Time pause = round.back().at - cut.at - cut.lasts;
        EXPECT_TRUE(pause > 0s && pause < kDeadtime);
        tenths.insert(10 * round[0].lasts / kDeadtime);
    }
    for (std::int64_t tenth = 1; tenth < 30; ++tenth)
        EXPECT_TRUE(tenths.contains(tenth)) << tenth;
}

TEST(ChaosPlan, draws_failback_and_handover_for_every_workload) {
    for (const Workload& workload : kWorkloads) {
        std::set<std::pair<bool, Time>> drawn;
        for (std::uint64_t seed = 1; seed <= 40; ++seed) {
            const Plan plan = make_plan(workload.on(kProfiles[workload.has_disk ? 5 : 0]), seed, 1);
            drawn.emplace(plan.auto_failback, plan.profile.handover);
        }
        EXPECT_EQ(drawn.size(), 4U) << workload.name;
        EXPECT_TRUE(drawn.contains({false, 0s})) << "the values of hactl init";
    }
}

TEST(ChaosPlan, planned_work_has_no_fault_and_withdraws_one_node) {
    const Profile profile = kWorkloads.back().on(kProfiles[2]);
    for (const auto& round : make_plan(profile, 1, kRounds, Theme::kPlanned).rounds) {
        std::set<unsigned> withdrawn;
        for (const Step& step : round) {
            EXPECT_TRUE(step.kind->has(kIsPlanned));
            if (step.kind->has(kWithdrawsNode)) withdrawn.insert(step.node);
        }
        EXPECT_LE(withdrawn.size(), 1U);
    }
}

TEST(ChaosPlan, a_round_of_rollbacks_has_exactly_one) {
    const auto touches_disk = [](const Step& step) { return step.kind->has(kTouchesDisk); };
    for (const Profile& profile : kProfiles) {
        if (profile.has_disk()) continue;
        for (const auto& round : make_plan(profile.with_database(), 1, 50, Theme::kRollback).rounds)
            EXPECT_EQ(std::ranges::count_if(round, touches_disk), 1);
    }
}

TEST(ChaosPlan, a_faulty_device_is_there_before_a_node_has_to_be_fenced) {
    const auto harms_device = [](const Step& step) { return step.kind->has(kHarmsDevice); };
    unsigned faulty = 0;
    for (const auto& round : make_plan(kProfiles[5], 1, kRounds, Theme::kFencing).rounds) {
        const auto cause = std::ranges::find_if_not(round, harms_device);
        ASSERT_TRUE(cause != round.end() && cause->kind->has(kMovesAny));
        if (std::ranges::none_of(round, harms_device)) continue;
        ++faulty;
        EXPECT_TRUE(harms_device(round.front()) && round.front().lasts > cause->at);
    }
    EXPECT_GT(faulty, kRounds / 2);
    EXPECT_LT(faulty, kRounds);
}

TEST(ChaosPlan, a_lost_host_is_off_and_returns_after_all_other_repairs) {
    for (const auto& round : make_plan(kProfiles[1], 1, kRounds, Theme::kRescue).rounds) {
        const auto order = std::ranges::find(round, find_kind("lost"), &Step::kind);
        if (order == round.end()) continue;
        const Step last = std::ranges::max(round, {}, [](const Step& s) { return s.at + s.lasts; });
        EXPECT_TRUE(last.kind->has(kLosesMemory) && last.node == order->node &&
                    last.at < order->at);
    }
}

TEST(ChaosPlan, a_strain_meets_a_cluster_at_rest_and_no_other_sick_disk_if_it_fills_one) {
    const auto harms_disk_of_node = [](const Step& step) {
        return step.kind->has(kHarmsDisk) && !step.kind->has(kLosesWitness);
    };
    for (const auto& round :
         make_plan(kProfiles[2].with_database(), 1, kRounds, Theme::kStrain).rounds) {
        const Kind& kind = *round.front().kind;
        ASSERT_TRUE(kind.has(kIsStrain));
        EXPECT_TRUE(!kind.has(kSlowsData) || round.front().lasts > kDataTimeout);
        EXPECT_TRUE(!kind.has(kHarmsDisk) || std::ranges::count_if(round, harms_disk_of_node) == 1);
    }
}

TEST(ChaosPlan, any_kind_can_come_first) {
    for (const Profile& profile : {kProfiles[4].with_database(), kProfiles.back()})
        for (const Kind& kind : kinds()) {
            if (!kind.suits(profile)) continue;
            const Plan longer = beginning_with(make_plan(profile, 1, 1), {std::string(kind.name)});
            ASSERT_EQ(longer.rounds.size(), 2U);
            EXPECT_EQ(std::ranges::count(longer.rounds[0], &kind, &Step::kind), 1) << kind.name;
        }
}

TEST(ChaosScripts, use_kinds_that_suit_their_clusters) {
    for (const Script& script : scripts())
        for (const std::vector<Step>& round : script.plan.rounds)
            for (const Step& step : round)
                EXPECT_TRUE(step.kind != nullptr && step.kind->suits(script.plan.profile))
                    << script.name;
}

TEST(ChaosPlan, a_kind_can_be_left_out) {
    const Plan plan = make_plan(kProfiles[0], 1, 20, Theme::kPlain);
    EXPECT_TRUE(tell_plan(plan).contains("loses power"));
    const std::string told = tell_plan(without(plan, {"power-off"}));
    EXPECT_FALSE(told.contains("loses power"));
    EXPECT_TRUE(told.contains("loses all cables"));
}

TEST(ChaosDiary, tells_from_when_until_when_the_service_ran) {
    const std::string diary = "100.50 started\n101.00 stopping\n102.25 stopped\n" +
                              line_of_loss(103s) + "104.00 started\n" + line_of_loss(105'007ms) +
                              "106.00 started\n";
    const std::vector<chaos::Run> runs = read_diary(diary, "web", 2, 100s);
    ASSERT_EQ(runs.size(), 3U);
    EXPECT_EQ(runs[0].span.from.count(), 500);
    EXPECT_EQ(runs[0].stop_began.count(), 1000);
    EXPECT_EQ(runs[0].span.until.count(), 2250);
    EXPECT_EQ(runs[1].span.until.count(), 5007);
    EXPECT_TRUE(runs[1].stop_began == kNever);
    EXPECT_TRUE(runs[2].span.until == kNever);
}

TEST(ChaosDiary, tells_whether_slow_work_was_killed) {
    const auto killed = [](const std::string& ending) {
        std::vector<bool> all;
        for (const Work& work :
             read_work_diary("5000 7 recovery pauses\n5080 7 recovery goes-on\n" + ending, 1, 4s))
            all.push_back(work.was_killed);
        return all;
    };
    using ::testing::ElementsAre;
    EXPECT_THAT(killed(""), ElementsAre(false));
    EXPECT_THAT(killed("5081 7 recovery pauses\n"), ElementsAre(true));
    EXPECT_THAT(killed("5081 7 recovery quits\n"), ElementsAre(true));
    EXPECT_THAT(killed("9000 7 recovery quits\n"), ElementsAre(false));
    EXPECT_THAT(killed("9000 7 recovery pauses\n"), ElementsAre(false, true));
    EXPECT_THAT(killed("5081 8 checkpoint pauses\n"), ElementsAre(false, true));
}

}  // namespace
}  // namespace hb::chaos
