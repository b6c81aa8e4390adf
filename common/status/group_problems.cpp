#include "common/status/group_problems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/status/obstacle.hpp"

namespace hb {

namespace {

class GroupSearch {
  public:
    GroupSearch(const ClusterStatus& status, const GroupSummary& group, Problems& out)
        : status_(status), group_(group), shown_(group.shown()), out_(out) {}

    void run() {
        for (const GroupTroubleOn& trouble : group_.troubles)
            look_at(trouble);
        for (const ObstacleOn& obstacle : group_.obstacles)
            if (obstacle.kind == Obstacle::kNoUnit)
                lacks_unit(obstacle);
            else
                look_at_host(obstacle);
        if (group_.maintenance || !runs_or_will()) return;
        if (group_.state == GroupState::kRunning) look_at_service();
        for (std::size_t r = 0; r < status_.nodes.size(); ++r)
            if (node_id(r) != group_.owner) look_at_spare(node_id(r));
        if (group_.may_run_twice)
            warn("may-run-twice",
                 fmt::format("if the nodes lose contact with each other, {} may run on two nodes "
                             "at once (split brain)",
                             shown_),
                 status_.nodes.size() == 2
                     ? "add a witness ('hactl witness add HOST') or a fence device (stonith_host)"
                     : "turn quorum on, or add fence devices (stonith_host)");
        if (!group_.shares.empty())
            warn("shared-resource",
                 fmt::format(
                     "several groups share the resource {}. When group {} moves off a node, that "
                     "resource is stopped there, even if the other groups still need it",
                     group_.shares, shown_),
                 "put everything that needs this resource on one line of haresources");
    }

  private:
    void warn(std::string id, std::string text, std::string remedy) {
        out_.push_back({std::move(id), group_.name, std::move(text), std::move(remedy), false});
    }
    void outage(std::string id, std::string text, std::string remedy) {
        out_.push_back({std::move(id), group_.name, std::move(text), std::move(remedy), true});
    }
    // The newest finding is a step of a change at first.
    void allow(Duration grace, std::string progress) {
        out_.back().grace = grace;
        out_.back().progress = std::move(progress);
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
                outage("group-failed",
                       fmt::format("{} has failed {}. Reason: {}", shown_, where(), group_.reason),
                       fmt::format("repair the cause, then run 'hactl cleanup {}' on {}", shown_,
                                   owner_name()));
                return false;
            case GroupState::kStopped:
            case GroupState::kUnknown:
                if (status_.view) is_down();  // else the node is starting, which is said once
                return false;
        }
        return false;
    }

    void is_down() {
        outage("group-down",
               fmt::format("{} is not running on any reachable node. Reason: {}", shown_,
                           group_.reason),
               advice_for_down());
        if (group_.cannot_run.empty() && group_.failed_before.empty() &&
            std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
            allow(kStepTime, fmt::format("{} is about to start", shown_));
    }

    [[nodiscard]] std::string advice_for_down() const {
        if (!group_.cannot_run.empty()) {
            std::vector<std::string_view> failed;
            failed.reserve(group_.cannot_run.size());
            for (const auto& entry : group_.cannot_run)
                failed.push_back(name(entry.first));
            return fmt::format(
                "on {}, repair the cause of the failed start, then run 'hactl cleanup {}'. The "
                "output of resource scripts is in 'journalctl -u ha-suite'",
                fmt::join(failed, " and "), shown_);
        }
        const bool lacks_vote = status_.witness &&
                                status_.witness->word.step() != WitnessWord::Step::kWithout &&
                                !std::ranges::all_of(status_.nodes, &NodeSummary::in_view);
        const bool has_data =
            std::ranges::count(status_.data, group_.name, &DataSummary::group) > 0;
        if (lacks_vote && has_data && group_.cause.kind == CauseKind::kWaits)
            return fmt::format(
                "bring the unreachable node back, because it may have newer data. If it is gone "
                "for good, run 'hactl quorum ignore' and then 'hactl data force {}'",
                shown_);
        if (lacks_vote && group_.cause.kind == CauseKind::kWaits)
            return fmt::format(
                "run 'hactl why {}' for details. If you are sure that the unreachable node is "
                "powered off, run 'hactl quorum ignore'",
                shown_);
        const auto has_troubled_copy = [this](const DataSummary& data) {
            return data.group == group_.name &&
                   std::ranges::any_of(data.copies, [](const CopySummary& copy) {
                       return copy.report &&
                              (!copy.report->problem.empty() || !copy.report->caution.empty());
                   });
        };
        if (group_.no_data.size() == status_.nodes.size() &&
            std::ranges::any_of(status_.data, has_troubled_copy))
            return fmt::format(
                "repair the problem that is reported for the data of {0}. If the newest copy is "
                "gone for good, run 'hactl data force {0}' on the node with the next best",
                shown_);
        const auto lacks_first_choice = [this](const DataSummary& data) {
            return data.group == group_.name && !data.record.exists() &&
                   std::ranges::all_of(data.copies, [](const CopySummary& copy) {
                       return copy.report && !copy.report->mirror && !copy.report->has_weak_key &&
                              copy.report->state == CopyState::kGood;
                   });
        };
        if (!group_.no_data.empty() && std::ranges::any_of(status_.data, lacks_first_choice))
            return fmt::format(
                "run 'hactl data force {0}' on the node whose data you want. If another copy has "
                "changes of its own, it is kept until you run 'hactl data rebuild {0}' there",
                shown_);
        if (group_.blocked_by == kDataRule ||
            (!group_.no_data.empty() && group_.no_data.size() == group_.by_node.size()))
            return fmt::format(
                "bring back the node that has the newest data. If that node is gone for good, run "
                "'hactl data force {}' on the remaining node with the most recent copy. The "
                "command shows which writes may be lost",
                shown_);
        if (group_.blocked_by == "G8" && std::ranges::all_of(status_.nodes, &NodeSummary::in_view))
            return "remove the group's address from the host that is using it, or choose a free "
                   "address in haresources. 'hactl net' shows which hosts answer for the address";
        // hb-resource is not restarted while one of its calls is stuck in the kernel.
        for (const auto& [node, state] : group_.by_node)
            if (group_.cause.kind == CauseKind::kAsking && state == GroupState::kUnknown)
                return fmt::format("run 'hactl why {0}'. If a disk of {1} hangs, switch {1} off",
                                   shown_, name(node));
        return "hactl why " + shown_;
    }

    void look_at_change() {
        const std::string step =
            fmt::format("{} is {} {}", shown_, to_string(group_.state), where());
        const auto failure =
            group_.owner ? group_.failed_before.find(*group_.owner) : group_.failed_before.end();
        if (failure != group_.failed_before.end())
            return outage("group-retrying",
                          fmt::format("{}, after a failed attempt: {}", step, failure->second),
                          fmt::format("repair the cause on {}. The output of resource scripts is "
                                      "in 'journalctl -u ha-suite'",
                                      owner_name()));
        std::string text = fmt::format("{} has been {} {} for more than {}", shown_,
                                       to_string(group_.state), where(), to_string(kLongCall));
        for (const GroupTroubleOn& trouble : group_.troubles)
            if (trouble.kind == TroubleKind::kSlow) text += ": " + trouble.text;
        outage("group-slow", text,
               fmt::format("run 'journalctl -u ha-suite' on {} to see which script is still "
                           "running. The script will be killed after agent_timeout",
                           owner_name()));
        allow(kLongCall, step);
    }

    void look_at_service() {
        if (group_.unreachable && std::ranges::count(group_.no_session, group_.owner) == 0)
            outage(
                "group-unreachable",
                fmt::format("{} runs {}, but clients cannot reach it, because the group's network "
                            "interface has no carrier",
                            shown_, where()),
                "check the network cable, or move the group with 'hactl move " + shown_ + " NODE'");
        std::vector<std::string_view> running;
        // In a move the new owner begins only when the old one has stopped.
        for (const auto& [node, state] : group_.by_node)
            if (state == GroupState::kRunning || state == GroupState::kStopping)
                running.push_back(name(node));
        if (running.size() > 1)
            outage(
                "group-twice",
                fmt::format("{} runs on {} at the same time", shown_, fmt::join(running, " and ")),
                "hactl why " + shown_);
        if (!group_.owner) return;
        if (const auto ill = group_.ill.find(*group_.owner); ill != group_.ill.end())
            fails_on_owner(ill->second);
        if (std::ranges::count(group_.unchecked, *group_.owner) > 0) is_unchecked(*group_.owner);
    }

    void fails_on_owner(const std::string& why) {
        const auto fails = [&](const std::string& how, std::string remedy) {
            outage("health-fails",
                   fmt::format("{} is running {}, but its health check is failing: {}. {}", shown_,
                               where(), why, how),
                   std::move(remedy));
        };
        std::optional<NodeId> spare;
        for (std::size_t r = status_.nodes.size(); r-- > 0;)
            if (node_id(r) != group_.owner && obstacles(status_, group_, node_id(r)) == Obstacles())
                spare = node_id(r);
        if (!spare) return fails("No healthy node is available to take over", "repair the service");
        const std::string move = fmt::format("hactl move {} {}", shown_, name(*spare));
        const GroupCourse course = group_.course.value_or(GroupCourse{});
        if (course.stays_by_request)
            return fails(
                fmt::format("The group stays on {} because an admin moved it there", owner_name()),
                move);
        if (course.hold > Duration::zero())
            return fails(
                fmt::format("The group cannot move to {1} yet, because it must wait {0} after its "
                            "previous move",
                            to_string(std::chrono::ceil<std::chrono::seconds>(course.hold)),
                            name(*spare)),
                "to move the group now, run '" + move + "'");
        fails(fmt::format("The group has not moved to {} yet", name(*spare)), move);
    }

    void is_unchecked(NodeId node) {
        if (!group_.routed.empty() && !status_.nodes.at(rank(node)).routing.bgp) return;
        const std::string text =
            fmt::format("{} is waiting for a health check result on {}", shown_, name(node));
        warn("health-unknown", text, fmt::format("run 'hactl health' on {}", name(node)));
        allow(kStepTime, text);
    }

    // ---- does it run once, and is it watched?

    void look_at(const GroupTroubleOn& trouble) {
        const std::string& node = name(trouble.node);
        const std::string text =
            fmt::format("{} has a problem on {}: {}", shown_, node, trouble.text);
        switch (trouble.kind) {
            case TroubleKind::kUnknown:
            case TroubleKind::kRestarted:
            case TroubleKind::kSlow:
                return;
            case TroubleKind::kRestarting:
                if (group_.state != GroupState::kRunning) return;
                outage("resource-restarting", text,
                       fmt::format("run 'journalctl -u ha-suite' on {}", node));
                return allow(kStepTime, fmt::format("a resource of {} is being restarted on {}",
                                                    shown_, node));
            case TroubleKind::kFailed:
                return warn("resource-failed", text,
                            "repair the resource, or run 'hactl maintenance off' so that ha-suite "
                            "handles the failure");
            case TroubleKind::kNotMonitored:
                return warn("not-monitored", text,
                            "repair the 'status' action of the resource's script. If the resource "
                            "does not need monitoring, set 'monitor off' for it");
            case TroubleKind::kCopyRuns:
                return warn(
                    "copy-runs", text,
                    fmt::format(
                        "check whether the resource is really running on {}, and stop it if it is",
                        node));
            case TroubleKind::kCopyStays:
                if (std::ranges::any_of(status_.nodes, [](const NodeSummary& each) {
                        return each.config_differs.haresources;
                    }))
                    return warn("copy-runs", text,
                                "run 'hactl apply' on the node that has the correct haresources");
                return warn(
                    "copy-runs", text,
                    fmt::format("stop the resource by hand on {}: it may be running on two nodes",
                                node));
            case TroubleKind::kPartStays:
                return warn(
                    "not-monitored", text,
                    fmt::format("stop the resource by hand, then run 'hactl cleanup {1}' on {0}",
                                node, shown_));
            case TroubleKind::kStalled:
                return outage(
                    "group-stalled", text,
                    fmt::format("on {}, look for the cause with 'dmesg' and in the service's log",
                                node));
            case TroubleKind::kNeedsPowerOff:
                return outage(
                    "group-stalled", text,
                    fmt::format("switch {} off, so that another node can take over", node));
            case TroubleKind::kPortClosed:
                return warn("port-closed", text,
                            fmt::format("repair the service on {}. If the port was given up on "
                                        "purpose, run 'hactl cleanup {}'",
                                        node, shown_));
            case TroubleKind::kPortBlocked:
                return warn("port-blocked",
                            fmt::format("{} runs {}, but {} reports that {}", shown_, where(), node,
                                        trouble.text),
                            fmt::format("open the port in the firewall of {}. If it is closed only "
                                        "to {}, run 'hactl cleanup {}'",
                                        owner_name(), node, shown_));
            case TroubleKind::kProviderFails:
                return warn("provider-fails", text,
                            fmt::format("check the provider's API and its credentials on {}. "
                                        "ha-suite keeps trying, and the service keeps running",
                                        node));
            case TroubleKind::kNotRouted:
                return outage("not-routed", text, how_to_route(node));
            case TroubleKind::kConflict:
                return outage("address-conflict", text,
                              "find the host with that MAC address, and remove the conflicting IP "
                              "address from it");
        }
    }

    [[nodiscard]] std::string how_to_route(const std::string& node) const {
        if (group_.maintenance) return fmt::format("run 'hactl maintenance off {}'", shown_);
        const auto away = std::ranges::find(status_.nodes, false, &NodeSummary::in_view);
        const std::string api =
            fmt::format("check the provider's API and its credentials on {}", node);
        return away == status_.nodes.end()
                   ? api + ". ha-suite keeps trying"
                   : fmt::format("{0}. If {1} is off, run 'hactl fence confirm {1}'", api,
                                 away->name);
    }

    void lacks_unit(const ObstacleOn& obstacle) {
        const std::string& node = name(obstacle.node);
        warn("unit-missing",
             fmt::format("{} would fail to start on {}, because {}", shown_, node, obstacle.detail),
             fmt::format("repair that on {}. ha-suite notices the repair by itself", node));
    }

    // All groups of a node report these, and the node gets one finding of each kind.
    void look_at_host(const ObstacleOn& obstacle) {
        const std::string& node = name(obstacle.node);
        const auto add = [&](const char* id, const char* advice) {
            const auto is_same = [&](const Problem& p) { return p.id == id && p.about == node; };
            if (std::ranges::any_of(out_, is_same)) return;
            out_.push_back({id, node,
                            fmt::format("{} {}{}{}", node, to_string(obstacle.kind),
                                        obstacle.detail.empty() ? "" : ": ", obstacle.detail),
                            fmt::format("on {}, {}", node, advice)});
        };
        if (obstacle.kind == Obstacle::kSick)
            add("host-sick",
                "look for the cause with 'dmesg'. The node recovers by itself once the host works "
                "again");
        if (obstacle.kind == Obstacle::kFullDisk) add("disk-full", "make room on that disk");
        if (obstacle.kind == Obstacle::kNoRoute)
            add("no-route",
                "restore the route. If it was removed on purpose, run 'hactl cleanup' where it was "
                "removed");
    }

    // ---- would this node take it over?

    // Other findings name the obstacles of a whole node, of its data and of its routes. If none
    // does, add_spare_problems() notices.
    void look_at_spare(NodeId node) {
        using enum Obstacle;
        const std::string& there = name(node);
        const Obstacles found = obstacles(status_, group_, node);
        const ObstacleRow* const first = found.first();
        if (first == nullptr || first->kind == kAway || first->of_node != nullptr) return;
        const auto text = [&](Obstacle obstacle) {
            return fmt::format("{0} cannot take over {1}, because {0} {2}", there, shown_,
                               to_string(obstacle));
        };
        if (found.has(kNoUnit)) return;  // that has been noted as `unit-missing`
        if (found.has(kStartFailed) || found.has(kFailedBefore))
            return could_not_start(node, found.has(kStartFailed));
        if (found.has(kIll))
            return warn("health-fails",
                        fmt::format("{0} cannot fail over to {1}, because the group's health "
                                    "check is failing on {1}: {2}",
                                    shown_, there, detail_of(kIll, group_, node)),
                        fmt::format("repair the service on {}. If the service is meant to run "
                                    "only on the active node, add on=owner to the health check",
                                    there));
        if (found.has(kNoCarrier))
            return warn(
                "no-carrier", text(kNoCarrier),
                fmt::format("on {}, check the cable of the network interface that the group uses",
                            there));
        if (first->kind == kUnchecked) return is_unchecked(node);
        if (first->kind != kNotReported ||
            status_.nodes.at(rank(node)).config_differs.haresources || runs_too(node))
            return;
        warn("not-ready", text(kNotReported), fmt::format("run 'hactl status' on {}", there));
        allow(kStepTime, fmt::format("{} is checking whether any resources of {} are running there",
                                     there, shown_));
    }

    // That has been noted as `group-twice`.
    [[nodiscard]] bool runs_too(NodeId node) const {
        const auto there = group_.by_node.find(node);
        return group_.state == GroupState::kRunning && there != group_.by_node.end() &&
               (there->second == GroupState::kRunning || there->second == GroupState::kStopping);
    }

    void could_not_start(NodeId node, bool is_barred) {
        warn("no-takeover",
             fmt::format("{0} {2} take over {1}. At an earlier attempt on {0}, {3}", name(node),
                         shown_, is_barred ? "will not" : "may fail to",
                         detail_of(is_barred ? Obstacle::kStartFailed : Obstacle::kFailedBefore,
                                   group_, node)),
             fmt::format("repair the cause, then run 'hactl cleanup {1}' on {0}", name(node),
                         shown_));
    }

    const ClusterStatus& status_;
    const GroupSummary& group_;
    const std::string& shown_;
    Problems& out_;
};

}  // namespace

void add_group_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    GroupSearch(status, group, out).run();
}

void add_spare_problems(const ClusterStatus& status, const GroupSummary& group, Problems& out) {
    const auto is_mentioned = [&](const std::string& name) {
        return std::ranges::count(out, name, &Problem::about) > 0;
    };
    if (group.maintenance || group.state != GroupState::kRunning) return;
    std::vector<std::string> reasons;
    for (std::size_t r = 0; r < status.nodes.size(); ++r) {
        if (node_id(r) == group.owner) continue;
        const ObstacleRow* const first = obstacles(status, group, node_id(r)).first();
        if (first == nullptr || is_mentioned(status.nodes[r].name)) return;
        reasons.push_back(status.nodes[r].name + " " +
                          in_words(*first, detail_of(first->kind, group, node_id(r))));
    }
    if (reasons.empty() || is_mentioned(group.name)) return;
    const std::string text =
        fmt::format("no node can take over {}: {}", group.shown(), fmt::join(reasons, "; "));
    out.push_back({.id = "no-spare",
                   .about = group.name,
                   .text = text,
                   .remedy = "run 'hactl status' on the other nodes",
                   .grace = kStepTime,
                   .progress = text});
}

}  // namespace hb
