#include "common/config/regroup.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

Settings groups(const std::string& haresources) {
    Parsed parsed = parse_ha_cf("keepalive 1s\ndeadtime 10s\nbcast eth0\nnode a b\n");
    parse_haresources(haresources, parsed.settings, parsed.diagnostics);
    for (const Diagnostic& d : parsed.diagnostics.sorted())
        EXPECT_NE(d.severity, Severity::kError) << to_string(d);
    return std::move(parsed.settings);
}

std::vector<std::string> retired(const Regrouping& change) {
    std::vector<std::string> lines;
    for (const Group& group : change.retired) {
        std::string line = group.name + ":";
        for (const Resource& resource : group.resources)
            line += ' ' + resource.word;
        lines.push_back(line);
    }
    return lines;
}

TEST(Regroup, ANamedGroupLeavesOnlyItsOldAddressBehind) {
    for (const std::string address : {"10.0.0.6/24", "10.0.0.5/25"})
        EXPECT_THAT(retired({.retired = left_behind(groups("a web = 10.0.0.5/24 nginx\n"),
                                                    groups("a web = " + address + " nginx\n"))}),
                    ElementsAre(removed_part(address) + ": 10.0.0.5/24"));
}

TEST(Regroup, NothingComesOfTheSameGroups) {
    const Settings now = groups("a 10.0.0.5 web\nb 10.0.0.6\n");
    const Regrouping change = regroup(now, groups("b 10.0.0.6\na 10.0.0.5 web\n"));
    EXPECT_THAT(change.retired, IsEmpty());
    EXPECT_THAT(change.added, IsEmpty());
    EXPECT_THAT(change.changed, IsEmpty());
    // Another preferred node is no other group.
    EXPECT_THAT(regroup(now, groups("b 10.0.0.5 web\nb 10.0.0.6\n")).changed, IsEmpty());
}

TEST(Regroup, AnOptionOfReplicatedDataStopsNothingButIsCompared) {
    const Settings before = groups("a Replicated::postgresql::15/main::copies=2 10.0.0.5\n");
    const Settings after = groups("a Replicated::postgresql::15/main 10.0.0.5\n");
    const Regrouping change = regroup(before, after);
    EXPECT_THAT(change.retired, IsEmpty());
    EXPECT_THAT(change.added, IsEmpty());
    EXPECT_THAT(change.changed, IsEmpty());
    EXPECT_NE(groups_fingerprint(before), groups_fingerprint(after));
}

TEST(Regroup, AnotherSpellingOfDrbdStopsNothing) {
    for (const std::string head : {"a 10.0.0.5 ", "a files = ", "a "}) {
        Settings old_way = groups(head + "drbddisk::r0 web\n");
        for (Resource& resource : old_way.groups.front().resources)
            resource.is_drbd = resource.type == "drbddisk";
        const Settings new_way = groups(head + "Replicated::drbd::r0::failover=risky web\n");
        // A group with another first word changes its name, in a restart of the daemons.
        if (under_other_name(old_way.groups.front(), old_way, new_way) == nullptr) {
            EXPECT_THAT(retired(regroup(old_way, new_way)), IsEmpty()) << head;
            EXPECT_THAT(retired(regroup(new_way, old_way)), IsEmpty()) << head;
        }
        EXPECT_THAT(left_behind(new_way, old_way), IsEmpty()) << head;
        EXPECT_THAT(left_behind(old_way, new_way), IsEmpty()) << head;
    }
}

TEST(Regroup, GroupsComeAndGo) {
    const Regrouping change =
        regroup(groups("a 10.0.0.5 web\nb 10.0.0.6\n"), groups("b 10.0.0.6\na 10.0.0.7\n"));
    EXPECT_THAT(retired(change), ElementsAre("10.0.0.5: 10.0.0.5 web"));
    EXPECT_THAT(change.added, ElementsAre("10.0.0.7"));
    EXPECT_TRUE(change.adds());
    EXPECT_FALSE(regroup(groups("a 10.0.0.5\nb 10.0.0.6\n"), groups("a 10.0.0.5\n")).adds());
}

TEST(Regroup, OfAGroupThatStaysTheRestIsTold) {
    const Settings before = groups("a 10.0.0.5 one two three\n");
    const auto changed = [&](const char* line) { return regroup(before, groups(line)); };
    Regrouping change = changed("a 10.0.0.5 one new three\n");
    EXPECT_THAT(retired(change), ElementsAre("10.0.0.5 (removed): two"));
    EXPECT_THAT(change.changed,
                ElementsAre(Pair("10.0.0.5", GroupChange{.gains = true, .loses = true})));
    EXPECT_TRUE(change.adds());
    change = changed("a 10.0.0.5 three\n");
    EXPECT_THAT(retired(change), ElementsAre("10.0.0.5 (removed): one two"));
    EXPECT_FALSE(change.adds());
    change = changed("a 10.0.0.5 three two one\n");
    EXPECT_THAT(change.retired, IsEmpty());
    EXPECT_THAT(change.changed, ElementsAre(Pair("10.0.0.5", GroupChange{})));
    EXPECT_THAT(changed("a 10.0.0.5 one two three four\n").retired, IsEmpty());
}

TEST(Regroup, AFileSystemThatComesOrGoesRestartsWhatStandsToItsRight) {
    const auto stopped = [](const std::string& before, const std::string& after) {
        const Regrouping change =
            regroup(groups("a 10.0.0.5 " + before + "\n"), groups("a 10.0.0.5 " + after + "\n"));
        EXPECT_TRUE(change.adds());
        return change.retired.empty() ? "" : retired(change).at(0).substr(20);
    };
    const std::string disk = "Filesystem::/dev/sdb::/srv";
    EXPECT_EQ(stopped("one two 10.0.0.6 three", "one " + disk + " two 10.0.0.6 three"),
              "two three");
    EXPECT_EQ(stopped("one", "srv.mount one"), "one");
    EXPECT_EQ(stopped(disk + " one", disk + "::xfs one"), disk + " one");
    EXPECT_EQ(stopped(disk + " one", "one"), disk + " one");
    EXPECT_EQ(stopped("one", "one " + disk), "");
    EXPECT_EQ(stopped(disk + " one", disk + " two one"), "");
}

TEST(Regroup, AFileSystemAtTheFrontRestartsTheServiceButNotTheAddress) {
    const std::string disk = "Filesystem::/dev/sdb::/srv";
    EXPECT_THAT(retired({.retired = left_behind(groups("a web = 10.0.0.5 app\n"),
                                                groups("a web = " + disk + " 10.0.0.5 app\n"))}),
                ElementsAre(removed_part(disk) + ": app"));
}

TEST(Regroup, AnOcfResourceIsStoppedUnderTheNameWithWhichItWasStarted) {
    const std::string rest = " Filesystem::/dev/sdb::/srv first ocf::Dummy last\n";
    const std::vector<Group> left =
        left_behind(groups("a web = 10.0.0.5" + rest), groups("a web = 10.0.0.6" + rest));
    EXPECT_THAT(retired({.retired = left}),
                ElementsAre("10.0.0.6 (removed): 10.0.0.5 ocf::Dummy last"));
    EXPECT_EQ(left.at(0).resources.at(1).instance, "10_0_0_5-ocf__Dummy");
    // Without a label, the new group looks only for what it can find.
    EXPECT_THAT(
        retired({.retired = left_behind(groups("a 10.0.0.5" + rest), groups("a 10.0.0.6" + rest))}),
        ElementsAre("10.0.0.5: 10.0.0.5 ocf::Dummy"));
}

TEST(Regroup, AResourceThatWasInAnotherGroupIsFound) {
    const Settings before = groups("a 10.0.0.5 web\nb 10.0.0.6 10.0.0.8/24/eth0\n");
    const auto moved = [&](const char* lines) {
        const Settings after = groups(lines);
        for (const Group& group : after.groups)
            if (const auto m = moved_into(group, layout_of(before), layout_of(after)))
                return fmt::format("{} from {}", m->word, m->from);
        return std::string();
    };
    EXPECT_EQ(moved("a 10.0.0.5\nb 10.0.0.6 10.0.0.8/24/eth0 web\n"), "web from 10.0.0.5");
    // The first resource is the group's name: this is another group.
    EXPECT_EQ(moved("a 10.0.0.7 web\nb 10.0.0.6 10.0.0.8/24/eth0\n"), "web from 10.0.0.5");
    // However the unit or the address is written.
    EXPECT_EQ(moved("a 10.0.0.5\nb 10.0.0.6 10.0.0.8/24/eth0 web.service\n"),
              "web.service from 10.0.0.5");
    EXPECT_EQ(moved("a 10.0.0.5 web IPaddr::10.0.0.8\nb 10.0.0.6\n"),
              "IPaddr::10.0.0.8 from 10.0.0.6");
    EXPECT_EQ(moved("a 10.0.0.5\nb 10.0.0.6\n"), "");
    EXPECT_EQ(moved("a 10.0.0.5 web\nb 10.0.0.6 10.0.0.8/24/eth0 web\n"), "");  // in both: an agent
    EXPECT_EQ(moved("a 10.0.0.5 10.0.0.9 web\nb 10.0.0.6 10.0.0.8/24/eth1\n"), "");
}

TEST(Regroup, TheNameOfARemovedPartIsNoGroups) {
    EXPECT_EQ(removed_part("10.0.0.5"), "10.0.0.5 (removed)");
}

TEST(Regroup, TheFingerprintIsOfGroupsAndResources) {
    const auto print = [](const char* lines) { return groups_fingerprint(groups(lines)); };
    const std::uint64_t one = print("a 10.0.0.5 web\nb 10.0.0.6\n");
    EXPECT_NE(one, 0U);
    EXPECT_EQ(one, print("b 10.0.0.6\nb 10.0.0.5 web\n"));
    EXPECT_NE(one, print("a 10.0.0.5\nb 10.0.0.6 web\n"));
    EXPECT_NE(one, print("a 10.0.0.5 web\n"));
}

TEST(Regroup, AServiceThatNowRunsOnAllNodesIsNotStopped) {
    Settings after = groups("a web = 10.0.0.5/24\n");
    after.health = parse_ha_cf("health web service nginx").settings.health;
    EXPECT_THAT(regroup(groups("a web = 10.0.0.5/24 nginx\n"), after).retired, IsEmpty());
    const Settings before = groups("a web = nginx.service 10.0.0.5/24\n");
    EXPECT_THAT(left_behind(before, after), IsEmpty());
    after.health.at(0).on_owner = true;
    EXPECT_EQ(left_behind(before, after).size(), 1U);
}

}  // namespace
}  // namespace hb::config
