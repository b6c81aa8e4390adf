#include "common/config/resolved.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <set>

#include "common/config/checks/check_traps.hpp"
#include "common/config/groups_file.hpp"
#include "common/config/host/compose_files.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/ocf_call.hpp"
#include "common/config/parser.hpp"
#include "common/config/proofs.hpp"
#include "common/config/regroup.hpp"
#include "common/config/shared_disks.hpp"
#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

class Resolved : public testing::Test {
  protected:
    Resolved() {
        dir_.write("ocf/resource.d/heartbeat/Filesystem", "", 0755);
        dir_.write("conf/Filesystem/data", "device=LABEL=data\ndirectory=/srv\nfstype=ext4\n",
                   0644);
    }
    [[nodiscard]] Parsed parse(const std::string& lines, const std::string& ha_cf = "") const {
        Parsed parsed = parse_ha_cf("node a b\nbcast eth0\nauto_failback off\n" + ha_cf);
        parse_haresources(lines + "\n", parsed.settings, parsed.diagnostics, "haresources",
                          [&](Settings& settings) {
                              read_mount_files(settings, {.ocf_root = dir_ / "ocf",
                                                          .ocf_instances = dir_ / "conf"});
                          });
        return parsed;
    }
    [[nodiscard]] Resource resource(const std::string& word) const {
        return parse("a " + word).settings.groups.at(0).resources.at(0);
    }
    // What all checks say of a group with this mount, in a setting in which each has a complaint.
    [[nodiscard]] std::vector<std::string> findings(const std::string& mount) const {
        Parsed parsed = parse(fmt::format("a web = 10.0.0.5 {} Compose::/srv/stack\n"
                                          "b 10.0.0.6 Filesystem::LABEL=data::/mnt",
                                          mount),
                              "health web file /srv/ready\nfiles web /srv/conf\n");
        const Settings& settings = parsed.settings;
        check_unfenced_disks(settings, parsed.diagnostics);
        check_other_software(settings, {.fstab = "/dev/sdz /srv ext4 rw\nLABEL=data /x ext4 rw\n"},
                             parsed.diagnostics);
        std::vector<std::string> all;
        for (const Diagnostic& finding : parsed.diagnostics.sorted())
            all.push_back(fmt::format("{}:{} {}", finding.at.file, finding.at.line, finding.text));
        const Group& group = settings.groups.at(0);
        const Resource& stack = group.resources.at(2);
        const Settings without = parse("a web = 10.0.0.5 Compose::/srv/stack").settings;
        all.push_back(fmt::format(
            "{} {} {} {} {} {} {}", shared_disks(group).at(0).path,
            kind_of(group) == GroupKind::kSharedDisk, holds_storage(group),
            needs_its_group(group, stack), may_come_with_group(group, stack, "/srv/volume"),
            may_come_with_group(group, stack, "/opt/volume"),
            restarted_words(without.groups.at(0), group, settings).contains(stack.word)));
        return all;
    }
    [[nodiscard]] std::vector<std::string> instances(const std::string& line) const {
        const Group group = parse("a " + line).settings.groups.at(0);
        std::vector<std::string> all;
        all.reserve(group.resources.size());
        for (const Resource& each : group.resources)
            all.push_back(instance_of(group.name, each));
        return all;
    }

    const TestDirectory dir_;
    const std::string long_disk_ = "Filesystem::/dev/" + std::string(120, 'x') + "::/srv";
};

TEST_F(Resolved, EveryCheckFindsTheSameInEverySpellingOfAMount) {
    const std::vector<std::string> usual = findings("Filesystem::LABEL=data::/srv::ext4");
    // health, files, two groups, an unprotected disk in each, and each line of fstab
    ASSERT_EQ(usual.size(), 7U + 1) << testing::PrintToString(usual);
    EXPECT_EQ(usual.back(), "/dev/disk/by-label/data true true true true false true");
    const std::string named = "::device=LABEL=data::directory=/srv::fstype=ext4";
    for (const std::string& spelling : std::vector<std::string>{
             "Filesystem::-Ldata::/srv::ext4", "Filesystem::--label=data:://srv/",
             "Filesystem::directory=/srv::device=-Ldata", "Filesystem" + named,
             "ocf::heartbeat:Filesystem" + named, "ocf:heartbeat:Filesystem" + named,
             "ocf::Filesystem" + named, "ocf:Filesystem" + named, "OCF::Filesystem" + named,
             "OCF::heartbeat:Filesystem" + named, "ocf::ha-suite:Filesystem" + named,
             "OCF::Filesystem::data"})
        EXPECT_EQ(findings(spelling), usual) << spelling;
}

TEST_F(Resolved, ASpellingThatTheReleasesDidNotKnowGetsNoNewError) {
    const auto is_refused = [&](const std::string& mount) {
        return parse("a web = 10.0.0.5 " + mount, "files web /srv/conf\n").diagnostics.has_errors();
    };
    EXPECT_TRUE(is_refused("Filesystem::/dev/sdb::/srv"));
    EXPECT_FALSE(is_refused("Filesystem::device=/dev/sdb::directory=/srv"));
    EXPECT_FALSE(is_refused("ocf::Filesystem::device=/dev/sdb::directory=/srv"));
    EXPECT_FALSE(is_refused("srv.mount"));
}

TEST_F(Resolved, AUnitIsKnownWithAndWithoutItsEnding) {
    for (const char* word : {"nginx", "nginx.service"}) {
        EXPECT_EQ(unit_of(resource(word)), "nginx.service");
        EXPECT_EQ(identity_of(resource(word)), identity_of(resource("nginx")));
        EXPECT_EQ(released_identity_of(resource(word)), word);
    }
    for (const char* word : {"nginx.service", "ocf:heartbeat:nginx", "OCF::nginx::one"})
        EXPECT_EQ(service_name_of(resource(word)), "nginx");
    EXPECT_EQ(unit_of(resource("ocf::nginx")), "");
    EXPECT_EQ(config::mount_of(resource("srv-my\\x2ddata.mount")),
              Mount{.directory = "/srv/my-data"});
}

TEST_F(Resolved, ATagHasOneForm) {
    EXPECT_EQ(plain_tag("-U 12"), "UUID=12");
    EXPECT_EQ(plain_tag("--label=x"), "LABEL=x");
    EXPECT_EQ(plain_tag("/dev/sdb1"), "/dev/sdb1");
}

TEST_F(Resolved, AParameterWithASpaceIsOneError) {
    for (const char* rest : {"\"--daemon --cd /data\"", "'-a b'::user=www", "-a -b"}) {
        Parsed parsed = parse(std::string("a 10.0.0.5 ocf::anything::options=") + rest + " web");
        const std::vector<Diagnostic> found = parsed.diagnostics.sorted();
        ASSERT_EQ(found.size(), 1U) << rest;
        EXPECT_EQ(found[0].severity, Severity::kError);
        EXPECT_EQ(found[0].at.column, 12U);
    }
    EXPECT_FALSE(parse("a ocf::one::x=it's ocf::two::y=it's").diagnostics.has_errors());
}

TEST_F(Resolved, OnlyTheNamesThatCollideAreExtended) {
    EXPECT_THAT(instances("10.0.0.5 ocf::Dummy"),
                testing::ElementsAre(testing::_, "10_0_0_5-ocf__Dummy"));
    const std::vector<std::string> all = instances(long_disk_ + " ocf::one ocf::two::x=1 ocf::two");
    EXPECT_EQ(std::set(all.begin(), all.end()).size(), 4U);
    EXPECT_EQ(all.at(1), ocf_instance(long_disk_, "ocf::one"));
    for (const std::string& name : all)
        EXPECT_EQ(name.size(), 120U);
    const std::vector<std::string> alike = instances("10.0.0.5 ocf::a::x=b.c ocf::a::x=b/c");
    EXPECT_NE(alike.at(1), alike.at(2));
}

TEST_F(Resolved, AnUpgradeStopsAResourceUnderTheNameThatItShared) {
    const Settings now = parse("a " + long_disk_ + " ocf::one ocf::two").settings;
    const auto left_after = [&](const std::vector<Group>& groups) {
        Settings last;
        last.groups = parse_groups(groups_text(groups, now.nodes), now.nodes).value();
        return left_behind(last, now);
    };
    EXPECT_THAT(left_after(now.groups), testing::IsEmpty());
    std::vector<Group> released = now.groups;
    for (Resource& each : released.at(0).resources)
        each.instance.clear();
    const Group part = left_after(released).at(0);
    ASSERT_EQ(part.resources.size(), 1U);
    EXPECT_EQ(part.resources[0].word, "ocf::two");
    EXPECT_EQ(part.resources[0].instance, ocf_instance(long_disk_, "ocf::two"));
}

}  // namespace
}  // namespace hb::config
