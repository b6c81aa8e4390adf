// Two hundred groups whose scripts take their time all move, and no node is taken for dead
// meanwhile. `ha-lab bench` measures how long that takes, and whether a heartbeat is late.
#include <fmt/format.h>

#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr unsigned kGroups = 200;

constexpr const char* kSlow = R"sh(#!/bin/sh
case $2 in
    start)  sleep 0.2; : > /run/slow.$1; echo it runs ;;
    stop)   sleep 0.2; rm -f /run/slow.$1 ;;
    status) [ -e /run/slow.$1 ] && echo running || echo stopped ;;
esac
)sh";

class ManyScripts : public ClusterTest {
  protected:
    void run_many() {
        ClusterConfig config;
        for (unsigned i = 0; i < kGroups; i++)
            config.groups.push_back({.preferred = 1, .resources = fmt::format("slow::{}", i)});
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/slow", kSlow);
        start_cluster();
        wait_all(1);
        begin();
    }
    // First by what the scripts say: to ask the suite over and over would be a load of its own.
    void wait_all(unsigned owner, std::size_t mark = 0) {
        cluster().wait(
            "all scripts have started",
            [&] {
                return lab().log().count(fmt::format("node{}", owner), ": it runs", mark) >=
                       kGroups;
            },
            60s);
        const std::string name = fmt::format("node{}", owner);
        cluster().wait("all groups run on " + name, [&] {
            const auto status = cluster().status(2);
            if (!status) return false;
            std::size_t running = 0;
            for (const auto& g : status->at("groups"))
                running += g.at("state") == "running" && g.at("owner") == name ? 1U : 0U;
            return running == kGroups + 1;
        });
    }
};

TEST_F(ManyScripts, all_move_and_no_node_is_taken_for_dead) {
    run_many();
    hactl(1, {"standby", "--no-wait"});
    wait_all(2, log_);
    EXPECT_EQ(lab().log().count("node", "is dead"), 0U);
}

}  // namespace
}  // namespace hb::lab
