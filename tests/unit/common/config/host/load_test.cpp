#include "common/config/host/load.hpp"

#include <gtest/gtest.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "common/config/checks/check_exposure.hpp"
#include "common/config/checks/check_system.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/host/drbd_words.hpp"
#include "tests/ha-lab/lab/paths.hpp"
#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

namespace fs = std::filesystem;

class Directory : public testing::Test {
  protected:
    Directory() {
        write("ha.cf", "node node1 node2\nbcast eth1\nauto_failback on\n");
        write("haresources", "node1 10.77.0.100/24\n");
        write("authkeys", "auth 1\n1 blake2b secret\n", 0600);
    }
    void write(const std::string& name, const std::string& text, mode_t mode = 0644) const {
        files_.write(name, text, mode);
    }
    static std::string listing(const std::vector<Diagnostic>& diagnostics) {
        std::string all;
        for (const Diagnostic& d : diagnostics)
            all += to_string(d) + "\n";
        return all;
    }
    std::string load() { return listing(load_directory(dir_, "node1").diagnostics); }

    // Tests of ownership need a file that is root's; elsewhere the loader rightly refuses.
    static bool is_root() { return ::geteuid() == 0; }

    const TestDirectory files_;
    const std::string dir_ = files_.string();
};

TEST_F(Directory, IsLoaded) {
    if (!is_root()) GTEST_SKIP() << "needs a file of root's";
    const Loaded loaded = load_directory(dir_, "NODE2");
    EXPECT_TRUE(loaded.ok()) << listing(loaded.diagnostics);
    EXPECT_EQ(loaded.own_node, "node2");
    EXPECT_EQ(loaded.self, node_id(1));
    EXPECT_EQ(loaded.settings.groups.size(), 1u);
    EXPECT_EQ(loaded.keys.keys.at(1).key, "secret");
}

TEST_F(Directory, NodeinfoOverridesTheHostName) {
    write("nodeinfo", "  Node2 \nnode1\n");
    EXPECT_EQ(load_directory(dir_).own_node, "node2");
    write("nodeinfo", "\xef\xbb\xbfnode1\r\n");
    EXPECT_EQ(load_directory(dir_).own_node, "node1");
}

TEST_F(Directory, AllErrorsOfAllFilesInOneRun) {
    if (!is_root()) GTEST_SKIP() << "needs a file of root's";
    write("ha.cf", "node node1 node2\nbcast eth1\nauto_failback maybe\n");
    write("haresources", "node7 apache\n");
    write("authkeys", "auth 2\n1 blake2b secret\n", 0600);
    EXPECT_EQ(load(),
              "ha.cf:3:15: error: auto_failback: 'maybe' is not a valid value; the choices are on, "
              "off, legacy\n"
              "haresources:1:1: error: Bad nodename in haresources [node7]: each line must begin "
              "with a node name from ha.cf; did you mean 'node1'?\n"
              "authkeys:1:6: error: Auth Key [2] not found in keyfile. The 'auth' line must give "
              "the number of a key that is listed in this file\n");
}

TEST_F(Directory, MissingFilesAreNamedAllOfThem) {
    for (const char* name : {"ha.cf", "haresources", "authkeys"})
        fs::remove(dir_ + "/" + name);
    const std::string got = load();
    for (const char* name : {"ha.cf", "haresources", "authkeys"})
        EXPECT_NE(got.find(std::string(name) + ": error: Cannot open [" + dir_ + "/" + name +
                           "]: No such file or directory"),
                  std::string::npos)
            << got;
}

TEST_F(Directory, OpenKeysAreRefused) {
    if (!is_root()) GTEST_SKIP() << "needs a file of root's";
    for (const mode_t mode : {0604u, 0640u, 0620u, 0602u, 0601u, 0610u, 0666u}) {
        ::chmod((dir_ + "/authkeys").c_str(), mode);
        EXPECT_EQ(load(), "authkeys: error: Bad permissions on keyfile [" + dir_ +
                              "/authkeys], 600 recommended.\n")
            << mode;
        EXPECT_FALSE(load_authkeys(dir_).ok());
    }
    ::chmod((dir_ + "/authkeys").c_str(), 0400);
    EXPECT_EQ(load(), "");
    EXPECT_TRUE(load_authkeys(dir_).ok());
}

TEST_F(Directory, KeysOfAnotherUserAreRefused) {
    if (!is_root()) GTEST_SKIP() << "needs to give a file away";
    ASSERT_EQ(::chown((dir_ + "/authkeys").c_str(), 12345, 0), 0);
    EXPECT_EQ(load(), "authkeys: error: Bad permissions on keyfile [" + dir_ +
                          "/authkeys]: it belongs to user 12345, not to root\n");
}

TEST_F(Directory, WhatIsNoFileIsNotWaitedFor) {
    fs::remove(dir_ + "/ha.cf");
    ASSERT_EQ(::mkfifo((dir_ + "/ha.cf").c_str(), 0600), 0);
    EXPECT_NE(load().find("ha.cf: error: [" + dir_ + "/ha.cf] is not a file"), std::string::npos);
    fs::remove(dir_ + "/ha.cf");
    write("ha.cf", std::string(2 * 1024 * 1024, '#'));
    EXPECT_NE(load().find("is larger than 1024 KiB"), std::string::npos);
}

TEST_F(Directory, InterfacesThatAreNotHereAreNamedOnce) {
    const AgentDirectories nowhere{.resource_d = dir_ + "/none", .init_d = dir_ + "/none"};
    Settings s = parse_ha_cf(
                     "node node1\nbcast no-such-eth\nucast no-such-eth 10.0.0.2\n"
                     "bcast \"lo\"\n")
                     .settings;
    Diagnostics found;
    parse_haresources("node1 10.0.0.5/24/no-such-eth 10.0.0.6/24/lo,\n", s, found);
    check_system(s, nowhere, found);
    const std::vector<Diagnostic> all = found.sorted();
    ASSERT_EQ(all.size(), 3u) << listing(all);
    for (const Diagnostic& d : all) {
        EXPECT_EQ(d.severity, Severity::kWarning);
        EXPECT_TRUE(d.text.starts_with("there is no interface '")) << d.text;
    }
    const auto advises = [](const Diagnostic& d) {
        return d.text.ends_with(". Write lo, without quotes or commas");
    };
    EXPECT_EQ(std::ranges::count_if(all, advises), 2) << listing(all);
    EXPECT_FALSE(found.has_errors()) << "they may come";
    check_any_medium(s, found);
    EXPECT_TRUE(found.has_errors());
}

class DrbdWords : public Directory {
  protected:
    DrbdWords() {
        write("ha.cf",
              "node node1 node2\nbcast eth1\nauto_failback on\nrespawn hacluster "
              "/usr/lib/heartbeat/dopd -d\n");
    }
    // Returns the names of the replicated data.
    std::string built_in(const std::string& haresources) {
        write("haresources", haresources);
        const Loaded loaded = load_directory(dir_, "node1");
        Diagnostics found;
        check_drbd_words(loaded.settings, agent_directories(dir_), found);
        said_ = listing(loaded.diagnostics) + listing(found.sorted());
        std::string names;
        for (const DataSpec& spec : data_specs(loaded.settings))
            names += spec.name + " ";
        return names;
    }
    std::string said_;
};

TEST_F(DrbdWords, AreBuiltInAlsoBesideTheScriptOfDrbdUtils) {
    EXPECT_EQ(built_in("node1 drbddisk::r0 datadisk::drbd1\n"), "drbd::r0 drbd::drbd1 ");
    EXPECT_FALSE(said_.contains("dopd")) << said_;
    EXPECT_TRUE(said_.contains("if the primary of drbd::r0 dies")) << said_;
    write("resource.d/drbddisk",
          "#!/bin/bash\n# This script is inteded to be used as resource script by heartbeat\n"
          "# Copright 2003-2008 LINBIT Information Technologies\n",
          0755);
    EXPECT_EQ(built_in("node1 drbddisk\n"), "drbd::all ");
}

TEST_F(DrbdWords, GiveWayToTheScriptOfAnAdmin) {
    write("resource.d/drbddisk", "#!/bin/sh\n", 0755);
    EXPECT_EQ(built_in("node1 drbddisk::r0\n"), "");
    EXPECT_TRUE(said_.contains("ha.cf:4:19: warning: dopd is not started")) << said_;
    EXPECT_TRUE(
        said_.contains("haresources:1:7: warning: drbddisk cannot use the built-in DRBD driver"))
        << said_;
}

TEST_F(DrbdWords, MustNotNameAResourceTwice) {
    built_in("node1 drbddisk::r0\nnode2 Replicated::drbd::r0\n");
    EXPECT_TRUE(said_.contains(
        "haresources:2:7: error: drbd::r0 is already listed as a replicated resource"))
        << said_;
    built_in("node1 drbddisk\nnode2 drbddisk::r1\n");
    EXPECT_TRUE(said_.contains("haresources:2:7: error: two DRBD entries overlap")) << said_;
}

TEST_F(DrbdWords, NeedNoSecretKey) {
    write("authkeys", "auth 1\n1 crc\n", 0600);
    built_in("node1 drbddisk::r0\n");
    EXPECT_FALSE(said_.contains("replicated data")) << said_;
}

TEST(Unit, IsOrderedAfterWhatHeartbeatsUnitIs) {
    std::ifstream unit(source_path("systemd/ha-suite.service.in"));
    std::string after;
    for (std::string line; std::getline(unit, line);)
        if (line.starts_with("After=")) after += " " + line.substr(line.find('=') + 1) + " ";
    EXPECT_TRUE(after.contains(" network.target ")) << after;
    EXPECT_TRUE(after.contains(" drbd.service ")) << after;
}

TEST_F(Directory, SystemIsAskedForScriptsProgramsAndUsers) {
    write("resource.d/apache", "#!/bin/sh\n", 0755);
    write("resource.d/not-executable", "#!/bin/sh\n", 0644);
    write("init.d/smb", "#!/bin/sh\n", 0755);
    const AgentDirectories directories{
        .resource_d = dir_ + "/resource.d", .init_d = dir_ + "/init.d", .units = {dir_ + "/units"}};
    Parsed parsed = parse_ha_cf(
        "respawn root /bin/sh -c true\nrespawn nobody-of-this-name /no/such/program x\n"
        "respawn nobody-of-this-name /no/heartbeat/ipfail\n"
        "respawn nobody-of-this-name /no/heartbeat/ccm\nauto_failback on\nping 10.0.0.254\n");
    Settings& s = parsed.settings;
    s.nodes = {"node1"};
    Diagnostics found;
    parse_haresources("node1 10.0.0.1 IPaddr2::10.0.0.2 apache::x smb not-executable nowhere\n", s,
                      found);
    check_system(s, directories, found);
    const std::string where = ". It is not in " + directories.resource_d + " or " +
                              directories.init_d + ", and no systemd unit has that name\n";
    EXPECT_EQ(listing(found.sorted()),
              "ha.cf:2:29: error: Invalid uid [nobody-of-this-name] specified for client child. "
              "The user on a 'respawn' line must exist on this host\n"
              "ha.cf:2:29: error: Client child command [/no/such/program] is not executable. The "
              "program on a 'respawn' line must exist and have execute permission\n"
              "haresources:1:48: error: Cannot locate resource script not-executable" +
                  where + "haresources:1:63: error: Cannot locate resource script nowhere" + where);
}

TEST_F(Directory, WrongProgramsOfLinesAreNamedWithoutTheirArguments) {
    write("hb-message", "#!/bin/sh\n", 0755);
    write("ha.cf", "health all script \"/bin/echo -p MARKER\"\nnotify " + dir_ +
                       "/hb-message https://h/MARKER\n");
    Diagnostics found;
    check_system(load_directory(dir_, "node1").settings, agent_directories(dir_), found);
    const std::string said = listing(found.sorted());
    EXPECT_TRUE(
        said.contains("[/bin/echo ...] is not executable, because the quotes make the arguments "
                      "part of the program's name. Remove the quotes"))
        << said;
    EXPECT_TRUE(said.contains("hb-message cannot send messages")) << said;
    EXPECT_FALSE(said.contains("MARKER")) << said;
}

TEST_F(Directory, LinesOfMessagesThatCannotArriveAreNamed) {
    write("hb-message", "#!/bin/sh\n", 0755);
    write("plain", "");
    for (const auto& [words, expected] : std::vector<std::pair<std::string, std::string>>{
             {"webook https://h/MARKER", "the method 'webook' is unknown; did you mean 'webhook'?"},
             {"webhook htps://h/MARKER", "its URL is not of the form"},
             {"ntfy https:/h/MARKER", "its URL is not of the form"},
             {"mail https://h/MARKER", "the mail address must have the form"},
             {"webhook https://h/MARKER || true", "hides the exit status of hb-message"},
             {"nagios h 'a;b' /nowhere/cmd", "does not allow ';'"},
             {"nagios h s /nowhere/cmd", "[/nowhere/cmd] does not exist"},
             {"nagios h s " + dir_ + "/plain", "is not a named pipe"}}) {
        write("ha.cf", "notify " + dir_ + "/hb-message " + words + "\n");
        Diagnostics found;
        check_system(load_directory(dir_, "node1").settings, agent_directories(dir_), found);
        const std::string said = listing(found.sorted());
        EXPECT_TRUE(said.contains(expected) && !said.contains("MARKER")) << words << ": " << said;
    }
}

TEST_F(Directory, RoleScriptsThatWouldNeverBeCalledAreNamed) {
    write("hb-role", "#!/bin/sh\n", 0755);
    write("haresources", "node1 web = 10.0.0.5\n");
    const auto said_of = [&](const std::string& words) {
        write("ha.cf", "node node1 node2\nbcast eth1\nnotify " + dir_ + "/hb-role " + words + "\n");
        Diagnostics found;
        check_system(load_directory(dir_, "node1").settings, agent_directories(dir_), found);
        return listing(found.sorted());
    };
    EXPECT_FALSE(said_of("@web:MASTER /bin/true @web:any@node2 /nowhere").contains("hb-role"));
    EXPECT_TRUE(said_of("@wbe:MASTER /bin/true").contains("has no group 'wbe'"));
    EXPECT_TRUE(said_of("@web:master /bin/true").contains("must have the form @GROUP:STATE"));
    EXPECT_TRUE(said_of("@web:MASTER@node7 /bin/true").contains("has no node 'node7'"));
    EXPECT_TRUE(said_of("@web:MASTER /nowhere").contains("cannot run /nowhere"));
}

TEST_F(Directory, AMountPointBehindAnotherUsersLinkIsNamed) {
    const std::string link = dir_ + "/link";
    write("haresources", "node1 10.0.0.5 Filesystem::/dev/sdb::" + link + "::ext4\n", 0644);
    ASSERT_EQ(::symlink(".", link.c_str()), 0);
    const auto is_named = [&] {
        Diagnostics found;
        check_exposure(load_directory(dir_, "node1"), dir_, found);
        return listing(found.sorted()).contains(link);
    };
    EXPECT_FALSE(is_named());
    if (::lchown(link.c_str(), 65534, 65534) != 0) GTEST_SKIP() << "needs to give a file away";
    EXPECT_TRUE(is_named());
}

TEST_F(Directory, LocalDataMayBelongToAnyUser) {
    write("rows", "", 0666);
    write("ha.cf", "node node1 node2\nbcast eth1\nlocal_data " + dir_ + "/rows\n", 0644);
    Diagnostics found;
    check_exposure(load_directory(dir_, "node1"), dir_, found);
    EXPECT_FALSE(listing(found.sorted()).contains("/rows")) << listing(found.sorted());
}

TEST_F(Directory, WhatLetsOthersInIsNamed) {
    write("check", "#!/bin/sh\n", 0777);
    write("ha.cf", "node node1 node2\nbcast eth1\nhealth all script " + dir_ + "/check\n", 0666);
    write("authkeys", std::string(kRotationMark) + "2\nauth 1\n1 blake2b HI!\n", 0600);
    Diagnostics found;
    check_exposure(load_directory(dir_, "node1"), dir_, found);
    const std::string said = listing(found.sorted());
    for (const std::string& wanted :
         {"chmod o-w " + dir_ + "/check", "chmod o-w " + dir_ + "/ha.cf",
          std::string("key 1 might be guessed"), std::string("'hactl key rotate' was interrupted")})
        EXPECT_TRUE(said.contains(wanted)) << said;
    EXPECT_FALSE(said.contains("haresources")) << said;
}

}  // namespace
}  // namespace hb::config
