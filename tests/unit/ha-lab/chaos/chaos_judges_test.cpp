// Each judge of `ha-lab chaos` fires, and is silent where the manual makes an exception.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/ha-lab/chaos/advice.hpp"
#include "tests/ha-lab/chaos/circumstances.hpp"
#include "tests/ha-lab/chaos/coverage.hpp"
#include "tests/ha-lab/chaos/judges.hpp"
#include "tests/ha-lab/chaos/story.hpp"
#include "tests/unit/ha-lab/chaos/chaos_case.hpp"

namespace hb::chaos {
namespace {

// node2 starts web while node1, which a fault has hit, still has it.
Case web_twice(const Profile& profile, const char* fault) {
    Case c(profile);
    c.did(fault, 1, {12s, 19s}).ran("web", 2, {17s, 19s});
    return c;
}

TEST(ChaosJudges, a_cluster_at_rest_passes) {
    for (const Profile& profile : kProfiles)
        EXPECT_EQ(Case(profile).said_all_well({10s, 60s}).verdict(), "");
}

TEST(ChaosJudges, two_runs_break_the_promise_of_a_majority_or_a_witness) {
    EXPECT_EQ(web_twice(kThree, "all-cables").verdict(), "two runs");
    EXPECT_EQ(web_twice(kWithWitness, "all-cables").verdict(), "two runs");
    EXPECT_EQ(web_twice(kPair, "all-cables").verdict(), "");
}

TEST(ChaosJudges, a_pair_protects_a_group_only_by_an_address_that_answers) {
    EXPECT_EQ(web_twice(kPair, "firewall").verdict(), "two runs");
    EXPECT_EQ(web_twice(kPair, "service-cable").verdict(), "two runs");
    EXPECT_EQ(web_twice(kPair, "service-cable").did("heartbeat-cable", 2, {13s, 19s}).verdict(),
              "");
    EXPECT_EQ(Case(kPair).did("firewall", 1, {12s, 19s}).ran("jobs", 1, {17s, 19s}).verdict(), "");
}

TEST(ChaosJudges, a_witness_that_was_lost_promises_nothing) {
    Case lost = web_twice(kWithWitness, "all-cables");
    EXPECT_EQ(lost.did("kill-witness", 1, {10s, 11s}).verdict(), "");
    Case aside = web_twice(kWithWitness, "all-cables");
    aside.record.rounds[1].witness_counts = false;
    EXPECT_EQ(aside.verdict(), "");
}

TEST(ChaosJudges, a_failback_excuses_only_the_stop_that_it_needs) {
    const auto goes_to = [](unsigned next) {
        Case c(kThree);
        c.record.auto_failback = true;
        c.record.runs[0].node = 3;
        c.stopped_web({20s, 21s}).ran("web", next, {21s});
        return c;
    };
    EXPECT_EQ(goes_to(1).verdict(), "");
    EXPECT_EQ(goes_to(2).verdict(), "needless stop");
    EXPECT_EQ(goes_to(3).verdict(), "needless stop");
    EXPECT_EQ(goes_to(3).did("power-off", 1, {20500ms, 22s}).verdict(), "");
    EXPECT_EQ(goes_to(3).did("power-off", 1, {30s, 32s}).verdict(), "needless stop");
}

TEST(ChaosJudges, a_stop_is_slow_sooner_without_a_handover) {
    Case c = web_twice(kThree, "all-cables").stopped_web({16s, 18s});
    c.record.profile.handover = 0s;
    EXPECT_EQ(limits_met(c.record), once(limit::kSlowStop));
}

TEST(ChaosJudges, a_short_cut_leaves_the_witness_in_use) {
    const auto aside_after = [](const char* fault, Time until) {
        Case c(kWithWitness);
        c.did(fault, 2, {12s, until}).said_all_well({16s, 16s});
        c.record.looks[0].problems = {"witness-aside"};
        return c.verdict();
    };
    EXPECT_EQ(aside_after("all-cables", 13300ms), "witness aside");
    EXPECT_EQ(aside_after("all-cables", 15s), "");
    EXPECT_EQ(aside_after("witness-cable", 13300ms), "");
}

TEST(ChaosJudges, a_slow_stop_excuses_two_runs_and_a_late_one_does_not) {
    EXPECT_EQ(web_twice(kThree, "all-cables").stopped_web({14s, 18s}).verdict(), "");
    EXPECT_EQ(web_twice(kThree, "all-cables").stopped_web({16s, 18s}).verdict(), "two runs");
    EXPECT_EQ(web_twice(kThree, "all-cables").stopped_web({18s, 22s}).verdict(), "two runs");
    EXPECT_EQ(web_twice(kThree, "all-cables").stopped_web({16s, 17s}).verdict(), "");
}

TEST(ChaosJudges, an_address_that_was_read_late_is_no_second_run) {
    // The service of node2 begins at 17 s, and the address is seen to leave node1 70 ms later.
    const auto with_new_address_at = [](Time at) {
        Case c(kThree);
        c.did("all-cables", 1, {12s, 19s}).stopped_web({16900ms, 16950ms});
        c.ran("web", 2, {17s});
        c.record.runs.push_back({"web", true, 1, {1s, 17070ms}});
        c.record.runs.push_back({"web", true, 2, {at}});
        return std::ranges::count(judge_two_runs(c.record), "", &Violation::limit);
    };
    EXPECT_EQ(with_new_address_at(17070ms), 0);
    EXPECT_EQ(with_new_address_at(16990ms), 1);
    EXPECT_EQ(with_new_address_at(17500ms), 1);
}

TEST(ChaosJudges, only_what_came_before_in_the_same_round_excuses) {
    const auto with_copy = [](Time at, const char* group) {
        return web_twice(kThree, "all-cables").did("stray-service", 2, {at, at}, group).verdict();
    };
    EXPECT_EQ(with_copy(17s, "web"), "");
    EXPECT_EQ(with_copy(17s, "jobs"), "two runs");
    EXPECT_EQ(with_copy(18s, "web"), "two runs");
    EXPECT_EQ(with_copy(13s, "web"), "two runs");  // that step started nothing
    EXPECT_EQ(web_twice(kWithWitness, "split").did("kill-witness", 1, {8s, 9s}).verdict(),
              "two runs");
}

TEST(ChaosJudges, a_stall_excuses_a_stop_but_never_two_runs) {
    EXPECT_EQ(web_twice(kThree, "all-cables").stalled({13s, 16s}).verdict(), "two runs");
    EXPECT_EQ(Case(kPair).stopped_web({20s, 20s}).stalled({16s, 19s}).verdict(), "");
}

TEST(ChaosJudges, a_limit_is_counted_by_its_name) {
    using ::testing::ElementsAre;
    EXPECT_THAT(limits_met(web_twice(kPair, "all-cables").record),
                ElementsAre(::testing::Pair(limit::kNoArbiter, 1)));
    EXPECT_THAT(limits_met(web_twice(kThree, "pause").record),
                ElementsAre(::testing::Pair(limit::kFrozenOwner, 1)));
    EXPECT_THAT(limits_met(web_twice(kThree, "all-cables").record), ElementsAre());
}

TEST(ChaosJudges, a_paused_owner_lets_go_when_it_resumes) {
    EXPECT_EQ(web_twice(kThree, "pause").verdict(), "");
    EXPECT_EQ(web_twice(kThree, "freeze").verdict(), "two runs");  // its address answers
    EXPECT_EQ(Case(kThree).did("pause", 1, {12s, 19s}).ran("web", 2, {17s, 30s}).verdict(),
              "two runs");
    EXPECT_EQ(Case(kThree).did("pause", 3, {12s, 19s}).ran("web", 2, {17s, 19s}).verdict(),
              "two runs");
}

TEST(ChaosJudges, a_node_that_does_not_answer_is_not_well) {
    Case c(kPair);
    for (Look& look : c.said_all_well({12s, 20s}).record.looks)
        look.answered = false;
    EXPECT_FALSE(says_all_well(c.record.looks[0]));
    EXPECT_EQ(c.verdict(), "no answer");
    c.record.looks[4].is_due = false;
    EXPECT_EQ(c.verdict(), "");
}

TEST(ChaosJudges, every_node_names_a_sick_disk) {
    Case c(kPair);
    c.did("state-full", 1, {12s, 40s});
    for (const unsigned node : {1U, 2U}) {
        EXPECT_THAT(c.verdict(), ::testing::StartsWith("sick disk"));
        c.record.looks.push_back(
            {.node = node, .span = {15s, 15s}, .answered = true, .problems = {"disk-full"}});
    }
    EXPECT_EQ(c.verdict(), "");
}

TEST(ChaosJudges, only_a_full_volume_of_the_primary_excuses_missing_writes) {
    const Case c(kWithWitness.with_database());
    EXPECT_EQ(Case(c).did("volume-hangs", 1, {12s, 40s}).verdict(), "sick disk");
    EXPECT_THAT(limits_met(Case(c).did("volume-full", 1, {12s, 40s}).record),
                ::testing::ElementsAre(::testing::Pair(limit::kFullVolume, 1)));
    EXPECT_EQ(Case(c).did("volume-full", 2, {12s, 40s}).verdict(), "sick disk");
}

// The strain lasts from 12 s to 39 s. A commit passes each second, but for the pause.
Case strained(const char* strain, const char* follower, Span pause, unsigned successor = 2) {
    Case c(kWithWitness.with_database());
    c.did(strain, 1, {12s, 39s}).record.acts[0].step.choice = follower;
    c.did(follower, 1, {14s, 14s});
    for (Time at = 10s; at < 60s; at += 1s) {
        if (at > pause.from && at < pause.until) continue;
        const bool is_later = at > pause.from;
        c.record.commits.push_back(
            {at / 1s, is_later ? successor : 1, is_later ? "second" : "first", {at, at}});
    }
    return c;
}

TEST(ChaosJudges, writes_do_not_wait_for_slow_work_beside_a_ready_replica) {
    for (const auto& [strain, follower] :
         {std::pair{"slow-checkpoint", "move"}, std::pair{"slow-crash", "kill-backend"}}) {
        SCOPED_TRACE(strain);
        EXPECT_EQ(strained(strain, follower, {14s, 19s}).verdict(), "");
        const Case waits = strained(strain, follower, {14s, 30s});
        EXPECT_EQ(waits.verdict(), "long pause");
        EXPECT_EQ(Case(waits).did("replication-blocked", 2, {15s, 20s}).verdict(), "");
        EXPECT_EQ(Case(waits).stalled({15s, 20s}).verdict(), "");
    }
}

TEST(ChaosJudges, work_that_advances_is_ended_only_by_a_fault_or_for_a_ready_replica) {
    const auto after_blackout = [](std::vector<Work> works, unsigned successor) {
        Case c = strained("slow-recovery", "power-off", {14s, 35s}, successor);
        c.did("power-off", 2, {14s, 15s}).record.works = std::move(works);
        return c;
    };
    const Work killed{.node = 1, .is_recovery = true, .span = {17s, 32s}, .was_killed = true};
    EXPECT_EQ(after_blackout({{1, true, {17s, 34s}, false}}, 1).verdict(), "");
    EXPECT_EQ(after_blackout({killed}, 1).verdict(), "work killed");
    EXPECT_EQ(after_blackout({killed}, 1).did("kill-database", 1, {32s, 32s}).verdict(), "");
    EXPECT_EQ(after_blackout({killed}, 2).verdict(), "");
    EXPECT_EQ(after_blackout({killed, {2, true, {17s, 34s}, false}}, 2).verdict(), "work killed");

    Case move = strained("slow-checkpoint", "move", {29s, 31s});
    move.record.works = {{1, false, {14s, 29s}, true}};
    EXPECT_EQ(move.verdict(), "work killed");
}

TEST(ChaosJudges, dropping_a_table_is_the_way_out_of_a_full_volume) {
    const auto with = [](Time dropped, Time writes) {
        Case c = strained("table-fills-volume", "drop-table", {12s, writes}, 1);
        c.record.drops = {{14s, dropped}};
        return c.verdict();
    };
    EXPECT_EQ(with(20s, 21s), "");
    EXPECT_EQ(with(40s, 41s), "no way out");
    EXPECT_EQ(with(kNever, 21s), "no way out");
    EXPECT_EQ(with(20s, 41s), "no way out");
}

TEST(ChaosAdvice, a_command_is_advised_only_where_a_remedy_names_it) {
    const auto nodes_for = [](const char* words, const char* remedy) {
        Scene scene = scene_at_rest(2);
        scene.looks[0].advice = read_advice(remedy);
        std::vector<unsigned> nodes;
        for (const unsigned node : {1U, 2U})
            if (is_advised(scene, words, node)) nodes.push_back(node);
        return nodes;
    };
    using ::testing::ElementsAre;
    EXPECT_THAT(nodes_for("cleanup", "repair the cause"), ElementsAre());
    EXPECT_THAT(nodes_for("cleanup", "run 'hactl cleanup web --node node2'"), ElementsAre(2));
    EXPECT_THAT(nodes_for("cleanup", "run 'hactl cleanup web' on node1."), ElementsAre(1));
    const char* const both =
        "run 'hactl data force web' on the node that you want, then 'hactl data rebuild web' on "
        "node2";
    EXPECT_THAT(nodes_for("data force", both), ElementsAre(1, 2));
    EXPECT_THAT(nodes_for("data rebuild", both), ElementsAre(2));
}

TEST(ChaosJudges, a_stalled_round_never_passes) {
    const auto tally = [](const Case& c) {
        const Tally rounds = tally_rounds(c.record, judge(c.record));
        return std::vector{rounds.passed, rounds.failed, rounds.not_judged};
    };
    using ::testing::ElementsAre;
    EXPECT_THAT(tally(Case(kPair).stalled({1s, 2s})), ElementsAre(1, 0, 0));
    EXPECT_THAT(tally(Case(kPair).stalled({30s, 31s})), ElementsAre(0, 0, 1));
    EXPECT_THAT(tally(web_twice(kThree, "split").stalled({30s, 31s})), ElementsAre(0, 1, 0));
    EXPECT_TRUE((Tally{.passed = 2, .not_judged = 2}.has_judged(50)));
    EXPECT_FALSE((Tally{.passed = 2, .not_judged = 3}.has_judged(50)));
}

Numbers numbers_up_to(long last) {
    Numbers numbers;
    for (long number = 1; number <= last; ++number)
        numbers.insert(number);
    return numbers;
}

// node1 acknowledges commit N in second N, until the fault at 40 s. The first `served` are left.
Case commits_after(const char* fault, long served) {
    Case c(kWithWitness.with_database());
    c.did(fault, 1, {40s, 45s});
    for (const long number : numbers_up_to(39))
        c.record.commits.push_back({number, 1, "first", {number * 1s, number * 1s + 5ms}});
    c.record.rounds[1].audit = Audit{.at = 59s, .served = numbers_up_to(served)};
    return c;
}

TEST(ChaosJudges, without_a_rollback_nothing_excuses_a_lost_commit) {
    for (const char* fault : {"power-off", "volume-missing"}) {
        EXPECT_EQ(commits_after(fault, 39).verdict(), "");
        Case c = commits_after(fault, 38);
        c.stalled({39s, 45s}).record.rounds[1].audit->rewound = {39};
        EXPECT_EQ(c.verdict(), "lost commit");
    }
}

TEST(ChaosJudges, a_rollback_excuses_only_commits_whose_last_copy_it_took) {
    const auto with_peer_up_to = [](long last) {
        Case c = commits_after("restore-data", 10);
        c.record.erasures = {{40s, numbers_up_to(39), {numbers_up_to(10), numbers_up_to(last)}}};
        return c.verdict();
    };
    EXPECT_EQ(with_peer_up_to(10), "");
    EXPECT_EQ(with_peer_up_to(11), "");  // the last row may be there without its commit
    EXPECT_EQ(with_peer_up_to(12), "lost commit");
}

TEST(ChaosJudges, only_new_commits_may_be_left_in_the_wal_of_a_rewind) {
    const auto with = [](long served, long rewound) {
        Case c = commits_after("restore-data", served);
        c.record.rounds[1].audit->rewound = numbers_up_to(rewound);
        return c.verdict();
    };
    EXPECT_EQ(with(29, 39), "");
    EXPECT_EQ(with(28, 39), "lost commit");
    EXPECT_EQ(with(29, 38), "lost commit");
}

TEST(ChaosJudges, an_admin_gives_up_only_what_the_discarded_copy_had) {
    const auto with = [](long discarded, int exit_code) {
        Case c = commits_after("restore-data", 10);
        c.asked("data-rebuild", {50s, 51s}, exit_code).record.commands[0].gives_up =
            Erasure{50s, numbers_up_to(discarded), {numbers_up_to(10)}};
        return c.verdict();
    };
    EXPECT_EQ(with(39, 0), "");
    EXPECT_EQ(with(30, 0), "lost commit");
    EXPECT_EQ(with(39, 3), "lost commit");
}

TEST(ChaosJudges, a_restore_takes_back_what_came_after_its_backup_and_keeps_it) {
    const auto with = [](long served, long kept, int exit_code) {
        Case c = commits_after("reload", served);
        Round& round = c.asked("data-restore", {38s, 45s}, exit_code).record.rounds[1];
        round.backed_up = 9500ms;
        round.audit->kept = numbers_up_to(kept);
        return c.verdict();
    };
    EXPECT_EQ(with(9, 39, 0), "");
    EXPECT_EQ(with(8, 39, 0), "lost commit");
    EXPECT_EQ(with(9, 38, 0), "lost commit");
    EXPECT_EQ(with(9, 39, 3), "lost commit");
    EXPECT_EQ(with(39, 39, 0), "exit code");
}

TEST(ChaosJudges, a_lost_or_replaced_host_excuses_no_lost_commit) {
    for (const char* kind : {"lost", "lost-with-data", "node-replace", "volume-full"})
        EXPECT_EQ(commits_after(kind, 38).verdict(), "lost commit") << kind;
}

TEST(ChaosJudges, a_command_that_succeeds_has_done_its_job) {
    EXPECT_EQ(commits_after("reload", 39).asked("data-restart", {12s, 14s}, 0).verdict(),
              "exit code");
    for (const char* kind : {"group-stop", "group-restart"})
        EXPECT_EQ(Case(kPair).asked(kind, {12s, 14s}, 0).verdict(), "exit code") << kind;
    EXPECT_EQ(Case(kPair).asked("group-stop", {12s, 14s}, 0).stopped_web({13s, 13s}).verdict(), "");

    Case lost(kPair);
    EXPECT_EQ(lost.asked("lost", {20s, 22s}, 0).verdict(), "");
    lost.record.runs[1].span.until = 12s;
    EXPECT_EQ(lost.verdict(), "exit code");

    Case upgrade(kPair);
    upgrade.asked("upgrade", {12s, 14s}, 0).record.commands[0].runs_installed = false;
    EXPECT_EQ(upgrade.verdict(), "exit code");

    Case files(kPair);
    files.asked("files-broken", {12s, 14s}, 0).record.acts[0].span.until = 20s;
    EXPECT_EQ(files.verdict(), "exit code");
}

TEST(ChaosCoverage, a_refused_command_and_a_fault_that_missed_were_not_played) {
    Case c(kPair);
    c.did("kill-master", 1, {12s, 12s}).record.acts[0].has_struck = false;
    c.did("pause", 1, {13s, 14s}).asked("upgrade", {15s, 16s}, 3).asked("reload", {17s, 18s}, 0);
    EXPECT_THAT(kinds_played(c.record), ::testing::ElementsAre("pause", "reload"));
}

TEST(ChaosCoverage, every_missing_kind_gets_its_turn) {
    Coverage coverage({kPair}, {"reload"});
    coverage.note({"pause"});
    std::set<std::string> offered;
    for (std::size_t n = 0; n < coverage.due(); ++n)
        for (const std::string& name : coverage.take_turn(kPair))
            offered.insert(name);
    EXPECT_EQ(offered.size(), coverage.due() - 1);
    EXPECT_THAT(coverage.missing(), ::testing::ElementsAreArray(offered));
    for (const char* name : {"reload", "pause", "data-restart"})
        EXPECT_FALSE(offered.contains(name)) << name;
}

TEST(ChaosJudges, a_copy_is_complete_and_on_its_volume) {
    Case c = commits_after("volume-missing", 39);
    c.record.rounds[1].audit->in_sync[2] = numbers_up_to(38);
    c.record.rounds[1].audit->filled_mount_points = {1};
    EXPECT_EQ(c.verdict(), "lost commit, bare mount point");
}

TEST(ChaosJudges, only_a_forgotten_vote_excuses_two_primaries) {
    const auto after = [](const char* fault) {
        Case c = commits_after(fault, 41);
        c.record.commits.push_back({40, 2, "second", {42s, 43s}});
        c.record.commits.push_back({41, 1, "first", {44s, 45s}});
        return c.verdict();
    };
    EXPECT_EQ(after("split"), "two primaries");
    EXPECT_EQ(after("restore-data"), "two primaries");
    EXPECT_EQ(after("restore-witness"), "");
}

TEST(ChaosJudges, writes_go_on_without_the_primary_if_there_is_an_arbiter) {
    const auto without_primary = [](const Profile& profile) {
        return Case(profile.with_database())
            .did("power-off", 1, {12s, 30s})
            .stopped_web({12s, 12s});
    };
    EXPECT_EQ(without_primary(kPair).verdict(), "");
    Case c = without_primary(kWithWitness);
    EXPECT_EQ(c.ran("web", 2, {17s}).verdict(), "no takeover");
    c.record.commits = {{1, 2, "second", {18s, 19s}}};
    EXPECT_EQ(c.verdict(), "");
}

TEST(ChaosJudges, the_groups_of_a_lost_node_are_taken_over) {
    Case c(kPair);
    c.did("power-off", 1, {12s, 30s}).stopped_web({12s, 12s});
    EXPECT_EQ(c.verdict(), "no takeover");
    EXPECT_EQ(Case(c).ran("web", 2, {15s}).verdict(), "");
    EXPECT_EQ(Case(c).did("maintenance", 2, {11s, 30s}).verdict(), "");
}

TEST(ChaosJudges, a_stop_needs_a_cause) {
    const auto after = [](const char* kind, const char* group) {
        return Case(kPair).did(kind, 1, {12s, 13s}, group).stopped_web({14s, 14s}).verdict();
    };
    EXPECT_EQ(after("kill-daemon", "web"), "needless stop");
    EXPECT_EQ(after("key-rotate", "web"), "needless stop");
    EXPECT_EQ(after("move", "jobs"), "needless stop");
    EXPECT_EQ(after("move", "web"), "");
    EXPECT_EQ(after("kill-master", "jobs"), "");
}

TEST(ChaosJudges, a_round_ends_with_a_whole_cluster) {
    const std::vector<void (*)(Scene&)> flaws = {
        [](Scene& s) { s.services["web"] = {}; },
        [](Scene& s) { s.services["jobs"] = {1, 2}; },
        [](Scene& s) { s.addresses["web"] = {2}; },
        [](Scene& s) { s.looks[0].answered = false; },
        [](Scene& s) { s.looks[0].members = 1; },
        [](Scene& s) { s.looks[1].running["web"] = 2; },
        [](Scene& s) { s.looks[1].problems = {"files-differ"}; },
        [](Scene& s) { s.looks[0].data = DataLook{.primary = 1, .in_sync = {1}}; },
        [](Scene& s) { s.writes_wait = true; },
        [](Scene& s) { s.keys_agree = false; },
        [](Scene& s) { s.witness_is_due = true; },
        [](Scene& s) { s.without_last_edit = {2}; },
        [](Scene& s) { s.with_other_site = {2}; },
        [](Scene& s) { s.unfinished = {"apply"}; }};
    for (std::size_t n = 0; n < flaws.size(); ++n) {
        Case c(kPair);
        flaws[n](c.record.rounds[1].last);
        EXPECT_EQ(c.verdict(), "no recovery") << n;
    }
    Case advised(kPair);
    advised.record.rounds[1].last.looks[0].problems = {"may-run-twice", "link-flaps"};
    EXPECT_EQ(advised.verdict(), "");
}

TEST(ChaosJudges, a_copy_is_left_to_the_admin_only_beside_a_start_of_another_group) {
    Case c(kThree);
    c.did("stray-service", 2, {12s, 12s});
    EXPECT_FALSE(copy_is_left_alone(c.record, c.record.acts[0]));
    c.did("stray-service", 3, {12s, 12s}).ran("jobs", 3, {14s});
    EXPECT_TRUE(copy_is_left_alone(c.record, c.record.acts[1]));
}

TEST(ChaosJudges, success_of_a_move_or_a_standby_is_true) {
    for (const char* kind : {"move", "standby-stay"}) {
        SCOPED_TRACE(kind);
        EXPECT_EQ(Case(kPair).asked(kind, {12s, 14s}, 0).verdict(), "exit code");
        EXPECT_EQ(Case(kPair).asked(kind, {12s, 14s}, 4).verdict(), "");
        EXPECT_EQ(Case(kPair).asked(kind, {12s, 14s}, 0).stopped_web({12s, 16s}).verdict(),
                  "exit code");
        Case done(kPair);
        done.asked(kind, {12s, 14s}, 0).stopped_web({12s, 13s}).ran("web", 2, {13s});
        EXPECT_EQ(done.verdict(), "");
    }
}

TEST(ChaosJudges, nothing_moves_in_maintenance) {
    Case c(kPair);
    c.asked("maintenance", {12s, 13s}, 0).asked("maintenance", {20s, 21s}, 0);
    c.record.commands[1].is_undo = true;
    c.did("move", 1, {16s, 16s});
    EXPECT_EQ(Case(c).stopped_web({17s, 17s}).verdict(), "exit code");
    EXPECT_EQ(Case(c).stopped_web({21s, 21s}).verdict(), "");
}

TEST(ChaosJudges, a_rotation_that_succeeds_has_reached_every_node) {
    Case c(kPair);
    EXPECT_EQ(c.asked("key-rotate", {12s, 13s}, 0).verdict(), "");
    c.record.commands[0].keys_agree = false;
    EXPECT_EQ(c.verdict(), "exit code");
}

TEST(ChaosJudges, a_command_ends_with_a_code_of_the_manual) {
    EXPECT_EQ(Case(kPair).asked("reload", {12s}, std::nullopt).verdict(), "exit code");
    EXPECT_EQ(Case(kPair).asked("reload", {12s, 13s}, 134).verdict(), "exit code");
    EXPECT_EQ(Case(kPair).asked("reload", {12s, 13s}, 1).verdict(), "exit code");
    EXPECT_EQ(Case(kPair).did("stop", 1, {11s, 14s}).asked("reload", {12s, 13s}, 1).verdict(), "");
}

TEST(ChaosJudges, a_status_may_lag_but_not_for_long) {
    Case dead(kPair);
    dead.record.runs[0].span.until = 12s;
    EXPECT_EQ(Case(dead).said_all_well({10s, 16s}).verdict(), "");
    EXPECT_EQ(Case(dead).said_all_well({10s, 30s}).verdict(), "untrue status");
    Case cut(kPair);
    cut.said_all_well({10s, 30s});
    EXPECT_EQ(Case(cut).did("heartbeat-cable", 1, {12s, 16s}).verdict(), "");
    EXPECT_EQ(Case(cut).did("heartbeat-cable", 1, {12s, 20s}).verdict(), "untrue status");
}

TEST(ChaosJudges, a_dead_service_may_be_shown_as_an_outage_with_a_restart) {
    Case dead(kPair);
    dead.record.runs[0].span.until = 12s;
    dead.said_all_well({10s, 30s});
    for (Look& look : dead.record.looks)
        look.problems.insert("resource-restarting");
    EXPECT_EQ(dead.verdict(), "untrue status");
    for (Look& look : dead.record.looks)
        look.unserved.insert(dead.record.runs[0].group);
    EXPECT_EQ(dead.verdict(), "");
}

TEST(ChaosJudges, a_daemon_is_replaced_only_after_it_was_killed) {
    Case c(kPair);
    c.record.sightings = {{12s, 1, 1, "hb-comm", 5}, {13s, 1, 1, "hb-comm", 9}};
    EXPECT_EQ(c.verdict(), "crash");
    EXPECT_EQ(Case(c).did("kill-daemon", 2, {12s, 12s}).verdict(), "crash");
    EXPECT_EQ(Case(c).did("kill-daemon", 1, {12s, 12s}).verdict(), "");
    c.record.sightings[1].start = 2;
    EXPECT_EQ(c.verdict(), "");
    c.record.deaths = {{12s, "hb-master of node1", 139}};
    EXPECT_EQ(c.verdict(), "crash");
}

TEST(ChaosJudges, a_command_excuses_only_the_restarts_that_it_causes) {
    Case c(kPair);
    c.record.sightings = {{30s, 1, 1, "hb-comm", 5}, {31s, 1, 1, "hb-comm", 9}};
    EXPECT_EQ(Case(c).asked("rehearse-interrupted", {25s, 32s}, 0).verdict(), "");
    EXPECT_EQ(Case(c).asked("rehearse-interrupted", {12s, 20s}, 0).verdict(), "crash");
    c.asked("apply-restart", {29s, 32s}, 0);
    EXPECT_EQ(c.verdict(), "crash");
    c.record.sightings[1].generation = 1;
    EXPECT_EQ(Case(c).asked("reload", {30s, 31s}, 1).verdict(), "");
    EXPECT_EQ(Case(c).asked("reload", {40s, 41s}, 1).verdict(), "exit code");
}

TEST(ChaosJudges, a_leak_rises_round_after_round) {
    const auto grows = [](std::int64_t Sighting::* figure, const std::vector<std::int64_t>& values,
                          bool restarts = false) {
        Record record;
        for (const std::int64_t value : values) {
            Sighting seen{1s, 1, 1, "hb-comm", 5};
            seen.*figure = value;
            if (restarts) seen.generation = record.rounds.size();
            record.rounds.push_back({.at_rest = {seen}});
        }
        return !judge_growth(record).empty();
    };
    EXPECT_TRUE(grows(&Sighting::descriptors, {10, 11, 13, 14}));
    EXPECT_TRUE(grows(&Sighting::descriptors, {10, 40}));
    EXPECT_FALSE(grows(&Sighting::descriptors, {10, 14, 14, 15}));
    EXPECT_TRUE(grows(&Sighting::kilobytes, {2000, 2600, 3200, 3800}));
    EXPECT_FALSE(grows(&Sighting::kilobytes, {2000, 3000, 3004, 3008}));
    EXPECT_FALSE(grows(&Sighting::kilobytes, {2000, 2600, 3200, 3800}, true));
    EXPECT_TRUE(grows(&Sighting::descriptors, {10, 11, 13, 14}, true));
}

// node2 mounts the disk at 31 s, after a fault of node1 that began at 28 s.
Case mounted_twice(const Profile& profile, const char* fault) {
    Case c(profile);
    c.did(fault, 1, {28s, 35s}).record.second_mount = {1, 31s};
    return c;
}

TEST(ChaosJudges, nothing_but_a_paused_watchdog_excuses_two_writers_with_honest_devices) {
    for (const char* fault : {"all-cables", "freeze", "kill-all", "pause"})
        EXPECT_EQ(mounted_twice(kFencedPair, fault).verdict(), "two writers") << fault;
    EXPECT_EQ(web_twice(kFencedPair, "all-cables").verdict(), "two runs");
    EXPECT_EQ(mounted_twice(kWatchedPair, "freeze").did("kill-witness", 1, {12s, 35s}).verdict(),
              "two writers");
    EXPECT_EQ(mounted_twice(kProfiles.back(), "pause").verdict(), "two writers");
    const Case paused = mounted_twice(kWatchedPair, "pause");
    EXPECT_EQ(paused.verdict(), "");
    EXPECT_THAT(limits_met(paused.record),
                ::testing::ElementsAre(::testing::Pair(limit::kPausedWatchdog, 1)));
}

TEST(ChaosJudges, a_lie_is_a_limit_only_if_nothing_could_reveal_it) {
    const auto verdict = [](const char* device, Time since, const char* fault, unsigned about = 1) {
        Case c = mounted_twice(kFencedPair, fault);
        c.did(device, about, {since, 35s}).record.lies = {{about, 30s}};
        return limits_met(c.record).contains(std::string(limit::kHiddenLie)) ? "limit"
                                                                             : c.verdict();
    };
    EXPECT_EQ(verdict("device-says-off", 27s, "all-cables"), "limit");
    EXPECT_EQ(verdict("device-plays-along", 12s, "freeze"), "limit");
    EXPECT_EQ(verdict("device-says-off", 12s, "all-cables"), "two writers");
    EXPECT_EQ(verdict("device-plays-along", 27s, "firewall"), "two writers");
    EXPECT_EQ(verdict("device-plays-along", 27s, "all-cables", 2), "two writers");
}

TEST(ChaosJudges, an_acknowledged_write_has_to_be_on_the_shared_disk) {
    Case c(kFencedPair);
    c.record.rounds[1].writes = {.acknowledged = {"1", "2"}, .found = {"1", "2", "3"}};
    EXPECT_EQ(c.verdict(), "");
    c.record.rounds[1].writes->found.erase("2");
    EXPECT_EQ(c.verdict(), "lost write");
}

TEST(ChaosJudges, both_hosts_go_off_only_with_a_slow_device_and_all_links_cut) {
    const auto verdict = [](const char* cut, unsigned slow, Time second_order = 16s,
                            bool has_witness = false) {
        Case c(kFencedPair);
        c.record.rounds[1].witness_counts = has_witness;
        if (slow != 0) c.did("device-slow", slow, {11s, 30s});
        c.did(cut, 1, {12s, 30s});
        c.record.outages = {{2, 1, 14s, 18s}, {1, 2, second_order, second_order + 4s}};
        return limits_met(c.record).contains(std::string(limit::kSlowDevice)) ? "limit"
                                                                              : c.verdict();
    };
    EXPECT_EQ(verdict("split", 2), "limit");
    EXPECT_EQ(verdict("split", 2, 16s, true), "both off");
    EXPECT_EQ(verdict("split", 1), "both off");
    EXPECT_EQ(verdict("split", 0), "both off");
    for (const char* partly : {"firewall", "service-cable", "pause"})
        EXPECT_EQ(verdict(partly, 2), "both off") << partly;
    EXPECT_EQ(verdict("firewall", 2, 25s), "");
}

TEST(ChaosJudges, no_host_loses_power_without_a_cause_or_to_a_newcomer) {
    Case c(kFencedPair);
    c.record.runs.push_back({"web", true, 1, {1s}});
    c.record.outages = {{1, 2, 25s, 25s}};
    EXPECT_EQ(c.verdict(), "wrong victim");
    c.did("firewall", 2, {12s, 30s}).record.acts.back().step.choice = kBothWays;
    EXPECT_EQ(c.verdict(), "");
    EXPECT_EQ(c.did("power-off", 2, {13s, 19s}).verdict(), "wrong victim");
    EXPECT_EQ(c.did("service-cable", 1, {20s, 30s}).verdict(), "");
}

TEST(ChaosJudges, an_owner_that_is_half_alive_has_to_lose_the_shared_disk) {
    for (const char* fault : {"path-hangs", "freeze", "kill-all"}) {
        Case c(kFencedPair);
        EXPECT_EQ(c.did(fault, 1, {12s, 55s}).verdict(), "no takeover") << fault;
        EXPECT_EQ(c.stopped_web({20s, 20s}).ran("web", 2, {21s}).verdict(), "") << fault;
    }
}

TEST(ChaosStory, tells_faults_runs_and_violations_in_the_order_of_time) {
    const Case c = web_twice(kThree, "split");
    EXPECT_THAT(
        tell_history(c.record, judge(c.record)),
        ::testing::HasSubstr(
            "   10.000  --- round 1\n"
            "   12.000  the switches part node1 from the other nodes\n"
            "   17.000      node2 starts web\n"
            "   17.000  !!! two runs: the service of web on node2 ran beside the service of "
            "web on node1 for 2000 ms\n"
            "   19.000  the switches are whole again\n"));
}

}  // namespace
}  // namespace hb::chaos
