// K4 to K6: in a planned move, open TCP connections finish on the old host.
#include <fmt/format.h>
#include <sys/socket.h>

#include <future>

#include "common/runtime/socket_address.hpp"
#include "tests/ha-lab/lab/naming_server.hpp"
#include "tests/ha-lab/lab/waiting_clients.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class Conversation {
  public:
    Conversation(const NetNamespace& from, const char* address) {
        const runtime::SocketAddress to =
            runtime::socket_address(IpAddress::parse(address).value(), kNamingPort, 0);
        socket_ = from.open_socket(to.any.sa_family, SOCK_STREAM, 0);
        const timeval generous{.tv_sec = 30, .tv_usec = 0};
        for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
            ::setsockopt(socket_.get(), SOL_SOCKET, option, &generous, sizeof generous);
        EXPECT_EQ(::connect(socket_.get(), &to.any, runtime::size_of(to)), 0) << address;
    }

    // Returns the number of the node that answers, 0 for a reset, and -1 for silence.
    [[nodiscard]] int partner(char question = '?') const {
        std::string answer(question == '*' ? 100000 : 1, '\0');
        if (::send(socket_.get(), &question, 1, MSG_NOSIGNAL) != 1) return 0;
        const ssize_t got = ::recv(socket_.get(), answer.data(), answer.size(), MSG_WAITALL);
        if (got == std::ssize(answer)) return answer.back() - '0';
        return got > 0 || (got < 0 && errno == EAGAIN) ? -1 : 0;
    }

  private:
    Fd socket_;
};

class Draining : public ClusterTest {
  protected:
    // A busy machine must not cost a view, which would end the drain.
    void run_pair(std::vector<std::string> lines = {"drain 5min"}) {
        ClusterConfig config{
            .deadtime = "3s", .initdead = "3s", .auto_failback = "off", .more = std::move(lines)};
        config.groups = {{.resources = "10.77.0.100/24/eth0 IPv6addr::fd77::100/64/eth0"}};
        run_cluster(config);
        for (const unsigned n : {1U, 2U})
            start_naming_server(node(n));
    }
    void open_conversations() {
        open_.clear();
        open_.emplace_back(lab().client(), kVip);
        open_.emplace_back(lab().client(), kVipV6);
        open_.emplace_back(lab().far(), kVip);
        for (const Conversation& one : open_)
            EXPECT_GT(one.partner(), 0);
    }
    void expect_partner(int n) {
        for (const Conversation& one : open_)
            EXPECT_EQ(one.partner(), n);
    }
    void expect_new_clients_at(unsigned n) {
        cluster().wait_owner(n);
        cluster().wait_owner(n, kVipV6);
        for (const char* address : {kVip, kVipV6})
            EXPECT_EQ(Conversation(lab().client(), address).partner(), static_cast<int>(n));
    }
    void move_to(unsigned n) { hactl(n, {"move", kVip, node(n).name()}); }
    bool has_traces(unsigned n) {
        return node(n).is_on() &&
               (node(n).network().run({"nft", "list", "tables"}).out.contains("ha_suite") ||
                node(n).network().run({"ip", "link"}).out.contains("ha-drain"));
    }
    void wait_until_nothing_is_left() {
        cluster().wait("no rule and no address of a drain is left",
                       [&] { return !has_traces(1) && !has_traces(2); });
    }
    void expect_a_move_without_drain(const std::string& cause) {
        open_conversations();
        move_to(2);
        expect_partner(0);
        expect_new_clients_at(2);
        EXPECT_THAT(hactl(2, {"status", "--details"}), HasSubstr(cause));
        wait_until_nothing_is_left();
    }

    std::vector<Conversation> open_;
};

TEST_F(Draining, keeps_both_families_through_firewalls_there_and_back) {
    run_pair();
    for (const unsigned to : {2U, 1U}) {
        for (const NetNamespace* host : {&lab().router(), &node(1).network(), &node(2).network()})
            drop_invalid_packets(*host);
        const int from = to == 2 ? 1 : 2;
        open_conversations();
        move_to(to);
        expect_partner(from);
        expect_new_clients_at(to);
        hactl(to, {"status", "--check"});

        for (const unsigned n : {1U, 2U}) {
            node(n).network().run({"nft", "flush", "ruleset"});
            node(n).network().ip("neigh flush dev eth0");
        }
        lab().router().ip(fmt::format("route replace {} dev eth1 mtu lock {}", Lab::kFarAddress,
                                      to == 2 ? 1400 : 1300));
        for (const Conversation& one : open_)
            EXPECT_EQ(one.partner('*'), from);
        expect_new_clients_at(to);
        open_.clear();
        wait_until_nothing_is_left();
    }
}

TEST_F(Draining, hands_on_the_new_clients_that_have_missed_the_move) {
    run_pair();
    open_conversations();
    // node2 must know the client already, because the answer to its question would go to node1.
    EXPECT_EQ(Conversation(lab().client(), node(2).address_v6(Cable::kService).c_str()).partner(),
              2);
    for (const char* address : {kVip, kVipV6})
        lab().client().ip(fmt::format("neigh replace {} lladdr {} dev eth0 nud permanent", address,
                                      node(1).mac(Cable::kService)));
    move_to(2);
    expect_new_clients_at(2);
    expect_partner(1);
}

TEST_F(Draining, holds_a_standby_and_a_shutdown) {
    run_pair();
    open_conversations();
    auto standby = std::async(std::launch::async, [&] { return hactl(1, {"standby"}); });
    cluster().wait_owner(2);
    EXPECT_EQ(standby.wait_for(kLongEnough), std::future_status::timeout);
    expect_partner(1);
    open_.clear();
    standby.get();
    wait_until_nothing_is_left();

    open_conversations();
    node(2).signal(cluster().master(2), SIGTERM);
    expect_new_clients_at(1);
    EXPECT_TRUE(stays([&] { return cluster().is_running(2); }));
    expect_partner(2);
    open_.clear();
    cluster().wait("the suite has stopped", [&] { return !cluster().is_running(2); });
    EXPECT_EQ(cluster().master(2).exit_code(), 0);
    wait_until_nothing_is_left();
}

TEST_F(Draining, follows_a_container_and_resets_its_clients_at_the_deadline) {
    run_pair({"drain 8s"});
    for (const unsigned n : {1U, 2U})
        start_silent_server(node(n), /*in_container=*/true);
    const WaitingClients waiting(lab().client(), kVip, 5);
    const LabTime since = LabClock::now();
    EXPECT_TRUE(stays([&] { return waiting.greeted_since(since).empty(); }, 1s));
    move_to(2);
    EXPECT_TRUE(stays([&] { return waiting.greeted_since(since).empty(); }, 1s));
    cluster().wait("all clients have connected again",
                   [&] { return waiting.greeted_since(since).size() == 5; });
    wait_until_nothing_is_left();
}

TEST_F(Draining, is_left_out_behind_a_switch_that_filters_addresses) {
    run_pair();
    lab().switch_network().run(
        {"nft", "-f", "-"},
        fmt::format(R"(table bridge guard {{
        chain in {{ type filter hook prerouting priority 0;
            iifname "{}" ip saddr != {{ {}, {} }} drop; }}
    }})",
                    node(2).port(Cable::kService), node(2).address(Cable::kService), kVip));
    expect_a_move_without_drain("eth0");
}

TEST_F(Draining, is_left_out_if_the_route_to_a_client_would_leave) {
    run_pair();
    node(1).network().ip(
        fmt::format("address del {}/64 dev eth0", node(1).address_v6(Cable::kService)));
    expect_a_move_without_drain("route");
}

// node1 drops the probe but no real connection. node2 takes no packet for a kept address.
TEST_F(Draining, is_cut_short_only_by_a_firewall_that_stops_real_connections) {
    run_pair();
    const auto firewall = [&](unsigned n, const char* rule) {
        node(n).network().run({"nft", "-f", "-"}, fmt::format(R"(table inet host {{
            chain in {{ type filter hook input priority 0; meta l4proto != tcp accept; {};
                ct state established accept; tcp dport {} accept; drop; }}
        }})",
                                                              rule, kNamingPort));
    };
    firewall(1, "ct state new tcp flags != syn drop");
    firewall(2, "iif eth0 fib daddr . iif type != local drop");
    open_conversations();
    move_to(2);
    EXPECT_TRUE(stays([&] { return has_traces(1); }, 2s));
    expect_partner(1);
    open_.clear();
    wait_until_nothing_is_left();

    open_conversations();
    move_to(1);
    wait_until_nothing_is_left();
    expect_partner(0);
}

TEST_F(Draining, ends_the_connections_of_the_new_owner_on_both_hosts) {
    run_pair();
    for (const char* address : {kVip, kVipV6})
        open_.emplace_back(node(2).network(), address);
    expect_partner(1);
    move_to(2);
    wait_until_nothing_is_left();
    expect_partner(0);
}

TEST_F(Draining, is_left_out_without_nftables) {
    run_pair();
    const CommandResult hidden = node(2).run(
        {"sh", "-ec", "for f in /usr/lib/*/libnftables.so.1; do mount --bind /dev/null $f; done"});
    ASSERT_EQ(hidden.exit_code, 0) << hidden.err;
    expect_a_move_without_drain("libnftables");
}

TEST_F(Draining, is_left_out_beside_a_node_without_the_line) {
    run_pair();
    std::string ha_cf = node(2).read_file("/etc/ha.d/ha.cf");
    node(2).write_file("/etc/ha.d/ha.cf", ha_cf.insert(ha_cf.find("drain"), "#"));
    hactl(2, {"reload"});
    expect_a_move_without_drain("'drain'");
}

TEST_F(Draining, is_cut_short_when_the_old_service_fails) {
    run_pair({"drain 5min", "health all interval=1s script /usr/bin/test ! -e /run/ill"});
    open_conversations();
    move_to(2);
    expect_partner(1);
    node(1).write_file("/run/ill", "");
    wait_until_nothing_is_left();
    expect_partner(0);
    expect_new_clients_at(2);
}

TEST_F(Draining, ends_when_the_new_host_can_record_no_more_connections) {
    run_pair();
    open_conversations();
    move_to(2);
    const Conversation early(lab().client(), kVip);
    lab().client().run({"python3", "-", kVip}, R"(
import socket, struct, sys
raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
for n in range(520000):
    raw.sendto(struct.pack('!HHIIBBHHH', 1024 + n % 60000, 1 + n // 60000, 0, 0, 80, 2, 0, 0, 0),
               (sys.argv[1], 0))
)");
    expect_new_clients_at(2);
    wait_until_nothing_is_left();
    expect_partner(0);
    EXPECT_EQ(early.partner(), 2);
}

struct Ending {
    const char* name;
    unsigned node;
    const char* victim;  // a process; null: the host loses its power
    unsigned owner;      // afterwards
};

class EndOfDrain : public Draining, public ::testing::WithParamInterface<Ending> {};

TEST_P(EndOfDrain, leaves_nothing_behind_and_no_client_waiting) {
    const Ending& ending = GetParam();
    run_pair();
    for (const unsigned n : {1U, 2U})
        start_silent_server(node(n));
    auto waiting = std::make_unique<WaitingClients>(lab().client(), kVip, 5);
    const LabTime since = LabClock::now();
    EXPECT_TRUE(stays([&] { return waiting->greeted_since(since).empty(); }, 2s));
    open_conversations();
    move_to(2);
    expect_partner(1);

    if (ending.victim == nullptr)
        node(ending.node).power_off();
    else if (std::string_view(ending.victim) == "move")
        move_to(1);
    else
        EXPECT_EQ(node(ending.node).kill(ending.victim), 1U);
    cluster().wait("all clients have connected again",
                   [&] { return waiting->greeted_since(since).size() == 5; });
    waiting.reset();  // the second move drains them again
    wait_until_nothing_is_left();
    expect_new_clients_at(ending.owner);
}

INSTANTIATE_TEST_SUITE_P(By, EndOfDrain,
                         ::testing::Values(Ending{"a_second_move", 1, "move", 1},
                                           Ending{"the_old_host", 1, nullptr, 2},
                                           Ending{"the_new_host", 2, nullptr, 1},
                                           Ending{"the_old_drain", 1, "hb-drain", 2},
                                           Ending{"the_new_drain", 2, "hb-drain", 2},
                                           Ending{"the_old_resource", 1, "hb-resource", 2},
                                           Ending{"the_new_resource", 2, "hb-resource", 2},
                                           Ending{"the_old_master", 1, "hb-master", 2},
                                           Ending{"the_old_comm", 1, "hb-comm", 2},
                                           Ending{"the_new_membership", 2, "hb-membership", 2}),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace hb::lab
