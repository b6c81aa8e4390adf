// The admin's commands for a replicated PostgreSQL, while clients write. tools/check year plays the
// same with systemd and Debian's packages.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {
namespace {

class DatabaseCare : public ::testing::Test {
  protected:
    static constexpr const char* kFiles = ReplicatedPostgresql::kData;

    void SetUp() override {
        if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kNone); !why.empty())
            GTEST_SKIP() << why;
        ClusterConfig config = ReplicatedPostgresql::config(Arbiter::kNone);
        config.deadtime = "3s";
        config.initdead = "6s";
        config.more = {fmt::format("files db {0}/postgresql.conf {0}/pg_hba.conf", kFiles),
                       "status_page 127.0.0.1:9694"};
        lab_ = std::make_unique<Lab>(LabOptions{});
        cluster_ = std::make_unique<Cluster>(*lab_, config);
        db_ = std::make_unique<ReplicatedPostgresql>(*cluster_, Arbiter::kNone);
        db().make_database(1);
        db().start();
    }
    void TearDown() override {
        if (db_ && HasFailure()) fmt::print("{}", db_->story());
    }

    void hactl(unsigned n, Argv words, int exit_code = 0) {
        words.insert(words.begin(), "/media/bin/hactl");
        const CommandResult result = lab_->node(n).run(words, ReplicatedPostgresql::kGenerous);
        EXPECT_EQ(result.exit_code, exit_code) << join(words) << ": " << result.out << result.err;
    }
    void wait_problem(const std::string& id, bool is_shown = true) {
        db().wait(id, [&] {
            const auto status = cluster_->status(1);
            return status && status->at("problems").dump().contains(id) == is_shown;
        });
    }
    void wait_healthz(unsigned n, const std::string& path, const std::string& code) {
        db().wait(path, [&] {
            return lab_->node(n)
                       .run({"curl", "--silent", "--noproxy", "*", "--output", "/dev/null",
                             "--write-out", "%{http_code}", "127.0.0.1:9694/healthz/" + path})
                       .out == code;
        });
    }
    ReplicatedPostgresql& db() { return *db_; }

  private:
    std::unique_ptr<Lab> lab_;
    std::unique_ptr<Cluster> cluster_;
    std::unique_ptr<ReplicatedPostgresql> db_;
};

TEST_F(DatabaseCare, a_setting_reaches_both_servers_and_a_mistake_keeps_the_group_away) {
    wait_healthz(2, "db/replica/16MB", "200");
    wait_healthz(1, "db/replica", "503");
    db().shell(2, fmt::format("echo 'work_men = 8MB' >> {}/postgresql.conf", kFiles));
    db().wait("the replica is not ready",
              [&] { return db().copy(1, 2).at("not_ready").is_string(); });
    hactl(1, {"move", "db", "node2"}, 3);
    hactl(1, {"data", "restart", "db"}, 3);
    db().shell(
        2, fmt::format("sed -i 's/work_men = 8/shared_buffers = 9/' {}/postgresql.conf", kFiles));
    wait_problem("work_men", false);
    hactl(2, {"apply", "--files", "db", "--force"});
    wait_problem("data-restart-due");
    db().sql(1, "create unlogged table u as select 1");
    hactl(2, {"data", "restart", "db", "--timeout", "170"});
    for (const unsigned n : {1U, 2U})
        EXPECT_EQ(db().sql(n, "show shared_buffers"), std::vector<std::string>{"9MB"});
    EXPECT_EQ(db().sql(1, "table u"), std::vector<std::string>{"1"});
    wait_problem("data-restart-due", false);
    db().sql(1, "alter system set work_mem = '5MB'");
    wait_problem("data-settings-differ");
    EXPECT_EQ(db().judge_whole().primary, 1U);
}

TEST_F(DatabaseCare, a_backup_is_restored_and_the_database_is_given_back) {
    db().wait_writes();
    const LabTime before_backup = LabClock::now();
    db().shell(
        1,
        fmt::format("install -d -o postgres /var/backup; runuser -u postgres -- "
                    "{}/pg_basebackup -h $(sed -n 5p {}/postmaster.pid) -D /var/backup -c fast -N",
                    ReplicatedPostgresql::programs(), kFiles));
    db().sql(1, "create table mistake ()");
    hactl(2, {"data", "restore", "db", "--yes", "true"}, 3);
    hactl(1, {"data", "restore", "db", "--yes", "false"}, 3);
    hactl(1, {"data", "restore", "db", "--yes", "cp -a /var/backup/. ."});
    db().sql(1, "create table served ()");
    db().give_up_commits_since(before_backup);
    db().judge_whole();
    for (const unsigned n : {1U, 2U}) {
        EXPECT_TRUE(db().sql(n, "select 1 from pg_tables where tablename = 'mistake'").empty());
        db().shell(n, fmt::format("ls {}/kept-newer-1/base", ReplicatedPostgresql::kDriverFiles));
    }
    hactl(2, {"data", "rebuild", "db", "--delete-first", "--yes"}, 3);
    hactl(2, {"data", "remove", "db", "--yes"}, 3);
    hactl(1, {"data", "remove", "db", "--yes"});
    db().shell(1, fmt::format("! grep ha-suite {0}/postgresql.conf {0}/pg_hba.conf", kFiles));
    db().shell(2, fmt::format("test ! -e {}/postmaster.pid", kFiles));
}

TEST_F(DatabaseCare, a_killed_removal_is_shown_and_finished_by_the_same_command) {
    db().wait_writes();
    // The driver cannot release the database while this lock is held.
    db().shell(
        1, fmt::format(
               "exec 9<{}/tending; flock 9; /media/bin/hactl data remove db --yes 9<&- & until "
               "grep -q '^#.*Replicated' /etc/ha.d/haresources; do sleep 0.05; done; kill -KILL $!",
               ReplicatedPostgresql::kDriverFiles));
    wait_problem("command-unfinished");
    hactl(1, {"data", "remove", "db", "--yes"});
    wait_problem("command-unfinished", false);
    db().shell(
        1, fmt::format("test -e {0}/postmaster.pid && ! grep ha-suite {0}/pg_hba.conf", kFiles));
}

}  // namespace
}  // namespace hb::lab
