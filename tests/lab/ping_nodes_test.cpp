// Ping nodes: who cannot reach them is the one that is cut off, and knows it before anybody takes
// over from it.
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class PingNodes : public ClusterTest {
  protected:
    static ClusterConfig config() {
        ClusterConfig config;
        config.keepalive = "200ms";
        config.more = {std::string("ping ") + kRouter, "ping_group others 10.77.0.222 10.77.0.200"};
        return config;
    }
    // "ping", "dead"; empty: it cannot be said.
    std::string ping_status(unsigned asked, const std::string& name) {
        const auto all = cluster().status(asked);
        if (!all) return {};
        for (const auto& entry : all->at("ping_nodes"))
            if (entry.at("name") == name) return entry.at("status");
        return {};
    }
    void wait_ping(unsigned asked, const std::string& name, const std::string& status) {
        cluster().wait(name + " is " + status, [&] { return ping_status(asked, name) == status; });
    }
};

TEST_F(PingNodes, are_shown_with_heartbeats_lines) {
    run_cluster(config());
    for (unsigned n = 1; n <= 2; ++n) {
        wait_ping(n, kRouter, "ping");
        wait_ping(n, "others", "ping");  // one of the two answers
        cluster().wait_log(n, "ping heartbeat started.");
        cluster().wait_log(n, std::string("Link ") + kRouter + ":" + kRouter + " up.");
        cluster().wait_log(n, std::string("Status update for node ") + kRouter + ": status ping");
    }
    // The cable of node1 towards them, its carrier kept: nobody but its pings notices.
    const std::size_t log = lab().log().mark();
    node(1).pull(Cable::kService, Carrier::kKept);
    wait_ping(1, kRouter, "dead");
    cluster().wait_log(1, std::string("node ") + kRouter + ": is dead", log);
    EXPECT_EQ(ping_status(2, kRouter), "ping");
    node(1).plug(Cable::kService);
    wait_ping(1, kRouter, "ping");
}

// An old router, or one that drops ICMP: the idle node dies and the healthy one goes on, the owner
// dies and the other takes over, as without ping nodes.
TEST_F(PingNodes, that_never_answered_anybody_change_nothing) {
    ClusterConfig mute = config();
    mute.more = {"ping 10.77.0.222"};  // nobody has it
    run_cluster(mute);
    for (const unsigned n : {1U, 2U})
        cluster().wait_log(n, "no ping node has ever answered this host");
    EXPECT_THAT(cluster().hactl(1, {"check"}).out, HasSubstr("10.77.0.222 does not answer pings"));
    node(2).power_off();
    cluster().wait_log(1, "node node2: is dead");
    EXPECT_TRUE(stays([&] { return node(1).holds(kVip); }, 2s));
    cluster().boot(2);
    cluster().wait_settled();
    node(1).power_off();
    cluster().wait_owner(2);
}

// Nobody reaches a ping node any more: whoever is silent may be healthy for all anybody knows.
TEST_F(PingNodes, nobody_takes_over_while_none_answers) {
    ClusterConfig blind = config();
    blind.more = {"ping 10.77.0.222"};
    const auto router = [&](const char* what) {
        lab().client().run({"ip", "address", what, "10.77.0.222/24", "dev", "eth0"});
    };
    prepare_cluster(blind);
    router("add");
    start_cluster();
    for (const unsigned n : {1U, 2U})
        wait_ping(n, "10.77.0.222", "ping");
    router("delete");
    wait_ping(2, "10.77.0.222", "dead");
    node(1).power_off();
    cluster().wait("node2 says that it is isolated", [&] {
        const auto all = cluster().status(2);
        return all && all->at("nodes").at(1).at("isolated") == true;
    });
    EXPECT_TRUE(stays([&] { return !node(2).holds(kVip); }));
}

}  // namespace
}  // namespace hb::lab
