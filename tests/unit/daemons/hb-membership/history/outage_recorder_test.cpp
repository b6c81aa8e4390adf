#include "daemons/hb-membership/history/outage_recorder.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "proto/codec.hpp"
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
    void look() {
        recorder_.look(status_, [](const GroupName&) { return false; }, now_, wall_ms_);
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
        recorder_.see({web().name, now_ - took, now_, is_loss, true});
        web().cause.kind = cause;
        lasts(1min);
    }
    void starts_again(bool is_respawn) {
        const auto kept = proto::decode<OutageRecord>(proto::encode(recorder_.record()));
        recorder_ = OutageRecorder(kept.value(), is_respawn, now_, wall_ms_);
    }
    void boots_and_finds(GroupState on_peer) {
        now_ = MonoTime(20s);
        wall_ms_ += 3'600'000;
        starts_again(false);
        Report report;
        report.groups[web().name].state = on_peer;
        recorder_.see(control::kB, report);
        web().state = GroupState::kStarting;
        recovers_after(3s);
    }
    [[nodiscard]] std::string entries() const {
        std::string text;
        for (const Interruption& entry : recorder_.record().ended)
            text += fmt::format("{} {};", entry.is_planned ? "move" : "outage",
                                entry.to_ms - entry.from_ms);
        return text;
    }

    ClusterStatus status_ = control::two_nodes();
    ClusterStatus well_;
    MonoTime now_{1000s};
    std::int64_t wall_ms_ = 1'790'000'000'000;
    OutageRecorder recorder_{std::nullopt, false, now_, wall_ms_};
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
        EXPECT_TRUE(recorder_.take_change());
        EXPECT_EQ(recorder_.record().ongoing.has_value(), is_down);
        ++wall_ms_;
        lasts(1h);
        EXPECT_FALSE(recorder_.take_change());
        EXPECT_EQ(recorder_.next_deadline(), kForever);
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

TEST_F(RecordOfOutages, CountsNothingWhileThePeerMayBeServing) {
    for (const bool has_vote : {false, true}) {
        status_.nodes[1].status = NodeStatus::kDead;
        web().state = GroupState::kStopped;
        if (has_vote) status_.witness.emplace().vote = control::kA;
        recovers_after(1min);
        EXPECT_EQ(entries(), has_vote ? "outage 60000;" : "");
    }
}

TEST_F(RecordOfOutages, LeavesOutMaintenance) {
    web().maintenance = true;
    web().state = GroupState::kStopped;
    lasts(1h);
    web().maintenance = false;
    lasts(1s);
    recorder_.see({web().name, now_ - 1h, now_, false, false});
    status_ = well_;
    look();
    EXPECT_EQ(entries(), "move 1000;");
}

TEST_F(RecordOfOutages, CountsAPowerCutOnlyIfNoNodeKeptServing) {
    boots_and_finds(GroupState::kRunning);
    recorder_.stop(now_);
    boots_and_finds(GroupState::kStopped);
    EXPECT_EQ(entries(), "");
    boots_and_finds(GroupState::kStopped);
    ASSERT_EQ(entries(), "outage 23000;");
    EXPECT_TRUE(recorder_.record().ended[0].began_unseen);
}

TEST_F(RecordOfOutages, AnOutageGoesOnThroughRestarts) {
    recorder_.see_split_brain(web().name, "node2", wall_ms_);
    web().unreachable = true;
    lasts(10s);
    starts_again(true);
    lasts(10s);
    recorder_.stop(now_);
    lasts(10s);
    starts_again(false);
    recovers_after(10s);
    EXPECT_EQ(entries(), "outage 40000;");
    EXPECT_EQ(recorder_.record().splits.size(), 1U);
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
    for (std::size_t i = 0; i <= OutageRecord::kMostEnded; ++i) {
        moves(CauseKind::kMove, 1s);
        recorder_.see_split_brain(std::to_string(i), "node2", wall_ms_);
    }
    starts_again(true);
    EXPECT_EQ(recorder_.record().began_ms, first_ms);
}

}  // namespace
}  // namespace hb::membership
