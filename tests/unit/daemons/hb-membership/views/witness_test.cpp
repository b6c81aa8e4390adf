// Witness: the word of one node, while the other one and the witness say this and that.
#include "daemons/hb-membership/views/witness.hpp"

#include <gtest/gtest.h>

namespace hb::membership {
namespace {

using Step = WitnessWord::Step;

struct Node {
    static constexpr MonoTime kStart = MonoTime{} + 1000s;
    static MembershipSettings with(WitnessWord word) {
        MembershipSettings s;
        s.self = node_id(0);
        s.node_names = {"a", "b"};
        s.deadtime = 1s;
        s.keepalive = 100ms;
        s.witness = true;
        s.witness_word = word;
        return s;
    }
    MembershipSettings settings;
    Peers peers = Peers(2);
    MonoTime now = kStart;
    bool disk_works = true;
    Duration round_trip = 1ms;
    bool is_by_group = false;
    std::vector<Event> events;
    View view{.id = {.number = 1}, .members = {{node_id(0), {}}, {node_id(1), {}}}};
    Witness witness{settings, peers};

    explicit Node(WitnessWord word = {}) : settings(with(word)) {}
    Node(const Node&) = delete;

    void other_says(WitnessWord word, std::optional<bool> hears_witness = true) {
        Peer& b = peers[1];
        b.hearing = ipc::Hearing::kHeard;
        b.head.hears_us = true;
        b.published.view = Versioned<ViewTopic>{{}, {}};
        b.published.view->value.witness = word;
        b.published.view->value.hears_witness = hears_witness;
    }
    void other_is_lost() {
        peers[1].hearing = ipc::Hearing::kSilent;
        view.members = {{node_id(0), {}}};
    }
    void witness_says(WitnessWord word, std::optional<NodeId> vote = {}, bool hears_both = true) {
        witness.heard({.received = now,
                       .frame = {.word = word, .vote = vote, .hears_both = hears_both},
                       .acknowledged_sent = now - round_trip,
                       .is_by_group = is_by_group});
    }
    // One look; the other node has had all that was sent before.
    void look() {
        if (peers[1].heard()) witness.acknowledged(now - 1ns);
        const auto word = witness.step(view, kStart, Witness::Pace::kFree, now);
        if (word && disk_works) witness.kept(*word, now, events);
        now += 100ms;
    }
    void looks(int times) {
        for (int i = 0; i < times; ++i)
            look();
    }
    void hears_witness_for_a_while() {
        for (int i = 0; i < 30; ++i) {
            witness_says({});
            look();
        }
    }
    [[nodiscard]] WitnessDoubt doubt() const {
        return witness.view().value_or(WitnessView{}).doubt;
    }
    [[nodiscard]] std::uint64_t word() const { return witness.word().number; }
};

constexpr WitnessWord kWithout0{3}, kWith1{4}, kParting1{5}, kWithout1{6};

TEST(Witness, TwoNodesWithoutAWordBeginWithTheSame) {
    Node a;
    a.look();
    EXPECT_EQ(a.word(), 0U) << "alone it takes none";
    a.other_says({});
    a.look();
    EXPECT_EQ(a.witness.word(), kWithout0);
    Node late;
    late.other_says(kWith1);
    late.look();
    EXPECT_EQ(late.witness.word(), kWith1) << "or with that of the other one";
}

TEST(Witness, CountsWhenAllHaveHeardEachOtherForAWhile) {
    Node a(kWithout0);
    a.other_says(kWithout0);
    for (int i = 0; i < 15; ++i) {
        a.witness_says({});
        a.look();
    }
    EXPECT_EQ(a.witness.word(), kWithout0);
    for (int i = 0; i < 15; ++i) {
        a.witness_says({});
        a.look();
    }
    EXPECT_EQ(a.witness.word(), kWith1);
}

TEST(Witness, IsBehindUntilItHasEnteredTheRound) {
    Node a(kWith1);
    a.other_says(kWithout0);
    a.witness_says({});
    a.look();
    EXPECT_TRUE(a.witness.view().value_or(WitnessView{}).is_behind);
    a.other_says(kWith1);
    a.witness_says(kWith1);
    a.look();
    EXPECT_FALSE(a.witness.view().value_or(WitnessView{}).is_behind);
}

TEST(Witness, DoesNotCountIfItsAnswersComeTooLate) {
    Node a(kWithout0);
    a.other_says(kWithout0);
    a.round_trip = 850ms;
    a.hears_witness_for_a_while();
    EXPECT_EQ(a.witness.word(), kWithout0);
    EXPECT_EQ(a.doubt(), WitnessDoubt::kTooFar);
}

TEST(Witness, DoesNotCountIfTheOtherNodeDoesNotHearIt) {
    Node a(kWithout0);
    a.other_says(kWithout0, false);
    a.hears_witness_for_a_while();
    EXPECT_EQ(a.witness.word(), kWithout0);
    EXPECT_EQ(a.doubt(), WitnessDoubt::kOtherNode);
}

TEST(Witness, DoesNotCountIfTheOtherNodeHasNoLineForIt) {
    Node a(kWithout0);
    a.other_says(kWithout0, std::nullopt);
    a.hears_witness_for_a_while();
    EXPECT_EQ(a.witness.word(), kWithout0);
}

// The other node has begun a round just as this one lost its line, and cannot leave it alone.
TEST(Witness, ANodeWithoutTheLineGoesThroughTheRoundOfTheOtherNode) {
    Node a(kWithout0);
    a.settings.witness = false;
    a.other_says(kWith1, std::nullopt);
    a.looks(10);
    EXPECT_EQ(a.witness.word(), kParting1);
    a.other_says(kParting1, std::nullopt);
    a.looks(10);
    EXPECT_EQ(a.witness.word(), kWithout1);
    EXPECT_FALSE(a.witness.matters());
}

TEST(Witness, BehindAGroupItCountsWithAWarning) {
    Node a(kWithout0);
    a.other_says(kWithout0);
    a.is_by_group = true;
    a.hears_witness_for_a_while();
    EXPECT_EQ(a.witness.word(), kWith1);
    EXPECT_EQ(a.doubt(), WitnessDoubt::kByGroup);
}

TEST(Witness, IsSetAsideInStep) {
    Node a(kWith1);
    a.other_says(kWith1);
    a.witness_says(kWith1);
    for (int i = 0; i < 30; ++i)
        a.look();  // nothing of the witness
    EXPECT_EQ(a.witness.word(), kParting1) << "and no further while the other one is behind";
    a.other_says(kParting1);
    a.look();
    a.look();
    EXPECT_EQ(a.witness.word(), kWithout1);
}

TEST(Witness, StaysAsItIsWhileTheNodesDoNotHearEachOther) {
    Node a(kWith1);
    a.other_is_lost();
    for (int i = 0; i < 30; ++i)
        a.look();
    EXPECT_EQ(a.witness.word(), kWith1);
}

TEST(Witness, IsNotSetAsideForATimeInWhichTheOtherNodeWasOutOfReachToo) {
    for (Duration cut = 0ms; cut <= 3s; cut += 50ms) {
        Node a(kWith1);
        a.other_says(kWith1);
        a.witness_says(kWith1);
        a.look();
        a.now += cut;
        a.looks(10);
        EXPECT_EQ(a.witness.word(), kWith1) << to_string(cut);
        a.looks(3);
        EXPECT_EQ(a.witness.word(), kParting1) << to_string(cut);
    }
}

TEST(Witness, TheMomentsOfContactOfALooseCableDoNotAddUp) {
    Node a(kWith1);
    a.other_says(kWith1);
    for (int cut = 0; cut < 20; ++cut) {
        a.looks(4);
        a.now += 400ms;
    }
    EXPECT_EQ(a.witness.word(), kWith1);
}

TEST(Witness, IsSetAsideOverASlowLineToo) {
    Node a(kWith1);
    a.other_says(kWith1);
    for (int frame = 0; frame < 14; ++frame) {
        a.look();
        a.now += 500ms;
    }
    EXPECT_EQ(a.witness.word(), kParting1);
}

TEST(Witness, ItsSilenceCountsOnlyOnceBothNodesAreInTheRound) {
    Node a(kWith1);
    a.other_says(kWithout0);
    a.looks(30);
    a.other_says(kWith1);
    a.looks(9);
    EXPECT_EQ(a.witness.word(), kWith1);
}

TEST(Witness, TheLoserOfAVoteDoesNotCountACutAsWaiting) {
    Node a(kWith1);
    a.other_says(kWithout1);
    a.look();
    a.now += 600ms;
    a.looks(9);
    EXPECT_EQ(a.witness.word(), kWith1);
    a.looks(8);
    EXPECT_EQ(a.witness.word(), kWithout1);
}

TEST(Witness, OnlyTheHolderOfAnUnusedVoteBeginsTheNextRound) {
    for (const std::size_t holder : {0U, 1U}) {
        Node a(kWith1);
        a.other_says(kWith1);
        a.witness_says(kWith1, node_id(holder));
        a.looks(3);
        EXPECT_EQ(a.witness.word(), holder == 0 ? kWithout1.next() : kWith1);
    }
}

TEST(Witness, AWordThatTheWitnessHasLeftBehindAllowsNothingUntilThePeerHasItToo) {
    Node a(kWithout0);
    a.other_is_lost();
    a.witness_says(kWith1);
    a.look();
    EXPECT_EQ(a.witness.standing().word.step(), Step::kNone);
    a.other_says(kWithout0);
    a.look();
    EXPECT_EQ(a.witness.standing().word, kWithout0);
}

TEST(Witness, ALineThatIsRemovedBeforeThereWasAWordForbidsNothing) {
    Node a;
    EXPECT_EQ(a.witness.standing().word.step(), Step::kNone);
    a.settings.witness = false;
    EXPECT_EQ(a.witness.standing().word.step(), Step::kWithout);
}

TEST(Witness, WithItsVoteANodeGoesOnAlone) {
    Node a(kWith1);
    a.other_is_lost();
    a.witness_says(kWith1, node_id(1), false);
    a.look();
    EXPECT_EQ(a.witness.word(), kWith1);
    EXPECT_TRUE(a.witness.standing().supports_other);
    a.witness_says(kWith1, node_id(0), false);
    a.look();
    EXPECT_EQ(a.witness.word(), kWithout1);
    EXPECT_TRUE(a.witness.standing().voted);
    ASSERT_EQ(a.events.size(), 1U);
    EXPECT_EQ(a.events.front().id, "witness-vote");
}

TEST(Witness, TheNextProcessOfTheWinnerWaitsForTheHandoverToo) {
    Node a(kWithout1);
    a.other_is_lost();
    a.witness_says(kWith1, node_id(0), false);
    EXPECT_EQ(a.witness.standing().voted, a.now);
}

TEST(Witness, SaysNothingThatIsNotOnDisk) {
    Node a(kWith1);
    a.disk_works = false;
    a.other_is_lost();
    a.witness_says(kWith1, node_id(0), false);
    a.look();
    EXPECT_EQ(a.witness.word(), kWith1);
    EXPECT_EQ(a.witness.step(a.view, Node::kStart, Witness::Pace::kFree, a.now), std::nullopt)
        << "asked once";
    EXPECT_EQ(a.witness.step(a.view, Node::kStart, Witness::Pace::kFree, a.now + 1s), kWithout1)
        << "and again";
}

TEST(Witness, ALineThatIsGoneEndsItInStep) {
    Node a(kWith1);
    a.settings.witness = false;
    a.other_says(kWith1);
    a.witness_says(kWith1);
    a.look();
    a.look();
    EXPECT_EQ(a.witness.word(), kParting1);
    EXPECT_TRUE(a.witness.matters());
    a.other_says(kParting1);
    a.look();
    a.look();
    EXPECT_EQ(a.witness.word(), kWithout1);
    EXPECT_FALSE(a.witness.matters());
}

TEST(Witness, ClaimsALaterRoundOnlyIfNoOrdinaryVoteCanCome) {
    Node a(WitnessWord::with(1));
    a.other_is_lost();
    a.witness_says(WitnessWord::with(1));
    a.witness.follow_loss(true);
    EXPECT_EQ(a.witness.claimed_round(), 0U);
    a.witness_says(WitnessWord::with(1), node_id(1));
    a.witness.follow_loss(true);
    EXPECT_EQ(a.witness.claimed_round(), 3U);
    a.witness_says(WitnessWord::with(3), node_id(0));
    a.look();
    EXPECT_EQ(a.witness.word(), WitnessWord::with(3).next().next());
}

TEST(Witness, DropsItsClaimWhenTheLostNodeIsHeard) {
    Node a(WitnessWord::with(1));
    a.other_is_lost();
    a.witness_says(WitnessWord::with(1), node_id(1));
    a.witness.follow_loss(true);
    a.other_says(WitnessWord::with(1));
    a.witness_says(WitnessWord::with(3), node_id(0));
    a.witness.follow_loss(true);
    a.look();
    EXPECT_EQ(a.witness.word(), WitnessWord::with(1));
}

// The other node may be writing its claimed vote to a slow disk while the two meet.
TEST(Witness, AVoteInALaterRoundEndsTheSupport) {
    Node a(WitnessWord::with(1));
    a.other_says(WitnessWord::with(1));
    a.witness_says(WitnessWord::with(3), node_id(1));
    a.look();
    EXPECT_TRUE(a.witness.standing().supports_other);
}

}  // namespace
}  // namespace hb::membership
