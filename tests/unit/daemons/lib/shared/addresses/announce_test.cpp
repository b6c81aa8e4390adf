#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "daemons/lib/shared/addresses/announce_rounds.hpp"
#include "daemons/lib/shared/addresses/announce_schedule.hpp"
#include "daemons/lib/shared/network/announcer.hpp"

namespace hb::resource {
namespace {

using testing::ElementsAre;

Announce announce(std::uint32_t host) {
    return {IpAddress::v4(0x0a000000 + host), 2, *MacAddress::parse("52:54:00:12:34:56")};
}

std::uint32_t host(const DueAnnounce& due) {
    return due.announce.address.v4_host_order() & 0xffff;
}

// Every announcement from now on but second forms, as (time since now, host).
std::vector<std::pair<Duration, std::uint32_t>> run(AnnounceSchedule& schedule, MonoTime now) {
    std::vector<std::pair<Duration, std::uint32_t>> all;
    for (MonoTime at = schedule.next_deadline(); at != kForever; at = schedule.next_deadline())
        for (const DueAnnounce& each : schedule.take_due(std::max(at, now)))
            if (each.form != AnnounceForm::kSecond) all.emplace_back(at - now, host(each));
    return all;
}

// What is due, as "first 1, second 1".
std::string words(const std::vector<DueAnnounce>& due) {
    std::string all;
    for (const DueAnnounce& each : due)
        all += fmt::format("{}{} {}", all.empty() ? "" : ", ",
                           each.form == AnnounceForm::kFirst    ? "first"
                           : each.form == AnnounceForm::kSecond ? "second"
                                                                : "both",
                           host(each));
    return all;
}

TEST(AnnounceSchedule, EndsABriefAnnouncementAfterOneRepetition) {
    AnnounceSchedule schedule;
    Announce brief = announce(1);
    brief.is_brief = true;
    schedule.start(brief, MonoTime{10s});
    EXPECT_THAT(run(schedule, MonoTime{10s}),
                ElementsAre(std::pair(0ms, 1U), std::pair(200ms, 1U)));
}

TEST(AnnounceSchedule, AnnouncesAtOnceAndAgainAfterGrowingPauses) {
    AnnounceSchedule schedule;
    schedule.start(announce(1), MonoTime{10s});
    EXPECT_THAT(run(schedule, MonoTime{10s}),
                ElementsAre(std::pair(0ms, 1U), std::pair(200ms, 1U), std::pair(1200ms, 1U),
                            std::pair(2s, 1U), std::pair(5s, 1U), std::pair(15s, 1U),
                            std::pair(35s, 1U), std::pair(60s, 1U)));
}

TEST(AnnounceSchedule, StartedAgainItBeginsAgain) {
    AnnounceSchedule schedule;
    schedule.start(announce(1), MonoTime{10s});
    EXPECT_EQ(schedule.take_due(MonoTime{10s}).size(), 2U);
    schedule.start(announce(1), MonoTime{11s});
    EXPECT_EQ(run(schedule, MonoTime{11s}).size(), std::size(kAnnounceTimes));
}

TEST(AnnounceSchedule, StoppedItIsSilent) {
    AnnounceSchedule schedule;
    schedule.start(announce(1), MonoTime{10s});
    schedule.start(announce(2), MonoTime{10s});
    schedule.stop(announce(1).address);
    for (const auto& [at, which] : run(schedule, MonoTime{10s}))
        EXPECT_EQ(which, 2U);
    schedule.stop(announce(3).address);
}

TEST(AnnounceSchedule, FirstFormsGoBeforeSecondOnesAndBothBeforeRepetitions) {
    AnnounceSchedule schedule;
    schedule.start(announce(1), MonoTime{10s});
    EXPECT_EQ(words(schedule.take_due(MonoTime{10s})), "first 1, second 1");
    const MonoTime again{10s + 200ms};
    schedule.start(announce(2), again);
    schedule.start(announce(3), again);
    EXPECT_EQ(words(schedule.take_due(again)), "first 2, first 3, second 2, second 3, first 1");
    EXPECT_EQ(words(schedule.take_due(again + 1s)), "first 2, first 3, both 1");
}

TEST(AnnounceSchedule, SecondFormsWaitForOthersThatComeButNotForEver) {
    AnnounceSchedule schedule;
    schedule.more_to_come(true);
    schedule.start(announce(1), MonoTime{10s});
    EXPECT_EQ(words(schedule.take_due(MonoTime{10s})), "first 1");
    EXPECT_EQ(schedule.next_deadline(), MonoTime{10s} + kSecondFormWaits);
    schedule.start(announce(2), MonoTime{10s + 5ms});
    EXPECT_EQ(words(schedule.take_due(MonoTime{10s + 5ms})), "first 2");
    EXPECT_EQ(words(schedule.take_due(MonoTime{10s} + kSecondFormWaits)), "second 1");
    schedule.more_to_come(false);
    EXPECT_EQ(schedule.next_deadline(), MonoTime{10s} + kSecondFormWaits + kAnnounceTurn);
    EXPECT_EQ(words(schedule.take_due(schedule.next_deadline())), "second 2");
}

TEST(AnnounceSchedule, NoTurnHasMorePacketsThanItMay) {
    AnnounceSchedule schedule;
    for (std::uint32_t i = 0; i < 1000; i++)
        schedule.start(announce(i), MonoTime{10s});
    std::size_t all = 0;
    for (MonoTime at = schedule.next_deadline(); at != kForever; at = schedule.next_deadline()) {
        std::size_t packets = 0;
        for (const DueAnnounce& each : schedule.take_due(at))
            packets += each.form == AnnounceForm::kBoth ? 2 : 1;
        EXPECT_LE(packets, kPacketsPerTurn);
        EXPECT_GT(packets, 0U);
        all += packets;
    }
    EXPECT_EQ(all, 1000 * (2 * std::size(kAnnounceTimes) - 1)) << "the first repetition has one";
}

TEST(AnnounceSchedule, QuestionsTakeThePlaceOfRepetitionsUnlessTheAddressIsQuiet) {
    for (const bool is_brief : {false, true}) {
        Announce what = announce(1);
        what.gateway = announce(254).address;
        what.broadcast = announce(255).address;
        what.is_brief = is_brief;
        AnnounceSchedule schedule;
        schedule.start(what, MonoTime{10s});
        std::vector<std::uint32_t> asked;
        for (MonoTime at = schedule.next_deadline(); at != kForever; at = schedule.next_deadline())
            for (const DueAnnounce& each : schedule.take_due(at)) {
                EXPECT_NE(each.form, AnnounceForm::kBoth);
                if (each.asked) asked.push_back(each.asked->v4_host_order() & 0xff);
            }
        if (is_brief)
            EXPECT_THAT(asked, ElementsAre());
        else
            EXPECT_THAT(asked, ElementsAre(254, 255, 255, 254, 255, 255, 254));
    }
}

TEST(AnnounceSchedule, Ipv6HasOneForm) {
    AnnounceSchedule schedule;
    schedule.start({*IpAddress::parse("2001:db8::5"), 2, {}}, MonoTime{10s});
    for (const Duration since : kAnnounceTimes) {
        const auto due = schedule.take_due(MonoTime{10s} + since);
        ASSERT_EQ(due.size(), 1U);
        EXPECT_EQ(due[0].form, AnnounceForm::kFirst);
    }
    EXPECT_EQ(schedule.next_deadline(), kForever);
}

TEST(AnnounceSchedule, WhatCouldNotLeaveIsDueWithTheNextTurnBeforeOthers) {
    AnnounceSchedule schedule;
    for (std::uint32_t i = 1; i <= 3; i++)
        schedule.start(announce(i), MonoTime{10s});
    const auto due = schedule.take_due(MonoTime{10s});
    ASSERT_EQ(words(due), "first 1, first 2, first 3, second 1, second 2, second 3");
    schedule.postpone(4);
    EXPECT_EQ(schedule.next_deadline(), MonoTime{10s} + kAnnounceTurn);
    schedule.start(announce(20), MonoTime{10s} + kAnnounceTurn);
    EXPECT_EQ(words(schedule.take_due(MonoTime{10s} + kAnnounceTurn)),
              "first 3, first 20, second 1, second 2, second 3, second 20");
    // Their repetitions are not lost, the last one neither.
    std::map<std::uint32_t, std::size_t> left;
    for (const auto& [at, which] : run(schedule, MonoTime{11s}))
        left[which]++;
    for (const auto& [which, count] : left)
        EXPECT_EQ(count, std::size(kAnnounceTimes) - 1) << which;
    schedule.start(announce(1), MonoTime{20s});
    for (const Duration since : kAnnounceTimes)
        (void)schedule.take_due(MonoTime{20s} + since);
    EXPECT_EQ(schedule.next_deadline(), kForever);
    schedule.postpone(1);
    EXPECT_EQ(words(schedule.take_due(MonoTime{100s})), "both 1");
    EXPECT_EQ(schedule.next_deadline(), kForever);
}

TEST(AnnounceSchedule, AThousandAddressesArePacedAndFirstOnesGoFirst) {
    AnnounceSchedule schedule;
    schedule.start(announce(5000), MonoTime{10s});
    (void)schedule.take_due(MonoTime{10s});
    const MonoTime later{10s + 50ms};  // the repetition of 5000 is due as well
    for (std::uint32_t i = 0; i < 1000; i++)
        schedule.start(announce(i), later);
    const auto all = run(schedule, later);
    ASSERT_EQ(all.size(), 1000 * std::size(kAnnounceTimes) + std::size(kAnnounceTimes) - 1);
    std::map<Duration, std::size_t> per_turn;
    for (const auto& [at, which] : all)
        per_turn[at]++;
    Duration before = -1s;
    for (const auto& [at, count] : per_turn) {
        EXPECT_LE(count, kPacketsPerTurn);
        EXPECT_GE(at - before, kAnnounceTurn);
        before = at;
    }
    for (std::size_t i = 0; i < 1000; i++) {
        EXPECT_NE(all[i].second, 5000U);
        EXPECT_LT(all[i].first, 20ms);
    }
    EXPECT_EQ(all[1000].second, 5000U);
}

// The first `turns` of them, as (time, host), with so many addresses.
std::vector<std::pair<Duration, std::uint32_t>> turns_of(std::uint32_t addresses, unsigned turns) {
    std::vector<config::AddressSpec> held;
    for (std::uint32_t i = 1; i <= addresses; i++)
        held.push_back({.address = announce(i).address});
    AnnounceRounds rounds;
    rounds.turn(true, MonoTime{0s});
    std::vector<std::pair<Duration, std::uint32_t>> all;
    while (turns-- > 0) {
        const MonoTime now = rounds.next_deadline();
        if (const auto due = rounds.take_due(now, [&] { return held; }))
            all.emplace_back(now - MonoTime{0s}, due->address.v4_host_order() & 0xffff);
    }
    return all;
}

TEST(AnnounceRounds, SpreadTheAddressesOverThreeSeconds) {
    EXPECT_THAT(turns_of(2, 3),
                ElementsAre(std::pair(3000ms, 1U), std::pair(4500ms, 2U), std::pair(6000ms, 1U)));
    EXPECT_TRUE(turns_of(0, 3).empty());
}

TEST(AnnounceRounds, OfManyAddressesTakeLongerAndLeaveNoneOut) {
    const auto all = turns_of(1000, 1001);
    for (std::size_t i = 1; i < all.size(); i++) {
        EXPECT_EQ(all[i].first - all[i - 1].first, AnnounceRounds::kLeastStep);
        EXPECT_EQ(all[i].second, i % 1000 + 1);
    }
}

TEST(AnnounceRounds, EndWhenTheyAreTurnedOff) {
    AnnounceRounds rounds;
    rounds.turn(true, MonoTime{10s});
    rounds.turn(true, MonoTime{12s});
    EXPECT_EQ(rounds.next_deadline(), MonoTime{13s});
    rounds.turn(false, MonoTime{12s});
    EXPECT_EQ(rounds.next_deadline(), kForever);
}

TEST(ArpPackets, AreWhatTheRfcsSay) {
    const Announce what{IpAddress::v4(0x0a000005), 2, *MacAddress::parse("52:54:00:12:34:56")};
    const std::vector<std::uint8_t> request = {0, 1,    8,    0,    6,  4, 0, 1, 0x52, 0x54,
                                               0, 0x12, 0x34, 0x56, 10, 0, 0, 5, 0,    0,
                                               0, 0,    0,    0,    10, 0, 0, 5};
    const std::vector<std::uint8_t> reply = {0, 1,    8,    0,    6,  4, 0, 2, 0x52, 0x54,
                                             0, 0x12, 0x34, 0x56, 10, 0, 0, 5, 0x52, 0x54,
                                             0, 0x12, 0x34, 0x56, 10, 0, 0, 5};
    EXPECT_TRUE(std::ranges::equal(wire::encode_arp(gratuitous_request(what)), request));
    EXPECT_TRUE(std::ranges::equal(wire::encode_arp(gratuitous_reply(what)), reply));
}

}  // namespace
}  // namespace hb::resource
