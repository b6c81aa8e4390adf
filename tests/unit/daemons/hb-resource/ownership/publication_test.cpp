// Publication: what goes out, when, and what may wait.
#include "daemons/hb-resource/ownership/publication.hpp"

#include "tests/unit/daemons/hb-resource/ownership/ownership_parts.hpp"

namespace hb::resource::test {
namespace {

std::optional<ipc::Publish> published(Parts& a) {
    std::vector<OwnershipAction> out;
    a.publication.publish(a.publication.make(kStart), out);
    return out.empty() ? std::nullopt : std::optional(std::get<ipc::Publish>(out.front()));
}

TEST(Publication, AReportGoesOutWhenItChanged) {
    Parts a;
    a.enter({kB, kA});
    ASSERT_TRUE(published(a));
    EXPECT_EQ(published(a), std::nullopt);
    a.becomes(GroupState::kStopped);
    const auto news = published(a);
    ASSERT_TRUE(news);
    EXPECT_EQ(news->report->groups.at("g").state, GroupState::kStopped);
    EXPECT_FALSE(news->may_wait);
}

TEST(Publication, APromiseForAFirstRowMayWait) {
    Parts a;
    a.enter({kB, kA});
    published(a);
    a.accepts({.version = 1, .owner = kB, .pred = 0});
    EXPECT_TRUE(published(a)->may_wait);
    a.accepts({.version = 2, .owner = kC, .pred = 1});
    EXPECT_FALSE(published(a)->may_wait) << "a start may rest on it";
}

TEST(Publication, OnlyAStartByAFirstRowAmongManyGroupsLeavesAfterAPause) {
    const auto pauses = [](int groups, std::uint64_t pred, bool has_other_news) {
        OwnershipSettings settings = three_nodes();
        for (int n = 1; n < groups; ++n)
            settings.groups.push_back({std::to_string(n), kB});
        Parts a(settings);
        a.enter({kB, kA});
        a.becomes(GroupState::kStopped);
        published(a);
        a.accepts({.version = pred + 1, .owner = kA, .pred = pred});
        a.becomes(GroupState::kStarting);
        if (has_other_news) a.becomes(GroupState::kStopped, "1");
        const ipc::Publish news = published(a).value_or(ipc::Publish{});
        EXPECT_TRUE(news.report && !news.may_wait);
        return news.only_starts;
    };
    EXPECT_TRUE(pauses(32, 0, false));
    EXPECT_FALSE(pauses(31, 0, false));
    EXPECT_FALSE(pauses(32, 1, false));
    EXPECT_FALSE(pauses(32, 0, true));
}

TEST(Publication, NothingIsSaidBeforeTheLastLifeIsKnown) {
    Parts a;
    a.known.membership_there = false;
    EXPECT_EQ(published(a), std::nullopt);
    EXPECT_EQ(a.publication.hello().report, std::nullopt);
    a.known.membership_there = true;
    EXPECT_TRUE(a.publication.adopt({}));
    EXPECT_FALSE(a.publication.adopt({})) << "only once";
    ASSERT_TRUE(published(a));
    EXPECT_TRUE(a.publication.hello().report);
}

}  // namespace
}  // namespace hb::resource::test
