// Every agent of hb-agent by the rules of OCF 1.1, called as any OCF tool calls it: by a link that
// is named like the type, with its parameters in the environment.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "common/config/built_in.hpp"
#include "daemons/agents/hb-agent/agent.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/lab/engine_stand_in.hpp"
#include "tests/netns/netns_test.hpp"
#include "tests/test_directory.hpp"

namespace hb::agent {
namespace {

namespace fs = std::filesystem;
using netns::must;
using netns::shell;
using netns::ShellResult;
using testing::HasSubstr;
using testing::MatchesRegex;
using testing::Not;

constexpr int kSuccess = 0;
constexpr int kNotImplemented = 3;
constexpr int kNotConfigured = 6;
constexpr int kNotRunning = 7;

struct Case {
    std::string type;
    std::map<std::string, std::string> parameters;  // @ is a directory of the test's own
    std::string required;                           // one that it cannot do without
    std::string prepare = "true";                   // shell, in that directory
};

const std::string kWithEngine = fmt::format(
    "mkdir bin; touch compose.yaml; cat >bin/docker <<'END'\n{}END\nchmod 755 bin/docker",
    lab::kEngineStandIn);

// One row for each agent.
const std::vector<Case> kCases = {
    {.type = "IPaddr",
     .parameters = {{"ip", "10.99.0.5"}, {"nic", "eth0:1"}, {"cidr_netmask", "255.255.255.0"}},
     .required = "ip"},
    {.type = "IPaddr2",
     .parameters = {{"ip", "fd99::5"}, {"nic", "eth0"}, {"cidr_netmask", "64"}},
     .required = "ip"},
    {.type = "IPv6addr",
     .parameters = {{"ipv6addr", "fd99::6/64"}, {"nic", "eth0"}},
     .required = "ipv6addr"},
    {.type = "IPsrcaddr", .parameters = {{"ipaddress", "10.99.0.1"}}, .required = "ipaddress"},
    {.type = "SendArp", .parameters = {{"ip", "10.99.0.7"}, {"nic", "eth0"}}, .required = "nic"},
    {.type = "VirtualRoute", .parameters = {{"route", "192.0.2.1,dev,eth0"}}, .required = "route"},
    {.type = "VirtualRule", .parameters = {{"rule", "table,7,priority,9"}}, .required = "rule"},
    {.type = "Delay", .parameters = {{"startdelay", "0.1"}, {"stopdelay", "0"}}, .required = ""},
    {.type = "MailTo",
     .parameters = {{"email", "root"}, {"subject", "ocf rules"}},
     .required = "email",
     // A mail server that hangs, and a mailer that waits for it.
     .prepare = "mkdir bin; printf '#!/bin/sh\\ncat > %s/mail; exec sleep 5\\n' $PWD > "
                "bin/sendmail; chmod 755 bin/sendmail"},
    {.type = "Compose", .parameters = {{"path", "@"}}, .required = "path", .prepare = kWithEngine},
    {.type = "Container",
     .parameters = {{"name", "app"}},
     .required = "name",
     .prepare = kWithEngine},
    {.type = "ProviderAddress",
     .parameters = {{"route", "/bin/true"}, {"where", "@/where"}},
     .required = "where",
     .prepare = "printf '#!/bin/sh\\nuname -n\\n' >where; chmod 755 where"},
    {.type = "Filesystem",
     .parameters = {{"device", "tmpfs"}, {"directory", "@/mnt"}, {"fstype", "tmpfs"}},
     .required = "directory"},
};

class OcfRules : public testing::TestWithParam<Case> {
  protected:
    OcfRules() {
        netns::new_network(
            "ip addr add 10.99.0.1/24 dev eth0; ip route add default via 10.99.0.254");
        fs::create_symlink(built_agent(), dir_ / GetParam().type);
        must("cd " + dir_.string() + "; " + GetParam().prepare);
        parameters_ = GetParam().parameters;
        for (auto& [name, value] : parameters_)
            if (const std::size_t at = value.find('@'); at != std::string::npos)
                value.replace(at, 1, dir_.string());
    }
    ~OcfRules() override { call("stop"); }
    ShellResult call(const std::string& action, const std::string& more = "") {
        std::string command = "env -i PATH=" + dir_.string() +
                              "/bin:/usr/sbin:/usr/bin:/sbin:/bin OCF_ROOT=/usr/lib/ocf "
                              "OCF_RESOURCE_INSTANCE=ocf-rules OCF_RESKEY_CRM_meta_timeout=20000 "
                              "OCF_RESKEY_CRM_meta_interval=10000 " +
                              more;
        for (const auto& [name, value] : parameters_)
            command += fmt::format(" 'OCF_RESKEY_{}={}'", name, value);
        return shell(fmt::format("{} {}/{} {}", command, dir_.string(), GetParam().type, action));
    }

    const TestDirectory dir_;
    std::map<std::string, std::string> parameters_;
};

TEST_P(OcfRules, MetaDataIsXmlAndListsWhatIsAccepted) {
    const ShellResult got = call("meta-data");
    EXPECT_EQ(got.code, kSuccess);
    std::ofstream(dir_ / "meta.xml") << got.output;
    const ShellResult parsed = shell(
        "python3 -c 'import sys, xml.etree.ElementTree as e; r = e.parse(sys.argv[1]).getroot(); "
        "print(r.get(\"name\"), *[p.get(\"name\") for p in r.iter(\"parameter\")], "
        "*[a.get(\"name\") for a in r.iter(\"action\")])' " +
        (dir_ / "meta.xml").string());
    ASSERT_EQ(parsed.code, 0) << parsed.output << got.output;
    std::string wanted = GetParam().type;
    for (const config::AgentParameter& p : config::find_built_in(GetParam().type)->parameters)
        wanted += " " + std::string(p.name);
    EXPECT_EQ(parsed.output, wanted + " start stop monitor validate-all meta-data\n");
    parameters_.clear();
    EXPECT_EQ(call("meta-data").code, kSuccess) << "needs no parameters";
    EXPECT_EQ(call("usage").code, kSuccess);
}

TEST_P(OcfRules, StartsStopsAndTellsWhichItIs) {
    EXPECT_EQ(call("validate-all").code, kSuccess) << call("validate-all").output;
    EXPECT_EQ(call("monitor").code, kNotRunning);
    EXPECT_EQ(call("monitor", "OCF_RESKEY_CRM_meta_interval=0").code, kNotRunning) << "a probe";
    EXPECT_EQ(call("stop").code, kSuccess) << "of what is stopped";
    const ShellResult started = call("start");
    EXPECT_EQ(started.code, kSuccess) << started.output;
    EXPECT_EQ(call("monitor").code, kSuccess) << call("monitor").output;
    EXPECT_EQ(call("monitor", "OCF_RESKEY_CRM_meta_interval=0").code, kSuccess);
    EXPECT_EQ(call("status").code, kSuccess) << "another name for monitor";
    EXPECT_EQ(call("start").code, kSuccess) << "of what runs";
    EXPECT_EQ(call("monitor").code, kSuccess);
    const ShellResult stopped = call("stop");
    EXPECT_EQ(stopped.code, kSuccess) << stopped.output;
    EXPECT_EQ(call("monitor").code, kNotRunning);
    EXPECT_EQ(call("stop").code, kSuccess);
    EXPECT_EQ(call("monitor").code, kNotRunning);
    EXPECT_EQ(call("start").code, kSuccess) << "again";
    EXPECT_EQ(call("stop").code, kSuccess);
}

TEST_P(OcfRules, RefusesWhatItCannotDoAndSaysWhy) {
    for (const char* action :
         {"promote", "demote", "notify", "migrate_to", "reload", "frobnicate"}) {
        const ShellResult got = call(action);
        EXPECT_EQ(got.code, kNotImplemented) << action;
        EXPECT_THAT(got.output, HasSubstr("ocf-exit-reason:")) << action;
    }
    EXPECT_EQ(call("").code, 2) << "no action";
    EXPECT_EQ(call("start now").code, 2) << "two";
    if (GetParam().required.empty()) return;
    parameters_.erase(GetParam().required);
    for (const char* action : {"start", "stop", "monitor", "validate-all"}) {
        const ShellResult got = call(action);
        EXPECT_EQ(got.code, kNotConfigured) << action;
        EXPECT_THAT(got.output, MatchesRegex(fmt::format(
                                    "(.|\n)*ocf-exit-reason:{} needs the parameter '{}' \\((.|\n)*",
                                    GetParam().type, GetParam().required)))
            << action;
    }
}

INSTANTIATE_TEST_SUITE_P(Each, OcfRules, testing::ValuesIn(kCases),
                         [](const auto& each) { return each.param.type; });

Case mail_case() {
    return *std::ranges::find(kCases, std::string("MailTo"), &Case::type);
}

class MailTo : public OcfRules {};

TEST_P(MailTo, IsOnItsWayWhenTheCallIsOver) {
    // Read from a pipe: that waits for the mailer.
    const std::string mail = (dir_ / "mail").string();
    must("mkfifo " + mail);
    const auto arrives = [&](const std::string& text) {
        EXPECT_THAT(shell("timeout 30 cat " + mail).output, HasSubstr(text));
    };
    ASSERT_EQ(call("start").code, kSuccess);
    arrives("To: root\nSubject: ocf rules Takeover in progress at ");
    ASSERT_EQ(call("stop").code, kSuccess);
    arrives("Subject: ocf rules Migrating resource away at ");
    // Nobody to give a mail to: said, and no failure.
    fs::remove(dir_ / "bin/sendmail");
    for (const char* other : {"/usr/sbin/sendmail", "/usr/lib/sendmail", "/usr/bin/mail"})
        if (access(other, X_OK) == 0) GTEST_SKIP() << other << " is here";
    const ShellResult got = call("start");
    EXPECT_EQ(got.code, kSuccess);
    EXPECT_THAT(got.output, HasSubstr("neither sendmail nor mail"));
}

INSTANTIATE_TEST_SUITE_P(Alone, MailTo, testing::Values(mail_case()),
                         [](const auto& each) { return each.param.type; });

TEST(OcfTable, EveryAgentIsDescribedInstalledAndTestedHere) {
    std::set<std::string> tested;
    for (const Case& each : kCases)
        tested.insert(each.type);
    std::set<std::string> described;
    for (const config::BuiltInAgent* each : config::built_in_agents())
        described.insert(std::string(each->type));
    std::set<std::string> done;
    for (const Agent& each : agents())
        done.insert(std::string(each.type));
    std::set<std::string> installed;
    std::string names = HB_AGENT_TYPES;
    for (std::size_t end; (end = names.find(' ')) != std::string::npos; names.erase(0, end + 1))
        installed.insert(names.substr(0, end));
    EXPECT_EQ(described, done) << "common/config/agents/agents.def";
    EXPECT_EQ(installed, done) << "common/config/meson.build";
    EXPECT_EQ(tested, done) << "kCases";
}

}  // namespace
}  // namespace hb::agent
