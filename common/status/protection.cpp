#include "common/status/protection.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/compat/releases.hpp"
#include "common/config/container_groups.hpp"
#include "common/config/lexer.hpp"
#include "common/config/proofs.hpp"
#include "common/config/regroup.hpp"
#include "common/config/resolved.hpp"
#include "common/config/shared_disks.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"

namespace hb {
namespace {

bool has_no_arp(const StatusView& view, const GroupName& group) {
    return std::ranges::any_of(view.nodes, [&](const NodeView& node) {
        if (!node.report) return false;
        const auto said = node.report->groups.find(group);
        return said != node.report->groups.end() && said->second.no_arp;
    });
}

// G13. It predicts what the gate of the other node would say if `owner` failed now.
std::string why_no_proof(const ClusterStatus& status, const StatusView& view,
                         const config::Settings& settings, NodeId owner, config::GroupKind kind) {
    if (!settings.watchdog_evidence || settings.has_quorum() || !status.witness) return {};
    const NodeId spare = node_id(1 - rank(owner));
    const auto report_of = [&](NodeId node) -> const Report* {
        const auto found = std::ranges::find(view.nodes, node, &NodeView::node);
        const bool has_one = found != view.nodes.end() && found->report;
        return has_one && status.nodes.at(rank(node)).in_view ? &*found->report : nullptr;
    };
    const Report* const owners = report_of(owner);
    const Report* const spares = report_of(spare);
    const config::Proofs others{.address = true,
                                .majority = status.witness->counts(),
                                .fencing = settings.fencing.covers(spare, owner)};
    if (owners == nullptr || spares == nullptr || config::suffice(others, kind)) return {};
    if (!status.witness->counts()) return "a watchdog proves nothing while the witness cannot vote";
    if (!owners->watchdog.is_armed)
        return fmt::format("{} has not reported a watchdog with 'watchdog_evidence on'",
                           settings.nodes.at(rank(owner)));
    if (!spares->watchdog.trusts_peer)
        return fmt::format("{} has not recorded its peer's watchdog",
                           settings.nodes.at(rank(spare)));
    return {};
}

// G19. A node that is away is not asked, so a survivor goes by its own word.
void note_reservation(const ClusterStatus& status, const StatusView& view, GroupSummary& group) {
    bool is_proof = false;
    for (const NodeView& node : view.nodes) {
        if (!node.report || !status.nodes.at(rank(node.node)).in_view) continue;
        const auto said = node.report->groups.find(group.name);
        if (said == node.report->groups.end()) continue;
        const std::string& why = said->second.no_reservation;
        if (!why.empty()) {
            group.no_reservation = fmt::format("on {}, {}", node.name, why);
            group.is_disk_being_tested = false;
            return;
        }
        is_proof = said->second.reservation && said->second.reservation->is_proof;
        if (is_proof) continue;
        group.no_reservation = "the storage has not been seen to refuse the standby";
        group.is_disk_being_tested = true;
    }
    if (is_proof && group.no_reservation.empty()) group.waits_for_proof = false;
}

// A node names its resources only while it knows that its haresources differs from a peer's.
bool lacks_containers(const Report& report, const config::Group& containers) {
    const auto said = report.groups.find(containers.name);
    if (said != report.groups.end() && said->second.resources.empty()) return false;
    return std::ranges::any_of(config::resource_fingerprints(containers), [&](std::uint64_t one) {
        return std::ranges::none_of(report.groups, [&](const auto& group) {
            return std::ranges::contains(group.second.resources, one);
        });
    });
}

// Docker's guard can protect only the containers that its node has been told of.
void note_unguarded(const ClusterStatus& status, const StatusView& view, std::uint64_t haresources,
                    const config::Group& containers, GroupSummary& group) {
    for (const NodeView& node : view.nodes) {
        if (node.node == view.self || status.nodes.at(rank(node.node)).is_lost) continue;
        const std::uint64_t theirs = node.report ? node.report->haresources : 0;
        if (theirs != 0 && theirs != haresources && lacks_containers(*node.report, containers))
            group.conditions[node.node].add(
                {ConditionKind::kUnguarded,
                 "that node's haresources lacks the group's containers"});
        else if (node.status == NodeStatus::kDead)
            add_remark(group, fmt::format("{} is away. If its haresources lacks this group, Docker "
                                          "may start the containers there when it returns",
                                          node.name));
    }
}

}  // namespace

void note_protection(ClusterStatus& status, const StatusView& view,
                     const config::Settings& settings) {
    const config::Proofs proofs = config::configured_proofs(settings);
    std::uint64_t haresources = 0;
    for (std::size_t g = 0; g < status.groups.size(); ++g) {
        GroupSummary& group = status.groups[g];
        const config::Group& line = settings.groups.at(g);
        const config::GroupKind kind = config::kind_of(line, has_no_arp(view, group.name));
        group.may_run_twice = !config::suffice(proofs, kind);
        if (kind == config::GroupKind::kSharedDisk) {
            group.shared_disk = config::printable(config::shared_disks(line).front().name);
            group.is_risk_accepted = settings.accept_disk_risk;
            config::Group without_units = line;
            std::erase_if(without_units.resources, config::is_mount_unit);
            const auto waits = config::shared_disks(without_units).empty() ? waits_for_mount_units
                                                                           : waits_for_proof;
            group.waits_for_proof = group.may_run_twice && !group.is_risk_accepted &&
                                    std::ranges::all_of(status.nodes, waits, &NodeSummary::release);
            if (group.waits_for_proof) {
                group.may_run_twice = false;
                if (const std::string why = config::why_not_reserved(settings, line); why.empty())
                    note_reservation(status, view, group);
                else if (!config::shared_disks(line).front().path.empty())  // or none is possible
                    group.no_reservation = why;
            }
        }
        if (group.owner) group.no_proof = why_no_proof(status, view, settings, *group.owner, kind);
        const config::Group containers = config::docker_part(line);
        if (containers.resources.empty()) continue;
        if (haresources == 0) haresources = config::groups_fingerprint(settings);
        note_unguarded(status, view, haresources, containers, group);
    }
}

void add_protection_problems(const ClusterStatus& status, const GroupSummary& group,
                             Problems& out) {
    const ProblemsOf problems{out, group.name};
    if (!group.no_proof.empty() && group.owner) {
        const std::string& owner = status.nodes.at(rank(*group.owner)).name;
        problems
            .add("no-proof",
                 fmt::format("if {} fails, {} will wait for an admin, because {}", owner,
                             group.shown(), group.no_proof),
                 fmt::format("see that the witness votes, and that both nodes run with their "
                             "watchdogs. If {0} fails first, switch it off, and run 'hactl lost "
                             "{0}'",
                             owner))
            .allow(kStepTime);
    }
    if (group.waits_for_proof) {
        std::string text = config::why_disk_waits(group.shown(), group.shared_disk);
        std::string advice = config::kHowToProtectDisks;
        if (!group.no_reservation.empty()) {
            text += fmt::format(" (no SCSI reservation counts: {})", group.no_reservation);
            advice = "remove what prevents the reservation, if you can. Otherwise " + advice;
        }
        Problem& problem = problems.add("disk-unprotected", text, advice);
        if (group.is_disk_being_tested)
            problem.allow(kStepTime,
                          fmt::format("testing the reservation of {}", group.shared_disk));
    }
    if (!group.may_run_twice || group.is_risk_accepted) return;
    if (!group.shared_disk.empty()) {
        problems.add(
            "disk-unprotected",
            fmt::format("a node that hangs or is cut off may still write to {} after {} has "
                        "failed over, and destroy the file system",
                        group.shared_disk, group.shown()),
            "upgrade ha-suite on all nodes, so that a failover waits for a proof");
        return;
    }
    problems.add("may-run-twice",
                 fmt::format("if the nodes lose contact with each other, {} may run on two nodes "
                             "at once (split brain)",
                             group.shown()),
                 status.nodes.size() == 2
                     ? "add a witness ('hactl witness add HOST') or a fence device (stonith_host)"
                     : "turn quorum on, or add fence devices (stonith_host)");
}

}  // namespace hb
