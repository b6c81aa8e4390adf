// People and other programs are told of an outage (docs/guide/monitoring.md).
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kHook = R"(import http.server
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers['Content-Length']))
        open('/run/message', 'ab').write(text + b'\n')
        self.send_response(204)
        self.end_headers()
server = http.server.HTTPServer(('127.0.0.1', 8000), Hook)
open('/run/listens', 'w').close()
server.serve_forever()
)";

// Exim puts all mail into one box.
constexpr const char* kMailServer = R"(primary_hostname = lab
begin routers
all:
  driver = accept
  transport = box
begin transports
box:
  driver = appendfile
  file = /var/mail/box
  user = mail
)";

constexpr const char* kNagiosMain = R"(cfg_file=/run/nagios/objects.cfg
log_file=/run/nagios/log
object_cache_file=/run/nagios/cache
status_file=/run/nagios/status
state_retention_file=/run/nagios/retention
temp_file=/run/nagios/temp
temp_path=/run/nagios
check_result_path=/run/nagios
lock_file=/run/nagios/pid
query_socket=/run/nagios/query
command_file=/run/nagios/commands
check_external_commands=1
nagios_user=nagios
nagios_group=nagios
)";
constexpr const char* kNagiosObjects = R"(define timeperiod {
  timeperiod_name always
  alias always
}
define command {
  command_name none
  command_line /bin/true
}
define contact {
  contact_name ops
  host_notification_commands none
  service_notification_commands none
  host_notification_period always
  service_notification_period always
}
define host {
  host_name pair
  contacts ops
  max_check_attempts 1
  check_period always
}
define service {
  host_name pair
  contacts ops
  service_description cluster
  check_command none
  active_checks_enabled 0
  max_check_attempts 1
  check_interval 1
  retry_interval 1
  check_period always
}
)";

// A service that starts where that file is.
constexpr const char* kRefusing = R"(#!/bin/sh
case $1 in
    start) [ -e /run/go ] && touch /run/picky ;;
    stop) rm -f /run/picky ;;
    status) [ -e /run/picky ] && echo running || echo stopped ;;
esac
)";

class Messages : public ClusterTest {
  protected:
    static ClusterConfig told_by(const std::vector<std::string>& lines) {
        ClusterConfig config;
        for (const std::string& line : lines)
            config.more.push_back("notify " + line);
        return config;
    }
    // Until each node knows that the group runs.
    void start_and_wait() {
        start_cluster();
        // A program that starts after the takeover has nothing to tell.
        for (const unsigned n : {1U, 2U})
            cluster().wait("hb-message runs",
                           [&] { return node(n).pid_of("hb-message").has_value(); });
        for (const unsigned n : {1U, 2U})
            cluster().wait("each node knows that the group runs", [&] {
                const nlohmann::json group = cluster().group(n, "10.77.0.100/24/eth0");
                return group.is_object() && group.at("state") == "running";
            });
    }
    void take_mail() {
        for (unsigned n : {1U, 2U})
            node(n).write_file("/etc/exim4/exim4.conf", kMailServer);
    }
    std::string mail(unsigned n) { return node(n).run({"cat", "/var/mail/box"}).out; }
    bool has_mail(unsigned n, const std::string& text) {
        return lab().wakeup().wait(Cluster::kGenerous, [&] { return mail(n).contains(text); });
    }
};

TEST_F(Messages, of_a_takeover_reach_a_webhook) {
    ClusterConfig config;
    config.more = {
        "notify /media/libexec/hb-message webhook http://127.0.0.1:8000/",
    };
    prepare_cluster(config);
    node(2).write_file("/run/hook.py", kHook);
    node(2).spawn({"/usr/bin/python3", "/run/hook.py"}, "hook");
    cluster().wait("the webhook listens", [&] { return node(2).has_file("/run/listens"); });
    start_and_wait();
    node(1).power_off();
    cluster().wait_owner(2);
    std::string message;
    EXPECT_TRUE(lab().wakeup().wait(Cluster::kGenerous, [&] {
        const CommandResult read = node(2).run({"cat", "/run/message"});
        message = read.out;
        return message.contains("runs on node2");
    })) << message;
    EXPECT_THAT(message, HasSubstr("node1 is dead"));
    EXPECT_THAT(message, HasSubstr(R"("health":"at risk")"));
}

TEST_F(Messages, that_await_their_end_are_remembered_through_a_restart) {
    prepare_cluster(told_by({"/media/libexec/hb-message webhook http://127.0.0.1:8000/"}));
    node(1).write_file("/run/hook.py", kHook);
    node(1).spawn({"/usr/bin/python3", "/run/hook.py"}, "hook");
    cluster().wait("the webhook listens", [&] { return node(1).has_file("/run/listens"); });
    start_and_wait();
    const auto is_kept = [&] {
        return node(1).run({"sh", "-c", "grep -q node-dead /run/ha-suite/*/alerts-*"}).exit_code ==
               0;
    };
    node(2).power_off();
    wait_problem(1, "node-dead");
    EXPECT_TRUE(stays([&] { return has_problem(1, "node-dead"); }, 12s));  // so that it has lasted
    EXPECT_EQ(cluster().stop(1), 0);
    EXPECT_TRUE(is_kept());
    node(1).write_file("/run/message", "");
    cluster().start(1);
    wait_problem(1, "node-dead");
    cluster().boot(2);
    cluster().wait("the end is told",
                   [&] { return node(1).read_file("/run/message").contains("resolved"); });
    EXPECT_FALSE(is_kept());
}

TEST_F(Messages, of_a_takeover_come_by_mail) {
    prepare_cluster(told_by({"/media/libexec/hb-message mail ops@example.org"}));
    if (!node(1).has_file("/usr/sbin/exim4"))
        GTEST_SKIP() << "exim4 is not installed (tools/install-deps test)";
    take_mail();
    start_and_wait();
    node(1).power_off();
    EXPECT_TRUE(has_mail(2, "Subject: [node2] 10.77.0.100/24/eth0 runs on node2")) << mail(2);
    EXPECT_THAT(mail(2), HasSubstr("To: ops@example.org\n"));
    EXPECT_THAT(mail(2), HasSubstr("node1 is dead\n"));
    EXPECT_THAT(mail(2), HasSubstr("* node1 is unreachable\n"));
}

TEST_F(Messages, of_an_outage_are_one_for_the_cluster_and_one_at_its_end) {
    ClusterConfig config = told_by({"/media/libexec/hb-message mail ops@example.org"});
    config.groups[0].resources += " picky";
    prepare_cluster(config);
    if (!node(1).has_file("/usr/sbin/exim4"))
        GTEST_SKIP() << "exim4 is not installed (tools/install-deps test)";
    take_mail();
    cluster().write_script("/etc/ha.d/resource.d/picky", kRefusing);
    node(1).write_file("/run/go", "");
    start_and_wait();
    node(1).remove_file("/run/go");
    node(1).run({"/media/bin/hactl", "standby", "--no-wait"});
    EXPECT_TRUE(has_mail(1, "10.77.0.100/24/eth0 is down"));
    EXPECT_THAT(mail(1), HasSubstr("Clients currently cannot reach 10.77.0.100/24/eth0.\n"));
    EXPECT_EQ(mail(2), "") << "the coordinator has told it";
    node(2).write_file("/run/go", "");
    hactl(2, {"cleanup"});
    EXPECT_TRUE(has_mail(2, "node2 serves it again")) << mail(2);
    EXPECT_THAT(mail(2), HasSubstr("There is no outage now.\n"));
    EXPECT_EQ(mail(1).find("\nSubject: "), mail(1).rfind("\nSubject: ")) << mail(1);
}

TEST_F(Messages, are_passive_results_of_nagios) {
    prepare_cluster(
        told_by({"nagios /media/libexec/hb-message nagios pair cluster /run/nagios/commands"}));
    if (!node(1).has_file("/usr/sbin/nagios4"))
        GTEST_SKIP() << "nagios4 is not installed (tools/install-deps test)";
    node(2).run({"install", "-d", "-o", "nagios", "/run/nagios"});
    node(2).write_file("/run/nagios/main.cfg", kNagiosMain);
    node(2).write_file("/run/nagios/objects.cfg", kNagiosObjects);
    node(2).spawn({"/usr/sbin/nagios4", "/run/nagios/main.cfg"}, "nagios");
    cluster().wait("nagios takes commands",
                   [&] { return node(2).has_file("/run/nagios/commands"); });
    start_and_wait();
    node(1).power_off();
    std::string log;
    EXPECT_TRUE(lab().wakeup().wait(Cluster::kGenerous, [&] {
        log = node(2).run({"cat", "/run/nagios/log"}).out;
        return log.contains("ALERT: pair;cluster;WARNING;HARD;1;10.77.0.100/24/eth0 runs on node2");
    })) << log;
}

TEST_F(Messages, come_by_ntfy) {
    constexpr const char* kAt = "127.0.0.1:8080";
    std::string ntfy = run_command({"sh", "-c", "command -v ntfy || :"}).out;
    if (ntfy.empty()) GTEST_SKIP() << "there is no ntfy on PATH";
    ntfy.pop_back();  // the end of the line
    prepare_cluster(told_by({fmt::format("/media/libexec/hb-message ntfy http://{}/pair", kAt)}));
    node(2).spawn({ntfy, "serve", "--listen-http", kAt, "--cache-file", "/run/ntfy"}, "ntfy");
    node(2).spawn(
        {"curl", "--silent", "--no-buffer", "--retry", "30", "--retry-delay", "1",
         "--retry-connrefused", "--output", "/run/got", fmt::format("http://{}/pair/json", kAt)},
        "reader");
    cluster().wait("the reader listens", [&] { return node(2).has_file("/run/got"); });
    start_and_wait();
    node(1).power_off();
    std::string got;
    EXPECT_TRUE(lab().wakeup().wait(Cluster::kGenerous, [&] {
        got = node(2).read_file("/run/got");
        return got.contains(R"("title":"10.77.0.100/24/eth0 runs on node2)");
    })) << got;
    EXPECT_THAT(got, HasSubstr(R"("priority":4)"));
}

}  // namespace
}  // namespace hb::lab
