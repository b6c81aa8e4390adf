// `hactl rehearse` passes on a sound pair, finds planted faults, and leaves the cluster as it was.
#include <fmt/format.h>

#include <random>

#include "tests/ha-lab/lab/bmc.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/service_forms.hpp"

namespace hb::lab {
namespace {

constexpr const char* kSiteScript = R"sh(#!/bin/sh
runs() { [ -s /run/site.pid ] && kill -0 "$(cat /run/site.pid)" 2>/dev/null; }
case $1 in
  start) runs || /usr/sbin/haproxy -D -f /etc/ha.d/site.cfg -p /run/site.pid ;;
  stop) ! runs || kill "$(cat /run/site.pid)"; rm -f /run/site.pid ;;
  status) runs && echo running || echo stopped ;;
esac
)sh";

class Rehearsal : public ClusterTest {
  protected:
    void run_pair(std::vector<std::string> more = {}) {
        prepare_cluster({.media = {"bcast eth0 eth1"},
                         .more = std::move(more),
                         .groups = {{1, "web = 10.77.0.100/24/eth0 site"}}});
        cluster().write_script("/etc/ha.d/resource.d/site", kSiteScript);
        for (const unsigned n : {1U, 2U})
            configure_site(n, 80, 200);
        start_cluster();
        wait_well();
    }
    // With `drain`, as `hactl init` writes it.
    void run_pair_with_site_on_both(unsigned status_on_node2) {
        prepare_cluster({.more = {kCheckOfWebUnit, "drain 5s", "sick_timeout 9s"},
                         .groups = {{1, "web = 10.77.0.100/24/eth0"}}});
        cluster().write_script("/etc/site", kSiteScript);
        for (const unsigned n : {1U, 2U}) {
            configure_site(n, 80, n == 2 ? status_on_node2 : 200);
            node(n).run({"sh", "-ec", std::string(kEnterWebUnit) + "/etc/site start"});
        }
        start_cluster();
        wait_well();
    }
    void wait_well() { hactl(1, {"status", "--check", "--wait", "--timeout", "25"}); }
    void configure_site(unsigned n, unsigned port, unsigned status) {
        node(n).write_file(
            "/etc/ha.d/site.cfg",
            fmt::format("global\n maxconn 50\nfrontend site\n mode http\n timeout client 5s\n"
                        " bind :{}\n http-request return status {}\n",
                        port, status));
    }
    static Argv command(const Argv& more = {}) {
        Argv words = {"/media/bin/hactl", "rehearse", "--yes", "--libexec-dir", "/media/libexec"};
        words.insert(words.end(), more.begin(), more.end());
        return words;
    }
    std::string rehearse(unsigned n, int exit_code, const Argv& more = {}) {
        const CommandResult result = node(n).run(command(more), 170s);
        EXPECT_EQ(result.exit_code, exit_code) << result.out << result.err;
        return result.out + result.err;
    }
    void expect_found(unsigned n, const std::string& text) { expect_report(n, HasSubstr(text)); }
    void expect_report(unsigned n, const testing::Matcher<const std::string&>& matcher) {
        EXPECT_THAT(rehearse(n, 7), matcher);
        cluster().wait_owner(1);
        EXPECT_THAT(hactl(1, {"status"}), Not(HasSubstr("last successful rehearsal")));
    }
};

TEST_F(Rehearsal, passes_on_a_sound_pair) {
    run_pair();
    EXPECT_THAT(rehearse(1, 0, {"--dry-run"}), HasSubstr("Expect 2 outages"));
    EXPECT_THAT(hactl(1, {"rehearse"}, 3), HasSubstr("--yes"));
    nothing_moved();
    const std::string said = rehearse(1, 0);
    for (const char* text : {"stop heartbeats on the link eth1", "kill hb-resource on node1",
                             "passed (tcp/80)", "has passed"})
        EXPECT_THAT(said, HasSubstr(text));
    cluster().wait("node2 knows",
                   [&] { return hactl(2, {"status"}).contains("last successful rehearsal"); });
    const nlohmann::json report = nlohmann::json::parse(rehearse(2, 0, {"--json"}));
    EXPECT_EQ(report.at("passed"), true);
    EXPECT_EQ(report.at("steps").back().at("asked"), "tcp/80");
    cluster().wait_owner(1);
    EXPECT_EQ(lab().addresses().events_of(kVip, addresses_).size(), 8U)
        << "four moves, and no more";
}

TEST_F(Rehearsal, passes_with_a_service_on_all_hosts) {
    run_pair_with_site_on_both(200);
    const nlohmann::json report = nlohmann::json::parse(rehearse(2, 0, {"--json"}));
    EXPECT_EQ(report.at("steps").back().at("asked"), "tcp/80");
}

TEST_F(Rehearsal, finds_a_service_on_all_hosts_whose_standby_lacks_the_site) {
    run_pair_with_site_on_both(404);
    for (const unsigned n : {1U, 2U})
        expect_report(n, testing::AllOf(HasSubstr(" 200 "), HasSubstr(" 404 ")));
}

TEST_F(Rehearsal, finds_a_closed_port_of_a_service_on_all_hosts_unless_clients_get_through) {
    run_pair_with_site_on_both(200);
    node(2).network().run({"nft", "-f", "-"},
                          "table inet cdn { chain in { type filter hook input priority 0; ip saddr "
                          "10.77.0.1 tcp dport 80 drop; }; }\n");
    expect_found(1, "port 80");
    wait_well();
    const auto process = node(1).spawn(command(), "hactl");
    cluster().wait(
        "the rehearsal ends",
        [&] {
            lab().far().run(
                {"bash", "-c",
                 fmt::format("timeout 1 bash -c 'exec 3<>/dev/tcp/{}/80; printf \"GET / "
                             "HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3' || true",
                             kVip)});
            return process->has_ended();
        },
        170s);
    says(1, "The rehearsal has passed");
}

TEST_F(Rehearsal, finds_a_service_that_does_not_start_on_the_standby) {
    run_pair();
    node(2).remove_file("/etc/ha.d/site.cfg");
    expect_found(1, "node2 could not start web");
}

TEST_F(Rehearsal, finds_a_service_on_another_port) {
    run_pair();
    configure_site(2, 81, 200);
    expect_found(2, "web answers on port 80 when it runs on node1, but not when it runs on node2");
}

TEST_F(Rehearsal, finds_a_service_that_answers_with_an_error) {
    run_pair();
    configure_site(2, 80, 503);
    expect_found(1, "HTTP status 200 when it runs on node1, but status 503 when it runs on node2");
}

TEST_F(Rehearsal, does_not_begin_with_a_dead_link) {
    run_pair();
    node(2).pull(Cable::kHeartbeat, Carrier::kKept);
    // Until the deadtime has passed, the status may report only that the link loses packets.
    cluster().wait("the link is dead",
                   [&] { return hactl(1, {"status", "--json"}).contains("\"link-dead\""); });
    expect_found(1, "link eth1 to node2 is dead");
    nothing_moved();
}

TEST_F(Rehearsal, finds_a_witness_that_cannot_be_reached) {
    run_pair();
    WitnessHost witness(lab());
    witness.serve(cluster());
    WitnessHost::wait_counts(cluster());
    wait_well();
    witness.connect(false);
    // The cluster may notice the loss before the rehearsal asks the witness.
    expect_report(1, testing::AnyOf(HasSubstr("Found: the witness"),
                                    HasSubstr("Found: either the witness does not answer node1")));
}

TEST_F(Rehearsal, finds_a_wrong_password_of_a_fence_device) {
    if (const std::string why = Bmc::cannot_run(); !why.empty()) GTEST_SKIP() << why;
    run_pair({"stonith_host * fence_ipmilan nodes=node2 " + Bmc::parameters_of(2, "wrong"),
              "fence_check off"});
    const Bmc bmc(lab(), 2);
    expect_found(1, "the fence device's address, user and password");
    EXPECT_FALSE(bmc.was_told_off());
}

TEST_F(Rehearsal, finds_a_dead_webhook) {
    run_pair();
    node(1).write_file("/etc/ha.d/ha.cf",
                       cluster().config().ha_cf() +
                           "notify /media/libexec/hb-message webhook http://127.0.0.1:8000/\n");
    hactl(1, {"apply"});
    expect_found(1, "hb-message webhook");
}

TEST_F(Rehearsal, measures_the_steps_by_hand_from_the_other_node) {
    run_pair();
    const auto process = node(1).spawn(command({"--hands"}), "hactl");
    const auto told = [&](const char* text) {
        cluster().wait(text, [&] { return lab().log().count("node1", text, log_) > 0; }, 120s);
    };
    told("Now pull the cable");
    node(2).pull(Cable::kService, Carrier::kLost);
    told("Plug the cable");
    node(2).plug(Cable::kService);
    told("Now cut the power");
    node(2).power_off();
    told("Switch node2 on");
    cluster().boot(2);
    told("The rehearsal has passed");
    cluster().wait_owner(1);
}

TEST_F(Rehearsal, is_refused_while_another_node_rehearses) {
    run_pair();
    const auto first = node(1).spawn(command(), "hactl");
    says(1, "Now: ");
    node(1).signal(*first, SIGSTOP);
    cluster().wait("node2 is refused", [&] {
        return node(2).run(command()).err.contains("another rehearsal is running on node1");
    });
}

TEST_F(Rehearsal, a_clean_up_that_fails_is_a_problem) {
    run_pair();
    node(1).run({"mkdir", "/run/ha-suite/rehearsal"});
    node(1).signal(cluster().master(1), SIGURG);
    cluster().wait("node2 names it",
                   [&] { return hactl(2, {"status", "--json"}).contains("finish-fails"); });
    node(1).remove_file("/run/ha-suite/rehearsal");
    wait_well();
}

// Half of the instants follow the beginning of a move, which is a small part of the whole time.
TEST_F(Rehearsal, leaves_the_cluster_as_it_was_when_it_is_killed) {
    run_pair();
    std::mt19937 random(std::random_device{}());
    for (unsigned round = 0; round < 4; ++round) {
        const unsigned n = 1 + round / 2 % 2;
        const std::size_t mark = lab().log().mark();
        const auto process = node(n).spawn(command(), "hactl");
        if (round % 2 == 0)
            cluster().wait(
                "a move begins", [&] { return lab().log().count("node", "Now: move", mark) > 0; },
                120s);
        node(n).wait_exit(*process,
                          std::chrono::milliseconds(random() % (round % 2 == 0 ? 900 : 6000)));
        if (!process->has_ended()) node(n).signal(*process, SIGKILL);
        cluster().wait("hb-finish has cleaned up", [&] {
            return process->has_ended() && !node(n).has_file("/run/ha-suite/rehearsal");
        });
        wait_well();
        cluster().wait_owner(1);
    }
}

}  // namespace
}  // namespace hb::lab
