// What one core makes of stops, restarts and the requests of peers (O1 to O5).
#include <gtest/gtest.h>

#include "tests/unit/daemons/hb-resource/ownership/ownership_scene.hpp"

namespace hb::resource {
namespace {

using namespace test;
using ipc::RequestKind;

// Node b asks a for something, in a report of the given view.
void peer_asks(Scene& a, std::uint32_t kind, const ViewId& view, Incarnation of_a = {7, 1}) {
    Report report{.incarnation = {7, 1}, .view = view};
    report.groups["g"] = {.bar = 1, .state = GroupState::kStopped};
    report.asks = PassedRequest{.to = kA,
                                .incarnation = of_a,
                                .serial = 1,
                                .kind = kind,
                                .scope = std::to_underlying(ipc::Scope::kAll),
                                .target = kB,
                                .stay = true};
    a.tell(ipc::PeerReport{.peer = kB, .report = report});
}

TEST(OwnershipOrders, AStopCountsWhenItIsOnDisk) {
    Scene a(kA);
    a.runs();
    a.peer_reports(GroupState::kStopped, 1);
    EXPECT_TRUE(a.ask(RequestKind::kStop, ipc::Scope::kGroup).ok);
    EXPECT_EQ(a.mine().state, GroupState::kStopping);
    a.tell(ipc::Stored{StateFile::kOrders, "ha-suite orders 1\n"});
    EXPECT_TRUE(a.core().report().has_unsaved_orders);
    OwnershipSettings booted = settings(kA);
    booted.stored.files = {{StateFile::kOrders, a.stored(StateFile::kOrders)}};
    a.tell(ipc::Stored{StateFile::kOrders, a.stored(StateFile::kOrders)});
    EXPECT_FALSE(a.core().report().has_unsaved_orders);

    Scene again(kA, booted);
    again.starts();
    EXPECT_EQ(again.mine().state, GroupState::kStopped);
    EXPECT_TRUE(again.ask(RequestKind::kStart, ipc::Scope::kGroup).ok);
    EXPECT_EQ(again.mine().state, GroupState::kStarting);
}

TEST(OwnershipOrders, ANewLifeWaitsForTheWriteOfItsPredecessor) {
    OwnershipSettings again = settings(kA);
    again.stored.files = {{StateFile::kOrders, "ha-suite orders 1\n\x08\x01", /*is_awaited=*/true}};
    Scene a(kA, again);
    a.both_up();
    EXPECT_TRUE(a.core().report().standby_persists);
    EXPECT_TRUE(a.core().report().has_unsaved_orders);
    a.tell(ipc::Stored{StateFile::kOrders, again.stored.files.front().text});
    EXPECT_FALSE(a.core().report().has_unsaved_orders);
}

TEST(OwnershipOrders, NoServiceIsRestartedThatWouldNotStartAgain) {
    Scene a(kA);
    a.runs();
    a.tell(ipc::FilesStanding{1, {{.group = "g", .failed_test = "a typo"}}});
    EXPECT_FALSE(a.ask(RequestKind::kRestart, ipc::Scope::kGroup).ok);
    EXPECT_EQ(a.mine().state, GroupState::kRunning);
    EXPECT_TRUE(
        a.ask({.kind = RequestKind::kRestart, .scope = ipc::Scope::kGroup, .force = true}).ok);
    EXPECT_EQ(a.mine().state, GroupState::kStopping);
}

TEST(OwnershipOrders, APeersRequestCountsOnceAndOnlyInItsViewAndForThisProcess) {
    constexpr auto kStandby = std::to_underlying(RequestKind::kStandby);
    Scene a(kA);
    a.runs();
    peer_asks(a, kStandby, {.number = 9});
    peer_asks(a, kStandby, a.view().id, {6, 1});
    EXPECT_FALSE(a.core().report().standby);
    peer_asks(a, kStandby, a.view().id);
    EXPECT_TRUE(a.core().report().standby);
    EXPECT_FALSE(a.did<ipc::AdminAnswer>());
    a.ask(RequestKind::kActive);
    peer_asks(a, kStandby, a.view().id);
    EXPECT_FALSE(a.core().report().standby);
}

TEST(OwnershipOrders, EveryKindFromAPeerIsAnsweredAndFewAreCarriedOut) {
    using enum RequestKind;
    for (std::uint32_t kind = 0; kind < 40; ++kind) {
        Scene a(kA);
        a.runs();
        peer_asks(a, kind, a.view().id);
        const bool is_allowed = kind == std::to_underlying(kStandby) ||
                                kind == std::to_underlying(kActive) ||
                                kind == std::to_underlying(kCleanup);
        EXPECT_EQ(a.core().report().answers.at(0).ok, is_allowed) << kind;
    }
}

TEST(OwnershipOrders, ARequestThatGetsNoAnswerIsWithdrawn) {
    Scene a(kA);
    a.runs();
    const ipc::AdminRequest request{.id = 3, .kind = RequestKind::kCleanup, .node = kB};
    a.peer_reports(GroupState::kStopped, 1);
    a.forget();
    a.tell(request);
    EXPECT_TRUE(a.core().report().asks);
    a.run(ipc::kPassedPatience);
    EXPECT_FALSE(a.took<ipc::AdminAnswer>().at(0).ok);
    EXPECT_FALSE(a.core().report().asks);
}

}  // namespace
}  // namespace hb::resource
