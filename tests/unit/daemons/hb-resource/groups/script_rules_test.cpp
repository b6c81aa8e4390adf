#include "daemons/hb-resource/groups/script_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/host/script_environment.hpp"

namespace hb::resource {
namespace {

using testing::Contains;

struct Row {
    const char* output;
    int code;
    bool running;
    bool stopped;
};

const Row kRows[] = {
    {"OK\n", 0, true, false},
    {"running\n", 0, true, false},
    {"httpd (pid 4711) is running...\n", 0, true, false},
    {"INFO:  Running OK\n", 0, true, false},
    {"Running\n", 1, true, false},  // the exit code does not count
    {"not running\n", 0, false, true},
    {"Not Running\n", 0, false, true},
    {"apache is not running (was OK)\n", 0, false, true},
    {"INFO:  Resource is stopped\n", 7, false, true},
    {"Stopped\n", 0, false, true},
    {"\n", 3, false, true},  // LSB's code says so
    {"", 0, false, false},
    {"", 1, false, false},
    {"Usage: mydb {start|stop}\n", 2, false, false},
    {"ok\n", 0, false, false},
    {"RUNNING\n", 0, false, false},
    {"web is NOT running.\n", 3, false, true},
    {"web is not currently running\n", 1, false, true},
    {"nOT yet Running\n", 0, false, true},
    {"nothing is wrong, it is running\n", 0, true, false},
    {"running, not stopped\n", 0, true, false},
    // What /etc/init.d/X status prints under systemd, the latest log lines included.
    {"* named.service - BIND\n     Loaded: loaded (/lib/systemd/system/named.service; disabled)\n"
     "     Active: active (running) since Fri 2026-12-18\n\nDec 18 a named[1]: zone not loaded, "
     "running\n",
     0, true, false},
    {"* named.service - BIND\n     Loaded: loaded (/lib/systemd/system/named.service; disabled)\n"
     "     Active: failed (Result: signal) since Fri 2026-12-18\n\nDec 18 a named[1]: running\n",
     3, false, true},
    {"* named.service\n     Loaded: loaded\n     Active: inactive (dead)\n\nDec 18 a named[1]: "
     "OK\n",
     3, false, true},
    {"* postgresql.service\n     Loaded: loaded\n     Active: active (exited) since Fri\n", 0, true,
     false},
    {"* x.service\n     Loaded: loaded\n     Active: activating (auto-restart) (Result: "
     "exit-code)\n"
     "\nDec 18 a x[1]: running\n",
     3, false, false},
};

TEST(ScriptRules, ReadAStatusAsHeartbeatDid) {
    for (const Row& row : kRows) {
        SCOPED_TRACE(row.output);
        EXPECT_EQ(says_running(row.output), row.running);
        EXPECT_EQ(says_stopped(row.output, row.code), row.stopped);
    }
}

TEST(ScriptRules, KnowAUnitBetweenTwoStates) {
    EXPECT_TRUE(says_between("     Loaded: loaded\n     Active: activating (auto-restart)\n"));
    EXPECT_TRUE(says_between("     Loaded: loaded\n     Active: deactivating (stop-sigterm)\n"));
    EXPECT_FALSE(says_between("     Loaded: loaded\n     Active: active (running)\n"));
    EXPECT_FALSE(says_between("Active: activating, says a script\n"));
}

TEST(ScriptRules, GiveScriptsTheirEnvironment) {
    config::Settings settings;
    settings.nodes = {"node1", "node2"};
    settings.logfile = "/var/ha-log";
    settings.raw = {{"keepalive", "500ms"}, {"node", "node1\nnode2"}};
    settings.env = {{"SITE", "north wing"}};
    const auto environment = config::script_environment(settings, node_id(1), "/etc/ha.d");
    for (const char* expected :
         {"HA_CURHOST=node2", "HA_DIR=/etc/ha.d", "HA_FUNCS=/etc/ha.d/shellfuncs",
          "HA_keepalive=500ms", "HA_SITE=north wing", "HA_node=node1 node2",
          "HA_LOGFILE=/var/ha-log", "HA_DEBUGLOG=/dev/null", "HA_RESOURCEDIR=/etc/ha.d/resource.d",
          "LC_ALL=C"})
        EXPECT_THAT(environment, Contains(expected));
}

TEST(ScriptRules, StoppedIsBelievedOnlyOfAScriptThatCanSayOtherwise) {
    EXPECT_TRUE(surely_says_stopped("stopped\n", 3, false));
    EXPECT_TRUE(surely_says_stopped("db is not running ... failed!\n", 1, false));
    EXPECT_TRUE(surely_says_stopped("db dead but pid file exists\n", 1, false));
    EXPECT_TRUE(surely_says_stopped("stopped\n", 0, true));
    EXPECT_FALSE(surely_says_stopped("stopped\n", 0, false));
    EXPECT_FALSE(surely_says_stopped("", 3, true));
    EXPECT_FALSE(surely_says_stopped("Usage: db {start|stop}\n", 3, true));
    EXPECT_TRUE(surely_says_stopped("Loaded: loaded\nActive: failed (Result: signal)\n", 3, false));
    EXPECT_FALSE(surely_says_stopped("Loaded: loaded\nActive: inactive (dead)\n", 3, true));

    EXPECT_TRUE(has_word_for_running("alive || echo not running\n! alive || echo Running\n"));
    EXPECT_TRUE(has_word_for_running("alive && echo running || echo 'not running'"));
    EXPECT_FALSE(has_word_for_running("# It is never running.\nstatus) echo 'NOT running';;\n"));
}

}  // namespace
}  // namespace hb::resource
