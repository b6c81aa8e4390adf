// Groups of addresses and scripts, for real.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "daemons/hb-resource/host_agents.hpp"
#include "daemons/hb-resource/release_all.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/netns/groups_in_test.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::resource {
namespace {

using netns::must;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Answer = GroupAnswer;

// A service: keeps its state in a file, writes down how it was called, and does what the files
// fail-start, fail-stop, lie-stop, hang beside it say.
constexpr const char* kService = R"(#!/bin/sh
verb=$(eval echo \$$#)
echo "$0 $*" | sed "s,.*/,," >> $HA_DIR/calls
[ -e $HA_DIR/hang-$verb ] && { sleep 1000 & echo $! > $HA_DIR/sleeper; wait; }
case $verb in
start) echo starting $1; [ -e $HA_DIR/fail-start ] && exit 5; touch $HA_DIR/up;;
stop) [ -e $HA_DIR/fail-stop ] && exit 1
      rm -f $HA_DIR/up; [ -e $HA_DIR/lie-stop ] && exit 1;;
status) echo "is the server running?" >&2
        if [ -e $HA_DIR/up ]; then echo running; else echo stopped; fi;;
esac
exit 0
)";

class GroupAgentsTest : public testing::Test, protected netns::GroupsInTest {
  protected:
    GroupAgentsTest() {
        netns::new_network("ip addr add 10.0.0.1/16 brd + dev eth0");
        settings_.monitoring.interval = {};  // no calls but those that a test asks for
        dir_.write("resource.d/svc", kService, 0755);
        dir_.write("ha.cf", "node node1 node2\nbcast eth0\nauto_failback on\nlogfacility none\n");
        dir_.write("haresources", "node1 10.0.0.5/16/eth0 10.0.0.6/16/eth0 svc::a::b\n");
        dir_.write("authkeys", "auth 1\n1 crc\n", 0600);
    }
    [[nodiscard]] std::vector<std::string> calls() {
        std::ifstream in(dir_ / "calls");
        std::vector<std::string> all;
        for (std::string line; std::getline(in, line);)
            all.push_back(line);
        std::filesystem::remove(dir_ / "calls");
        return all;
    }
    [[nodiscard]] static bool has(const char* address) {
        return must("ip -4 addr show dev eth0").find(address) != std::string::npos;
    }

    void open(RunnerSettings limits = {}) {
        std::vector<config::Resource> resources;
        for (const char* word : {"10.0.0.5/16/eth0", "10.0.0.6/16/eth0"})
            resources.push_back({.type = "IPaddr", .args = {word}, .word = word});
        resources.push_back({.type = "svc", .args = {"a", "b"}, .word = "svc::a::b"});
        GroupsInTest::open(
            "10.0.0.5/16/eth0", resources,
            {.self = node_id(0),
             .config_dir = dir_.string(),
             .directories = {.resource_d = dir_ / "resource.d", .init_d = dir_ / "init.d"},
             .limits = limits});
    }

    static config::Resource routing(const std::string& type, const std::string& words) {
        return {.type = type, .args = {words}, .word = type + "::" + words};
    }
    // `entries`, and the service to their right.
    void open_with_routing(std::vector<config::Resource> entries) {
        entries.push_back({.type = "svc", .word = "svc"});
        GroupsInTest::open(
            "g", entries,
            {.self = node_id(0),
             .config_dir = dir_.string(),
             .directories = {.resource_d = dir_ / "resource.d", .hb_agent = built_agent()}});
    }

    const TestDirectory dir_;
};

TEST_F(GroupAgentsTest, StartsAndStopsAsHeartbeatDid) {
    open();
    EXPECT_EQ(ask().answer, Answer::kStopped);
    EXPECT_THAT(calls(), ElementsAre("svc a b status"));
    const GroupDone started = start();
    EXPECT_EQ(started.answer, Answer::kRunning);
    EXPECT_TRUE(started.after_start);
    EXPECT_THAT(calls(), ElementsAre("svc a b status", "svc a b start"));
    EXPECT_TRUE(has("10.0.0.5") && has("10.0.0.6"));
    EXPECT_EQ(ask().answer, Answer::kRunning);
    EXPECT_EQ(start().answer, Answer::kRunning) << "of what runs already";
    EXPECT_THAT(calls(), ElementsAre("svc a b status", "svc a b status"));
    EXPECT_EQ(stop().answer, Answer::kStopped);
    EXPECT_THAT(calls(), ElementsAre("svc a b stop"));
    EXPECT_FALSE(has("10.0.0.5") || has("10.0.0.6"));
    EXPECT_THAT(running_, IsEmpty());
    for (const char* line :
         {"Acquiring resource group: node1 10.0.0.5/16/eth0 10.0.0.6/16/eth0 svc::a::b\n",
          "/resource.d/svc a b start\n", "svc::a::b: starting a\n",
          "svc::a::b: is the server running?\n", "Releasing resource group: node1"})
        EXPECT_THAT(log_, HasSubstr(line));
}

TEST_F(GroupAgentsTest, SaysWhereAGroupIsOrWhyItHasNoPlace) {
    open();
    until([&] { return !places_.empty(); });
    ASSERT_EQ(places_[0].places.size(), 2U);
    EXPECT_EQ(places_[0].places[1].interface, "eth0");
    EXPECT_EQ(places_[0].problem, "");
    // A missing script bars only a group that is known to be stopped.
    EXPECT_EQ(ask().answer, Answer::kStopped);
    must("ip link del eth0");
    until([&] { return places_.size() > 1; });
    EXPECT_EQ(places_[1].problem, "the interface eth0 does not exist");
    std::filesystem::remove(dir_ / "resource.d/svc");
    places_.clear();
    must("ip link add eth0 type veth peer name peer0; ip link set eth0 up");
    until([&] { return !places_.empty() && places_.back().places.size() == 2; });
    EXPECT_THAT(places_.back().problem, HasSubstr("Cannot locate resource script svc"));
}

TEST_F(GroupAgentsTest, ALinkThatIsDownHasNoCarrierAlsoWhereNothingHasAPlaceAnyMore) {
    open();
    until([&] { return !places_.empty(); });
    must("ip link set peer0 down");
    until([&] { return no_carrier_.interfaces.contains("eth0"); });
    places_.clear();
    must("ip link set eth0 down");
    until([&] { return !places_.empty(); });
    EXPECT_NE(places_.back().problem, "");
    EXPECT_TRUE(no_carrier_.interfaces.contains("eth0"));
    must("ip link set peer0 up; ip link set eth0 up");
    until([&] { return no_carrier_.interfaces.empty(); });
}

TEST_F(GroupAgentsTest, AFailedStartIsUndone) {
    open();
    dir_.write("fail-start", "");
    const GroupDone done = start();
    EXPECT_EQ(done.answer, Answer::kStopped);
    EXPECT_TRUE(done.after_start);
    EXPECT_EQ(done.detail, "svc::a::b failed to start: return code 5 (starting a)");
    EXPECT_THAT(calls(), ElementsAre("svc a b status", "svc a b start", "svc a b stop"));
    EXPECT_FALSE(has("10.0.0.5") || has("10.0.0.6"));
    EXPECT_THAT(log_, HasSubstr("Return code 5 from " + (dir_ / "resource.d/svc").string()));
    EXPECT_THAT(log_, HasSubstr("Giving up resources due to failure of svc::a::b\n"));
}

TEST_F(GroupAgentsTest, WhatDoesNotStopKeepsItsAddress) {
    open({.stop_retries = 2, .stop_retry_delay = 20ms});
    EXPECT_EQ(start().answer, Answer::kRunning);
    (void)calls();
    dir_.write("fail-stop", "");
    const GroupDone done = stop();
    EXPECT_EQ(done.answer, Answer::kFailed);
    EXPECT_EQ(done.detail, "svc::a::b failed to stop: return code 1");
    EXPECT_THAT(calls(), ElementsAre("svc a b stop", "svc a b status", "svc a b stop",
                                     "svc a b status", "svc a b stop", "svc a b status"));
    EXPECT_TRUE(has("10.0.0.5") && has("10.0.0.6"));
    EXPECT_THAT(log_, HasSubstr("Retrying failed stop operation [svc::a::b]\n"));
}

TEST_F(GroupAgentsTest, AStopThatFailsThoughNothingRunsHasSucceeded) {
    open();
    EXPECT_EQ(start().answer, Answer::kRunning);
    dir_.write("lie-stop", "");
    EXPECT_EQ(stop().answer, Answer::kStopped);
    EXPECT_THAT(log_, HasSubstr("probably not LSB-compliant"));
    EXPECT_FALSE(has("10.0.0.5"));
}

TEST_F(GroupAgentsTest, AHungScriptIsKilledWithItsChildren) {
    settings_.call_times = {{.kind = config::CallKind::kStart, .time = 3s}};
    open();
    dir_.write("hang-start", "");
    const GroupDone done = start();
    EXPECT_EQ(done.answer, Answer::kStopped);
    EXPECT_THAT(done.detail, HasSubstr("after it timed out"));
    EXPECT_THAT(running_, IsEmpty());
    pid_t sleeper = 0;
    std::ifstream(dir_ / "sleeper") >> sleeper;
    ASSERT_GT(sleeper, 1);
    until([&] {  // dead, whether or not somebody has reaped it
        std::ifstream stat(fmt::format("/proc/{}/stat", sleeper));
        std::string pid;
        std::string name;
        std::string state;
        return !(stat >> pid >> name >> state) || state == "Z";
    });
    EXPECT_FALSE(has("10.0.0.5"));
}

TEST_F(GroupAgentsTest, AStartThatIsEndedIsStoppedAndHasNotFailed) {
    settings_.call_times = {{.kind = config::CallKind::kStart, .time = 1h}};
    open();
    dir_.write("hang-start", "");
    for (int round = 0; round < 2; round++) {
        agents_->start(name_);
        until([&] { return std::filesystem::exists(dir_ / "sleeper"); });
        std::filesystem::remove(dir_ / "sleeper");
        agents_->stop(name_);
        agents_->end_start(name_);
        const GroupDone done = result();
        EXPECT_EQ(done.answer, Answer::kStopped);
        EXPECT_FALSE(done.after_start);
        EXPECT_THAT(calls(), ElementsAre("svc a b status", "svc a b start", "svc a b stop"));
        EXPECT_THAT(running_, IsEmpty());
        EXPECT_FALSE(has("10.0.0.5"));
    }
}

TEST_F(GroupAgentsTest, WhatAnotherProgramStartsIsStoppedAndWhatIsTheHostsStays) {
    settings_.monitoring.interval = 50ms;
    must("ip addr add 10.0.0.5/32 dev lo");
    open();
    EXPECT_EQ(ask().answer, Answer::kStopped);
    must("ip addr add 10.0.0.6/16 dev eth0 valid_lft 600 preferred_lft 600");
    for (int round = 0; round < 2; round++) {
        must("ip addr add 10.0.0.5/16 dev eth0");
        dir_.write("up", "");
        until([&] { return !has("10.0.0.5") && !std::filesystem::exists(dir_ / "up"); });
    }
    EXPECT_THAT(log_, HasSubstr("Stopping svc::a::b: its group is stopped on this node, but "
                                "another program has started the resource"));
    EXPECT_TRUE(has("10.0.0.6"));
    EXPECT_THAT(must("ip addr show dev lo"), HasSubstr("10.0.0.5"));
    EXPECT_THAT(done_, IsEmpty()) << "the state of the group is not touched";
}

TEST_F(GroupAgentsTest, AnIpv6AddressThatAnotherProgramAddsIsRemoved) {
    settings_.monitoring.interval = 1h;
    const std::string word = "IPv6addr::fd77::5/64/eth0";
    GroupsInTest::open(word, {{.type = "IPv6addr", .args = {"fd77::5/64/eth0"}, .word = word}},
                       {.self = node_id(0), .config_dir = dir_.string()});
    EXPECT_EQ(ask().answer, Answer::kStopped);
    for (int round = 0; round < 2; round++) {
        must("ip addr add fd77::5/64 dev eth0 nodad");
        until([&] { return !must("ip -6 addr show dev eth0").contains("fd77::5"); });
    }
}

TEST_F(GroupAgentsTest, RoutesAndRulesArePutBackAndNothingIsRestarted) {
    settings_.monitoring = {.interval = 1h, .restarts = 0};
    open_with_routing({routing("VirtualRoute", "default,via,10.0.0.9,table,7"),
                       routing("VirtualRule", "[from,fd77::5,table,7,priority,9]")});
    EXPECT_EQ(start().answer, Answer::kRunning);
    // The last one takes the route along, of which the kernel says nothing.
    for (const char* loss :
         {"ip route flush table 7; ip -6 rule del priority 9", "ip -6 rule del priority 9",
          "ip link set eth0 down; ip link set eth0 up"}) {
        must(loss);
        until([&] {
            const std::string all = must("ip route show table all; ip -6 rule");
            return all.contains("default via 10.0.0.9") && all.contains("from fd77::5");
        });
    }
    EXPECT_THAT(calls(), Not(testing::Contains("svc stop")));
    EXPECT_THAT(done_, IsEmpty());
    EXPECT_EQ(stop().answer, Answer::kStopped);
    EXPECT_THAT(must("ip route show table all; ip -6 rule"), Not(HasSubstr("proto 94")));
}

TEST_F(GroupAgentsTest, ARouteOfTwoGroupsGoesWithTheLastOfThem) {
    const config::Resource route = routing("VirtualRoute", "192.0.2.0/24,via,10.0.0.9");
    settings_.groups = {{.name = "other", .resources = {route}}};
    open_with_routing({route});
    agents_->start("other");
    EXPECT_EQ(result().answer, Answer::kRunning);
    EXPECT_EQ(ask().answer, Answer::kStopped) << "the route is that of the other group";
    EXPECT_EQ(start().answer, Answer::kRunning);
    agents_->stop("other");
    EXPECT_EQ(result().answer, Answer::kStopped);
    EXPECT_THAT(must("ip route"), HasSubstr("192.0.2.0/24"));
    EXPECT_EQ(stop().answer, Answer::kStopped);
    EXPECT_THAT(must("ip route"), Not(HasSubstr("192.0.2.0/24")));
}

// Whose end is kept from its parent, as that of a process that hangs in the kernel is.
TEST_F(GroupAgentsTest, AStatusThatSurvivesItsKillIsAnsweredWithoutIt) {
    settings_.call_times = {{.kind = config::CallKind::kStatus, .time = 3s}};
    open();
    dir_.write("hang-status", "");
    agents_->ask(name_);
    until([&] { return std::filesystem::exists(dir_ / "sleeper"); });
    ASSERT_EQ(running_.size(), 1U);
    const pid_t script = *running_.begin();
    const pid_t tracer = fork();
    if (tracer == 0) {
        if (ptrace(PTRACE_SEIZE, script, nullptr, nullptr) != 0) _exit(1);
        for (;;)
            pause();
    }
    const GroupDone done = result();
    EXPECT_EQ(done.answer, Answer::kPartial) << "not stopped: nobody knows";
    EXPECT_THAT(done.detail, HasSubstr("the process was killed but has not exited"));
    EXPECT_THAT(
        log_,
        HasSubstr(
            "status was killed but has not exited, because the process is stuck in the kernel\n"));
    EXPECT_EQ(running_.size(), 1U) << "the master still knows of it";
    kill(tracer, SIGKILL);
    waitpid(tracer, nullptr, 0);
    until([&] { return running_.empty(); });
}

TEST_F(GroupAgentsTest, ACallThatNobodyMayKnowOfDoesNotRun) {
    open();
    allow_calls_ = false;
    EXPECT_EQ(ask().answer, Answer::kPartial) << "what cannot be asked is not called stopped";
    EXPECT_THAT(calls(), IsEmpty());
    EXPECT_THAT(running_, IsEmpty());
}

TEST_F(GroupAgentsTest, ReleaseAllStopsWhatADeadSuiteLeft) {
    log::Logger log({.daemon = "test", .least = Level::kCrit});
    open();
    EXPECT_EQ(start().answer, Answer::kRunning);
    agents_.reset();  // the suite is dead
    (void)calls();
    EXPECT_EQ(release_all({.config_dir = dir_.string(), .own_node = "node1"}, log), 0);
    EXPECT_THAT(calls(), ElementsAre("svc a b stop"));
    EXPECT_FALSE(has("10.0.0.5") || has("10.0.0.6"));
    EXPECT_TRUE(has("10.0.0.1"));
    EXPECT_EQ(release_all({.config_dir = dir_.string(), .own_node = "node1"}, log), 0) << "again";
}

TEST_F(GroupAgentsTest, ReleaseAllWithoutConfigurationSaysSo) {
    log::Logger log({.daemon = "test", .least = Level::kCrit});
    std::filesystem::remove(dir_ / "ha.cf");
    EXPECT_EQ(release_all({.config_dir = dir_.string(), .own_node = "node1"}, log), 6);
}

}  // namespace
}  // namespace hb::resource
