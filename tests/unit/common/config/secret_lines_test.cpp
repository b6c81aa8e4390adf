#include "common/config/secret_lines.hpp"

#include <gtest/gtest.h>

#include "common/config/parser.hpp"
#include "common/config/public_keys.hpp"

namespace hb::config {
namespace {

unsigned line_of_secret(const std::string& line, const char* file = "ha.cf") {
    return secret_in(file, "node a b\n" + line + "\n").value_or(Position{}).line;
}

TEST(SecretLines, WhatTheLogHidesIsASecret) {
    for (const char* line :
         {"notify /usr/lib/ha-suite/hb-message webhook https://example.org/T0/B0/x4711",
          "notify nagios /usr/local/bin/page -phunter2", "health all script /bin/check -p hunter2",
          "health all http http://127.0.0.1/ping?key=1", "health all env=PIN=1 script /bin/true",
          "stonith_host a external/ipmi b 10.0.0.9 admin hunter2",
          "stonith_host a fence_ipmilan nodes=b password=hunter2", "env api_token=hunter2",
          "#respawn root /bin/x --password=hunter2"})
        EXPECT_EQ(line_of_secret(line), 2U) << line;
    EXPECT_EQ(line_of_secret("a 10.0.0.5 share::user=web,password=x", "haresources"), 2U);
}

TEST(SecretLines, OrdinaryLinesAndReferencesToFilesAreNone) {
    for (const char* line :
         {"notify /usr/lib/ha-suite/hb-message webhook ${file:/etc/ha.d/url}",
          "notify /usr/local/bin/page", "health all http http://127.0.0.1/healthz",
          "health all service nginx.service 127.0.0.1:80",
          "health all env=MYSQL_PWD=${file:/etc/ha.d/pw} script /bin/check -w 10 /etc/db.conf",
          "files web /etc/nginx test=\"nginx -t\"",
          "stonith_host a fence_ipmilan nodes=b password_script=/root/tell"})
        EXPECT_EQ(line_of_secret(line), 0U) << line;
    EXPECT_EQ(line_of_secret("a 10.0.0.5 share::user=web", "haresources"), 0U);
}

TEST(GuessableKeys, NoFileTravelsUnderThemAndOnlyALineMakesThatNoProblem) {
    const auto keys = [](const std::string& key) {
        return parse_authkeys("auth 1\n1 " + key + "\n").keys;
    };
    for (const char* key :
         {"sha1 SecretKey", "sha1 12345678", "md5 0cc175b9c0f1b6a831c399e269772661",
          "sha1 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
          "sha1 abababababababababababababababababababababababab1"}) {
        EXPECT_NE(why_no_files_travel(keys(key)), "") << key;
        EXPECT_TRUE(loses_copying({}, keys(key))) << key;
        EXPECT_FALSE(loses_copying(parse_ha_cf("accept_files off\n").settings, keys(key))) << key;
    }
    EXPECT_FALSE(loses_copying({}, keys("crc")));
    const AuthKeys random = keys("sha1 6b1f0c9d4e7a2358b0d6c1e9f4a7325d81c3e07a95f2d64b");
    EXPECT_EQ(why_no_files_travel(random), "");
    EXPECT_FALSE(loses_copying({}, random));
}

}  // namespace
}  // namespace hb::config
