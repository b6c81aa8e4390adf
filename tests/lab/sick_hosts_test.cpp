// Hosts that are half alive (H1 to H8, D25), judged by real clients. Each node has a disk of its
// own for the suite's state, and another one for the service.
#include <fmt/format.h>

#include <array>
#include <numeric>
#include <random>

#include "tests/ha-lab/lab/replicated_postgresql.hpp"
#include "tests/ha-lab/lab/shared_disk.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/service_forms.hpp"

namespace hb::lab {
namespace {

constexpr const char* kSickState = "/var/lib/ha-suite";
constexpr const char* kSickVolume = ReplicatedPostgresql::kDisk;

// Like most scripts, this one calls the service running as long as its process exists.
constexpr const char* kGreeterScript = R"(#!/bin/sh
pid=$(cat /run/greeter.pid 2>/dev/null)
runs() { kill -0 "$pid"; } 2>/dev/null
case $1 in
  start) /usr/bin/python3 -S /etc/greeter.py >/dev/null 2>&1 &
         echo $! >/run/greeter.pid ;;
  stop) runs && kill "$pid"
        while runs; do sleep 0.1; done; rm -f /run/greeter.pid ;;
  status) runs && echo running || echo stopped ;;
esac
)";

// It logs each client on the system's disk. After SIGUSR1 it lives on without its port.
constexpr const char* kGreeter = R"(
import os, signal, socket
address = '::ffff:127.0.0.1' if os.path.exists('/run/only-loopback') else ''
server = socket.create_server((address, 80), family=socket.AF_INET6, dualstack_ipv6=True)
signal.signal(signal.SIGUSR1, lambda *_: (server.close(), signal.pause()))
while True:
    try:
        with server.accept()[0] as client:
            with open('/var/lib/ha-suite/greeter.log', 'a') as log:
                log.write('a client\n')
            client.sendall(socket.gethostname().encode())
    except OSError:
        pass
)";

class SickHosts : public ClusterTest {
  protected:
    void prepare(ClusterConfig config) {
        config.deadtime = "2s";
        config.initdead = "4s";
        config.more.emplace_back("sick_timeout 9s");
        prepare_cluster(std::move(config));
        for (const unsigned n : {1U, 2U}) {
            lab().add_shared_disk(fmt::format("state{}", n), std::uint64_t{16} << 20U);
            lab().add_shared_disk(fmt::format("volume{}", n), std::uint64_t{400} << 20U);
            mount_disks(n);
        }
    }
    void mount_disks(unsigned n) {
        shell(n, fmt::format("mkdir -p {1} {2}; mount /var/lib/lab/state{0} {1}; mount "
                             "/var/lib/lab/volume{0} {2}",
                             n, kSickState, kSickVolume));
    }
    void run_greeter(ClusterConfig config = {}) {
        if (config.groups.front().resources == ClusterConfig::Group().resources)
            config.groups = {{1, "web = 10.77.0.100/24/eth0 greeter"}};
        prepare(std::move(config));
        cluster().write_script("/etc/ha.d/resource.d/greeter", kGreeterScript);
        for (const unsigned n : {1U, 2U})
            shell(n, "mkdir /run/shared");
        cluster().write_script("/etc/greeter.py", kGreeter);
        start_cluster();
        wait_greeted_by(1);
        wait_all_well();
    }
    void run_greeter(ServiceForm form) {
        if (form == ServiceForm::kMoves) return run_greeter();
        prepare({.more = {kCheckOfWebUnit}, .groups = {{1, "web = 10.77.0.100/24/eth0"}}});
        cluster().write_script("/etc/greeter", kGreeterScript);
        cluster().write_script("/etc/greeter.py", kGreeter);
        for (const unsigned n : {1U, 2U})
            shell(n, std::string(kEnterWebUnit) + "/etc/greeter start");
        start_cluster();
        wait_greeted_by(1);
        wait_all_well();
    }
    void run_database(Arbiter arbiter) {
        prepare(ReplicatedPostgresql::config(arbiter));
        db_ = std::make_unique<ReplicatedPostgresql>(cluster(), arbiter);
        db_->make_database(1);
        shell(1, fmt::format("sync -f {}", kSickVolume));
        db_->start();
        begin();
    }

    void shell(unsigned n, const std::string& commands) {
        const CommandResult result = node(n).run({"sh", "-ec", commands});
        if (result.exit_code != 0) throw LabError(commands + ": " + result.err);
    }
    void freeze(unsigned n, const std::string& directory) {
        shell(n, fmt::format("mountpoint -q {0}; fsfreeze -f {0}", directory));
        frozen_.emplace_back(n, directory);
    }
    void thaw() {
        for (const auto& [n, directory] : std::exchange(frozen_, {}))
            node(n).run({"fsfreeze", "-u", directory});
    }
    void fill(unsigned n) {
        cluster().wait("the room is reserved", [&] {
            return node(n)
                       .run({"test", "-s", std::string(kSickState) + "/reserve/self-test"})
                       .exit_code == 0;
        });
        shell(n, fmt::format(
                     "cd {}; for i in 1 2 3; do dd if=/dev/zero of=junk$i bs=1k || sync -f .; done",
                     kSickState));
    }
    void block_port(unsigned n) {
        node(n).network().run({"nft", "-f", "-"},
                              "table inet lab { chain in { type filter hook input priority 0; "
                              "iifname != lo tcp dport 80 drop; }; }\n");
    }

    // The client is behind the router.
    bool is_greeted_by(unsigned n) {
        try {
            lab().far().run({"timeout", "1", "bash", "-c",
                             fmt::format("grep -q node{} </dev/tcp/{}/80", n, kVip)});
            return true;
        } catch (const LabError&) {
            return false;
        }
    }
    void wait_greeted_by(unsigned n) {
        cluster().wait(
            fmt::format("node{} answers the client", n), [&] { return is_greeted_by(n); }, 90s);
    }
    bool is_all_well() {
        return std::ranges::all_of(std::array{1U, 2U}, [&](unsigned n) {
            return cluster().hactl(n, {"status", "--check"}).exit_code == 0;
        });
    }
    void wait_all_well() {
        cluster().wait("all is well", [&] { return is_all_well(); }, 90s);
    }
    // The peer has reached the port when it has had to reset a connection to it.
    void wait_port_learned() {
        node(1).network().run({"nft", "-f", "-"},
                              "table inet knocks { chain in { type filter hook input priority 0; "
                              "ip saddr 10.77.0.2 tcp flags rst counter; }; }\n");
        cluster().wait("node2 has tried the port", [&] {
            return !node(1)
                        .run({"nft", "list", "table", "inet", "knocks"})
                        .out.contains("packets 0 ");
        });
    }

    void block_the_port_after_a_move(ServiceForm form) {
        run_greeter(form);
        wait_port_learned();
        block_port(2);
        hactl(1, {"move", "web", "node2"});
        begin();
        wait_problem(2, "port-blocked");
        node(2).open_firewall();
        wait_all_well();
    }
    void shut_out_the_standby_alone(ServiceForm form) {
        run_greeter(form);
        wait_port_learned();
        node(1).network().run({"nft", "-f", "-"},
                              "table inet cdn { chain in { type filter hook input priority 0; ip "
                              "saddr 10.77.0.2 tcp dport 80 drop; }; }\n");
        wait_problem(1, "port-blocked");
        cluster().wait("the visitors count", [&] { return is_greeted_by(1) && is_all_well(); });
        EXPECT_TRUE(stays([&] { return is_greeted_by(1) && is_all_well(); }, 6s));
        block_port(1);
        cluster().wait(
            "the visitors are missed", [&] { return has_problem(1, "port-blocked"); }, 180s);
        nothing_moved();
    }
    void take_the_port_on_the_standby(ServiceForm form) {
        const bool stays_up = form == ServiceForm::kOnAllHosts;
        run_greeter(form);
        wait_port_learned();
        if (stays_up) shell(2, "/etc/greeter stop");
        node(2).spawn(
            {"/usr/bin/python3", "-Sc",
             "import os, select, socket\n"
             "server = socket.create_server(('127.0.0.1', 80))\n"
             "while not os.path.exists('/run/free'):\n"
             "    if select.select([server], [], [], 0.1)[0]: server.accept()[0].close()\n"
             "server.close()\n"
             "os.remove('/run/free')"},
            "squatter");
        wait_problem(1, "port-taken");
        shell(2, "touch /run/free; while [ -e /run/free ]; do sleep 0.1; done");
        if (stays_up) shell(2, std::string(kEnterWebUnit) + "/etc/greeter start");
        wait_all_well();
        nothing_moved();
    }

    void SetUp() override {
        if (const std::string why = ReplicatedPostgresql::cannot_run(Arbiter::kWitness);
            !why.empty())
            GTEST_SKIP() << why;
    }
    void TearDown() override {
        thaw();
        db_.reset();
        ClusterTest::TearDown();
    }

    std::unique_ptr<ReplicatedPostgresql> db_;

  private:
    std::vector<std::pair<unsigned, std::string>> frozen_;
};

TEST_F(SickHosts, an_owner_whose_service_hangs_with_its_disk_steps_aside_twice) {
    run_greeter();
    for (unsigned round = 0; round < 2; ++round) {
        freeze(1, kSickState);
        wait_greeted_by(2);
        EXPECT_TRUE(has_problem(2, "host-sick"));
        thaw();
        wait_greeted_by(1);
        wait_all_well();
    }
}

TEST_F(SickHosts, nothing_moves_when_all_disks_hang) {
    run_greeter();
    freeze(2, kSickState);
    freeze(1, kSickState);
    cluster().wait("the client hangs",
                   [&] { return !is_greeted_by(1) && has_problem(2, "group-stalled"); });
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 8s));
    nothing_moved();
}

TEST_F(SickHosts, a_group_with_a_file_system_is_not_killed) {
    run_greeter(
        {.groups = {
             {1, "web = 10.77.0.100/24/eth0 Filesystem::none::/run/shared::tmpfs greeter"}}});
    freeze(1, kSickState);
    cluster().wait(
        "the status names the host to switch off",
        [&] {
            return !is_greeted_by(1) &&
                   cluster().hactl(2, {"status"}).out.contains("switch node1 off");
        },
        90s);
    thaw();
    wait_greeted_by(1);
    nothing_moved();
}

TEST_F(SickHosts, a_lost_route_moves_the_group_and_is_remembered) {
    run_greeter();
    shell(1, "ip route del default");
    wait_greeted_by(2);
    EXPECT_EQ(cluster().stop(1), 0);
    begin();
    cluster().start(1);
    wait_problem(1, "no-route");
    hactl(2, {"move", "web", "node1"}, 3);
    nothing_moved();
    shell(1, fmt::format("for half in 0 128; do ip route add $half.0.0.0/1 via {}; done", kRouter));
    wait_greeted_by(1);
}

TEST_F(SickHosts, a_route_counts_in_whichever_table_the_rules_choose) {
    run_greeter({.groups = {{1, "web = 10.77.0.100/24/eth0 IPv6addr::fd77::100/64/eth0 greeter"}}});
    // A route that came with the start would be the group's.
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 2s));
    for (const unsigned n : {1U, 2U})
        shell(n,
              "ip -6 route add default dev eth0 table 100; ip -6 rule add pref 40000 lookup 100; "
              "ip -6 route flush exact default");
    shell(1, fmt::format("ip route add default via {} table 100; ip rule add pref 40000 from "
                         "10.77.0.0/24 lookup 100; ip route del default",
                         kRouter));
    EXPECT_TRUE(stays([&] { return lacks_problem(1, "no-route"); }, 5s));
    wait_greeted_by(1);
    shell(1, "ip -6 rule del pref 40000");
    wait_greeted_by(2);
}

TEST_F(SickHosts, a_default_route_that_belongs_to_the_group_is_not_missed) {
    prepare({.groups = {{1, "web = 10.77.0.100/24/eth0 gateway"}}});
    cluster().write_script("/etc/ha.d/resource.d/gateway", R"(#!/bin/sh
case $1 in
  start) ip route add default via 10.77.0.254 ;;
  stop) ip route flush exact default ;;
  status) ip route | grep -q default && echo running || echo stopped ;;
esac
)");
    for (const unsigned n : {1U, 2U})
        shell(n, "ip route del default");
    start_cluster();
    wait_all_well();
    cluster().respawn(1, "hb-resource");
    cluster().wait("the group moves",
                   [&] { return cluster().hactl(2, {"move", "web", "node2"}).exit_code == 0; });
    EXPECT_TRUE(stays([&] { return lacks_problem(2, "no-route"); }, 5s));
}

TEST_F(SickHosts, learned_ports_are_reported_and_move_nothing) {
    block_the_port_after_a_move(ServiceForm::kMoves);

    shell(2, "kill -STOP $(cat /run/greeter.pid)");
    EXPECT_FALSE(is_greeted_by(2));
    wait_problem(1, "port-closed");
    shell(2, "kill -CONT $(cat /run/greeter.pid)");
    wait_all_well();

    shell(2, "kill -USR1 $(cat /run/greeter.pid)");
    wait_problem(1, "port-closed");
    hactl(1, {"cleanup", "web"});
    wait_all_well();
    nothing_moved();
}

TEST_F(SickHosts, learned_ports_of_a_service_on_all_hosts_are_reported_and_move_nothing) {
    block_the_port_after_a_move(ServiceForm::kOnAllHosts);
    nothing_moved();
}

TEST_F(SickHosts, learned_ports_may_be_open_to_clients_alone) {
    shut_out_the_standby_alone(ServiceForm::kMoves);
}

TEST_F(SickHosts, learned_ports_of_a_service_on_all_hosts_may_be_open_to_clients_alone) {
    shut_out_the_standby_alone(ServiceForm::kOnAllHosts);
}

TEST_F(SickHosts, a_port_that_is_taken_on_the_standby_is_reported_until_it_is_free) {
    take_the_port_on_the_standby(ServiceForm::kMoves);
}

TEST_F(SickHosts, a_port_that_is_taken_from_a_service_on_all_hosts_is_reported_until_it_is_free) {
    take_the_port_on_the_standby(ServiceForm::kOnAllHosts);
}

TEST_F(SickHosts, a_standby_that_listens_only_on_loopback_is_reported) {
    run_greeter(ServiceForm::kOnAllHosts);
    wait_port_learned();
    const std::string restart =
        std::string(kEnterWebUnit) + "/etc/greeter stop; /etc/greeter start";
    shell(2, "touch /run/only-loopback; " + restart);
    wait_problem(1, "listens-elsewhere");
    hactl(1, {"move", "web", "node2"}, 3);
    shell(2, "rm /run/only-loopback; " + restart);
    wait_all_well();
    nothing_moved();
}

TEST_F(SickHosts, a_pause_costs_one_move_and_a_restart_ends_the_delay) {
    fails_back_soon_ = false;
    two_owners_are_allowed();  // the paused kernel keeps the address
    run_greeter();
    node(1).pull(Cable::kService, Carrier::kKept);
    node(1).freeze();
    wait_greeted_by(2);
    node(1).thaw();
    node(1).plug(Cable::kService);
    cluster().wait_all_active();
    cluster().wait_owner(2);
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }, 6s));
    EXPECT_EQ(cluster().stop(1), 0);
    cluster().start(1);
    cluster().wait_owner(1);
}

TEST_F(SickHosts, the_database_goes_on_when_the_disks_of_either_node_hang) {
    run_database(Arbiter::kWitness);
    for (unsigned round = 0; round < 2; ++round) {  // node1 is first the primary, then the replica
        freeze(1, kSickState);
        freeze(1, kSickVolume);
        EXPECT_EQ(db_->wait_writes(), 2U);
        thaw();
        EXPECT_EQ(db_->judge_whole().primary, 2U);
    }
}

TEST_F(SickHosts, the_hanging_volume_of_an_idle_database_is_found_on_either_node) {
    run_database(Arbiter::kWitness);
    db_->writers().stop();
    std::vector<std::string> last;
    db_->wait("nothing is committed for a while", [&] {
        db_->pass(7s);
        const auto next = db_->sql(1, "SELECT pg_snapshot_xmax(pg_current_snapshot())");
        return std::exchange(last, next) == next;
    });
    freeze(2, kSickVolume);
    wait_problem(1, "host-sick");
    thaw();
    wait_all_well();
    freeze(1, kSickVolume);
    db_->wait("node2 has taken over", [&] { return node(2).holds(kVip); });
    db_->judge(2);
}

TEST_F(SickHosts, without_a_witness_a_primary_steps_aside_only_if_it_can_store_its_promise) {
    run_database(Arbiter::kNone);
    freeze(1, kSickVolume);
    freeze(1, kSickState);
    wait_problem(2, "group-stalled");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 8s));
    shell(1, fmt::format("fsfreeze -u {}", kSickState));
    EXPECT_EQ(db_->wait_writes(), 2U);
    thaw();
    db_->judge_whole();
}

TEST_F(SickHosts, a_node_with_a_full_disk_starts_and_takes_over) {
    run_database(Arbiter::kWitness);
    fill(2);
    wait_problem(1, "disk-full");
    EXPECT_EQ(cluster().stop(2), 0);
    cluster().start(2);
    db_->wait_whole();
    node(1).power_off();
    EXPECT_EQ(db_->wait_writes(), 2U);
    db_->judge(2);
}

// Each fault hits the primary and the replica, in an order that --gtest_random_seed chooses. The
// status must name it. At the first "All well" after that, the primary loses its power.
TEST_F(SickHosts, all_well_is_true_among_random_faults) {
    struct Fault {
        std::string name;
        std::function<void(unsigned)> begin;
        std::string repair = "true";
    };
    const std::vector<Fault> faults = {
        {"the state's disk hangs", [&](unsigned n) { freeze(n, kSickState); }},
        {"the volume hangs", [&](unsigned n) { freeze(n, kSickVolume); }},
        // Without the sync, the power failure could bring the files back.
        {"the disk is full", [&](unsigned n) { fill(n); },
         fmt::format("rm {0}/junk*; sync -f {0}", kSickState)},
        {"the disk is read-only",
         [&](unsigned n) {
             shell(n, fmt::format("until mount -o remount,ro {}; do sleep 0.1; done", kSickState));
         },
         fmt::format("mount -o remount,rw {}", kSickState)},
        {"the route is lost", [&](unsigned n) { shell(n, "ip route del default"); },
         fmt::format("ip route add default via {}", kRouter)}};
    std::vector<std::size_t> order(2 * faults.size());
    std::iota(order.begin(), order.end(), 0U);
    std::shuffle(order.begin(), order.end(),
                 std::mt19937(static_cast<unsigned>(GTEST_FLAG_GET(random_seed))));

    run_database(Arbiter::kWitness);
    for (const std::size_t drawn : order) {
        const Fault& fault = faults[drawn / 2];
        const auto pair = db_->wait_whole();
        const unsigned victim = drawn % 2 == 0 ? pair.primary : pair.replica;
        wait_all_well();
        lab().log().write("fault", fmt::format("node{}: {}", victim, fault.name));
        fault.begin(victim);
        cluster().wait("the status names a problem", [&] { return !is_all_well(); });
        db_->wait_writes();
        thaw();
        shell(victim, fault.repair);

        cluster().wait(
            "both nodes say that all is well",
            [&] {
                return cluster().hactl(1, {"status"}).out.starts_with("All well") &&
                       cluster().hactl(2, {"status"}).out.starts_with("All well");
            },
            ReplicatedPostgresql::kGenerous);
        const unsigned primary = db_->wait_writes();
        node(primary).power_off();
        EXPECT_EQ(db_->wait_writes(), 3 - primary);
        db_->power_on(primary);
        mount_disks(primary);
        cluster().start(primary);
        db_->judge_whole();
    }
}

}  // namespace
}  // namespace hb::lab
