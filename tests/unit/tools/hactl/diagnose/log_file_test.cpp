#include "tools/hactl/diagnose/log_file.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "common/log/format.hpp"

namespace hb::hactl {
namespace {

constexpr std::int64_t kLoggedAt = 1'798'000'000;  // shortly before the end of a year
const Event kLoggedEvent{"node-dead", Level::kWarn, "node node2: is dead", {}};

TEST(LogFile, BothFormsAreReadBackAlsoInTheNextYear) {
    const log::LineContext context{
        .daemon = "hb-membership", .host = "node1", .pid = 7, .seconds = kLoggedAt};
    for (const std::string& line : {log::syslog_style_line(kLoggedEvent, context),
                                    log::classic_line(kLoggedEvent, context)}) {
        const Incident read =
            incident_of_line(line, (kLoggedAt + 3'000'000) * 1000).value_or(Incident{});
        EXPECT_EQ(read.at_ms, kLoggedAt * 1000) << line;
        EXPECT_EQ(read.event.text, kLoggedEvent.text);
        EXPECT_EQ(read.event.level, Level::kWarn);
    }
}

TEST(LogFile, OtherLinesAreSkipped) {
    for (const char* line : {"", "Dec 23 04:26:40", "Dec 23 04:26:40 node1 cron: [7]: WARN: x",
                             "Dec 23 04:26:40 node1 hb-comm: [7]: info: x", "hb-comm[7]: WARN: x"})
        EXPECT_FALSE(incident_of_line(line, kLoggedAt * 1000)) << line;
}

TEST(LogFile, SaysWhereARotatedFileBegins) {
    const auto line_at = [](const Event& event, std::int64_t seconds) {
        return log::classic_line(
                   event, {.daemon = "hb-comm", .host = "node1", .pid = 7, .seconds = seconds}) +
               "\n";
    };
    const std::string text = line_at({"link-up", Level::kInfo, "up", {}}, kLoggedAt) +
                             line_at(kLoggedEvent, kLoggedAt + 1) +
                             line_at(kLoggedEvent, kLoggedAt + 2);
    const std::int64_t first_ms = kLoggedAt * 1000;
    const auto read = [&](const std::string& content, std::int64_t since_ms, std::size_t most) {
        std::istringstream file(content);
        return incidents_in_log(file, since_ms, first_ms + 9000, most);
    };
    EXPECT_EQ(read(text, first_ms, 9).incidents.size(), 2U);
    EXPECT_FALSE(read(text, first_ms, 9).begins_ms);
    EXPECT_EQ(read(text, 0, 9).begins_ms, first_ms);
    EXPECT_EQ(read(text, 0, 1).begins_ms, first_ms + 2000);
    EXPECT_EQ(read("", 0, 9).begins_ms, first_ms + 9000) << "the file was truncated";
}

}  // namespace
}  // namespace hb::hactl
