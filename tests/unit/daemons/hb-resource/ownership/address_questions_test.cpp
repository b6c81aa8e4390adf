#include "daemons/hb-resource/ownership/address_questions.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

const PlacedAddress kVip{IpAddress::v4(0x0a000005), "eth0"};
const PlacedAddress kOther{IpAddress::v4(0x0a000006), "eth0"};
const MacAddress kHolder{{2, 0, 0, 0, 0, 1}};
constexpr Duration kLate = 10ms;

MonoTime at(Duration after) {
    return MonoTime{1000s} + after;
}
ipc::ProbeStatus quiet(MonoTime since) {
    return {.where = kVip, .carrier = true, .window_complete = since, .control_heard = true};
}
ipc::ProbeStatus answered(MonoTime when) {
    return {.where = kVip, .carrier = true, .answered = when, .by = kHolder};
}

TEST(AddressQuestions, GoOnWithoutABreakUnlessAnotherAsks) {
    AddressQuestions questions;
    questions.ask_for({kVip}, false, at(0s));
    questions.ask_for({kVip, kOther}, false, at(1s));
    EXPECT_EQ(questions.asked_since(kVip), at(0s));
    EXPECT_EQ(questions.asked_since({kVip, kOther}), at(1s)) << "all of them";
    questions.ask_for({kVip}, /*by_another=*/true, at(2s));
    EXPECT_EQ(questions.asked_since(kVip), at(2s));
    EXPECT_FALSE(questions.asked_since({kVip, kOther}));
}

TEST(AddressQuestions, ASilenceThatIsReadLateCountsWhenAllWasRead) {
    AddressQuestions questions;
    questions.note(quiet(at(0ms)), kLate, {}, at(5ms));
    EXPECT_EQ(questions.known_of(kVip).window_complete, at(0ms));
    questions.note(quiet(at(10ms)), kLate, {}, at(50ms));
    EXPECT_FALSE(questions.known_of(kVip).window_complete);
    EXPECT_TRUE(questions.has_unread());
    questions.all_read();
    EXPECT_EQ(questions.known_of(kVip).window_complete, at(10ms));
    questions.forget_silence();
    EXPECT_FALSE(questions.known_of(kVip).window_complete);
}

TEST(AddressQuestions, AnAnswerOutlivesWhoHeardItButNotThatOfASwitch) {
    AddressQuestions questions;
    questions.note(answered(at(0s)), kLate, {}, at(0s));
    questions.note(quiet(at(1s)), kLate, {}, at(1s));
    EXPECT_EQ(questions.answered(kVip), at(0s));
    EXPECT_EQ(questions.known_of(kVip).by, kHolder);
    questions.note(quiet(at(2s)), kLate, {kHolder}, at(2s));
    EXPECT_FALSE(questions.answered(kVip));
}

TEST(AddressQuestions, WhatIsNotAskedForAnyMoreIsUnknown) {
    AddressQuestions questions;
    questions.ask_for({kVip}, false, at(0s));
    questions.note(answered(at(0s)), kLate, {}, at(0s));
    questions.ask_for({}, false, at(1s));
    questions.ask_for({kVip}, false, at(2s));
    EXPECT_FALSE(questions.answered(kVip));
    EXPECT_TRUE(questions.known_of(kVip).carrier) << "until it is said to have none";
}

}  // namespace
}  // namespace hb::resource
