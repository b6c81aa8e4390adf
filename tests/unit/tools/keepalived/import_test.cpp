#include "tools/keepalived/import.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/config/parser.hpp"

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
// Both files are what the suite's own parser takes, or the test fails.
Imported import_text(const std::string& text, const std::string& text_there = {}) {
    const ConfTree conf = read(text);
    EXPECT_EQ(said(conf.diagnostics), "");
    const ConfTree there = read(text_there);
    const Pair pair{"node1", "node2", text_there.empty() ? nullptr : &there, &in_usr_bin,
                    &no_files};
    Imported imported = import(conf, pair);
    config::Parsed parsed = config::parse_ha_cf(imported.ha_cf);
    config::parse_haresources(imported.haresources, parsed.settings, parsed.diagnostics);
    EXPECT_FALSE(parsed.diagnostics.has_errors())
        << said(parsed.diagnostics) << imported.ha_cf << imported.haresources;
    return imported;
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
          "\n#health VI_1 interval=1s timeout=1s fall=1 rise=1 script uptime | grep -q 0.0\n",
          " script /bin/grep -q 1 /sys/class/net/eth2/carrier\n"})
        EXPECT_THAT(got.ha_cf, HasSubstr(line));
    EXPECT_THAT(got.ha_cf, Not(HasSubstr("net/eth0/carrier"))) << "followed without a line";
    const std::string remarks = said(got.remarks);
    EXPECT_THAT(remarks, HasSubstr(":10:1: warning: load is left out: it needs a shell"));
    EXPECT_THAT(remarks, HasSubstr("note: as with keepalived, a group runs without a route"));
    EXPECT_THAT(got.ha_cf, HasSubstr("\nnotify root /usr/lib/ha-suite/hb-role @VI_1:MASTER "
                                     "/usr/local/bin/tell master\n"));
    EXPECT_THAT(remarks, HasSubstr("note: checks have no weight"));
}

TEST(Import, AScriptKeepsItsUserButRoot) {
    const Imported got = import_text(
        "global_defs {\n script_user nagios\n}\nvrrp_script a {\n script /etc/a.sh\n}\n"
        "vrrp_script b {\n script /etc/b.sh\n user root\n}\nvrrp_instance V {\n"
        " interface eth0\n virtual_ipaddress {\n 10.0.0.5/24\n }\n track_script {\n a\n b\n "
        "}\n}\n");
    EXPECT_THAT(got.ha_cf, HasSubstr("\nhealth V user=nagios interval=1s timeout=1s fall=1 rise=1 "
                                     "script /etc/a.sh\nhealth V interval=1s"));
    EXPECT_THAT(said(got.remarks), HasSubstr(":9:1: note: it ran as root, and runs as hacluster"));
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
    const std::string begin = "\nhealth V fall=1 rise=1 script /usr/bin/awk 'BEGIN{getline<\"/etc/";
    for (const char* check :
         {"a\";if($1+0<0){print;exit(1)}}'\n", "a\";if($1+0){print;exit(1)}}'\n",
          "b\";if($1+0<0){print;exit(1)}}'\n", "b\";if($1+0>0){print;exit(1)}}'\n"})
        EXPECT_THAT(got.ha_cf, HasSubstr(begin + check));
    EXPECT_THAT(said(got.remarks), HasSubstr("warning: c is not defined, and not checked"));
    EXPECT_THAT(said(got.remarks), HasSubstr("the number in /etc/a is not 0"));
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
    EXPECT_THAT(said(got.remarks), HasSubstr(":9:1: warning: 'append' has no counterpart"));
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
                                     "@G:MASTER@node2 /usr/bin/tell '' B "
                                     "@G:any@node1 /all.sh -v INSTANCE a STATE 150 "
                                     "@G:any@node2 /all.sh -v INSTANCE a STATE 100 "
                                     "@G:any /all.sh GROUP G STATE 0\n"
                                     "notify root " +
                                     program + "@G:BACKUP /g.sh 'two words' 'it'\\''s'\n"));
    EXPECT_THAT(said(got.remarks), HasSubstr(":15:1: warning: notify_fault is left out: a '#'"));
    const Imported alone = import_text(fmt::format(kNotified, 150, "A"));
    EXPECT_THAT(alone.ha_cf, HasSubstr(" @G:any /all.sh -v INSTANCE a STATE 150 "));
    EXPECT_THAT(said(alone.remarks), HasSubstr("it is told this node's priority on node2, too"));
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
    const auto conf = [](const std::string& more) {
        return "vrrp_instance a {\n interface eth0\n virtual_router_id 7\n virtual_ipaddress {\n "
               "10.0.0.5/24\n }\n" +
               more + "}\n";
    };
    return import_text(conf(here), there.empty() ? there : conf(there));
}

TEST(Import, ItGoesBackWhereKeepalivedLetsIt) {
    const auto failback = [](const std::string& here, const std::string& there) {
        const std::string ha_cf = import_pair(here, there).ha_cf;
        return ha_cf.substr(ha_cf.find("auto_failback"));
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
    EXPECT_THAT(remarks(""), HasSubstr("returns once its node is back, and 6s after a check"));
    EXPECT_THAT(remarks("nopreempt\n"), Not(HasSubstr("preempt_delay")));
}

TEST(Import, BothAddressesOfAPairStandInItsMedia) {
    const std::string to_2 = "unicast_peer {\n 10.0.0.2/24\n}\n";
    const std::string both = "\nucast eth0 10.0.0.1\nucast eth0 10.0.0.2\n";
    EXPECT_THAT(import_pair("unicast_src_ip 10.0.0.1/24\n" + to_2, {}).ha_cf, HasSubstr(both));
    EXPECT_THAT(import_pair(to_2, "unicast_peer {\n 10.0.0.1\n}\n").ha_cf, HasSubstr(both));
    EXPECT_THAT(said(import_pair(to_2, {}).remarks),
                HasSubstr("its own address is not named: add 'ucast eth0 ADDRESS', with that of "
                          "node1"));
}

TEST(Import, WhatIsMissingIsSaid) {
    EXPECT_THAT(said(import_pair("track_script {\n proxy\n}\n", {}).remarks),
                HasSubstr("warning: proxy is not defined, and not checked"));
    const std::string empty =
        "vrrp_instance b {\n interface eth0\n track_script {\n proxy\n }\n}\n";
    const Imported got = import_text("vrrp_script proxy {\n script \"pidof haproxy\"\n}\n" + empty +
                                     "vrrp_instance a {\n interface eth0\n virtual_ipaddress {\n "
                                     "10.0.0.5/24\n }\n}\n");
    EXPECT_THAT(said(got.remarks), HasSubstr("warning: b has no address: it is left out"));
    EXPECT_THAT(got.ha_cf, Not(HasSubstr("health")));
    const Imported typo = import_pair("virtual_ipaddress_excluded {\n 10.0.0.l6/24\n}\n", {});
    EXPECT_THAT(said(typo.remarks), HasSubstr("'10.0.0.l6/24' is no IP address: it is left out"));
    EXPECT_THAT(typo.haresources, HasSubstr("\nnode2 a = 10.0.0.5/24/eth0\n"));
}

TEST(Import, NothingToDo) {
    EXPECT_THAT(said(import(read("virtual_server 10.0.0.5 80 {\n}\n"),
                            {"node1", "node2", nullptr, &in_usr_bin, &no_files})
                         .remarks),
                HasSubstr("error: no vrrp_instance has"));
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
    EXPECT_EQ(tree.statements.front().value_of("b"), "7");
    EXPECT_EQ(tree.statements.at(1).at.line, 7U);
}

TEST(ConfTree, EndsWhatGrowsWithoutBounds) {
    EXPECT_THAT(said(read("$A=$A$A$A$A$A$A$A$A\n$A\n").diagnostics), HasSubstr("contains itself"));
    EXPECT_THAT(said(read(std::string(1000, '{')).diagnostics), HasSubstr("too many blocks"));
}

TEST(ConfTree, SaysWhatIsWrong) {
    EXPECT_THAT(said(read("a {\n").diagnostics), HasSubstr(":1:1: error: this block has no end"));
    EXPECT_THAT(said(read("}\n").diagnostics), HasSubstr(":1:1: error: this '}' ends no block"));
    EXPECT_THAT(said(read("~SEQ(A, 1, 3) a\n").diagnostics), HasSubstr("are not read"));
    EXPECT_THAT(said(read("$A=b $A\n$A\n").diagnostics), HasSubstr("contains itself"));
    const FindFiles itself = [](const std::string&, const std::string& from) {
        return std::vector<ConfFile>{{from, "include it\n"}};
    };
    EXPECT_THAT(said(read("include it\n", itself).diagnostics), HasSubstr("contains itself"));
}

}  // namespace
}  // namespace hb::keepalived
