#include "tools/hactl/diagnose/journal_entry.hpp"

#include <gtest/gtest.h>

namespace hb::hactl {
namespace {

bool is_believed(const char* writer, JournalFields fields,
                 std::optional<DaemonUser> user = DaemonUser{101, 102}) {
    fields.insert({{"SYSLOG_IDENTIFIER", writer}, {"HB_EVENT", "node-dead"}});
    return incident_of(fields, 0, user).has_value();
}

JournalFields from(const char* uid, const char* gid, const char* transport = "journal") {
    return {{"_UID", uid}, {"_GID", gid}, {"_TRANSPORT", transport}};
}

TEST(JournalEntry, IsBelievedOfTheUserThatItsDaemonRunsAs) {
    EXPECT_TRUE(is_believed("hb-master", from("0", "0")));
    EXPECT_TRUE(is_believed("hb-comm", from("0", "0"))) << "before it gives up its privileges";
    EXPECT_TRUE(is_believed("hb-comm", from("101", "102")));
    EXPECT_TRUE(is_believed("hb-comm", {})) << "root has imported it";
}

TEST(JournalEntry, IsNotBelievedOfAnybodyElse) {
    EXPECT_FALSE(is_believed("hb-comm", from("33", "33")));
    EXPECT_FALSE(is_believed("hb-comm", from("33", "102")));
    EXPECT_FALSE(is_believed("hb-health", from("101", "103")));
    EXPECT_FALSE(is_believed("hb-master", from("101", "102")));
    EXPECT_FALSE(is_believed("hb-comm", from("101", "102"), std::nullopt));
    EXPECT_FALSE(is_believed("hb-web", from("0", "0")));
    EXPECT_FALSE(is_believed("hb-master", from("0", "0", "syslog")));
    EXPECT_FALSE(is_believed("hb-master", {{"_TRANSPORT", "journal"}})) << "its sender is unknown";
}

}  // namespace
}  // namespace hb::hactl
