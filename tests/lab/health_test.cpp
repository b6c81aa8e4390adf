// HAProxy runs on both nodes all the time; the address belongs where it answers
// (docs/guide/health.md).
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/health_results.hpp"
#include "tests/lab/recipe.hpp"

namespace hb::lab {
namespace {

constexpr const char* kHaproxy =
    "global\n"
    "    pidfile /run/haproxy.pid\n"
    "defaults\n"
    "    mode http\n"
    "    timeout connect 1s\n"
    "    timeout client 1s\n"
    "    timeout server 1s\n";
constexpr const char* kRecipe = "HAProxy on both hosts";

class Health : public ClusterTest {
  protected:
    void run(const std::string& failback = "on") {
        ClusterConfig config;
        config.auto_failback = failback;
        config.more = {
            "health all interval=500ms fall=2 rise=2 word=ready http http://127.0.0.1/healthz"};
        prepare_cluster(config);
        std::string haproxy = kHaproxy;
        for (const std::string& line : recipe(kRecipe, "frontend"))
            haproxy += line + "\n";
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/haproxy.cfg", haproxy);
            start_service(n);
        }
        start_cluster();
        // Otherwise a kill could reset the very first check, which would fail for that reason.
        for (const unsigned n : {1U, 2U})
            cluster().wait_log(n, "/healthz' passes");
        begin();
    }
    void start_service(unsigned n) {
        const CommandResult started = node(n).run({"haproxy", "-D", "-f", "/etc/haproxy.cfg"});
        ASSERT_EQ(started.exit_code, 0) << started.err;
    }
    void kill_service(unsigned n) { ASSERT_GT(node(n).kill("haproxy"), 0U); }
    // Of that node, now.
    std::string checks(unsigned n, int exit_code = 0) {
        return hactl(n, {"health", "test", "--libexec-dir", "/media/libexec"}, exit_code);
    }
    bool stays_on(unsigned n) {
        return stays([&] { return node(n).holds(kVip) && !node(3 - n).holds(kVip); });
    }
};

TEST_F(Health, the_address_goes_where_the_service_answers) {
    run();
    EXPECT_THAT(checks(1), has_passed_check("healthz"));
    kill_service(1);
    EXPECT_THAT(checks(1, 7), has_failed_check("healthz", "Connection refused"));
    cluster().wait_owner(2);
    says(1, "'http http://127.0.0.1/healthz' fails: Connection refused");
    says(1, "the group's health check failed on node1");
    cluster().wait("node2 has the result, which travels with the next heartbeat",
                   [&] { return cluster().hactl(2, {"health"}).exit_code == 7; });
    for (const unsigned n : {1U, 2U}) {  // both know of both
        const std::string said = hactl(n, {"health"}, 7);
        EXPECT_THAT(said, HasSubstr("node1  has been failing for "));
        EXPECT_THAT(said, HasSubstr(": Connection refused"));
        EXPECT_THAT(said, HasSubstr("node2  has been passing for "));
    }
    EXPECT_TRUE(stays_on(2)) << "no failback to a node where it does not work";
    EXPECT_THAT(hactl(2, {"status", "--check"}, 7),
                HasSubstr("cannot fail over to node1, because the check /healthz fails"));
    const auto other = node(1).spawn({"python3", "-m", "http.server", "80"}, "another server");
    cluster().wait("node2 shows the present reason", [&] {
        return cluster().hactl(2, {"status", "--check"}).out.contains("HTTP status 404");
    });
    node(1).signal(*other, SIGKILL);
    ASSERT_TRUE(node(1).wait_exit(*other, 5s));
    start_service(1);
    cluster().wait_owner(1);
}

TEST_F(Health, where_all_fail_it_stays) {
    run("off");
    kill_service(2);
    says(2, "fails: Connection refused");
    EXPECT_TRUE(stays_on(1));
    kill_service(1);
    says(1, "fails: Connection refused");
    EXPECT_TRUE(stays_on(1));
    start_service(2);
    cluster().wait_owner(2);
}

// It knows one name, and no other.
constexpr const char* kDnsServer = R"(import socket
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 5353))
while True:
    question, client = server.recvfrom(1500)
    known = b"\x03www\x07example\x03org\x00" in question
    server.sendto(question[:2] + (b"\x81\x80" if known else b"\x81\x83") + question[4:], client)
)";

TEST_F(Health, a_dns_server_is_asked) {
    ClusterConfig config;
    config.more = {"health all interval=500ms fall=2 dns 127.0.0.1:5353 www.example.org"};
    prepare_cluster(config);
    std::shared_ptr<Process> servers[2];
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/tmp/dns.py", kDnsServer);
        servers[n - 1] = node(n).spawn({"python3", "/tmp/dns.py"}, "dns");
    }
    start_cluster();
    EXPECT_THAT(checks(1), has_passed_check("www.example.org"));
    node(1).signal(*servers[0], SIGKILL);
    cluster().wait_owner(2);
    EXPECT_THAT(checks(1, 7), has_failed_check("www.example.org", "Connection refused"));
}

// An authority that the nodes know and one that they do not; certificates of theirs, with their
// keys.
constexpr const char* kCertificates = R"(
mkdir -p /etc/tls && cd /etc/tls
key="-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"
for ca in known strange; do
    openssl req -x509 $key -keyout $ca.key -out $ca.pem -days 30 -subj "/CN=The $ca authority"
done
certificate() {  # FILE AUTHORITY NAME DAYS
    openssl req $key -keyout $1.key -out $1.csr -subj "/CN=$3" -addext "subjectAltName=DNS:$3"
    openssl x509 -req -in $1.csr -CA $2.pem -CAkey $2.key -CAcreateserial -days $4 \
        -copy_extensions copy -out $1.crt
    cat $1.crt $1.key > $1.pem
}
certificate good known www.example.org 30
certificate old known www.example.org 0
certificate other known mail.example.org 30
certificate foreign strange www.example.org 30
)";
constexpr const char* kHttps =
    "frontend https\n"
    "    bind 127.0.0.1:443 ssl crt /etc/tls/server.pem\n"
    "    http-request return status 200 content-type text/plain string ready\n";

class HealthOverTls : public Health {
  protected:
    void begin_with(const std::string& line) {
        ClusterConfig config;
        config.more = {line};
        prepare_cluster(config);
        const CommandResult made = node(1).run({"sh", "-ec", kCertificates});
        ASSERT_EQ(made.exit_code, 0) << made.err;
        const std::string hash =
            node(1).run({"openssl", "x509", "-noout", "-hash", "-in", "/etc/tls/known.pem"}).out;
        const std::string known = node(1).read_file("/etc/tls/known.pem");
        const std::string good = node(1).read_file("/etc/tls/good.pem");
        for (const unsigned n : {1U, 2U}) {
            node(n).run({"mkdir", "-p", "/etc/tls"});
            node(n).write_file("/etc/ssl/certs/" + hash.substr(0, 8) + ".0", known);
            node(n).write_file("/etc/tls/server.pem", good);
            node(n).write_file("/etc/haproxy.cfg", std::string(kHaproxy) + kHttps);
            start_service(n);
        }
        start_cluster();
        begin();
    }
    // A check may fail between the two HAProxies.
    void serve_with(const std::string& certificate) {
        kill_service(1);
        node(1).write_file("/etc/tls/server.pem",
                           node(1).read_file("/etc/tls/" + certificate + ".pem"));
        start_service(1);
    }
};

TEST_F(HealthOverTls, the_certificate_has_to_be_good) {
    begin_with(
        "health all interval=2s fall=3 rise=1 word=ready host=www.example.org https "
        "https://127.0.0.1/");
    EXPECT_THAT(checks(1), has_passed_check("https https://127.0.0.1/"));
    serve_with("old");
    cluster().wait_owner(2);
    says(1, "'https https://127.0.0.1/' fails: SSL certificate problem: certificate has expired");
    serve_with("foreign");
    EXPECT_THAT(checks(1, 7), HasSubstr("unable to get local issuer certificate"));
    serve_with("other");
    EXPECT_THAT(checks(1, 7), HasSubstr("subject name matches target host"));
    serve_with("good");
    cluster().wait_owner(1);
}

TEST_F(HealthOverTls, an_issuer_that_is_only_in_the_bundle_is_known) {
    begin_with("health all interval=2s host=www.example.org https https://127.0.0.1/");
    serve_with("foreign");
    checks(1, 7);
    node(1).write_file("/etc/ssl/certs/ca-certificates.crt",
                       node(1).read_file("/etc/tls/strange.pem"));
    EXPECT_THAT(checks(1), has_passed_check("https://127.0.0.1/"));
}

TEST_F(HealthOverTls, without_verification_any_will_do) {
    begin_with("health all interval=2s verify=no https https://127.0.0.1/");
    serve_with("foreign");
    EXPECT_THAT(checks(1), has_passed_check("https://127.0.0.1/"));
    kill_service(1);
    EXPECT_THAT(checks(1, 7), has_failed_check("https://127.0.0.1/", "Connection refused"));
    node(1).write_file("/etc/haproxy.cfg",
                       std::string(kHaproxy) +
                           "frontend plain\n    bind 127.0.0.1:443\n    http-request return\n");
    start_service(1);
    EXPECT_THAT(checks(1, 7), has_failed_check("https://127.0.0.1/", "TLS: "));
}

TEST_F(Health, another_user_sees_what_hacluster_does_not) {
    ClusterConfig config;
    config.more = {"health all interval=500ms fall=2 user=daemon script /bin/cat /etc/secret",
                   "health all interval=500ms script /bin/cat /etc/secret",
                   "health all interval=500ms unit nginx"};
    prepare_cluster(config);
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/etc/secret", "of daemon", 0400);
        node(n).run({"chown", "daemon", "/etc/secret"});
    }
    start_cluster();
    EXPECT_THAT(checks(1, 7), AllOf(has_passed_check("cat ..."), HasSubstr("Permission denied"),
                                    has_health_result("unit nginx.service",
                                                      "could not be run: cannot query systemd")));
}

// Both services come up later than the suite, and then work.
TEST_F(Health, within_its_delay_a_failure_says_nothing) {
    constexpr const char* kReady = "/run/ready";
    ClusterConfig config;
    config.more = {"health all interval=500ms fall=2 rise=2 delay=30s file /run/ready"};
    prepare_cluster(config);
    cluster().run();
    for (const unsigned n : {1U, 2U})
        EXPECT_THAT(says(n, "does not pass yet (").text,
                    HasSubstr("). Failures are ignored for the first 30s after the suite starts"));
    EXPECT_TRUE(stays_on(1)) << "its owner gives nothing up";
    node(2).write_file(kReady, "yes");
    says(2, "'file /run/ready' passes");
    EXPECT_TRUE(stays_on(1)) << "nor for a node where it passes";
    unsaid({"'file /run/ready' fails"});

    node(1).power_off();
    cluster().wait_owner(2);
    cluster().boot(1);
    cluster().wait_all_active();
    EXPECT_TRUE(stays_on(2)) << "no failback before it has said anything";
    unsaid({"'file /run/ready' fails"});
    node(1).write_file(kReady, "yes");
    cluster().wait_owner(1);
    node(1).remove_file(kReady);
    cluster().wait_owner(2);  // it has passed: from then on a failure counts
    says(1, "'file /run/ready' fails");
}

// Without a restart of the suite.
TEST_F(Health, the_first_line_and_the_end_of_the_last_are_read_again) {
    ClusterConfig config;
    run_cluster(config);
    const auto reload = [&](const std::vector<std::string>& lines) {
        config.more = lines;
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/ha.d/ha.cf", config.ha_cf());
            cluster().wait("all daemons are ready for a reload", [&] {
                return cluster().hactl(n, {"reload", "--dry-run"}).exit_code == 0;
            });
            hactl(n, {"reload"});
        }
    };
    for (const unsigned n : {1U, 2U}) {
        node(n).write_file("/run/ready", "yes", 0400);
        node(n).run({"chown", "daemon", "/run/ready"});
    }
    reload({"health all interval=500ms fall=2 rise=2 user=daemon script /bin/cat /run/ready"});
    EXPECT_TRUE(stays_on(1));
    cluster().respawn(1, "hb-health");
    node(1).remove_file("/run/ready");
    cluster().wait_owner(2);
    EXPECT_THAT(hactl(2, {"status", "--check"}, 7), HasSubstr("cannot fail over to node1"));
    reload({});
    cluster().wait_owner(1);
    cluster().wait("hb-health has ended", [&] { return !node(1).pid_of("hb-health"); });
}

}  // namespace
}  // namespace hb::lab
