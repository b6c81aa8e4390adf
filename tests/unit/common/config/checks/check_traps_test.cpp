// Lines that are valid, but do not do what their writer expects.
#include "common/config/checks/check_traps.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "common/config/agents/routing.hpp"
#include "common/config/check_target.hpp"
#include "common/config/checks/boot_links.hpp"
#include "common/config/checks/roots_paths.hpp"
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
    EXPECT_EQ(with("/dev/sdb1 /srv ext4 ro,noauto\n#/dev/sdb1 /srv ext4 defaults\n"), "W");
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
    EXPECT_EQ(found_by(check_unfenced_disks, files("accept_disk_risk on", disk_).settings), "");
}

TEST_F(Traps, AFenceAgentThatCannotWork) {
    const auto with = [&](const std::string& agent, const std::string& before) {
        const auto settings = [&](const std::string& name) {
            return files("stonith_host a " + name + " nodes=b:2", disk_).settings;
        };
        const auto check = [&](const Settings& fresh, Diagnostics& to) {
            check_fence_traps(fresh, settings(before), to);
        };
        return found_by(check, settings(agent));
    };
    EXPECT_EQ(with("fence_scsi", "fence_pve"), "E");
    EXPECT_EQ(with("/usr/sbin/fence_mpath", "fence_pve"), "E");
    EXPECT_EQ(with("fence_scsi", "fence_scsi"), "W");
    EXPECT_EQ(with("fence_pve", "fence_scsi"), "");
}

TEST_F(Traps, ANewResourceBeforeARunningService) {
    const auto with = [](const std::string& resources) {
        return found_by(check_start_order, files("", resources).settings,
                        files("", "web").settings);
    };
    EXPECT_EQ(with("db web"), "W");
    EXPECT_EQ(with(disk_ + " db web"), "") << "it is restarted";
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

class TrapsOnDisk : public Traps {
  protected:
    void enable(const std::string& unit, const std::string& by = "multi-user.target.wants") const {
        root_.write(unit, "x");
        root_.write(by + "/" + unit, "x");
    }
    [[nodiscard]] bool has(const std::string& name) const {
        return std::filesystem::exists(root_ / name);
    }
    // Returns the services that still start at boot afterwards.
    [[nodiscard]] std::string disable(const Parsed& given, const std::string& answer = "") const {
        for (const Event& event : remove_boot_links(boot_starts(given.settings, in_, answer)))
            EXPECT_EQ(event.id, "unit-disabled");
        std::string left;
        for (const BootStart& start : boot_starts(given.settings, in_, answer))
            left += std::filesystem::path(start.service).filename().string() + " ";
        return left;
    }
    // In both texts, {0} stands for the directory.
    [[nodiscard]] std::string exposed(const char* ha_cf, const char* resources = "") const {
        const Parsed given = files(fmt::format(fmt::runtime(ha_cf), root_.string()),
                                   fmt::format(fmt::runtime(resources), root_.string()));
        return found_by(check_roots_paths, Loaded{.settings = given.settings}, root_.string(), in_);
    }

    const TestDirectory root_;
    const AgentDirectories in_{.resource_d = root_ / "own",
                               .init_d = root_ / "init",
                               .rc_d = root_ / "hooks",
                               .hb_agent = "/bin/true",
                               .units = {root_.string()},
                               .systemd_runs = root_.string()};
};

TEST_F(TrapsOnDisk, OnlyTheUnitsOfGroupsLoseTheirStartAtBoot) {
    for (const std::string name : {"web", "real", "old", "vpn", "script", "other"})
        enable(name + ".service");
    std::filesystem::create_symlink(root_ / "real.service", root_ / "alias.service");
    for (const char* script : {"init/old", "init/vpn", "own/script"})
        root_.write(script, "#!/bin/sh\n", 0755);
    EXPECT_EQ(disable(files("", "web.service alias old vpn::one script")), "vpn.service ");
    for (const std::string name : {"web", "real", "old"})
        EXPECT_FALSE(has("multi-user.target.wants/" + name + ".service")) << name;
    for (const std::string name : {"vpn", "script", "other"})
        EXPECT_TRUE(has("multi-user.target.wants/" + name + ".service")) << name;
}

TEST_F(TrapsOnDisk, SystemdSaysWhichLinksABootFollows) {
    const std::string answer = R"(Id=graphical.target
Names=graphical.target default.target
Wants=backup.service "my\\x2dnet.target" app.target

Id=my\x2dnet.target
Names="my\\x2dnet.target"
Requires=early.service

Id=backup.service
Names=backup.service
Requires=needed.service

Id=app.target
Names=app.target
Wants=part.service
)";
    enable("early.service", "my\\x2dnet.target.requires");
    enable("needed.service", "backup.service.requires");
    enable("app.target", "graphical.target.wants");
    enable("part.service", "app.target.wants");
    enable("part.service", "sleep.target.wants");
    EXPECT_EQ(disable(files("", "early needed app.target part"), answer), "needed.service ");
    EXPECT_FALSE(has("my\\x2dnet.target.requires/early.service"));
    EXPECT_FALSE(has("graphical.target.wants/app.target"));
    EXPECT_TRUE(has("backup.service.requires/needed.service"));
    EXPECT_TRUE(has("app.target.wants/part.service"));
    EXPECT_TRUE(has("sleep.target.wants/part.service"));
}

TEST_F(TrapsOnDisk, AWrapperThatStartsAnInstanceIsToBeDisabledByTheAdmin) {
    root_.write("postfix@.service", "x");
    enable("postfix.service");
    const auto starts =
        boot_starts(files("", "postfix@-.service").settings, in_,
                    "Id=multi-user.target\nNames=multi-user.target\nWants=postfix.service\n\n"
                    "Id=postfix.service\nNames=postfix.service\nWants=postfix@-.service\n");
    ASSERT_EQ(starts.size(), 1U);
    EXPECT_TRUE(starts[0].links.empty());
    EXPECT_TRUE(starts[0].warning.contains("systemctl disable postfix.service"));
}

TEST_F(TrapsOnDisk, ATriggerOutsideTheGroupIsReportedIfItCanBeActive) {
    for (const char* name : {"app.service", "app.socket"})
        root_.write(name, "x");
    const auto with = [&](const char* line, const char* boot, const char* socket,
                          const char* service = "") {
        return found_by(
            check_triggers, files("", line).settings, in_,
            fmt::format("Id=multi-user.target\nNames=multi-user.target\nWants={}\n\n"
                        "Id=app.socket\nNames=app.socket\n{}\n\n"
                        "Id=app.service\nNames=app.service\nTriggeredBy=app.socket\n{}\n",
                        boot, socket, service));
    };
    EXPECT_EQ(with("app", "app.socket", "ActiveState=inactive"), "W");
    EXPECT_EQ(with("app", "", "ActiveState=active"), "W");
    EXPECT_EQ(with("app", "", "ActiveState=inactive"), "");
    EXPECT_EQ(with("app", "", "ActiveState=inactive", "Requires=app.socket"), "W");
    EXPECT_EQ(with("app", "", "PartOf=app.service", "Requires=app.socket"), "");
    EXPECT_EQ(with("app", "app.socket", "PartOf=app.service"), "W");
    EXPECT_EQ(with("app.socket app", "app.socket", "ActiveState=active"), "");
}

TEST_F(TrapsOnDisk, ATimerInAGroupIsReported) {
    root_.write("daily.timer", "x");
    EXPECT_EQ(found_by(check_triggers, files("", "daily.timer").settings, in_, ""), "W");
}

TEST_F(TrapsOnDisk, AnEnabledInitScriptIsReportedAndStaysEnabled) {
    for (const char* name : {"init/billing", "init/vpn"})
        root_.write(name, "#!/bin/sh\nstatus\n", 0755);
    root_.write("rc2.d/S01billing", "x");
    root_.write("rc2.d/K01vpn", "x");
    EXPECT_EQ(disable(files("", "billing vpn")), "billing ");
    EXPECT_TRUE(has("rc2.d/S01billing"));
}

TEST_F(TrapsOnDisk, WhateverRootRunsOrObeysMustHaveNoOtherWriter) {
    for (const char* name : {"open", "stack/compose.yaml", "web.service"})
        root_.write(name, "x", 0777);
    root_.write("data", "x", 0666);
    root_.write("own/good", "#!/bin/sh\n", 0755);
    root_.write("own/includes", fmt::format("#!/bin/sh\n. {}/data\n", root_.string()), 0755);
    for (const char* line :
         {"files 10.0.0.5 /etc/site test={0}/open", "files 10.0.0.5 /etc/site reload='sh {0}/data'",
          "files 10.0.0.5 /etc/site test='cd {0} && ./open'", "respawn root {0}/open",
          "notify root /bin/true; {0}/open", "env HOOK={0}/open",
          "health all user=root env=X={0}/open script /bin/true"})
        EXPECT_EQ(exposed(line), "W") << line;
    for (const char* word : {"ProviderAddress::/bin/true::{0}/open", "Compose::{0}/stack",
                             "web.service", "includes", "good::{0}/open"})
        EXPECT_EQ(exposed("", word), "W") << word;
    EXPECT_EQ(exposed("logfile {0}/data\nenv DATA={0}/data\nhealth all user=root file {0}/data\n"
                      "files 10.0.0.5 /etc/site user=daemon test='sh {0}/open'\n",
                      "Filesystem::{0}/data::{0}/open::ext4 good::{0}/data"),
              "");
}

}  // namespace
}  // namespace hb::config
