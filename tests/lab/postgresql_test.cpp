// An admin sets a replicated PostgreSQL up, and meets its troubles. Clients write all the time, and
// each story ends with two copies that have every acknowledged commit.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {
namespace {

using ::testing::HasSubstr;

class Postgresql : public ::testing::Test {
  protected:
    static constexpr const char* kData = ReplicatedPostgresql::kData;
    static constexpr const char* kDisk = ReplicatedPostgresql::kDisk;

    void SetUp() override {
        if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kNone); !why.empty())
            GTEST_SKIP() << why;
    }
    void TearDown() override {
        if (db_ && HasFailure()) fmt::print("{}", db_->story());
    }

    void prepare(Arbiter arbiter, const std::string& options = {}) {
        const ClusterConfig config = ReplicatedPostgresql::config(arbiter, options);
        lab_ = std::make_unique<Lab>(LabOptions{.nodes = config.nodes});
        cluster_ = std::make_unique<Cluster>(*lab_, config);
        db_ = std::make_unique<ReplicatedPostgresql>(*cluster_, arbiter);
    }
    void run(Arbiter arbiter, const std::string& options = {}) {
        prepare(arbiter, options);
        db().make_database(1);
        db().start();
    }
    void run_on_small_disks() {
        prepare(Arbiter::kWitness);
        for (const unsigned n : {1U, 2U})
            db().shell(n, fmt::format("mount -t tmpfs -o size=200M disk {0}; chown postgres {0}; "
                                      "chmod 755 {0}",
                                      kDisk));
        db().make_database(1);
        db().start();
    }
    void fill_disk(unsigned n) {
        db().shell(n, fmt::format("cat /dev/zero >> {}/ballast 2>/dev/null || true", kDisk));
    }
    void free_disk(unsigned n) { node(n).remove_file(fmt::format("{}/ballast", kDisk)); }
    bool takes_much_wal(unsigned n) {
        try {
            db().sql(n, "SELECT pg_logical_emit_message(true, '', repeat('x', 20000000))");
            return true;
        } catch (const LabError&) {
            return false;
        }
    }
    void wait_full_disk_named(unsigned n) {
        db().wait("the other node names the full disk", [&] {
            const nlohmann::json copy = db().copy(3 - n, n);
            const std::string problem = copy.is_object() ? copy.at("problem").dump() : "";
            return problem.contains("is full") || problem.contains("No space left on device");
        });
    }
    std::string hactl(unsigned n, Argv words, int exit_code = 0) {
        words.insert(words.begin(), "/media/bin/hactl");
        const CommandResult result = node(n).run(words, ReplicatedPostgresql::kGenerous);
        EXPECT_EQ(result.exit_code, exit_code) << join(words) << ": " << result.out << result.err;
        return result.out + result.err;
    }
    void wait_logged(unsigned n, const std::string& text) {
        db().wait(fmt::format("node{} logs \"{}\"", n, text),
                  [&] { return lab_->log().find(node(n).name(), text).has_value(); });
    }
    void stop_suite(unsigned n) {
        node(n).signal(cluster().master(n), SIGTERM);
        db().wait("the suite has ended", [&] { return !cluster().is_running(n); });
    }
    void expect_no_writes() {
        const LabTime since = LabClock::now();
        db().pass(3s);
        EXPECT_FALSE(db().writers().begun_after(since).has_value());
    }
    // The same promotion acknowledges before and after the refusal, so the owner has not stopped.
    void expect_refused_move(const std::string& reason) {
        db().wait_writes();
        const std::string promotion = db().writers().acknowledged().back().promotion;
        EXPECT_THAT(hactl(1, {"move", "db", "node2"}, 3), HasSubstr(reason));
        EXPECT_EQ(db().wait_writes(), 1U);
        EXPECT_EQ(db().writers().acknowledged().back().promotion, promotion);
    }
    void move_to(unsigned n) {
        hactl(n, {"move", "db", node(n).name(), "--no-wait"});
        db().wait("the group has moved", [&] { return db().replicas_of(n).has_value(); });
    }
    void expect_takeover_by(unsigned n) {
        db().wait("the replica is the primary", [&] { return db().replicas_of(n).has_value(); });
        const LabTime since = LabClock::now();
        db().wait("it acknowledges new commits", [&] {
            const auto commit = db().writers().begun_after(since);
            return commit && commit->node == n;
        });
        db().judge(n);
    }

    Cluster& cluster() { return *cluster_; }
    Node& node(unsigned n) { return lab_->node(n); }
    ReplicatedPostgresql& db() { return *db_; }

  private:
    std::unique_ptr<Lab> lab_;
    std::unique_ptr<Cluster> cluster_;
    std::unique_ptr<ReplicatedPostgresql> db_;
};

// ---- three commands

class PostgresqlSetUp : public Postgresql {
  protected:
    // Runs `hactl init` on node1, which has a database; returns the words for the other host.
    Argv invite() {
        prepare(Arbiter::kWitness);
        for (const unsigned n : {1U, 2U})
            db().shell(n, "cd /etc/ha.d; rm ha.cf haresources authkeys");
        db().make_database(
            1, fmt::format("{}; INSERT INTO commits VALUES (-1)", CommitWriters::kTable));
        db().shell(1, fmt::format("hactl init --no-start --name db --replicated postgresql::{} "
                                  "--witness {} --address {}/24 </dev/null >/run/init.out 2>&1 &",
                                  kData, WitnessHost::address(), kVip));
        const std::string said = wait_init_says("hactl join ");
        Argv words(3);
        std::istringstream(said.substr(said.find("join "))) >> words[0] >> words[1] >> words[2];
        words.emplace_back("--no-start");
        return words;
    }
    void add_witness_and_start() {
        db().witness().add_from(wait_init_says("hb-witness add "));
        // In a virtual machine, `hactl init` writes longer times.
        for (const unsigned n : {1U, 2U})
            db().shell(n,
                       "sed -i 's/^deadtime.*/deadtime 1s/; s/^warntime.*/warntime 500ms/; "
                       "s/^keepalive.*/keepalive 200ms/' /etc/ha.d/ha.cf");
        cluster().start_all();
        db().start_writers();
    }
    std::string digest_of_data(unsigned n) {
        return db().shell(n, fmt::format("find {} -type f | sort | xargs cat | cksum", kData));
    }

  private:
    std::string wait_init_says(const std::string& text) {
        std::string said;
        db().wait("hactl init prints " + text, [&] {
            if (node(1).has_file("/run/init.out")) said = node(1).read_file("/run/init.out");
            return said.contains(text);
        });
        return said;
    }
};

TEST_F(PostgresqlSetUp, keeps_the_first_database_and_replaces_an_empty_one) {
    const Argv join = invite();
    db().make_database(2, "");
    hactl(2, join);
    add_witness_and_start();
    db().judge_whole();
    EXPECT_EQ(db().data(2).at("failover"), "witness");

    node(1).power_off();
    EXPECT_EQ(db().wait_writes(), 2U);
    db().judge(2);
    EXPECT_EQ(db().sql(2, "SELECT n FROM commits WHERE n < 0"), std::vector<std::string>{"-1"});
}

TEST_F(PostgresqlSetUp, overwrites_no_tables_of_the_second_host_unasked) {
    Argv join = invite();
    db().make_database(2, "");
    const std::string pg_ctl = fmt::format("runuser -u postgres -- {}/pg_ctl -D {} -t 180 ",
                                           ReplicatedPostgresql::programs(), kData);
    db().shell(2, pg_ctl + "-l /tmp/server.log start");
    db().sql(2, "CREATE TABLE precious (n int)");
    db().shell(2, pg_ctl + "stop");
    const std::string before = digest_of_data(2);
    EXPECT_THAT(hactl(2, join, 6), HasSubstr("contains user data"));
    EXPECT_FALSE(node(2).has_file("/etc/ha.d/ha.cf"));

    db().wait("hactl init prints a new secret", [&, used = join[2]] {
        const std::string said = node(1).read_file("/run/init.out");
        std::string program;
        std::istringstream(said.substr(said.rfind("  hactl join "))) >> program >> join[0] >>
            join[1] >> join[2];
        return join[2] != used;
    });
    join.emplace_back("--keep-data");
    hactl(2, join);
    add_witness_and_start();
    for (const unsigned n : {1U, 2U})
        db().wait_complaint(
            n, "is a different database; ha-suite will not rebuild this copy automatically");
    db().wait_complaint(1, "has only one up-to-date copy");
    expect_refused_move("a different database");
    EXPECT_THAT(hactl(2, {"data", "rebuild", "db"}, 3), HasSubstr("--yes"));
    db().pass(2s);
    EXPECT_EQ(digest_of_data(2), before);

    EXPECT_THAT(hactl(2, {"data", "rebuild", "db", "--yes"}), HasSubstr("moved aside"));
    db().judge_whole();
    EXPECT_THAT(db().shell(2, fmt::format("ls {}", ReplicatedPostgresql::kDriverFiles)),
                HasSubstr("kept-"));
}

// ---- with a witness, a fence device or a third node

TEST_F(Postgresql, a_primary_that_only_its_clients_reach_is_replaced) {
    run(Arbiter::kWitness);
    node(1).network().run({"ip", "route", "del", "default"});  // the way to the witness
    cluster().lab().split({1}, {2});
    expect_takeover_by(2);

    node(1).network().run({"ip", "route", "add", "default", "via", kRouter});
    cluster().lab().heal();
    EXPECT_EQ(db().judge_whole().primary, 2U);
}

TEST_F(Postgresql, a_primary_that_is_cut_off_is_fenced_before_it_is_replaced) {
    if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kFencing); !why.empty())
        GTEST_SKIP() << why;
    run(Arbiter::kFencing);
    for (const Cable cable : {Cable::kHeartbeat, Cable::kService})
        node(1).pull(cable, Carrier::kKept);
    expect_takeover_by(2);
    EXPECT_FALSE(node(1).is_on());
}

TEST_F(Postgresql, a_third_node_becomes_the_replica_after_a_failover) {
    run(Arbiter::kThirdNode);
    const ReplicatedPostgresql::Pair before = db().wait_whole();
    const unsigned third = 1 + 2 + 3 - before.primary - before.replica;
    node(before.primary).power_off();
    expect_takeover_by(before.replica);
    db().wait("the third node is in sync",
              [&] { return db().replicas_of(before.replica) == std::vector{third}; });
}

// ---- without a witness

TEST_F(Postgresql, only_an_admin_replaces_a_dead_primary_without_a_witness) {
    run(Arbiter::kNone);
    EXPECT_THAT(hactl(1, {"check"}),
                HasSubstr("the replica does not take over until you promote it"));
    db().wait_complaint(
        2, "has no automatic failover: if the primary dies, an admin has to promote the replica");
    EXPECT_THAT(hactl(2, {"data", "force", "db", "--yes"}, 3), HasSubstr("without losing data"));

    node(1).power_off();
    db().wait_complaint(2, "hactl lost node1 --accept-data-loss");
    EXPECT_THAT(hactl(2, {"data", "force", "db"}, 3),
                HasSubstr("stopped replicating to this node. Any data written on"));
    expect_no_writes();
    hactl(2, {"data", "force", "db", "--yes"});
    EXPECT_EQ(db().wait_writes(), 2U);

    db().power_on(1);
    cluster().start(1);
    EXPECT_EQ(db().judge_whole().primary, 2U);
}

TEST_F(Postgresql, a_risky_failover_needs_no_admin) {
    prepare(Arbiter::kNone, "::failover=risky");
    EXPECT_THAT(hactl(1, {"check"}), HasSubstr("writes can be lost"));
    db().make_database(1);
    cluster().start_all();
    db().start_writers();
    db().wait("node2 is in sync", [&] { return db().replicas_of(1) == std::vector{2U}; });
    db().wait("node2 knows that", [&] {
        const nlohmann::json copy = db().copy(2, 2);
        return copy.is_object() && copy.at("in_sync");
    });
    node(1).power_off();
    EXPECT_EQ(db().wait_writes(), 2U);
    db().judge(2);
}

TEST_F(Postgresql, a_primary_that_needs_two_copies_never_acknowledges_alone) {
    run(Arbiter::kWitness, "::copies=2");
    EXPECT_THAT(hactl(2, {"data", "rebuild", "--dry-run"}), HasSubstr("writes will be blocked"));
    node(2).power_off();
    db().wait_complaint(1, "writes to db are blocked while the primary waits for node2");
    expect_no_writes();
    db().power_on(2);
    cluster().start(2);
    db().judge_whole();
}

TEST_F(Postgresql, an_option_is_changed_while_the_primary_runs) {
    run(Arbiter::kWitness, "::copies=2");
    db().wait_writes();
    const std::string promotion = db().writers().acknowledged().back().promotion;
    node(2).power_off();
    db().wait_complaint(1, "writes to db are blocked while the primary waits for node2");
    const std::string edit = "sed -i s/::copies=2// /etc/ha.d/haresources";
    db().shell(1, edit);
    hactl(1, {"reload"});
    EXPECT_EQ(db().wait_writes(), 1U);
    db().power_on(2);
    db().shell(2, edit);
    cluster().start(2);
    db().judge_whole();
    EXPECT_EQ(db().writers().acknowledged().back().promotion, promotion);
}

// ---- troubles

TEST_F(Postgresql, a_link_that_is_not_there_is_named) {
    run(Arbiter::kWitness, "::link=eth1");
    db().shell(2, "sed -i s/link=eth1/link=eth7/ /etc/ha.d/haresources");
    hactl(2, {"reload"});
    db().wait_complaint(1, "(link=eth7) cannot be used. Check that it exists, is up");
    db().shell(2, "sed -i s/link=eth7/link=eth1/ /etc/ha.d/haresources");
    hactl(2, {"reload"});
    db().judge_whole();
}

TEST_F(Postgresql, a_full_disk_on_either_node_is_named) {
    run_on_small_disks();
    for (const unsigned n : {2U, 1U}) {
        fill_disk(n);
        EXPECT_TRUE(takes_much_wal(1) || n == 1) << "the replica's disk has failed a write";
        wait_full_disk_named(n);
        EXPECT_EQ(db().wait_writes(), 3 - n);
        free_disk(n);
        db().judge_whole();
    }
}

// A backup server has such a slot. It is a reason to restart in place, but only where that helps.
TEST_F(Postgresql, a_full_disk_moves_a_primary_with_a_slot) {
    run_on_small_disks();
    db().sql(1, "SELECT pg_create_physical_replication_slot('barman')");
    db().wait("the status names the slot",
              [&] { return db().shell(1, "hactl data || true").contains("barman"); });
    unsigned crashes = 0;
    for (; crashes < 5 && db().wait_writes() == 1; ++crashes) {
        fill_disk(1);
        ASSERT_FALSE(takes_much_wal(1));
    }
    EXPECT_EQ(crashes, 1U);
    free_disk(1);
    db().judge_whole();
}

// Disks of one size with the same data fill together.
TEST_F(Postgresql, a_full_disk_on_both_nodes_needs_only_room) {
    run_on_small_disks();
    for (const unsigned n : {1U, 2U})
        fill_disk(n);
    db().wait("no write has passed for ten seconds", [&] {
        for (const unsigned n : {1U, 2U})
            EXPECT_FALSE(takes_much_wal(n));
        return !db().writers().begun_after(LabClock::now() - 10s).has_value();
    });
    for (const unsigned n : {1U, 2U})
        wait_full_disk_named(n);
    for (const unsigned n : {1U, 2U})
        free_disk(n);
    db().wait_writes();
    db().judge_whole();
}

TEST_F(Postgresql, a_setting_that_ends_the_wait_is_logged_and_undone) {
    run(Arbiter::kWitness);
    db().sql(1, "ALTER SYSTEM SET synchronous_standby_names = ''");
    db().sql(1, "SELECT pg_reload_conf()");
    wait_logged(1, "acknowledging writes without waiting for its replica");
    db().wait("the primary waits again", [&] {
        return !db().sql(1, "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'").empty();
    });
    db().judge_whole();
}

TEST_F(Postgresql, a_wrong_password_is_named) {
    run(Arbiter::kWitness);
    stop_suite(2);
    db().wait("node1 goes on alone",
              [&] { return db().replicas_of(1) == std::vector<unsigned>{}; });
    db().wait_writes();
    db().sql(1, "ALTER ROLE ha_suite PASSWORD 'another one'");
    cluster().start(2);
    wait_logged(2, "rejected the password for the PostgreSQL role ha_suite");
    EXPECT_EQ(db().wait_writes(), 1U);

    hactl(1, {"key", "rotate"});
    db().judge_whole();
}

TEST_F(Postgresql, another_major_version_on_the_peer_is_named) {
    run(Arbiter::kWitness);
    stop_suite(2);
    const std::string version = db().shell(2, fmt::format("printf %s $(cat {}/PG_VERSION)", kData));
    db().shell(2, fmt::format("echo 99 > {}/PG_VERSION", kData));
    cluster().start(2);
    db().wait_complaint(1, "PostgreSQL 99");
    expect_refused_move("node2");

    db().shell(2, fmt::format("echo {} > {}/PG_VERSION", version, kData));
    db().judge_whole();
}

TEST_F(Postgresql, a_replica_whose_wal_is_gone_is_rebuilt) {
    run(Arbiter::kWitness);
    stop_suite(2);
    db().sql(1, "ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'");
    db().sql(1, "SELECT pg_reload_conf()");
    // This is more than wal_keep_size and the slot keep, as after weeks.
    db().sql(1, "SELECT pg_logical_emit_message(true, '', repeat('x', 24000000))");
    db().sql(1, "CHECKPOINT");
    cluster().start(2);
    wait_logged(2, "the local replica is too far behind");
    wait_logged(2, "is being resynchronized from");
    db().judge_whole();
}

TEST_F(Postgresql, replication_goes_on_with_a_new_key) {
    run(Arbiter::kWitness);
    const std::string file = fmt::format("{}/pgpass", ReplicatedPostgresql::kDriverFiles);
    const std::string before = node(2).read_file(file);
    hactl(1, {"key", "rotate"});
    db().wait("the replica has a new password", [&] { return node(2).read_file(file) != before; });
    // Only a new connection shows that the primary takes it.
    node(2).kill("postgres");
    db().judge_whole();
    move_to(2);
    EXPECT_EQ(db().judge_whole().primary, 2U);
}

TEST_F(Postgresql, is_stopped_and_restarted_and_goes_on_without_a_lost_host) {
    run(Arbiter::kNone);
    hactl(2, {"stop", "db"});
    expect_no_writes();
    hactl(2, {"start", "db"});
    db().wait_whole();
    hactl(2, {"restart", "db"});
    ASSERT_EQ(db().judge_whole().primary, 1U);
    node(1).power_off();
    db().wait("node1 is dead", [&] { return cluster().node_status(2, 1) == "dead"; });
    EXPECT_THAT(hactl(2, {"lost", "node1", "--yes"}, 3), HasSubstr("--accept-data-loss"));
    hactl(2, {"lost", "node1", "--yes", "--accept-data-loss"});
    EXPECT_EQ(db().wait_writes(), 2U);
    db().judge(2);
}

// node2 has won the vote behind a cut, and has written alone. node1 has been running all the time.
TEST_F(Postgresql, a_lost_host_with_the_vote_does_not_serve_its_old_data_again) {
    run(Arbiter::kWitness);
    const LabTime before_cut = LabClock::now();
    for (const Cable cable : {Cable::kService, Cable::kHeartbeat})
        node(1).pull(cable, Carrier::kKept);
    db().wait("node2 writes", [&] { return db().wait_writes() == 2; });
    node(2).power_off();
    for (const Cable cable : {Cable::kService, Cable::kHeartbeat})
        node(1).plug(cable);
    db().wait_complaint(1, "hactl lost node2 --accept-data-loss");
    db().pass(3s);  // the witness gives node2 up
    db().give_up_commits_since(before_cut);
    hactl(1, {"lost", "node2", "--yes"}, 3);
    hactl(1, {"lost", "node2", "--yes", "--accept-data-loss"});
    ASSERT_EQ(db().wait_writes(), 1U);

    stop_suite(1);
    db().power_on(2);
    node(2).block_heartbeats(Direction::kBoth);
    cluster().start(2);
    db().wait("node2 is alone", [&] { return cluster().node_status(2, 1) == "dead"; });
    expect_no_writes();
    cluster().start(1);
    EXPECT_EQ(db().wait_writes(), 1U);
    EXPECT_FALSE(hactl(1, {"status", "--json"}).contains("node-runs-apart"));
    node(2).open_firewall();
    db().wait("the nodes have met", [&] { return cluster().node_status(1, 2) == "active"; });
    WitnessHost::wait_counts(cluster());
    EXPECT_EQ(db().wait_writes(), 1U);
    db().judge(1);
}

TEST_F(Postgresql, a_restore_without_the_vote_names_the_command_that_starts_it) {
    run(Arbiter::kWitness);
    const LabTime before_backup = LabClock::now();
    db().shell(
        1,
        fmt::format("install -d -o postgres /var/backup; runuser -u postgres -- "
                    "{}/pg_basebackup -h $(sed -n 5p {}/postmaster.pid) -D /var/backup -c fast -N",
                    ReplicatedPostgresql::programs(), ReplicatedPostgresql::kData));
    stop_suite(1);
    ASSERT_EQ(db().wait_writes(), 2U);
    node(2).power_off();
    db().give_up_commits_since(before_backup);
    cluster().start(1);
    db().wait_complaint(1, "hactl lost node2 --accept-data-loss");
    EXPECT_THAT(hactl(1, {"data", "restore", "db", "--yes", "cp -a /var/backup/. ."}, 4),
                HasSubstr("hactl lost node2 --accept-data-loss"));
    hactl(1, {"lost", "node2", "--yes", "--accept-data-loss"});
    EXPECT_EQ(db().wait_writes(), 1U);
    db().judge(1);
}

}  // namespace
}  // namespace hb::lab
