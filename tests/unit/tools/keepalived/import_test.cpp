#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>

#include "tools/keepalived/check_command.hpp"

namespace hb::keepalived {
namespace {

using testing::HasSubstr;
using testing::Not;

std::vector<ConfFile> no_files(const std::string&, const std::string&) {
    return {};
}
ConfTree read(const std::string& text, const FindFiles& find = &no_files) {
    return read_conf({"/etc/keepalived/keepalived.conf", text}, "node1", find);
}
std::string said(const config::Diagnostics& diagnostics) {
    std::string all;
    for (const config::Diagnostic& d : diagnostics.sorted())
        all += config::to_string(d) + "\n";
    return all;
}
std::string in_usr_bin(const std::string& name) {
    return "/usr/bin/" + name;
}
// The texts are those of node1, node2 and so on. An empty one is not known.
Imported import_hosts(const std::vector<std::string>& texts) {
    std::deque<ConfTree> trees;
    Site site{{}, &in_usr_bin, &no_files};
    for (const std::string& text : texts) {
        const std::string node = fmt::format("node{}", site.nodes.size() + 1);
        trees.push_back(read_conf({node + ".conf", text}, node, &no_files));
        site.nodes.push_back({node, text.empty() ? nullptr : &trees.back()});
    }
    return import(site);
}
// Without an error, both files are what the suite's own parser takes.
Imported import_text(const std::string& text, const std::string& text_there = {}) {
    Imported imported = import_hosts({text, text_there});
    EXPECT_FALSE(imported.remarks.has_errors()) << said(imported.remarks);
    return imported;
}
std::string instance_with(const std::string& more) {
    return "vrrp_instance a {\n interface eth0\n virtual_router_id 7\n virtual_ipaddress {\n "
           "10.0.0.5/24\n }\n" +
           more + "}\n";
}

std::string script_of_weight(int weight) {
    return fmt::format("vrrp_script c {{\n script /bin/ask\n weight {}\n}}\n", weight);
}
constexpr const char* kTracksScript = " track_script {\n c\n }\n";

TEST(ImportedChecks, ThoseThatKeepalivedIgnoresGetAWarning) {
    const std::string script = script_of_weight(-20), instance = instance_with(kTracksScript);
    for (const auto& [text, why] : std::vector<std::pair<std::string, std::string>>{
             {instance + script, "the check is used before it is defined"},
             {script + instance_with(std::string(" priority 255\n") + kTracksScript),
              "the check has a weight and the instance's priority is 255"},
             {script + instance + "vrrp_sync_group g {\n group {\n a\n }\n}\n",
              "the check has a weight and the instance is in a sync group"}})
        EXPECT_THAT(said(import_text(text).remarks),
                    HasSubstr("warning: keepalived 2 ignores the check 'c', because " + why));
    EXPECT_THAT(said(import_text(script + instance).remarks), Not(HasSubstr("ignores the check")));
}

TEST(ImportedChecks, NoNodeChecksTheOwnAddressOfAnother) {
    const Imported got = import_text(
        "vrrp_script c {\n script \"/bin/ask 10.0.0.1:80 10.0.0.10 110.0.0.1 10.0.0.5\"\n}\n" +
        instance_with(std::string(" unicast_src_ip 10.0.0.1\n unicast_peer {\n 10.0.0.2\n }\n") +
                      kTracksScript));
    EXPECT_THAT(got.ha_cf, HasSubstr("/bin/ask 127.0.0.1:80 10.0.0.10 110.0.0.1 10.0.0.5\n"));
    EXPECT_EQ(with_loopback_for("fd00::1", "http://[fd00::1]:80/ fd00::1a fd00::1"),
              "http://[::1]:80/ fd00::1a ::1");
}

TEST(ImportedChecks, PositiveWeightsCountForThePreferredNode) {
    const auto host = [](int priority, int weight) {
        return script_of_weight(weight) +
               instance_with(fmt::format(" priority {}\n{}", priority, kTracksScript));
    };
    EXPECT_THAT(import_text(host(100, 60), host(110, 20)).haresources, HasSubstr("\nnode1 a = "));
}

TEST(ImportedIncludes, AFileOfThisHostThatIsReadForThePeerGetsAWarning) {
    const FindFiles find = [](const std::string& path, const std::string&) {
        return std::vector<ConfFile>{{path, instance_with("")}};
    };
    const ConfTree own = read("include /etc/a.conf\n", find);
    const ConfTree peer = read_conf({"peer.conf", "include /etc/a.conf\n"}, "node2", find);
    EXPECT_THAT(said(import({{{"node1", &own}, {"node2", &peer}}, &in_usr_bin, &no_files}).remarks),
                HasSubstr("peer.conf:1:1: warning: the import assumes that the included file "
                          "/etc/a.conf has the same contents on node2"));
}

constexpr const char* kProxies = R"(
! a pair of proxies
vrrp_script proxy {
    script "killall -0 haproxy"   # cheaper than pidof
    interval 2
    fall 2
    weight -20
}
vrrp_script port { script "</dev/tcp/127.0.0.1/80" }
vrrp_script load { script "uptime | grep -q 0.0" }
vrrp_instance VI_1 {
    state MASTER
    interface eth0
    virtual_router_id 51
    priority 101
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass 1111
    }
    virtual_ipaddress {
        10.0.0.5/24
        10.0.0.6/24 brd 10.0.0.255 dev eth1 label eth1:vip
        10.0.0.7
    }
    virtual_ipaddress_excluded { 2001:db8::5/64 }
    track_script {
        proxy
        port
        load
    }
    track_interface {
        eth0
        eth2 weight 5
    }
    notify_master "/usr/local/bin/tell master"
    virtual_routes { 192.0.2.0/24 via 10.0.0.1 }
}
)";

TEST(Import, APairOfProxies) {
    Imported got = import_text(kProxies);
    EXPECT_THAT(got.haresources,
                HasSubstr("\nnode1 VI_1 = 10.0.0.5/24/eth0 10.0.0.6/24/eth1:vip/10.0.0.255 "
                          "10.0.0.7/32/eth0 IPv6addr::2001:db8::5/64/eth0 "
                          "VirtualRoute::192.0.2.0/24,via,10.0.0.1::optional=yes\n"));
    for (const char* line :
         {"node node1 node2\n", "\nbcast eth0\n", "\nkeepalive 600ms\ndeadtime 3s\n",
          "\nauto_failback on\n",
          "\nhealth VI_1 interval=2s timeout=2s fall=2 rise=1 process haproxy\n",
          "\nhealth VI_1 interval=1s timeout=1s fall=1 rise=1 tcp 127.0.0.1:80\n",
          " rise=1 script /bin/sh -c 'uptime | grep -q 0.0'\n",
          " script /bin/grep -q 1 /sys/class/net/eth2/carrier\n"})
        EXPECT_THAT(got.ha_cf, HasSubstr(line));
    EXPECT_THAT(got.ha_cf, Not(HasSubstr("net/eth0/carrier"))) << "followed without a line";
    const std::string remarks = said(got.remarks);
    EXPECT_THAT(remarks, HasSubstr(":10:1: warning: the check 'load' contains the shell operator "
                                   "'|', so ha-suite will run it in a shell"));
    EXPECT_THAT(remarks, HasSubstr("note: as with keepalived, a group starts even if a route"));
    EXPECT_THAT(got.ha_cf, HasSubstr("\nnotify root /usr/lib/ha-suite/hb-role @VI_1:MASTER "
                                     "/usr/local/bin/tell master\n"));
    EXPECT_THAT(remarks,
                HasSubstr("warning: keepalived adds up the weights of several checks for VI_1"));
}

TEST(Import, AScriptKeepsItsUser) {
    const Imported got = import_text(
        "global_defs {\n script_user nagios\n}\nvrrp_script a {\n script /etc/a.sh\n}\n"
        "vrrp_script b {\n script /etc/b.sh\n user root\n}\nvrrp_instance V {\n"
        " interface eth0\n virtual_ipaddress {\n 10.0.0.5/24\n }\n track_script {\n a\n b\n "
        "}\n}\n");
    EXPECT_THAT(got.ha_cf, HasSubstr("\nhealth V user=nagios interval=1s timeout=1s fall=1 rise=1 "
                                     "script /etc/a.sh\nhealth V user=root interval=1s"));
}

TEST(Import, AFileCountsWhereItWouldLowerThePriority) {
    const std::string more =
        "virtual_ipaddress {\n 10.0.0.5\n }\n track_file {\n a\n a weight 0\n b\n b weight -2\n "
        "c\n "
        "}\n}\n";
    const Imported got = import_text(
        "track_file a {\n file /etc/a\n}\nvrrp_track_file b {\n file /etc/b\n weight 5\n}\n"
        "vrrp_instance V {\n interface eth0\n" +
        more);
    const std::string begin =
        "\nhealth V user=root fall=1 rise=1 script /usr/bin/awk 'BEGIN{getline<\"/etc/";
    for (const char* check :
         {"a\";if($1+0<0){print;exit(1)}}'\n", "a\";if($1+0!=0){print;exit(1)}}'\n",
          "b\";if($1+0<0){print;exit(1)}}'\n", "b\";if($1+0>0){print;exit(1)}}'\n"})
        EXPECT_THAT(got.ha_cf, HasSubstr(begin + check));
    EXPECT_THAT(said(got.remarks),
                HasSubstr("warning: 'c' is left out, because no check with that name is defined"));
    EXPECT_THAT(said(got.remarks), HasSubstr("/etc/a contains a number that is not 0"));
}

TEST(Import, RoutesAndRulesComeBehindTheAddress) {
    const Imported got = import_text(R"(vrrp_instance V {
  virtual_rules {
    from 192.0.2.0/24 table 7
    to 192.0.2./24 table 7
    fwmark 1 table 7 inet6 preference 9
  }
  virtual_routes {
    src 10.0.0.5 to 192.0.2.0/24 gw 10.0.0.1 dev eth1 table 7 no_track
    default via 10.0.0.1 or 10.0.0.2 metric 5 append
    2001:db8::/64 dev eth2
    default6 via fe80::1 dev eth0
  }
  interface eth0
  virtual_ipaddress { 10.0.0.5/24 }
})");
    std::string line = " = 10.0.0.5/24/eth0";
    for (const char* word :
         {"Route::src,10.0.0.5,to,192.0.2.0/24,via,10.0.0.1,dev,eth1,table,7",
          "Route::default,metric,5,nexthop,via,10.0.0.1,nexthop,via,10.0.0.2",
          "Route::[2001:db8::/64,dev,eth2]", "Route::[::/0,via,fe80::1,dev,eth0]",
          "Rule::from,192.0.2.0/24,table,7,priority,16384",
          "Rule::inet6,fwmark,1,table,7,preference,9"})
        line += fmt::format(" Virtual{}::optional=yes", word);
    EXPECT_THAT(got.haresources, HasSubstr(line + "\n"));
    EXPECT_THAT(got.ha_cf, HasSubstr("net/eth2/carrier"));
    EXPECT_THAT(got.ha_cf, Not(HasSubstr("net/eth1/carrier")));
    EXPECT_THAT(said(got.remarks),
                HasSubstr(":4:1: warning: 'to 192.0.2./24 table 7' is left out"));
    EXPECT_THAT(said(got.remarks), HasSubstr(":9:1: warning: the keyword 'append' is ignored"));
}

constexpr const char* kNotified = R"(
global_defs {{ script_user nagios }}
vrrp_sync_group G {{
  group {{ a }}
  notify_backup "/g.sh 'two words' \"it's\"" root
  notify /all.sh
}}
vrrp_instance a {{
  interface eth0
  virtual_router_id 7
  priority {}
  virtual_ipaddress {{ 10.0.0.5/24 }}
  notify_master "tell '' {}"
  notify "/all.sh -v"
  notify_fault "/odd.sh #1"
}}
)";

TEST(Import, NotifyScriptsAreCalledWithTheSameArguments) {
    const Imported got =
        import_text(fmt::format(kNotified, 150, "A"), fmt::format(kNotified, 100, "B"));
    const std::string program = "/usr/lib/ha-suite/hb-role ";
    EXPECT_THAT(got.ha_cf, HasSubstr("\nnotify nagios " + program +
                                     "@G:MASTER@node1 /usr/bin/tell '' A "
                                     "@G:any@node1 /all.sh -v INSTANCE a STATE 150 "
                                     "@G:MASTER@node2 /usr/bin/tell '' B "
                                     "@G:any@node2 /all.sh -v INSTANCE a STATE 100 "
                                     "@G:any /all.sh GROUP G STATE 0\n"
                                     "notify root " +
                                     program + "@G:BACKUP /g.sh 'two words' 'it'\\''s'\n"));
    EXPECT_THAT(
        said(got.remarks),
        HasSubstr(
            ":15:1: warning: 'notify_fault \"/odd.sh #1\"' is left out: the command contains '#'"));
    const Imported alone = import_text(fmt::format(kNotified, 150, "A"));
    EXPECT_THAT(alone.ha_cf, HasSubstr(" @G:any /all.sh -v INSTANCE a STATE 150 "));
    EXPECT_THAT(said(alone.remarks),
                HasSubstr("this script will receive the same priority argument on every node"));
}

TEST(Import, ASyncGroupIsOneGroup) {
    const Imported got = import_text(
        "vrrp_sync_group router\n{\n group {\n outside\n inside\n }\n}\n"
        "vrrp_instance outside {\n interface eth0\n nopreempt\n unicast_src_ip 10.0.0.1\n"
        " unicast_peer {\n 10.0.0.2\n }\n virtual_ipaddress {\n 10.0.0.5/24\n }\n}\n"
        "vrrp_instance inside {\n interface eth1\n nopreempt\n advert_int 0.28\n"
        " virtual_ipaddress {\n 10.1.0.5/24\n }\n}\n");
    EXPECT_THAT(got.haresources, HasSubstr("\nnode2 router = 10.0.0.5/24/eth0 10.1.0.5/24/eth1\n"));
    EXPECT_THAT(got.ha_cf, HasSubstr("\nbcast eth1\nucast eth0 10.0.0.1\nucast eth0 10.0.0.2\n"));
    EXPECT_THAT(got.ha_cf, HasSubstr("\nkeepalive 168ms\ndeadtime 840ms\n\nauto_failback off\n"));
}

TEST(Import, AnInterfaceOfAnotherGroupIsTracked) {
    const auto conf = [](const char* name, int address, const char* own, const char* other) {
        return fmt::format(
            "vrrp_instance {} {{\n interface {}\n virtual_ipaddress {{\n 10.0.0.{}\n "
            "}}\n track_interface {{\n {}\n {}\n }}\n}}\n",
            name, own, address, own, other);
    };
    const std::string ha_cf =
        import_text(conf("a", 5, "eth0", "eth1") + conf("b", 6, "eth1", "eth0")).ha_cf;
    EXPECT_THAT(ha_cf, HasSubstr("\nhealth a fall=1 rise=1 script /bin/grep -q 1 "
                                 "/sys/class/net/eth1/carrier\n"));
    EXPECT_THAT(ha_cf, HasSubstr("\nhealth b fall=1 rise=1 script /bin/grep -q 1 "
                                 "/sys/class/net/eth0/carrier\n"));
}

TEST(Import, TheHigherPriorityIsPreferred) {
    const auto conf = [](int priority) {
        return fmt::format(
            "vrrp_instance a {{\n interface eth0\n virtual_router_id 7\n state "
            "BACKUP\n priority {}\n virtual_ipaddress {{\n 10.0.0.5/24\n }}\n}}\n",
            priority);
    };
    EXPECT_THAT(import_text(conf(90), conf(80)).haresources, HasSubstr("\nnode1 a ="));
    EXPECT_THAT(import_text(conf(150), conf(200)).haresources, HasSubstr("\nnode2 a ="));
}

// $1 and $2: what stands in the instance of either node.
Imported import_pair(const std::string& here, const std::string& there) {
    return import_text(instance_with(here), there.empty() ? there : instance_with(there));
}

TEST(Import, ItGoesBackWhereKeepalivedLetsIt) {
    const auto failback = [](const std::string& here, const std::string& there) {
        const std::string ha_cf = import_pair(here, there).ha_cf;
        const std::size_t line = ha_cf.find("auto_failback");
        return ha_cf.substr(line, ha_cf.find('\n', line) + 1 - line);
    };
    const std::string first = "priority 101\n", second = "priority 100\n", stays = "nopreempt\n";
    EXPECT_EQ(failback(first, second), "auto_failback on\n");
    EXPECT_EQ(failback(first + stays, second), "auto_failback off\n");
    EXPECT_EQ(failback(second, first + stays), "auto_failback off\n");
    EXPECT_EQ(failback(first, second + stays), "auto_failback on\n") << "of the other one";
    EXPECT_EQ(failback(first + stays + "state MASTER\n", second), "auto_failback on\n")
        << "keepalived ignores it";
    EXPECT_EQ(failback(second, second), "auto_failback off\n") << "equal priorities";
}

TEST(Import, APreemptDelayIsExplained) {
    const auto remarks = [](const std::string& more) {
        return said(
            import_pair("preempt_delay 300\npriority 101\n" + more, "priority 100\n").remarks);
    };
    EXPECT_THAT(remarks(""),
                HasSubstr("fails back as soon as its preferred node is up again. After a health "
                          "check or network link has failed, the group fails back 6s"));
    EXPECT_THAT(remarks("nopreempt\n"), HasSubstr("preempt_delay is not needed"));
}

TEST(Import, BothAddressesOfAPairStandInItsMedia) {
    const std::string to_2 = "unicast_peer {\n 10.0.0.2/24\n}\n";
    const std::string both = "\nucast eth0 10.0.0.1\nucast eth0 10.0.0.2\n";
    EXPECT_THAT(import_pair("unicast_src_ip 10.0.0.1/24\n" + to_2, {}).ha_cf, HasSubstr(both));
    EXPECT_THAT(import_pair(to_2, "unicast_peer {\n 10.0.0.1\n}\n").ha_cf, HasSubstr(both));
    EXPECT_THAT(said(import_pair(to_2, {}).remarks),
                HasSubstr("the instance does not specify this host's own address. Add the line "
                          "'ucast eth0 ADDRESS' to ha.cf, where ADDRESS is the address of node1"));
}

TEST(Import, WhatIsMissingIsSaid) {
    EXPECT_THAT(
        said(import_pair("track_script {\n proxy\n}\n", {}).remarks),
        HasSubstr("warning: 'proxy' is left out, because no check with that name is defined"));
    const Imported typo = import_pair("virtual_ipaddress_excluded {\n 10.0.0.l6/24\n}\n", {});
    EXPECT_THAT(said(typo.remarks), HasSubstr(":8:1: warning: '10.0.0.l6/24' is left out"));
    EXPECT_THAT(typo.haresources, HasSubstr("\nnode2 a = 10.0.0.5/24/eth0\n"));
    EXPECT_THAT(
        said(import_hosts({"virtual_server 10.0.0.5 80 {\n}\n", ""}).remarks),
        HasSubstr("error: there is nothing to import, because the file contains no vrrp_instance"));
}

TEST(Import, AWordThatIsNotCarriedOverIsReported) {
    const std::pair<const char*, const char*> kCases[] = {
        {"priority 120 130\n", "the extra text '130' after 'priority' is ignored"},
        {"priority 120\npriority 130\n", "'priority 120' is left out: line 8 overrides it"},
        {"priority high\n", "priority has the value 'high', which is not a number from 1 to 255"},
        {"advert_int 2s\n", "advert_int has the value '2s', which is read as 2"},
        {"nopreempt { x }\n", "'x' is left out, because the import does not recognise it"},
        {"{ x }\n",
         "'{' (with its block, up to line 7) is left out, because the import does not recognise "
         "it"},
        {"garp_master_refresh 60\n", "'garp_master_refresh 60' is not imported;"},
        {"virtual_ipaddress { 10.0.0.6 10.0.0.7 }\n",
         "the extra text '10.0.0.7' after '10.0.0.6' is ignored"},
        {"virtual_ipaddress { 10.0.0.6 label web }\n", "'label web' is left out"},
        {"virtual_ipaddress { 10.0.0.6 scope host }\n", "'scope host' is left out"},
        {"virtual_ipaddress { 10.0.0.5/24 dev eth1 }\n", "10.0.0.5/24/eth1 is left out"},
        {"notify /a.sh ; /b.sh\n", "'notify /a.sh ; /b.sh' is left out: the word after"},
        {"notify \"/a.sh STATE\"\n",
         "'notify \"/a.sh STATE\"' is left out: ha-suite would misread"},
        {"notify /a.sh nobody adm\n", "the Unix group 'adm' is ignored"},
        {"notify \"/a.sh\n", "a closing quote is missing"},
        {"track_interface { eth1 weight 5 reverse }\n",
         "the check 'eth1' is left out: ha-suite does not support 'reverse'"},
        {"@node3 priority 50\n", "'@node3 priority 50' is left out"},
    };
    for (const auto& [more, wanted] : kCases)
        EXPECT_THAT(said(import_pair(more, {}).remarks),
                    HasSubstr(std::string("node1.conf:7:1: warning: ") + wanted));
}

TEST(Import, APasswordIsNotReported) {
    EXPECT_THAT(said(import_pair("auth_pass secret\n@node3 auth_pass secret\nauthentication {\n"
                                 "auth_pass secret\n}\n",
                                 {})
                         .remarks),
                Not(HasSubstr("secret")));
}

TEST(Import, BlocksOfOneNameAreJoined) {
    const Imported got =
        import_text("vrrp_script c { script /c }\nvrrp_script d { script /d }\n" +
                    instance_with("virtual_ipaddress { 10.0.0.6/24 }\ntrack_script { c }\n"
                                  "track_script { d }\n"));
    EXPECT_THAT(got.haresources, HasSubstr(" = 10.0.0.5/24/eth0 10.0.0.6/24/eth0\n"));
    EXPECT_THAT(got.ha_cf, testing::AllOf(HasSubstr("script /c\n"), HasSubstr("script /d\n")));
}

std::string with_script(const std::string& settings, const std::string& more = {}) {
    return "vrrp_script c {\nscript /c\n" + settings + "}\n" +
           instance_with("track_script { c }\n" + more);
}

TEST(Import, ASlowScriptKeepsItsTime) {
    EXPECT_THAT(import_text(with_script("interval 1\ntimeout 5\n")).ha_cf,
                HasSubstr("\nhealth a user=root interval=5s timeout=5s "));
    EXPECT_THAT(import_text(with_script("interval 5\ntimeout 1\n")).ha_cf,
                HasSubstr(" interval=5s timeout=1s "));
}

TEST(Import, AWeightThatCannotBeExpressedIsAWarning) {
    const auto remarks = [](const std::string& weight, const std::string& there) {
        return said(
            import_text(with_script(weight, "priority 110\n"), with_script(weight, there)).remarks);
    };
    EXPECT_THAT(remarks("weight -20\n", ""), Not(HasSubstr("warning")));
    EXPECT_THAT(
        remarks("weight 2\n", ""),
        HasSubstr(
            "the weight (2) does not outweigh the difference between the nodes' priorities (10)"));
    EXPECT_THAT(remarks("weight -20\n", "nopreempt\n"),
                HasSubstr("might not have failed over, because nopreempt is set"));
    EXPECT_THAT(
        remarks("weight 20 reverse\n", ""),
        HasSubstr("warning: the check 'c' is left out: ha-suite does not support 'reverse'"));
    EXPECT_THAT(import_text(with_script("weight 20 reverse\n")).ha_cf, HasSubstr("\n#health a "));
}

TEST(Import, TheFileOfAPeerCountsToo) {
    const Imported got = import_text(instance_with(""),
                                     instance_with("virtual_ipaddress { 10.0.0.6/24 }\nodd\n") +
                                         "vrrp_instance b {\ninterface eth0\nvirtual_router_id 8\n"
                                         "virtual_ipaddress { 10.0.0.7/24 }\n}\n");
    EXPECT_THAT(got.haresources, HasSubstr(" a = 10.0.0.5/24/eth0 10.0.0.6/24/eth0\n"
                                           "node2 b = 10.0.0.7/24/eth0\n"));
    for (const char* remark :
         {"node2.conf:7:1: warning: in keepalived, '10.0.0.6' was configured on only some of the "
          "nodes",
          "node2.conf:8:1: warning: 'odd' is left out, because the import does not recognise it",
          "node2.conf:10:1: warning: the keepalived.conf of node1 has no instance with the same "
          "virtual_router_id and sync group as 'b'. After the import, node1 can run 'b'"})
        EXPECT_THAT(said(got.remarks), HasSubstr(remark));
    std::string renamed = instance_with("");
    renamed.replace(renamed.find("eth0"), 4, "ens18");
    EXPECT_THAT(said(import_text(instance_with(""), renamed).remarks),
                HasSubstr("warning: the node node2 uses the interface ens18 instead of eth0"));
}

TEST(Import, AHostThatIsLeftOverIsAWarning) {
    const std::string conf =
        instance_with("unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.2\n10.0.0.3\n}\n");
    const std::string of_two = said(
        import_text(conf, instance_with("unicast_src_ip 10.0.0.2\nunicast_peer { 10.0.0.1 }\n"))
            .remarks);
    EXPECT_THAT(of_two,
                HasSubstr(":10:1: warning: 10.0.0.3 might be missing from the new cluster"));
    EXPECT_THAT(of_two, Not(HasSubstr("10.0.0.2 might be")));
    const std::string unnamed = said(import_pair("unicast_peer {\n10.0.0.2\n10.0.0.3\n}\n",
                                                 "unicast_peer {\n10.0.0.1\n10.0.0.3\n}\n")
                                         .remarks);
    EXPECT_THAT(unnamed, HasSubstr("10.0.0.3 might be"));
    EXPECT_THAT(unnamed, Not(HasSubstr("10.0.0.2 might be")));
    const Imported three = import_hosts({conf, "", ""});
    EXPECT_THAT(three.ha_cf, HasSubstr("\nnode node1 node2 node3\n"));
    EXPECT_THAT(said(three.remarks), Not(HasSubstr("warning")));
}

TEST(Import, WhatTheSuiteWouldRefuseIsAnError) {
    std::string interfaces;
    for (int i = 1; i <= 201; ++i)
        interfaces += fmt::format("eth{}\n", i);
    EXPECT_THAT(
        said(import_hosts({instance_with("track_interface {\n" + interfaces + "}\n"), ""}).remarks),
        HasSubstr("error: ha-suite would reject the converted ha.cf: too many 'health' lines: the "
                  "limit is 200"));
}

TEST(ConfTree, IsReadAsKeepalivedReadsIt) {
    const FindFiles more = [](const std::string& pattern, const std::string& from) {
        return std::vector<ConfFile>{{"/etc/keepalived/" + pattern, "from " + from + "\n"}};
    };
    const ConfTree tree = read(
        "$NUM=7\n$BOTH= \\\n a ${NUM} { \\\n b $NUM \\\n }\n$BOTH\n@node1 mine\n@node2 theirs\n"
        "@^node2 not theirs\ninclude more.conf\nsay 'a # b' \"c\"d \\{ # end\n$UNKNOWN\n",
        more);
    ASSERT_EQ(said(tree.diagnostics), "");
    std::string all;
    for (const Statement& s : tree.statements)
        all += std::string(s.name()) + "(" + s.rest() + ")" + (s.block.empty() ? "" : "+") + " ";
    EXPECT_EQ(all,
              "a(7)+ mine() not(theirs) from(/etc/keepalived/keepalived.conf) say(a # b cd {) "
              "$UNKNOWN() ");
    EXPECT_EQ(tree.statements.front().block.at(0).rest(), "7");
    EXPECT_EQ(tree.statements.at(1).at.line, 7U);
}

TEST(ConfTree, AHostIsNamedAsKeepalivedNamesIt) {
    EXPECT_EQ(instance_of_host("LB1.example.org"), "LB1");
}

TEST(ConfTree, KnowsOtherWaysToSaveAFile) {
    using namespace std::string_literals;
    EXPECT_EQ(read("\xef\xbb\xbfz\r\n").statements.at(0).name(), "z");
    EXPECT_THAT(said(read("\xff\xfez\0\n\0"s).diagnostics), HasSubstr("iconv"));
    EXPECT_THAT(said(read("a\rb\r").diagnostics), HasSubstr("CR line endings"));
    EXPECT_THAT(said(read("a\xc2\xa0z\n").diagnostics), HasSubstr("no-break space"));
    EXPECT_EQ(read("a ${_HASH}1\n").statements.at(0).rest(), "#1");
}

TEST(ConfTree, StopsAtTheFirstLimit) {
    const auto times = [](std::size_t count, const std::string& part) {
        std::string text;
        while (count-- > 0)
            text += part;
        return text;
    };
    const std::pair<std::string, const char*> kCases[] = {
        {"$A=$A$A$A$A$A$A$A$A\n$A\n", "refers to itself"},
        {"$A=" + times(1000, "a") + "\n" + times(2000, "$A\n"), "definitions expand"},
        {times(1000, "{"), "blocks are nested"},
        {times(5000, "a"), "this line has more than"},
        {times(100'001, "\n"), "100000 lines"},
        {times(600, times(1000, "a ") + "\n"), "500000 words"},
        {times(1001, "include a\n"), "too many files (the limit is 1000)"},
        {std::string(kMostConfBytes + 1, '#'), "its files contain more than"},
    };
    const FindFiles empty = [](const std::string& name, const std::string&) {
        return std::vector<ConfFile>{{name, ""}};
    };
    for (const auto& [text, wanted] : kCases) {
        const config::Diagnostics diagnostics = read(text, empty).diagnostics;
        EXPECT_TRUE(diagnostics.has_errors()) << wanted;
        EXPECT_EQ(diagnostics.sorted().size(), 1U) << wanted;
        EXPECT_THAT(said(diagnostics), HasSubstr(wanted));
    }
}

TEST(ConfTree, SaysWhatIsWrong) {
    EXPECT_THAT(said(read("a {\n").diagnostics),
                HasSubstr(":1:1: error: this block is never closed"));
    EXPECT_THAT(said(read("}\n").diagnostics),
                HasSubstr(":1:1: error: this '}' has no matching opening brace"));
    EXPECT_THAT(said(read("~SEQ(A, 1, 3) a\n").diagnostics), HasSubstr("are not supported"));
    EXPECT_THAT(said(read("$A=b $A\n$A\n").diagnostics), HasSubstr("refers to itself"));
    const FindFiles itself = [](const std::string&, const std::string& from) {
        return std::vector<ConfFile>{{from, "include it\n"}};
    };
    EXPECT_THAT(said(read("include it\n", itself).diagnostics), HasSubstr("includes itself"));
}

}  // namespace
}  // namespace hb::keepalived
