// P1 to P5: an address that a provider's API moves. The provider is a directory that all nodes
// share.
#include <filesystem>
#include <fstream>

#include "tests/ha-lab/lab/witness_host.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

constexpr const char* kRouteProgram = R"(#!/bin/sh
echo $1 >>/media/calls
while [ -e /media/hangs-for-$1 ]; do sleep 0.1; done
[ ! -e /media/down ] || { echo "503 Service Unavailable" >&2; exit 1; }
echo $1 >/media/routed.$1; mv /media/routed.$1 /media/routed
)";
constexpr const char* kWhereProgram = R"(#!/bin/sh
[ ! -e /media/down ] || { echo "503 Service Unavailable" >&2; exit 1; }
cat /media/routed
)";
// As the stock agent awseip does, it takes a failure of the API for "not running".
constexpr const char* kCloudScript = R"(#!/bin/sh
case $1 in
start) /etc/ha.d/route "$HA_CURHOST";;
stop) [ ! -e /media/down ] && echo nobody >/media/routed;;
status) /etc/ha.d/where | grep -qx "$HA_CURHOST" && echo running || { echo stopped; exit 3; };;
esac
)";
constexpr const char* kTwoPrograms = "ProviderAddress::/etc/ha.d/route::/etc/ha.d/where";

class ProviderTest : public ClusterTest {
  protected:
    void run_with(const std::string& resource, std::vector<std::string> more = {}) {
        ClusterConfig config{.keepalive = "200ms", .more = std::move(more)};
        config.more.emplace_back("monitor 1s");
        config.more.push_back("monitor 1s " + resource);
        if (resource == "cloudip") config.more.emplace_back("provider_address cloudip");
        config.groups = {{.resources = "web = clocked " + resource}};
        prepare_cluster(config);
        cluster().write_script("/etc/ha.d/resource.d/clocked", kClockedScript);
        cluster().write_script("/etc/ha.d/resource.d/cloudip", kCloudScript);
        cluster().write_script("/etc/ha.d/route", kRouteProgram);
        cluster().write_script("/etc/ha.d/where", kWhereProgram);
        cluster().write_script("/etc/ha.d/told", "#!/bin/sh\necho >>/run/told\n");
        start_cluster();
        wait_routed_to(1);
    }

    void put(const std::string& name, const std::string& text = "") {
        std::ofstream(lab().vault().path(name)) << text;
    }
    void remove(const std::string& name) { std::filesystem::remove(lab().vault().path(name)); }
    std::string text_of(const std::string& name) {
        std::string text;
        std::getline(std::ifstream(lab().vault().path(name)), text, '\0');
        return text;
    }
    bool is_routed_to(unsigned n) { return text_of("routed") == node(n).name() + "\n"; }
    bool serves(unsigned n) { return node(n).has_file("/run/clocked"); }
    void wait_routed_to(unsigned n) {
        cluster().wait(fmt::format("node{} serves, and has the address", n),
                       [&] { return serves(n) && is_routed_to(n); });
    }
    void wait_all_well() {
        cluster().wait("the status has nothing against the provider", [&] {
            return lacks_problem(1, "not-routed") && lacks_problem(1, "provider-fails");
        });
    }
};

class Providers : public ProviderTest, public ::testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(By, Providers, ::testing::Values(kTwoPrograms, "cloudip"),
                         [](const auto& given) {
                             return given.index == 0 ? "programs" : "script";
                         });

TEST_P(Providers, whose_api_fails_stop_no_service_and_block_no_failover) {
    run_with(GetParam());
    const std::string started = node(1).read_file("/run/clocked.started");
    put("down");
    wait_problem(2, "provider-fails");
    cluster().respawn(1, "hb-resource");
    EXPECT_TRUE(stays([&] { return serves(1) && !serves(2); }));
    EXPECT_EQ(node(1).read_file("/run/clocked.started"), started);

    node(1).remove_file("/run/clocked");  // the service dies, and is restarted in place
    wait_routed_to(1);
    EXPECT_EQ(cluster().stop(1), 0);
    wait_problem(2, "not-routed");
    cluster().start(1);
    cluster().wait_all_active();
    EXPECT_TRUE(stays([&] { return serves(2); })) << "the group has failed back without its API";
    remove("down");
    wait_routed_to(1);
    wait_all_well();
}

TEST_P(Providers, get_the_address_back_from_a_stranger_but_not_in_maintenance) {
    run_with(GetParam());
    put("routed", "stranger\n");
    wait_routed_to(1);
    hactl(1, {"maintenance", "on"});
    put("routed", "stranger\n");
    wait_problem(1, "not-routed");
    EXPECT_TRUE(stays([&] { return !is_routed_to(1); }));
    hactl(1, {"maintenance", "off"});
    wait_routed_to(1);
    wait_all_well();
}

TEST_P(Providers, end_a_pending_call_before_the_group_moves) {
    run_with(GetParam());
    put("hangs-for-node1");
    remove("calls");
    put("routed", "stranger\n");
    cluster().wait("node1 calls the provider", [&] { return !text_of("calls").empty(); });
    hactl(1, {"move", "web", "node2"});
    wait_routed_to(2);
    remove("hangs-for-node1");
    EXPECT_TRUE(stays([&] { return is_routed_to(2); }));
}

TEST_F(ProviderTest, that_refuses_the_standby_is_a_problem_but_blocks_no_move) {
    run_with(kTwoPrograms);
    const auto set_where = [&](const char* text) {
        node(2).run({"sh", "-c", "printf %s \"$0\" >/etc/ha.d/where", text});
    };
    set_where("#!/bin/sh\nexit 1\n");
    wait_problem(1, "no-provider");
    set_where(kWhereProgram);
    cluster().wait("the problem is gone", [&] { return lacks_problem(1, "no-provider"); });
    EXPECT_EQ(text_of("calls"), "node1\n");
    set_where("#!/bin/sh\nexit 1\n");
    wait_problem(1, "no-provider");
    EXPECT_EQ(cluster().stop(1), 0);
    wait_routed_to(2);
}

TEST_F(ProviderTest, in_a_split_brain_leaves_the_address_alone_and_tells_all_again_afterwards) {
    run_with(kTwoPrograms, {"notify root /media/libexec/hb-role @web:MASTER /etc/ha.d/told"});
    const auto times_told = [&] { return node(1).run({"grep", "-c", "", "/run/told"}).out; };
    cluster().wait("the script is told", [&] { return times_told() == "1\n"; });
    lab().split({1}, {2});
    wait_routed_to(2);
    wait_problem(1, "not-routed");
    EXPECT_TRUE(stays([&] { return serves(1) && is_routed_to(2); }));
    lab().heal();
    cluster().wait("node2 has stopped", [&] { return !serves(2); });
    wait_routed_to(1);
    cluster().wait("the script is told again", [&] { return times_told() == "2\n"; });

    lab().split({1}, {2});
    wait_routed_to(2);
    node(2).power_off();
    hactl(1, {"fence", "confirm", "node2"});
    wait_routed_to(1);
}

TEST_F(ProviderTest, with_a_witness_takes_the_address_back_from_a_dead_peer) {
    run_with(kTwoPrograms);
    WitnessHost witness(lab());
    witness.serve(cluster());
    WitnessHost::wait_counts(cluster());
    node(2).power_off();
    cluster().wait("node2 is dead", [&] { return cluster().node_status(1, 2) == "dead"; });
    put("routed", "node2\n");
    wait_routed_to(1);
}

}  // namespace
}  // namespace hb::lab
