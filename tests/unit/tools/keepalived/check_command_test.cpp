#include "tools/keepalived/check_command.hpp"

#include <gtest/gtest.h>

#include "common/config/command_words.hpp"

namespace hb::keepalived {
namespace {

HealthTarget target_for(const CheckScript& script) {
    return health_target(script, [](const std::string& name) {
        return name == "absent" ? std::string() : "/usr/bin/" + name;
    });
}
std::string target(const CheckScript& script) {
    const HealthTarget t = target_for(script);
    return t.kind.empty() ? "none: " + t.text : t.kind + " " + t.text;
}

TEST(CheckCommand, ABuiltInCheckAsksTheSameQuestion) {
    const std::pair<const char*, const char*> kForms[] = {
        {"killall -0 haproxy", "process haproxy"},
        {"/usr/bin/pgrep -x mysqld", "process mysqld"},
        {"</dev/tcp/127.0.0.1/80", "tcp 127.0.0.1:80"},
        {"/bin/bash -c '</dev/tcp/127.0.0.1/3306'", "tcp 127.0.0.1:3306"},
        {"nc -w1 -z 10.0.0.1 8080", "tcp 10.0.0.1:8080"},
        {"test -e /run/ready", "file /run/ready"},
        {"[ -e /run/ready ]", "file /run/ready"},
        {"systemctl is-active --quiet nginx", "unit nginx"},
    };
    for (const auto& [command, wanted] : kForms)
        EXPECT_EQ(target({command}), wanted) << command;
}

TEST(CheckCommand, ASimilarCommandStaysAsItIs) {
    for (const char* command :
         {"/usr/bin/pgrep mysql", "/usr/bin/pgrep -x my.ql", "/usr/bin/pidof nginx",
          "/usr/bin/killall -0 /usr/sbin/nginx", "/usr/bin/killall -0 a-name-of-sixteen",
          "/opt/killall -0 haproxy", "/usr/bin/timeout 2 /usr/bin/killall -0 haproxy",
          "/usr/bin/mysqladmin -h localhost ping", "/opt/check-localhost.sh",
          "/bin/bash -c '</dev/tcp/localhost/3306'", "/bin/nc -z localhost 80",
          "/bin/nc -zu 10.0.0.1 53", "/bin/ping -c1 10.0.0.254", "/usr/bin/test -f /run/ready",
          "/bin/systemctl is-active a b", "/bin/sh -c 'kill -0 $(cat /run/15-main.pid)'"})
        EXPECT_EQ(target({command}), std::string("script ") + command);
    EXPECT_EQ(target({.command = "killall -0 haproxy", .is_root = false}),
              "script /usr/bin/killall -0 haproxy");
    EXPECT_EQ(target({.command = "nc -z -w 1 10.0.0.1 80", .timeout = 5}),
              "script /usr/bin/nc -z -w 1 10.0.0.1 80");
}

TEST(CheckCommand, ArgumentsArriveAsWithKeepalived) {
    const config::CommandWords got = config::split_command(
        target_for({R"(curl -H 'A: b' "it's" http://a/?b&c $HOME /x/* ${file:/y} '' \x41)"}).text);
    EXPECT_FALSE(got.needs_shell());
    EXPECT_EQ(got.words,
              (std::vector<std::string>{"/usr/bin/curl", "-H", "A: b", "it's", "http://a/?b&c",
                                        "$HOME", "/x/*", "${file:/y}", "", "A"}));
}

TEST(CheckCommand, AnOperatorGetsAShell) {
    const HealthTarget pipe = target_for({"uptime | grep -q 0.0"});
    EXPECT_EQ(pipe.text, "/bin/sh -c 'uptime | grep -q 0.0'");
    EXPECT_EQ(pipe.shell_sign, "|");
    EXPECT_EQ(target({"[[ -f /down ]] && exit 1"}),
              "script /bin/bash -c '[[ -f /down ]] && exit 1'");
    EXPECT_EQ(target({"kill -0 $(cat /a.pid)"}), "script /bin/sh -c 'kill -0 $(cat /a.pid)'");
}

TEST(CheckCommand, SomeCannotBeWritten) {
    EXPECT_EQ(target({"absent -x"}), "none: there is no program 'absent' on this host");
    EXPECT_EQ(target({""}), "none: it has no 'script' command");
    EXPECT_TRUE(target({"/bin/a -p b#c"}).starts_with("none: the command contains '#'"));
    EXPECT_TRUE(
        target({R"(/bin/a b\nc)"}).starts_with("none: the command contains control characters"));
    EXPECT_TRUE(target({std::string(100'000, 'a')}).starts_with("none: the command is too long"));
}

}  // namespace
}  // namespace hb::keepalived
