// The conditions that 0.5.0 sends in fields of their own are still understood.
#include "common/compat/condition_fields.hpp"

#include <gtest/gtest.h>

#include "common/model/cluster_state.hpp"
#include "proto/codec.hpp"

namespace hb::compat {
namespace {

void expect_travels_as(const Condition& one, const ReportFields& fields) {
    const Conditions all{one};
    EXPECT_TRUE(from_fields(to_fields(all)) == all) << in_words(one);
    EXPECT_TRUE(from_fields(fields) == all) << in_words(one);
}

TEST(ConditionFields, EachReleasedFieldIsRead) {
    using enum ConditionKind;
    expect_travels_as({kStartFailed}, {.start_failed = true});
    expect_travels_as({kNoCarrier}, {.no_carrier = true});
    expect_travels_as({kNoSession}, {.no_carrier = true, .no_session = true});
    expect_travels_as({kUnchecked}, {.unchecked = true});
    expect_travels_as({kRegrouped}, {.is_regrouped = true});
    expect_travels_as({kSteppedAside}, {.has_stepped_aside = true});
    expect_travels_as({kNoRoute}, {.no_route = true});
    expect_travels_as({kIll, "x"}, {.ill = "x"});
    expect_travels_as({kFailedBefore, "x"}, {.last_failure = "x"});
    expect_travels_as({kNoData, "x"}, {.no_data = "x"});
    expect_travels_as({kSick, "x"}, {.sick = "x"});
    expect_travels_as({kFullDisk, "x"}, {.full_disk = "x"});
    expect_travels_as({kNoFiles, "x"}, {.no_files = "x"});
    expect_travels_as({kFailedTest, "x"}, {.failed_test = "x"});
    expect_travels_as({kOldFiles, "x"}, {.old_files = "x"});
    expect_travels_as({kNoUnit, "x"}, {.no_unit = "x"});
    expect_travels_as({kUnready, "x"}, {.unready = "x"});
    std::uint32_t number = 0;
    for (const ConditionKind kind :
         {kRemark, kRestarting, kRestarted, kFailed, kNotMonitored, kCopyRuns, kCopyStays,
          kPartStays, kConflict, kSlow, kStalled, kNeedsPowerOff, kPortClosed, kPortBlocked,
          kProviderFails, kNotRouted})
        expect_travels_as({kind, "x"}, {.trouble = "x", .trouble_kind = number++});
}

TEST(ConditionFields, KindsOfALaterVersionArriveWithTheirEffects) {
    Report sent{.incarnation = {1, 1}};
    Conditions& later = sent.groups["g"].conditions;
    later.add({ConditionKind::kUnknown, "barred", {Outlook::kForbidden}});
    later.add({ConditionKind::kIll, ""});
    std::string bytes = proto::encode(sent);
    // The field `kind` of that entry gets a number that this version does not know.
    bytes.at(bytes.find("\x08\x0c") + 1) = 100;
    const Conditions got = proto::decode<Report>(bytes).value().groups.at("g").conditions;
    EXPECT_TRUE(got.forbid());
    ASSERT_NE(got.first_repelling(), nullptr);
    EXPECT_EQ(got.first_repelling()->kind, ConditionKind::kUnknown);
}

// 0.6.0 sends error-pages as 59, and the kind after it as 60.
TEST(ConditionFields, ARetiredKindIsDroppedAndKeepsItsNumber) {
    const Effect outage{Outlook::kWorks, Impact::kInterrupted};
    const NodeId node = node_id(0);
    const SummaryFields sent{.obstacles = {{node, static_cast<ConditionKind>(59), "503", outage},
                                           {node, static_cast<ConditionKind>(60), "x", outage}}};
    EXPECT_TRUE(from_fields(sent).at(node) == Conditions({{ConditionKind::kPortNarrow, "x"}}));
}

TEST(ConditionFields, TheStatusOfTheReleasedDaemonsIsRead) {
    using enum ConditionKind;
    const NodeId a = node_id(0), b = node_id(1);
    std::map<NodeId, Conditions> all;
    all[a] = {{kStartFailed, "1"}, {kIll, "2"}, {kNoCarrier}, {kUnchecked}, {kRestarting, "3"}};
    all[b] = {{kFailedBefore, "4"}, {kNoData, "5"}, {kNoSession}, {kUnready, "6"}};
    SummaryFields fields;
    fields.cannot_run[a] = "1";
    fields.ill[a] = "2";
    fields.cut_off[a] = "the node has no carrier on the group's network interface";
    fields.cut_off[b] = "the node has no BGP session";
    fields.failed_before[b] = "4";
    fields.no_data[b] = "5";
    fields.unchecked = {a};
    fields.no_session = {b};
    fields.troubles.push_back({a, 1, "3"});
    fields.obstacles.push_back({b, ConditionKind{24}, "6", std::nullopt});
    EXPECT_TRUE(from_fields(fields) == all);
    EXPECT_TRUE(from_fields(to_fields(all)) == all);
}

}  // namespace
}  // namespace hb::compat
