#include "daemons/agents/hb-postgresql/server_files.hpp"

#include <gtest/gtest.h>

#include <bit>
#include <cstring>

#include "common/base/text.hpp"

namespace hb::postgresql {
namespace {

// The beginning of a pg_control that initdb of PostgreSQL 15 wrote on amd64.
std::string control_of_initdb() {
    constexpr std::string_view kHex =
        "c228aa0ff2e00d6a1405000025770d0c0100000000000000f2e00d6a00000000180750010000000018075001"
        "0000000001000000010000000100000000000000d402000000000000043500000100000000000000cc020000"
        "01000000010000000100000000000000f2e00d6a0000000000000000000000000000000000000000e8030000"
        "0000000000000000000000000000000000000000000000000000000000000000000000000000000001000000"
        "0000000064000000080000000a000000000000004000000000000000080000000000000087d6324100200000"
        "0000020000200000000000014000000020000000cc0700000008000001000000000000001ac5a5573661edc7"
        "53938a3ae00c1de0627abb9f90164c6ff5e8fbc5084db297e7e345f400000000";
    std::string bytes;
    for (std::size_t at = 0; at < kHex.size(); at += 2)
        bytes += static_cast<char>(*whole_number<int>(kHex.substr(at, 2), 16));
    return bytes;
}

TEST(PostgresqlFiles, ControlDataIsReadOnlyWithItsChecksum) {
    auto bytes = control_of_initdb();
    if constexpr (std::endian::native == std::endian::little && sizeof(void*) == 8) {
        const auto control = parse_control_data(bytes);
        ASSERT_TRUE(control);
        EXPECT_EQ(control->lineage, 7642011472967116994U);
        EXPECT_EQ(control->checkpoint, 0x1500718U);
        EXPECT_EQ(control->limits, (std::array{100, 8, 10, 0, 64}));
        EXPECT_FALSE(control->minimal_wal);
        EXPECT_TRUE(never_made_objects(*control));
    }
    EXPECT_FALSE(parse_control_data(bytes.substr(0, 200)));
    bytes[3] = 'x';
    EXPECT_FALSE(parse_control_data(bytes));
}

TEST(PostgresqlFiles, WalBehindTheCheckpointMayHaveMadeObjects) {
    EXPECT_FALSE(never_made_objects({.state = ClusterState::kInProduction, .next_oid = 13000}));
    EXPECT_FALSE(never_made_objects({.state = ClusterState::kShutDown, .next_oid = 16385}));
    EXPECT_FALSE(never_made_objects(
        {.state = ClusterState::kShutDownInRecovery, .recovered_to = 900, .next_oid = 13000}));
}

TEST(PostgresqlFiles, ThePidFileGrowsWhileTheServerStarts) {
    const std::string start = "42\n/data\n1700000000\n5432\n";
    EXPECT_EQ(parse_pid_file(start)->phase, Phase::kLaunching);
    EXPECT_EQ(parse_pid_file(start + "/tmp\n*\n1 2\nstandby \n")->phase, Phase::kStarting);
    const auto open = parse_pid_file(start + "/tmp\n*\n1 2\nready   \n");
    EXPECT_EQ(open->phase, Phase::kOpen);
    EXPECT_EQ(open->pid, 42);
    EXPECT_EQ(open->socket_directory, "/tmp");
    for (const auto& text : {std::string(), std::string("42"), "-" + start, "x" + start})
        EXPECT_FALSE(parse_pid_file(text)) << text;
}

TEST(PostgresqlFiles, ARecordThatLeavesItsSegmentIsFound) {
    constexpr Lsn kSegment = 1U << 20U;
    constexpr Lsn kLastPage = 0x1'0230'0000 - kWalPageBytes;
    EXPECT_EQ(wal_file_name(2, kLastPage, kSegment), "000000020000000100000022");
    const auto page = [](Lsn address, std::uint32_t length_at_800) {
        std::string bytes(kWalPageBytes, '\0');
        std::memcpy(&bytes[8], &address, sizeof address);
        std::memcpy(&bytes[800], &length_at_800, sizeof length_at_800);
        return bytes;
    };
    EXPECT_TRUE(leaves_segment(page(kLastPage, 0), kLastPage - 40, kSegment));
    EXPECT_FALSE(leaves_segment(page(kLastPage - kSegment, 0), kLastPage - 40, kSegment));
    EXPECT_TRUE(leaves_segment(page(kLastPage, 7400), kLastPage + 800, kSegment));
    EXPECT_FALSE(leaves_segment(page(kLastPage, 7392), kLastPage + 800, kSegment));
    EXPECT_FALSE(leaves_segment("", kLastPage - 40, kSegment));
}

}  // namespace
}  // namespace hb::postgresql
