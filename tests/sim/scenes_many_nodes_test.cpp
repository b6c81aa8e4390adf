// What one failure costs sixteen nodes, in views and in frames: it grows with their number, not
// with its square. Counts, never times.
#include <gtest/gtest.h>

#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

constexpr std::size_t kNodes = 16;
constexpr std::size_t kLeft = kNodes - 1;
// Of each node its report for the view, and that of what it promised since. Either may be repeated
// before it is acknowledged. Thirty seeds gave 44 to 55 frames.
constexpr std::size_t kMostReports = 4 * kLeft;

class ManyNodes : public Scene {
  protected:
    // Groups are spread over the nodes; "g" is a's. Frames take different times, so that no two
    // nodes lose the dead one at the same instant.
    void settled_with(std::size_t groups, const std::set<NodeId>& before_v7 = {}) {
        settled(kNodes, [&](ClusterConfig& c) {
            c.before_v7 = before_v7;
            c.quorum = true;
            c.keepalive = 200ms;
            c.link.delay = {1ms, 5ms, 0ns, 0};
            for (std::size_t i = 1; i < groups; i++)
                c.groups.push_back(
                    {.name = fmt::format("g{}", i),
                     .preferred = node_id(i % kNodes),
                     .address = IpAddress::v4(0x0a000064 + static_cast<std::uint32_t>(i))});
        });
        count_views();
    }
    static std::set<NodeId> every_other(std::size_t first) {
        std::set<NodeId> half;
        for (std::size_t n = first; n < kNodes; n += 2)
            half.insert(node_id(n));
        return half;
    }
    // Until the takeover is over, with all that is said of it afterwards.
    void power_off(char who) {
        const std::uint64_t before = cluster_->network().reports_sent();
        off_ = world_.now();
        node(who).power_off();
        run_for(2s);
        reports_ = cluster_->network().reports_sent() - before;
        EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
    }

    WorldTime off_{};
    std::uint64_t reports_ = 0;
};

TEST_F(ManyNodes, OneViewForTheDeathOfTheCoordinator) {
    settled_with(1);
    power_off('a');
    EXPECT_EQ(views_->views_accepted(), kLeft);  // each accepts one
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(reports_, kMostReports);
}

TEST_F(ManyNodes, OneViewForTheDeathOfAnother) {
    settled_with(1);
    power_off('h');
    EXPECT_EQ(views_->views_accepted(), kLeft);
    nothing_moved();
    EXPECT_LE(reports_, kMostReports);
}

TEST_F(ManyNodes, OneViewForTheGoodbyeOfTheCoordinator) {
    settled_with(1);
    node('a').stop_suite();
    run_for(2s);
    EXPECT_EQ(views_->views_accepted(), kLeft);
    EXPECT_EQ(owner().size(), 1U);
}

// Half of them are of an older version, which makes views as it always did.
TEST_F(ManyNodes, AnOlderCoordinatorDies) {
    settled_with(1, every_other(0));
    power_off('a');
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->started.at(id('b')) - off_, 1s + 100ms);
}

TEST_F(ManyNodes, AnOlderOneIsTheNextCoordinator) {
    settled_with(1, every_other(1));
    power_off('a');
    EXPECT_EQ(owner(), "b");
    EXPECT_LE(diary_->started.at(id('b')) - off_, 1s + 100ms);
}

// Which node dies, and how many milliseconds later: at several places between two heartbeats.
class ManyGroups : public ManyNodes, public testing::WithParamInterface<std::tuple<char, int>> {};

// The next owner is known before the new view is: no node has to ask for an address once more. A
// node that accepts the view while it still hears the dead one says at once when that ends (G3).
TEST_P(ManyGroups, AreTakenOverAtOnce) {
    const auto [who, later] = GetParam();
    settled_with(4 * kNodes);
    run_for(later * 1ms);
    power_off(who);
    EXPECT_EQ(views_->views_accepted(), kLeft);
    EXPECT_EQ(diary_->started.size(), 4U);
    for (const auto& [node, started] : diary_->started)
        EXPECT_LE(started - off_, 1s + 20ms) << cluster_->config().node_name(node);
    EXPECT_LE(reports_, 2 * kMostReports);  // four of them begin something
}

INSTANTIATE_TEST_SUITE_P(ManyNodes, ManyGroups,
                         testing::Combine(testing::Values('a', 'h'), testing::Values(0, 350, 725)));

}  // namespace
}  // namespace hb::sim
