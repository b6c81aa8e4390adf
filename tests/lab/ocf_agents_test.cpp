// Debian's OCF agents (package resource-agents), unchanged, by the real daemons: started where they
// are preferred, watched, restarted in place when what they run dies, and moved. In both forms that
// haresources has for them.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kApache = R"(ServerName lab
PidFile /run/apache-{0}.pid
Listen {0}
LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule status_module /usr/lib/apache2/modules/mod_status.so
User www-data
Group www-data
ErrorLog /run/apache-{0}.log
<Location /server-status>
SetHandler server-status
</Location>
)";

constexpr const char* kNginx = R"(pid /run/nginx-lab.pid;
error_log /run/nginx-lab.log;
events {}
http { access_log off; server { listen 8082; location / { return 200 "<html></html>\n"; } } }
)";

constexpr const char* kMakeDatabase =
    "mkdir -p /var/lib/pglab && chown postgres: /var/lib/pglab && cd / && "
    "ln -s $(ls -dv /usr/lib/postgresql/*/bin | tail -n 1) /var/lib/pglab/bin && "
    "runuser -u postgres -- /var/lib/pglab/bin/initdb --no-sync -A trust -D "
    "/var/lib/pglab/data && runuser -u postgres -- mkdir /var/lib/pglab/run && "
    "printf '%s\\n' port=5499 \"unix_socket_directories='/var/lib/pglab/run'\" >> "
    "/var/lib/pglab/data/postgresql.conf";

constexpr const char* kDatabase = R"(# of OCF::pgsql::lab
OCF_RESKEY_pgctl=/var/lib/pglab/bin/pg_ctl
OCF_RESKEY_psql=/var/lib/pglab/bin/psql
OCF_RESKEY_pgdata="/var/lib/pglab/data"
OCF_RESKEY_socketdir=/var/lib/pglab/run
OCF_RESKEY_logfile=/var/lib/pglab/log
export OCF_RESKEY_pgport=5499
)";

// What a group runs, how to see from outside that it runs, and how to take it away.
struct AgentCase {
    std::string word;
    std::string is_there;  // for a shell
    std::string kill;
};

const std::vector<AgentCase> kCases = {
    {.word = "ocf::heartbeat:Dummy::state=/run/dummy.state",
     .is_there = "test -e /run/dummy.state",
     .kill = "rm /run/dummy.state"},
    {.word = "ocf::heartbeat:Delay::startdelay=1::stopdelay=1::mondelay=0",
     .is_there = "ls /run/resource-agents/*Delay*",
     .kill = "rm /run/resource-agents/*Delay*"},
    {.word = "ocf::heartbeat:IPaddr2::ip=10.77.0.120::nic=eth0::cidr_netmask=24",
     .is_there = "ip addr show dev eth0 | grep -F 10.77.0.120/24",
     .kill = "ip addr del 10.77.0.120/24 dev eth0"},
    {.word = "ocf::heartbeat:Filesystem::device=tmpfs::directory=/run/srv::fstype=tmpfs",
     .is_there = "mountpoint /run/srv",
     .kill = "umount /run/srv"},
    {.word = "ocf::heartbeat:apache::configfile=/etc/apache-8080.conf::statusurl=http://127.0.0.1:"
             "8080/server-status",
     .is_there = "curl -sf http://127.0.0.1:8080/server-status",
     .kill = "pkill -9 -g $(ps -o pgid= $(cat /run/apache-8080.pid))"},
    {.word = "apache::/etc/apache-8081.conf",  // as Heartbeat's wrapper has it
     .is_there = "curl -sf http://127.0.0.1:8081/server-status",
     .kill = "pkill -9 -g $(ps -o pgid= $(cat /run/apache-8081.pid))"},
    {.word = "ocf::heartbeat:nginx::configfile=/etc/nginx-lab.conf::port=8082::status10url="
             "http://127.0.0.1:8082/",
     .is_there = "curl -sf http://127.0.0.1:8082/",
     .kill = "pkill -9 -g $(ps -o pgid= $(cat /run/nginx-lab.pid))"},
    {.word = "OCF::pgsql::lab",
     .is_there = "/var/lib/pglab/bin/psql -h /var/lib/pglab/run -p 5499 -U postgres -Atc "
                 "'select 1' template1",
     .kill = "kill -9 -- -$(head -1 /var/lib/pglab/data/postmaster.pid)"},
};

// As half of Debian's agents are where their software is not installed: every answer is an error.
constexpr const char* kPicky = R"sh(#!/bin/sh
if [ ! -e /run/thing-installed ]; then
    echo "ocf-exit-reason:no thing here" >&2
    [ ! -e /run/thing-code-$1 ] || exit $(cat /run/thing-code-$1)
    exit $(cat /run/thing-code)
fi
state=/run/thing.$OCF_RESKEY_name
echo "$1 $OCF_RESKEY_name" >> /run/thing-calls
case $1 in
    start) : > $state ;;
    stop) rm -f $state ;;
    monitor) [ -e $state ] || exit 7 ;;
esac
)sh";

class OcfAgents : public ClusterTest {
  protected:
    static std::string picky(const std::string& name) { return "ocf::lab:picky::name=" + name; }
    void install(unsigned n) { node(n).write_file("/run/thing-installed", ""); }
    void prepare_picky(unsigned preferred_of_b) {
        ClusterConfig config;
        config.groups = {ClusterConfig::Group{},
                         {.preferred = 1, .resources = picky("a")},
                         {.preferred = preferred_of_b, .resources = picky("b")}};
        config.more = {"monitor 1s"};
        prepare_cluster(config);
        for (unsigned n : {1U, 2U}) {
            node(n).write_file("/run/thing-code", "5");
            node(n).write_file("/run/thing-calls", "");
            node(n).write_file("/run/picky", kPicky, 0755);
            const CommandResult made = node(n).run(
                {"bash", "-c",
                 "cp -r /usr/lib/ocf /run/ocf && mkdir /run/ocf/resource.d/lab && "
                 "mv /run/picky /run/ocf/resource.d/lab && mount --bind /run/ocf /usr/lib/ocf"});
            ASSERT_EQ(made.exit_code, 0) << made.err;
        }
    }
    void wait_picky(const std::string& name, unsigned owner, const std::string& state) {
        cluster().wait(fmt::format("{} is {} on node{}", name, state, owner), [&] {
            const nlohmann::json group = cluster().group(1, picky(name));
            return group.is_object() && group["state"] == state &&
                   group["owner"] == fmt::format("node{}", owner);
        });
    }
    void prepare() {
        ClusterConfig config;
        config.groups = {ClusterConfig::Group{}};
        for (const AgentCase& each : kCases)
            config.groups.push_back({.preferred = 1, .resources = each.word});
        config.more = {"monitor 1s", "monitor 60min 10.77.0.100/24/eth0"};
        prepare_cluster(config);
        for (unsigned n : {1U, 2U}) {
            for (const int port : {8080, 8081})
                node(n).write_file(fmt::format("/etc/apache-{}.conf", port),
                                   fmt::format(fmt::runtime(kApache), port));
            node(n).write_file("/etc/nginx-lab.conf", kNginx);
            node(n).write_file("/etc/ha.d/conf/OCF/pgsql/lab", kDatabase);
            const CommandResult made = node(n).run({"bash", "-c", kMakeDatabase}, 60s);
            ASSERT_EQ(made.exit_code, 0) << made.out << made.err;
        }
    }
    bool is_there(unsigned n, const AgentCase& each) {
        return node(n).run({"bash", "-c", each.is_there}).exit_code == 0;
    }
    void wait_on(unsigned here, unsigned not_there) {
        for (const AgentCase& each : kCases) {
            cluster().wait(fmt::format("{} is on node{}", each.word, here), [&] {
                return cluster().group(here, each.word).value("state", "") == "running" &&
                       is_there(here, each);
            });
            EXPECT_FALSE(is_there(not_there, each)) << each.word;
        }
    }
};

TEST_F(OcfAgents, a_new_address_leaves_one_copy_of_each_on_the_owner) {
    ClusterConfig config;
    const std::string resources =
        "/24/eth0 ocf::Dummy::fake=a.b ocf::Dummy::fake=a/b "
        "ocf::Delay::startdelay=0::stopdelay=2::mondelay=0\n";
    config.haresources_text = "node1 web = 10.77.0.100" + resources;
    config.auto_failback = "off";
    prepare_cluster(config);
    cluster().start_all();
    const auto wait_copies = [&](unsigned owner, const std::string& address) {
        const auto copies = [&](unsigned n, const std::string& name) {
            return node(n).run({"sh", "-c", "ls /run/resource-agents | grep -c Dummy-" + name}).out;
        };
        cluster().wait_owner(owner, address);
        EXPECT_EQ(copies(3 - owner, ""), "0\n") << "the owner has not waited for the slow stop";
        cluster().wait("each runs once, under its present name", [&] {
            return copies(owner, "") == "2\n" && copies(owner, address) == "2\n";
        });
        hactl(owner, {"status", "--check", "--wait"});
    };
    wait_copies(1, "10.77.0.100");
    hactl(1, {"move", "web", "node2"});
    wait_copies(2, "10.77.0.100");
    node(1).write_file("/etc/ha.d/haresources", "node1 web = 10.77.0.101" + resources);
    node(1).spawn({"/media/bin/hactl", "apply"}, "hactl");
    wait_copies(1, "10.77.0.101");  // nothing runs on, so the group starts on its preferred node
    hactl(1, {"move", "web", "node2"});
    wait_copies(2, "10.77.0.101");
}

TEST_F(OcfAgents, of_debian_start_are_watched_and_stop) {
    prepare();
    const CommandResult check = cluster().hactl(1, {"check", "--agents"});
    EXPECT_EQ(check.exit_code, 0) << check.out;
    EXPECT_THAT(check.out, Not(HasSubstr("validate-all")));
    start_cluster();
    wait_on(1, 2);
    for (const AgentCase& each : kCases) {
        const CommandResult killed = node(1).run({"bash", "-c", each.kill});
        EXPECT_EQ(killed.exit_code, 0) << each.word << killed.out << killed.err;
        cluster().wait_log(1, each.word + " has failed");
        cluster().wait(each.word + " is back", [&] { return is_there(1, each); });
    }
    wait_on(1, 2);
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    wait_on(2, 1);
}

// What an agent of Debian's does not like, or we cannot do with it, is said where it is written.
TEST_F(OcfAgents, that_are_wrong_are_named_with_their_place) {
    ClusterConfig config;
    config.groups = {{.preferred = 1, .resources = "10.77.0.100/24/eth0"},
                     {.preferred = 1, .resources = "ocf::heartbeat:Dummy ocf::heartbeat:Stateful"}};
    prepare_cluster(config);
    const std::string refusal =
        "haresources:2:28: error: OCF agent heartbeat:Stateful works only as a promotable "
        "(master/slave) resource. ha-suite does not support such resources, because a group runs "
        "on only one node";
    const CommandResult check = cluster().hactl(1, {"check"});
    EXPECT_EQ(check.exit_code, 6);
    EXPECT_THAT(check.out, HasSubstr(refusal));
    cluster().start(1);
    ASSERT_TRUE(node(1).wait_exit(cluster().master(1), Cluster::kGenerous));
    EXPECT_EQ(cluster().master(1).exit_code(), 6);

    // The file is good; the agents say otherwise, each its own.
    node(1).write_file("/etc/ha.d/haresources",
                       "node1 10.77.0.100/24/eth0 ocf::heartbeat:Filesystem::directory=/run/srv\n"
                       "node2 ocf::heartbeat:Dummy apache::/etc/nothing-there.conf\n");
    hactl(1, {"check"});
    const CommandResult asked = cluster().hactl(1, {"check", "--agents"});
    EXPECT_EQ(asked.exit_code, 0) << "what starts is decided without asking them";
    for (const char* said :
         {"haresources:1:27: warning: the validate-all action of the resource "
          "'ocf::heartbeat:Filesystem::directory=/run/srv' failed with the result 'not configured "
          "(6)': ",
          "haresources:2:28: warning: the validate-all action of the resource "
          "'apache::/etc/nothing-there.conf' failed with the result 'not installed (5)': "})
        EXPECT_THAT(asked.out, HasSubstr(said));
}

// What a node has never started does not run there, whatever its agent answers: what runs elsewhere
// runs on. A start that was refused is no reason to fear that something is there, either.
TEST_F(OcfAgents, that_cannot_run_on_the_spare_node_stop_nothing) {
    prepare_picky(1);
    install(1);
    cluster().start(1);
    wait_picky("a", 1, "running");
    wait_picky("b", 1, "running");
    for (const std::string code : {"5", "2", "6", "1"}) {
        SCOPED_TRACE(code);
        node(2).write_file("/run/thing-code", code);
        std::size_t mark = lab().log().mark();
        cluster().start(2);
        cluster().wait_all_active();
        cluster().wait_log(2, "the 'status' action of " + picky("a") + " failed (", mark);
        mark = lab().log().mark();
        node(2).kill("hb-resource");
        cluster().wait_log(2, "the 'status' action of " + picky("a") + " failed (", mark);
        cluster().wait_all_active();
        wait_picky("a", 1, "running");
        wait_picky("b", 1, "running");
        EXPECT_EQ(cluster().stop(2), 0);
    }
    EXPECT_THAT(node(1).read_file("/run/thing-calls"), Not(HasSubstr("stop")));
}

TEST_F(OcfAgents, that_refuse_a_start_run_elsewhere) {
    prepare_picky(2);
    install(1);
    cluster().start_all();
    cluster().wait_log(2, "Giving up resources due to failure of " + picky("b"));
    wait_picky("a", 1, "running");
    wait_picky("b", 1, "running");
}

// Some cannot say at a start that their software is missing, and fail to stop for the same reason.
TEST_F(OcfAgents, that_never_came_up_and_fail_to_stop_run_elsewhere) {
    prepare_picky(2);
    install(1);
    node(2).write_file("/run/thing-code", "1");
    node(2).write_file("/run/thing-code-monitor", "7");
    cluster().start_all();
    cluster().wait_log(2, picky("b") +
                              " failed to stop: generic error (1): no thing here. ha-suite treats "
                              "the resource as stopped");
    wait_picky("a", 1, "running");
    wait_picky("b", 1, "running");
}

// An error is as good a word for "not running" as any, if it was the agent's before the start, too.
TEST_F(OcfAgents, that_fail_at_every_call_run_elsewhere) {
    prepare_picky(2);
    install(1);
    node(2).write_file("/run/thing-code", "1");
    cluster().start_all();
    cluster().wait_log(2,
                       "ha-suite treats the resource as stopped, because it never started "
                       "successfully on this node. Its status check returned 'generic error (1)'");
    wait_picky("b", 1, "running");
}

// What was started here may be here until its agent says that it is not.
TEST_F(OcfAgents, that_fail_where_they_were_started_start_nowhere_else) {
    prepare_picky(2);
    install(1);
    install(2);
    cluster().start_all();
    wait_picky("a", 1, "running");
    wait_picky("b", 2, "running");
    node(1).remove_file("/run/thing-installed");
    wait_picky("a", 1, "failed");
    node(1).kill("hb-resource");
    cluster().wait_log(1, picky("a") + " failed to stop: not installed (5): no thing here");
    cluster().wait_all_active();
    wait_picky("a", 1, "failed");
    EXPECT_THAT(node(2).read_file("/run/thing-calls"), Not(HasSubstr("start a")));
}

}  // namespace
}  // namespace hb::lab
