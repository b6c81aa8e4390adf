// The configuration is changed on a running cluster: `hactl reload`. What may take effect does,
// without a lost heartbeat and without touching what runs; what may not is refused whole, with its
// reason.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Reload : public ClusterTest {
  protected:
    Reload() { fails_back_soon_ = false; }  // these stories write the whole file
    void write_ha_cf(unsigned n, const ClusterConfig& config) {
        node(n).write_file("/etc/ha.d/ha.cf", config.ha_cf(), 0644);
    }
    void reload(unsigned n, const ClusterConfig& config) {
        write_ha_cf(n, config);
        hactl(n, {"reload"});
    }
    void expect_nothing_noticed(const std::string& given_up = "releasing") {
        unsaid({"is dead", given_up.c_str(), "stopping its group"});
        nothing_moved();
    }
};

TEST_F(Reload, changes_times_and_no_node_is_taken_for_dead) {
    ClusterConfig config;
    run_cluster(config);
    // Shorter on one node, then on the other; longer again, the other way round.
    for (const auto& [keepalive, deadtime, first] :
         {std::tuple{"100ms", "600ms", 1U}, {"250ms", "2s", 2U}, {"200ms", "1s", 1U}}) {
        const std::string change = "deadtime changes from " + config.deadtime + " to " + deadtime;
        config.keepalive = keepalive;
        config.deadtime = deadtime;
        for (const unsigned n : {first, 3 - first}) {
            write_ha_cf(n, config);
            const std::string text = hactl(n, {"reload"});
            EXPECT_THAT(text, HasSubstr(change));
            EXPECT_THAT(text, HasSubstr("the reload applied "));
        }
        EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 1s));
    }
    expect_nothing_noticed();
    // And they are in effect: the newest of them decides how soon a lost node is noticed.
    const std::size_t mark = lab().log().mark();
    node(1).power_off();
    cluster().wait_log(2, "node node1: is dead", mark);
    cluster().wait_owner(2);
}

TEST_F(Reload, starts_no_new_group_while_another_host_has_its_address) {
    run_cluster();
    const std::string address = "10.77.0.101";
    lab().client().ip("addr add 10.77.0.101/24 dev eth0\n");
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/etc/ha.d/haresources",
                           cluster().config().haresources() + "node1 10.77.0.101/24/eth0\n");
        hactl(n, {"reload"});
    }
    says(1, "address 10.77.0.101 is in use by");
    EXPECT_TRUE(stays([&] { return !node(1).holds(address) && !node(2).holds(address); }));
    const std::string status = hactl(1, {"status"});
    EXPECT_THAT(status, HasSubstr("remove the group's address from the host that is using it"));
    EXPECT_THAT(status, Not(HasSubstr("will move back")));
    lab().client().ip("addr del 10.77.0.101/24 dev eth0\n");
    cluster().wait("node1 starts the group", [&] { return node(1).holds(address); });
    nothing_moved();
}

TEST_F(Reload, adopts_a_service_address_but_not_the_address_of_the_host) {
    run_cluster();
    const auto add_group = [&](const char* address) {
        node(1).write_file("/etc/ha.d/haresources",
                           fmt::format("{}node1 {}\n", cluster().config().haresources(), address));
    };
    for (const char* own : {"10.77.0.1/24/eth0", "IPv6addr::fd77::1/64/eth0"}) {
        add_group(own);
        EXPECT_THAT(hactl(1, {"reload", "--dry-run"}, 6), HasSubstr("node1's own address"));
        EXPECT_THAT(hactl(1, {"reload"}, 6), HasSubstr("node1's own address"));
    }
    add_group("10.77.0.2/24/eth0");
    EXPECT_THAT(hactl(1, {"apply", "--force"}, 6), HasSubstr("node2's own address"));
    EXPECT_TRUE(node(2).holds("10.77.0.2"));
    node(1).network().ip("addr add 10.77.0.101/24 dev eth0\n");
    add_group("10.77.0.101/24/eth0");
    EXPECT_THAT(hactl(1, {"reload"}), HasSubstr("the reload applied 1 change"));
    nothing_moved();
}

TEST_F(Reload, that_is_wrong_is_refused_whole_and_says_where) {
    ClusterConfig config;
    run_cluster(config);
    config.keepalive = "100ms";
    config.more = {"deadtimer 5"};
    write_ha_cf(1, config);
    const std::string wrong = hactl(1, {"reload"}, 6);
    EXPECT_THAT(wrong, HasSubstr("ha.cf:"));
    EXPECT_THAT(wrong, HasSubstr("the running configuration is unchanged"));
    // The old way of asking, too.
    node(1).signal(cluster().master(1), SIGHUP);
    says(1, "the configuration was rejected");

    config.more = {"realtime off"};
    write_ha_cf(1, config);
    for (const char* option : {"--dry-run", "--json"}) {
        const std::string text = hactl(1, {"reload", option}, 3);
        EXPECT_THAT(text, HasSubstr("realtime"));
        EXPECT_THAT(text, HasSubstr("keepalive"));
    }
    // Keepalive could have changed, and did not either.
    config.more.clear();
    config.keepalive = ClusterConfig{}.keepalive;
    write_ha_cf(1, config);
    const std::string none = hactl(1, {"reload", "--dry-run"});
    EXPECT_THAT(none, HasSubstr("nothing has changed"));
    expect_nothing_noticed();
}

// Before all could have it, nothing has changed; and a late answer is none to the next question.
TEST_F(Reload, that_one_daemon_does_not_answer_changes_nothing) {
    ClusterConfig config;
    config.keepalive = "200ms";
    config.more = {std::string("ping ") + Lab::kRouterAddress,
                   "respawn hacluster /usr/lib/heartbeat/ipfail"};
    run_cluster(config);
    const std::string before = cluster().hactl(1, {"reload", "--dry-run"}).out;
    config.keepalive = "150ms";
    write_ha_cf(1, config);
    node(1).signal("hb-ipfail", SIGSTOP);
    // hactl asks for the status first, and hb-master might replace the daemon in both waits.
    node(1).signal(cluster().master(1), SIGHUP);
    cluster().wait_log(1, "hb-ipfail does not answer. The running configuration is unchanged");
    // It goes on, answers the first question late and the second one in time.
    node(1).signal("hb-ipfail", SIGCONT);
    hactl(1, {"reload"});

    config.keepalive = "180ms";
    write_ha_cf(1, config);
    node(1).signal("hb-ipfail", SIGSTOP);
    const std::size_t mark = lab().log().mark();
    node(1).signal(cluster().master(1), SIGHUP);
    cluster().wait_log(1, "reloading the configuration", mark);
    node(1).kill("hb-ipfail");
    cluster().wait_log(
        1, "hb-ipfail died during the reload. The running configuration is unchanged", mark);
    cluster().wait_log(1, "started hb-ipfail", mark);
    cluster().wait("the reload that is asked for again",
                   [&] { return cluster().hactl(1, {"reload"}).exit_code == 0; });
    expect_nothing_noticed();
    EXPECT_EQ(hactl(1, {"reload", "--dry-run"}), before) << "nothing is left to change";
}

TEST_F(Reload, is_known_to_whoever_is_respawned_later) {
    ClusterConfig config;
    run_cluster(config);
    config.keepalive = "200ms";
    config.deadtime = "1500ms";
    for (const unsigned n : {1U, 2U})
        reload(n, config);
    for (const char* daemon : {"hb-comm", "hb-membership", "hb-resource"}) {
        node(1).kill(daemon);
        says(1, std::string("started ") + daemon);
        cluster().wait_all_active();
        cluster().wait_owner(1);
    }
    const CommandResult said = node(1).run({"cl_status", "hbparameter", "-p", "deadtime"});
    EXPECT_EQ(said.out, "1500ms\n") << said.err;
    EXPECT_THAT(hactl(1, {"reload", "--dry-run"}), HasSubstr("nothing has changed"));
    nothing_moved();
}

TEST_F(Reload, of_log_files_writes_to_the_new_ones) {
    ClusterConfig config;
    config.more = {"logfile /run/first.log"};
    run_cluster(config);
    config.more = {"logfile /run/second.log", "auto_failback off"};
    config.auto_failback = "off";
    config.more.pop_back();
    reload(1, config);
    cluster().wait("the new file", [&] {
        const std::string text = node(1).run({"cat", "/run/second.log"}).out;
        return text.find("the configuration was reloaded") != std::string::npos;
    });
}

TEST_F(Reload, adds_and_removes_a_medium_and_no_node_is_taken_for_dead) {
    ClusterConfig config;
    config.keepalive = "200ms";
    run_cluster(config);
    const auto links = [&](unsigned n) {
        const auto status = cluster().status(n);
        std::string names;
        if (status)
            for (const auto& link : (*status)["nodes"][2 - n]["links"])
                names +=
                    link["name"].get<std::string>() + " " + link["status"].get<std::string>() + " ";
        return names;
    };
    begin();
    config.media = {"bcast eth1", "bcast eth0"};
    for (const unsigned n : {1U, 2U})
        reload(n, config);
    for (const unsigned n : {1U, 2U})
        cluster().wait("two links", [&] { return links(n) == "eth1 up eth0 up "; });
    config.media = {"bcast eth0"};
    for (const unsigned n : {1U, 2U})
        reload(n, config);
    for (const unsigned n : {1U, 2U})
        cluster().wait("one link", [&] { return links(n) == "eth0 up "; });
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    expect_nothing_noticed();
}

TEST_F(Reload, adds_ping_nodes_and_removes_them) {
    ClusterConfig config;
    run_cluster(config);
    const auto pings = [&](unsigned n) {
        const auto status = cluster().status(n);
        std::string names;
        if (status)
            for (const auto& ping : (*status)["ping_nodes"])
                names +=
                    ping["name"].get<std::string>() + " " + ping["status"].get<std::string>() + " ";
        return names;
    };
    // The client answers; nobody has the other one.
    config.keepalive = "150ms";
    config.more = {"ping 10.77.0.254", "ping 10.77.0.99"};
    for (const unsigned n : {1U, 2U})
        reload(n, config);
    for (const unsigned n : {1U, 2U})
        cluster().wait("both are judged",
                       [&] { return pings(n) == "10.77.0.254 ping 10.77.0.99 dead "; });
    config.more = {"ping 10.77.0.99", "ping 10.77.0.254"};
    reload(1, config);
    cluster().wait("in another order",
                   [&] { return pings(1) == "10.77.0.99 dead 10.77.0.254 ping "; });
    config.more.clear();
    for (const unsigned n : {1U, 2U})
        reload(n, config);
    cluster().wait("none is left", [&] { return pings(1).empty() && pings(2).empty(); });
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    unsaid({"node node", "releasing", "stopping its group", "isolated",
            "cannot reach any peer or ping node"});
    nothing_moved();
}

TEST_F(Reload, starts_and_ends_programs_of_changed_lines_only) {
    ClusterConfig config;
    config.more = {"respawn root /bin/sleep 1001", "respawn root /bin/sleep 1002"};
    run_cluster(config);
    const auto sleepers = [&] {
        std::map<std::string, pid_t> found;
        for (const RunningProcess& p : node(1).processes()) {
            if (p.name != "sleep" || p.state == 'Z') continue;
            const std::string line =
                node(1).run({"cat", "/proc/" + std::to_string(p.pid) + "/cmdline"}).out;
            if (line.empty()) continue;  // it has ended since it was listed
            found[line.substr(line.size() - 5, 4)] = p.pid;
        }
        return found;
    };
    cluster().wait("both run", [&] { return sleepers().size() == 2; });
    const pid_t stays_there = sleepers().at("1002");
    config.more = {"respawn root /bin/sleep 1002", "respawn root /bin/sleep 1003"};
    reload(1, config);
    cluster().wait("the new one, without the first", [&] {
        const auto now = sleepers();
        return now.size() == 2 && now.contains("1003") && now.contains("1002");
    });
    EXPECT_EQ(sleepers().at("1002"), stays_there);
}

TEST_F(Reload, logs_the_output_of_a_new_program_under_its_name) {
    ClusterConfig config;
    run_cluster(config);
    cluster().write_script("/etc/ha.d/talker",
                           "#!/bin/sh -e\necho by name >/dev/stderr\nseq 5000\nexit 100\n");
    config.more = {"respawn hacluster /etc/ha.d/talker"};
    reload(1, config);
    const LogLine line = cluster().wait_log(1, "info: by name");
    EXPECT_TRUE((line.source + line.text).contains("talker")) << line.source << line.text;
    cluster().wait_log(1, "return code 100");
    unsaid({"info: 5000"});
}

TEST_F(Reload, of_the_preferred_node_lets_the_group_go_there) {
    ClusterConfig config;
    run_cluster(config);
    const std::string resources = config.groups[0].resources;
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/etc/ha.d/haresources", "node2 " + resources + "\n", 0644);
    }
    for (const unsigned n : {1U, 2U})
        hactl(n, {"reload"});
    cluster().wait_owner(2);
}

TEST_F(Reload, adds_a_group_and_takes_it_out_again) {
    ClusterConfig config;
    run_cluster(config);
    const std::string line = "node1 " + config.groups[0].resources + "\n";
    const std::string more = line + "node2 10.77.0.101/24/eth0\n";
    const auto write = [&](unsigned n, const std::string& text) {
        node(n).write_file("/etc/ha.d/haresources", text, 0644);
        hactl(n, {"reload"});
    };
    write(2, more);
    // Nobody starts what the other one does not know.
    EXPECT_TRUE(stays([&] { return !node(2).holds("10.77.0.101"); }, 1s));
    write(1, more);
    cluster().wait_owner(2, "10.77.0.101");
    // Taken out where it runs first: it is stopped there, and nobody else has it.
    write(2, line);
    cluster().wait("it is down", [&] { return !node(2).holds("10.77.0.101"); });
    EXPECT_TRUE(stays([&] { return !node(1).holds("10.77.0.101"); }, 2s));
    write(1, line);
    // And there again, the other way round; out again on the idle one first.
    write(1, more);
    write(2, more);
    cluster().wait_owner(2, "10.77.0.101");
    write(1, line);
    EXPECT_TRUE(stays([&] { return node(2).holds("10.77.0.101"); }, 1s));
    // The daemon that has to stop it dies over it: its successor does.
    write(2, line);
    node(2).kill("hb-resource");
    cluster().wait("it is down", [&] { return !node(2).holds("10.77.0.101"); });
    EXPECT_TRUE(node(1).holds(kVip));
    unsaid({"is dead"});
    nothing_moved();
}

constexpr const char* kCountedScript = R"(#!/bin/sh
# What it was asked for, but for its status, is in a log.
me=$(basename "$0")
case "$1" in
    start)  : >/run/$me.runs; echo "start $me" >>/run/things.log ;;
    stop)   [ -e /run/$me.stuck ] && exit 1
            [ -e /run/$me.slow ] && [ -e /run/$me.runs ] && sleep 2
            rm -f /run/$me.runs; echo "stop $me" >>/run/things.log ;;
    status) if [ -e /run/$me.runs ]; then echo running; else echo stopped; fi ;;
esac
)";

class ReloadResources : public Reload {
  protected:
    void SetUp() override {
        Reload::SetUp();
        config.groups[0].resources += " one two";
        prepare_cluster(config);
        for (const std::string thing : {"one", "two", "three"})
            cluster().write_script("/etc/ha.d/resource.d/" + thing, kCountedScript);
        cluster().start_all();
        cluster().wait("all of it runs",
                       [&] { return done(1).find("start two") != std::string::npos; });
        begin();
        for (const unsigned n : {1U, 2U})
            node(n).write_file("/run/things.log", "");
    }
    std::string reload_line(unsigned n, const std::string& line, int code = 0) {
        node(n).write_file("/etc/ha.d/haresources", "node1 " + line + "\n", 0644);
        return hactl(n, {"reload"}, code);
    }
    std::string done(unsigned n) { return node(n).run({"cat", "/run/things.log"}).out; }

    ClusterConfig config;
    const std::string vip = std::string(kVip) + "/24/eth0";
};

TEST_F(ReloadResources, touches_only_what_changed) {
    const std::string line = vip + " one three 10.77.0.102/24/eth0";
    reload_line(1, line);
    cluster().wait("the new ones are there", [&] { return node(1).holds("10.77.0.102"); });
    EXPECT_EQ(done(1), "stop two\nstart three\n");
    EXPECT_EQ(done(2), "");
    expect_nothing_noticed("releasing " + vip + ":");
    // The other node, which has the line before, takes it over, and is told then.
    hactl(1, {"standby"});
    cluster().wait_owner(2);
    EXPECT_FALSE(node(1).holds("10.77.0.102"));
    cluster().wait("the old ones are there", [&] { return done(2) == "start one\nstart two\n"; });
    begin();
    reload_line(2, line);
    cluster().wait("the new ones are there", [&] { return node(2).holds("10.77.0.102"); });
    EXPECT_EQ(done(2), "start one\nstart two\nstop two\nstart three\n");
    expect_nothing_noticed("releasing " + vip + ":");
}

TEST_F(ReloadResources, leaves_alone_what_is_in_maintenance) {
    hactl(1, {"maintenance", "on"});
    node(1).write_file("/etc/ha.d/haresources", "node1 " + vip + " one\n", 0644);
    for (const Argv& command : {Argv{"reload", "--dry-run"}, Argv{"reload"}})
        EXPECT_THAT(hactl(1, command, 3), HasSubstr("is in maintenance"));
    EXPECT_EQ(done(1), "");
    hactl(1, {"maintenance", "off"});
    cluster().wait("it may",
                   [&] { return cluster().hactl(1, {"reload", "--dry-run"}).exit_code == 0; });
    EXPECT_EQ(done(1), "");
    hactl(1, {"reload"});
    cluster().wait("it is stopped", [&] { return done(1) == "stop two\n"; });
}

TEST_F(ReloadResources, blocks_the_group_when_what_is_gone_does_not_stop) {
    node(1).write_file("/run/two.stuck", "");
    reload_line(1, vip + " one three");
    const auto status = [&] { return cluster().hactl(1, {"status", "--details"}).out; };
    cluster().wait("it is said", [&] {
        return status().find("a resource that you removed did not stop") != std::string::npos;
    });
    EXPECT_TRUE(node(1).holds(kVip));
    EXPECT_EQ(done(1), "") << "three waits, one is not touched";
    EXPECT_THAT(reload_line(1, vip + " one", 3),
                HasSubstr("and those resources have not stopped yet"));
    // Nor does the group go elsewhere: the other node's line has what is still here.
    hactl(1, {"standby", "--no-wait"});
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip) && !node(2).holds(kVip); }, 1s));
    node(1).remove_file("/run/two.stuck");
    hactl(1, {"cleanup"});
    cluster().wait("it is stopped", [&] { return done(1).starts_with("stop two\n"); });
    cluster().wait_owner(2);  // as was asked for
}

TEST_F(ReloadResources, takes_nothing_out_that_it_could_not_remember) {
    node(1).run({"mkdir", "/run/ha-suite/groups.new"});
    EXPECT_THAT(reload_line(1, vip + " one", 3), HasSubstr("groups.new"));
    EXPECT_EQ(done(1), "");
    node(1).run({"rmdir", "/run/ha-suite/groups.new"});
    reload_line(1, vip + " one");
    cluster().wait("it is stopped", [&] { return done(1) == "stop two\n"; });
}

TEST_F(ReloadResources, stops_what_is_gone_over_the_death_of_its_daemon) {
    node(1).write_file("/run/two.slow", "");
    reload_line(1, vip + " one");
    node(1).kill("hb-resource");
    cluster().wait("it is stopped", [&] { return done(1).find("stop two") != std::string::npos; });
    EXPECT_TRUE(node(1).holds(kVip));
    EXPECT_THAT(done(1), Not(HasSubstr("one")));
    nothing_moved();
}

TEST_F(ReloadResources, moves_nothing_from_one_group_to_another_at_once) {
    const std::string text = reload_line(1, vip + " one\nnode2 10.77.0.102 two", 3);
    EXPECT_THAT(text, HasSubstr("two was in group " + vip));
    EXPECT_EQ(done(1), "");
    // In two steps it may, when all nodes have done the first.
    reload_line(1, vip + " one");
    cluster().wait("it is stopped", [&] { return done(1) == "stop two\n"; });
    const std::string second = vip + " one\nnode2 10.77.0.102/24/eth0 two";
    EXPECT_THAT(
        reload_line(1, second, 3),
        HasSubstr("node2 prevents the change, because it might still be running two in group"));
    reload_line(2, vip + " one");
    reload_line(1, second);
    reload_line(2, second);
    cluster().wait_owner(2, "10.77.0.102");
    cluster().wait("all of it", [&] { return done(2).find("start two") != std::string::npos; });
    EXPECT_TRUE(node(1).holds(kVip));
}

}  // namespace
}  // namespace hb::lab
