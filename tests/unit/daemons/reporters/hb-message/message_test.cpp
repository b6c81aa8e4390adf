#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "daemons/reporters/hb-message/delivery.hpp"
#include "daemons/reporters/hb-message/message_core.hpp"
#include "daemons/reporters/hb-message/outbox.hpp"

namespace hb::message {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr MonoTime kBegin{1000s};

std::string told(const std::string& more) {
    return R"({"version":1,"time":"2026-12-24T10:54:37.123Z","host":"node2",)" + more + "}";
}
const std::string kDead = told(R"("event":"node","node":"node1","status":"dead")");
const std::string kBack = told(R"("event":"node","node":"node1","status":"active")");
const std::string kRuns = told(R"("event":"group-runs","group":"g","interval_ms":1030,)"
                               R"("text":"web runs on node2, 1.03 s after node1 was lost")");

// The `problems` event while each of these groups is down.
std::string down(const std::vector<std::string>& groups, const std::string& why = "address held") {
    nlohmann::json line = nlohmann::json::parse(told(R"("event":"problems")"));
    for (const std::string& group : groups) {
        line["down"].push_back({{"group", group}, {"outage", true}});
        if (why.empty()) continue;  // it is starting
        line["problems"].push_back({{"id", "group-down"},
                                    {"about", group},
                                    {"outage", true},
                                    {"text", "web is down: " + why}});
    }
    return line.dump();
}
const std::string kBlocked = down({"g"});
const std::string kReason = told(R"("event":"group-reason","group":"g","label":"web",)"
                                 R"("state":"stopped","reason":"address held")");
const std::string kNoProblem = told(R"("event":"problems","problems":[])");

TEST(MessageCore, TheAllClearOutlivesARestart) {
    MessageCore first;
    first.take(kBlocked, kBegin);
    EXPECT_EQ(first.memory(kBegin + 1s), "") << "nobody has been told";
    ASSERT_TRUE(first.due(kBegin + 10s));
    const MonoTime start = kBegin + 1h;
    for (const bool shows_again : {false, true}) {
        MessageCore next;
        next.recall("damaged");
        next.recall(first.memory(start));
        next.take(kNoProblem, start);
        EXPECT_FALSE(next.due(start + 30s)) << "the problem may not have been found yet";
        EXPECT_EQ(next.memory(start + 30s), first.memory(start));
        if (shows_again) {
            next.take(kBlocked, start + 30s);
            EXPECT_EQ(next.due(start + 2min).value().health, Health::kOutage);
            next.take(kNoProblem, start + 2min);
        }
        const MonoTime end = next.next_deadline();
        ASSERT_NE(end, kForever);
        EXPECT_EQ(next.due(end).value().health, Health::kGood);
        EXPECT_EQ(next.memory(end), "");
        EXPECT_EQ(next.next_deadline(), kForever);
    }
}

TEST(MessageCore, TheSilenceOfARebootEndsWhenTheHostIsBack) {
    for (const auto& back : {std::vector{kBack, kNoProblem}, {kNoProblem, kBack}}) {
        MessageCore core;
        core.take(told(R"("event":"node","node":"node1","status":"dead","reason":"shutdown")"),
                  kBegin);
        core.take(told(R"("event":"problems","shut_down":[{"node":"node1"}])"), kBegin);
        for (const std::string& line : back)
            core.take(line, kBegin + 20s);
        EXPECT_FALSE(core.due(kBegin + 30s));
        core.take(told(R"("event":"problems","problems":[{"id":"service-full","about":"node2"}])"),
                  kBegin + 30s);
        EXPECT_EQ(core.next_deadline(), kBegin + 30s + MessageCore::kLasting);
    }
}

TEST(MessageCore, AUnitThatIsLeftOutIsAnOutageButItsGroupIsNotCalledUnreachable) {
    for (const bool is_down : {false, true}) {
        nlohmann::json line = nlohmann::json::parse(down({"g"}, "it runs without worker.service"));
        line["problems"][0]["id"] = "resource-restarting";
        if (!is_down) line.erase("down");
        MessageCore core;
        core.take(kReason, kBegin);
        core.take(line.dump(), kBegin);
        const Message message = core.due(kBegin + 1min).value_or(Message{});
        EXPECT_EQ(message.health, Health::kOutage);
        EXPECT_THAT(message.subject, HasSubstr("worker.service"));
        EXPECT_EQ(message.body.contains("cannot reach"), is_down);
    }
}

TEST(MessageCore, ATakeoverIsOneMessage) {
    MessageCore core;
    core.take(kDead, kBegin);
    core.take(kRuns, kBegin + 5ms);
    EXPECT_FALSE(core.due(kBegin + 500ms));
    EXPECT_EQ(core.next_deadline(), kBegin + 1s);
    const auto message = core.due(kBegin + 1s);
    ASSERT_TRUE(message);
    EXPECT_EQ(message->subject, "web runs on node2, 1.03 s after node1 was lost");
    EXPECT_THAT(message->body, StartsWith("2026-12-24 10:54:37 UTC  node1 is dead\n"));
    EXPECT_THAT(message->body, HasSubstr("\n\nThere is no outage now.\n"));
    EXPECT_THAT(
        message->body,
        HasSubstr("For details, run 'hactl status --details' and 'hactl timeline' on node2"));
    EXPECT_EQ(message->health, Health::kAtRisk);
    EXPECT_EQ(core.next_deadline(), kForever);
    core.take(kBack, kBegin + 60s);
    EXPECT_EQ(core.due(kBegin + 61s)->health, Health::kGood);
}

TEST(MessageCore, TheSubjectCountsTheGroupsOfAnOutageOrATakeover) {
    for (const bool is_outage : {false, true}) {
        MessageCore core;
        for (const std::string group : {"a", "b", "c"})
            core.take(told(R"("event":"group-reason","group":")" + group + '"'), kBegin);
        if (is_outage) core.take(down({"a", "b"}), kBegin);
        for (const std::string group : {"a", "b"})
            if (!is_outage)
                core.take(
                    told(R"("event":"group-runs","interval_ms":1030,"group":")" + group + '"'),
                    kBegin);
        EXPECT_THAT(core.due(kBegin + 1min).value().subject, StartsWith("2 groups: "));
    }
}

TEST(MessageCore, AnAdminsStopIsToldButIsNoOutage) {
    MessageCore core;
    core.take(kBlocked, kBegin);
    core.take(told(R"("event":"group-stopped","group":"g","text":"stopped")"), kBegin + 1s);
    core.take(kNoProblem, kBegin + 1s);
    EXPECT_EQ(core.due(kBegin + 60s).value().health, Health::kGood);
    EXPECT_EQ(core.next_deadline(), kForever);
}

TEST(MessageCore, WhatPassesByItselfIsNotTold) {
    MessageCore core;
    core.take(kBlocked, kBegin);
    core.take(kNoProblem, kBegin + 2s);
    EXPECT_EQ(core.next_deadline(), kForever);
    core.take(kBlocked, kBegin);
    core.take(kBlocked, kBegin + 9s);
    const auto message = core.due(kBegin + 10s);
    ASSERT_TRUE(message);
    EXPECT_EQ(message->health, Health::kOutage);
    EXPECT_EQ(message->subject, "web is down: address held");
}

const std::string kFollower = told(R"("event":"view","view":{"coordinator":"node1"})");
const std::string kLeader = told(R"("event":"view","view":{"coordinator":"node2"})");
const std::string kGroupRuns = told(R"("event":"group","group":"g","node":"node1",)"
                                    R"("state":"running","transition":"1.1.1")");

TEST(MessageCore, AGroupThatRunsNowhereIsToldByTheCoordinator) {
    MessageCore core;
    core.take(kFollower, kBegin);
    core.take(kBlocked, kBegin);
    EXPECT_FALSE(core.due(kBegin + 4min));
    core.take(told(R"("event":"partition-healed","text":"healed")"), kBegin + 4min);
    EXPECT_THAT(core.due(kBegin + 4min + 1s)->subject, HasSubstr("web is down"));
    EXPECT_TRUE(core.due(kBegin + 5min)) << "the first message may have been lost";
}

TEST(MessageCore, ANewCoordinatorTellsWhatTheOldOneMayNotHaveTold) {
    MessageCore core;
    core.take(kFollower, kBegin);
    core.take(kBlocked, kBegin);
    core.take(kLeader, kBegin + 20s);
    EXPECT_FALSE(core.due(kBegin + 29s));
    EXPECT_EQ(core.due(kBegin + 30s)->health, Health::kOutage);
}

TEST(MessageCore, TheEndOfAnOutageIsToldByTheNewOwner) {
    MessageCore core;
    core.take(kFollower, kBegin);
    core.take(kBlocked, kBegin);
    core.take(told(R"("event":"group-runs","group":"g","text":"web runs on node2")"), kBegin + 20s);
    core.take(kNoProblem, kBegin + 20s);
    EXPECT_EQ(core.due(kBegin + 21s)->subject, "web runs on node2") << "also after a first start";
    core.take(kBlocked, kBegin);
    core.take(kGroupRuns, kBegin + 20s);
    core.take(kNoProblem, kBegin + 20s);
    EXPECT_EQ(core.next_deadline(), kForever) << "node1 tells it";
}

TEST(MessageCore, AMonitorHearsOfEachOutageAndItsEndFromEachNode) {
    MessageCore core(Reader::kMonitor);
    core.take(kFollower, kBegin);
    core.take(kBlocked, kBegin);
    EXPECT_EQ(core.due(kBegin + 10s)->health, Health::kOutage);
    core.take(kGroupRuns, kBegin + 20s);
    core.take(kNoProblem, kBegin + 20s);
    const auto message = core.due(kBegin + 21s);
    ASSERT_TRUE(message);
    EXPECT_EQ(message->health, Health::kGood);
    EXPECT_EQ(message->subject, "all groups are available again");
}

const std::string kProblem =
    told(R"("event":"problems","problems":[{"text":"node1 could not start web",)"
         R"("remedy":"mend the cause"}])");

TEST(MessageCore, AMessageEndsWithWhatIsWrongNow) {
    MessageCore core;
    core.take(kProblem, kBegin);
    core.take(kRuns, kBegin);
    const auto message = core.due(kBegin + 1s);
    EXPECT_THAT(message->body, HasSubstr("* node1 could not start web\n  mend the cause\n"));
    EXPECT_EQ(message->health, Health::kAtRisk);
    EXPECT_EQ(core.next_deadline(), kForever) << "it needs no message of its own";
    core.take(kNoProblem, kBegin + 1min);
    EXPECT_EQ(core.due(kBegin + 61s).value().health, Health::kGood);
}

TEST(MessageCore, AProblemThatItDoesNotKnowIsToldWithItsEnd) {
    MessageCore core;
    core.take(kProblem, kBegin);
    EXPECT_FALSE(core.last(kBegin + 9s));
    EXPECT_EQ(core.due(kBegin + 10s).value().subject, "node1 could not start web");
    core.take(kNoProblem, kBegin + 20s);
    core.take(kProblem, kBegin + 20s);
    core.take(kNoProblem, kBegin + 20s);
    const Message end = core.due(kBegin + 21s).value();
    EXPECT_EQ(end.health, Health::kGood);
    EXPECT_THAT(end.subject, HasSubstr("resolved: node1 could not start web"));
}

TEST(MessageCore, ARiskDoesNotDisplaceAMessageThatCannotBeDelivered) {
    MessageCore core;
    core.see_delivery(false, kBegin);
    core.take(kProblem, kBegin);
    EXPECT_EQ(core.next_deadline(), kForever);
    core.see_delivery(true, kBegin + 5min);
    EXPECT_EQ(core.next_deadline(), kBegin + 5min + 10s);
    core.see_delivery(false, kBegin + 5min);
    core.take(kBlocked, kBegin + 5min);
    EXPECT_TRUE(core.due(kBegin + 6min));
}

TEST(MessageCore, ARestartOfTheDaemonEndsNoOutage) {
    MessageCore core;
    core.take(kBlocked, kBegin);
    EXPECT_TRUE(core.due(kBegin + 10s));
    for (const std::string& line :
         {told(R"("event":"snapshot","view":null)"), kNoProblem, kLeader, kBlocked}) {
        core.take(line, kBegin + 20s);
        EXPECT_EQ(core.next_deadline(), kForever) << line;
    }
}

TEST(MessageCore, ANodeThatIsStartingClaimsNoOutage) {
    MessageCore core;
    core.take(told(R"("event":"snapshot","view":null)"), kBegin);
    core.take(told(R"("event":"problems","problems":[{"id":"starting","outage":true}])"), kBegin);
    core.take(told(R"("event":"message","name":"x","level":"error")"), kBegin);
    EXPECT_EQ(core.due(kBegin + 1s).value().health, Health::kAtRisk);
    core.take(kLeader, kBegin + 30s);
    core.take(kNoProblem, kBegin + 30s);
    EXPECT_EQ(core.due(kBegin + 31s).value().health, Health::kGood) << "every risk gets its end";
    EXPECT_EQ(core.next_deadline(), kForever);
}

TEST(MessageCore, AThousandGroupsThatAreDownAreOneMessage) {
    std::vector<std::string> groups;
    for (int i = 0; i < 1000; ++i)
        groups.push_back(std::to_string(i));
    MessageCore core;
    core.take(down(groups), kBegin);
    EXPECT_TRUE(core.due(kBegin + 10s));
    EXPECT_EQ(core.next_deadline(), kForever);
}

const std::string kUnreachable =
    told(R"("event":"problems","problems":[{"id":"group-unreachable","about":"g","outage":true,)"
         R"("text":"clients cannot reach web","remedy":"look at the cable"}])");

TEST(MessageCore, AGroupThatRunsAndIsNotServedIsAnOutage) {
    MessageCore core;
    core.take(kUnreachable, kBegin);
    core.take(kNoProblem, kBegin + 9s);
    EXPECT_EQ(core.next_deadline(), kForever) << "it has passed by itself";
    core.take(kUnreachable, kBegin + 20s);
    const auto message = core.due(kBegin + 30s);
    ASSERT_TRUE(message);
    EXPECT_EQ(message->subject, "clients cannot reach web");
    EXPECT_EQ(message->health, Health::kOutage);
    EXPECT_THAT(message->body, Not(HasSubstr("There is no outage now")));
    core.take(kNoProblem, kBegin + 60s);
    const auto end = core.due(kBegin + 61s);
    ASSERT_TRUE(end);
    EXPECT_EQ(end->subject, "all groups are available again");
    EXPECT_EQ(end->health, Health::kGood);
}

TEST(MessageCore, AnOutageIsToldOnceAlthoughTheVerdictNamesItToo) {
    for (const bool verdict_first : {false, true}) {
        MessageCore core;
        core.take(verdict_first ? kBlocked : kReason, kBegin);
        core.take(verdict_first ? kReason : kBlocked, kBegin);
        EXPECT_THAT(core.due(kBegin + 10s)->body,
                    StartsWith("2026-12-24 10:54:37 UTC  web is down: address held\n\n"));
    }
}

TEST(MessageCore, AnOutageHasTheSentenceOfTheVerdictOnceAndItsRemedy) {
    MessageCore core;
    core.take(kReason, kBegin);
    core.take(told(R"("event":"problems","problems":[{"id":"group-down","about":"g",)"
                   R"("outage":true,"text":"SHORT","remedy":"REMEDY"}])"),
              kBegin);
    const auto message = core.due(kBegin + 10s);
    ASSERT_TRUE(message);
    EXPECT_EQ(message->subject, "SHORT");
    EXPECT_EQ(message->body.find("SHORT"), message->body.rfind("SHORT"));
    EXPECT_THAT(message->body, HasSubstr("REMEDY"));
    EXPECT_THAT(message->body, Not(HasSubstr("address held")));
}

TEST(MessageCore, AMonitorHearsOfEachChangeThatLasts) {
    MessageCore core(Reader::kMonitor);
    core.take(kNoProblem, kBegin);
    EXPECT_EQ(core.due(kBegin + 10s)->subject, "all is well") << "there is a first result";
    core.take(kProblem, kBegin + 20s);
    core.take(kNoProblem, kBegin + 29s);
    EXPECT_EQ(core.next_deadline(), kForever);
    core.take(kProblem, kBegin + 30s);
    const auto message = core.due(kBegin + 40s);
    EXPECT_EQ(message->subject, "node1 could not start web");
    EXPECT_EQ(message->health, Health::kAtRisk);
}

TEST(MessageCore, AGroupThatIsRemovedIsNoOutage) {
    const std::string removed = told(R"("event":"group-removed","group":"g","text":"gone")");
    const std::string snapshot =
        told(R"("event":"snapshot","view":null,"groups":[{"name":"h","state":"running"}])");
    for (const std::string& news : {removed, snapshot}) {
        MessageCore core;
        core.take(kBlocked, kBegin);
        core.take(news, kBegin + 5s);
        core.take(kNoProblem, kBegin + 5s);
        EXPECT_EQ(core.next_deadline(), kForever);
        core.take(kDead, kBegin + 20s);
        EXPECT_EQ(core.due(kBegin + 21s)->health, Health::kAtRisk);
    }
    MessageCore core;
    core.take(kBlocked, kBegin);
    EXPECT_TRUE(core.due(kBegin + 10s));
    core.take(removed, kBegin + 20s);
    core.take(kNoProblem, kBegin + 20s);
    EXPECT_EQ(core.due(kBegin + 21s)->health, Health::kGood) << "what was told is over";
}

TEST(MessageCore, AnOutageIsToldOnceWhateverIsTried) {
    MessageCore core;
    core.take(kReason, kBegin);
    core.take(kBlocked, kBegin);
    EXPECT_THAT(core.due(kBegin + 10s)->body, HasSubstr("Clients currently cannot reach web."));
    core.take(down({"g"}, ""), kBegin + 20s);
    EXPECT_EQ(core.next_deadline(), kForever) << "a start is not yet its end";
    core.take(kBlocked, kBegin + 21s);
    EXPECT_EQ(core.next_deadline(), kForever);
    core.take(down({"g"}, "disk"), kBegin + 30s);
    EXPECT_TRUE(core.due(kBegin + 40s)) << "another reason is news";
}

TEST(MessageCore, WhoFlapsIsToldInSummaries) {
    MessageCore core;
    std::size_t messages = 0;
    MonoTime now = kBegin;
    for (bool is_dead = true; now < kBegin + 60min; now += 5s, is_dead = !is_dead) {
        core.take(is_dead ? kDead : kBack, now);
        if (core.due(now + 2s)) ++messages;
    }
    EXPECT_LE(messages, 6U + 3 * 6U) << "bad news and its all-clear may follow each summary";
    EXPECT_GE(messages, 5U);
    now += 3h;
    core.take(kRuns, now);
    EXPECT_TRUE(core.due(now + 1s)) << "after a quiet time the next one goes out at once";
}

MessageCore after_three_moves() {
    MessageCore core;
    for (const Duration ago : {30s, 20s, 10s}) {
        core.take(kRuns, kBegin - ago);
        EXPECT_TRUE(core.due(kBegin - ago + 1s));
    }
    return core;
}

const std::string kOtherBlocked = down({"h"});

TEST(MessageCore, BadNewsDoesNotWaitForTheSummary) {
    for (const std::string& news : {kBlocked, kUnreachable, kDead, kProblem,
                                    told(R"("event":"message","name":"x","level":"error")")}) {
        MessageCore core = after_three_moves();
        core.take(kRuns, kBegin);
        EXPECT_FALSE(core.due(kBegin + 20s));
        core.take(news, kBegin + 20s);
        EXPECT_TRUE(core.due(kBegin + 30s)) << news;
        core.take(down({"g", "h"}), kBegin + 40s);
        EXPECT_TRUE(core.due(kBegin + 50s)) << "a second group, after " << news;
    }
}

TEST(MessageCore, AnAllClearDoesNotWaitForTheSummary) {
    MessageCore core = after_three_moves();
    for (MonoTime now = kBegin; now < kBegin + 20min; now += 2min) {
        core.take(kBlocked, now);
        ASSERT_EQ(core.due(now + 10s).value().health, Health::kOutage);
        core.take(kNoProblem, now + 20s);
        ASSERT_EQ(core.due(now + 21s).value().health, Health::kGood);
    }
}

TEST(MessageCore, DifferentTroublesInQuickSuccessionAreNoFlapping) {
    MessageCore core;
    MonoTime now = kBegin;
    for (const char* group : {"a", "b", "c", "d", "e", "a", "b"}) {
        core.take(down({group}), now);
        ASSERT_EQ(core.due(now + 10s).value().health, Health::kOutage);
        core.take(kNoProblem, now + 20s);
        ASSERT_EQ(core.due(now + 21s).value().health, Health::kGood);
        now += 30s;
    }
}

TEST(MessageCore, TheSubjectAgreesWithTheHealth) {
    MessageCore core;
    core.take(kBlocked, kBegin);
    const std::string verdict = core.due(kBegin + 10s).value().subject;
    core.take(kRuns, kBegin + 20s);
    EXPECT_EQ(core.due(kBegin + 21s).value().subject, verdict) << "it has started, and is down";
    core.take(kProblem, kBegin + 30s);
    const Message better = core.due(kBegin + 31s).value();
    EXPECT_EQ(better.health, Health::kAtRisk);
    EXPECT_THAT(better.subject, HasSubstr("node1 could not start web"));
}

TEST(MessageCore, AnOutageThatIsOverBeforeItsDeliveryIsNotSentAsOne) {
    MessageCore core;
    core.take(kBlocked, kBegin);
    const Message waiting = core.due(kBegin + 10s).value();
    EXPECT_FALSE(core.correction_of(waiting));
    core.take(kNoProblem, kBegin + 1min);
    const Message instead = core.correction_of(waiting).value();
    EXPECT_EQ(instead.health, Health::kGood);
    EXPECT_NE(instead.subject, waiting.subject);
    EXPECT_THAT(instead.body, HasSubstr(waiting.events));
    EXPECT_FALSE(core.correction_of(instead));
}

TEST(MessageCore, AnOrderlyStopIsNoBadNews) {
    MessageCore core = after_three_moves();
    core.take(told(R"("event":"node","node":"node1","status":"dead","reason":"left")"), kBegin);
    EXPECT_FALSE(core.due(kBegin + 1min));
}

TEST(MessageCore, AFlappingServiceNeitherFloodsNorIsBelievedToRun) {
    for (const std::string& second : {kBlocked, kOtherBlocked}) {
        MessageCore core;
        std::vector<Health> sent;
        MonoTime now = kBegin;
        const auto happens = [&](const std::string& line) {
            core.take(line, now);
            now += 15s;
            if (const auto message = core.due(now)) sent.push_back(message->health);
        };
        while (now < kBegin + 60min)
            for (const std::string& outage : {kBlocked, second}) {
                happens(outage);
                ASSERT_FALSE(sent.empty());
                EXPECT_EQ(sent.back(), Health::kOutage);
                core.take(kRuns, now);
                happens(kNoProblem);
                happens(kNoProblem);
            }
        // Each of the two troubles gets its first all-clears at once.
        EXPECT_LE(sent.size(), 7U + 3 * 6U + 2 * MessageCore::kAtOnce);
    }
}

TEST(MessageCore, AHostThatIsHalfAliveIsTold) {
    for (const std::string id :
         {"host-sick", "group-stalled", "no-route", "port-closed", "port-blocked"}) {
        MessageCore core = after_three_moves();
        const std::string line =
            told(R"("event":"problems","problems":[{"about":"g","text":"it","id":")" + id +
                 R"(","outage":)" + (id == "group-stalled" ? "true}]" : "false}]"));
        core.take(line, kBegin);
        core.take(kNoProblem, kBegin + 1s);
        EXPECT_EQ(core.next_deadline(), kForever) << id;
        core.take(line, kBegin + 2s);
        EXPECT_EQ(core.due(kBegin + 12s).value_or(Message{}).subject, "it") << id;
        core.take(line, kBegin + 13s);
        EXPECT_EQ(core.next_deadline(), kForever) << id;
        core.take(kNoProblem, kBegin + 20min);
        EXPECT_TRUE(core.due(kBegin + 21min)) << id;
    }
}

TEST(MessageCore, PassesOverWhatItDoesNotKnow) {
    MessageCore core;
    for (const std::string& line :
         {std::string(), std::string("{"), std::string("[1]"), std::string("7"),
          told(R"("event":7)"), told(R"("event":"new")"), kBack,
          told(R"("event":"group-runs","group":"g","text":"web runs on node2")")})
        core.take(line, kBegin);
    EXPECT_EQ(core.next_deadline(), kForever);
    EXPECT_FALSE(core.last(kBegin));
}

const Message kMessage{"node2", "web runs\non node2", "why\n", Health::kOutage};

TEST(Delivery, ByMail) {
    const auto how = delivery({"mail", "ops@example.org"}, kMessage, 7);
    ASSERT_TRUE(how);
    EXPECT_THAT(how->argv, ElementsAre("/usr/sbin/sendmail", "-t"));
    EXPECT_THAT(how->input,
                StartsWith("To: ops@example.org\nSubject: [node2] web runs on node2\n"));
    EXPECT_THAT(how->input, EndsWith("\n\nwhy\n"));
}

TEST(Delivery, ByMailInAnyLanguage) {
    const Message message{"node2", "b\xC3\xBCro runs", "", Health::kGood};
    EXPECT_THAT(delivery({"mail", "ops@example.org"}, message, 7)->input,
                HasSubstr("Subject: [node2] =?UTF-8?Q?=62=C3=BC=72=6F=20=72=75=6E=73?=\n"));
}

TEST(Delivery, ByHttp) {
    const auto hook = delivery({"webhook", "https://example.org/a"}, kMessage, 7);
    ASSERT_TRUE(hook);
    EXPECT_EQ(hook->private_text, "url = \"https://example.org/a\"\n");
    EXPECT_THAT(hook->argv, testing::Each(testing::Not(HasSubstr("example.org"))));
    EXPECT_EQ(hook->input,
              R"({"version":1,"host":"node2","subject":"web runs on node2","health":"outage",)"
              R"("text":"web runs on node2\nwhy\n"})");
    const auto ntfy = delivery({"ntfy", "https://ntfy.sh/a"}, kMessage, 7);
    ASSERT_TRUE(ntfy);
    EXPECT_THAT(ntfy->argv, testing::Contains("Title: web runs on node2"));
    EXPECT_THAT(ntfy->argv, testing::Contains("Priority: urgent"));
}

TEST(Delivery, AChatGetsNoMentionFromTheOutputOfACheck) {
    const Message message{"node2", "a<b", "<!channel> & more\n", Health::kGood};
    EXPECT_THAT(delivery({"webhook", "https://example.org/a"}, message, 7)->input,
                EndsWith(R"("subject":"a<b","health":"good",)"
                         R"("text":"a&lt;b\n&lt;!channel&gt; &amp; more\n"})"));
}

TEST(Delivery, NtfyGetsWholeLinesThatFitAndTheStateBeforeTheEvents) {
    const auto sent = [](const std::string& body) {
        return delivery({"ntfy", "https://example.org/a"}, {"node2", "s", body, {}}, 7)->input;
    };
    const std::string line = std::string(818, 'x') + "\n";
    const std::string four = line + line + line + line;
    EXPECT_EQ(sent(line + four), line + four) << "4095 bytes fit";
    EXPECT_LT(sent("y" + line + four).size(), 4096U);
    EXPECT_THAT(sent(four + four + "newest\n\nstate\n"), EndsWith(four + "newest\n\nstate\n"));
    const std::string of_problems = sent("event\n\nstate\n" + four + four);
    EXPECT_LT(of_problems.size(), 4096U);
    EXPECT_THAT(of_problems, EndsWith("\n\nstate\n" + four));
}

TEST(Delivery, ToNagios) {
    const auto how = delivery({"nagios", "pair", "cluster", "/run/nagios.cmd"}, kMessage, 7);
    ASSERT_TRUE(how);
    EXPECT_EQ(how->input, "[7] PROCESS_SERVICE_CHECK_RESULT;pair;cluster;2;web runs on node2\n");
}

TEST(Delivery, OtherwiseNot) {
    EXPECT_FALSE(delivery({}, kMessage, 7));
    EXPECT_FALSE(delivery({"mail"}, kMessage, 7));
    EXPECT_FALSE(delivery({"pigeon", "home"}, kMessage, 7));
}

TEST(Delivery, ToNagiosHasNoPerformanceData) {
    const auto how = delivery({"nagios", "pair", "cluster", "/run/cmd"}, {"n", "a|b", ""}, 7);
    EXPECT_THAT(how->input, EndsWith(";0;a/b\n"));
    EXPECT_EQ(how->pipe, "/run/cmd");
}

TEST(Delivery, ByHttpCountsOnlyWithASuccess) {
    const Delivery how = *delivery({"webhook", "https://example.org/a"}, kMessage, 7);
    EXPECT_EQ(why_not_delivered(how, {"", "204"}, ""), "");
    EXPECT_THAT(why_not_delivered(how, {"", "301"}, ""), HasSubstr("a redirect (HTTP 301)"));
    EXPECT_EQ(why_not_delivered(how, {"", "500"}, ""), "the server replied with HTTP status 500");
    EXPECT_NE(why_not_delivered(how, {}, ""), "");
    EXPECT_EQ(why_not_delivered(how, {"curl: (60) no trust", "advice", "", "000"}, "exited"),
              "curl: (60) no trust");
    EXPECT_EQ(why_not_delivered(how, {"", "200"}, "killed"), "killed");
}

TEST(MessageOutbox, TriesTheNewestMessageUntilItArrives) {
    Outbox outbox;
    outbox.put({.subject = "old"});
    MonoTime now{1000s};
    for (int i = 0; i < 100; ++i) {
        EXPECT_EQ(outbox.take().subject, "old");
        EXPECT_EQ(outbox.next_try(), kForever);
        outbox.tried(false, now);
        EXPECT_GE(outbox.next_try(), now + Outbox::kAgain);
        ASSERT_LE(outbox.next_try(), now + Outbox::kLongestPause);
        now = outbox.next_try();
    }
    outbox.put({.subject = "new"});
    EXPECT_LT(outbox.next_try(), now);
    EXPECT_EQ(outbox.take().subject, "new");
    outbox.tried(true, now);
    EXPECT_TRUE(outbox.empty() && outbox.has_lost_any());
}

TEST(MessageOutbox, AtTheEndTriesEachOnce) {
    Outbox outbox;
    outbox.put({});
    outbox.put({});
    outbox.close();
    for (const bool has_arrived : {false, true}) {
        EXPECT_EQ(outbox.next_try(), MonoTime{});
        static_cast<void>(outbox.take());
        outbox.tried(has_arrived, MonoTime{1000s});
    }
    EXPECT_TRUE(outbox.empty() && outbox.has_lost_any());
}

}  // namespace
}  // namespace hb::message
