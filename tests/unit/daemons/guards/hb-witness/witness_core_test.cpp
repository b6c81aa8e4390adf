// WitnessCore: Q4, between two nodes that talk to it by hand.
#include "daemons/guards/hb-witness/witness_core.hpp"

#include <gtest/gtest.h>

#include "common/base/version.hpp"
#include "common/compat/releases.hpp"
#include "daemons/guards/hb-witness/read_pace.hpp"

namespace hb::witness {
namespace {

constexpr Duration kDeadtime = 1s;
constexpr WitnessWord kWith1{4}, kWith2{7}, kWithout1{6};

struct Witnessed {
    WitnessCore core{{.cluster = 7, .generation = 5, .session = {1, 99}}, {}, kStart};
    static constexpr MonoTime kStart = MonoTime{} + 1000s;
    MonoTime now = kStart;
    Duration deadtime = kDeadtime;  // as the nodes say it
    bool disk_works = true;
    std::array<bool, 2> is_idle{}, waits{};  // said by each node
    std::array<bool, 2> is_deaf{};
    std::array<std::uint64_t, 2> claims{};
    struct End {
        wire::WitnessTalk talk;
        wire::SendTimes times;
        WitnessFrame heard;  // newest answer
        std::uint64_t generation = 3;
        Session session{1, 1};
    };
    std::array<End, 2> ends;

    void carry_out(const WitnessCore::Out& actions) {
        for (const WitnessAction& action : actions) {
            if (const auto* keep = std::get_if<KeepBallot>(&action);
                keep != nullptr && disk_works) {
                WitnessCore::Out more;
                core.kept(keep->ballot, now, more);
                carry_out(more);
            }
            const auto* to = std::get_if<SendToNode>(&action);
            if (to == nullptr || is_deaf.at(rank(to->node))) continue;
            End& end = ends.at(rank(to->node));
            if (end.talk.hear(to->header, to->frame, end.session, end.times, now))
                end.heard = to->frame;
        }
    }
    void says(std::size_t node, WitnessWord word, bool alone = false) {
        End& end = ends.at(node);
        const FrameHeader header{.cluster = 7,
                                 .sender = node_id(node),
                                 .generation = end.generation,
                                 .session = end.session,
                                 .sequence = end.times.newest() + 1};
        end.times.sent(header.sequence, now);
        WitnessFrame frame{.deadtime = deadtime,
                           .word = word,
                           .alone = alone,
                           .is_idle = is_idle.at(node),
                           .waits = waits.at(node),
                           .claimed_round = claims.at(node)};
        end.talk.answer(frame, now);
        WitnessCore::Out actions;
        core.heard(header, frame, now, actions);
        carry_out(actions);
    }
    void pass(Duration d) {
        const MonoTime end = now + d;
        while (core.next_deadline() <= end) {
            now = std::max(now, core.next_deadline());
            WitnessCore::Out actions;
            core.on_deadline(now, actions);
            carry_out(actions);
        }
        now = end;
    }
    // Both, or one of them, every quarter of a deadtime.
    void talk(Duration d, std::initializer_list<std::size_t> nodes, WitnessWord word,
              bool alone = false) {
        for (Duration t{}; t < d; t += kDeadtime / 4) {
            for (const std::size_t node : nodes)
                says(node, word, alone);
            pass(kDeadtime / 4);
        }
    }
};

TEST(WitnessCore, GivesItsVoteToTheNodeThatIsLeft) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    EXPECT_EQ(w.core.ballot(), (Ballot{kWith1, std::nullopt}));
    EXPECT_TRUE(w.ends[0].heard.hears_both);
    w.talk(500ms, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt) << "the other one may still be there";
    w.talk(1s, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, node_id(1));
    EXPECT_EQ(w.ends[1].heard.vote, node_id(1)) << "it is told";
}

TEST(WitnessCore, GrantsAClaimOnlyWhileTheOtherNodeIsSilent) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(2s, {1}, kWith1, /*alone=*/true);
    w.claims[0] = 3;
    w.talk(2s, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot(), (Ballot{kWith1, node_id(1)}));
    w.talk(2s, {0}, kWith1, /*alone=*/true);
    const Ballot granted{WitnessWord::with(3), node_id(0)};
    EXPECT_EQ(w.core.ballot(), granted);
    for (const std::uint64_t round : {std::uint64_t{3}, ~std::uint64_t{0}}) {
        w.claims[1] = round;
        w.talk(2s, {1}, kWith1, /*alone=*/true);
        EXPECT_EQ(w.core.ballot(), granted) << round;
    }
}

TEST(WitnessCore, IsNotKeptBusyByADeadtimeOfNanoseconds) {
    Witnessed w;
    w.deadtime = Duration(1);
    w.says(0, kWith1);
    w.says(0, kWith1);
    ASSERT_NE(w.core.next_deadline(), kForever);
    WitnessCore::Out actions;
    w.core.on_deadline(w.core.next_deadline(), actions);
    EXPECT_EQ(w.core.next_deadline(), kForever);
}

TEST(WitnessCore, HasOneVoteInARound) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(2s, {1}, kWith1, /*alone=*/true);
    w.talk(3s, {0}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, node_id(1));
    w.talk(1s, {0, 1}, kWith2);
    EXPECT_EQ(w.core.ballot(), (Ballot{kWith2, std::nullopt}));
}

TEST(WitnessCore, GivesItToNoNodeThatHasCompanyOrDoesNotAsk) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(3s, {1}, kWith1);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt);
    w.talk(3s, {1}, kWithout1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt);
}

TEST(WitnessCore, GivesItForWhatNoNodeRuns) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.waits[1] = true;
    w.talk(3s, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt) << "the other one runs something";
    w.is_idle[0] = true;
    w.talk(500ms, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, node_id(1));
}

TEST(WitnessCore, BelievesThatANodeIsIdleOnlyFromItsAnswer) {
    Witnessed w;
    w.is_idle[0] = w.waits[1] = true;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(500ms, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt) << "it may have begun something since";
}

// Node 0 hears nothing any more: its frames answer none that left since.
TEST(WitnessCore, BelievesADeafNodeThatIsAlone) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.is_idle[0] = w.waits[1] = w.is_deaf[0] = true;
    w.talk(500ms, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, node_id(1));
}

TEST(WitnessCore, BeginsARoundForBothOnly) {
    Witnessed w;
    w.talk(3s, {0}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot(), Ballot{});
}

TEST(WitnessCore, TellsNothingThatIsNotOnDisk) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.disk_works = false;
    w.talk(3s, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.ends[1].heard.vote, std::nullopt);
    w.disk_works = true;
    w.talk(2s, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.ends[1].heard.vote, node_id(1)) << "it is tried again";
}

TEST(WitnessCore, DoesNotSupportTheLoserOfAVoteThatWaitsForTheDisk) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.disk_works = false;
    w.talk(2s, {1}, kWith1, /*alone=*/true);
    const std::uint64_t answered = w.ends[0].heard.sequence;
    w.talk(2s, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.ends[0].heard.sequence, answered);
    EXPECT_EQ(w.ends[1].heard.sequence, w.ends[1].times.newest()) << "the winner keeps its groups";
    EXPECT_FALSE(w.ends[1].heard.hears_both);
    w.disk_works = true;
    w.talk(2s, {0, 1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.ends[0].heard.vote, node_id(1));
    EXPECT_TRUE(w.ends[0].heard.hears_both);
}

TEST(WitnessCore, ReportsALostNodeThatHoldsGroupsAgain) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(2s, {1}, kWith1, /*alone=*/true);
    const auto is_reported = [&](std::initializer_list<std::size_t> nodes) {
        w.talk(2s, nodes, kWithout1, /*alone=*/true);
        return w.ends[0].heard.vote_ignored;
    };
    EXPECT_FALSE(is_reported({0, 1})) << "both have set the witness aside after its vote";
    w.claims[0] = 3;
    EXPECT_FALSE(is_reported({0}));
    ASSERT_EQ(w.core.ballot().vote, node_id(0));
    w.is_idle[1] = true;
    EXPECT_FALSE(is_reported({0, 1}));
    w.is_idle[1] = false;
    EXPECT_TRUE(is_reported({0, 1}));
    EXPECT_FALSE(is_reported({0}));
}

TEST(WitnessCore, TellsOfAClaimThatWaitsBehindAnotherBallotUntilTheNodesMeet) {
    Witnessed w;
    w.disk_works = false;
    w.talk(2s, {0, 1}, kWith1);
    w.claims[0] = 3;
    w.talk(2s, {0}, kWithout1, /*alone=*/true);
    w.claims[0] = 0;
    w.talk(2s, {0, 1}, kWithout1, /*alone=*/true);
    EXPECT_TRUE(w.ends[1].heard.declared_lost);
    EXPECT_FALSE(w.ends[0].heard.declared_lost);
    EXPECT_TRUE(w.ends[0].heard.vote_ignored);
    w.talk(2s, {0, 1}, kWithout1);
    EXPECT_FALSE(w.ends[1].heard.declared_lost);
}

TEST(WitnessCore, SavesAClaimIfTheDiskGetsRoomAfterTheLostNodeHasBooted) {
    Witnessed w;
    w.disk_works = false;
    w.talk(2s, {0, 1}, kWith1);
    w.claims[0] = 3;
    w.talk(2s, {0}, kWithout1, /*alone=*/true);
    w.talk(2s, {0, 1}, kWithout1, /*alone=*/true);
    w.disk_works = true;
    w.talk(2s, {0, 1}, kWithout1, /*alone=*/true);
    EXPECT_EQ(w.ends[1].heard.word, WitnessWord::with(3));
    EXPECT_EQ(w.ends[1].heard.vote, node_id(0));
}

TEST(WitnessCore, DoesNotOfferItselfWhileItCannotBeginARound) {
    Witnessed w;
    w.disk_works = false;
    w.talk(2s, {0, 1}, kWith1);
    EXPECT_FALSE(w.ends[0].heard.hears_both);
    EXPECT_FALSE(w.ends[1].heard.hears_both);
    EXPECT_TRUE(w.ends[0].heard.hears_peer) << "so hactl lost is refused";
    w.talk(2s, {0}, kWith1);
    EXPECT_FALSE(w.ends[0].heard.hears_peer);
}

TEST(WitnessCore, TellsItsRelease) {
    static_assert(release_number("1.2.30~rc4") == 1'002'030);
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    EXPECT_EQ(w.ends[0].heard.release, release_number(kVersion));
}

TEST(WitnessCore, JudgesNoNodeByAPauseOfItsOwn) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.now += 10s;  // it did not run
    w.says(1, kWith1, /*alone=*/true);
    w.talk(750ms, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, std::nullopt);
    w.talk(1s, {1}, kWith1, /*alone=*/true);
    EXPECT_EQ(w.core.ballot().vote, node_id(1));
}

TEST(WitnessCore, VotesInAFloodOfRecordings) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    const FrameHeader old{.cluster = 7, .generation = 3, .session = {1, 1}, .sequence = 2};
    for (int beat = 0; beat < 6; ++beat) {
        WitnessCore::Out to_stranger;
        for (int copy = 0; copy < 1000; ++copy)
            ASSERT_FALSE(
                w.core.heard(old, {.session = {1, 99}, .sequence = 1}, w.now, to_stranger));
        w.talk(kDeadtime / 4, {1}, kWith1, /*alone=*/true);
    }
    EXPECT_EQ(w.ends[1].heard.vote, node_id(1));
}

TEST(WitnessCore, HearsANodeThatLostItsDisk) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    w.talk(2s, {1}, kWith1);
    ASSERT_FALSE(w.core.hears(node_id(0)));
    w.ends[0] = Witnessed::End();
    w.ends[0].generation = 1;
    w.ends[0].session = {1, 2};
    w.talk(500ms, {0, 1}, kWith1);
    EXPECT_TRUE(w.core.hears(node_id(0)));
}

TEST(ReadPace, OnlyAWitnessOfManyClustersAtRestWaits) {
    ReadPace pace;
    const MonoTime now = Witnessed::kStart;
    pace.note_deadtime(30s);
    EXPECT_EQ(pace.wait(3, now), 0ms);
    EXPECT_EQ(pace.wait(100, now), 30ms);
    pace.note_deadtime(1s);
    pace.note_deadtime(30s);
    pace.hurry(now);
    EXPECT_EQ(pace.wait(100, now + 999ms), 0ms);
    EXPECT_EQ(pace.wait(100, now + 1s), 4ms);
}

TEST(WitnessCore, BelievesNoRecording) {
    Witnessed w;
    w.talk(2s, {0, 1}, kWith1);
    WitnessCore again({.cluster = 7, .generation = 6, .session = {1, 100}}, w.core.ballot(), w.now);
    WitnessCore::Out out;
    WitnessFrame old{.deadtime = kDeadtime, .session = {1, 99}, .sequence = 1, .word = kWith1};
    old.alone = true;
    for (std::uint64_t n = 100; n < 110; ++n) {
        w.now += 250ms;
        again.heard(
            {.cluster = 7, .sender = node_id(0), .generation = 3, .session = {1, 1}, .sequence = n},
            old, w.now, out);
        again.on_deadline(w.now, out);
    }
    EXPECT_FALSE(again.hears(node_id(0)));
    EXPECT_EQ(again.ballot().vote, std::nullopt);
}

}  // namespace
}  // namespace hb::witness
