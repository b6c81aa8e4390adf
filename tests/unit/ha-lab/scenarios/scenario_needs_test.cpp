// What `ha-lab scenario --config-dir` says of files in which a story cannot happen.
#include "tests/ha-lab/scenarios/scenario_needs.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "tests/ha-lab/lab/paths.hpp"
#include "tests/test_directory.hpp"

namespace hb::lab {
namespace {

namespace fs = std::filesystem;

constexpr const char* kHaCf =
    "node node1 node2\n"
    "keepalive 200ms\n"
    "deadtime 1s\n"
    "bcast eth1\n"
    "auto_failback on\n";
constexpr const char* kHaresources = "node1 10.77.0.100/24/eth0\n";

class ScenarioNeeds : public ::testing::Test {
  protected:
    // All faults, a line each, without the directory.
    std::string faults(const std::string& ha_cf, const std::string& haresources,
                       const Needs& needs) {
        files_.write("ha.cf", ha_cf);
        files_.write("haresources", haresources);
        return faults(needs);
    }
    std::string faults(const Needs& needs) {
        std::string all;
        for (const config::Diagnostic& each : find_faults(directory_, needs).sorted()) {
            const std::string line = config::to_string(each);
            EXPECT_TRUE(line.starts_with(directory_ + "/")) << line;
            all += line.substr(directory_.size() + 1) + "\n";
        }
        return all;
    }
    void expect(const std::string& ha_cf, const std::string& haresources, const Needs& needs,
                const std::string& begin, const std::string& right) {
        const std::string said = faults(ha_cf, haresources, needs);
        EXPECT_TRUE(said.starts_with(begin)) << begin << "\n" << said;
        EXPECT_NE(said.find(right), std::string::npos) << right << "\n" << said;
        EXPECT_EQ(std::ranges::count(said, '\n'), 1) << said;
    }

    const TestDirectory files_;
    const std::string directory_ = files_.string();
};

TEST_F(ScenarioNeeds, are_met_by_the_sample) {
    const std::string sample = source_path("config");
    const Needs all = {Need::kFailback, Need::kShortDeadtime, Need::kTakeover,
                       Need::kHeartbeatLink};
    EXPECT_TRUE(find_faults(sample, all).sorted().empty());
}

TEST_F(ScenarioNeeds, name_the_line_that_is_in_the_way) {
    using enum Need;
    const std::string cf = kHaCf, res = kHaresources;
    expect("node node1\nbcast eth1\n", res, {}, "ha.cf:1:6: error: the nodes are [node1]",
           "'node node1 node2'");
    expect("node alpha beta\nbcast eth1\n", "alpha 10.77.0.100\n", {},
           "ha.cf:1:6: error: the nodes are [alpha beta]", "'node node1 node2'");
    expect(cf, "node1 apache\n", {}, "haresources: error: no group of node1 has an address",
           "'node1 10.77.0.100/24/eth0'");
    expect(cf, "node2 10.77.0.100\n", {}, "haresources: error: no group of node1", "'node1 10.77");
    expect(cf, "node1 10.77.0.100\nnode2 192.168.1.5\n", {},
           "haresources:2:7: error: 192.168.1.5:", "10.77.0.0/24 on eth0");
    expect(cf, "node1 192.168.1.5/24/eth0\n", {},
           "haresources:1:7: error: 192.168.1.5/24/eth0:", "'node1 10.77.0.100/24/eth0'");
    expect(cf + "respawn hacluster /usr/lib/heartbeat/ipfail\n", res, {kIpfail},
           "ha.cf: error: there is no ping node", "'ping 10.77.0.254'");
    expect(cf + "ping 10.77.0.254\n", res, {kIpfail}, "ha.cf: error: ipfail", "'respawn ");
    expect(cf + "watchdog /dev/watchdog\n", res, {kWatchdog}, "ha.cf:6:10: error: the watchdog is",
           "'watchdog /run/watchdog'");
    expect(cf + "watchdog /dev/watchdog\n", res, {}, "ha.cf:6:10: error:", "leave the line out");
    expect("node node1 node2\nbcast eth1\nauto_failback off\n", res, {kFailback},
           "ha.cf:3:15: error: auto_failback is off", "'auto_failback on'");
    expect("node node1 node2\nbcast eth1\n", res, {kShortDeadtime}, "ha.cf: error: deadtime is 30s",
           "'deadtime 1s'");
    expect(cf + "stonith_host * meatware node1 node2\n", res, {kTakeover},
           "ha.cf:6:", "no fencing");
    expect(cf + "node2 10.77.0.101\n", res, {}, "ha.cf:6:1: error:", "");
}

TEST_F(ScenarioNeeds, say_which_file_is_missing) {
    files_.write("ha.cf", kHaCf);
    EXPECT_TRUE(faults({}).starts_with("haresources: error: cannot be read"));
    fs::create_directory(directory_ + "/haresources");
    EXPECT_TRUE(faults({}).starts_with("haresources: error: cannot be read"));
}

TEST_F(ScenarioNeeds, name_programs_that_are_not_built) {
    files_.write("there", "");
    const std::string there = directory_ + "/there", missing = directory_ + "/missing";
    EXPECT_EQ(find_missing(there + ":" + missing), std::vector<std::string>{missing});
    EXPECT_TRUE(find_missing(there).empty());
}

}  // namespace
}  // namespace hb::lab
