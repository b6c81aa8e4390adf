// Which nodes get a replicated PostgreSQL, over which link and with which key. Clients write all
// the time, and no acknowledged commit is lost.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"

namespace hb::lab {
namespace {

class ReplicaCare : public ::testing::Test {
  protected:
    void SetUp() override {
        if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kNone); !why.empty())
            GTEST_SKIP() << why;
    }
    void TearDown() override {
        if (db_ && HasFailure()) fmt::print("{}", db_->story());
    }

    void start(ClusterConfig config, Arbiter arbiter) {
        config.deadtime = "3s";
        config.initdead = "6s";
        lab_ = std::make_unique<Lab>(LabOptions{.nodes = config.nodes});
        cluster_ = std::make_unique<Cluster>(*lab_, config);
        db_ = std::make_unique<ReplicatedPostgresql>(*cluster_, arbiter);
        db().make_database(1);
        cluster_->start_all();
        db().start_writers();
    }
    void hactl(unsigned n, Argv words, int exit_code = 0) {
        words.insert(words.begin(), "/media/bin/hactl");
        const CommandResult result = node(n).run(words, ReplicatedPostgresql::kGenerous);
        EXPECT_EQ(result.exit_code, exit_code) << join(words) << ": " << result.out << result.err;
    }
    void edit_resources(const std::string& script) {
        db().shell(1, fmt::format("sed -i '{}' /etc/ha.d/haresources", script));
    }
    void wait_replica_at(const std::string& address) {
        db().wait("the replica in sync is at " + address, [&] {
            const nlohmann::json data = db().data(1);
            const auto is_in_sync = [](const nlohmann::json& copy) {
                return copy.at("in_sync").get<bool>();
            };
            return !data.is_null() && std::ranges::count_if(data.at("copies"), is_in_sync) == 2 &&
                   db().sql(
                       1,
                       "select client_addr from pg_stat_replication where sync_state = 'sync'") ==
                       std::vector{address};
        });
        db().wait_writes();
    }
    void wait_admitted(const std::vector<std::string>& addresses) {
        db().wait("only the nodes with a copy are admitted", [&] {
            return db().sql(1,
                            "select address from pg_hba_file_rules where user_name = '{ha_suite}' "
                            "and address !~ ':'") == addresses;
        });
    }
    void wait_server_ends(unsigned n) {
        db().wait("the former replica is stopped", [&] {
            return !node(n).has_file(fmt::format("{}/postmaster.pid", ReplicatedPostgresql::kData));
        });
    }
    void wait_weak_key(bool is_shown) {
        db().wait("the status judges the key", [&] {
            const auto status = cluster_->status(1);
            return status && status->at("problems").dump().contains("data-weak-key") == is_shown;
        });
    }

    Cluster& cluster() { return *cluster_; }
    Node& node(unsigned n) { return lab_->node(n); }
    ReplicatedPostgresql& db() { return *db_; }

  private:
    std::unique_ptr<Lab> lab_;
    std::unique_ptr<Cluster> cluster_;
    std::unique_ptr<ReplicatedPostgresql> db_;
};

TEST_F(ReplicaCare, a_copy_that_leaves_is_dropped_and_stopped) {
    start(ReplicatedPostgresql::config(Arbiter::kThirdNode, "::nodes=node1,node2"),
          Arbiter::kThirdNode);
    wait_replica_at("10.77.1.2");
    wait_admitted({"10.77.1.2"});
    edit_resources("s/node1/node3/g");
    hactl(1, {"apply", "--restart"}, 3);

    edit_resources("s/node3/node1/g; s/node2/node3/");
    hactl(1, {"apply", "--restart"});
    wait_server_ends(2);
    wait_replica_at("10.77.1.3");
    wait_admitted({"10.77.1.3"});

    edit_resources("s/node3/node2/");
    hactl(1, {"node", "remove", "node3", "--yes"});
    wait_server_ends(3);
    wait_replica_at("10.77.1.2");
    wait_admitted({"10.77.1.2"});
    db().judge(1);
}

TEST_F(ReplicaCare, replication_needs_a_strong_key_and_outlasts_a_rotation_and_a_link) {
    ClusterConfig config = ReplicatedPostgresql::config(Arbiter::kNone, "::patience=2s");
    config.media = {"bcast eth1", "bcast eth0"};
    config.authkeys = "auth 1\n1 hmac-sha256 somerandomstring\n";
    start(config, Arbiter::kNone);
    cluster().wait_all_active();
    wait_weak_key(true);
    hactl(1, {"check"}, 6);
    EXPECT_FALSE(db().replicas_of(1).has_value());
    // No new key travels under a weak one, so the admin takes the steps of authkeys(5).
    hactl(1, {"key", "rotate"}, 3);
    const std::string strong =
        "2 hmac-sha256 4f9c27d1e8b3065a7d2c91e4b7f05c3a8e61d94b27f0c5a3e8d1\n";
    const std::string both = "1 hmac-sha256 somerandomstring\n" + strong;
    for (const std::string& keys : {"auth 1\n" + both, "auth 2\n" + both, "auth 2\n" + strong})
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/ha.d/authkeys", keys, 0600);
            hactl(n, {"reload"});
        }
    wait_weak_key(false);
    wait_replica_at("10.77.1.2");
    hactl(2, {"node", "remove", "node1", "--yes"}, 3);

    node(2).pull(Cable::kHeartbeat, Carrier::kKept);
    wait_replica_at("10.77.0.2");

    const std::string senders = "select pid from pg_stat_replication where sync_state = 'sync'";
    const auto before = db().sql(1, senders);
    hactl(1, {"maintenance", "on"});
    hactl(1, {"key", "rotate"});
    db().wait("the old session has ended", [&] { return db().sql(1, senders) != before; });
    wait_replica_at("10.77.0.2");
    db().judge(1);
}

}  // namespace
}  // namespace hb::lab
