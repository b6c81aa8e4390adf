// A disk of a replicated PostgreSQL changes behind the suite's back, or holds something that the
// first start would destroy. The simulator plays the rules; these stories join them to the driver.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {
namespace {

class Rollback : public ::testing::Test {
  protected:
    static constexpr const char* kData = ReplicatedPostgresql::kData;
    static constexpr const char* kDisk = ReplicatedPostgresql::kDisk;
    static constexpr const char* kState = "/var/lib/ha-suite";

    void SetUp() override {
        if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kNone); !why.empty())
            GTEST_SKIP() << why;
    }
    void TearDown() override {
        if (db_ && HasFailure()) fmt::print("{}", db_->story());
    }

    void prepare(Arbiter arbiter) {
        lab_ = std::make_unique<Lab>();
        cluster_ = std::make_unique<Cluster>(*lab_, ReplicatedPostgresql::config(arbiter));
        db_ = std::make_unique<ReplicatedPostgresql>(*cluster_, arbiter);
    }
    void run(Arbiter arbiter) {
        prepare(arbiter);
        db().make_database(1);
        db().start();
    }
    // The nodes lose power at once, and boot without the suite.
    void reboot_both() {
        for (const unsigned n : {1U, 2U})
            cluster().node(n).freeze();
        for (const unsigned n : {1U, 2U})
            cluster().node(n).power_off();
        for (const unsigned n : {1U, 2U})
            db().power_on(n);
    }
    void back_up() {
        reboot_both();
        for (const unsigned n : {1U, 2U})
            db().shell(n, fmt::format("tar cf /var/backup.tar {} {}", kDisk, kState));
        cluster().start_all();
        db().wait_whole();
    }
    void restore(unsigned n, const std::string& directory) {
        db().shell(
            n, fmt::format("rm -r {}; tar xf /var/backup.tar {}", directory, directory.substr(1)));
    }
    // Commits a row, and waits until these nodes have saved a position after it.
    void commit_and_save(std::initializer_list<unsigned> nodes = {1, 2}) {
        const unsigned primary = db().wait_writes();
        db().sql(primary, "INSERT INTO commits VALUES (-1)");
        const std::string end = db().sql(primary, "SELECT pg_current_wal_lsn() - '0/0'").at(0);
        const std::string count_later = fmt::format(
            "cat {}/ha-suite.stamp {}/data-marks | sed -n 's,.*x[0-9a-f]*/\\([0-9]*\\).*,\\1,p' | "
            "awk '$1 >= {}' | wc -l",
            kData, kState, end);
        for (const unsigned n : nodes)
            db().wait("the position is saved", [&] { return db().shell(n, count_later) == "2\n"; });
    }
    bool has_row(unsigned n) { return !db().sql(n, "SELECT 1 FROM commits WHERE n = -1").empty(); }
    void wait_problem(unsigned n, const std::string& id) {
        db().wait(fmt::format("node{} reports {}", n, id),
                  [&] { return cluster().has_problem(n, id); });
    }
    void decide(unsigned n, const std::string& what) {
        db().shell(n, fmt::format("/media/bin/hactl data {} db --yes", what));
    }
    void force_alone(unsigned n) {
        db().wait("the node has a view", [&] {
            return cluster()
                       .node(n)
                       .run({"/media/bin/hactl", "data", "force", "db", "--dry-run"})
                       .exit_code == 0;
        });
        decide(n, "force");
    }

    Cluster& cluster() { return *cluster_; }
    ReplicatedPostgresql& db() { return *db_; }

  private:
    std::unique_ptr<Lab> lab_;
    std::unique_ptr<Cluster> cluster_;
    std::unique_ptr<ReplicatedPostgresql> db_;
};

TEST_F(Rollback, restored_data_waits_for_the_intact_node) {
    run(Arbiter::kWitness);
    back_up();
    commit_and_save();
    reboot_both();
    restore(1, kDisk);
    cluster().start(1);
    wait_problem(1, "data-outdated");
    EXPECT_EQ(db().copy(1, 1).at("in_sync"), false);
    cluster().start(2);
    EXPECT_EQ(db().judge_whole().primary, 2U);
    EXPECT_TRUE(has_row(1));
}

TEST_F(Rollback, a_restored_node_that_was_forced_does_not_erase_the_intact_one) {
    run(Arbiter::kNone);
    back_up();
    commit_and_save();
    reboot_both();
    restore(1, kDisk);
    cluster().start(1);
    wait_problem(1, "data-outdated");
    force_alone(1);
    EXPECT_EQ(db().wait_writes(), 1U);
    EXPECT_FALSE(has_row(1));
    cluster().start(2);
    wait_problem(2, "data-needs-admin");
    EXPECT_TRUE(has_row(2));

    decide(2, "force");
    db().wait("node1 keeps its own commits", [&] {
        const nlohmann::json copy = db().copy(1, 1);
        return copy.is_object() && copy.at("needs_admin");
    });
    decide(1, "rebuild");
    EXPECT_EQ(db().wait_whole().primary, 2U);
    EXPECT_TRUE(has_row(1));
}

TEST_F(Rollback, a_fork_that_both_nodes_have_forgotten_waits_for_a_choice) {
    run(Arbiter::kNone);
    back_up();
    reboot_both();
    cluster().start(1);
    commit_and_save({1});
    reboot_both();
    cluster().start(2);
    force_alone(2);
    db().sql(db().wait_writes(), "CREATE TABLE only_on_node2 AS SELECT 1");
    commit_and_save({2});
    reboot_both();
    for (const unsigned n : {1U, 2U})
        restore(n, kState);
    cluster().start_all();
    const auto wait_for_split_brain = [&] {
        for (const unsigned n : {1U, 2U})
            db().wait("the copy waits for an admin", [&] {
                const nlohmann::json copy = db().copy(n, n);
                return copy.is_object() && copy.at("state") == "split-brain";
            });
        wait_problem(1, "data-split-brain");
    };
    wait_for_split_brain();
    cluster().node(2).freeze();
    cluster().node(2).power_off();
    db().power_on(2);
    cluster().start(2);
    wait_for_split_brain();
    // A node takes no order while it saves the record.
    for (const unsigned n : {1U, 2U})
        db().wait("node1's promise has ended with node2's start",
                  [&] { return !db().copy(n, 1).value("yielded", true); });

    decide(2, "force");
    EXPECT_EQ(db().wait_writes(), 2U);
    wait_problem(1, "data-needs-admin");
    EXPECT_TRUE(has_row(1));
    decide(1, "rebuild");
    EXPECT_EQ(db().wait_whole().primary, 2U);
    EXPECT_EQ(db().sql(1, "SELECT * FROM only_on_node2").size(), 1U);
}

// PostgreSQL would overwrite its WAL with that of a backup which is started in the primary's place.
TEST_F(Rollback, a_replica_stops_calling_a_primary_that_has_ended) {
    run(Arbiter::kNone);
    db().shell(1, "/media/bin/hactl maintenance on");
    cluster().node(1).kill("postgres");
    db().wait("the replica has no source",
              [&] { return db().sql(2, "SHOW primary_conninfo").at(0).empty(); });
    db().shell(1, "/media/bin/hactl maintenance off");
    db().judge_whole();
}

TEST_F(Rollback, a_volume_that_is_not_mounted_is_awaited) {
    prepare(Arbiter::kWitness);
    const std::string mount = fmt::format("mount --bind /var/volume {}", kDisk);
    db().shell(1, "install -d -o postgres /var/volume; " + mount);
    db().make_database(1);
    db().start();
    commit_and_save();
    cluster().node(1).power_off();
    db().power_on(1);
    cluster().start(1);
    EXPECT_EQ(db().wait_writes(), 2U);
    wait_problem(1, "data-trouble");
    EXPECT_EQ(db().copy(1, 1).at("state"), "missing");
    EXPECT_EQ(db().shell(1, fmt::format("ls -A {}", kDisk)), "");
    db().shell(1, mount);
    db().judge_whole();
}

TEST_F(Rollback, the_first_start_takes_the_full_database_and_asks_for_its_unlogged_rows) {
    prepare(Arbiter::kNone);
    db().make_database(1, "");
    db().make_database(
        2, fmt::format("{}; CREATE UNLOGGED TABLE cache AS SELECT 1 n", CommitWriters::kTable));
    db().shell(2, fmt::format("runuser -u postgres -- {}/pg_ctl -D {} -t 180 -l /tmp/log start",
                              ReplicatedPostgresql::programs(), kData));
    cluster().start_all();
    cluster().wait_all_active();
    for (const unsigned n : {1U, 2U})
        wait_problem(n, "data-needs-admin");
    EXPECT_EQ(db().sql(2, "SELECT n FROM cache").size(), 1U);
    decide(2, "force");
    db().start_writers();
    EXPECT_EQ(db().judge_whole().primary, 2U);
}

}  // namespace
}  // namespace hb::lab
