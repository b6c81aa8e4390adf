// An administrator moves the address by command.
#include <arpa/inet.h>
#include <sys/socket.h>

#include <cerrno>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Standby : public ClusterTest {};

// Somebody connected to the service asks, and waits for the answer.
TEST_F(Standby, tells_clients_that_wait_for_an_answer) {
    run_cluster();
    const Fd service = node(1).network().open_socket(AF_INET, SOCK_STREAM, 0);
    ASSERT_EQ(::listen(service.get(), 1), 0);
    sockaddr_in where{};
    socklen_t size = sizeof where;
    void* const place = &where;
    ASSERT_EQ(::getsockname(service.get(), static_cast<sockaddr*>(place), &size), 0);
    ASSERT_EQ(::inet_pton(AF_INET, kVip, &where.sin_addr), 1);
    const Fd client = lab().client().open_socket(AF_INET, SOCK_STREAM, 0);
    ASSERT_EQ(::connect(client.get(), static_cast<sockaddr*>(place), size), 0);
    const Fd answering(::accept4(service.get(), nullptr, nullptr, SOCK_CLOEXEC));

    hactl(1, {"standby"});
    cluster().wait_owner(2);
    char answer = 0;
    EXPECT_LT(::recv(client.get(), &answer, 1, MSG_DONTWAIT), 0);
    EXPECT_EQ(errno, ECONNRESET);
    // A move that somebody asked for is not undone by auto_failback.
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
}

TEST_F(Standby, that_stays_ends_with_active) {
    run_cluster();
    hactl(1, {"standby", "--stay"});
    cluster().wait_owner(2);
    EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }));
    hactl(1, {"active"});
    cluster().wait_owner(1);  // auto_failback
}

TEST_F(Standby, is_refused_when_nobody_else_could_have_it) {
    run_cluster();
    cluster().stop(2);
    hactl(1, {"standby"}, 3);
    EXPECT_TRUE(node(1).holds(kVip));
}

// A service whose stop lasts while /run/hold is there, and fails while /run/fail is.
constexpr const char* kHeldService = R"(#!/bin/sh
case $1 in
start) touch /run/held ;;
stop) while [ -e /run/hold ]; do sleep 0.05; done; [ ! -e /run/fail ] && rm -f /run/held ;;
status) [ -e /run/held ] && echo running || { echo stopped; exit 3; } ;;
esac
)";

class StandbyOfAService : public ClusterTest {
  protected:
    void SetUp() override {
        ClusterConfig config;
        config.groups.push_back({.preferred = 1, .resources = "held"});
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/held", kHeldService);
        start_cluster();
        wait_until_it_is("running");
    }
    void wait_until_it_is(const std::string& state) {
        cluster().wait("held is " + state,
                       [&] { return cluster().group(1, "held").value("state", "") == state; });
    }
    void remove_it() {
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/etc/ha.d/haresources", ClusterConfig().haresources());
            hactl(n, {"reload"});
        }
    }
};

TEST_F(StandbyOfAService, is_not_done_while_it_stops) {
    node(1).write_file("/run/hold", "");
    hactl(1, {"standby", "--stay", "--no-wait"});
    wait_until_it_is("stopping");
    EXPECT_THAT(hactl(1, {"standby", "--stay", "--timeout", "1"}, 4),
                HasSubstr("the group held is stopping on node1"));
    node(1).remove_file("/run/hold");
    hactl(1, {"standby", "--stay"});
    EXPECT_FALSE(node(1).has_file("/run/held"));
}

TEST_F(StandbyOfAService, turns_back_a_group_that_is_on_its_way) {
    node(1).write_file("/run/hold", "");
    hactl(2, {"takeover", "held", "--no-wait"});
    wait_until_it_is("stopping");
    hactl(2, {"standby", "held"});
    node(1).remove_file("/run/hold");
    wait_until_it_is("running");
    EXPECT_TRUE(stays([&] { return node(1).has_file("/run/held"); }));
    EXPECT_FALSE(node(2).has_file("/run/held"));
    // No wish is left that would refuse the next move.
    hactl(1, {"standby", "held"});
    EXPECT_TRUE(node(2).has_file("/run/held"));
}

TEST_F(StandbyOfAService, is_refused_if_the_other_node_is_giving_the_group_away) {
    node(1).write_file("/run/hold", "");
    hactl(1, {"standby", "held", "--no-wait"});
    cluster().wait("node2 knows of the stop",
                   [&] { return cluster().group(2, "held").value("state", "") == "stopping"; });
    hactl(2, {"standby", "held"}, 3);
    node(1).remove_file("/run/hold");
    cluster().wait("node2 runs it", [&] { return node(2).has_file("/run/held"); });
}

TEST_F(StandbyOfAService, is_not_done_after_its_stop_has_failed) {
    node(1).write_file("/run/fail", "");
    hactl(1, {"standby", "held", "--no-wait"});
    wait_until_it_is("failed");
    EXPECT_THAT(hactl(1, {"standby", "held", "--timeout", "1"}, 4),
                HasSubstr("still stopping 1 group"));
    node(1).remove_file("/run/fail");
}

TEST_F(StandbyOfAService, is_not_done_while_it_stops_after_its_removal) {
    node(1).write_file("/run/hold", "");
    remove_it();
    EXPECT_THAT(
        hactl(1, {"standby", "--stay", "--timeout", "1"}, 4),
        HasSubstr("node1 has not yet stopped the resources that were removed from haresources"));
    node(1).remove_file("/run/hold");
    hactl(1, {"standby", "--stay"});
    EXPECT_FALSE(node(1).has_file("/run/held"));
}

TEST_F(Standby, that_is_cancelled_says_so_without_waiting_for_its_time_out) {
    run_cluster();
    hactl(2, {"standby", "--stay"});
    const auto waiting =
        node(1).spawn({"/media/bin/hactl", "standby", "--stay", "--timeout", "3600"}, "hactl");
    says(1, "wants to go standby");
    hactl(1, {"active"});
    ASSERT_TRUE(node(1).wait_exit(*waiting, Cluster::kGenerous));
    EXPECT_EQ(waiting->exit_code(), 4);
}

}  // namespace
}  // namespace hb::lab
