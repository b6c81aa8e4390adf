// Conditions as they travel: in one list, each with its effect. 0.5.0 sends most kinds in fields of
// their own instead, which are only read. Only the codec uses this file. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/model/condition.hpp"

namespace hb::compat {

struct ListedCondition {
    ConditionKind kind{};
    std::string detail;
    Effect effect;
    HB_FIELDS(ListedCondition, HB_F(kind, OrUnknown{}), HB_F(detail, Shared{}), HB_F(effect))
};

// These are fields of a GroupReport.
struct ReportFields {
    bool start_failed = false, no_carrier = false, unchecked = false, no_session = false;
    bool is_regrouped = false, has_stepped_aside = false, no_route = false;
    std::string ill, last_failure, no_data, sick, full_disk, no_files, failed_test, old_files;
    std::string no_unit, unready, trouble;
    std::uint32_t trouble_kind = 0;
    std::vector<ListedCondition> conditions;
    HB_FIELDS(ReportFields, HB_F(start_failed), HB_F(no_carrier), HB_F(unchecked), HB_F(no_session),
              HB_F(is_regrouped), HB_F(has_stepped_aside), HB_F(no_route), HB_F(ill, Shared{}),
              HB_F(last_failure, Shared{}), HB_F(no_data, Shared{}), HB_F(sick, Shared{}),
              HB_F(full_disk, Shared{}), HB_F(no_files, Shared{}), HB_F(failed_test, Shared{}),
              HB_F(old_files, Shared{}), HB_F(no_unit, Shared{}), HB_F(unready, Shared{}),
              HB_F(trouble, Shared{}), HB_F(trouble_kind), HB_F(conditions, Most{128}))
};
[[nodiscard]] ReportFields to_fields(const Conditions& conditions);
[[nodiscard]] Conditions from_fields(const ReportFields& fields);

struct GroupTroubleOn {
    NodeId node{};
    std::uint32_t kind = 0;
    std::string text;
    HB_FIELDS(GroupTroubleOn, HB_F(node), HB_F(kind), HB_F(text))
};

struct ObstacleOn {
    NodeId node{};
    ConditionKind kind{};
    std::string detail;
    std::optional<Effect> effect;
    HB_FIELDS(ObstacleOn, HB_F(node), HB_F(kind, OrUnknown{}), HB_F(detail), HB_F(effect))
};

// These are fields of a GroupSummary, whose list is `obstacles`.
struct SummaryFields {
    std::map<NodeId, std::string> cannot_run, ill, cut_off, failed_before, no_data;
    std::vector<NodeId> unchecked, no_session;
    std::vector<GroupTroubleOn> troubles;
    std::vector<ObstacleOn> obstacles;
    HB_FIELDS(SummaryFields, HB_F(cannot_run, Most{limits::kNodes}, Given{}),
              HB_F(ill, Most{limits::kNodes}, Given{}),
              HB_F(cut_off, Most{limits::kNodes}, Given{}),
              HB_F(failed_before, Most{limits::kNodes}, Given{}),
              HB_F(no_data, Most{limits::kNodes}, Given{}), HB_F(unchecked, Most{limits::kNodes}),
              HB_F(no_session, Most{limits::kNodes}), HB_F(troubles, Most{limits::kNodes}),
              HB_F(obstacles, Most{32 * limits::kNodes}))
};
[[nodiscard]] SummaryFields to_fields(const std::map<NodeId, Conditions>& by_node);
[[nodiscard]] std::map<NodeId, Conditions> from_fields(const SummaryFields& fields);

}  // namespace hb::compat
