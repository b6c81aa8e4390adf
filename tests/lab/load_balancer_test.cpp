// The pair behind a load balancer, from the files in docs/guide/load-balancers.md. The lab's third
// host is no member of the cluster: it runs HAProxy.
#include <fmt/format.h>

#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"
#include "tests/lab/recipe.hpp"

namespace hb::lab {
namespace {

constexpr unsigned kBalancer = 3;
constexpr const char* kBalancerConfig = "/etc/haproxy/haproxy.cfg";

// A file of the recipe, with the lab's network in place of the page's. The lab has no systemd, so
// the service's init script stands for its unit.
std::string file_beginning(const std::string& first) {
    constexpr std::string_view kNetwork = "10.0.0.";
    std::string text;
    for (std::string line : recipe("A pair behind a load balancer", first, "load-balancers.md")) {
        if (const std::size_t at = line.find(kNetwork); at != std::string::npos)
            line.replace(at, kNetwork.size(), "10.77.0.");
        text += line.substr(0, line.find(".service")) + "\n";
    }
    return text;
}

class LoadBalancer : public ClusterTest {
  protected:
    void SetUp() override {
        ClusterConfig config;
        config.nodes = kBalancer;
        config.groups.clear();
        config.ha_cf_text = file_beginning("node node1");
        config.haresources_text = file_beginning("node1 web");
        prepare_cluster(config);
        for (const unsigned n : {1U, 2U}) {
            node(n).write_file("/var/www/html/index.html", node(n).name());
            hactl(n, {"check"});
            cluster().start(n);
        }
        cluster().wait_settled();
        // There is no address whose arrival would show that the nodes can take a reload.
        for (const unsigned n : {1U, 2U})
            cluster().wait_log(n, "all daemons are ready");
        witness_ = std::make_unique<WitnessHost>(lab());
        witness_->serve(cluster());
        WitnessHost::wait_counts(cluster());
        node(kBalancer).write_file(kBalancerConfig, file_beginning("defaults"));
        node(kBalancer).spawn({"haproxy", "-db", "-f", kBalancerConfig}, "haproxy");
        wait_failover(2, 1);  // HAProxy begins with both servers up
        begin();
    }
    void TearDown() override {
        if (HasFailure() && witness_) std::printf("%s", witness_->log().c_str());
        witness_.reset();
        ClusterTest::TearDown();
    }

    // Runs curl on the client's host and returns its output. A failed request does not throw.
    std::string curl(const std::string& words) {
        return lab()
            .client()
            .run({"sh", "-c", "curl --silent --noproxy '*' --max-time 10 " + words + " || true"})
            .out;
    }
    std::string page_of(unsigned n) { return curl(node(n).address(Cable::kService)); }
    std::string health_of(unsigned n) {
        return curl(
            fmt::format("--output /dev/null --write-out '%{{http_code}}' {}:9694/healthz/web",
                        node(n).address(Cable::kService)));
    }

    void expect_served_only_by(unsigned owner) {
        std::string page;
        EXPECT_TRUE(stays([&] {
            page = page_of(kBalancer);
            return page == node(owner).name();
        })) << "the client got: "
            << page;
        EXPECT_EQ(health_of(owner), "200");
    }
    void wait_failover(unsigned from, unsigned to) {
        says(kBalancer, fmt::format("Server web/node{} is DOWN", from));
        cluster().wait("the owner passes the check", [&] { return health_of(to) == "200"; });
        cluster().wait("the owner serves the client",
                       [&] { return page_of(kBalancer) == node(to).name(); });
    }
    void wait_standby(unsigned n) {
        cluster().wait("the standby fails the check and serves no page",
                       [&] { return health_of(n) == "503" && page_of(n).empty(); });
    }

  private:
    std::unique_ptr<WitnessHost> witness_;
};

TEST_F(LoadBalancer, follows_a_planned_move) {
    hactl(1, {"move", "web", "node2"});
    wait_failover(1, 2);
    wait_standby(1);
    expect_served_only_by(2);
}

TEST_F(LoadBalancer, follows_a_failover_after_a_power_failure) {
    node(1).power_off();
    says(2, "the witness voted for this node");
    wait_failover(1, 2);
    cluster().boot(1);
    cluster().wait_settled();
    wait_standby(1);
    expect_served_only_by(2);
}

TEST_F(LoadBalancer, stays_with_the_owner_when_the_nodes_lose_each_other) {
    lab().split({1}, {2});
    says(2, "the witness has not voted for the takeover");
    expect_served_only_by(1);
    wait_standby(2);
    unsaid({"Server web/node2 is UP"});
}

TEST_F(LoadBalancer, leaves_an_owner_that_is_cut_off_from_its_peer_and_the_witness) {
    node(1).network().ip(fmt::format("route add blackhole {}\n", WitnessHost::address()));
    lab().split({1}, {2});
    cluster().wait("node2 starts nginx", [&] { return page_of(2) == "node2"; });
    EXPECT_EQ(page_of(1), "");
    EXPECT_EQ(health_of(1), "503");
    wait_failover(1, 2);
    expect_served_only_by(2);
}

TEST_F(LoadBalancer, leaves_a_frozen_owner_and_does_not_return_when_it_wakes_up) {
    node(1).freeze();
    wait_failover(1, 2);
    node(1).thaw();
    expect_served_only_by(2);
    wait_standby(1);
    unsaid({"Server web/node1 is UP"});
}

}  // namespace
}  // namespace hb::lab
