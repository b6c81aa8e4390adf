#include "common/config/compare.hpp"

#include <gmock/gmock.h>

#include "common/config/parser.hpp"

namespace hb::config {
namespace {

constexpr const char* kHaCf = "node a b\nkeepalive 1s\ndeadtime 10s\nbcast eth0\n";
constexpr const char* kGroups = "a 10.0.0.5/24/eth0 web\nb 10.0.0.6/24/eth0\n";
constexpr const char* kKeys = "auth 1\n1 hmac-sha256 secret-one\n";

struct Files {
    std::string ha_cf = kHaCf;
    std::string haresources = kGroups;
    std::string authkeys = kKeys;
};

std::vector<std::string> differences(const Files& a, const Files& b) {
    const auto parse = [](const Files& files, AuthKeys& keys) {
        Parsed parsed = parse_ha_cf(files.ha_cf);
        parse_haresources(files.haresources, parsed.settings, parsed.diagnostics);
        const ParsedKeys parsed_keys = parse_authkeys(files.authkeys);
        EXPECT_TRUE(parsed.ok() && parsed_keys.ok());
        keys = parsed_keys.keys;
        return parsed.settings;
    };
    AuthKeys keys_a, keys_b;
    const Settings settings_a = parse(a, keys_a), settings_b = parse(b, keys_b);
    std::vector<std::string> texts;
    for (const Diagnostic& d : compare({"a", settings_a, keys_a}, {"b", settings_b, keys_b}))
        texts.push_back(to_string(d));
    return texts;
}

TEST(Compare, TheSameInOtherWordsIsNoDifference) {
    EXPECT_THAT(differences({}, {.ha_cf = "node a\nnode b\nbcast eth0\nkeepalive 1000ms\n"
                                          "deadtime 10\nwarntime 5\n"}),
                testing::IsEmpty());
}

TEST(Compare, ATimeIsAWarningWhatIsEachNodesOwnANote) {
    EXPECT_THAT(
        differences({.ha_cf = std::string(kHaCf) + "watchdog /dev/watchdog\n"},
                    {.ha_cf = "node a b\nkeepalive 2s\ndeadtime 10s\nwarntime 5s\nbcast eth1\n"}),
        testing::ElementsAre(
            "ha.cf: note: the setting 'bcast' is 'eth0' on a, and 'eth1' on b",
            "ha.cf: warning: the setting 'keepalive' is '1s' on a, and '2s' on b",
            "ha.cf: note: the setting 'watchdog' is '/dev/watchdog' on a, and not given on b"));
}

TEST(Compare, TheOrderOfNodesCounts) {
    EXPECT_THAT(
        differences({}, {.ha_cf = "node b a\nkeepalive 1s\ndeadtime 10s\nbcast eth0\n"}),
        testing::ElementsAre("ha.cf: error: the node list is 'a', 'b' on a, and 'b', 'a' "
                             "on b. Nodes can communicate only if their lists are the same"));
}

TEST(Compare, GroupsByTheirNames) {
    EXPECT_THAT(differences({}, {.haresources = "a 10.0.0.5/24/eth0 db\nb 10.0.0.7/24/eth0\n"}),
                testing::ElementsAre(
                    "haresources: error: group 10.0.0.5/24/eth0 is defined as 'a 10.0.0.5/24/eth0 "
                    "web' on a, and 'a 10.0.0.5/24/eth0 db' on b. The definition must be the same "
                    "on all nodes",
                    "haresources: error: group 10.0.0.6/24/eth0 is configured on a but not on b. "
                    "No node is allowed to start the group until the files agree",
                    "haresources: error: group 10.0.0.7/24/eth0 is configured on b but not on a. "
                    "No node is allowed to start the group until the files agree"));
}

TEST(Compare, FencePasswordsAndKeysAreNotShown) {
    const std::string fence =
        std::string(kHaCf) + "stonith_host * external/ipmi b 10.0.0.2 admin hush";
    for (const std::string& text :
         differences({.ha_cf = fence + "1 lanplus\n", .authkeys = "auth 1\n1 sha1 hush2\n"},
                     {.ha_cf = fence + "3 lanplus\n", .authkeys = "auth 1\n1 sha1 hush4\n"}))
        EXPECT_EQ(text.find("hush"), std::string::npos) << text;
}

TEST(Compare, WhoSignsWithAKeyThatTheOtherDoesNotHave) {
    EXPECT_THAT(differences({}, {.authkeys = "auth 2\n1 hmac-sha256 secret-one\n2 sha1 two\n"}),
                testing::ElementsAre(
                    "authkeys: error: b signs its messages with key 2, but a does not have "
                    "that key. As a result, a rejects everything that b sends"));
    EXPECT_THAT(
        differences({}, {.authkeys = "auth 1\n1 hmac-sha256 other\n"}),
        testing::ElementsAre(
            "authkeys: error: a signs its messages with key 1, but that key is different on b. "
            "As a result, b rejects everything that a sends",
            "authkeys: error: b signs its messages with key 1, but that key is different on a. "
            "As a result, a rejects everything that b sends"));
    EXPECT_THAT(differences({.authkeys = "auth 1\n1 hmac-sha256 secret-one\n2 sha1 two\n"},
                            {.authkeys = "auth 2\n1 hmac-sha256 secret-one\n2 sha1 two\n"}),
                testing::ElementsAre(
                    "authkeys: note: a signs its messages with key 1, while b uses key 2. This "
                    "works, because both nodes have both keys"));
}

}  // namespace
}  // namespace hb::config
