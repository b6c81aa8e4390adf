// Scenes of two nodes with a witness: the table of docs/guide/witness.md. The group has no address,
// so only the vote keeps it from running twice.
#include <gtest/gtest.h>

#include "tests/sim/checkers/rest_checker.hpp"
#include "tests/sim/scene.hpp"

namespace hb::sim {
namespace {

class WitnessScene : public Scene {
  protected:
    void SetUp() override {
        settled(2, [](ClusterConfig& c) {
            c.witness = true;
            c.keepalive = 150ms;
            c.groups.front().has_address = false;
        });
        run_for(4s);
        ASSERT_EQ(node('a').witness_word().step(), WitnessWord::Step::kWith);
        ASSERT_EQ(owner(), "a");
        diary_->started.clear();
    }
    SimWitness& witness() { return *cluster_->witness(); }
    void heal() {
        cluster_->network().heal_all();
        witness().repair();
    }
    void ignore_quorum(char name) {
        cluster_->wish(id(name), ipc::RequestKind::kQuorumIgnore);
        run_for(1s);
    }
};

TEST_F(WitnessScene, WhateverBecomesOfTheWitnessNothingMoves) {
    Faults faults(*cluster_);
    for (std::size_t i = 0; i < 1400; ++i) {
        const FaultKind kinds[] = {FaultKind::kWitnessOff, FaultKind::kWitnessCut,
                                   FaultKind::kWitnessFrozen, FaultKind::kWitnessDisk};
        faults.inject(kinds[i % std::size(kinds)]);
        run_for(world_.prng().between(0ms, 4s));
    }
    nothing_moved();
}

TEST_F(WitnessScene, TheOwnerDies) {
    node('a').power_off();
    run_for(800ms);
    EXPECT_EQ(owner(), "");
    run_for(250ms);
    EXPECT_EQ(owner(), "b") << "soon after the deadtime";
    witness().power_off();
    run_for(5s);
    EXPECT_EQ(owner(), "b") << "which needs the witness no more";
}

TEST_F(WitnessScene, AVoteThatIsNotOnDiskIsNotGiven) {
    witness().fill_disk(true);
    run_for(5s);
    nothing_moved();
    node('a').power_off();
    run_for(5s);
    EXPECT_EQ(owner(), "");
    EXPECT_EQ(gate_reason('b'), "the witness has not voted for the takeover");
    witness().fill_disk(false);
    run_for(1500ms);
    EXPECT_EQ(owner(), "b") << "the witness tries again each second";
}

TEST_F(WitnessScene, TheNodesLoseEachOther) {
    split();
    run_for(5s);
    nothing_moved();
    EXPECT_EQ(gate_reason('b'), "the witness has not voted for the takeover");
    witness().power_off();
    run_for(3s);
    EXPECT_EQ(owner(), "") << "neither can know";
    ignore_quorum('b');
    EXPECT_EQ(owner(), "b") << "an admin knows";
}

// The witness's word that it hears both outlasts the first reload by a deadtime.
class WitnessRemoval : public WitnessScene,
                       public testing::WithParamInterface<std::tuple<char, char, int>> {};

TEST_P(WitnessRemoval, EitherNodeServesAloneAfterwards) {
    const auto [first, dead, milliseconds_between] = GetParam();
    const auto other = [](char name) { return name == 'a' ? 'b' : 'a'; };
    run_for(10s);
    for (const char name : {first, other(first)}) {
        node(name).write_witness_line(false);
        node(name).reload();
        run_for(1ms * milliseconds_between);
    }
    run_for(2s);
    witness().power_off();
    nothing_moved();
    node(dead).power_off();
    run_for(5s);
    EXPECT_EQ(owner(), std::string(1, other(dead)));
}

INSTANTIATE_TEST_SUITE_P(OneAfterTheOther, WitnessRemoval,
                         testing::Combine(testing::Values('a', 'b'), testing::Values('a', 'b'),
                                          testing::Values(0, 100, 300, 5000)));

class HastyRounds : public Scene {};

// Without Q12, b begins a round although a has no line, as release 0.5.0 does.
TEST_F(HastyRounds, ANodeWithoutTheLineLetsItsPeerLeaveThem) {
    settled(2, [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = 150ms;
        c.drop_membership.q12_in_time = true;
    });
    run_for(14s);
    const std::uint64_t round = node('b').witness_word().round();
    for (const char name : {'a', 'b'}) {
        node(name).write_witness_line(false);
        node(name).reload();
        run_for(5s);
    }
    ASSERT_GT(node('b').witness_word().round(), round);
    node('a').power_off();
    run_for(5s);
    EXPECT_EQ(owner(), "b");
}

class SlowStopsWithAWitness : public Scene {};

TEST_F(SlowStopsWithAWitness, ARemovedGroupIsHeldUntilItHasStopped) {
    settled(2, [](ClusterConfig& c) {
        c.witness = true;
        c.keepalive = 150ms;
        c.groups.front().has_address = false;
        c.agents.stop = {200ms, 200ms, 0ns, 0};
    });
    run_for(4s);
    split();
    run_for(3s);
    node('a').write_groups({"g"});
    node('a').reload();
    run_for(150ms);
    EXPECT_FALSE(diary_->started.contains(id('b')));
    run_for(3s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(WitnessScene, WhatOneNodeGivesUpTheOtherStarts) {
    split();
    run_for(3s);
    node('a').kernel().faults(0).start_fails = true;
    node('a').kernel().dies(0, 0);
    run_for(3s);
    EXPECT_EQ(owner(), "b");
}

// O5, Q14. The witness has voted for b, which the admin then declares lost on a.
class LostWithTheVote : public Scene {
  protected:
    // To drop Q14 is also to have a witness of an earlier release.
    void both_are_off(bool drops_q14 = false, bool drops_o5 = false, bool drops_pending = false) {
        settled(2, [=](ClusterConfig& c) {
            c.witness = true;
            c.keepalive = 150ms;
            c.groups.front().has_address = false;
            c.drop_membership.q14_claim = drops_q14;
            c.drop_resource.o5_witness = drops_o5;
            c.drop_witness.q14_pending = drops_pending;
        });
        run_for(4s);
        node('a').power_off();
        run_for(4s);
        node('b').power_off();
    }
    void boots(char name) {
        node(name).boot();
        run_for(10s);
    }
    void goes_on_alone(char name) {
        boots(name);
        ASSERT_EQ(owner(), "");
        cluster_->ask(id(name),
                      {.kind = ipc::RequestKind::kLost, .target = id(name == 'a' ? 'b' : 'a')});
        run_for(3s);
        ASSERT_EQ(owner(), std::string(1, name));
    }
    void returns_behind_a_cut(char name) {
        diary_->started.clear();
        split();
        boots(name);
    }
};

TEST_F(LostWithTheVote, TheLostNodeWaitsBehindACutAndCanTakeOverAfterIt) {
    both_are_off();
    goes_on_alone('a');
    returns_behind_a_cut('b');
    cluster_->network().heal_all();
    run_for(2s);
    nothing_moved();
    node('a').power_off();
    run_for(4s);
    EXPECT_EQ(owner(), "b");
    EXPECT_TRUE(node('b').has_vote());
}

TEST_F(LostWithTheVote, AClaimThatIsSavedAfterTheNodesHaveMetOnlyCostsThemRounds) {
    both_are_off();
    SimWitness& witness = *cluster_->witness();
    witness.fill_disk(true);
    goes_on_alone('a');
    boots('b');
    witness.fill_disk(false);
    EXPECT_TRUE(not_at_rest(*cluster_).value_or("").starts_with("Q4"));
    run_for(60s);
    EXPECT_EQ(not_at_rest(*cluster_), std::nullopt);
    node('a').power_off();
    run_for(4s);
    EXPECT_EQ(owner(), "b");
}

TEST_F(LostWithTheVote, OnlyTheSurvivorStartsAloneAfterAnotherPowerCut) {
    both_are_off();
    goes_on_alone('a');
    node('a').power_off();
    cluster_->witness()->power_off();
    cluster_->witness()->boot(false);
    returns_behind_a_cut('b');
    EXPECT_EQ(owner(), "");
    boots('a');
    EXPECT_EQ(owner(), "a");
}

TEST_F(LostWithTheVote, TheLaterOfTwoDeclarationsCounts) {
    both_are_off();
    goes_on_alone('a');
    node('a').power_off();
    goes_on_alone('b');
    returns_behind_a_cut('a');
    EXPECT_EQ(owner(), "b");
}

TEST_F(LostWithTheVote, AWitnessThatReturnsLaterIsToldThen) {
    both_are_off();
    cluster_->witness()->power_off();
    goes_on_alone('a');
    cluster_->witness()->boot(false);
    run_for(4s);
    returns_behind_a_cut('b');
    nothing_moved();
}

TEST_F(LostWithTheVote, AClaimThatWaitsForTheDiskHoldsTheLostNodeBackUntilTheNodesMeet) {
    both_are_off();
    cluster_->witness()->fill_disk(true);
    goes_on_alone('a');
    returns_behind_a_cut('b');
    cluster_->network().heal_all();
    run_for(5s);
    nothing_moved();
    node('a').power_off();
    node('b').power_off();
    boots('b');
    EXPECT_EQ(owner(), "b") << "the nodes have set the witness aside";
}

TEST_F(LostWithTheVote, AnUnsavedClaimOutlastsARebootOfTheSurvivor) {
    both_are_off();
    cluster_->witness()->fill_disk(true);
    goes_on_alone('a');
    node('a').power_off();
    boots('a');
    returns_behind_a_cut('b');
    EXPECT_EQ(owner(), "");
}

TEST_F(LostWithTheVote, WithoutWordOfAnUnsavedClaimBothRunTheGroup) {
    both_are_off(/*drops_q14=*/false, /*drops_o5=*/false, /*drops_pending=*/true);
    cluster_->witness()->fill_disk(true);
    goes_on_alone('a');
    returns_behind_a_cut('b');
    EXPECT_TRUE(cluster_->violation()) << owner();
    cluster_.reset();
}

TEST_F(LostWithTheVote, WithoutAClaimTheSurvivorStopsWhenTheWitnessHearsTheLostNode) {
    both_are_off(/*drops_q14=*/true);
    goes_on_alone('a');
    returns_behind_a_cut('b');
    EXPECT_EQ(owner(), "b");
}

TEST_F(LostWithTheVote, WithoutEitherRuleBothRunTheGroup) {
    both_are_off(/*drops_q14=*/true, /*drops_o5=*/true);
    goes_on_alone('a');
    returns_behind_a_cut('b');
    EXPECT_TRUE(cluster_->violation()) << owner();
    cluster_.reset();
}

// Of what is lost and comes back: "-a" power off, "+a" on, "!a" on with a new disk, "~a" paused,
// "^a" goes on, ".a" stopped in order, "a|b" cut (w: the witness), "a<b" only what b sends is lost,
// "=" all cables whole, "?a" declared lost. After each word some deadtimes pass; behind a comma
// none do.
struct Row {
    const char* lost;
    const char* owner;  // "a?": nothing moved; "1": any one of them
};

void PrintTo(const Row& row, std::ostream* out) {
    *out << row.lost;
}

constexpr Row kRows[] = {
    {"-w", "a?"},
    {"-w +w", "a?"},
    {"-w !w", "a?"},
    {"~w ^w", "a?"},
    {"-w -a", "b"},
    {"-w -b", "a?"},
    {"-a", "b"},
    {"-a -w", "b"},
    {"-a -w +a", "b"},
    {"-a -b +a", ""},
    {"-a -b +b", "b"},
    {"-a -w -b +b", "b"},
    {"-b", "a?"},
    {"-b ?b a|b +b", "a?"},
    {"-b ?b -w !w a|b +b", "a?"},
    {"-w -b +w ?b a|b +b", "a?"},
    {"-w -b ?b +w a|b +b = -a", "b"},
    {"-w -b +w ?b,+b -a", "b"},
    {"-w -b +w ?b -w +b +w -a", "b"},
    {"-a -b !a ?b a|b +b", "a"},
    {"-a ~b +a ?b a|b ^b", "a"},
    {"-b -w", "a?"},
    {"-b -a +b", ""},
    {"-a,-w", ""},
    {"-a,-w +w", "b"},
    {"-b,-w", ""},
    {"-b,-w +w", "a"},
    {"-b,-w +b", "1"},
    {"a|b,a|w", "b"},
    {"a|b,a|w =", "b"},
    {"a|b,b|w", "a?"},
    {"a|b,a|w,b|w", ""},
    {"a|b,a|w,b|w =", "1"},
    {"a|b", "a?"},
    {"a|b =", "a?"},
    {"a|b -a", "b"},
    {"a|b -b", "a?"},
    {"a|b -w", ""},
    {"a|b -w +w", "1"},
    {"a|b -w =", "1"},
    {"a|w", "a?"},
    {"b|w", "a?"},
    {"a|w -a", "b"},
    {"a|w -b", "a?"},
    {"~a ^a", "b"},
    {".a .b +a", ""},
    {"-a,-b,-w +w,+a,+b", "1"},
    {"-a,-b,-w +w,+b", "b"},
    {"-a,-b,-w +b", ""},
    {"-a,-b !a", ""},
    {"a<b,a<w", "b"},
    {"a<b,a<w =", "b"},
    {"b<a,b<w", "a?"},
};

class WitnessRow : public WitnessScene, public testing::WithParamInterface<Row> {
  protected:
    void carry_out(std::string_view what) {
        if (what == "=") return heal();
        if (what == "?a") return declare_lost('a', 'b');
        if (what == "?b") return declare_lost('b', 'a');
        const char how = what.front();
        const char who = what.back();
        if (what.size() == 3) return cut(what[0], what[2], what[1] == '|');
        if (who == 'w') {
            how == '-'   ? witness().power_off()
            : how == '~' ? witness().freeze(true)
            : how == '^' ? witness().freeze(false)
                         : witness().boot(how == '!');
            return;
        }
        Node& n = node(who);
        how == '-'    ? n.power_off()
        : how == '~'  ? n.freeze(Freeze::kMachine)
        : how == '^'  ? n.thaw()
        : how == '.'  ? n.stop_suite()
        : n.powered() ? n.start_suite()
                      : n.boot(how == '!');
    }

  private:
    void declare_lost(char lost, char on) {
        cluster_->ask(id(on), {.kind = ipc::RequestKind::kLost, .target = id(lost)});
    }
    void cut(char one, char other, bool both_ways) {
        if (other == 'w') return witness().cut(id(one), !both_ways, false);
        cluster_->network().cut(id(other), id(one));
        if (both_ways) cluster_->network().cut(id(one), id(other));
    }
};

TEST_P(WitnessRow, EndsAsDocumented) {
    const auto& [lost, owner_then] = GetParam();
    std::string word;
    for (const char* c = lost;; ++c) {
        if (*c != ' ' && *c != ',' && *c != '\0') {
            word += *c;
            continue;
        }
        carry_out(word);
        word.clear();
        if (*c != ',') run_for(10s);
        if (*c == '\0') break;
    }
    const std::string expected = owner_then;
    if (expected == "a?") return nothing_moved();
    if (expected == "1") {
        EXPECT_EQ(owner().size(), 1U);
        return;
    }
    EXPECT_EQ(owner(), expected) << gate_reason('b');
}

INSTANTIATE_TEST_SUITE_P(Table, WitnessRow, testing::ValuesIn(kRows));

}  // namespace
}  // namespace hb::sim
