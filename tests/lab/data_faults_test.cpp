// The stories of data_faults.cpp, one after the other and in all their variants, under writes.
//
//   HA_LAB_SAMPLE=1        tells only a few
//   HA_LAB_FAULT=NAME      tells those whose name contains NAME
#include "tests/lab/data_faults.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>

namespace hb::lab {
namespace {

struct DataCluster {
    const char* name;
    Arbiter arbiter;
    std::map<std::string, unsigned> sample;  // one variant of each of these stories
};
void PrintTo(const DataCluster& cluster, std::ostream* out) {
    *out << cluster.name;
}

std::vector<std::pair<const DataFault*, unsigned>> wanted_variants(const DataCluster& cluster) {
    const char* const name = std::getenv("HA_LAB_FAULT");
    const bool wants_all = std::getenv("HA_LAB_SAMPLE") == nullptr;
    std::vector<std::pair<const DataFault*, unsigned>> wanted;
    for (const DataFault& fault : data_faults()) {
        if (!fault.arbiters.contains(cluster.arbiter)) continue;
        if (name != nullptr && !fault.name.contains(name)) continue;
        const auto sampled = cluster.sample.find(fault.name);
        for (unsigned variant = 0; variant < fault.variants; ++variant)
            if (wants_all || (sampled != cluster.sample.end() && sampled->second == variant))
                wanted.emplace_back(&fault, variant);
    }
    return wanted;
}

class DataFaults : public ::testing::TestWithParam<DataCluster> {};

TEST_P(DataFaults, lose_no_acknowledged_commit) {
    const Arbiter arbiter = GetParam().arbiter;
    if (const std::string why = ReplicatedPostgresql::cannot_run(arbiter); !why.empty())
        GTEST_SKIP() << why;
    const auto faults = wanted_variants(GetParam());
    if (faults.empty()) return;

    const ClusterConfig config = ReplicatedPostgresql::config(arbiter);
    Lab lab({.nodes = config.nodes});
    Cluster cluster(lab, config);
    ReplicatedPostgresql db(cluster, arbiter);
    try {
        db.make_database(1);
        db.start();
        for (const auto& [fault, variant] : faults) {
            fmt::print("{:7.1f} s  {}: ", lab.log().seconds(LabClock::now()), fault->name);
            std::fflush(stdout);
            lab.log().write("fault", fault->name);
            FaultPlay play(db, variant);
            fault->play(play);
            play.repair();
            fmt::print("{}\n", play.notes());
        }
        fmt::print("{} faults, {} acknowledged commits\n", faults.size(),
                   db.writers().acknowledged().size());
    } catch (const std::exception& e) {
        FAIL() << e.what() << "\n" << db.story();
    }
}

INSTANTIATE_TEST_SUITE_P(
    With, DataFaults,
    ::testing::Values(DataCluster{"a_witness",
                                  Arbiter::kWitness,
                                  {{"primary-split-from-all", 0},
                                   {"all-power-lost", 1},
                                   {"during-promotion", 7},
                                   {"during-rewind", 0},
                                   {"during-rebuild", 9}}},
                      DataCluster{"nothing", Arbiter::kNone, {{"replica-paused", 0}}},
                      DataCluster{"fencing", Arbiter::kFencing, {{"primary-cut-off", 0}}},
                      DataCluster{"three_nodes", Arbiter::kThirdNode, {{"primary-off", 0}}},
                      DataCluster{"a_witness_and_fencing", Arbiter::kWitnessAndFencing, {}}),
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
