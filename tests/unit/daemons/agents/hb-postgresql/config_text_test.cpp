#include "daemons/agents/hb-postgresql/config_text.hpp"

#include <gtest/gtest.h>

#include "daemons/agents/hb-postgresql/credentials.hpp"

namespace hb::postgresql {
namespace {

TEST(PostgresqlConfig, SettingsAreReadAsTheServerReadsThem) {
    EXPECT_EQ(parse_settings("# x = 1\n Port=5433# y\nfsync off\ninclude 'it''s \\'#'\nz = 'open"),
              (std::vector<Setting>{{"port", "5433"}, {"fsync", "off"}, {"include", "it's '#"}}));
    EXPECT_EQ(parse_settings(settings_text({{"a", "x='\\' y"}})),
              (std::vector<Setting>{{"a", "x='\\' y"}}));
}

TEST(PostgresqlConfig, ATrustOrIdentLineCountsIfItReachesBeyondThisHost) {
    const auto trusted = [](const char* text) {
        return trusted_strangers(access_rules(text).at(0));
    };
    EXPECT_EQ(trusted("# x\n\nhost all all 0.0.0.0/0 trust # lazy\r\n"), "0.0.0.0/0");
    EXPECT_EQ(trusted("hostssl a, b \"c d\" \\\n samenet trust"), "samenet");
    EXPECT_EQ(trusted("host all all 10.0.0.0 255.0.0.0 trust"), "10.0.0.0 255.0.0.0");
    EXPECT_EQ(trusted("host all all 127.0.0.1/0 trust"), "127.0.0.1/0");
    EXPECT_EQ(trusted("host all all 10.0.0.0/8 ident map=staff"), "10.0.0.0/8");
    for (const char* text :
         {"local all all trust", "host all all 127.0.0.1/32 trust", "host all all ::1/128 trust",
          "host all all 127.0.0.1 255.255.255.255 trust", "host all all localhost trust",
          "host all all 127.0.0.1/32 ident", "host all all ::1/128 ident", "local all all ident",
          "host ident ident all md5", "host trust trust all md5", "host all all all md5 # trust"})
        EXPECT_EQ(trusted(text), "") << text;
}

TEST(PostgresqlConfig, TheAdminsChoicesStay) {
    const auto own = own_settings({{"listen_addresses", "localhost, 10.0.0.1"},
                                   {"wal_keep_size", "0"},
                                   {"wal_level", "logical"},
                                   {"synchronous_commit", "remote_apply"}},
                                  {}, "", "/own");
    for (const auto* name : {"listen_addresses", "wal_keep_size", "wal_level", "synchronous_commit",
                             "port", "unix_socket_directories"})
        EXPECT_FALSE(own.contains(name)) << name;
    EXPECT_EQ(own.at("synchronous_standby_names"), "\"no-replica\"");
}

TEST(PostgresqlConfig, SettingsThatBreakReplicationAreOverridden) {
    const auto own = own_settings({{"listen_addresses", "127.0.0.1, ::1"},
                                   {"synchronous_commit", "remote_write"},
                                   {"fsync", "OFF"},
                                   {"wal_level", "minimal"},
                                   {"recovery_target_time", "2020-01-01"}},
                                  {.waits_for = ""}, "", "/own");
    const Settings wanted{
        {"listen_addresses", "*"}, {"synchronous_commit", "on"}, {"fsync", "on"},
        {"wal_level", "replica"},  {"recovery_target_time", ""}, {"synchronous_standby_names", ""}};
    for (const auto& [name, value] : wanted)
        EXPECT_EQ(value_of(own, name, "missing"), value) << name;
}

TEST(PostgresqlConfig, TheIncludeIsAlwaysTheLastLine) {
    const auto text = with_include(with_include("a = 1", "/old") + "b = 2\n", "/new");
    EXPECT_EQ(text, "a = 1\nb = 2\ninclude_if_exists = '/new' # managed by ha-suite\n");
    EXPECT_EQ(with_include(text, "/new"), text);
}

TEST(PostgresqlConfig, OverridesOfAlterSystemBecomeComments) {
    const Settings own{{"fsync", "on"}};
    const Settings admin{{"fsync", "off"}, {"work_mem", "1MB"}};
    const auto text = without_overrides("FSync = 'off'\nwork_mem = '1MB'\n", own, admin);
    EXPECT_EQ(text, "# disabled by ha-suite: FSync = 'off'\nwork_mem = '1MB'\n");
    EXPECT_EQ(without_overrides(text, own, admin), text);
    EXPECT_TRUE(parse_settings(without_overrides("fsync = no\nfsync = off\n", own, admin)).empty());
}

TEST(PostgresqlConfig, AValueThatIsNewerThanTheDriversSettingsStays) {
    const Settings own{{"wal_keep_size", "1GB"}, {"listen_addresses", "*"}};
    const std::string text = "wal_keep_size = '8GB'\nlisten_addresses = '192.0.2.1'\n";
    EXPECT_EQ(without_overrides(text, own, {{"listen_addresses", "localhost"}}), text);
}

TEST(PostgresqlConfig, OnlyAPrimaryAdmitsPeers) {
    const std::string admin = "# remark\nhost all all ::1/128 md5\nlocal all postgres trust\n";
    const auto primary = with_access_lines(admin, "postgres", "ha_suite_1", {});
    EXPECT_TRUE(primary.contains("host postgres,replication ha_suite_1 all scram-sha-256"));
    EXPECT_EQ(with_access_lines(primary, "postgres", "", {}),
              "host all,replication +ha_suite all reject # managed by ha-suite\n" + admin);
}

TEST(PostgresqlConfig, TheDriverLetsItselfInWhereItMust) {
    for (const auto* admin : {"", "local all all md5\nlocal all all peer\n", "include other\n",
                              "local all all peer map=m\n", "local all bob peer\n"})
        EXPECT_TRUE(
            with_access_lines(admin, "pg", "", {}).starts_with("local postgres \"pg\" peer"));
}

TEST(PostgresqlConfig, DebianNoLongerStartsTheCluster) {
    EXPECT_EQ(with_start_mode("# auto: starts\nauto\n", "auto", "manual"),
              "# auto: starts\nmanual\n");
    EXPECT_EQ(with_start_mode("disabled\n", "auto", "manual"), "disabled\n");
    EXPECT_EQ(with_start_mode("", "auto", "manual"), "manual\n");
}

TEST(PostgresqlCredentials, TheVerifierIsThatOfScram) {
    EXPECT_EQ(scram_verifier("pencil", "salt"),
              "SCRAM-SHA-256$4096:c2FsdA==$u+iLs9qG4xpz8n4iBFJlze/fVOjP2jhqQIXx/NAiFS"
              "Q=:elQh4wT48epeZpwXBxlihIdim+BEkjp3sUAFd/ICyyI=");
}

TEST(PostgresqlCredentials, EachTokenHasItsRole) {
    EXPECT_EQ(stream_role_of("abc"), "ha_suite_ba7816bf8f01cfea");
}

}  // namespace
}  // namespace hb::postgresql
