// A campaign of faults against a replicated PostgreSQL under writes (data_faults.cpp).
//
//   HA_LAB_FAULTS=200      the number of faults in all cases together; without it, a sample of 10
//   HA_LAB_SEED=7          chooses another order, other variants and other instants
//   HA_LAB_FAULT=NAME      draws only faults whose name contains NAME
#include "tests/lab/data_faults.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

namespace hb::lab {
namespace {

struct CampaignPart {
    const char* name;
    Arbiter arbiter;
    unsigned percent;  // of all faults; each part of 200 has room for all of its kinds
    std::set<std::string> sample;
};
void PrintTo(const CampaignPart& part, std::ostream* out) {
    *out << part.name;
}

unsigned number_from(const char* variable, unsigned otherwise) {
    const char* const text = std::getenv(variable);
    return text == nullptr ? otherwise : static_cast<unsigned>(std::stoul(text));
}

// No fault comes a second time before all have come once.
std::vector<const DataFault*> draw_faults(const CampaignPart& part, std::mt19937& random) {
    const char* const name = std::getenv("HA_LAB_FAULT");
    const unsigned all = number_from("HA_LAB_FAULTS", 0);
    std::vector<const DataFault*> deck;
    for (const DataFault& fault : data_faults()) {
        const bool is_wanted = name != nullptr ? fault.name.contains(name)
                                               : all != 0 || part.sample.contains(fault.name);
        if (is_wanted && fault.arbiters.contains(part.arbiter)) deck.push_back(&fault);
    }
    const std::size_t count = all == 0 ? deck.size() : (all * part.percent + 50) / 100;
    std::vector<const DataFault*> drawn;
    while (!deck.empty() && drawn.size() < count) {
        std::ranges::shuffle(deck, random);
        drawn.insert(drawn.end(), deck.begin(), deck.end());
    }
    drawn.resize(std::min(drawn.size(), count));
    return drawn;
}

void play_fault(const DataFault& fault, ReplicatedPostgresql& db, std::mt19937& random) {
    db.cluster().lab().log().write("fault", fault.name);
    FaultPlay play(db, random);
    play.pass_up_to(1s);
    fault.play(play);
    play.pass_up_to(1s);
    play.repair();
    fmt::print("{}\n", play.notes());
}

class DataFaults : public ::testing::TestWithParam<CampaignPart> {};

TEST_P(DataFaults, lose_no_acknowledged_commit) {
    const Arbiter arbiter = GetParam().arbiter;
    if (const std::string why = ReplicatedPostgresql::cannot_run(arbiter); !why.empty())
        GTEST_SKIP() << why;
    const unsigned seed = number_from("HA_LAB_SEED", 1);
    std::seed_seq seeds{seed, static_cast<unsigned>(arbiter)};
    std::mt19937 random(seeds);
    const std::vector<const DataFault*> faults = draw_faults(GetParam(), random);
    if (faults.empty()) return;

    const ClusterConfig config = ReplicatedPostgresql::config(arbiter);
    Lab lab({.nodes = config.nodes});
    Cluster cluster(lab, config);
    ReplicatedPostgresql db(cluster, arbiter);
    try {
        db.make_database(1);
        db.start();
        for (const DataFault* fault : faults) {
            fmt::print("{:7.1f} s  {}: ", lab.log().seconds(LabClock::now()), fault->name);
            std::fflush(stdout);
            play_fault(*fault, db, random);
        }
        fmt::print("{} faults, {} acknowledged commits\n", faults.size(),
                   db.writers().acknowledged().size());
    } catch (const std::exception& e) {
        FAIL() << e.what() << " (HA_LAB_SEED=" << seed << ")\n" << db.story();
    }
}

INSTANTIATE_TEST_SUITE_P(
    With, DataFaults,
    ::testing::Values(CampaignPart{"a_witness",
                                   Arbiter::kWitness,
                                   55,
                                   {"nodes-split", "primary-split-from-all", "all-power-lost",
                                    "hb-resource-killed", "during-promotion", "during-rewind",
                                    "during-rebuild"}},
                      CampaignPart{"nothing", Arbiter::kNone, 14, {"replica-paused"}},
                      CampaignPart{"fencing", Arbiter::kFencing, 14, {"primary-cut-off"}},
                      CampaignPart{"three_nodes", Arbiter::kThirdNode, 14, {"primary-off"}},
                      CampaignPart{"a_witness_and_fencing", Arbiter::kWitnessAndFencing, 3, {}}),
    [](const auto& part) { return part.param.name; });

// ---- the judge finds what it is there for

AcknowledgedCommit commit_of(long number, const char* promotion, Duration begun, Duration done) {
    return {.number = number,
            .promotion = promotion,
            .begun = LabTime(begun),
            .acknowledged = LabTime(done)};
}

TEST(CommitJudge, finds_a_lost_commit) {
    const AcknowledgedCommits commits = {commit_of(1, "a", 1s, 2s), commit_of(3, "a", 3s, 4s)};
    EXPECT_TRUE(lost_commits(commits, {3, 2, 1}).empty());
    ASSERT_EQ(lost_commits(commits, {2, 1}).size(), 1U);
    EXPECT_EQ(lost_commits(commits, {2, 1}).front().number, 3);
}

TEST(CommitJudge, tells_a_late_answer_from_a_second_primary) {
    AcknowledgedCommits commits = {commit_of(2, "new", 2s, 3s), commit_of(1, "old", 1s, 4s),
                                   commit_of(3, "new", 5s, 6s)};
    EXPECT_TRUE(find_two_primaries(commits).empty());
    commits.push_back(commit_of(4, "old", 4s, 7s));
    ASSERT_EQ(find_two_primaries(commits).size(), 1U);
    EXPECT_EQ(find_two_primaries(commits).front().of_deposed.number, 4);
}

}  // namespace
}  // namespace hb::lab
