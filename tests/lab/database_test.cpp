#include "tests/lab/database_test.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/sql_session.hpp"

namespace hb::lab {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kDiskSize = 256 << 20;

// Small and quick, and as careful with commits as it is by default.
constexpr const char* kConfiguration = R"(
listen_addresses = '*'
max_connections = 20
shared_buffers = 4MB
huge_pages = off
wal_level = minimal
max_wal_senders = 0
min_wal_size = 32MB
max_wal_size = 32MB
autovacuum = off
fsync = on
synchronous_commit = on
full_page_writes = on
)";
constexpr const char* kAccess = R"(
local all all trust
host all all 10.77.0.0/24 trust
)";

constexpr const char* kScriptText = R"sh(#!/bin/sh
control() {{ runuser -u postgres -- {0}/pg_ctl -D {1} "$@"; }}
case $1 in
    start)
        install -d -o postgres /run/postgresql
        install -o postgres /dev/null /var/log/database.log
        control -s -w -l /var/log/database.log start ;;
    stop)   control -s -w -m fast stop ;;
    status) if control status > /dev/null 2>&1; then echo running; else echo stopped; fi ;;
    *)      exit 2 ;;
esac
)sh";

}  // namespace

void DatabaseTest::SetUp() {
    programs_ = ReplicatedPostgresql::programs();
    if (programs_.empty()) GTEST_SKIP() << "PostgreSQL is not installed (tools/install-deps test)";
    if (!fs::exists("/usr/lib/ocf/resource.d/heartbeat/pgsql"))
        GTEST_SKIP() << "resource-agents is not installed (tools/install-deps test)";
}

std::string DatabaseTest::ocf_service() const {
    return fmt::format(
        "ocf::heartbeat:pgsql::pgctl={0}/pg_ctl::psql={0}/psql::pgdata={1}"
        "::socketdir=/run/postgresql::logfile=/var/log/database.log",
        programs_, kData);
}

void DatabaseTest::run_database(const std::string& service, const std::string& creation) {
    ClusterConfig config;
    config.keepalive = "100ms";
    config.more = {"monitor 1s", "accept_disk_risk on"};  // the pair has no proof
    group_ = fmt::format("IPaddr2::{}/24/eth0", kVip);
    config.groups = {{.preferred = 1,
                      .resources = fmt::format("{} Filesystem::/var/lib/lab/shared::{}::ext4 {}",
                                               group_, kMountPoint, service)}};
    prepare_cluster(config);
    disk_ = &lab().add_shared_disk("shared", kDiskSize);
    ASSERT_EQ(disk_->device(), "/var/lib/lab/shared");
    cluster().write_script(fmt::format("/etc/ha.d/resource.d/{}", kScript),
                           fmt::format(kScriptText, programs_, kData));
    make_database(creation);
    start_cluster();
    writer_ = std::make_unique<CommitWriters>(
        lab(), kVip, CommitWriters::Pace{.between_commits = 10ms, .before_retry = 50ms});
    wait_served_by(1);
    begin();
}

void DatabaseTest::make_database(const std::string& creation) {
    const auto run = [&](const std::string& command) {
        const CommandResult result = node(1).run({"sh", "-ec", command}, 60s);
        ASSERT_EQ(result.exit_code, 0) << command << "\n" << result.out << result.err;
    };
    const std::string quick_creation = fmt::format(
        "mount -t ext4 {0} {1}\n"
        "install -d -o postgres -m 700 {2}\n"
        "runuser -u postgres -- {3}/initdb -D {2} -A trust --no-sync --no-locale -E UTF8 "
        "--wal-segsize=1",
        disk_->device(), kMountPoint, kData, programs_);
    run(creation.empty() ? quick_creation : creation);
    node(1).write_file(fmt::format("{}/database.conf", kData), kConfiguration);
    node(1).write_file(fmt::format("{}/access.conf", kData), kAccess);
    run(
        fmt::format("echo \"include 'database.conf'\" >> {0}/postgresql.conf\n"
                    "cat {0}/access.conf > {0}/pg_hba.conf\n"
                    "echo '{2}' | runuser -u postgres -- {1}/postgres --single -D {0} postgres\n"
                    "umount {3}",
                    kData, programs_, CommitWriters::kTable, kMountPoint));
    cluster().wait("nobody has the disk", [&] { return disk().holders().empty(); });
}

bool DatabaseTest::runs_on(unsigned n) {
    const std::string name = fmt::format("node{}", n);
    if (disk().holders() != std::set<unsigned>{n}) return false;
    if (lab().addresses().holders(kVip) != std::set<unsigned>{n}) return false;
    for (unsigned asked = 1; asked <= lab().size(); ++asked) {
        if (!node(asked).is_on()) continue;
        if (node(asked).pid_of("postgres").has_value() != (asked == n)) return false;
        if (!cluster().is_running(asked)) continue;
        const nlohmann::json g = cluster().group(asked, group_);
        if (g.is_null() || g.value("state", "") != "running" || g["owner"] != name) return false;
    }
    return true;
}

void DatabaseTest::wait_served_by(unsigned n) {
    cluster().wait(fmt::format("the group runs on node{} alone", n), [&] { return runs_on(n); });
    const LabTime there = LabClock::now();
    cluster().wait("the client goes on", [&] {
        return writer_->begun_after(there, /*only_through_address=*/true).has_value();
    });
}

unsigned DatabaseTest::wait_served() {
    unsigned where = 0;
    cluster().wait("the group runs on one node", [&] {
        for (unsigned n = 1; n <= lab().size(); ++n)
            if (node(n).is_on() && runs_on(n)) where = n;
        return where != 0;
    });
    wait_served_by(where);
    return where;
}

void DatabaseTest::expect_nothing_lost() {
    wait_served();
    writer_->stop();
    SqlAnswer answer;
    lab().client().inside([&] {
        const SqlSession::GivesUp is_late = SqlSession::after(Cluster::kGenerous);
        answer = SqlSession(kVip, is_late).ask("SELECT n FROM commits ORDER BY n", is_late);
    });
    if (!answer.error.empty()) throw LabError("the rows cannot be read: " + answer.error);
    std::vector<long> there;
    for (const std::string& value : answer.values)
        there.push_back(std::stol(value));
    const AcknowledgedCommits acknowledged = writer_->acknowledged();
    for (const AcknowledgedCommit& lost : lost_commits(acknowledged, there))
        ADD_FAILURE() << "row " << lost.number << " was acknowledged and is lost";
    EXPECT_LE(there.empty() ? 0 : there.back(), writer_->last_sent());
    std::printf("%zu rows acknowledged, %zu there, %ld sent, %zu mounts\n", acknowledged.size(),
                there.size(), writer_->last_sent(), disk().mounts());
}

void DatabaseTest::TearDown() {
    if (writer_) {
        try {
            expect_nothing_lost();
        } catch (const LabError& e) {
            ADD_FAILURE() << e.what();
        }
        for (const DoubleMount& d : disk().double_mounts())
            ADD_FAILURE() << "node" << d.first << " and node" << d.second
                          << " both had the disk at " << lab().log().seconds(d.at) << " s";
        EXPECT_GE(disk_->mounts_unseen(), 0);
        EXPECT_LE(disk_->mounts_unseen(), killed_mounts_) << "who has it besides?";
        writer_.reset();
    }
    ClusterTest::TearDown();
}

}  // namespace hb::lab
