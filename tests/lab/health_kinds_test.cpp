// Each kind of health check follows its conventions, a check on the owner restarts its service, and
// checks survive what happens to the processes that make them (docs/guide/health.md).
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"
#include "tests/lab/health_results.hpp"

namespace hb::lab {
namespace {

class HealthKinds : public ClusterTest {
  protected:
    void prepare(const std::vector<std::string>& lines) {
        config_.more = lines;
        prepare_cluster(config_);
    }
    void shell(unsigned n, const std::string& commands) {
        const CommandResult result = node(n).run({"sh", "-ec", commands});
        ASSERT_EQ(result.exit_code, 0) << commands << ": " << result.err;
    }
    std::string test(unsigned n, int exit_code) {
        return hactl(n, {"health", "test", "--libexec-dir", "/media/libexec"}, exit_code);
    }
    void shows(unsigned n, const std::string& text) {
        cluster().wait(text, [&] { return cluster().hactl(n, {"health"}).out.contains(text); });
    }
    ClusterConfig config_;
};

// It keeps every connection open, and sends a word far back and in two chunks.
constexpr const char* kOddWebServer = R"py(import socket
server = socket.create_server(("127.0.0.1", 8080))
open("/run/listens", "w")
kept = []
while True:
    client = server.accept()[0]
    kept.append(client)
    request = client.recv(4096).decode()
    path, version = request.split()[1:3]
    status = {"/closed": 401}.get(path, 200) if version == "HTTP/1.1" else 426
    chunks = {"/far": ["x" * 200000, "rea", "dy"], "/echo": [request]}.get(path, ["FAILED"])
    if path.startswith("http:"):
        chunks = ["proxied"]
    body = "".join(f"{len(chunk):x}\r\n{chunk}\r\n" for chunk in chunks + [""])
    client.sendall(f"HTTP/1.1 {status} OK\r\nTransfer-Encoding: chunked\r\n\r\n{body}".encode())
)py";

TEST_F(HealthKinds, http_is_parsed) {
    const auto line = [](const std::string& options, const std::string& path) {
        return fmt::format("health all interval=20s {} http http://127.0.0.1:8080{}", options,
                           path);
    };
    prepare({line("name=head word=OK", "/"), line("name=far word=ready", "/far"),
             line("name=unlisted", "/closed"), line("name=listed status=401", "/closed"),
             line("name=port host=example.org word=example.org:8080", "/echo"),
             line("name=proxy proxy=http://127.0.0.1:8080 word=proxied", "/")});
    node(1).write_file("/tmp/web.py", kOddWebServer);
    const auto server = node(1).spawn({"python3", "/tmp/web.py"}, "web");
    cluster().wait("the server listens", [&] { return node(1).has_file("/run/listens"); });
    EXPECT_THAT(
        test(1, 7),
        AllOf(has_failed_check("head", "the response does not contain 'OK'"),
              has_passed_check("far"), has_failed_check("unlisted", "HTTP status 401"),
              has_passed_check("listed"), has_passed_check("port"), has_passed_check("proxy")));
}

// It notes each connection in a file, and hangs as soon as /run/hang exists. No host
// has 10.77.0.99.
constexpr const char* kCountingServer = R"py(import os, select, socket, time
absent, local = socket.socket(), socket.socket(socket.AF_UNIX)
names = socket.socket(type=socket.SOCK_DGRAM)
absent.setsockopt(socket.SOL_IP, 15, 1)  # IP_FREEBIND
absent.bind(("10.77.0.99", 7003))
local.bind("/run/own.sock")
os.chmod("/run/own.sock", 0o600)
names.bind(("127.0.0.1", 7053))
absent.listen()
local.listen()
all = [absent, local, names, socket.create_server(("", 7001)), socket.create_server(("", 7002))]
open("/run/listens", "w")
while not os.path.exists("/run/hang"):
    for one in select.select(all, [], [], 0.05)[0]:
        if one is names:
            names.sendto(*names.recvfrom(512))
        else:
            open("/run/connected", "w")
            one.accept()[0].close()
open("/run/hangs", "w")
time.sleep(1000)
)py";

TEST_F(HealthKinds, probes_leave_a_server_in_peace_until_a_client_waits) {
    const auto line = [](const char* options, const char* where) {
        return fmt::format("health all interval=20s timeout=2s {} service a {}", options, where);
    };
    prepare({line("name=port probe=queue", "127.0.0.1:7001"),
             line("name=absent probe=queue", "10.77.0.99:7003"),
             line("name=open probe=listen", "127.0.0.1:7002"),
             line("name=closed probe=listen", "127.0.0.1:7009"),
             line("name=refused", "127.0.0.1:7009"), line("name=names probe=dns", "127.0.0.1:7053"),
             line("name=local", "/run/own.sock")});
    node(1).write_file("/tmp/server.py", kCountingServer);
    const auto server = node(1).spawn({"python3", "/tmp/server.py"}, "server");
    cluster().wait("the server listens", [&] { return node(1).has_file("/run/listens"); });
    EXPECT_THAT(test(1, 7), AllOf(has_passed_check("port"), has_passed_check("absent"),
                                  has_passed_check("open"), has_failed_check("closed"),
                                  has_failed_check("refused"), has_passed_check("names"),
                                  has_passed_check("local")));
    EXPECT_FALSE(node(1).has_file("/run/connected"));

    node(1).write_file("/run/hang", "");
    cluster().wait("the server hangs", [&] { return node(1).has_file("/run/hangs"); });
    // The clients come to another port of the server, and give up. Then the address leaves.
    shell(1, R"(ip address add 10.77.0.99/32 dev lo
python3 -c 'import socket
socket.create_connection(("10.77.0.99", 7003))
socket.socket(socket.AF_UNIX).connect("/run/own.sock")'
ip address del 10.77.0.99/32 dev lo)");
    EXPECT_THAT(test(1, 7), AllOf(has_failed_check("port"), has_failed_check("absent"),
                                  has_passed_check("open"), has_failed_check("names"),
                                  has_failed_check("local")));
}

constexpr const char* kWatchfulSite = R"py(import http.server
class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        open("/run/asked", "w")
        self.send_error(503)
server = http.server.ThreadingHTTPServer(("127.0.0.1", 80), Site)
open("/run/listens", "w")
server.serve_forever()
)py";

TEST_F(HealthKinds, a_web_server_gets_no_request_and_dropped_connections_are_no_full_server) {
    prepare({"health all interval=500ms timeout=2s fall=4 service site 127.0.0.1:80"});
    std::vector<std::shared_ptr<Process>> servers;
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/tmp/site.py", kWatchfulSite);
        servers.push_back(node(n).spawn({"python3", "/tmp/site.py"}, "site"));
        cluster().wait("the server listens", [&] { return node(n).has_file("/run/listens"); });
    }
    start_cluster();

    const auto idle = node(1).spawn({"python3", "-c", R"(import socket, time
kept = socket.create_connection(("127.0.0.1", 80))
open("/run/connected", "w")
time.sleep(1000))"},
                                    "idle");
    cluster().wait("a client is connected", [&] { return node(1).has_file("/run/connected"); });
    shell(
        1,
        "nft 'table ip t { chain c { type filter hook input priority 0; tcp dport 80 drop; }; }'");
    cluster().wait_owner(2);
    for (const unsigned n : {1U, 2U})
        EXPECT_FALSE(node(n).has_file("/run/asked"));
}

// node3 is on a port that is isolated from the owner's.
TEST_F(HealthKinds, a_standby_reports_addresses_that_answer_no_arp_or_ndp) {
    config_.nodes = 3;
    config_.keepalive = "100ms";
    config_.groups = {{}, {.resources = "IPv6addr::fd77::100/64/eth0"}};
    prepare({});
    const auto drop = [&](unsigned n, const std::string& rules) {
        shell(n,
              "nft 'table netdev t { chain c { type filter hook ingress device eth0 priority 0; " +
                  rules + "; }; }'");
    };
    drop(2, "arp saddr ip 10.77.0.100 drop; ip6 saddr fd77::100 drop");
    drop(3, "ether saddr " + node(1).mac(Cable::kService) + " drop");
    shell(2, "python3 -c 'import socket; socket.socket().connect_ex((\"10.77.0.1\", 9))'");
    start_cluster();
    const auto says = [&](const char* text) {
        return cluster().hactl(1, {"status"}).out.contains(text);
    };
    cluster().wait(
        "both are reported", [&] { return says("answers no ARP") && says("answers no NDP"); },
        100s);
    EXPECT_TRUE(has_problem(1, "address-unanswered"));
    EXPECT_TRUE(stays([&] { return !says("node3 reports"); }));
    shell(2, "nft delete table netdev t");
    cluster().wait("the reports end", [&] { return lacks_problem(1, "address-unanswered"); }, 100s);
    nothing_moved();
}

TEST_F(HealthKinds, programs_and_processes_follow_their_conventions) {
    prepare({"health all interval=20s name=plugin nagios /run/plugin",
             "health all interval=20s name=home user=root script /run/of-root",
             "health all interval=20s name=closed script /run/of-root",
             "health all interval=20s name=whole process a-very-long-name-one",
             "health all interval=20s name=other process a-very-long-name-two"});
    node(1).write_file("/run/plugin",
                       "#!/bin/sh\necho noise >&2; echo 'FULL | a=1'; echo more; exit 2\n", 0755);
    node(1).write_file("/run/of-root",
                       "#!/bin/sh -e\ntest $HOME = /root; echo $PATH | grep -q /usr/local/bin\n"
                       "touch /run/given; chown daemon /run/given\n",
                       0700);
    shell(1, "cp /bin/sleep /run/a-very-long-name-one");
    const auto process = node(1).spawn({"/run/a-very-long-name-one", "600"}, "sleeper");
    cluster().wait("it runs", [&] { return node(1).pid_of("a-very-long-nam").has_value(); });
    EXPECT_THAT(test(1, 7), AllOf(has_failed_check("plugin", "FULL (exited with return code 2)"),
                                  has_passed_check("home"), has_failed_check("closed"),
                                  has_passed_check("whole"), has_failed_check("other")));
    EXPECT_THAT(hactl(1, {"check"}), AllOf(HasSubstr("hacluster cannot execute /run/of-root"),
                                           Not(HasSubstr("root cannot"))));
}

// A FUSE mount whose server never answers.
constexpr const char* kHangingMount = R"(mknod /dev/shm/fuse c 10 229; exec 3<>/dev/shm/fuse
mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other silent /run/share
exec sleep 600)";

TEST_F(HealthKinds, a_file_on_a_hanging_mount_fails_at_its_timeout) {
    prepare({"health all interval=300ms fall=2 file /run/share/ready"});
    for (const unsigned n : {1U, 2U})
        shell(n, "mkdir -m 755 /run/share; touch /run/share/ready");
    start_cluster();
    const auto mount = node(1).spawn({"sh", "-ec", kHangingMount}, "mount");
    says(1, "'file /run/share/ready' fails: no answer in time");
    cluster().wait_owner(2);
}

TEST_F(HealthKinds, a_timeout_kills_what_has_left_the_process_group) {
    prepare({"health all interval=500ms script /run/ask"});
    cluster().write_script("/run/ask",
                           "#!/bin/sh\n[ ! -e /run/hang ] || timeout 100 setsid -w sleep 101\n");
    start_cluster();
    node(1).write_file("/run/hang", "");
    says(1, "fails: no answer in time");
    node(1).remove_file("/run/hang");
    says(1, "passes again");
    cluster().wait("no sleep is left", [&] { return !node(1).pid_of("sleep"); });
}

constexpr const char* kShop = R"(#!/bin/sh
case $1 in
    start) touch /run/shop; [ -e /run/broken ] || touch /run/answers ;;
    stop) rm -f /run/shop /run/answers ;;
    status) [ -e /run/shop ] && echo running || echo stopped ;;
esac
)";

TEST_F(HealthKinds, a_service_that_is_started_just_before_a_maintenance_ends_keeps_its_group) {
    prepare({"health all interval=1s fall=1 rise=2 file /run/answers"});
    for (const unsigned n : {1U, 2U})
        node(n).write_file("/run/answers", "");
    start_cluster();
    shows(1, "node2  has been passing");
    hactl(1, {"maintenance", "on"});
    node(1).remove_file("/run/answers");
    says(1, "'file /run/answers' fails");
    node(1).write_file("/run/answers", "");
    hactl(1, {"maintenance", "off"});
    shows(2, "node1  has been passing");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    nothing_moved();
}

TEST_F(HealthKinds, on_the_owner_a_failure_restarts_the_service_and_then_moves_it) {
    config_.groups = {{.resources = "10.77.0.100/24/eth0 shop"}};
    prepare({"restarts 1", "health all on=owner interval=300ms fall=2 file /run/answers"});
    cluster().write_script("/etc/ha.d/resource.d/shop", kShop);
    start_cluster();
    shows(2, "node1  has been passing");
    shows(1, "node2  skipped");
    EXPECT_THAT(test(2, 0), HasSubstr("skipped, because its group is not running on this node"));
    cluster().respawn(1, "hb-resource");
    cluster().respawn(1, "hb-health");

    hactl(1, {"maintenance", "on"});
    shows(1, "node1  skipped");
    node(1).remove_file("/run/answers");
    EXPECT_TRUE(stays([&] { return !node(1).has_file("/run/answers"); }));
    unsaid({"'file /run/answers' fails"});
    hactl(1, {"maintenance", "off"});
    says(1,
         "shop has failed (the health check 'file /run/answers' reported 'No such file or "
         "directory'): restarting");
    cluster().wait("it answers again", [&] { return node(1).has_file("/run/answers"); });
    nothing_moved();

    shell(1, "touch /run/broken; rm /run/answers");
    cluster().wait_owner(2);
    shows(1, "node2  has been passing");
}

TEST_F(HealthKinds, a_reload_and_a_new_daemon_are_no_news) {
    prepare({"health all interval=300ms fall=1000 name=steady file /run/ready"});
    for (const unsigned n : {1U, 2U})
        node(n).write_file("/run/ready", "");
    start_cluster();
    shows(1, "node1  has been passing");
    shows(1, "node2  has been passing");
    begin();
    node(1).remove_file("/run/ready");  // a first result would decide at once
    cluster().respawn(1, "hb-health");
    config_.more.emplace_back("health all name=added file /etc");
    node(1).write_file("/etc/ha.d/ha.cf", config_.ha_cf());
    cluster().wait("all daemons are ready for a reload",
                   [&] { return cluster().hactl(1, {"reload", "--dry-run"}).exit_code == 0; });
    hactl(1, {"reload"});
    says(1, "'added' passes");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }));
    unsaid({"'steady' passes", "'steady' fails"});
}

TEST_F(HealthKinds, a_frozen_checker_is_replaced_and_a_check_without_results_goes_stale) {
    prepare({"health all interval=300ms user=daemon name=frozen tcp 127.0.0.1:1",
             "health all interval=300ms unit nginx"});
    start_cluster();
    shows(1, "node1  has been failing");
    shell(1, "pkill -STOP -u daemon -x hb-health");
    says(1, "the health check process for user daemon does not answer: killing it");
    says(1, "Respawning client");
    shows(2, "node1  no recent result: cannot query systemd");
    shows(2, "node1  has been failing");
    nothing_moved();
}

}  // namespace
}  // namespace hb::lab
