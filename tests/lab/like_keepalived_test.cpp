// Pairs of keepalived as people configure them (tests/golden/keepalived) and as its samples are,
// and what `hactl import` makes of them, each under the same fault: the same node has each address,
// before and afterwards.
#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/ha-lab/keepalived.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/ha-lab/lab/web_service.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

using Owners = std::map<std::string, unsigned>;

enum class Fault { kPowerCut, kServiceDead, kInsideDown };  // of node1

struct Pair {
    const char* name;  // the directory, or one of keepalived's own samples
    Fault fault;
    const char* service;  // what is checked: HAProxy, or a process of that name
    Owners at_rest;
    // What the importer says where the suite does it in another way on purpose.
    std::vector<const char*> notes = {};
};

void PrintTo(const Pair& pair, std::ostream* out) {
    *out << pair.name;
}

constexpr const char* kDirectory = "/etc/keepalived/";
constexpr const char* kSamples = "/usr/share/doc/keepalived/samples/keepalived.conf.";

class WithKeepalived : public ClusterTest {
  protected:
    // What the suite gets, on both nodes; answers what the admin reads.
    std::string import_files() {
        const std::vector<const char*> names = {"ha.cf", "haresources", "authkeys"};
        for (const char* name : names)
            node(1).remove_file("/etc/ha.d/" + std::string(name));
        std::string said = hactl(1, {"import", "--peer", "node2", "--libexec-dir", "/media/libexec",
                                     "--peer-file", std::string(kDirectory) + "node2.conf"});
        for (const char* name : names) {
            const std::string path = "/etc/ha.d/" + std::string(name);
            node(2).write_file(path, node(1).read_file(path), 0600);
        }
        for (const unsigned n : {1U, 2U})
            hactl(n, {"check"});
        return said;
    }
};

class LikeKeepalived : public WithKeepalived, public ::testing::WithParamInterface<Pair> {
  protected:
    void SetUp() override {
        if (!has_keepalived())
            GTEST_SKIP() << "keepalived is not installed (tools/install-deps test)";
        const std::string sample = std::string(kSamples) + GetParam().name;
        if (is_sample() && !std::filesystem::exists(sample))
            GTEST_SKIP() << "keepalived is installed without " << sample;
        prepare_cluster();
        for (const unsigned n : {1U, 2U})
            is_sample() ? write_sample(n, sample) : write_files(n);
    }

    static bool is_sample() { return std::string_view(GetParam().name).starts_with("vrrp"); }

    // The interfaces and networks that the samples name.
    void make_place_for_samples(unsigned n) {
        node(n).run({"sh", "-c",
                     "for i in eth2 eth3; do ip link add $i type veth peer name p$i; ip link set "
                     "p$i up; ip link set $i up; done; "
                     "ip addr add 192.168.100.1/24 dev eth2; ip addr add 192.168.0.2/24 dev eth3; "
                     "ip addr add 192.168.200.10" +
                         std::to_string(n) +
                         "/24 dev eth0; "
                         "ip addr add 192.168.201.10" +
                         std::to_string(n) + "/24 dev eth1"});
    }

    // A sample is the file of one node: the other one has the same, and gives way.
    void write_sample(unsigned n, const std::string& sample) {
        const std::string first = node(n).run({"awk", "$1==\"priority\"{$2+=20}1", sample}).out;
        const std::string second = node(n).run({"awk", "$1!=\"state\"", sample}).out;
        node(n).write_file(std::string(kDirectory) + "node1.conf", first);
        node(n).write_file(std::string(kDirectory) + "node2.conf", second);
    }

    // All that the case has, and its own keepalived.conf.
    void write_files(unsigned n) {
        namespace fs = std::filesystem;
        const fs::path from = source_path("tests/golden/keepalived/") + GetParam().name;
        for (const auto& entry : fs::recursive_directory_iterator(from)) {
            if (!entry.is_regular_file()) continue;
            std::ostringstream text;
            text << std::ifstream(entry.path()).rdbuf();
            node(n).write_file(kDirectory + entry.path().lexically_relative(from).string(),
                               text.str(), entry.path().extension() == ".sh" ? 0755 : 0644);
        }
    }
    // For keepalived, which ends if it is to synchronize LVS and the kernel has none.
    std::string conf_of(unsigned n) {
        return node(n)
            .run({"grep", "-v", "lvs_sync_daemon", kDirectory + node(n).name() + ".conf"})
            .out;
    }

    void start_service(unsigned n) {
        const std::string name = GetParam().service;
        if (name == "haproxy") return start_web_service(node(n));
        const std::string program = "/etc/service/" + name;
        if (!node(n).has_file(program)) node(n).make_link(program, "/usr/bin/sleep");
        node(n).spawn({program, "infinity"}, name);
    }

    void happens() {
        switch (GetParam().fault) {
            case Fault::kPowerCut:
                node(1).power_off();
                return;
            case Fault::kServiceDead:
                ASSERT_GT(node(1).kill(GetParam().service), 0U);
                return;
            case Fault::kInsideDown:
                node(1).pull(Cable::kHeartbeat, Carrier::kLost);
                return;
        }
    }

    void has(const std::string& what, const Owners& wanted) {
        const auto as_wanted = [&] {
            return std::ranges::all_of(wanted, [&](const auto& one) {
                return lab().addresses().holders(one.first) == std::set<unsigned>{one.second};
            });
        };
        cluster().wait(what, as_wanted);
        EXPECT_TRUE(stays(as_wanted, 1s)) << what << ": it does not stay so";
    }
    void compare(const std::string& suite) {
        Owners afterwards = GetParam().at_rest;
        for (auto& [address, owner] : afterwards)
            owner = 2;
        has(suite + " at rest", GetParam().at_rest);
        happens();
        has(suite + " after the fault", afterwards);
    }

    // Both hosts as they were, with nothing that runs.
    void begin_anew() {
        for (const unsigned n : {1U, 2U})
            if (node(n).is_on()) {
                if (node(n).is_pulled(Cable::kHeartbeat)) node(n).plug(Cable::kHeartbeat);
                node(n).power_off();
            }
        for (const unsigned n : {1U, 2U}) {
            node(n).boot();
            if (is_sample()) make_place_for_samples(n);
            start_service(n);
        }
    }
};

TEST_P(LikeKeepalived, TheSameNodeHasEachAddress) {
    two_owners_are_allowed();  // keepalived's; ours are looked for below
    begin_anew();
    start_keepalived(node(1), conf_of(1));
    // With nopreempt the first one keeps it.
    cluster().wait("keepalived on node1 has an address",
                   [&] { return node(1).holds(GetParam().at_rest.begin()->first); });
    start_keepalived(node(2), conf_of(2));
    compare("keepalived");

    begin_anew();
    const std::string said = import_files();
    for (const char* note : GetParam().notes)
        EXPECT_THAT(said, HasSubstr(note));
    const LabTime begin = LabClock::now();
    cluster().start_all();
    compare("the suite");
    for (const auto& [address, owner] : GetParam().at_rest)
        for (const Overlap& both : lab().addresses().overlaps(address))
            EXPECT_LT(both.from, begin) << "two kernels had " << address;
}

const Owners kOne = {{kVip, 1}};

// An address of each instance of a sample.
Owners first_has(std::initializer_list<const char*> addresses) {
    Owners all;
    for (const char* address : addresses)
        all[std::string("192.168.") + address] = 1;
    return all;
}

INSTANTIATE_TEST_SUITE_P(
    Each, LikeKeepalived,
    testing::Values(
        Pair{
            "haproxy", Fault::kServiceDead, "haproxy", kOne, {"ha-suite does not support weights"}},
        Pair{"nginx", Fault::kServiceDead, "nginx", kOne, {"check_nginx.sh stops keepalived"}},
        Pair{"active-active",
             Fault::kServiceDead,
             "haproxy",
             {{"10.77.0.101", 1}, {"10.77.0.102", 2}}},
        Pair{"router",
             Fault::kInsideDown,
             "haproxy",
             {{kVip, 1}, {"10.77.1.100", 1}, {"10.77.1.101", 1}},
             {"a group starts even if a route or rule cannot be added"}},
        Pair{"cloud", Fault::kPowerCut, "haproxy", kOne},
        Pair{"ipv6", Fault::kPowerCut, "haproxy", {{kVip, 1}, {kVipV6, 1}}},
        // In a network namespace the kernel tells keepalived nothing of processes.
        Pair{"dns", Fault::kPowerCut, "unbound", {{"10.77.0.153", 1}, {"10.77.0.154", 2}}},
        Pair{"galera", Fault::kServiceDead, "mysqld", kOne},
        Pair{"one-file",
             Fault::kInsideDown,
             "haproxy",
             {{kVip, 1}, {kVipV6, 1}},
             {"preempt_delay is ignored. After a node failure, a group fails back as soon as"}},
        Pair{"many-checks", Fault::kServiceDead, "haproxy", kOne},
        Pair{"vrrp", Fault::kPowerCut, "haproxy",
             first_has({"200.16", "200.13", "201.13", "201.16"})},
        Pair{"vrrp.sync", Fault::kPowerCut, "haproxy",
             first_has({"200.18", "201.18", "200.24", "200.19", "201.19"})},
        Pair{"vrrp.localcheck", Fault::kPowerCut, "haproxy", first_has({"200.18", "201.18"})},
        Pair{"vrrp.rules", Fault::kPowerCut, "haproxy", first_has({"200.16"})},
        Pair{"vrrp.routes", Fault::kPowerCut, "haproxy", first_has({"200.16", "200.17", "200.18"})},
        // eth1 has no address of the instance, only routes.
        Pair{"vrrp.static_ipaddress",
             Fault::kInsideDown,
             "haproxy",
             first_has({"200.20"}),
             {"move these settings to the host's own network configuration"}},
        Pair{"vrrp.lvs_syncd",
             Fault::kPowerCut,
             "haproxy",
             first_has({"200.16", "200.19", "201.19"}),
             {"virtual_server blocks are not converted, so keep running keepalived"}},
        Pair{"vrrp.scripts", Fault::kPowerCut, "haproxy",
             first_has({"200.16", "200.100", "200.101"})}),
    [](const auto& each) {
        std::string name = each.param.name;
        std::ranges::replace(name, '-', '_');
        std::ranges::replace(name, '.', '_');
        return name;
    });

// What the notify scripts of a pair are told, and in which order.
class KeepalivedScripts : public WithKeepalived {
  protected:
    // keepalived starts `notify` beside the others: each of the two has a file of its own.
    static constexpr std::array kFiles = {"/run/own", "/run/any"};
    static constexpr const char* kWorks = "/run/works";

    static std::string conf_with(int priority) {
        return fmt::format(R"(
global_defs {{
    script_user root
}}
vrrp_script works {{
    script "/usr/bin/test -e /run/works"
    interval 1
}}
vrrp_instance VI_1 {{
    interface eth0
    virtual_router_id 51
    priority {}
    advert_int 0.28
    virtual_ipaddress {{
        10.77.0.100/24
    }}
    track_script {{
        works
    }}
    notify_master "/etc/keepalived/tell.sh /run/own 'it is' master"
    notify_backup "/etc/keepalived/tell.sh /run/own backup"
    notify_fault "/etc/keepalived/tell.sh /run/own fault"
    notify_stop "/etc/keepalived/tell.sh /run/own stop" daemon
    notify "/etc/keepalived/tell.sh /run/any"
}}
)",
                           priority);
    }
    void boot_anew() {
        for (const unsigned n : {1U, 2U}) {
            if (node(n).is_on()) node(n).power_off();
            node(n).boot();
            node(n).write_file(kWorks, "yes");
            for (const char* file : kFiles)
                node(n).write_file(file, "", 0666);
        }
    }
    std::string told() {
        std::string all;
        for (const unsigned n : {1U, 2U})
            for (const char* file : kFiles)
                all += fmt::format("{} {}\n{}", node(n).name(), file, node(n).read_file(file));
        return all;
    }
    void are(const char* first, const char* second) {
        const auto is = [this](unsigned n, const std::string& state) {
            const std::string all = node(n).read_file(kFiles[1]);
            return state.empty() ? all.empty()
                                 : all.ends_with(state + (n == 1 ? "><150>\n" : "><90>\n"));
        };
        cluster().wait(fmt::format("node1 is '{}' and node2 '{}'", first, second),
                       [&] { return is(1, first) && is(2, second); });
    }
    // node1's check fails and passes again, then node1 is stopped.
    std::string play(const std::function<void(unsigned n)>& start,
                     const std::function<void()>& stop_first) {
        start(1);
        are("MASTER", "");
        start(2);
        are("MASTER", "BACKUP");
        node(1).remove_file(kWorks);
        are("FAULT", "MASTER");
        node(1).write_file(kWorks, "yes");
        are("MASTER", "BACKUP");
        stop_first();
        are("STOP", "MASTER");
        EXPECT_TRUE(stays([&] { return node(2).holds(kVip); }, 1s));
        return told();
    }
};

TEST_F(KeepalivedScripts, are_called_as_before) {
    if (!has_keepalived()) GTEST_SKIP() << "keepalived is not installed (tools/install-deps test)";
    two_owners_are_allowed();  // keepalived's
    prepare_cluster();
    for (const unsigned n : {1U, 2U})
        node(n).write_file(std::string(kDirectory) + "tell.sh",
                           "#!/bin/sh\n(printf '<%s>' \"$(id -un)\" \"$@\"; echo) >> $1\n", 0755);
    node(1).write_file(std::string(kDirectory) + "node2.conf", conf_with(90));
    boot_anew();
    const std::string before =
        play([&](unsigned n) { start_keepalived(node(n), conf_with(n == 1 ? 150 : 90)); },
             [&] { node(1).signal("keepalived", SIGTERM); });
    EXPECT_THAT(before, HasSubstr("<root></run/any><INSTANCE><VI_1><MASTER><150>"));
    EXPECT_THAT(before, HasSubstr("<daemon></run/own><stop>"));

    boot_anew();
    import_files();
    EXPECT_EQ(play([&](unsigned n) { cluster().start(n); }, [&] { cluster().stop(1); }), before);
}

// In a cloud, a script asks the provider to move the address.
TEST_F(KeepalivedScripts, move_groups_that_have_no_address) {
    prepare_cluster();
    const auto conf = [](int priority) {
        std::string text;
        for (const int id : {1, 2})
            text += fmt::format(
                "vrrp_instance V{0} {{\ninterface eth0\nvirtual_router_id {0}\npriority {1}\n"
                "advert_int 0.28\nnotify_master \"/usr/bin/touch /run/has{0}\" root\n}}\n",
                id, priority);
        return text;
    };
    node(1).write_file(std::string(kDirectory) + "keepalived.conf", conf(150));
    node(1).write_file(std::string(kDirectory) + "node2.conf", conf(90));
    EXPECT_THAT(import_files(), HasSubstr("V2 has no floating address"));
    const auto has_both = [this](unsigned n) {
        return node(n).has_file("/run/has1") && node(n).has_file("/run/has2");
    };
    cluster().start_all();
    cluster().wait("node1 has asked for both", [&] { return has_both(1); });
    EXPECT_FALSE(node(2).has_file("/run/has1") || node(2).has_file("/run/has2"));
    node(1).power_off();
    cluster().wait("node2 has asked for both", [&] { return has_both(2); });
}

}  // namespace
}  // namespace hb::lab
