// Where a scheduled job may run.
#include "tools/hactl/operate/here.hpp"

#include <gtest/gtest.h>

namespace hb::hactl {
namespace {

std::string where_job_runs(const std::string& name, const std::string& interface,
                           const char* address, bool is_mounted = true) {
    const std::string text = config::signs_text(config::signs_of_groups(
        "a web = 10.0.0.5/24\n"
        "a app = drbddisk::r0 Filesystem::/dev/drbd0::/srv::ext4 nginx IPv6addr::fd00::6/64\n"
        "b 10.0.0.7/24 squid\n"
        "b bgp = RoutedAddress::192.0.2.1\n"
        "b worker = worker.service\n"
        "b tunnel::password=hunter2 10.0.0.8/24\n"));
    EXPECT_FALSE(text.contains("hunter2"));
    const Result<bool> is_here = is_group_here(
        config::parse_signs(text).value(), name,
        {{.name = interface, .addresses = {{*IpAddress::parse(address)}}}},
        [&](const std::string& directory) { return is_mounted && directory == "/srv"; });
    return !is_here ? "error" : *is_here ? "here" : "not here";
}

TEST(GroupHere, NeedsEveryAddressAndFileSystem) {
    EXPECT_EQ(where_job_runs("web", "eth0", "10.0.0.5"), "here");
    EXPECT_EQ(where_job_runs("web", "eth0", "10.0.0.1"), "not here");
    EXPECT_EQ(where_job_runs("app", "eth0", "fd00::6"), "here");
    EXPECT_EQ(where_job_runs("app", "eth0", "fd00::6", false), "not here");
    EXPECT_EQ(where_job_runs("app", "eth0", "10.0.0.5"), "not here");
    EXPECT_EQ(where_job_runs("10.0.0.7", "eth0", "10.0.0.7"), "here");
    EXPECT_EQ(where_job_runs("tunnel::password=hunter2", "eth0", "10.0.0.8"), "here");
}

TEST(GroupHere, IsNotWhereAHostOnlyAcceptsTheAddress) {
    EXPECT_EQ(where_job_runs("web", "ha-drain0", "10.0.0.5"), "not here");
    EXPECT_EQ(where_job_runs("web", "lo", "10.0.0.5"), "not here");
    EXPECT_EQ(where_job_runs("bgp", "lo", "192.0.2.1"), "here");
}

TEST(GroupHere, IsAnErrorRatherThanAJobThatNeverRuns) {
    EXPECT_EQ(where_job_runs("wbe", "eth0", "10.0.0.5"), "error");
    EXPECT_EQ(where_job_runs("worker", "eth0", "10.0.0.5"), "error");
}

TEST(GroupHere, NeedsAFileThatItUnderstands) {
    for (const char* text :
         {"", "{}", R"({"version":2,"groups":[]})", R"({"version":1,"groups":[1]})"})
        EXPECT_FALSE(config::parse_signs(text)) << text;
}

}  // namespace
}  // namespace hb::hactl
