// The troubles of a host are named on every node until they are over, and the restart of a part of
// the suite is no news to scripts and load balancers (docs/guide/monitoring.md).
#include <fmt/format.h>

#include "common/config/file_set.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// It redirects until there is /run/repaired.
constexpr const char* kMovedHook = R"(import http.server, os
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers['Content-Length']))
        works = os.path.exists('/run/repaired')
        if works: open('/run/message', 'ab').write(text + b'\n')
        self.send_response(204 if works else 301)
        self.end_headers()
server = http.server.HTTPServer(('127.0.0.1', 8000), Hook)
open('/run/listens', 'w')
server.serve_forever()
)";

class Troubles : public ClusterTest {
  protected:
    void prepare(std::vector<std::string> lines) {
        ClusterConfig config;
        config.more = std::move(lines);
        prepare_cluster(std::move(config));
    }
    // The sentences of that id about node1, as `asked` has them.
    std::string said(unsigned asked, const std::string& id) {
        std::string all;
        if (const auto status = cluster().status(asked))
            for (const auto& problem : status->at("problems"))
                if (problem.at("id") == id && problem.at("about") == "node1")
                    all += problem.at("text").get<std::string>() + "\n";
        return all;
    }
    bool is_over(unsigned asked, const std::string& id) {
        const auto status = cluster().status(asked);
        return status && std::ranges::none_of(status->at("problems"), [&](const auto& problem) {
                   return problem.at("id") == id && problem.at("about") == "node1";
               });
    }
    void named(const std::string& id, const std::string& text) {
        for (const unsigned n : {2U, 1U})
            cluster().wait(fmt::format("node{} names {}: {}", n, id, text),
                           [&] { return said(n, id).contains(text); });
    }
    void over(const std::string& id) {
        for (const unsigned n : {2U, 1U})
            cluster().wait(id + " is over", [&] { return is_over(n, id); }, 60s);
    }
    void wait_not_ready(const std::vector<std::string>& programs) {
        cluster().wait("node1 waits for " + join(programs), [&] {
            const auto status = cluster().status(1);
            return status && status->at("ready") == false && status->at("not_ready") == programs;
        });
    }
    void listen_on_node1() {
        node(1).write_file("/run/hook.py", kMovedHook);
        node(1).spawn({"/usr/bin/python3", "/run/hook.py"}, "hook");
        cluster().wait("the hook listens", [&] { return node(1).has_file("/run/listens"); });
    }
    std::string healthz(const std::string& host = "10.77.0.1") {
        return node(1)
            .run({"curl", "--silent", "--max-time", "5", "--request", "OPTIONS", "--output",
                  "/dev/null", "--write-out", "%{http_code}",
                  fmt::format("http://{}:9694/healthz/10.77.0.100", host)})
            .out;
    }
};

TEST_F(Troubles, a_node_is_ready_only_while_its_page_and_its_notifier_listen) {
    prepare({"status_page [::]:9694", "notify /bin/cat", "respawn root /etc/ha.d/once"});
    cluster().write_script("/etc/ha.d/once", "#!/bin/sh\nexit 100\n");
    // hb-master starts its programs by a descriptor, which a shell could not open as its script.
    cluster().write_script("/run/held",
                           "#!/bin/sh\nuntil [ -e /run/go ]; do sleep 0.1; done\n"
                           "program=$1; shift 2; exec $program \"$@\"\n");
    const CommandResult delayed = node(1).run({"sh", "-ec", R"(
        cp -a /media/libexec /run/real; cp -a /media/libexec /run/late; cd /run/late
        for name in hb-web hb-notify; do
            rm $name
            echo "#!/run/held /run/real/$name" >$name
            chmod 755 $name
        done
        mount --bind /run/late /media/libexec)"});
    ASSERT_EQ(delayed.exit_code, 0) << delayed.err;
    cluster().start_all();
    cluster().wait_owner(1);
    wait_not_ready({"hb-notify for /bin/cat", "hb-web"});
    node(1).write_file("/run/go", "");
    cluster().wait_ready(1);
    EXPECT_EQ(healthz(), "200");

    node(1).run({"rm", "/run/go"});
    node(1).kill("hb-web");
    wait_not_ready({"hb-web"});
    node(1).write_file("/run/go", "");
    cluster().wait_ready(1);
    cluster().respawn(1, "hb-membership");
    cluster().wait_ready(1);
}

TEST_F(Troubles, silent_daemons_are_named_and_replaced) {
    prepare({"status_page [::]:9694", "notify /bin/cat", "health all file /etc/ha.d/ha.cf"});
    start_cluster();
    cluster().wait("the page answers", [&] { return healthz() == "200"; });
    const std::vector<std::string> daemons = {"hb-health", "hb-resource", "hb-notify", "hb-web"};
    for (const std::string& daemon : daemons)
        ASSERT_GE(node(1).signal(daemon, SIGSTOP), 1U);
    for (const std::string& daemon : daemons)
        cluster().wait(daemon + " is named",
                       [&] { return said(2, "daemon-silent").contains(daemon); });
    EXPECT_EQ(cluster().status(1).value().at("ready"), false);
    says(1, "hb-web does not answer: killing it");
    over("daemon-silent");
    cluster().wait("the new page answers", [&] { return healthz() == "200"; });
    nothing_moved();
}

TEST_F(Troubles, a_pause_of_hb_master_kills_nobody) {
    prepare({"status_page [::]:9694"});
    start_cluster();
    node(1).signal(cluster().master(1), SIGSTOP);
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 15s));
    node(1).signal(cluster().master(1), SIGCONT);
    EXPECT_TRUE(stays([&] { return lacks_problem(2, "daemon-silent"); }));
    unsaid({"does not answer"});
}

TEST_F(Troubles, a_daemon_or_a_program_that_keeps_failing) {
    prepare({"respawn root /etc/ha.d/picky secret", "notify /etc/ha.d/picky secret"});
    cluster().write_script("/etc/ha.d/picky",
                           "#!/bin/sh\n[ -e /run/go ] || exit 3\ncat; sleep 999\n");
    cluster().start_all();
    named("notify-fails", "'/etc/ha.d/picky' keeps failing on node1: exited with return code 3");
    named("program-fails", "'/etc/ha.d/picky' keeps failing on node1: exited with return code 3");
    for (int i = 0; i < 4; ++i)
        cluster().respawn(1, "hb-membership");
    named("daemon-crashes", "hb-membership keeps crashing on node1");
    named("program-fails", "picky");
    node(1).write_file("/run/go", "");
    hactl(1, {"reload"});
    for (const char* id : {"notify-fails", "program-fails", "daemon-crashes"})
        over(id);
}

TEST_F(Troubles, files_with_which_it_would_not_start) {
    run_cluster();
    const std::string good = node(1).read_file("/etc/ha.d/ha.cf");
    node(1).write_file("/etc/ha.d/ha.cf", "deadtime secret\n" + good);
    named("files-broken", "ha.cf:1:");
    EXPECT_THAT(said(2, "files-broken"), Not(HasSubstr("secret")));
    node(1).write_file("/etc/elsewhere.cf", good);
    node(1).run({"ln", "-sf", "/etc/elsewhere.cf", "/etc/ha.d/ha.cf"});
    over("files-broken");
    node(1).run({"sh", "-c", "echo deadtime never >>/etc/elsewhere.cf"});
    named("files-broken", "ha.cf:");
}

TEST_F(Troubles, a_key_rotation_that_was_interrupted_and_none_that_runs) {
    ClusterConfig config;
    config.authkeys = fmt::format("{}2\n{}2 sha1 the-next-key-of-the-lab-8e1b5c7309fd24a6c1e9\n",
                                  config::kRotationMark, config.authkeys);
    run_cluster(config);
    named("rotation-interrupted", "still accepts the old key");
    hactl(1, {"key", "rotate"});
    over("rotation-interrupted");
    begin();
    EXPECT_TRUE(stays([&] { return cluster().hactl(2, {"key", "rotate"}).exit_code == 0; }, 15s));
    unsaid({"was interrupted", "would fail to restart"});
}

TEST_F(Troubles, messages_count_only_when_they_arrive) {
    prepare({"notify /media/libexec/hb-message webhook http://127.0.0.1:8000/"});
    listen_on_node1();
    const Argv test = {"notify", "test", "--libexec-dir", "/media/libexec"};
    EXPECT_THAT(hactl(1, test, 7), HasSubstr("a redirect (HTTP 301)"));
    start_cluster();
    cluster().wait("hb-message runs", [&] { return node(1).pid_of("hb-message").has_value(); });
    node(2).power_off();
    cluster().wait("it is named", [&] { return said(1, "messages-undelivered").contains("301"); });
    node(1).write_file("/run/repaired", "");
    EXPECT_THAT(hactl(1, test), HasSubstr("'hb-message webhook' (line 7 of ha.cf) was delivered"));
    EXPECT_THAT(node(1).read_file("/run/message"),
                HasSubstr(R"("subject":"test message from node1","health":"at risk")"));
    cluster().wait("it is over", [&] { return is_over(1, "messages-undelivered"); });
    EXPECT_THAT(node(1).read_file("/run/message"), HasSubstr("node2 is dead"));
}

TEST_F(Troubles, a_node_that_could_send_no_alert_is_named_before_it_has_to) {
    prepare({"notify /media/libexec/hb-message webhook http://127.0.0.1:8000/"});
    ASSERT_EQ(node(1).run({"mount", "--bind", "/dev/null", "/usr/bin/curl"}).exit_code, 0);
    cluster().start(1);
    cluster().start(2);
    named("messages-undelivered", "/usr/bin/curl");
}

TEST_F(Troubles, a_test_message_goes_to_a_pipe_with_a_reader_as_the_user_of_its_line) {
    prepare({"notify daemon /media/libexec/hb-message nagios pair cluster /tmp/commands"});
    const Argv test = {"notify", "test", "--libexec-dir", "/media/libexec"};
    EXPECT_THAT(hactl(1, test, 7), HasSubstr("No such file"));
    EXPECT_FALSE(node(1).has_file("/tmp/commands"));
    node(1).run({"mkfifo", "-m", "600", "/tmp/commands"});
    EXPECT_THAT(hactl(1, test, 7), HasSubstr("Permission denied"));
    node(1).run({"chown", "daemon", "/tmp/commands"});
    EXPECT_THAT(hactl(1, test, 7), HasSubstr("no process reads"));
    const std::string with_reader =
        fmt::format("exec 3<>/tmp/commands; /media/bin/hactl {} && head -1 <&3", join(test));
    EXPECT_THAT(node(1).run({"sh", "-c", with_reader}).out,
                HasSubstr(";pair;cluster;1;test message from node1\n"));
}

TEST_F(Troubles, a_status_page_whose_port_is_taken) {
    prepare({"status_page 127.0.0.1:8000"});
    listen_on_node1();
    cluster().start_all();
    named("no-status-page", "127.0.0.1:8000: Address already in use");
    wait_not_ready({"hb-web"});
    ASSERT_EQ(node(1).kill("python3"), 1U);
    hactl(1, {"reload"});
    cluster().wait_ready(1);
    EXPECT_EQ(node(1).run({"curl", "--silent", "--fail", "http://127.0.0.1:8000/"}).exit_code, 0);
    over("no-status-page");
}

TEST_F(Troubles, healthz_outlives_a_restart_of_a_daemon_and_not_its_silence) {
    prepare({"status_page 127.0.0.1:9694", "status_page [::]:9694"});
    start_cluster();
    cluster().wait("the page answers", [&] { return healthz() == "200"; });
    EXPECT_EQ(healthz("127.0.0.1"), "200");
    for (const char* daemon : {"hb-membership", "hb-resource", "hb-comm"}) {
        ASSERT_EQ(node(1).kill(daemon), 1U);
        EXPECT_TRUE(stays([&] { return healthz() == "200"; }, 2s)) << daemon;
    }
    node(1).signal("hb-membership", SIGSTOP);
    cluster().wait("the old answer is withdrawn", [&] { return healthz() == "503"; });
    EXPECT_EQ(lab().log().find("node1", "hb-membership does not answer: killing it"), std::nullopt);
    says(1, "hb-membership does not answer: killing it");
    cluster().wait("its successor answers", [&] { return healthz() == "200"; });
}

class Roles : public ClusterTest {
  protected:
    static ClusterConfig with_scripts(const std::string& more = "") {
        ClusterConfig config;
        config.more = {
            "notify /media/libexec/hb-role @10.77.0.100/24/eth0:any /etc/ha.d/told STATE" + more};
        return config;
    }
    void SetUp() override {
        prepare_cluster(with_scripts());
        cluster().write_script("/etc/ha.d/told",
                               "#!/bin/sh\nip -o addr | grep -q ' 10.77.0.100/' && with=+\n"
                               "printf '%s ' $1$with >>/tmp/told\n");
        start_cluster();
        wait_for("MASTER+ ");
        before_ = told().size();
    }
    std::string told() { return node(1).run({"cat", "/tmp/told"}).out.substr(before_); }
    void wait_for(const std::string& end) {
        cluster().wait("the script is told " + end, [&] { return told().ends_with(end); });
    }

    std::size_t before_ = 0;
};

TEST_F(Roles, are_not_told_again_while_the_group_stays) {
    for (const char* program : {"hb-notify", "hb-membership", "hb-resource"}) {
        ASSERT_EQ(node(1).kill(program), 1U);
        EXPECT_TRUE(stays([&] { return told().empty(); })) << program << ": " << told();
    }
    node(1).write_file("/etc/ha.d/ha.cf",
                       with_scripts(" @10.77.0.100/24/eth0:MASTER /etc/ha.d/told new").ha_cf());
    hactl(1, {"reload"});
    wait_for("new+ ");
    hactl(1, {"maintenance", "on"});
    EXPECT_EQ(cluster().stop(1), 0);
    cluster().start(1);
    cluster().wait_settled();
    hactl(1, {"maintenance", "off"});
    EXPECT_TRUE(stays([&] { return told() == "new+ "; })) << told();
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_TRUE(told().ends_with("STOP ")) << told();
}

TEST_F(Roles, end_after_the_address_when_hb_master_dies) {
    node(1).signal(cluster().master(1), SIGKILL);
    wait_for("STOP ");
    EXPECT_THAT(told(), Not(HasSubstr("+")));
    cluster().wait("nothing is left", [&] { return !node(1).pid_of("hb-notify"); });
}

}  // namespace
}  // namespace hb::lab
