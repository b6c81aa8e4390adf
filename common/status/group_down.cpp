#include "common/status/group_down.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "common/base/text.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {
namespace {

// "on both nodes: no such file". If the nodes give different causes, those are left to the details.
std::string where_and_why(const ClusterStatus& status, const std::vector<NodeId>& nodes,
                          const std::set<std::string>& causes) {
    const bool is_all = nodes.size() > 1 && nodes.size() == status.nodes.size();
    const std::string where = !is_all             ? listed_nodes(status, nodes)
                              : nodes.size() == 2 ? "both nodes"
                                                  : "all nodes";
    return causes.size() == 1 && !causes.begin()->empty()
               ? fmt::format("on {}: {}", where, *causes.begin())
               : "on " + where;
}

class DownGroup {
  public:
    DownGroup(const ClusterStatus& status, const GroupSummary& group)
        : status_(status), group_(group), shown_(group.shown()), unheard_(unheard_nodes(status)) {}

    [[nodiscard]] std::string sentence() const {
        if (seems_served_elsewhere(status_, group_))
            return fmt::format("{} is probably still served: {} is unreachable, but {}", shown_,
                               listed_nodes(status_, unheard_),
                               is_blocked_by("G18")   ? "its host answers"
                               : is_blocked_by("G19") ? "it defends the shared disk"
                               : group_.is_answered   ? "its address answers"
                                                      : "the witness hears it");
        if (has_failed()) return failed_starts_text(status_, group_);
        const bool is_sure = sees_cluster(status_) && group_.state != GroupState::kUnknown;
        const std::string head =
            shown_ + (is_sure ? " is down" : " is not running on any reachable node");
        if (const std::string why = cause(); !why.empty()) return head + ", because " + why;
        return head + ": " + (group_.waits_for.empty() ? group_.reason : group_.waits_for);
    }

    [[nodiscard]] bool quotes_reason() const {
        return !has_failed() && cause().empty() && group_.waits_for.empty() &&
               !seems_served_elsewhere(status_, group_);
    }

    [[nodiscard]] std::string remedy() const {
        if (seems_served_elsewhere(status_, group_))
            return "run 'hactl net' to see why the nodes are not connected" +
                   (is_blocked_by("G18")
                        ? fmt::format(". If the group surely does not run there, run '{} --force'",
                                      lost_command(status_))
                        : std::string());
        if (group_.maintenance)
            return fmt::format("{}run 'hactl maintenance off {}'",
                               unheard_.empty() ? "" : start_or_give_up(status_) + ". Then ",
                               shell_word(shown_));
        if (has_failed()) return after_failure();
        if (all_stand_by()) return "run " + command_for(status_, status_.self, "active");
        if (is_only_cut_off(status_)) return start_or_give_up(status_);
        const std::optional<NodeId> newer = unheard_with_data();
        if (newer && lacks_data() && has_only_empty_copies())
            return fmt::format(
                "start {}, which has the data. If it is gone for good, mount the volume "
                "with this node's copy, or restore a backup; see 'hactl help data restore'",
                name(*newer));
        if (newer && lacks_vote() && is_forced_here())
            return fmt::format(
                "make sure that {0} is off, and run '{1} --accept-data-loss'. An admin has already "
                "chosen the data on {2}, so the copy on {0} will not be served again",
                name(*newer), lost_command(status_), name(status_.self));
        // Fencing may prove that the other copy is no newer.
        if (newer && (waits_for_data() || lacks_vote()))
            return fmt::format(
                "start {0}, which may have newer data. If it is gone for good, run '{1} "
                "--accept-data-loss'",
                name(*newer), lost_command(status_));
        if ((is_blocked_by("G5") || is_blocked_by("G13")) && unheard_.size() == 1)
            return fmt::format("if this lasts, switch {0} off, then run 'hactl lost {0}'",
                               name(unheard_.front()));
        if ((is_blocked_by("G17") || is_blocked_by("G18")) && !unheard_.empty())
            return fmt::format("make sure that {} is off, and then run '{}'",
                               listed_nodes(status_, unheard_), lost_command(status_));
        if (waits_for_unheard()) return start_or_give_up(status_);
        if (std::string advice = for_data(); !advice.empty()) return advice;
        if (is_blocked_by("G8") && std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
            return "remove the group's address from the host that is using it, or choose a free "
                   "address with 'hactl edit haresources'";
        // hb-resource is not restarted while one of its calls is stuck in the kernel.
        for (const auto& [node, state] : group_.by_node)
            if (group_.cause.kind == CauseKind::kAsking && state == GroupState::kUnknown)
                return fmt::format("run 'hactl why {0}'. If a disk of {1} hangs, switch {1} off",
                                   shell_word(shown_), name(node));
        return "hactl why " + shell_word(shown_);
    }

    [[nodiscard]] bool lacks_majority() const { return lacks_quorum() || lacks_vote(); }

  private:
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }
    [[nodiscard]] bool is_blocked_by(std::string_view rule) const {
        return group_.blocked_by == rule;
    }
    [[nodiscard]] bool has_failed() const {
        return group_.has(ConditionKind::kStartFailed) && group_.blocked_by.empty() &&
               group_.state != GroupState::kUnknown;
    }
    [[nodiscard]] bool all_stand_by() const {
        return std::ranges::all_of(status_.nodes, [](const NodeSummary& node) {
            return !node.in_view || (node.standby && !node.leaving);
        });
    }
    [[nodiscard]] bool has_only_empty_copies() const {
        return std::ranges::any_of(status_.data, [this](const DataSummary& data) {
            return data.group == group_.name &&
                   std::ranges::any_of(
                       data.copies,
                       [](const CopySummary& copy) { return copy.report.has_value(); }) &&
                   std::ranges::all_of(data.copies, [](const CopySummary& copy) {
                       return !copy.report || copy.report->is_empty == true ||
                              (copy.report->state == CopyState::kMissing && !copy.report->mirror);
                   });
        });
    }
    [[nodiscard]] bool lacks_quorum() const {
        return status_.quorum && !status_.quorum->held() && !status_.quorum->ignored;
    }
    // A node that has been without the vote for a while does not get as far as the gate.
    [[nodiscard]] bool lacks_vote() const {
        return is_blocked_by("Q6") ||
               ((is_blocked_by("T9") ||
                 (group_.blocked_by.empty() && group_.cause.kind == CauseKind::kWaits)) &&
                status_.witness && status_.witness->vote != status_.self &&
                status_.witness->word.step() != WitnessWord::Step::kWithout);
    }
    [[nodiscard]] bool lacks_data() const {
        return group_.has(ConditionKind::kNoData) &&
               group_.nodes_with(ConditionKind::kNoData).size() == group_.by_node.size();
    }
    [[nodiscard]] bool waits_for_data() const { return is_blocked_by(kDataRule) || lacks_data(); }
    [[nodiscard]] bool waits_for_unheard() const {
        return !unheard_.empty() && (lacks_quorum() || lacks_vote() || is_blocked_by("G1") ||
                                     is_blocked_by("G5") || is_blocked_by("G10"));
    }

    // After a restore, or a `hactl lost` that did not finish. If the witness is in a later round,
    // the other node may have been forced since.
    [[nodiscard]] bool is_forced_here() const {
        return status_.witness && status_.witness->word.step() != WitnessWord::Step::kNone &&
               std::ranges::all_of(status_.data, [this](const DataSummary& data) {
                   const DataRecord& record = data.record;
                   return data.is_chosen(status_.self) ||
                          (record.id.author() == status_.self && record.forced_over.number != 0 &&
                           record.id.number == record.forced_over.number + 1);
               });
    }

    // Without the vote all groups wait, and `hactl lost` decides for all of them at once.
    [[nodiscard]] std::optional<NodeId> unheard_with_data() const {
        for (const DataSummary& data : status_.data)
            for (const CopySummary& copy : data.copies)
                if ((data.group == group_.name || lacks_vote()) &&
                    std::ranges::contains(unheard_, copy.node) &&
                    (!data.record.exists() || data.record.names(copy.node) ||
                     is_doubted_by_witness(status_)))
                    return copy.node;
        return std::nullopt;
    }

    [[nodiscard]] std::string cause() const {
        if (group_.maintenance) return "nothing starts or fails over in maintenance";
        if (all_stand_by()) return "every reachable node is on standby";
        if (lacks_data()) return "no reachable copy of its data is known to be up to date";
        if (!waits_for_unheard()) return {};
        const std::string& self = name(status_.self);
        if (lacks_quorum()) return "there is no quorum";
        if (is_blocked_by("G1")) return self + " " + first_wait_text(status_);
        if (is_blocked_by("G5")) return listed_nodes(status_, unheard_) + " must be fenced first";
        if (lacks_vote()) return {};  // the node says so itself
        return fmt::format("{} may still be running it", listed_nodes(status_, unheard_));
    }

    [[nodiscard]] std::string after_failure() const {
        std::vector<std::string> commands;
        for (const auto& entry : group_.nodes_with(ConditionKind::kStartFailed))
            commands.push_back(command_for(status_, entry.first, "cleanup " + shell_word(shown_)));
        return fmt::format("{}, then run {}",
                           group_.failing_checks.empty() ? "repair the cause" : kRepairOrEditCheck,
                           fmt::join(commands, " and "));
    }

    // The nodes that matter are heard, so an admin has to choose among their copies.
    [[nodiscard]] std::string for_data() const {
        const auto has_troubled_copy = [this](const DataSummary& data) {
            return data.group == group_.name &&
                   std::ranges::any_of(data.copies, [](const CopySummary& copy) {
                       return copy.report &&
                              (!copy.report->problem.empty() || !copy.report->caution.empty());
                   });
        };
        if (group_.nodes_with(ConditionKind::kNoData).size() == status_.nodes.size() &&
            std::ranges::any_of(status_.data, has_troubled_copy))
            return fmt::format(
                "repair the problem that is reported for the data of {0}. If the newest copy is "
                "gone for good, run 'hactl data force {1}' on the node with the next best",
                shown_, shell_word(shown_));
        const auto lacks_first_choice = [this](const DataSummary& data) {
            return data.group == group_.name && !data.record.exists() &&
                   std::ranges::all_of(data.copies, [](const CopySummary& copy) {
                       return copy.report && !copy.report->mirror && !copy.report->has_weak_key &&
                              copy.report->state == CopyState::kGood;
                   });
        };
        if (group_.has(ConditionKind::kNoData) &&
            std::ranges::any_of(status_.data, lacks_first_choice))
            return fmt::format("run 'hactl data force {}' on the node whose data you want",
                               shell_word(shown_));
        if (!waits_for_data()) return {};
        return fmt::format(
            "bring back the newest copy of the data. If it is gone for good, run 'hactl data force "
            "{}' on the node with the next best",
            shell_word(shown_));
    }

    const ClusterStatus& status_;
    const GroupSummary& group_;
    const std::string& shown_;
    std::vector<NodeId> unheard_;
};

}  // namespace

bool lacks_majority(const ClusterStatus& status, const GroupSummary& group) {
    return DownGroup(status, group).lacks_majority();
}

Problem why_down(const ClusterStatus& status, const GroupSummary& group) {
    const DownGroup down(status, group);
    Problem problem = group.state == GroupState::kFailed
                          ? make_problem("group-failed", group.name, down.sentence(), down.remedy())
                          : make_problem("group-down", group.name, down.sentence(), down.remedy());
    if (seems_served_elsewhere(status, group)) {
        problem.is_outage = false;
        problem.harm = Harm::kNoReserve;
    }
    if (!down.quotes_reason()) problem.details = group.reason;
    if (!problem.details.empty() && group.has(ConditionKind::kStartFailed))
        problem.details += ". The output of resource scripts is in 'journalctl -u ha-suite'";
    return problem;
}

std::string failed_starts_text(const ClusterStatus& status, const GroupSummary& group) {
    std::map<NodeId, std::string> failures = group.nodes_with(ConditionKind::kStartFailed);
    failures.merge(group.nodes_with(ConditionKind::kFailedBefore));
    std::vector<NodeId> nodes;
    std::set<std::string> causes;
    for (const auto& [node, why] : failures) {
        nodes.push_back(node);
        causes.insert(why);
    }
    std::string cause = failing_check_text(status, group, nodes);
    if (cause.empty()) cause = "it has failed " + where_and_why(status, nodes, causes);
    return fmt::format("{} is down, because {}", group.shown(), cause);
}

std::string failing_check_text(const ClusterStatus& status, const GroupSummary& group,
                               const std::vector<NodeId>& nodes) {
    std::set<std::string> checks;
    std::set<std::string> answers;
    for (const NodeId node : nodes) {
        const auto found = std::ranges::find(group.failing_checks, node, &FailingCheck::node);
        if (found == group.failing_checks.end()) return {};
        checks.insert(found->check);
        answers.insert(found->said);
    }
    if (checks.size() != 1) return {};
    return fmt::format("the check {} fails {}", *checks.begin(),
                       where_and_why(status, nodes, answers));
}

}  // namespace hb
