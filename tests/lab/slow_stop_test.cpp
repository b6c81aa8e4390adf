// A pair with a witness, and a service that takes longer to stop than the peer waits (L11, L12).
#include <algorithm>

#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

// Like a web server, it stops only when the download has ended.
constexpr const char* kDownloadScript = R"(#!/bin/sh
case $2 in
  start) touch /run/serves.$1 ;;
  stop) [ -e /run/serves.$1 ] || exit 0
        while [ -e /run/download ]; do sleep 0.1; done
        sleep 0.6; rm /run/serves.$1 ;;
  status) [ -e /run/serves.$1 ] && echo running || echo stopped ;;
esac
)";

class SlowService : public ClusterTest {
  protected:
    void run_with(std::vector<ClusterConfig::Group> groups) {
        prepare_cluster({.deadtime = "2s", .initdead = "4s", .groups = std::move(groups)});
        cluster().write_script("/etc/ha.d/resource.d/server", kDownloadScript);
        start_cluster();
        witness_ = std::make_unique<WitnessHost>(lab());
        witness_->serve(cluster());
        WitnessHost::wait_counts(cluster());
        cluster().wait("node1 serves", [&] { return serves(1); });
    }
    void begin_a_download() {
        run_with({{1, "10.77.0.100/24/eth0 IPv6addr::fd77::100/64/eth0 server::web"}});
        node(1).write_file("/run/download", "");
    }
    bool serves(unsigned n) { return node(n).has_file("/run/serves.web"); }
    bool has_an_address(unsigned n) { return node(n).holds(kVip) || node(n).holds(kVipV6); }
    nlohmann::json listed(unsigned n, const char* what) {
        cluster().wait_answer(n);
        return cluster().status(n).value().at(what);
    }
    std::ptrdiff_t slow_groups(unsigned n) {
        const nlohmann::json groups = listed(n, "groups");
        return std::count_if(groups.begin(), groups.end(),
                             [](const auto& group) { return !group.at("slow_stop").is_null(); });
    }
    void TearDown() override {
        witness_.reset();
        ClusterTest::TearDown();
    }

  private:
    std::unique_ptr<WitnessHost> witness_;
};

TEST_F(SlowService, does_not_keep_the_addresses_of_a_node_that_is_cut_off) {
    begin_a_download();
    node(1).pull(Cable::kHeartbeat, Carrier::kKept);
    node(1).pull(Cable::kService, Carrier::kKept);
    cluster().wait("node2 serves", [&] { return serves(2); });
    EXPECT_FALSE(has_an_address(1));
    EXPECT_TRUE(serves(1));
    EXPECT_EQ(listed(1, "groups").at(0).at("state"), "stopping");
}

TEST_F(SlowService, is_waited_for_by_a_peer_that_can_ask_for_the_address) {
    begin_a_download();
    node(1).block_heartbeats(Direction::kBoth);
    node(1).run({"ip", "route", "add", "blackhole", WitnessHost::address()});
    cluster().wait("node1 has no address", [&] { return !has_an_address(1); });
    cluster().wait("only the answers hold node2 back",
                   [&] { return listed(2, "groups").at(0).at("blocked_by") == "G8"; });
    EXPECT_TRUE(stays([&] { return !has_an_address(1) && !has_an_address(2); }));
    node(1).remove_file("/run/download");
    cluster().wait("node2 serves", [&] { return serves(2); });
    EXPECT_FALSE(serves(1));
}

TEST_F(SlowService, is_remembered_until_a_cleanup) {
    run_with({{1, "10.77.0.100/24/eth0 server::web"}, {1, "server::batch"}});
    cluster().wait("the batch runs", [&] { return node(1).has_file("/run/serves.batch"); });
    EXPECT_EQ(slow_groups(1), 0);
    // No node stays up that could remind node1.
    cluster().stop(2);
    cluster().stop(1);
    node(1).power_off();
    cluster().boot(1);
    cluster().start(2);
    cluster().wait("node2 shows both slow stops", [&] { return slow_groups(2) == 2; });
    const nlohmann::json stop = listed(2, "groups").at(0).at("slow_stop");
    EXPECT_EQ(stop.at("node"), "node1");
    EXPECT_GE(stop.at("allowed_ms").get<int>() + stop.at("handover_ms").get<int>(),
              stop.at("took_ms").get<int>());
    std::vector<std::string> unsafe;
    for (const auto& problem : listed(2, "problems"))
        if (problem.at("id") == "stop-too-slow") unsafe.push_back(problem.at("about"));
    EXPECT_THAT(unsafe, ::testing::ElementsAre("server::batch"));

    cluster().wait_settled();
    hactl(1, {"cleanup", "server::batch"});
    cluster().wait("one slow stop is left", [&] { return slow_groups(2) == 1; });
    cluster().wait("the disk has forgotten it too", [&] {
        return !node(1).read_file("/var/lib/ha-suite/stop-times").contains("batch");
    });
}

}  // namespace
}  // namespace hb::lab
