#include "daemons/hb-resource/groups/ocf_rules.hpp"

#include <gtest/gtest.h>

namespace hb::resource {
namespace {

using Outcome = OperationDone::Outcome;

TEST(OcfRules, ExitCodesMeanWhatTheStandardSays) {
    struct Row {
        Operation operation;
        int code;
        Outcome outcome;
        const char* detail;
    };
    const Row rows[] = {
        {Operation::kStart, 0, Outcome::kOk, ""},
        {Operation::kStart, 1, Outcome::kFailed, "generic error (1)"},
        {Operation::kStart, 5, Outcome::kFailed, "not installed (5)"},
        {Operation::kStart, 6, Outcome::kFailed, "not configured (6)"},
        {Operation::kStart, 7, Outcome::kFailed, "not running (7)"},
        {Operation::kStop, 0, Outcome::kOk, ""},
        {Operation::kStop, 7, Outcome::kNotRunning, ""},
        {Operation::kStop, 1, Outcome::kFailed, "generic error (1)"},
        {Operation::kStatus, 0, Outcome::kRunning, ""},
        {Operation::kStatus, 7, Outcome::kNotRunning, ""},
        {Operation::kStatus, 190, Outcome::kRunning, ""},
        {Operation::kStatus, 8, Outcome::kFailed, "running, but unexpectedly promoted (8)"},
        {Operation::kStatus, 1, Outcome::kFailed, "generic error (1)"},
        {Operation::kStatus, 77, Outcome::kFailed, "unknown return code (77)"},
    };
    for (const Row& row : rows) {
        const OcfOutcome end = ocf_outcome(row.operation, row.code);
        EXPECT_EQ(end.outcome, row.outcome) << to_string(row.operation) << row.code;
        EXPECT_EQ(end.detail, row.detail);
    }
}

TEST(OcfRules, AStartThatWasNotEvenTriedIsToldFromOneThatFailed) {
    for (const int code : {2, 5, 6})
        EXPECT_TRUE(ocf_outcome(Operation::kStart, code).refused) << code;
    for (const int code : {0, 1, 3, 4, 7, 77})
        EXPECT_FALSE(ocf_outcome(Operation::kStart, code).refused) << code;
    EXPECT_FALSE(ocf_outcome(Operation::kStop, 5).refused);
}

TEST(OcfRules, WhatIsNotRunningNotInstalledOrNotConfiguredIsStopped) {
    for (const int code : {2, 5, 6, 7})
        EXPECT_TRUE(means_stopped(code)) << code;
    for (const int code : {0, 1, 3, 4, 8, 9, 77, 190})
        EXPECT_FALSE(means_stopped(code)) << code;
}

}  // namespace
}  // namespace hb::resource
