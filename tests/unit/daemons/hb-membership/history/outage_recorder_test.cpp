#include "daemons/hb-membership/history/outage_recorder.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "proto/codec.hpp"
#include "tests/unit/daemons/hb-membership/history/history_views.hpp"
#include "tests/unit/tools/control/scene.hpp"

namespace hb::membership {
namespace {

class RecordOfOutages : public testing::Test {
  protected:
    RecordOfOutages() {
        status_.groups.pop_back();
        well_ = status_;
        lasts(1min);
    }
    GroupSummary& web() { return status_.groups.front(); }
    [[nodiscard]] Instant instant() const { return {now_, wall_ms_ * 1'000'000}; }
    void look() { history_.look(status_, instant()); }
    void says(NodeId node, GroupState state, Duration ago = {},
              const GroupName& group = "10.0.0.5") {
        Report report;
        report.groups[group].state = state;
        report.groups[group].transition = {1, 1, 1};
        history_.see(node, report, {now_ - ago, instant().wall_ns});
    }
    void runs_twice(const GroupName& group) {
        says(control::kA, GroupState::kRunning, {}, group);
        history_.see_silence(control::kB, now_, instant());
        says(control::kB, GroupState::kRunning, {}, group);
    }
    void lasts(Duration time) {
        look();
        now_ += time;
        wall_ms_ += to_ms(time);
        look();
    }
    void recovers_after(Duration time) {
        lasts(time);
        status_ = well_;
        lasts(1min);
    }
    void moves(CauseKind cause, Duration took, bool is_loss = false) {
        says(owner_, GroupState::kRunning, took);
        if (is_loss) history_.see_silence(owner_, now_ - took, instant());
        says(owner_, GroupState::kStopped, took);
        owner_ = owner_ == control::kA ? control::kB : control::kA;
        says(owner_, GroupState::kRunning);
        web().cause.kind = cause;
        lasts(1min);
    }
    void starts_again(bool is_respawn) {
        const auto kept = proto::decode<OutageRecord>(proto::encode(history_.record()));
        history_ = History(control::kA, settings_, kept.value(), is_respawn, instant());
    }
    void boots_and_finds(GroupState on_peer) {
        now_ = MonoTime(20s);
        wall_ms_ += 3'600'000;
        starts_again(false);
        says(control::kB, on_peer);
        web().state = GroupState::kStarting;
        recovers_after(3s);
    }
    [[nodiscard]] std::string entries() const {
        std::string text;
        for (const Interruption& entry : history_.record().ended)
            text += fmt::format("{} {};", entry.is_planned ? "move" : "outage",
                                entry.to_ms - entry.from_ms);
        return text;
    }

    ClusterStatus status_ = control::two_nodes();
    ClusterStatus well_;
    MonoTime now_{1000s};
    std::int64_t wall_ms_ = 1'790'000'000'000;
    NodeId owner_ = control::kA;
    config::Settings settings_ = hb::test::pair_with({"10.0.0.5"});
    History history_{control::kA, settings_, std::nullopt, false, instant()};
};

TEST_F(RecordOfOutages, TellsPlansFromFailures) {
    moves(CauseKind::kMove, 9s);
    moves(CauseKind::kHealth, 4ms);
    moves(CauseKind::kPreferredUnable, 1s, true);
    moves(CauseKind::kMove, 40s);
    EXPECT_EQ(entries(), "move 9000;outage 4;outage 1000;outage 40000;");
}

TEST_F(RecordOfOutages, DoesNotChangeWhileNothingHappens) {
    for (const bool is_down : {false, true}) {
        web().unreachable = is_down;
        lasts(1min);
        EXPECT_TRUE(history_.take_change());
        EXPECT_EQ(history_.record().ongoing.has_value(), is_down);
        ++wall_ms_;
        lasts(1h);
        EXPECT_FALSE(history_.take_change());
        EXPECT_EQ(history_.next_deadline(), kForever);
    }
}

TEST_F(RecordOfOutages, CountsBlockedWritesButNotASlowReplica) {
    DataReport primary;
    primary.token = "t";
    primary.entry.copy = 1;
    primary.role = DataRole::kPrimary;
    primary.is_blocked = true;
    for (const Duration wait : {3s, 8s}) {
        DataSummary& data = status_.data.emplace_back();
        data.group = web().name;
        data.record.set = {{control::kA, 1}};
        data.copies = {{control::kA, primary}};
        recovers_after(wait);
    }
    EXPECT_EQ(entries(), "outage 8000;");
}

TEST_F(RecordOfOutages, CountsAStallFromItsBeginning) {
    says(owner_, GroupState::kRunning);
    lasts(1min);
    Report report;
    report.groups["10.0.0.5"].state = GroupState::kRunning;
    report.groups["10.0.0.5"].conditions.add({ConditionKind::kStalled});
    history_.see(owner_, report, instant());
    web().unreachable = true;
    recovers_after(20s);
    EXPECT_EQ(entries(), "outage 30000;");
}

TEST_F(RecordOfOutages, CountsNothingWhileThePeerMayBeServing) {
    for (const bool has_vote : {false, true}) {
        status_.nodes[1].status = NodeStatus::kDead;
        web().state = GroupState::kStopped;
        if (has_vote) status_.witness.emplace().vote = control::kA;
        recovers_after(1min);
        EXPECT_EQ(entries(), has_vote ? "outage 60000;" : "");
    }
}

TEST_F(RecordOfOutages, LeavesOutWhatAnAdminHasStoppedInMaintenance) {
    says(owner_, GroupState::kRunning);
    web().is_stopped = true;
    web().maintenance = true;
    web().state = GroupState::kStopped;
    says(owner_, GroupState::kStopped);
    lasts(1h);
    web().is_stopped = false;
    web().maintenance = false;
    lasts(1s);
    says(owner_, GroupState::kRunning);
    status_ = well_;
    look();
    EXPECT_EQ(entries(), "move 1000;");
}

TEST_F(RecordOfOutages, CountsAPowerCutOnlyIfNoNodeKeptServing) {
    boots_and_finds(GroupState::kRunning);
    history_.stop(now_);
    boots_and_finds(GroupState::kStopped);
    EXPECT_EQ(entries(), "");
    boots_and_finds(GroupState::kStopped);
    ASSERT_EQ(entries(), "outage 23000;");
    EXPECT_TRUE(history_.record().ended[0].began_unseen);
}

TEST_F(RecordOfOutages, AnOutageGoesOnThroughRestarts) {
    runs_twice(web().name);
    web().unreachable = true;
    lasts(10s);
    starts_again(true);
    lasts(10s);
    history_.stop(now_);
    lasts(10s);
    starts_again(false);
    recovers_after(10s);
    EXPECT_EQ(entries(), "outage 40000;");
    EXPECT_EQ(history_.record().splits.size(), 1U);
}

TEST_F(RecordOfOutages, AStepOfTheClockChangesNoLength) {
    web().unreachable = true;
    lasts(5s);
    wall_ms_ += 86'400'000;
    recovers_after(5s);
    EXPECT_EQ(entries(), "outage 10000;");
}

TEST_F(RecordOfOutages, IsBounded) {
    const std::int64_t first_ms = wall_ms_;
    for (std::size_t i = 0; i <= OutageRecord::kMostEnded; ++i)
        moves(CauseKind::kMove, 1s);
    for (std::size_t i = 0; i <= OutageRecord::kMostSplits; ++i)
        runs_twice(std::to_string(i));
    starts_again(true);
    EXPECT_EQ(history_.record().began_ms, first_ms);
}

}  // namespace
}  // namespace hb::membership
