#include "daemons/guards/hb-health/answers.hpp"

#include <gtest/gtest.h>

#include "daemons/guards/hb-health/dns_verdict.hpp"
#include "daemons/guards/hb-health/process_name.hpp"

namespace hb::health {
namespace {

using namespace std::string_literals;

TEST(HealthAnswers, AWordIsFoundAcrossPiecesAndBehindALongBody) {
    WordSearch search("ready");
    search.take(std::string(100000, 'x'));
    for (const char* piece : {"read", "-", "y re", "a", "", "d"}) {
        search.take(piece);
        EXPECT_FALSE(search.is_found());
    }
    search.take("y.");
    EXPECT_TRUE(search.is_found());
    EXPECT_TRUE(WordSearch("").is_found());
}

TEST(HealthAnswers, ListedCodesReplaceTheDefault) {
    EXPECT_TRUE(is_accepted(200, {}) && is_accepted(399, {}));
    EXPECT_FALSE(is_accepted(400, {}) || is_accepted(0, {}));
    const std::vector<config::StatusRange> listed = {{204, 204}, {401, 403}};
    EXPECT_TRUE(is_accepted(204, listed) && is_accepted(403, listed));
    EXPECT_FALSE(is_accepted(200, listed) || is_accepted(404, listed));
}

TEST(HealthAnswers, APluginsTextEndsBeforeItsPerformanceData) {
    EXPECT_EQ(plugin_text("DISK CRITICAL - /srv is full | srv=100%"),
              "DISK CRITICAL - /srv is full");
    EXPECT_EQ(plugin_text(" | only=1"), "");
}

// `flags`: two bytes. `authority`: the type of one record there, or 0.
std::string verdict_of(const std::string& flags, char answers, char authority) {
    const char count = authority == 0 ? '\0' : '\1';
    std::string packet = "id" + flags + "\0\1\0"s + answers + '\0' + count + "\0\0\3www\0\0\1\0\1"s;
    if (authority != 0) packet += "\300\14\0"s + authority + "\0\1\0\0\0\1\0\1\0"s;
    const std::vector<unsigned char> bytes(packet.begin(), packet.end());
    return dns_problem(bytes);
}

TEST(HealthAnswers, ADnsServerHasToKnowTheName) {
    constexpr char kNs = 2, kSoa = 6;
    EXPECT_EQ(verdict_of("\x81\x80", 1, 0), "");
    EXPECT_EQ(verdict_of("\x81\x80", 0, kSoa), "") << "a name without an IPv4 address";
    EXPECT_EQ(verdict_of("\x85\0"s, 0, 0), "") << "the same from its authority";
    EXPECT_EQ(verdict_of("\x81\0"s, 0, kNs), "the server returns only a referral to other servers");
    EXPECT_EQ(verdict_of("\x81\x80", 0, kNs),
              "the server returns only a referral to other servers");
    EXPECT_NE(verdict_of("\x81\0"s, 0, 0), "");
    EXPECT_EQ(verdict_of("\x81\x83", 0, kSoa), "the server does not know the name");
    EXPECT_EQ(verdict_of("\x81\x85", 0, 0), "the server refuses the query");
    EXPECT_EQ(verdict_of("\x01\0"s, 0, 0), "the reply is not valid DNS") << "an echo";
}

TEST(HealthAnswers, AZombieIsNoProcess) {
    EXPECT_TRUE(is_alive("7 (a) Z (b) S 1 7 7 0 -1 4227084 0 0 0 0 0 0 0 0 20 0 1 0 5 0"));
    EXPECT_FALSE(is_alive("7 (a) Z 1 7 7 0 -1 4227084 0 0 0 0 0 0 0 0 20 0 1 0 5 0"));
    EXPECT_TRUE(is_alive("7 (a) Z 1 7 7 0 -1 4227084 0 0 0 0 0 0 0 0 20 0 3 0 5 0"))
        << "other threads work";
    EXPECT_FALSE(is_alive(""));
}

TEST(HealthAnswers, ALongNameIsComparedWhole) {
    constexpr const char* kName = "prometheus-node-exporter";
    EXPECT_TRUE(names_program("/usr/bin/prometheus-node-exporter\0--web\0"s, kName));
    EXPECT_TRUE(names_program("/bin/sh\0-e\0/opt/prometheus-node-exporter\0"s, kName));
    EXPECT_TRUE(names_program("prometheus-node-exporter: master /etc/x", kName));
    EXPECT_FALSE(names_program("/usr/bin/prometheus-node-importer\0"s, kName));
}

}  // namespace
}  // namespace hb::health
