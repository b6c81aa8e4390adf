#include "common/model/obstacle.hpp"

#include <algorithm>
#include <array>

namespace hb {
namespace {

constexpr auto kObstacleTable = [] {
    using enum Obstacle;
    using enum Hindrance;
    using C = CauseKind;
    using G = GroupReport;
    return std::to_array<ObstacleRow>({
        {kAway, kForbids, "is not available"},
        {kLeaving, kForbids, "is leaving", C::kOwnerLeaves, &Report::leaving},
        {kStandby, kForbids, "is on standby", C::kOwnerStandsBy, &Report::standby},
        {kIsolated, kForbids, "is isolated", C::kOwnerIsolated, &Report::isolated},
        {kNoPing, kIsShown, "cannot reach any ping node", {}, &Report::no_ping_answers},
        {kGivesAway, kForbids, "is giving the group away", C::kOwnerGivesAway, {}, &G::move_away},
        {kSteppedAside,
         kForbids,
         "has stepped aside until its host works again",
         C::kOwnerSick,
         {},
         &G::has_stepped_aside},
        {kNoData,
         kForbids,
         "has no up-to-date copy of the data",
         C::kOwnerLacksData,
         {},
         {},
         &G::no_data},
        {kStartFailed,
         kForbids,
         "could not start the group",
         C::kOwnerFailed,
         {},
         &G::start_failed,
         &G::reason},
        {kRegrouped,
         kForbids,
         "lists a resource in this group that a peer runs in another group",
         C::kPreferredUnable,
         {},
         &G::is_regrouped},
        {kNoFiles, kForbids, "lacks the group's files", C::kPreferredUnable, {}, {}, &G::no_files},
        {kFailedBefore, kIsShown, "could not start the group", {}, {}, {}, &G::last_failure},
        {kNoSession, kRepels, "has no BGP session", C::kNoSession, {}, &G::no_session},
        {kNoCarrier,
         kRepels,
         "has no carrier on the group's network interface",
         C::kNoCarrier,
         {},
         &G::no_carrier},
        {kNoRoute, kRepels, "has no default route", C::kNoRoute, {}, &G::no_route},
        {kIll, kRepels, "has a failing health check", C::kHealth, {}, {}, &G::ill},
        {kNoUnit, kRanksLast, "cannot start a unit of the group", {}, {}, {}, &G::no_unit},
        {kFailedTest,
         kRanksLast,
         "fails the test of the group's files",
         {},
         {},
         {},
         &G::failed_test},
        {kUnready, kRanksLast, "has a database that is not ready", {}, {}, {}, &G::unready},
        {kOldFiles, kRanksLast, "has outdated files of the group", {}, {}, {}, &G::old_files},
        {kSick, kRanksLast, "fails its self-test", {}, {}, {}, &G::sick},
        {kFullDisk, kRanksLast, "has a full disk", {}, {}, {}, &G::full_disk},
        {kUnknown, kIsShown, "has a problem that this version of ha-suite does not know"},
        {kUnchecked, kRanksLast, "has no health check result yet", {}, {}, &G::unchecked},
        {kNotReported, kIsShown, "has not reported that it is ready"},
    });
}();
static_assert(kObstacleTable.size() == static_cast<std::size_t>(values_of(Obstacle{}).last) + 1);

}  // namespace

std::span<const ObstacleRow> obstacle_table() {
    return kObstacleTable;
}

const char* to_string(Obstacle obstacle) {
    return std::ranges::find(kObstacleTable, obstacle, &ObstacleRow::kind)->words;
}

Obstacles::Obstacles(const Report& node) {
    for (const ObstacleRow& row : kObstacleTable)
        if (row.of_node != nullptr && node.*row.of_node) bits_ |= bit(row.kind);
}

Obstacles::Obstacles(const GroupReport& group) {
    for (const ObstacleRow& row : kObstacleTable)
        if (row.of_group != nullptr ? group.*row.of_group
                                    : row.detail != nullptr && !(group.*row.detail).empty())
            bits_ |= bit(row.kind);
    // A node without a session also says `no_carrier`, which is all that release 0.1.0 understands.
    if (group.no_session) bits_ &= ~bit(Obstacle::kNoCarrier);
}

const ObstacleRow* Obstacles::first(Hindrance least) const {
    if (bits_ == 0) return nullptr;
    for (const ObstacleRow& row : kObstacleTable)
        if (row.effect >= least && has(row.kind)) return &row;
    return nullptr;
}

Obstacles Obstacles::without(Obstacle one) const {
    Obstacles rest = *this;
    rest.bits_ &= ~bit(one);
    return rest;
}

Obstacles Obstacles::without(Hindrance effect) const {
    Obstacles rest = *this;
    if (bits_ == 0) return rest;
    for (const ObstacleRow& row : kObstacleTable)
        if (row.effect == effect) rest.bits_ &= ~bit(row.kind);
    return rest;
}

std::string in_words(const ObstacleRow& row, const std::string& detail) {
    return detail.empty() ? row.words : row.words + (" (" + detail + ")");
}

std::string detail_of(const ObstacleRow& row, const GroupReport& group) {
    return row.detail == nullptr ? std::string() : group.*row.detail;
}

}  // namespace hb
