#include "common/status/data_problems.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/model/full_database.hpp"
#include "common/status/problem_table.hpp"
#include "common/status/remedies.hpp"
#include "common/status/server_problems.hpp"

namespace hb {
namespace {

class DataSearch {
  public:
    DataSearch(const ClusterStatus& status, const DataSummary& data, Problems& out)
        : status_(status), data_(data), shown_(shown_name(status, data)), out_{out, data.group} {}

    void run() {
        const CopySummary* const primary = data_.primary();
        if (primary != nullptr && primary->report->is_blocked) writes_wait(*primary);
        if (data_.record.set.size() == 1 || has_lone_mirror()) has_one_copy();
        for (const CopySummary& copy : data_.copies)
            if (copy.report) look_at(copy, *copy.report);
        add_server_problems(status_, data_, out_.all);
        if (data_.copies.size() > 1) look_at_failover(primary);
        look_at_settings();
        if (has_weak_key())
            out_.add("data-weak-key",
                     fmt::format("the replication password of {} is derived from a key in authkeys "
                                 "that might be guessed",
                                 shown_),
                     kHowToChangeTheKey);
    }

  private:
    [[nodiscard]] const std::string& name(NodeId node) const {
        return status_.nodes.at(rank(node)).name;
    }

    void look_at_settings() {
        const auto unsafe = std::ranges::find_if(data_.copies, [](const CopySummary& copy) {
            return copy.report && copy.report->mirror && !copy.report->weakness.empty();
        });
        if (unsafe == data_.copies.end() || data_.is_risk_accepted) return;
        out_.add("data-unsafe",
                 fmt::format("{} can lose an acknowledged write on {}: {}", shown_,
                             name(unsafe->node), unsafe->report->weakness),
                 "change that setting on both nodes, and run 'drbdadm adjust all'. To accept the "
                 "risk, write 'accept_disk_risk on' in ha.cf, or the option failover=risky");
    }

    // Nodes pass these commands to each other only if their key is strong.
    [[nodiscard]] std::string data_command(const char* verb, NodeId node) const {
        const std::string words = fmt::format("data {} {}", verb, shell_word(shown_));
        return has_weak_key() ? fmt::format("'hactl {}' on {}", words, name(node))
                              : command_for(status_, node, words);
    }
    [[nodiscard]] bool has_weak_key() const {
        return std::ranges::any_of(data_.copies, [](const CopySummary& copy) {
            return copy.report && copy.report->has_weak_key;
        });
    }

    [[nodiscard]] std::string how_to_unblock(NodeId primary, const DataMember* other) const {
        if (data_.needs_two)
            return "repair the copy that the primary is waiting for. To allow writes with only one "
                   "copy, remove copies=2 with 'hactl edit haresources'";
        if (other == nullptr)
            return fmt::format(
                "correct the database's configuration on {}, which keeps it from going on alone",
                name(primary));
        if (std::ranges::contains(unheard_nodes(status_), other->node))
            return start_or_give_up(status_);
        return fmt::format("repair the copy on {}. To go on without it, run {}", name(other->node),
                           data_command("force", primary));
    }

    void writes_wait(const CopySummary& primary) {
        const DataMember* const other = data_.record.beside(primary.node);
        const std::string whom = other == nullptr ? "a second copy" : name(other->node);
        const std::string text =
            fmt::format("writes to {} are blocked while the primary waits for {}", shown_, whom);
        out_.add("data-waits", text, how_to_unblock(primary.node, other)).allow(kStepTime);
    }

    // No copy leaves the in-sync set while there is no record, or while the primary's disk has
    // failed.
    [[nodiscard]] bool has_lone_mirror() const {
        const CopySummary* const primary = data_.primary();
        const auto mirror = primary == nullptr ? std::nullopt : primary->report->mirror;
        return mirror && mirror->peer_disk != DiskState::kUpToDate && !mirror->is_frozen;
    }

    void has_one_copy() {
        const NodeId member =
            data_.record.set.size() == 1 ? data_.record.set.front().node : data_.primary()->node;
        if (member == status_.self && data_.primary() == nullptr && is_doubted_by_witness(status_))
            return;
        const auto only = std::ranges::find(data_.copies, member, &CopySummary::node);
        if (only != data_.copies.end() && only->report && !only->report->mirror &&
            !data_.is_in_sync(*only) && only->report->entry.is_member(member))
            return;  // it has not even one, which look_at() reports
        std::string others;
        const std::string text = fmt::format(
            "the data of {} has only one up-to-date copy, which is on {}", shown_, name(member));
        for (const CopySummary& copy : data_.copies)
            if (copy.node != member)
                others += fmt::format("{}{}: {}", others.empty() ? "" : "; ", name(copy.node),
                                      copy_text(status_, data_, copy));
        const bool needs_admin = std::ranges::any_of(data_.copies, [](const CopySummary& copy) {
            return copy.report && copy.report->needs_admin;
        });
        const auto stands_alone = [](const CopySummary& copy) {
            return copy.report && copy.report->mirror &&
                   copy.report->mirror->link == MirrorLink::kStandAlone;
        };
        out_.add("data-one-copy", text,
                 needs_admin ? "this warning clears when the other copy is rebuilt"
                 : std::ranges::any_of(data_.copies, stands_alone)
                     ? "this warning clears when DRBD is connected again on both nodes"
                     : "if a node or link is down, bring it back; the other copy then catches up "
                       "automatically while the group runs (see 'hactl data')");
        out_.all.back().details = std::move(others);
    }

    void split_brain(const CopySummary& copy) {
        if (std::exchange(is_split_, true)) return;
        const std::string text = fmt::format(
            "{} has a split brain: {}", shown_,
            copy.report && copy.report->mirror
                ? "both nodes changed the data while they were disconnected from each other"
                : "after a restore or a start by hand, each copy may have writes that the other "
                  "lacks");
        const std::string& node = name(copy.node);
        out_.add(
            "data-split-brain", text,
            data_.primary() == nullptr
                ? fmt::format("run 'hactl data force {0}' on the node whose data you want to "
                              "keep, then run 'hactl data rebuild {0}' on the other node",
                              shell_word(shown_))
                : fmt::format(
                      "to discard the changes made on {0}, run {1}. To keep those changes, {2}",
                      node, data_command("rebuild", copy.node),
                      copy.report && copy.report->mirror
                          ? "see drbd.md"
                          : "save them first, or choose that copy with 'hactl data force'"));
    }

    static bool lacks_disk(const MirrorState& mirror) {
        return mirror.disk == DiskState::kDiskless || mirror.disk == DiskState::kDown;
    }

    [[nodiscard]] std::string how_to_mend_mirror(const std::string& node,
                                                 const MirrorState& mirror) const {
        const std::string resource = data_.name.substr(data_.name.rfind(':') + 1);
        const char* const command = !lacks_disk(mirror)               ? "connect"
                                    : mirror.disk == DiskState::kDown ? "up"
                                                                      : "attach";
        return fmt::format(
            "on {}, find the cause in the kernel log and repair it, then run 'drbdadm {} {}'{}",
            node, command, resource,
            lacks_disk(mirror)
                ? fmt::format(". If the disk is new, run 'drbdadm create-md {}' before that",
                              resource)
                : "");
    }

    void look_at_mirror(const std::string& node, CopyState state, const MirrorState& mirror) {
        const auto is_split = [](const CopySummary& copy) {
            return copy.report && copy.report->state == CopyState::kSplit;
        };
        if (state == CopyState::kUnknown || std::ranges::any_of(data_.copies, is_split)) return;
        const char* what = nullptr;
        if (mirror.link == MirrorLink::kStandAlone)
            what = "DRBD is in the StandAlone state, so it does not try to connect to its peer";
        if (mirror.disk == DiskState::kDiskless) what = "DRBD has lost its disk";
        if (mirror.disk == DiskState::kDown) what = "DRBD is not up";
        if (what == nullptr) return;
        out_.add("data-trouble", fmt::format("{} on {}: {}", shown_, node, what),
                 how_to_mend_mirror(node, mirror))
            .allow(kStepTime, fmt::format("DRBD on {} is changing its state", node));
    }

    void went_back(const std::string& node, const DataReport& report) {
        out_.add(
            "data-outdated",
            fmt::format("{} cannot be the primary of {}, because {}", node, shown_, report.problem),
            data_.primary() != nullptr
                ? "wait until that copy has caught up with the primary"
                : fmt::format("bring back the newer data, or the node that has it. If it is gone, "
                              "run 'hactl data force {}' on the node whose data you want",
                              shell_word(shown_)));
    }

    void awaits_consent(NodeId id, const DataReport& report) {
        const std::string& node = name(id);
        out_.add("data-needs-admin",
                 fmt::format("ha-suite has not taken over the database of {} on {}, because {}",
                             shown_, node, report.caution),
                 data_.primary() != nullptr
                     ? "save any data that you need from that copy, then run " +
                           data_command("rebuild", id)
                     : fmt::format("save what you need, then run {} to agree",
                                   data_command("force", id)));
    }

    void awaits_rebuild(NodeId id, const DataReport& report) {
        const std::string& node = name(id);
        const CopySummary* const primary = data_.primary();
        const bool is_fuller = report.is_empty == false && primary != nullptr && primary->report &&
                               primary->report->is_empty == true;
        out_.add("data-needs-admin",
                 fmt::format(
                     "the copy of {} on {} {}; ha-suite will not rebuild this copy automatically",
                     shown_, node, describe(report.state)),
                 is_fuller ? fmt::format("the primary's database is empty, and this one is not. To "
                                         "serve this one, run {}",
                                         data_command("force", id))
                 : primary == nullptr
                     ? fmt::format("run 'hactl data force {}' on the node whose data you want",
                                   shell_word(shown_))
                     : "save any data that you need from that copy, then run " +
                           data_command("rebuild", id));
    }

    void look_at(const CopySummary& copy, const DataReport& report) {
        const std::string& node = name(copy.node);
        if (report.state == CopyState::kSplit || report.entry.record.contradicts(data_.record))
            return split_brain(copy);
        if (report.state == CopyState::kOutdated && !report.mirror) return went_back(node, report);
        if (report.mirror && report.problem.empty())
            look_at_mirror(node, report.state, *report.mirror);
        if (report.needs_admin) return awaits_rebuild(copy.node, report);
        if (!report.caution.empty()) return awaits_consent(copy.node, report);
        if (report.entry.is_relearned && data_.record.names(copy.node) && report.mirror &&
            report.mirror->is_connected()) {
            out_.add("data-trouble",
                     fmt::format("{} has lost track of which copies of {} are up to date. This "
                                 "information will be restored once DRBD is in sync",
                                 node, shown_),
                     "wait for the resync; 'hactl data' shows its progress");
            return;
        }
        if (report.entry.is_relearned && data_.record.names(copy.node) &&
            !data_.record.yielded.contains(copy.node)) {
            out_.add("data-needs-admin",
                     fmt::format("{} has lost track of which copies of {} are up to date, so the "
                                 "cluster cannot choose the newer copy",
                                 node, shown_),
                     fmt::format("run 'hactl data force {}' on the node that has the newer copy",
                                 shell_word(shown_)));
            // A new replica is in this state until it has saved the primary's record.
            if (data_.primary() != nullptr)
                out_.all.back().allow(
                    kStepTime,
                    fmt::format("{} is recording which copies of {} are in sync", node, shown_));
            return;
        }
        if (report.problem.empty()) return;
        if (report.problem.starts_with(kFullDatabase)) {
            out_.add("service-full",
                     fmt::format("the database of {} on {} is full: {}", shown_, node,
                                 report.problem),
                     "make room for more connections on " + node)
                .allow(kStepTime);
            return;
        }
        out_.add("data-trouble",
                 fmt::format("the replication of {} has a problem on {}: {}", shown_, node,
                             report.problem),
                 !report.remedy.empty() ? fmt::format("on {}, {}", node, report.remedy)
                 : report.mirror && lacks_disk(*report.mirror)
                     ? how_to_mend_mirror(node, *report.mirror)
                     : fmt::format("repair the cause on {}; ha-suite will retry automatically",
                                   node))
            .allow(kStepTime, fmt::format("retrying the last replication operation for {} on {}",
                                          shown_, node));
    }

    void look_at_failover(const CopySummary* primary) {
        if (data_.failover == DataFailover::kByAdmin) {
            out_.add(
                "data-no-failover",
                fmt::format("{} has no automatic failover: if the primary dies, an admin has to "
                            "promote the replica",
                            shown_),
                status_.nodes.size() == 2
                    ? "add a witness ('hactl witness add HOST') or a fence device (stonith_host)"
                    : "add a third node to the resource's nodes= option in haresources");
            return;
        }
        const DataMember* const other =
            primary == nullptr ? nullptr : data_.record.beside(primary->node);
        if (other == nullptr || data_.failover == DataFailover::kRisky ||
            primary->report->is_blocked)
            return;
        const auto is_unable = [&](const CopySummary& copy) {
            return copy.node != primary->node && copy.report &&
                   (copy.report->entry.is_relearned ||
                    copy.report->entry.record.id != data_.record.id);
        };
        if (!data_.record.yielded.contains(other->node) &&
            std::ranges::none_of(data_.copies, is_unable))
            return;
        out_.add("data-no-failover",
                 fmt::format(
                     "{1} cannot fail over automatically at the moment: if {0} dies, an admin "
                     "has to promote the replica",
                     name(primary->node), shown_),
                 "this warning clears when the witness is able to vote and every node has recorded "
                 "which copies are in sync")
            .allow(kStepTime,
                   fmt::format("the nodes are recording which copies of {} are in sync", shown_));
    }

    const ClusterStatus& status_;
    const DataSummary& data_;
    std::string shown_;
    ProblemsOf out_;
    bool is_split_ = false;
};

// The other member is not heard, and may have written a record that does not name this copy.
bool may_be_overtaken(const ClusterStatus& status, const DataSummary& data,
                      const CopySummary& copy) {
    if (is_doubted_by_witness(status)) return true;
    const DataMember* const other = data.record.beside(copy.node);
    if (other == nullptr || data.record.yielded.contains(other->node)) return false;
    const auto theirs = std::ranges::find(data.copies, other->node, &CopySummary::node);
    return theirs != data.copies.end() && !theirs->report;
}

std::string lag_text(const DataSummary& data, const CopySummary& copy) {
    const std::uint64_t lag = data.lag_of(copy).value_or(0);
    if (lag == 0) return {};
    return lag >> 20 == 0 ? fmt::format(", at least {} KiB behind", lag >> 10)
                          : fmt::format(", at least {} MiB behind", lag >> 20);
}

std::string mirror_text(const ClusterStatus& status, const DataSummary& data,
                        const CopySummary& copy, const DataReport& report,
                        const MirrorState& mirror) {
    if (mirror.disk <= DiskState::kDown) return fmt::format("its copy {}", describe(report.state));
    std::string text =
        fmt::format("{}, {}, {}", report.role == DataRole::kPrimary ? "primary" : "secondary",
                    to_string(mirror.disk), to_string(mirror.link));
    if (mirror.is_frozen) return text + ", writes are frozen";
    if (report.state == CopyState::kSplit) return text + ", split brain";
    if (report.progress) return text + fmt::format(", resync at {} %", *report.progress);
    if (mirror.is_in_sync()) return text + ", in sync";
    if (report.role == DataRole::kPrimary) return text;
    if (!data.is_in_sync(copy)) return text + lag_text(data, copy) + ", cannot take over";
    return may_be_overtaken(status, data, copy)
               ? text + ", may be missing data written on the unreachable node"
               : text;
}

}  // namespace

void add_data_problems(const ClusterStatus& status, const DataSummary& data, Problems& out) {
    DataSearch(status, data, out).run();
}

std::string shown_name(const ClusterStatus& status, const DataSummary& data) {
    const auto group = std::ranges::find(status.groups, data.group, &GroupSummary::name);
    return group == status.groups.end() ? data.name : group->shown();
}

std::string copy_text(const ClusterStatus& status, const DataSummary& data,
                      const CopySummary& copy) {
    const bool is_in_sync = data.is_in_sync(copy);
    if (!copy.report)
        return is_in_sync ? "unreachable, but was in sync when last seen" : "unreachable";
    const DataReport& report = *copy.report;
    if (report.mirror) return mirror_text(status, data, copy, report, *report.mirror);
    const std::string work = report.work.phase.empty() ? "" : " (" + describe(report.work) + ")";
    if (report.state == CopyState::kRebuilding && !work.empty()) return "being rebuilt" + work;
    if (report.state == CopyState::kRebuilding)
        return report.progress ? fmt::format("being rebuilt, {} %", *report.progress)
                               : "being rebuilt";
    if (report.state == CopyState::kForeign && !report.needs_admin)
        return "its database is empty, and will be replaced by a copy of the primary";
    if (report.state != CopyState::kGood)
        return fmt::format("its copy {}{}", describe(report.state), work);
    if (report.role == DataRole::kStopped && !work.empty()) return "starting" + work;
    if (is_in_sync && report.role != DataRole::kPrimary && may_be_overtaken(status, data, copy))
        return fmt::format("{}, may be missing data written on the unreachable node",
                           to_string(report.role));
    const bool catches_up = report.role == DataRole::kReplica && !report.token.empty();
    const bool is_unready = report.role == DataRole::kReplica && !report.server.unready.empty();
    const char* const outside = data.record.set.size() == 2 ? "asynchronous" : "catching up";
    return fmt::format("{}, {}{}{}{}", to_string(report.role),
                       is_in_sync   ? "in sync"
                       : catches_up ? outside
                                    : "not in sync",
                       lag_text(data, copy), is_unready ? ", but not ready" : "", work);
}

std::vector<std::string> not_covered(const DataSummary& data) {
    std::vector<std::string> all;
    for (const CopySummary& copy : data.copies) {
        if (!copy.report) continue;
        if (all.empty() && copy.report->mirror && data.failover == DataFailover::kRisky)
            all.emplace_back(
                "the cluster has no witness and no fencing, so a split brain will occur if all "
                "links between the nodes fail");
        if (copy.report->weakness.empty()) continue;
        all.push_back(copy.report->weakness);
        break;
    }
    return all;
}

const char* describe(DataFailover failover) {
    using enum DataFailover;
    return word_of(
        failover,
        {{kUnknown, "It is not known whether failover is automatic."},
         {kByAdmin, "If the primary dies, an admin has to promote the replica."},
         {kRisky,
          "If the primary becomes unreachable, the replica takes over. The primary may still be "
          "running, so writes can be lost."},
         {kVote, "If the primary dies, the replica takes over as soon as the witness agrees."},
         {kFencing, "If the primary dies, the replica takes over once the primary is fenced."},
         {kThirdNode, "If the primary dies, the replica takes over once the third node agrees."}});
}

const char* to_string(DataFailover failover) {
    using enum DataFailover;
    return word_of(failover, {{kUnknown, "unknown"},
                              {kByAdmin, "admin"},
                              {kRisky, "risky"},
                              {kVote, "witness"},
                              {kFencing, "fencing"},
                              {kThirdNode, "third-node"}});
}

}  // namespace hb
