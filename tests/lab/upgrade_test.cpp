// The files of the suite are replaced while it runs, as an upgrade of the package does it.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <tuple>

#include "common/base/version.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Upgrade : public ClusterTest {
  protected:
    Upgrade() { fails_back_soon_ = false; }
    void in_node(unsigned n, const std::string& commands) {
        const CommandResult result = node(n).run({"sh", "-ec", commands});
        ASSERT_EQ(result.exit_code, 0) << result.err;
    }
    // Files of its own, where the laboratory has links to the build.
    void give_own_programs(unsigned n) {
        in_node(n,
                "mkdir /run/programs; cp -L /media/libexec/hb-comm /run/programs/hb-suite; "
                "for name in master comm membership resource ipfail fence notify agent; do "
                "ln -s hb-suite /run/programs/hb-$name; done; "
                "mount --bind /run/programs /media/libexec");
    }
    // By a program that does not work. The one that did is kept as /run/programs/old.
    void replace_programs(unsigned n) {
        in_node(n,
                "cd /run/programs; ln hb-suite old; printf '#!/bin/sh\\nexit 9\\n' > new; "
                "chmod 755 new; mv new hb-suite");
    }
    // As give_own_programs(), with all the programs in that directory.
    void give_package(unsigned n, const std::string& directory) {
        in_node(n,
                fmt::format("mkdir /run/programs /run/built; cp -a /media/libexec/. /run/built; "
                            "cp -a {}/. /run/programs; mount --bind /run/programs /media/libexec",
                            directory));
    }
    // Replaces them with those of this build. The new hb-master comes last, and is another file.
    void install_package(unsigned n) {
        in_node(n,
                "cd /run/built; cp -L hb-master /run/programs/new; rm hb-master; "
                "cp -a --remove-destination . /run/programs; cd /run/programs; mv new hb-master");
        cluster().wait("a restart is due", [&] {
            const auto status = cluster().status(n);
            return status && status->at("nodes").at(n - 1).at("restart_due") == true;
        });
    }
    void expect_upgraded(const std::vector<bool>& maintenance) {
        for (const unsigned n : {1U, 2U}) {
            hactl(n, {"upgrade"});  // without --yes, it succeeds only if nothing is left to do
            wait_release(n, n, kVersion, false);
            const nlohmann::json status = cluster().status(n).value();
            std::vector<bool> found;
            for (const nlohmann::json& group : status.at("groups"))
                found.push_back(group.at("maintenance").get<bool>());
            EXPECT_EQ(found, maintenance);
        }
        cluster().wait_settled();
        for (const std::string& address : cluster().addresses())
            nothing_moved(address);
    }
    // Until `hactl status --json` on one node says this of another, or of itself.
    void wait_release(unsigned asked, unsigned about, const nlohmann::json& version,
                      const nlohmann::json& restart_due) {
        cluster().wait(fmt::format("node{} says of node{}: version {}, restart_due {}", asked,
                                   about, version.dump(), restart_due.dump()),
                       [&] {
                           const auto status = cluster().status(asked);
                           if (!status) return false;
                           const nlohmann::json& said = status->at("nodes").at(about - 1);
                           return said.at("version") == version &&
                                  said.at("restart_due") == restart_due;
                       });
    }
};

// A daemon that dies then is respawned from the program that still runs, not from one that it may
// not understand.
TEST_F(Upgrade, a_respawned_daemon_is_of_the_build_of_its_master) {
    prepare_cluster();
    give_own_programs(1);
    start_cluster();
    replace_programs(1);

    for (const std::string daemon : {"hb-comm", "hb-membership", "hb-resource"}) {
        cluster().respawn(1, daemon);
        cluster().wait_settled();
    }
    nothing_moved();
}

TEST_F(Upgrade, every_node_says_where_a_restart_is_due) {
    prepare_cluster();
    give_own_programs(2);
    start_cluster();
    wait_release(1, 2, kVersion, false);

    replace_programs(2);
    says(2, "the ha-suite binaries were replaced");
    for (const unsigned asked : {1U, 2U}) {
        wait_release(asked, 2, kVersion, true);
        wait_release(asked, 1, kVersion, false);
        EXPECT_THAT(hactl(asked, {"status"}),
                    HasSubstr("ha-suite needs a restart on node2, because"));
        EXPECT_THAT(hactl(asked, {"status", "--check"}), HasSubstr("All well"));
    }
    cluster().respawn(2, "hb-membership");
    cluster().wait_settled();
    wait_release(2, 2, kVersion, true);

    in_node(2, "mv /run/programs/old /run/programs/hb-suite");  // the installation is taken back
    wait_release(1, 2, kVersion, false);
    nothing_moved();

    EXPECT_EQ(cluster().stop(2), 0);
    wait_release(1, 2, nullptr, nullptr);
}

TEST_F(Upgrade, one_command_restarts_all_nodes_and_keeps_the_maintenance_of_an_admin) {
    prepare_cluster();
    for (const unsigned n : {1U, 2U})
        give_package(n, "/run/built");
    start_cluster();
    hactl(1, {"maintenance", "on"});
    for (const unsigned n : {1U, 2U})
        install_package(n);
    wait_release(1, 2, kVersion, true);
    hactl(1, {"upgrade", "--yes"});
    expect_upgraded({true});
}

TEST_F(Upgrade, every_program_tells_its_version) {
    prepare_cluster();
    for (const char* name :
         {"libexec/hb-master", "libexec/hb-comm", "libexec/hb-membership", "libexec/hb-resource",
          "libexec/hb-ipfail", "libexec/hb-fence", "libexec/hb-health", "libexec/hb-notify",
          "libexec/hb-message", "libexec/hb-role", "libexec/hb-web", "libexec/hb-agent",
          "libexec/hb-witness", "bin/hactl", "bin/cl_status", "bin/hb_standby", "bin/hb_takeover",
          "bin/send_arp"}) {
        const CommandResult said = node(1).run({fmt::format("/media/{}", name), "--version"});
        EXPECT_EQ(said.exit_code, 0) << name << ": " << said.err;
        EXPECT_THAT(said.out, ::testing::EndsWith(fmt::format("{}\n", kVersion))) << name;
    }
}

// ---- beside released programs: the suite `upgrade`

constexpr const char* kFirstReleaseWithApply = "e360721";
constexpr const char* kFirstReleaseWithData = "aea21af0";
constexpr const char* kOldestPeer = "010415e6";  // of a rolling upgrade

std::vector<std::string> releases() {
    std::ifstream list(source_path("tests/releases.txt"));
    std::vector<std::string> commits;
    for (std::string line; std::getline(list, line);)
        if (!line.empty() && !line.starts_with('#')) commits.push_back(line);
    return commits;
}

std::vector<std::string> releases_since(const std::string& first) {
    std::vector<std::string> all = releases();
    all.erase(all.begin(), std::ranges::find(all, first));
    return all;
}

std::vector<std::string> too_old(std::vector<std::string> all) {
    all.erase(std::ranges::find(all, kOldestPeer), all.end());
    return all;
}

// hactl() is the tool of this build on every node, as after an upgrade of the package.
class BesideRelease : public Upgrade {
  protected:
    void SetUp() override {
        for (const std::string& release : releases())
            if (!std::filesystem::exists(build_path("releases/" + release)))
                GTEST_SKIP() << "the release " << release << " is not built (tools/check upgrade)";
    }
    // As run_cluster(), with the daemons of that release on these nodes.
    void run_with_release(const std::string& release, std::initializer_list<unsigned> nodes,
                          ClusterConfig config = {}) {
        prepare_cluster(std::move(config));
        for (const unsigned n : nodes)
            install_release(release, n);
        start_cluster();
    }
    void install_release(const std::string& release, unsigned n) {
        in_node(n, fmt::format("mount --bind {} /media/libexec", programs_of(release)));
    }
    // Restarts a node of a release with the daemons of this build.
    void upgrade(unsigned n) {
        EXPECT_EQ(cluster().stop(n), 0);
        in_node(n, "umount /media/libexec");
        cluster().start(n);
        cluster().wait_settled();
    }
    // The way for a release that is too old: two releases never meet.
    void upgrade_while_stopped(const std::string& release) {
        in_node(1, file_of(release, "/usr/bin/hactl") + " maintenance on");
        for (const unsigned n : {2U, 1U}) {
            EXPECT_EQ(cluster().stop(n), 0);
            in_node(n, "umount /media/libexec");
        }
        cluster().start_all();
        cluster().wait_all_active();
        hactl(1, {"maintenance", "off"});
        wait_release(1, 2, kVersion, false);
    }
    // Where the nodes see a file of that release's package.
    static std::string file_of(const std::string& release, const std::string& path) {
        return "/media/build/releases/" + release + path;
    }
    // From 0.3.0 on, /usr/lib/ha-suite has only links, which lead nowhere from another place.
    static std::string programs_of(const std::string& release) {
        const std::string files = "/usr/libexec/ha-suite";
        const bool has_files = std::filesystem::exists(build_path("releases/" + release + files));
        return file_of(release, has_files ? files : "/usr/lib/ha-suite");
    }
};

TEST_F(BesideRelease, either_node_applies_a_setting_and_a_new_address) {
    run_with_release(kOldestPeer, {2},
                     {.groups = {{.resources = "web = 10.77.0.50/24/eth0 10.77.0.100/24/eth0"}}});
    const std::string old_hactl = file_of(kOldestPeer, "/usr/bin/hactl");
    for (const unsigned n : {1U, 2U}) {
        in_node(n,
                fmt::format(
                    "cd /etc/ha.d; echo 'node2 10.77.0.6{0}/24/eth0' >>haresources; {1} apply; {1} "
                    "status --check --wait; sed -i 's,0.5./,0.5{0}/,' haresources; {1} apply",
                    n, n == 1 ? "/media/bin/hactl" : old_hactl));
        cluster().wait_owner(1, fmt::format("10.77.0.5{}", n));
        cluster().wait_owner(2, fmt::format("10.77.0.6{}", n));
        hactl(3 - n, {"status", "--check", "--wait"});
        EXPECT_FALSE(node(1).holds(fmt::format("10.77.0.5{}", n - 1)));
    }
    nothing_moved();
}

TEST_F(BesideRelease, one_command_upgrades_all_nodes_and_applies_no_edit) {
    prepare_cluster();
    for (const unsigned n : {1U, 2U})
        give_package(n, programs_of(kOldestPeer));
    start_cluster();
    install_package(2);
    EXPECT_THAT(hactl(2, {"upgrade", "--yes"}, 3), HasSubstr("node1"));
    install_package(1);
    wait_release(2, 1, "0.5.0", true);
    for (const unsigned n : {1U, 2U}) {
        in_node(n, "echo 'deadtime never' >>/etc/ha.d/ha.cf");
        hactl(2, {"upgrade", "--yes"}, 6);
        cluster().write_config(n);
    }
    in_node(1, "echo 'node1 10.77.0.61/24/eth0' >>/etc/ha.d/haresources");
    hactl(1, {"upgrade", "--yes"}, 3);
    hactl(2, {"upgrade", "--dry-run"});
    hactl(2, {"upgrade"}, 3);
    hactl(2, {"upgrade", "--yes"});
    expect_upgraded({false});
    hactl(1, {"apply"});
    cluster().wait_owner(1, "10.77.0.61");
}

TEST_F(BesideRelease, orders_and_files_of_groups_travel_both_ways_and_outlive_the_upgrade) {
    prepare_cluster(
        {.more = {"files web /etc/web"}, .groups = {{.resources = "web = 10.77.0.100/24/eth0"}}});
    cluster().write_script("/etc/web", "0\n");
    install_release(kOldestPeer, 2);
    start_cluster();
    for (const unsigned n : {1U, 2U}) {
        hactl(n, {"status", "--check", "--wait"});
        in_node(n, fmt::format("echo {} >/etc/web", n));
        hactl(n, {"apply", "--files", "web"});
        EXPECT_EQ(node(3 - n).read_file("/etc/web"), fmt::format("{}\n", n));
        hactl(n, {"stop", "web"});
        hactl(3 - n, {"start", "web"});
    }
    hactl(2, {"stop", "web"});
    for (const unsigned n : {1U, 2U})
        node(n).power_off();
    // The boot ends the mount, and only the file of the release can tell node2 of the order.
    cluster().boot(2);
    wait_problem(2, "node-dead");
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
    hactl(2, {"start", "web"});
    cluster().wait_owner(2);
}

TEST_F(BesideRelease, either_node_wakes_the_clients_of_the_other) {
    constexpr std::size_t kClients = 10;
    run_with_release(kOldestPeer, {1}, {.auto_failback = "off"});
    for (const unsigned n : {1U, 2U})
        start_silent_server(node(n));
    const WaitingClients clients(lab().client(), kVip, kClients, kSilentPort);
    const auto lose_owner = [&](unsigned n) {
        const LabTime since = LabClock::now();
        EXPECT_TRUE(stays([&] { return clients.greeted_since(since).empty(); }));
        node(n).power_off();
        cluster().wait("all clients have connected again",
                       [&] { return clients.greeted_since(since).size() == kClients; });
    };
    lose_owner(1);
    node(1).boot();
    install_release(kOldestPeer, 1);
    start_silent_server(node(1));
    cluster().start(1);
    cluster().wait_all_active();
    lose_owner(2);
}

TEST_F(BesideRelease, either_node_drains_for_the_other) {
    run_with_release(
        kOldestPeer, {2},
        {.deadtime = "3s", .initdead = "3s", .auto_failback = "off", .more = {"drain 5min"}});
    for (const unsigned n : {1U, 2U})
        start_silent_server(node(n));
    for (const unsigned from : {1U, 2U}) {
        const auto drains = [&] { return node(from).holds(AddressWatch::drained(kVip)); };
        {
            const WaitingClients clients(lab().client(), kVip, 1);
            const LabTime since = LabClock::now();
            hactl(from, {"move", kVip, node(3 - from).name()});
            EXPECT_TRUE(stays([&] { return drains() && clients.greeted_since(since).empty(); }));
        }
        cluster().wait("the drain ends with its client", [&] { return !drains(); });
    }
}

class TooOld : public BesideRelease, public ::testing::WithParamInterface<std::string> {};

TEST_P(TooOld, a_forgotten_node_takes_part_and_is_reported) {
    run_with_release(GetParam(), {2}, {.keepalive = "200ms", .auto_failback = "off"});
    wait_problem(1, "node-too-old");
    for (const Argv& refused :
         {Argv{"apply"}, Argv{"key", "rotate"}, Argv{"node", "add", "node3"}, Argv{"stop", kVip}})
        hactl(1, refused, 3);
    hactl(1, {"maintenance", "on"});
    hactl(1, {"maintenance", "off"});
    hactl(1, {"move", kVip, "node2"});
    hactl(1, {"move", kVip, "node1"});
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    unsaid({"is dead"});
    node(2).power_off();
    cluster().wait_owner(1);
    hactl(1, {"lost", "node2", "--yes"});
}

TEST_P(TooOld, a_pair_is_upgraded_while_the_suite_is_stopped) {
    run_with_release(GetParam(), {1, 2});
    if (std::ranges::count(releases_since(kFirstReleaseWithApply), GetParam()) > 0)
        in_node(2, "echo '# stored by the release' >>/etc/ha.d/haresources; " +
                       file_of(GetParam(), "/usr/bin/hactl") + " apply");
    begin();
    upgrade_while_stopped(GetParam());
    hactl(1, {"status", "--check", "--wait"});
    in_node(1, "echo '# after the upgrade' >>/etc/ha.d/haresources");
    hactl(1, {"apply"});
    EXPECT_THAT(node(2).read_file("/etc/ha.d/haresources"), HasSubstr("after the upgrade"));
    nothing_moved();
    node(1).power_off();
    cluster().wait_owner(2);
}
INSTANTIATE_TEST_SUITE_P(From, TooOld, ::testing::ValuesIn(too_old(releases())),
                         [](const auto& one) { return one.param; });

TEST_F(BesideRelease, a_stored_record_of_group_files_is_converted) {
    constexpr const char* kReleaseWithFirstRecord = "942283ed";
    prepare_cluster(
        {.more = {"files web /etc/web"}, .groups = {{.resources = "web = 10.77.0.100/24/eth0"}}});
    for (const unsigned n : {1U, 2U}) {
        in_node(n, "mkdir /etc/web; cd /etc/web; echo 0 | tee site site~ types");
        install_release(kReleaseWithFirstRecord, n);
    }
    start_cluster();
    in_node(1,
            fmt::format("{0} status --check --wait; echo 1 >/etc/web/site; {0} apply --files web",
                        file_of(kReleaseWithFirstRecord, "/usr/bin/hactl")));
    upgrade_while_stopped(kReleaseWithFirstRecord);
    hactl(1, {"status", "--check", "--wait"});
    in_node(1, "echo 2 >/etc/web/site");
    in_node(2, "echo 2 >/etc/web/types");
    for (const unsigned n : {1U, 2U})
        hactl(n, {"apply", "--files", "web"});
    EXPECT_EQ(node(2).read_file("/etc/web/site"), "2\n");
    EXPECT_EQ(node(1).read_file("/etc/web/types"), "2\n");
}

// One node after the other, under a client: from which release, and which node is the first.
class RollingUpgrade : public BesideRelease,
                       public ::testing::WithParamInterface<std::tuple<std::string, unsigned>> {};

TEST_P(RollingUpgrade, hands_the_address_over_in_order) {
    const auto& [release, first] = GetParam();
    run_with_release(release, {1, 2});
    begin();
    for (const unsigned n : {first, 3 - first}) {
        upgrade(n);
        EXPECT_TRUE(node(1).holds(kVip)) << "it is home again after node" << n;
        for (const unsigned asked : {1U, 2U}) {
            cluster().wait("all is well",
                           [&] { return hactl(asked, {"status"}).contains("All well: 2 nodes"); });
            // The released tool, too, understands the daemons of both builds.
            in_node(asked, file_of(release, "/usr/bin/hactl") + " status");
        }
    }
    unsaid({"is dead"});
    wait_release(1, 2, kVersion, false);
    wait_release(2, 1, kVersion, false);
}

TEST_P(RollingUpgrade, by_hactl_keeps_the_groups_and_the_maintenance_of_an_admin) {
    const auto& [release, first] = GetParam();
    const unsigned second = 3 - first;
    ClusterConfig config;
    config.groups.push_back({.preferred = 2, .resources = "10.77.0.101/24/eth0"});
    prepare_cluster(config);
    for (const unsigned n : {1U, 2U})
        give_package(n, programs_of(release));
    start_cluster();
    hactl(1, {"maintenance", "on", "10.77.0.101"});
    for (const unsigned n : {second, first})
        install_package(n);
    cluster().wait("the upgrade is possible", [&] {
        return cluster().hactl(second, {"upgrade", "--dry-run"}).exit_code == 0;
    });
    cluster().wait_settled();
    hactl(second, {"upgrade", "--yes"});
    expect_upgraded({false, true});
}
INSTANTIATE_TEST_SUITE_P(From, RollingUpgrade,
                         ::testing::Combine(::testing::ValuesIn(releases_since(kOldestPeer)),
                                            ::testing::Values(1U, 2U)),
                         [](const auto& one) {
                             return fmt::format("{}_node{}_first", std::get<0>(one.param),
                                                std::get<1>(one.param));
                         });

// A pair that a release has set up is upgraded while clients write. The parameters are the release,
// the arbiter, and the node that is upgraded first. At the beginning, node1 is the primary.
class DatabaseUpgrade
    : public BesideRelease,
      public ::testing::WithParamInterface<std::tuple<std::string, Arbiter, unsigned>> {
  protected:
    void SetUp() override {
        if (const auto why = ReplicatedPostgresql::cannot_run(Arbiter::kNone); !why.empty())
            GTEST_SKIP() << why;
        BesideRelease::SetUp();
    }
    void TearDown() override {
        if (db_ && HasFailure()) fmt::print("{}", db_->story());
        db_.reset();
        BesideRelease::TearDown();
    }

    void run_database(const std::string& release, Arbiter arbiter) {
        ClusterConfig config = ReplicatedPostgresql::config(arbiter);
        config.deadtime = "4s";  // a busy machine must not add a failover
        config.initdead = "8s";
        prepare_cluster(config);
        db_ = std::make_unique<ReplicatedPostgresql>(cluster(), arbiter);
        db().make_database(1, CommitWriters::kTable, "wal_keep_size = 64MB\n");
        for (const unsigned n : {1U, 2U})
            give_package(n, programs_of(release));
        db().start();
        for (const unsigned n : {1U, 2U})
            in_node(n, fmt::format("ln {} {}", catalog_file(), kFirstCatalogFile));
    }
    void upgrade_under_writes(unsigned n) {
        node(n).signal(cluster().master(n), SIGTERM);
        db().wait("the suite has ended", [&] { return !cluster().is_running(n); });
        EXPECT_EQ(cluster().master(n).exit_code(), 0);
        EXPECT_EQ(db().wait_writes(), 3 - n);
        in_node(n, "umount /media/libexec");
        cluster().start(n);
        expect_intact(3 - n);
        wait_release(3 - n, n, kVersion, false);
    }
    void move_to(unsigned n) {
        cluster().ask(n, {"move", ReplicatedPostgresql::kGroup, node(n).name(), "--no-wait"});
        db().wait("the group has moved", [&] { return db().replicas_of(n).has_value(); });
        expect_intact(n);
    }
    // Both copies are in sync, have every acknowledged commit, and are still the first ones.
    void expect_intact(unsigned primary) {
        EXPECT_EQ(db().judge_whole().primary, primary);
        for (const unsigned n : {1U, 2U})
            EXPECT_EQ(node(n).run({"test", catalog_file(), "-ef", kFirstCatalogFile}).exit_code, 0)
                << "the copy on node" << n << " was rebuilt";
    }
    ReplicatedPostgresql& db() { return *db_; }

  private:
    // Only a rebuild replaces this file (pg_class of template1), so a hard link to it reveals one.
    static std::string catalog_file() {
        return fmt::format("{}/base/1/1259", ReplicatedPostgresql::kData);
    }
    static constexpr const char* kFirstCatalogFile = "/var/lib/first-catalog-file";

    std::unique_ptr<ReplicatedPostgresql> db_;
};

class DatabaseUpgradeByHactl : public DatabaseUpgrade {};

TEST_F(DatabaseUpgradeByHactl, is_finished_by_the_nodes_if_hactl_dies) {
    run_database(kOldestPeer, Arbiter::kWitness);
    expect_intact(1);
    for (const unsigned n : {1U, 2U})
        install_package(n);
    wait_release(2, 1, "0.5.0", true);
    begin();
    const auto command = node(2).spawn({"/media/bin/hactl", "upgrade", "--yes"}, "upgrade");
    says(2, "is in maintenance");
    node(2).kill("hactl");
    for (const unsigned n : {1U, 2U})
        wait_release(n, 3 - n, kVersion, false);
    expect_upgraded({false});
    expect_intact(1);
}

class StoppedDatabaseUpgrade : public DatabaseUpgrade {};

TEST_P(StoppedDatabaseUpgrade, loses_no_commit_and_rebuilds_no_copy) {
    const auto& [release, arbiter, primary] = GetParam();
    run_database(release, arbiter);
    expect_intact(primary);
    upgrade_while_stopped(release);
    expect_intact(primary);
    node(primary).power_off();
    EXPECT_EQ(db().wait_writes(), 3 - primary);
    db().judge(3 - primary);
}
INSTANTIATE_TEST_SUITE_P(
    From, StoppedDatabaseUpgrade,
    ::testing::Combine(::testing::ValuesIn(too_old(releases_since(kFirstReleaseWithData))),
                       ::testing::Values(Arbiter::kWitness), ::testing::Values(1U)),
    [](const auto& one) { return std::get<0>(one.param); });

TEST_P(DatabaseUpgrade, loses_no_commit_and_rebuilds_no_copy) {
    const auto& [release, arbiter, first] = GetParam();
    const unsigned second = 3 - first;
    run_database(release, arbiter);
    expect_intact(1);

    upgrade_under_writes(first);
    ASSERT_NE(cluster().status(first).value().at("nodes").at(second - 1).at("version"), kVersion);
    move_to(first);
    move_to(second);
    // Between them, the two orders upgrade the last old node as a replica and as the primary.
    if (first == 1) move_to(first);

    upgrade_under_writes(second);
    move_to(second);
    if (arbiter == Arbiter::kNone) return;
    node(second).power_off();
    EXPECT_EQ(db().wait_writes(), first);
    db().judge(first);
}
INSTANTIATE_TEST_SUITE_P(From, DatabaseUpgrade,
                         ::testing::Combine(::testing::ValuesIn(releases_since(kOldestPeer)),
                                            ::testing::Values(Arbiter::kNone, Arbiter::kWitness),
                                            ::testing::Values(1U, 2U)),
                         [](const auto& one) {
                             return fmt::format(
                                 "{}_{}_{}_first", std::get<0>(one.param),
                                 std::get<1>(one.param) == Arbiter::kNone ? "alone" : "witness",
                                 std::get<2>(one.param) == 1 ? "primary" : "replica");
                         });

}  // namespace
}  // namespace hb::lab
