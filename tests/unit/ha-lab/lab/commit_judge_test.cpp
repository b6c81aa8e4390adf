// The judge of a database's commits finds what it is there for.
#include "tests/ha-lab/lab/commit_judge.hpp"

#include <gtest/gtest.h>

namespace hb::lab {
namespace {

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
