// Every process has the privileges of its row in the table of programs, and no more
// (docs/reference/security.md).
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>

#include "common/runtime/sanitized.hpp"
#include "daemons/lib/skeleton/program_table.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

using skeleton::Role;

// Each copy of sleep has a name of its own, by which its process is found.
constexpr const char* kSleepers = R"(mkdir -m 755 /run/bin; cd /run/bin
for name in of-check of-user-check of-notify of-hook of-agent of-fence of-driver of-test; do
    cp /bin/sleep $name
done
)";
constexpr const char* kLingeringAgent = R"(#!/bin/sh
case $1 in
    start) setsid /run/bin/of-agent 600 </dev/null >/dev/null 2>&1 & ;;
    stop) pkill -x of-agent ;;
    status) pgrep -x of-agent >/dev/null && echo running || echo stopped ;;
esac
exit 0
)";
// Asks for a change and for the status, and leaves both exit codes behind.
constexpr const char* kAsker = R"(#!/bin/sh
/media/bin/hactl loglevel 0 >/dev/null 2>&1; change=$?
/media/bin/hactl status >/dev/null 2>&1; look=$?
echo $change $look > /tmp/$1.new && mv /tmp/$1.new /tmp/$1
[ $1 != respawn ] || exit 100
)";

class Privileges : public ClusterTest {
  protected:
    std::string shell(const std::string& commands) {
        const CommandResult result = node(1).run({"sh", "-ec", commands});
        EXPECT_EQ(result.exit_code, 0) << commands << ": " << result.err;
        return result.out;
    }
    unsigned id_of(const std::string& database, const std::string& name) {
        return static_cast<unsigned>(
            std::stoul(shell(fmt::format("getent {} {} | cut -d: -f3", database, name))));
    }
    // The lines of /proc/PID/status, by name.
    std::map<std::string, std::string> status_of(pid_t pid) {
        std::map<std::string, std::string> fields;
        std::istringstream lines(shell(fmt::format("cat /proc/{}/status", pid)));
        for (std::string line; std::getline(lines, line);)
            fields[line.substr(0, line.find(':'))] = line.substr(line.find(':') + 2);
        return fields;
    }
    static std::set<gid_t> groups_in(const std::string& text) {
        std::istringstream numbers(text);
        return {std::istream_iterator<gid_t>(numbers), {}};
    }

    void expect_row(pid_t pid, Role role, const std::optional<runtime::Identity>& of_line = {}) {
        const skeleton::ProgramRow& row = skeleton::row_of(role);
        SCOPED_TRACE(fmt::format("process {}: {}", pid, row.what));
        const runtime::Identity who = skeleton::identity_of(role, accounts_, of_line);
        auto status = status_of(pid);
        EXPECT_EQ(status["Uid"], fmt::format("{0}\t{0}\t{0}\t{0}", who.uid));
        const gid_t saved = role == Role::kHealth ? accounts_.readers : who.gid;
        EXPECT_EQ(status["Gid"], fmt::format("{0}\t{0}\t{1}\t{0}", who.gid, saved));
        if (who.uid != 0) {
            const std::set<gid_t> groups = groups_in(status["Groups"]);
            EXPECT_EQ(groups, std::set(who.groups.begin(), who.groups.end()));
            EXPECT_EQ(groups.contains(accounts_.readers),
                      row.rights == skeleton::ControlRights::kRead);
        }
        const std::string kept = fmt::format("{:016x}", row.keeps & all_capabilities_);
        EXPECT_EQ(status["CapEff"], kept);
        EXPECT_EQ(status["CapPrm"], kept);
        EXPECT_EQ(status["CapBnd"],
                  fmt::format("{:016x}", row.is_confined ? 0 : all_capabilities_));
        EXPECT_EQ(status["NoNewPrivs"], row.is_confined ? "1" : master_["NoNewPrivs"]);
        // The machine may have a filter of its own around all of this.
        const bool has_filter =
            row.filter != runtime::SyscallProfile::kNone && !runtime::kSanitized;
        EXPECT_EQ(std::stoi(status["Seccomp_filters"]) - std::stoi(master_["Seccomp_filters"]),
                  has_filter ? 1 : 0);
        seen_.insert(role);
    }

    // Starts hb-master of node1 with these capabilities alone.
    std::shared_ptr<Process> start_with(const std::string& capabilities) {
        return node(1).spawn({"setpriv", "--bounding-set", "-all," + capabilities, "--inh-caps",
                              "-all", "/media/libexec/hb-master", "--config-dir", "/etc/ha.d",
                              "--libexec-dir", "/media/libexec", "--log", "stderr"},
                             "hb-master");
    }

    skeleton::Accounts accounts_;
    std::map<std::string, std::string> master_;
    skeleton::Capabilities all_capabilities_ = 0;
    std::set<Role> seen_;
};

TEST_F(Privileges, of_every_process_are_those_of_its_row) {
    ClusterConfig config;
    config.groups = {{.resources = "10.77.0.100/24/eth0 Lingering RoutedAddress::192.0.2.10"},
                     {.resources = "10.77.0.101/24/eth0"}};
    // The second health check first runs after a twentieth of its interval, and of-test must not
    // have ended by then.
    config.more = {fmt::format("ping {}", kRouter),
                   "respawn hacluster /usr/lib/heartbeat/ipfail",
                   "stonith_host * /run/bin/fence nodes=node2",
                   "status_page 127.0.0.1:80",
                   "drain 10min",
                   "agent_timeout status 5min",  // of-driver must stay until it has been examined
                   "files 10.77.0.100/24/eth0 /etc/web test='! ls /etc/web || /run/bin/of-test 29'",
                   "health all interval=600s script /run/bin/of-check 500",
                   "health all interval=100s user=daemon script /run/bin/of-user-check 500",
                   "notify /run/bin/of-notify 600",
                   "notify /media/libexec/hb-message webhook http://127.0.0.1:1/",
                   "notify /media/libexec/hb-message mail ops@example.org"};
    prepare_cluster(config);
    for (const unsigned n : {1U, 2U}) {
        ASSERT_EQ(node(n).run({"sh", "-ec", kSleepers}).exit_code, 0);
        node(n).write_file("/run/bin/fence", "#!/bin/sh\nexec /run/bin/of-fence 50\n", 0755);
        node(n).spawn(
            {"sh", "-ec", "mkdir -p /run/bird; exec bird -f -c /usr/share/bird2/bird.conf"},
            "bird");
    }
    cluster().write_script("/etc/ha.d/rc.d/status", "#!/bin/sh\nexec /run/bin/of-hook 600\n");
    cluster().write_script("/etc/ha.d/resource.d/Lingering", kLingeringAgent);
    start_cluster();
    // Only news runs the hook.
    EXPECT_EQ(cluster().stop(2), 0);
    cluster().run();
    cluster().write_script("/etc/ha.d/replication.d/slow",
                           "#!/bin/sh\nexec /run/bin/of-driver 600\n");
    shell("echo 'node1 Replicated::slow::x' >>/etc/ha.d/haresources");
    // hb-reserve goes on looking for a disk that is not there.
    shell("echo 'node2 Filesystem::/dev/absent::/mnt::ext4' >>/etc/ha.d/haresources");
    hactl(1, {"apply", "haresources"});
    start_silent_server(node(1));
    const WaitingClients draining(lab().client(), "10.77.0.101", 1);
    hactl(1, {"move", "10.77.0.101", "node2"});
    node(1).spawn({"flock", "/run/ha-suite/rehearsal.lock", "sh", "-c",
                   "touch /run/ha-suite/rehearsal; pkill -URG -x hb-master; sleep 600"},
                  "rehearsal");
    shell("touch /etc/web");
    const auto fence_test = node(1).spawn({"/media/bin/hactl", "fence", "test", "node2"}, "hactl");
    for (const char* name :
         {"of-check", "of-user-check", "of-notify", "of-hook", "of-agent", "of-fence", "of-driver",
          "hb-finish", "hb-reserve", "hb-web-file", "hb-message", "of-test"})
        cluster().wait(fmt::format("{} runs", name),
                       [&] { return node(1).pid_of(name).has_value(); });
    cluster().wait("the page answers on a low port", [&] {
        return node(1).run({"curl", "--silent", "--fail", "http://127.0.0.1/healthz"}).exit_code ==
               0;
    });

    cluster().wait("hb-bgp has asked BIRD", [&] {
        auto status = cluster().status(1);
        return status && (*status)["nodes"][0]["bgp"]["daemon"] == "BIRD";
    });

    accounts_ = {id_of("passwd", "hacluster"), id_of("group", "haclient"),
                 id_of("passwd", "hareader"), id_of("group", "hareader")};
    const gid_t of_daemon = id_of("group", "daemon");
    const runtime::Identity daemon{id_of("passwd", "daemon"), of_daemon, {of_daemon}};
    const pid_t master = cluster().master(1).pid();
    master_ = status_of(master);
    all_capabilities_ = std::stoull(master_["CapBnd"], nullptr, 16);
    const std::map<std::string, Role> by_name = {{"hb-master", Role::kMaster},
                                                 {"hb-comm", Role::kComm},
                                                 {"hb-membership", Role::kMembership},
                                                 {"hb-resource", Role::kResource},
                                                 {"of-agent", Role::kAgent},
                                                 {"of-driver", Role::kDriver},
                                                 {"hb-finish", Role::kFinish},
                                                 {"hb-ipfail", Role::kIpfail},
                                                 {"hb-bgp", Role::kBgp},
                                                 {"hb-connections", Role::kConnections},
                                                 {"hb-drain", Role::kDrain},
                                                 {"hb-selftest", Role::kSelfTest},
                                                 {"hb-reserve", Role::kReserve},
                                                 {"hb-files", Role::kGroupFiles},
                                                 {"hb-fence", Role::kFence},
                                                 {"of-fence", Role::kFence},
                                                 {"of-check", Role::kCheck},
                                                 {"hb-web", Role::kWeb},
                                                 {"hb-web-file", Role::kWebFile},
                                                 {"of-notify", Role::kNotify},
                                                 {"of-hook", Role::kHooks}};
    const std::vector<RunningProcess> all = node(1).processes();
    const auto parent_of = [&](const RunningProcess& p) {
        return *std::ranges::find(all, p.parent, &RunningProcess::pid);
    };
    std::set<pid_t> judged;
    const auto judge = [&](const RunningProcess& p, Role role,
                           const std::optional<runtime::Identity>& of_line = {}) {
        expect_row(p.pid, role, of_line);
        judged.insert(p.pid);
    };
    for (const RunningProcess& p : all) {
        if (by_name.contains(p.name) && p.state != 'Z') judge(p, by_name.at(p.name));
        // What starts a program of a line has the row of that program.
        if (p.name == "of-notify" || p.name == "of-hook") judge(parent_of(p), by_name.at(p.name));
        if (p.name == "of-check") judge(parent_of(p), Role::kHealth);
        if (p.name == "of-user-check")
            for (const RunningProcess& one : {p, parent_of(p)})
                judge(one, Role::kCheckOfUser, daemon);
        if (p.name != "hb-message") continue;
        const bool is_confined = std::stoull(status_of(p.pid)["CapBnd"], nullptr, 16) == 0;
        for (const RunningProcess& one : {p, parent_of(p)})
            judge(one, is_confined ? Role::kMessage : Role::kMessageOfUser);
    }
    // Some programs end too soon to be examined. The checks keep hb-master's row, and hb-agent is
    // started like any resource agent, for which of-agent stands.
    const std::set<std::string> unjudged = {"hb-lab-init", "hb-files-check", "hb-data-check",
                                            "hb-mounts-check", "hb-agent"};
    for (const RunningProcess& p : all)
        EXPECT_TRUE(!p.name.starts_with("hb-") || unjudged.contains(p.name) ||
                    judged.contains(p.pid))
            << p.name << " has no row";
    for (const skeleton::ProgramRow& row : skeleton::kProgramTable)
        EXPECT_TRUE(seen_.contains(row.role)) << "no process of the row " << row.what;
}

TEST_F(Privileges, checks_and_messages_only_read_and_an_admins_programs_may_ask) {
    ClusterConfig config;
    // The interval is also the time limit, and the script starts hactl twice.
    config.more = {"health all interval=10s script /etc/ha.d/asker check",
                   "health all interval=10s user=root script /etc/ha.d/asker root-check",
                   "notify /etc/ha.d/asker notify",
                   "notify daemon /etc/ha.d/asker notify-of-user",
                   "notify /etc/ha.d/hb-message message",
                   "respawn hacluster /etc/ha.d/asker respawn"};
    prepare_cluster(config);
    cluster().write_script("/etc/ha.d/asker", kAsker);
    cluster().write_script("/etc/ha.d/hb-message", "#!/bin/sh\nexec /etc/ha.d/asker message\n");
    start_cluster();
    for (const auto& [who, codes] : std::map<std::string, std::string>{{"check", "3 0\n"},
                                                                       {"root-check", "3 0\n"},
                                                                       {"message", "3 0\n"},
                                                                       {"notify", "0 0\n"},
                                                                       {"notify-of-user", "0 0\n"},
                                                                       {"respawn", "0 0\n"}}) {
        const std::string path = "/tmp/" + who;
        cluster().wait(who + " has asked", [&] { return node(1).has_file(path); });
        EXPECT_EQ(node(1).read_file(path), codes) << who;
    }
    const CommandResult stranger = node(1).run({"setpriv", "--reuid=nobody", "--regid=nogroup",
                                                "--clear-groups", "/media/bin/hactl", "status"});
    EXPECT_EQ(stranger.exit_code, 1) << stranger.out;
}

TEST_F(Privileges, addresses_need_no_sys_admin) {
    ClusterConfig config;
    config.more = {"status_page 127.0.0.1:9694", "health all file /"};
    prepare_cluster(config);
    const auto master =
        start_with("+net_admin,+net_raw,+setuid,+setgid,+setpcap,+chown,+kill,+net_bind_service");
    cluster().start(2);
    cluster().wait_owner(1);
    hactl(1, {"standby", "--stay"});
    cluster().wait_owner(2);
    hactl(1, {"active"});
    cluster().wait_owner(1);
    cluster().wait("the page keeps its incidents",
                   [&] { return node(1).has_file("/var/lib/ha-suite/web/incidents.json"); });

    node(1).write_file("/etc/ha.d/haresources",
                       "node1 10.77.0.100/24/eth0 Filesystem::/dev/null::/mnt::ext4\n");
    EXPECT_THAT(hactl(1, {"reload"}, 6),
                HasSubstr("needs the following capabilities: CAP_SYS_ADMIN"));
    node(1).signal(*master, SIGTERM);
    ASSERT_TRUE(node(1).wait_exit(*master, Cluster::kGenerous));
    EXPECT_EQ(master->exit_code(), 0);
    cluster().wait_owner(2);
}

TEST_F(Privileges, that_are_missing_are_named_in_one_message) {
    prepare_cluster();
    const auto master = start_with("+net_admin,+setuid,+setgid,+chown");
    ASSERT_TRUE(node(1).wait_exit(*master, Cluster::kGenerous));
    EXPECT_EQ(master->exit_code(), 4);
    const std::string said = says(1, "this configuration needs").text;
    for (const char* name : {"CAP_NET_RAW", "CAP_SETPCAP", "CAP_KILL", "CAP_NET_BIND_SERVICE"})
        EXPECT_THAT(said, HasSubstr(name));
    EXPECT_THAT(said, Not(HasSubstr("CAP_SYS_ADMIN")));
}

}  // namespace
}  // namespace hb::lab
