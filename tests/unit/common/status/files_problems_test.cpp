#include "common/status/files_problems.hpp"

#include <gtest/gtest.h>

namespace hb {
namespace {

// Two nodes have agreed on the same files, and `alpha` runs the group.
class FilesProblems : public testing::Test {
  protected:
    FilesProblems() {
        for (const char* name : {"alpha", "beta"}) {
            NodeSummary& node = status.nodes.emplace_back();
            node.name = name;
            node.in_view = true;
            node.record.group_files.groups = {{.group = "web", .digest = 10, .agreed = {1, 10}}};
        }
    }
    GroupFilesState& of(std::size_t n) { return status.nodes[n].record.group_files.groups[0]; }
    std::string ids() {
        GroupSummary group;
        group.name = "web";
        group.owner = node_id(0);
        found.clear();
        add_files_problems(status, group, found);
        std::string all;
        for (const Problem& problem : found)
            all += problem.id;
        return all;
    }
    bool advises(const char* words) {
        return ids() == "group-files-differ" && found[0].remedy.contains(words);
    }

    ClusterStatus status;
    Problems found;
};

TEST_F(FilesProblems, EqualFilesOrNoneAreNoProblem) {
    EXPECT_EQ(ids(), "");
    status.nodes[1].record = {};
    EXPECT_EQ(ids(), "group-files-unchecked");
    status.nodes[1].in_view = false;
    EXPECT_EQ(ids(), "");
    status.nodes[0].record = {};
    EXPECT_EQ(ids(), "");
}

TEST_F(FilesProblems, ADifferenceNamesAPathAndWaitsUnlessACopyHasFailed) {
    of(1).digest = 11;
    of(0).differences = {{node_id(1), 11, 1, "/etc/web/a"}};
    ASSERT_EQ(ids(), "group-files-differ");
    EXPECT_TRUE(found[0].text.contains("/etc/web/a"));
    EXPECT_GT(found[0].grace, 0s);
    of(1).digest = 12;
    of(1).not_copied = "the disk is full";
    ASSERT_EQ(ids(), "group-files-differ");
    EXPECT_FALSE(found[0].text.contains("/etc/web/a")) << "that comparison is out of date";
    EXPECT_TRUE(found[0].text.contains(of(1).not_copied));
    EXPECT_EQ(found[0].grace, 0s);
}

TEST_F(FilesProblems, ANewHostGetsTheFilesOfItsPeer) {
    of(1) = {.group = "web", .digest = 11};
    of(1).is_new = true;
    EXPECT_TRUE(advises("'hactl apply --files web' on alpha"));
}

TEST_F(FilesProblems, TheRemedyForSingleFilesNeverForces) {
    of(1).digest = 11;
    of(1).differences = {{node_id(0), 10, 2, "/etc/web/a"}};
    EXPECT_TRUE(advises("'hactl apply --files web' on alpha"));
    of(1).differences[0].own_changes = 2;
    EXPECT_TRUE(advises("'hactl apply --files web' on beta"));
    of(1).differences[0].own_changes = of(1).differences[0].conflicts = 1;
    EXPECT_TRUE(advises("--resolve"));
    EXPECT_FALSE(advises("--force"));
}

TEST_F(FilesProblems, TwoOwnersChangesNeedAChoiceOfOneSide) {
    of(1).digest = 11;
    of(1).differences = {{node_id(0), 10, 2, "/etc/web/a", 1}};
    of(0).is_all_or_none = true;
    EXPECT_TRUE(advises("--resolve"));
    of(1).is_all_or_none = true;
    EXPECT_TRUE(advises("--force"));
    of(1).differences[0].conflicts = 0;
    EXPECT_FALSE(advises("--force"));
    of(1).differences[0].own_changes = 1;
    EXPECT_TRUE(advises("--force"));
}

TEST_F(FilesProblems, TheRemedySaysWhyFilesCannotBeCompared) {
    of(1).digest = 11;
    of(0).differences = {{node_id(1), 11, 0, "a weak key"}};
    EXPECT_TRUE(advises("a weak key"));
    EXPECT_FALSE(advises("hactl diff"));
}

TEST_F(FilesProblems, APathIsNamedIfNoNodeHasIt) {
    status.groups.emplace_back().name = "web";
    of(0).missing = {"/etc/a", "/etc/b"};
    of(1).missing = {"/etc/b"};
    of(1).digest = 11;
    const std::vector<std::string> named = paths_that_no_node_has(status);
    ASSERT_EQ(named.size(), 1U);
    EXPECT_TRUE(named[0].contains("/etc/b"));
}

TEST_F(FilesProblems, FilesThatFailOrCannotBeRead) {
    of(1).test_failure = "no certificate";
    EXPECT_EQ(ids(), "group-files-test-fails");
    of(1).is_on_trial = true;
    EXPECT_EQ(ids(), "");
    of(1).digest = 0;
    EXPECT_EQ(ids(), "group-files-unchecked");
    of(1).unusable = "a setuid file";
    EXPECT_EQ(ids(), "group-files-unusable");
}

}  // namespace
}  // namespace hb
