#include "common/status/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/fingerprint.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"

namespace hb {

namespace {

Serving serving_of(const GroupSummary& group, bool has_outage, bool is_in_sight) {
    const bool works = group.state == GroupState::kRunning && group.owner && !group.unreachable &&
                       group.on(*group.owner).first(Impact::kInterrupted) == nullptr;
    if (!has_outage && works) return Serving::kYes;
    if (!has_outage && group.maintenance && !group.is_stopped &&
        group.cause.kind == CauseKind::kOwnerSilent)
        return Serving::kUnknown;
    if (!has_outage && (group.maintenance || group.is_stopped)) return Serving::kExcused;
    return is_in_sight && group.cause.kind != CauseKind::kAsking ? Serving::kNo : Serving::kUnknown;
}

Spare spare_on(const ClusterStatus& status, const GroupSummary& group, NodeId node) {
    const Conditions found = spare_conditions(status, group, node);
    if (const Condition* const bar = found.first(Outlook::kDefective))
        return {Takeover::kNo, to_string(bar->kind)};
    // A move to such a node works, but the node counts as isolated once the owner is gone (G7).
    if (found.has(ConditionKind::kNoPing))
        return {Takeover::kNo, to_string(ConditionKind::kNoPing)};
    const Condition* const doubt = found.first(Outlook::kUnproven);
    return doubt == nullptr ? Spare{} : Spare{Takeover::kMaybe, to_string(doubt->kind)};
}

Failover failover_to(Takeover best, const ClusterStatus& status, const GroupSummary& group) {
    if (group.maintenance || group.is_stopped || !group.no_proof.empty() || group.waits_for_proof)
        return Failover::kByAdmin;
    const auto cannot_fence = [](const NodeSummary& node) { return !node.fence_trouble.empty(); };
    bool has_doubt = best == Takeover::kMaybe || std::ranges::any_of(status.nodes, cannot_fence) ||
                     (status.witness && (!status.witness->heard || !status.witness->counts()));
    for (const DataSummary& data : status.data) {
        if (data.group != group.name) continue;
        if (data.failover == DataFailover::kByAdmin ||
            (data.failover != DataFailover::kRisky && !data.record.yielded.empty()))
            return Failover::kByAdmin;
        // A copy whose driver fails may still be in sync, as long as nothing is written.
        for (const CopySummary& copy : data.copies)
            if (copy.node != group.owner && data.is_in_sync(copy) && copy.report &&
                !copy.report->problem.empty())
                has_doubt = true;
    }
    if (best == Takeover::kNo) return Failover::kNoSpare;
    if (status.quorum && status.quorum->present <= status.quorum->needed)
        return Failover::kNoQuorum;
    return has_doubt ? Failover::kDoubtful : Failover::kAutomatic;
}

// A group that starts or stops has a finding of its own.
void add_long_work(const ClusterStatus& status, const GroupSummary& group,
                   std::vector<std::string>& steps) {
    if (group.state != GroupState::kRunning) return;
    for (const DataSummary& data : status.data)
        for (const CopySummary& copy : data.copies)
            if (data.group == group.name && copy.node == group.owner && copy.report &&
                !copy.report->work.phase.empty())
                steps.push_back(fmt::format("the database of {} is at the {}", group.shown(),
                                            describe(copy.report->work)));
}

}  // namespace

const char* to_string(Takeover answer) {
    return word_of(answer,
                   {{Takeover::kYes, "yes"}, {Takeover::kMaybe, "maybe"}, {Takeover::kNo, "no"}});
}

const char* to_string(Failover failover) {
    return word_of(failover, {{Failover::kAutomatic, "automatic"},
                              {Failover::kDoubtful, "doubtful"},
                              {Failover::kByAdmin, "admin"},
                              {Failover::kNoQuorum, "no-quorum"},
                              {Failover::kNoSpare, "no-spare"}});
}

bool Verdict::is_critical() const {
    return std::ranges::any_of(problems, &Problem::is_critical);
}

Verdict judge(const ClusterStatus& status) {
    return judge(status, all_findings(status));
}

Verdict judge(const ClusterStatus& status, Problems findings) {
    Verdict verdict;
    verdict.sees_cluster = sees_cluster(status);
    for (const GroupSummary& group : status.groups)
        verdict.groups.try_emplace(group.name);
    for (Problem& finding : findings) {
        const bool passes = is_passing(finding, status);
        const auto group = verdict.groups.find(finding.about);
        if (finding.is_outage && !finding.is_partial && group != verdict.groups.end() &&
            !(passes && finding.is_suspicion)) {
            if (group->second.outage.empty()) group->second.outage = finding.id;
            if (!passes) group->second.is_explained = true;
        }
        if (passes)
            verdict.in_progress.push_back(std::move(finding.progress));
        else
            verdict.problems.push_back(std::move(finding));
    }
    for (const GroupSummary& group : status.groups) {
        GroupVerdict& one = verdict.groups.at(group.name);
        one.serving = serving_of(group, !one.outage.empty(), verdict.sees_cluster);
        add_long_work(status, group, verdict.in_progress);
        Takeover best = Takeover::kNo;
        for (std::size_t r = 0; r < status.nodes.size(); ++r) {
            if (node_id(r) == group.owner) continue;
            const Spare spare = spare_on(status, group, node_id(r));
            one.spares.emplace(node_id(r), spare);
            best = std::min(best, spare.answer);
        }
        one.failover = failover_to(best, status, group);
    }
    return verdict;
}

std::uint64_t passing_key(const Problem& problem) {
    return fingerprint64(problem.id + ' ' + problem.about);
}

bool is_passing(const Problem& problem, const ClusterStatus& status) {
    if (problem.grace == Duration::zero()) return false;
    return std::ranges::binary_search(status.passing, passing_key(problem));
}

std::string headline(const ClusterStatus& status, const Verdict& verdict) {
    if (!verdict.problems.empty()) return counted(verdict.problems.size(), "problem") + ":";
    const std::vector<std::string>& steps = verdict.in_progress;
    if (steps.size() == 1) return fmt::format("In progress: {}.", steps.front());
    if (!steps.empty())
        return fmt::format("In progress: {} (and {}).", steps.front(),
                           counted(steps.size() - 1, "other operation"));
    const auto stopped = std::ranges::count_if(status.groups, &GroupSummary::is_stopped);
    return fmt::format("All well: {}, {}{}.", counted(status.nodes.size(), "node"),
                       counted(status.groups.size(), "group"),
                       stopped == 0 ? "" : fmt::format(" ({} stopped by an admin)", stopped));
}

}  // namespace hb
