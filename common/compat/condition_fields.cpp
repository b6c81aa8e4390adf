#include "common/compat/condition_fields.hpp"

#include <array>
#include <utility>

namespace hb::compat {
namespace {

using Kind = ConditionKind;

constexpr std::array kReportFlags = {
    std::pair(Kind::kStartFailed, &ReportFields::start_failed),
    std::pair(Kind::kUnchecked, &ReportFields::unchecked),
    std::pair(Kind::kNoSession, &ReportFields::no_session),
    std::pair(Kind::kRegrouped, &ReportFields::is_regrouped),
    std::pair(Kind::kSteppedAside, &ReportFields::has_stepped_aside),
    std::pair(Kind::kNoRoute, &ReportFields::no_route)};
constexpr std::array kReportTexts = {std::pair(Kind::kIll, &ReportFields::ill),
                                     std::pair(Kind::kFailedBefore, &ReportFields::last_failure),
                                     std::pair(Kind::kNoData, &ReportFields::no_data),
                                     std::pair(Kind::kSick, &ReportFields::sick),
                                     std::pair(Kind::kFullDisk, &ReportFields::full_disk),
                                     std::pair(Kind::kNoFiles, &ReportFields::no_files),
                                     std::pair(Kind::kFailedTest, &ReportFields::failed_test),
                                     std::pair(Kind::kOldFiles, &ReportFields::old_files),
                                     std::pair(Kind::kNoUnit, &ReportFields::no_unit),
                                     std::pair(Kind::kUnready, &ReportFields::unready)};
constexpr std::array kSummaryFlags = {std::pair(Kind::kUnchecked, &SummaryFields::unchecked),
                                      std::pair(Kind::kNoSession, &SummaryFields::no_session)};
constexpr std::array kSummaryTexts = {std::pair(Kind::kStartFailed, &SummaryFields::cannot_run),
                                      std::pair(Kind::kIll, &SummaryFields::ill),
                                      std::pair(Kind::kFailedBefore, &SummaryFields::failed_before),
                                      std::pair(Kind::kNoData, &SummaryFields::no_data)};

// The fields call the kinds from kRemark to kNotRouted troubles, and count them from 0.
std::uint32_t trouble_number(Kind kind) {
    return static_cast<std::uint32_t>(kind) - static_cast<std::uint32_t>(Kind::kRemark);
}
Kind trouble_with(std::uint32_t number) {
    if (number > trouble_number(Kind::kNotRouted)) return Kind::kRemark;
    return static_cast<Kind>(number + static_cast<std::uint32_t>(Kind::kRemark));
}

Condition from_list(Kind kind, const std::string& detail, std::optional<Effect> effect) {
    return {kind, detail, kind == Kind::kUnknown && effect ? *effect : condition_row(kind).effect};
}

}  // namespace

ReportFields to_fields(const Conditions& conditions) {
    ReportFields fields;
    for (const Condition& one : conditions)
        fields.conditions.push_back({one.kind, one.detail, one.effect});
    return fields;
}

Conditions from_fields(const ReportFields& fields) {
    Conditions all;
    for (const ListedCondition& one : fields.conditions)
        all.add(from_list(one.kind, one.detail, one.effect));
    for (const auto& [kind, flag] : kReportFlags)
        all.add_if(fields.*flag, kind);
    for (const auto& [kind, text] : kReportTexts)
        all.add_if_said(kind, fields.*text);
    all.add_if(fields.no_carrier && !fields.no_session, Kind::kNoCarrier);
    all.add_if_said(trouble_with(fields.trouble_kind), fields.trouble);
    return all;
}

SummaryFields to_fields(const std::map<NodeId, Conditions>& by_node) {
    SummaryFields fields;
    for (const auto& [node, conditions] : by_node)
        for (const Condition& one : conditions)
            fields.obstacles.push_back({node, one.kind, one.detail, one.effect});
    return fields;
}

std::map<NodeId, Conditions> from_fields(const SummaryFields& fields) {
    std::map<NodeId, Conditions> all;
    for (const ObstacleOn& one : fields.obstacles)
        all[one.node].add(from_list(one.kind, one.detail, one.effect));
    for (const auto& [kind, nodes] : kSummaryFlags)
        for (const NodeId node : fields.*nodes)
            all[node].add({kind});
    for (const auto& [kind, texts] : kSummaryTexts)
        for (const auto& [node, text] : fields.*texts)
            all[node].add({kind, text});
    for (const auto& [node, text] : fields.cut_off)
        all[node].add_if(!all[node].has(Kind::kNoSession), Kind::kNoCarrier);
    for (const GroupTroubleOn& one : fields.troubles)
        all[one.node].add({trouble_with(one.kind), one.text});
    return all;
}

}  // namespace hb::compat
