#include "common/status/host_problems.hpp"

#include <gtest/gtest.h>

#include <set>

#include "proto/codec.hpp"

namespace hb {
namespace {

TEST(HostProblems, EachKindHasItsOwnIdSentenceAndNamesTheNode) {
    const auto [first, last] = values_of(HostTrouble::Kind{});
    std::set<std::string> ids, texts;
    for (int kind = static_cast<int>(first); kind <= static_cast<int>(last); ++kind) {
        const Problem problem =
            problem_of({static_cast<HostTrouble::Kind>(kind), "thing", "why"}, "node2");
        // It is local data with another remedy.
        const bool is_own = kind != static_cast<int>(HostTrouble::Kind::kWrittenMount);
        EXPECT_EQ(ids.insert(problem.id).second, is_own) << problem.id;
        EXPECT_EQ(texts.insert(problem.text).second, is_own) << problem.text;
        EXPECT_TRUE(problem.text.contains("node2") && problem.text.ends_with(": why"));
        EXPECT_TRUE(problem.remedy.starts_with("on node2, "));
        EXPECT_FALSE(problem.is_outage);
    }
}

TEST(HostProblems, APlaceOfLocalDataIsNamedOnceByItsHighestDirectory) {
    using enum HostTrouble::Kind;
    ClusterStatus status;
    status.nodes.resize(2);
    for (NodeSummary& node : status.nodes)
        node.status = NodeStatus::kActive;
    status.nodes[0].troubles = {{kLocalData, "/srv/data/1", ""}, {kLocalData, "volume:db", ""}};
    status.nodes[1].troubles = {{kLocalData, "/srv/data", ""},
                                {kLocalData, "volume:db", ""},
                                {kWrittenMount, "/srv/data2", ""},
                                {kWeakKey, "", ""}};
    Problems found;
    add_local_data_problems(status, found);
    ASSERT_EQ(found.size(), 3U);
    EXPECT_TRUE(found[0].remedy.contains("local_data /srv/data'"));
    EXPECT_TRUE(found[1].remedy.contains(":ro"));
    EXPECT_TRUE(found[2].remedy.contains("local_data volume:db'"));
}

TEST(HostProblems, AKindOfALaterVersionIsReadAsOther) {
    const ChecksTopic sent{.troubles = {{static_cast<HostTrouble::Kind>(200), "new", "thing"},
                                        {HostTrouble::Kind::kDaemonCrashes, "hb-comm", ""}}};
    const Result<ChecksTopic> read = proto::decode<ChecksTopic>(proto::encode(sent));
    ASSERT_TRUE(read) << read.error().text;
    EXPECT_EQ(read->troubles.at(0), (HostTrouble{HostTrouble::Kind::kUnknown, "new", "thing"}));
    EXPECT_EQ(read->troubles.at(1), sent.troubles.at(1));
}

}  // namespace
}  // namespace hb
