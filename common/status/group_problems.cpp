#include "common/status/group_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/status/condition_problems.hpp"
#include "common/status/group_down.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/protection.hpp"
#include "common/status/remedies.hpp"

namespace hb {

namespace {

constexpr Duration kRestartOfSuite = 60s;

class GroupSearch {
  public:
    GroupSearch(const ClusterStatus& status, const GroupSummary& group, Problems& out)
        : status_(status), group_(group), shown_(group.shown()), out_{out, group.name} {}

    void run() {
        add_condition_problems(status_, group_, out_.all);
        if (group_.maintenance) return look_at_maintenance();
        if (group_.is_stopped) return look_at_stop();
        if (!runs_or_will()) return;
        if (group_.state == GroupState::kRunning) look_at_service();
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            if (node_id(r) != group_.owner) look_at_spare(node_id(r));
        add_protection_problems(status_, group_, out_.all);
        if (group_.shares.empty()) return;
        out_.add(
            "shared-resource",
            fmt::format(
                "several groups share the resource {}, so moving {} would stop it for the others",
                group_.shares, shown_),
            "put everything that needs this resource on one line with 'hactl edit haresources'");
    }

  private:
    [[nodiscard]] std::string cleanup_on(NodeId node) const {
        return command_for(status_, node, "cleanup " + shell_word(shown_));
    }
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }
    [[nodiscard]] std::string owner_name() const {
        return group_.owner ? name(*group_.owner) : "the affected node";
    }
    [[nodiscard]] std::string where() const {
        return group_.owner ? "on " + name(*group_.owner) : "on no node";
    }

    // ---- is it served?

    void look_at_stop() {
        if (group_.state == GroupState::kFailed) std::ignore = runs_or_will();
        if (group_.state == GroupState::kFailed || group_.state == GroupState::kUnknown ||
            !group_.owner)
            return;
        out_.add("group-not-stopped",
                 fmt::format("an admin has stopped {}, but it is still {} {}", shown_,
                             to_string(group_.state), where()),
                 "run 'journalctl -u ha-suite' on " + owner_name())
            .allow(kLongCall, fmt::format("{} is stopping {}", shown_, where()));
    }

    // False: it is down, and that has been noted.
    [[nodiscard]] bool runs_or_will() {
        switch (group_.state) {
            case GroupState::kRunning:
                return true;
            case GroupState::kStarting:
            case GroupState::kStopping:
                look_at_change();
                return true;
            case GroupState::kFailed:
                has_failed();
                return false;
            case GroupState::kStopped:
            case GroupState::kUnknown:
                if (status_.view) is_down();  // else the node is starting, which is said once
                return false;
        }
        return false;
    }

    void has_failed() {
        if (group_.cause.kind == CauseKind::kStartFailed)
            return out_.all.push_back(why_down(status_, group_));
        out_.add("group-failed",
                 fmt::format("{} has failed {}, and no node may start it", shown_, where()),
                 "repair the cause that 'hactl status --details' shows, then run " +
                     cleanup_on(group_.owner.value_or(status_.self)))
            .explain(group_.reason);
    }

    // A node that leaves in order hands its groups over, like one that stays.
    void is_down() {
        Problem& down = out_.all.emplace_back(why_down(status_, group_));
        const auto is_orderly = [](const NodeSummary& n) { return n.in_view || n.leaving; };
        if (!group_.has(ConditionKind::kStartFailed) && !group_.has(ConditionKind::kFailedBefore) &&
            std::ranges::all_of(status_.nodes, is_orderly))
            down.allow(kStepTime, fmt::format("{} is about to start", shown_));
    }

    // Maintenance excuses what an admin does to the service, but not that no node has the group.
    void look_at_maintenance() {
        if (!group_.is_stopped && is_proved_down(ConditionKind::kLeaving)) return;
        if (group_.state == GroupState::kRunning) look_at_carrier();
        const bool runs_by_hand = group_.addresses.empty() && group_.has(ConditionKind::kCopyRuns);
        if (group_.is_stopped || !status_.view || runs_by_hand ||
            (group_.state != GroupState::kStopped && group_.state != GroupState::kUnknown))
            return;
        const bool has_crashed = std::ranges::any_of(status_.nodes, [](const NodeSummary& n) {
            return n.status == NodeStatus::kDead && !n.leaving;
        });
        if (!has_crashed && has_open_change(status_)) return;
        if (group_.cause.kind == CauseKind::kOwnerSilent && look_at_unwatched(has_crashed)) return;
        if (has_crashed && group_.by_node.contains(status_.self) &&
            group_.cause.kind != CauseKind::kAsking)
            return out_.all.push_back(why_down(status_, group_));
        const bool is_sure =
            group_.state == GroupState::kStopped && group_.by_node.size() == status_.nodes.size();
        out_.all.emplace_back(why_down(status_, group_))
            .suspect_for(is_sure ? kStepTime : kRestartOfSuite,
                         fmt::format("waiting for a node to report that it runs {}", shown_));
    }

    // M6: a suite that is stopped leaves the group running, and a host that is shut down does not.
    [[nodiscard]] bool is_proved_down(ConditionKind proof) {
        const auto found = group_.nodes_with(proof);
        if (found.empty()) return false;
        out_.all.emplace_back(why_down(status_, group_)).text = fmt::format(
            "{} is down: {}, and nothing fails over in maintenance", shown_, found.begin()->second);
        return true;
    }

    // Returns false if there is no evidence, and a node was lost without a goodbye.
    [[nodiscard]] bool look_at_unwatched(bool has_crashed) {
        if (is_proved_down(ConditionKind::kFailed)) return true;
        const std::string sign =
            group_.on(status_.view->coordinator).detail(ConditionKind::kRemark);
        if (has_crashed && sign.empty()) return false;
        out_.add("not-monitored",
                 fmt::format("it is not known whether {} is served, because its node has left the "
                             "cluster during maintenance{}",
                             shown_, sign.empty() ? "" : "; " + sign),
                 fmt::format("check that the host is on, and start ha-suite on {}",
                             listed_nodes(status_, unheard_nodes(status_))))
            .explain(group_.reason);
        return true;
    }

    [[nodiscard]] bool is_retrying() const {
        return group_.state != GroupState::kRunning && group_.owner &&
               group_.on(*group_.owner).has(ConditionKind::kFailedBefore);
    }

    [[nodiscard]] std::optional<NodeId> able_spare() const {
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            if (node_id(r) != group_.owner &&
                spare_conditions(status_, group_, node_id(r)).first(Outlook::kUnproven) == nullptr)
                return node_id(r);
        return std::nullopt;
    }
    [[nodiscard]] std::string move_to(NodeId node) const {
        return fmt::format("'hactl move {} {}'", shell_word(shown_),
                           node == group_.preferred ? "--back" : name(node));
    }

    [[nodiscard]] bool database_works() const {
        return std::ranges::any_of(status_.data, [this](const DataSummary& data) {
            const auto own = std::ranges::find(data.copies, group_.owner, &CopySummary::node);
            return data.group == group_.name && own != data.copies.end() && own->report &&
                   !own->report->work.phase.empty();
        });
    }

    void look_at_change() {
        const std::string step =
            fmt::format("{} is {} {}", shown_, to_string(group_.state), where());
        if (is_retrying()) {
            out_.add("group-retrying", failed_starts_text(status_, group_),
                     fmt::format("{} is trying again. If that fails, look for the cause in "
                                 "its log with 'journalctl -u ha-suite'",
                                 owner_name()))
                .explain(group_.reason);
            return;
        }
        std::string text = fmt::format("{} has been {} {} for more than {}", shown_,
                                       to_string(group_.state), where(), to_string(kLongCall));
        for (const auto& [node, line] : group_.nodes_with(ConditionKind::kSlow))
            text += ": " + line;
        out_.add(
                "group-slow", text,
                database_works()
                    ? "wait; ha-suite lets the database work for as long as it advances"
                    : fmt::format("run 'journalctl -u ha-suite' on {} to see which script is still "
                                  "running. The script will be killed after agent_timeout",
                                  owner_name()))
            .explain(group_.reason)
            .allow(kLongCall, step);
    }

    void look_at_carrier() {
        const std::optional<NodeId> spare =
            group_.unreachable && !group_.maintenance ? able_spare() : std::nullopt;
        if (group_.unreachable &&
            !(group_.owner && group_.on(*group_.owner).has(ConditionKind::kNoSession)))
            out_.add("group-unreachable",
                     fmt::format(
                         "{} runs {}, but clients cannot reach it, because the group's network "
                         "interface has no carrier",
                         shown_, where()),
                     "check the network cable of " + owner_name() +
                         (spare ? ", or run " + move_to(*spare) : ""))
                .explain(group_.reason);
    }

    void look_at_service() {
        look_at_carrier();
        std::vector<std::string_view> running;
        for (const auto& [node, state] : group_.by_node)
            if (runs_too(node)) running.push_back(name(node));
        if (running.size() > 1)
            out_.add("group-twice",
                     fmt::format("{} runs on {} at the same time", shown_,
                                 fmt::join(running, " and ")),
                     "hactl why " + shell_word(shown_))
                .explain(group_.reason);
        if (!group_.owner) return;
        if (group_.on(*group_.owner).has(ConditionKind::kIll)) fails_on_owner(*group_.owner);
        if (group_.on(*group_.owner).has(ConditionKind::kUnchecked)) is_unchecked(*group_.owner);
    }

    [[nodiscard]] std::string illness_on(const std::vector<NodeId>& nodes) const {
        if (std::string text = failing_check_text(status_, group_, nodes); !text.empty())
            return text;
        return fmt::format("its health check fails on {}: {}", name(nodes.front()),
                           group_.on(nodes.front()).detail(ConditionKind::kIll));
    }

    // With on=owner, a check of a service on all hosts would never again move the address, and
    // would not be made on the standby. So that is offered only for a resource that moves.
    [[nodiscard]] std::string repair_on(NodeId node) const {
        const auto found = std::ranges::find(group_.failing_checks, node, &FailingCheck::node);
        const FailingCheck check = found == group_.failing_checks.end() ? FailingCheck{} : *found;
        if (check.lacks_on_owner && node != group_.owner)
            return "the check asks a resource that runs only on the owner, so add on=owner to it "
                   "with 'hactl edit ha.cf'";
        std::vector<std::string_view> units;
        for (const ServiceSummary& service : group_.services)
            if (service.runs_on_all_hosts) units.emplace_back(service.name);
        if (!check.unit.empty()) units = {check.unit};
        if (units.empty())
            return node == group_.owner ? kRepairOrEditCheck
                                        : fmt::format(
                                              "on {}, repair what the check tests. "
                                              "'hactl health test' tries it there",
                                              name(node));
        const bool fails_everywhere = group_.failing_checks.size() == status_.nodes.size();
        return fmt::format(
            "on {}, find the cause with 'systemctl status {}', and repair the service{}",
            name(node), fmt::join(units, " "),
            fails_everywhere && check.line > 0
                ? fmt::format(
                      ". If it has another port now, correct line {} with 'hactl edit ha.cf'",
                      check.line)
                : "");
    }

    // One sentence then speaks of both nodes.
    [[nodiscard]] bool is_ill_like_owner(NodeId node) const {
        if (group_.state != GroupState::kRunning || !group_.owner) return false;
        const std::vector<FailingCheck>& all = group_.failing_checks;
        const auto owners = std::ranges::find(all, *group_.owner, &FailingCheck::node);
        const auto own = std::ranges::find(all, node, &FailingCheck::node);
        return group_.on(*group_.owner).has(ConditionKind::kIll) && owners != all.end() &&
               own != all.end() && owners->check == own->check && owners->said == own->said;
    }

    void fails_on_owner(NodeId owner) {
        std::vector<NodeId> nodes;
        for (const auto& entry : group_.nodes_with(ConditionKind::kIll))
            if (entry.first == owner || is_ill_like_owner(entry.first))
                nodes.push_back(entry.first);
        const std::optional<NodeId> spare = able_spare();
        out_.add("health-fails", fmt::format("{} is down, because {}", shown_, illness_on(nodes)),
                 spare ? "run " + move_to(*spare) : repair_on(owner))
            .explain(fmt::format("{}. {}", group_.reason, why_it_stays(spare)));
    }

    [[nodiscard]] std::string why_it_stays(std::optional<NodeId> spare) const {
        const std::string stays = "The group keeps running " + where();
        if (!spare) return stays + ", because no healthy node is available to take over";
        const GroupCourse course = group_.course.value_or(GroupCourse{});
        if (course.stays_by_request) return stays + ", because an admin moved it there";
        if (course.stays_after_timeout)
            return stays +
                   ", because it has already moved for such a timeout, and overload would follow "
                   "it again";
        if (course.hold > Duration::zero())
            return fmt::format("{}, because it must wait {} after its previous move", stays,
                               to_string(std::chrono::ceil<std::chrono::seconds>(course.hold)));
        return fmt::format("The group has not moved to {} yet", name(*spare));
    }

    void is_unchecked(NodeId node) {
        if (!group_.routed.empty() && !status_.nodes.at(rank(node)).routing.bgp) return;
        // `health-port-gone` names the cause.
        const auto lacks_port = [](const CheckState& check) {
            return check.stale.contains(" does not listen on ");
        };
        if (std::ranges::any_of(status_.nodes.at(rank(node)).checks, lacks_port)) return;
        const std::string text =
            fmt::format("{} is waiting for a health check result on {}", shown_, name(node));
        out_.add("health-unknown", text, fmt::format("run 'hactl health' on {}", name(node)))
            .allow(kStepTime);
    }

    // ---- would this node take it over?

    // Other findings name the obstacles of a whole node, of its data and of its routes. If none
    // does, add_spare_problems() notices.
    void look_at_spare(NodeId node) {
        using enum ConditionKind;
        const std::string& there = name(node);
        const Conditions found = spare_conditions(status_, group_, node);
        const Condition* const first = found.first(Outlook::kUnproven);
        if (first == nullptr) return;
        // What would bar a flawless group concerns the whole node.
        const GroupSummary flawless{.by_node = {{node, GroupState::kStopped}}};
        if (!spare_conditions(status_, flawless, node).empty()) return;
        const auto text = [&](ConditionKind obstacle) {
            return fmt::format("{0} cannot take over {1}, because {0} {2}", there, shown_,
                               to_string(obstacle));
        };
        if (found.has(kStartFailed) || found.has(kFailedBefore))
            could_not_start(node, found.has(kStartFailed));
        if (found.has(kIll)) fails_on_spare(node);
        if (found.has(kNoCarrier))
            out_.add("no-carrier", text(kNoCarrier),
                     fmt::format(
                         "on {}, check the cable of the network interface that the group uses",
                         there))
                .on(node);
        if (first->kind == kUnchecked) return is_unchecked(node);
        if (first->kind != kNotReported ||
            status_.nodes.at(rank(node)).config_differs.haresources || runs_too(node))
            return;
        out_.add("not-ready", text(kNotReported), fmt::format("run 'hactl status' on {}", there))
            .allow(kStepTime,
                   fmt::format("{} is checking whether any resources of {} are running there",
                               there, shown_));
    }

    // In a move the new owner begins only when the old one has stopped, so this is `group-twice`.
    [[nodiscard]] bool runs_too(NodeId node) const {
        const auto there = group_.by_node.find(node);
        return group_.state == GroupState::kRunning && there != group_.by_node.end() &&
               (there->second == GroupState::kRunning || there->second == GroupState::kStopping) &&
               !group_.on(node).has(ConditionKind::kUnconfirmed);
    }

    void fails_on_spare(NodeId node) {
        if (is_ill_like_owner(node)) return;
        out_.add("health-fails",
                 fmt::format("{} cannot fail over to {}, because {}", shown_, name(node),
                             illness_on({node})),
                 repair_on(node))
            .on(node, true)
            .explain(fmt::format("{} reports {}", name(node),
                                 group_.on(node).detail(ConditionKind::kIll)));
    }

    void could_not_start(NodeId node, bool is_barred) {
        const std::string why = group_.on(node).detail(is_barred ? ConditionKind::kStartFailed
                                                                 : ConditionKind::kFailedBefore);
        const auto check = std::ranges::find(group_.failing_checks, node, &FailingCheck::node);
        std::string text = fmt::format("{} may fail to take over {}", name(node), shown_);
        if (!is_retrying())  // `group-retrying` names the cause
            text += check == group_.failing_checks.end()
                        ? ", which failed there earlier: " + why
                        : fmt::format(", because the check {} failed there: {}", check->check,
                                      check->said);
        out_.add("no-takeover", text, "repair the cause, then run " + cleanup_on(node)).on(node);
        if (is_retrying() || check != group_.failing_checks.end())
            out_.all.back().explain(
                fmt::format("at an earlier attempt on {}, {}", name(node), why));
    }

    const ClusterStatus& status_;
    const GroupSummary& group_;
    const std::string& shown_;
    ProblemsOf out_;
};

}  // namespace

void add_group_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    GroupSearch(status, group, out).run();
}

void add_spare_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    const auto is_mentioned = [&](const std::string& name) {
        return std::ranges::any_of(out, [&](const Problem& other) {
            return other.about == name && (other.harm <= Harm::kNoReserve ||
                                           problem_row(other.id).hides.contains("no-spare"));
        });
    };
    if (group.maintenance || group.state != GroupState::kRunning) return;
    std::vector<std::string> reasons;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        if (node_id(r) == group.owner) continue;
        const Conditions found = spare_conditions(status, group, node_id(r));
        const Condition* const first = found.first(Outlook::kUnproven);
        if (first == nullptr || is_mentioned(status.nodes[r].name)) return;
        reasons.push_back(status.nodes[r].name + " " + in_words(*first));
    }
    if (reasons.empty() || is_mentioned(group.name)) return;
    const std::string text =
        fmt::format("no node can take over {}: {}", group.shown(), fmt::join(reasons, "; "));
    ProblemsOf{out, group.name}
        .add("no-spare", text, "run 'hactl status' on the other nodes")
        .allow(kStepTime);
}

}  // namespace hb
