// People and programs that are on no node see the cluster over HTTP (docs/guide/monitoring.md).
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kPage = "127.0.0.1:9694";
constexpr const char* kMemory = "/var/lib/ha-suite/web/incidents.json";
constexpr const char* kAfterwards = "after node1 was lost";

// A service that does not start before the test lets it.
constexpr const char* kSlow = R"(#!/bin/sh
case $1 in
    start) until [ -e /run/go ]; do sleep 0.1; done; touch /run/slow ;;
    stop) rm -f /run/slow ;;
    status) [ -e /run/slow ] && echo running || echo stopped ;;
esac
)";

class StatusPage : public ClusterTest {
  protected:
    void run() {
        ClusterConfig config;
        config.more = {std::string("status_page ") + kPage};
        run_cluster(config);
    }
    // "200 what was answered"; empty: nothing.
    std::string get(unsigned n, const std::string& path) {
        const CommandResult got =
            node(n).run({"curl", "--silent", "--max-time", "10", "--write-out", "%{http_code}",
                         "--output", "/tmp/answer", "http://" + std::string(kPage) + path});
        return got.exit_code == 0 ? got.out + " " + node(n).read_file("/tmp/answer") : "";
    }
    bool shows(unsigned n, const std::string& text) {
        return lab().wakeup().wait(Cluster::kGenerous, [&] { return get(n, "/").contains(text); });
    }
    void read_in_browser(unsigned n, const std::vector<std::string>& texts,
                         const std::vector<std::string>& on_first_screen = {}) {
        Argv argv = {"/usr/bin/python3", source_path("tests/lab/browser.py"),
                     std::string("http://") + kPage + "/"};
        for (const std::string& text : texts)
            argv.insert(argv.end(), {"--says", text});
        for (const std::string& text : on_first_screen)
            argv.insert(argv.end(), {"--first", text});
        const CommandResult read = node(n).run(argv, 240s);
        EXPECT_EQ(read.exit_code, 0) << read.out << read.err;
    }
    // Node1 is lost, and node2's page has it.
    void take_over() {
        EXPECT_TRUE(shows(2, "running on node1"));
        node(1).power_off();
        cluster().wait_owner(2);
        EXPECT_TRUE(shows(2, kAfterwards)) << get(2, "/");
    }
    void restart_page(unsigned n) {
        cluster().wait("hb-web runs", [&] { return node(n).pid_of("hb-web").has_value(); });
        ASSERT_GE(node(n).kill("hb-web"), 1U);  // perhaps with the process that writes
        EXPECT_TRUE(shows(n, "<h1"));
    }
    bool runs_at(unsigned n) { return get(n, "/healthz/10.77.0.100").starts_with("200"); }
};

TEST_F(StatusPage, a_load_balancer_finds_the_owner_and_an_admin_the_reason) {
    run();
    EXPECT_TRUE(lab().wakeup().wait(Cluster::kGenerous, [&] { return runs_at(1); }))
        << get(1, "/healthz/10.77.0.100") << get(1, "/metrics");
    EXPECT_TRUE(get(2, "/healthz/10.77.0.100").starts_with("503"));
    EXPECT_TRUE(get(2, "/healthz").starts_with("200"));
    EXPECT_TRUE(get(2, "/healthz/other").starts_with("404"));
    EXPECT_TRUE(shows(2, "running on node1"));
    node(1).power_off();
    cluster().wait_owner(2);
    EXPECT_TRUE(lab().wakeup().wait(Cluster::kGenerous, [&] { return runs_at(2); }));
    EXPECT_THAT(get(2, "/"), HasSubstr("after node1 was lost"));
    EXPECT_THAT(get(2, "/metrics"), HasSubstr("ha_suite_node_active{node=\"node1\"} 0"));
}

TEST_F(StatusPage, clients_that_say_nothing_are_cut_off) {
    run();
    const CommandResult got =
        node(1).run({"bash", "-ec", "exec 3<>/dev/tcp/127.0.0.1/9694; cat <&3"});
    EXPECT_EQ(got.exit_code, 0) << got.err;
    EXPECT_TRUE(get(1, "/healthz").starts_with("200")) << "after them";
    nothing_moved();
}

TEST_F(StatusPage, idle_connections_do_not_delay_a_load_balancer) {
    run();
    // Of 64 places, the load balancer takes one. Had it waited, the first 64 would all have ended.
    const CommandResult got = node(1).run({"bash", "-ec", R"(
        for i in {1..100}; do exec {idle}<>/dev/tcp/127.0.0.1/9694; all+=($idle); done
        curl --silent --fail http://127.0.0.1:9694/healthz
        for idle in "${all[@]}"; do read -t 0 -u $idle || open=$((open + 1)); done
        echo "$open are open")"});
    EXPECT_EQ(got.out, "node1 active\n63 are open\n") << got.err;
}

TEST_F(StatusPage, answers_a_head_that_is_too_long) {
    run();
    const CommandResult got = node(1).run({"bash", "-ec", R"(
        exec 3<>/dev/tcp/127.0.0.1/9694
        printf 'GET / HTTP/1.1\r\nCookie: %0500000d\r\n\r\n' 0 >&3
        cat <&3)"});
    EXPECT_EQ(got.exit_code, 0) << got.err;
    EXPECT_THAT(got.out, testing::StartsWith("HTTP/1.1 431 "));
    EXPECT_TRUE(get(1, "/healthz").starts_with("200"));
}

TEST_F(StatusPage, is_read_in_a_browser_before_during_and_after_a_power_off) {
    ClusterConfig config;
    config.more = {std::string("status_page ") + kPage};
    config.groups[0].resources += " slow";
    prepare_cluster(config);
    if (node(2).run({"sh", "-c", "command -v chromium chromedriver"}).exit_code != 0)
        GTEST_SKIP() << "chromium-driver is not installed (tools/install-deps test)";
    // Chromium asks for names when it begins: an answer that they are unknown is soon there.
    node(2).write_file("/etc/resolv.conf", "nameserver 127.0.0.1\n");
    cluster().write_script("/etc/ha.d/resource.d/slow", kSlow);
    node(1).write_file("/run/go", "");
    start_cluster();
    read_in_browser(2, {"All well", "Running on node1", "If node1 fails, node2 can take over"});
    node(1).power_off();
    EXPECT_TRUE(shows(2, "starting on node2"));
    read_in_browser(2, {"Outage of 10.77.0.100", "Starting on node2", "What to do: "});
    node(2).write_file("/run/go", "");
    EXPECT_TRUE(shows(2, kAfterwards));
    read_in_browser(2,
                    {"Running, but at risk", "Running on node2", kAfterwards,
                     "Clients were without service for", "node1: is dead",
                     "If node2 fails, no node can take over"},
                    {"node1 Unreachable", "node2 Online", "10.77.0.100"});
}

TEST_F(StatusPage, shows_the_further_addresses_of_a_group) {
    ClusterConfig config;
    config.more = {std::string("status_page ") + kPage};
    config.groups[0].resources += " 10.77.0.101/24/eth0";
    run_cluster(config);
    EXPECT_TRUE(shows(2, "<h3>10.77.0.100, 10.77.0.101</h3>")) << get(2, "/");
}

TEST_F(StatusPage, tells_a_planned_move_from_one_after_a_failed_check) {
    ClusterConfig config;
    config.auto_failback = "off";
    config.more = {std::string("status_page ") + kPage, "health all file /run/well"};
    prepare_cluster(config);
    for (const unsigned n : {1U, 2U})
        node(n).write_file("/run/well", "");
    start_cluster();
    for (const unsigned n : {1U, 2U})
        EXPECT_TRUE(shows(n, "All well"));
    hactl(1, {"move", "10.77.0.100", "node2"});
    for (const unsigned n : {1U, 2U})
        EXPECT_TRUE(shows(n, "<dt>Moves</dt><dd>1<")) << get(n, "/");
    node(2).run({"rm", "/run/well"});
    for (const unsigned n : {1U, 2U})
        EXPECT_TRUE(shows(n, ">Outage</b>")) << get(n, "/");
    EXPECT_THAT(get(1, "/"), HasSubstr("<dt>Moves</dt><dd>1<"));
    EXPECT_THAT(get(1, "/"), HasSubstr(">Outage</b>"));
}

TEST_F(StatusPage, remembers_what_happened_after_the_death_of_its_daemon_and_of_its_host) {
    run();
    take_over();
    cluster().wait("it is kept", [&] { return node(2).read_file(kMemory).contains(kAfterwards); });
    const std::string mode = node(2).run({"stat", "--format", "%U %a", kMemory}).out;
    EXPECT_EQ(mode, "hareader 600\n");
    restart_page(2);
    EXPECT_THAT(get(2, "/"), HasSubstr(kAfterwards));
    node(2).power_off();
    cluster().boot(2);
    cluster().wait_owner(2);
    EXPECT_TRUE(shows(2, kAfterwards)) << get(2, "/");
}

TEST_F(StatusPage, counts_a_power_cut_of_both_hosts) {
    run();
    cluster().wait("the record is on disk",
                   [&] { return node(2).has_file("/var/lib/ha-suite/outages"); });
    node(2).power_off();
    node(1).power_off();
    cluster().boot(2);
    cluster().wait_owner(2);
    EXPECT_TRUE(shows(2, "<dt>Outages</dt><dd>1<")) << get(2, "/");
    EXPECT_THAT(get(2, "/metrics"), HasSubstr("\nha_suite_recent_outages 1\n"));
}

TEST_F(StatusPage, that_cannot_read_or_write_its_memory_goes_on) {
    run();
    const std::size_t mark = lab().log().mark();
    for (const char* text :
         {"", "{\"episodes\":[{\"events\":[{\"time_ms\":1", "\xff\xfe foreign"}) {
        node(2).write_file(kMemory, text);
        restart_page(2);
    }
    cluster().wait_log(2, "the status page has lost its list of incidents", mark);
    EXPECT_THAT(get(2, "/"), HasSubstr("could not be read"));
    // No file can be replaced by a directory. The page may write once more between rm and mkdir.
    node(2).run({"bash", "-c", "until mkdir -p $0/x; do rm -f $0; done", kMemory});
    take_over();
    cluster().wait_log(2, "the status page cannot save its list of incidents to disk", mark);
    EXPECT_EQ(lab().log().count("node2", "cannot save its list of incidents", mark), 1U);
    cluster().wait("the page says that it runs on node2", [&] { return runs_at(2); });
}

}  // namespace
}  // namespace hb::lab
