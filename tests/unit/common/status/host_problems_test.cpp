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
        EXPECT_TRUE(ids.insert(problem.id).second) << problem.id;
        EXPECT_TRUE(texts.insert(problem.text).second) << problem.text;
        EXPECT_TRUE(problem.text.contains("node2") && problem.text.ends_with(": why"));
        EXPECT_TRUE(problem.remedy.starts_with("on node2, "));
        EXPECT_FALSE(problem.is_outage);
    }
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
