// Lines that are valid, but do not do what their writer expects.
#include "common/config/check_traps.hpp"

#include <gtest/gtest.h>

#include "common/config/agents/routing.hpp"
#include "common/config/boot_links.hpp"
#include "common/config/check_target.hpp"
#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

class Traps : public ::testing::Test {
  protected:
    static Parsed files(const std::string& ha_cf, const std::string& resources = "") {
        Parsed parsed = parse_ha_cf("node a b\nucast eth0 10.0.0.2\nauto_failback on\n" + ha_cf);
        parse_haresources("a 10.0.0.5 " + resources + "\n", parsed.settings, parsed.diagnostics);
        EXPECT_FALSE(parsed.diagnostics.has_errors()) << ha_cf << resources;
        return parsed;
    }
    // Returns one letter for each finding of a check: E for an error, W for any other.
    static std::string found_by(auto check, const auto&... arguments) {
        Diagnostics all;
        check(arguments..., all);
        std::string letters;
        for (const Diagnostic& finding : all.sorted())
            letters += finding.severity == Severity::kError ? 'E' : 'W';
        return letters;
    }
    const std::string disk_ = "Filesystem::/dev/sdb1::/srv::ext4";
};

TEST_F(Traps, AFileSystemThatFstabMountsAtBoot) {
    const auto with = [&](const char* fstab) {
        return found_by(check_other_software, files("", disk_).settings, HostTexts{.fstab = fstab});
    };
    EXPECT_EQ(with("/dev/sda1 / ext4 defaults\n\nUUID=1\t/srv/ ext4 defaults 0 2\n"), "W");
    EXPECT_EQ(with("/dev/sdb1 /mnt ext4 defaults\n"), "W");
    EXPECT_EQ(with("/dev/sdb1 /srv ext4 ro,noauto\n#/dev/sdb1 /srv ext4 defaults\n"), "");
}

TEST_F(Traps, ASerialLinkOnTheConsole) {
    const HostTexts host{.consoles = "ttyS0                -W- (EC p a)    4:64\n"};
    EXPECT_EQ(found_by(check_other_software, files("serial /dev/ttyS0").settings, host), "W");
    EXPECT_EQ(found_by(check_other_software, files("serial /dev/ttyS1").settings, host), "");
}

TEST_F(Traps, ARoutedAddressThatFrrFilters) {
    const auto with = [](const char* frr) {
        return found_by(check_other_software, files("", "RoutedAddress::192.0.2.1").settings,
                        HostTexts{.frr = frr});
    };
    EXPECT_EQ(with("ip prefix-list ha-suite permit 192.0.2.10/32\n"), "W");
    EXPECT_EQ(with("ip prefix-list ha-suite seq 5 permit 192.0.2.1/32\n"), "");
    EXPECT_EQ(with("ip prefix-list ha-suite permit 192.0.2.0/24 le 32\n"), "");
    EXPECT_EQ(with(""), "");
}

TEST_F(Traps, ANodeThatIsListedAsAnOutsider) {
    HostFacts host;
    host.interfaces.emplace_back().mac = *MacAddress::parse("02:00:00:00:00:01");
    const auto with = [&](const char* line, const char* before) {
        const Parsed now = files(line);
        return found_by(check_outsiders, now.settings, files(before).settings, now.places, host);
    };
    EXPECT_EQ(with("gate_ignore 02:00:00:00:00:01", ""), "E");
    EXPECT_EQ(with("gate_ignore 02:00:00:00:00:01", "gate_ignore 02:00:00:00:00:01"), "W");
    EXPECT_EQ(with("gate_ignore 02:00:00:00:00:02", ""), "");
    EXPECT_EQ(with("ping 10.0.0.2 10.0.0.254", ""), "W");
}

TEST_F(Traps, ADiskWithoutFencing) {
    EXPECT_EQ(found_by(check_unfenced_disks, files("", disk_).settings), "W");
    EXPECT_EQ(found_by(check_unfenced_disks, files("stonith_host * meatware a b", disk_).settings),
              "");
    EXPECT_EQ(found_by(check_unfenced_disks, files("", "Filesystem::s:/x::/x::nfs").settings), "");
}

TEST_F(Traps, ANewResourceBeforeARunningService) {
    const auto with = [](const std::string& resources) {
        return found_by(check_start_order, files("", resources).settings,
                        files("", "web").settings);
    };
    EXPECT_EQ(with(disk_ + " web"), "W");
    EXPECT_EQ(with("web " + disk_), "");
    EXPECT_EQ(with("10.0.0.6 web"), "");
}

TEST_F(Traps, AMisspeltKeywordOfARoute) {
    for (const char* bad : {"default,vai,10.0.0.1", "[fd00::/64,dev,eth0,onlnik]",
                            "from,10.0.0.0/8,tabel,7,priority,9"})
        EXPECT_NE(misspelt_keyword(bad), "") << bad;
    for (const char* good :
         {"default,dev,vai,tab,tabel,proto,static", "not,from,all,pref,9", "default,later_word,1",
          "default,via,inet6,fd00::1,mtu,lock,1400", "10.0.0.0/8,encap,ip,dst,10.0.0.1,ttl,3"})
        EXPECT_EQ(misspelt_keyword(good), "") << good;
}

TEST_F(Traps, ChecksKnowLocalhost) {
    for (const std::string target :
         {"tcp localhost:53", "http http://localhost:53/", "dns localhost x"})
        EXPECT_EQ(server_of(files("health all " + target).settings.health.at(0))->endpoint(),
                  "127.0.0.1:53");
}

TEST_F(Traps, APasswordThatACommentCuts) {
    const auto findings = [](const std::string& end) {
        return files("stonith_host a external/ipmi b 10.0.0.9 admin " + end)
            .diagnostics.sorted()
            .size();
    };
    EXPECT_EQ(findings("se#cret"), findings("se #cret") + 1);
}

TEST_F(Traps, OnlyTheUnitsOfGroupsLoseTheirStartAtBoot) {
    const TestDirectory root;
    const AgentDirectories in{.resource_d = root / "own",
                              .init_d = root / "init",
                              .units = {root.string()},
                              .systemd_runs = root.string()};
    for (const std::string name : {"web", "real", "old", "vpn", "script", "other"}) {
        root.write(name + ".service", "x");
        root.write("multi-user.target.wants/" + name + ".service", "x");
    }
    std::filesystem::create_symlink(root / "real.service", root / "alias.service");
    for (const char* script : {"init/old", "init/vpn", "own/script"})
        root.write(script, "#!/bin/sh\n", 0755);
    const Settings settings = files("", "web.service alias old vpn::one script").settings;
    EXPECT_EQ(std::ranges::count(remove_boot_links(settings, in), "unit-disabled", &Event::id), 3);
    EXPECT_TRUE(remove_boot_links(settings, in).empty());
    for (const char* name : {"web", "alias", "real", "old"})
        EXPECT_FALSE(find_unit(name, in).value().is_enabled) << name;
    for (const char* name : {"vpn", "script", "other"})
        EXPECT_TRUE(find_unit(name, in).value().is_enabled) << name;
}

}  // namespace
}  // namespace hb::config
