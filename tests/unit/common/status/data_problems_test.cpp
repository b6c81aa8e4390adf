#include "common/status/data_problems.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb {
namespace {

using testing::ElementsAre;

class DataProblems : public testing::Test {
  protected:
    DataProblems() {
        status_.nodes = {{.name = "node1"}, {.name = "node2"}};
        status_.groups = {{.name = "g", .label = "db"}};
        data_.record = {.id = {64, 2}, .set = {{node_id(0), 1}, {node_id(1), 1}}, .lineage = "l"};
        for (const DataRole role : {DataRole::kPrimary, DataRole::kReplica})
            data_.copies.push_back({node_id(data_.copies.size()),
                                    DataReport{.entry = {.record = data_.record, .copy = 1},
                                               .role = role,
                                               .state = CopyState::kGood,
                                               .token = "t"}});
    }
    std::vector<std::string> found() {
        Problems problems;
        add_data_problems(status_, data_, problems);
        std::vector<std::string> lines;
        for (const Problem& p : problems)
            lines.push_back(p.id + ": " + p.text + (p.details.empty() ? "" : " | " + p.details));
        return lines;
    }
    DataReport& report(std::size_t node) { return data_.copies.at(node).report.value(); }

    ClusterStatus status_;
    DataSummary data_{.name = "postgresql::15/main", .group = "g", .failover = DataFailover::kVote};
};

TEST_F(DataProblems, TwoCopiesInSyncAreWell) {
    EXPECT_THAT(found(), ElementsAre());
}

TEST_F(DataProblems, ServersThatAreUnreadyUnequalOrDueForARestartAreNamed) {
    using testing::AllOf;
    using testing::HasSubstr;
    using testing::StartsWith;
    report(0).server.traits = {{"files:pg_hba.conf", 1}, {"work_mem", 2}};
    EXPECT_THAT(found(), ElementsAre()) << "an older release says nothing";
    report(1).server.traits = {{"files:pg_hba.conf", 1}};
    EXPECT_THAT(found(),
                ElementsAre(AllOf(StartsWith("data-settings-differ"), HasSubstr("work_mem"))));
    report(1).server.traits = {{"files:pg_hba.conf", 3}, {"work_mem", 2}};
    EXPECT_THAT(found(), ElementsAre(HasSubstr("pg_hba.conf")));
    status_.nodes[0].record.group_files.groups = {{.group = "g"}};
    EXPECT_THAT(found(), ElementsAre());
    report(0).server.restart_due = "new programs";
    report(1).server.unready = "a typo";
    EXPECT_THAT(found(), ElementsAre(StartsWith("data-restart-due"), StartsWith("data-not-ready")));
}

TEST_F(DataProblems, ALonePrimaryIsOfferedARestartThatNeedsNoReplica) {
    const auto offers_it = [&] {
        Problems problems;
        add_data_problems(status_, data_, problems);
        return std::ranges::any_of(problems, [](const Problem& problem) {
            return problem.id == "data-restart-due" && problem.remedy.contains("hactl restart db");
        });
    };
    report(0).server.restart_due = "listen_addresses";
    EXPECT_FALSE(offers_it());
    data_.record.set.pop_back();
    EXPECT_TRUE(offers_it());
}

TEST_F(DataProblems, ABlockedPrimaryNamesItsReplica) {
    report(0).is_blocked = true;
    data_.copies[1].report.reset();
    EXPECT_THAT(
        found(),
        ElementsAre("data-waits: writes to db are blocked while the primary waits for node2"));
}

TEST_F(DataProblems, OneCopyComesWithTheProgressOfTheOther) {
    data_.record.id.number++;
    data_.record.set.pop_back();
    report(1).state = CopyState::kRebuilding;
    report(1).progress = 40;
    EXPECT_THAT(found(), ElementsAre("data-one-copy: the data of db has only one up-to-date copy, "
                                     "which is on node1 | node2: being "
                                     "rebuilt, 40 %"));
}

TEST_F(DataProblems, TwoRecordsWithOneNumberAreASplitBrain) {
    report(1).entry.record.set = {{node_id(1), 1}};
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("data-split-brain")));
}

TEST_F(DataProblems, AFullDatabaseIsNotToBeRebuiltFromAnEmptyOne) {
    report(0).is_empty = true;
    report(1).is_empty = false;
    report(1).state = CopyState::kForeign;
    report(1).needs_admin = true;
    Problems problems;
    add_data_problems(status_, data_, problems);
    EXPECT_TRUE(problems.at(0).remedy.contains("hactl data force"));
    EXPECT_FALSE(problems.at(0).remedy.contains("hactl data rebuild"));
}

TEST_F(DataProblems, AReplicaThatHasYieldedIsNoReserve) {
    data_.record.yielded = {node_id(1)};
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("data-no-failover")));
}

TEST_F(DataProblems, AMirrorNamesItsLinkAndItsResync) {
    using enum DiskState;
    report(0).mirror = report(1).mirror = {kUpToDate, kUpToDate, MirrorLink::kConnected};
    EXPECT_THAT(found(), ElementsAre());
    report(0).mirror = {kUpToDate, kInconsistent, MirrorLink::kConnected};
    report(1).mirror = {kInconsistent, kUpToDate, MirrorLink::kConnected};
    report(1).state = CopyState::kRebuilding;
    report(1).progress = 40;
    EXPECT_THAT(found(), ElementsAre("data-one-copy: the data of db has only one up-to-date copy, "
                                     "which is on node1 | node2: "
                                     "secondary, Inconsistent, Connected, resync at 40 %"));
}

TEST_F(DataProblems, ASplitBrainIsNamedOnce) {
    for (const std::size_t node : {0U, 1U}) {
        report(node).role = DataRole::kReplica;
        report(node).state = CopyState::kSplit;
        report(node).mirror = {DiskState::kUpToDate, DiskState::kOutdated, MirrorLink::kStandAlone};
    }
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("data-split-brain")));
}

}  // namespace
}  // namespace hb
