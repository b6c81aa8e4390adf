#include "common/config/data_spec.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hb::config {
namespace {

using testing::AllOf;
using testing::HasSubstr;

Settings with_data(std::vector<std::string> args, std::size_t nodes = 2) {
    Settings settings;
    for (std::size_t n = 1; n <= nodes; ++n)
        settings.nodes.push_back("node" + std::to_string(n));
    settings.groups.push_back(
        {.name = "db", .resources = {{.type = "Replicated", .args = std::move(args)}}});
    return settings;
}

std::string findings_on(const Settings& settings) {
    Diagnostics diagnostics;
    check_data_specs(settings, diagnostics);
    std::string text;
    for (const Diagnostic& d : diagnostics.sorted())
        text += to_string(d);
    return text;
}

TEST(DataSpec, DrbdTakesARiskOnlyByALineOfTheAdmin) {
    const auto is_risky = [](std::vector<std::string> args, bool accept_disk_risk) {
        Settings settings = with_data(std::move(args));
        settings.accept_disk_risk = accept_disk_risk;
        return data_specs(settings).at(0).is_risky;
    };
    EXPECT_FALSE(is_risky({"drbd", "r0"}, false));
    EXPECT_TRUE(is_risky({"drbd", "r0"}, true));
    EXPECT_TRUE(is_risky({"drbd", "r0", "failover=risky"}, false));
    EXPECT_FALSE(is_risky({"drbd", "r0", "failover=safe"}, true));
    EXPECT_FALSE(is_risky({"postgresql", "15/main"}, true));
}

TEST(DataSpec, OptionsAreNoPartOfTheName) {
    const auto specs = data_specs(
        with_data({"postgresql", "15/main", "copies=2", "patience=2s", "port=5433", "link=eth1"}));
    ASSERT_EQ(specs.size(), 1U);
    EXPECT_EQ(specs[0].name, "postgresql::15/main");
    EXPECT_TRUE(specs[0].needs_two);
    EXPECT_EQ(specs[0].patience, 2s);
    EXPECT_EQ(specs[0].link, "eth1");
    EXPECT_EQ(specs[0].options, (std::map<std::string, std::string>{{"port", "5433"}}));
    EXPECT_EQ(specs[0].nodes.size(), 2U);
}

TEST(DataSpec, EveryWrongOptionIsNamedInOneRun) {
    EXPECT_THAT(
        findings_on(with_data({"postgresql", "main", "copies=3", "patiense=1s", "nodes=node1,x"})),
        AllOf(HasSubstr("error"), HasSubstr("'main' must be a PostgreSQL cluster"),
              HasSubstr("'copies=3'"),
              HasSubstr("'patiense=1s' is not valid (the known options are"),
              HasSubstr("no node 'x'")));
}

TEST(DataSpec, ALargeClusterHasToNameTheCopies) {
    EXPECT_THAT(findings_on(with_data({"journal", "x"}, 4)), HasSubstr("::nodes="));
    EXPECT_THAT(findings_on(with_data({"journal", "x", "nodes=node2,node3,node4"}, 4)),
                HasSubstr("node1 is the preferred node of this group"));
    EXPECT_EQ(findings_on(with_data({"journal", "x", "nodes=node1,node3,node4"}, 4)), "");
}

TEST(DataSpec, APairWithoutAnArbiterIsWarned) {
    Settings settings = with_data({"postgresql", "/srv/db"});
    EXPECT_THAT(findings_on(settings),
                AllOf(HasSubstr("warning"), HasSubstr("does not take over until you promote it")));
    EXPECT_THAT(findings_on(with_data({"postgresql", "/srv/db", "failover=risky"})),
                HasSubstr("writes can be lost"));
    settings.witness = WitnessHost{.host = "w"};
    EXPECT_EQ(findings_on(settings), "");
}

TEST(DataSpec, OneDatabaseIsInOneGroup) {
    Settings settings = with_data({"postgresql", "15/main"});
    settings.groups.push_back(settings.groups.front());
    EXPECT_THAT(findings_on(settings), HasSubstr("is already listed as a replicated resource"));
    settings.groups.back().resources.front().args.back() = "/var/lib/postgresql/15//main";
    EXPECT_THAT(findings_on(settings), HasSubstr("is already listed as a replicated resource"));
}

TEST(DataSpec, PostgresqlDoesNotRunAsRoot) {
    EXPECT_THAT(findings_on(with_data({"postgresql", "15/main", "user=root"})),
                HasSubstr("'user=root' is not valid (PostgreSQL cannot run as root"));
}

}  // namespace
}  // namespace hb::config
