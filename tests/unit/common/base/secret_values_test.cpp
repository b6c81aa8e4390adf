#include "common/base/secret_values.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace hb::log {
namespace {

TEST(SecretValues, AreHiddenUpToTheNextParameterOrWord) {
    for (const auto& [text, shown] :
         {std::pair{"fs::user=web,password=a,b:c,vers=3", "fs::user=web,password=...,vers=3"},
          {"ocf::mysql::test_passwd=one=1::port=1", "ocf::mysql::test_passwd=...::port=1"},
          {"a::pass=word: failed, b::token2=word", "a::pass=...: failed, b::token2=..."},
          {"run --api-key='two words' MYSQL_PWD=x", "run --api-key=... MYSQL_PWD=."}}) {
        EXPECT_EQ(without_secret_values(text), shown);
        EXPECT_EQ(without_secret_values(shown), shown);
    }
}

TEST(SecretValues, LeaveAllOtherIdentifiersAlone) {
    for (const char* text : {"", "=", "password=", "IPv6addr::fd00::1/64", "a::bypass=on,key=3",
                             "a::password_file=/etc/a", "env=PASSWORD=${file:/etc/a}"})
        EXPECT_EQ(without_secret_values(text), text);
}

}  // namespace
}  // namespace hb::log
