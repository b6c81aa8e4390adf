#include "tools/hactl/change/group_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/host/load.hpp"
#include "common/config/shown_names.hpp"
#include "common/model/file_tree.hpp"
#include "common/status/files_problems.hpp"
#include "proto/codec.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/host/known_services.hpp"
#include "tools/hactl/host/units_on_both.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kReportedWithin = 3s;
constexpr Duration kComparedWithin = 40s;  // a look includes the test

const GroupFilesReport& own_files(const ClusterStatus& status) {
    return own_node(status).record.group_files;
}

// The status hides the secrets in a group's name.
std::uint64_t key_of_group(const std::string& config_dir, const ClusterStatus& status,
                           const GroupName& shown) {
    if (!shown.contains("...")) return config::files_key(shown);
    const config::Loaded loaded = config::load_directory(config_dir, own_node(status).name, {});
    return config::files_key(config::ShownNames(loaded.settings).real(shown));
}

// Returns the last status, also if it is not as wanted.
ClusterStatus status_when(const Session& session, Duration patience, const Session::Goal& goal) {
    std::optional<ClusterStatus> status = session.await(patience, goal);
    return status ? std::move(*status) : session.status();
}

// A line that has just been applied shows in the reports a moment later.
bool all_have_reported(const ClusterStatus& status) {
    return std::ranges::all_of(status.nodes, [&](const NodeSummary& node) {
        return !node.in_view ||
               node.record.group_files.groups.size() == own_files(status).groups.size();
    });
}

bool all_are_compared(const ClusterStatus& status) {
    for (const GroupFilesState& own : own_files(status).groups)
        for (std::size_t r = 0; r < status.nodes.size(); ++r) {
            const GroupFilesState* const there = status.nodes[r].record.group_files.find(own.group);
            if (there == nullptr) continue;
            if (there->is_busy || there->is_on_trial) return false;
            const auto is_present = [&](const TreeDifference& found) {
                return found.node == node_id(r) && found.digest == there->digest;
            };
            if (own.digest != there->digest && own.digest != 0 && there->digest != 0 &&
                std::ranges::none_of(own.differences, is_present))
                return false;
        }
    return true;
}

std::string described(const TreeEntry& entry) {
    using enum TreeEntry::Kind;
    std::string text = entry.kind == kLink
                           ? "a link to " + plain_text(entry.mark, entry.mark.size())
                           : fmt::format("a {} with the mode {:04o}",
                                         entry.kind == kFile ? "file" : "directory", entry.mode);
    if (!entry.owner.empty() || !entry.group.empty())
        text += fmt::format(" of {}:{}", entry.owner, entry.group);
    return text;
}

PathDifference difference_in(const TreeStep& step, const std::string& here,
                             const std::string& there) {
    PathDifference found{there, plain_text(step.path(), limits::kTreePathBytes), {}};
    std::vector<std::string> parts;
    if (step.is_changed_here && step.is_changed_there)
        parts.emplace_back("is in conflict, because both nodes have made changes");
    else if (step.is_changed_here || step.is_changed_there)
        parts.push_back("was changed on " + (step.is_changed_here ? here : there));
    if (!step.before || !step.after) {
        parts.insert(parts.begin(),
                     fmt::format("exists only on {}, as {}", step.before ? here : there,
                                 described(step.before ? *step.before : *step.after)));
        found.summary = fmt::format("{}", fmt::join(parts, "; it "));
        return found;
    }
    const TreeEntry& ours = *step.before;
    const TreeEntry& theirs = *step.after;
    if (described(ours) != described(theirs))
        parts.push_back(fmt::format("is {} on {}, and {} on {}", described(ours), here,
                                    described(theirs), there));
    if (ours.kind == TreeEntry::Kind::kFile && theirs.kind == ours.kind &&
        ours.mark != theirs.mark) {
        if (ours.content && theirs.content)
            found.texts = {*ours.content, *theirs.content};
        else
            parts.push_back(fmt::format(
                "has another content on {}, which is not shown because it is {}", there,
                ours.is_private || theirs.is_private ? "private" : "a key, binary or too long"));
    }
    found.summary = fmt::format("{}", fmt::join(parts, "; it "));
    return found;
}

Result<TreeChange> comparison_with(const Session& session, const ClusterStatus& status,
                                   const GroupFilesState& own, NodeId peer) {
    const GroupFilesState* const there =
        status.nodes.at(rank(peer)).record.group_files.find(own.group);
    if (there == nullptr) return failure("that node has no files line for the group");
    for (const GroupFilesState* state : {&own, there})
        if (state->digest == 0)
            return failure(state->unusable.empty() ? "they have not been read yet"
                                                   : state->unusable);
    if (own.digest == there->digest) return TreeChange{};
    const auto known = std::ranges::find(own.differences, peer, &TreeDifference::node);
    if (known != own.differences.end() && known->count == 0)
        return failure("they differ, but " + known->text);
    std::ifstream file(config::comparison_path(
        session.run_dir, key_of_group(session.config_dir, status, own.group), peer));
    auto change = proto::decode<TreeChange>(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!change || change->from != own.digest || change->to.digest != there->digest)
        return failure("they differ, and are still changing; try again");
    return change;
}

std::string shown_name(const ClusterStatus& status, const GroupName& group) {
    const auto summary = std::ranges::find(status.groups, group, &GroupSummary::name);
    return summary == status.groups.end() ? group : summary->shown();
}

ReloadOutcome send_files(const Session& session, const ClusterStatus& status,
                         const GroupName& group, bool is_trial) {
    using enum config::GroupOffer::Urge;
    config::FileSet proposal;
    proposal.group = {.key = key_of_group(session.config_dir, status, group),
                      .urge = session.group.empty() ? kAmongAll
                              : session.force       ? kForced
                              : session.resolve     ? kResolving
                                                    : kAsked,
                      .is_dry_run = is_trial};
    ReloadOutcome sent{.text = why_a_node_is_too_old(session.status())};
    if (sent.text.empty()) sent = must(offer_files(session, proposal, {}, is_trial));
    if (sent.ok || is_trial || session.group.empty()) return sent;
    // S9. Whatever has kept the files here, a renewed certificate must take effect.
    if (sent.changes.empty()) {
        const ReloadOutcome loaded =
            must(offer_files(session, proposal, {}, false, /*is_local=*/true));
        if (!loaded.ok) return loaded;
        sent.changes = loaded.changes;
    }
    if (!sent.changes.empty()) sent.text.insert(0, "they were not copied to the other nodes: ");
    return sent;
}

// A node that has accepted the files may have kept some of its own. A conflict counts as a refusal,
// because a change of this node has not arrived.
void add_what_stays(const Session& session, const GroupName& group, ReloadOutcome& sent) {
    const auto status = status_when(session, kComparedWithin, all_are_compared);
    const GroupFilesState* const own = own_files(status).find(group);
    const bool overrules = session.resolve || (session.force && !session.group.empty());
    if (own == nullptr || (session.dry_run && overrules)) return;
    const std::string apply = "hactl apply --files " + shell_word(shown_name(status, group));
    for (const TreeDifference& found : own->differences) {
        const NodeSummary& peer = status.nodes.at(rank(found.node));
        const GroupFilesState* const there = peer.record.group_files.find(group);
        if (there == nullptr || there->digest != found.digest) continue;
        if (found.conflicts == 0) {
            if (found.count > found.own_changes)
                sent.text +=
                    fmt::format("; {} keeps its own changes to {} (see 'hactl diff')", peer.name,
                                counted(found.count - found.own_changes, "path"));
            continue;
        }
        sent.ok = false;
        const std::string paths =
            found.conflicts == 1
                ? found.text
                : fmt::format("{} and {}", found.text, counted(found.conflicts - 1, "other path"));
        const std::string remedy =
            overrules
                ? fmt::format("Its certificate is newer, so run '{} --resolve' there", apply)
                : fmt::format(
                      "Run 'hactl diff', then '{} --resolve' on the node whose change should stay",
                      apply);
        sent.findings.push_back({Severity::kError, peer.name,
                                 fmt::format("both nodes have changed {}. {}", paths, remedy)});
    }
    if (!sent.ok) sent.text = "those in conflict stay as they are; the others: " + sent.text;
}

// certbot may have been installed after the line was written, and its files would stay behind.
void name_files_left_out(const Session& session, const ClusterStatus& status) {
    const config::Loaded loaded =
        config::load_directory(session.config_dir, own_node(status).name, {});
    config::Diagnostics found;
    if (loaded.ok())
        suggest_files_lines(loaded.settings, {config::agent_directories(session.config_dir)},
                            found);
    for (const config::Diagnostic& note : found.sorted())
        fmt::print(stderr, "{}: note: {}\n", to_string(note.at), note.text);
}

// "In effect" would otherwise let the admin believe that the owner's service has read the files.
void name_restart(const Session& session, const ClusterStatus& status, const GroupName& group) {
    const GroupFilesState* const own = own_files(status).find(group);
    if (session.json || session.dry_run || own == nullptr || own->agreed.serial == 0) return;
    // The status from before the copy may not show an edit that has only just been made.
    const ClusterStatus after = control::present_status(session.run_dir).value_or(status);
    const GroupFilesState* const sent = own_files(after).find(group);
    if (sent == nullptr || sent->digest == own->agreed.digest) return;
    const config::Settings settings =
        config::load_directory(session.config_dir, own_node(status).name, {}).settings;
    const auto found = std::ranges::find(settings.groups, group, &config::Group::name);
    const auto reloads = [](const config::FilesLine& line) {
        return !line.reload.empty() && (!line.reload.ends_with(".service") ||
                                        unit_property(line.reload, "CanReload") != "no");
    };
    if (found != settings.groups.end() &&
        std::ranges::none_of(config::files_of(settings, *found), reloads))
        fmt::print(stderr,
                   "note: nothing reloads the service of {} on its owner. If it has to read the "
                   "new files, restart it there\n",
                   found->shown());
}

}  // namespace

void try_group_files(const Session& session, const ReloadOutcome& planned) {
    if (planned.changes.empty() || ::geteuid() != 0 ||
        std::ranges::contains(planned.changes, "files", &ReloadChange::what))
        return;
    const auto status = status_when(session, kReportedWithin, all_have_reported);
    const auto differs = [](const NodeSummary& node) { return node.config_differs.any(); };
    if (!all_have_reported(status) || std::ranges::any_of(status.nodes, differs)) return;
    for (const GroupFilesState& state : own_files(status).groups) {
        ReloadOutcome tried = send_files(session, status, state.group, /*is_trial=*/true);
        tried.text =
            fmt::format("the files of {}: {}", shown_name(status, state.group), tried.text);
        tried.text +=
            "\nTo apply only the suite's own files, name them, as in 'hactl apply ha.cf'.";
        expect_accepted(tried, ExitCode::kBadConfig);
        // The other nodes take the tried files back only after they have answered.
        session.await(kComparedWithin, all_are_compared);
    }
}

ReloadOutcome apply_group_files(const Session& session, ReloadOutcome outcome) {
    const auto status = status_when(session, kReportedWithin, all_have_reported);
    std::vector<GroupName> groups;
    for (const GroupFilesState& state : own_files(status).groups)
        groups.push_back(state.group);
    if (!session.group.empty()) {
        const auto named = control::find_group(status, session.group);
        if (!named) return ReloadOutcome{.text = named.error()};
        if (!std::ranges::contains(groups, (*named)->name))
            return ReloadOutcome{
                .text =
                    fmt::format("no files line for {} is in effect; 'hactl check' may suggest one",
                                session.group)};
        groups = {(*named)->name};
    } else if (!groups.empty() && ::geteuid() != 0) {
        outcome.text += "; the files of groups were not sent, because only root may send them";
        return outcome;
    }
    // The refusals come first, because the whole text then follows "refused" or "half done".
    std::vector<std::string> refused;
    std::vector<std::string> done;
    if (!outcome.text.empty())
        done.push_back((groups.empty() ? "" : "the suite's own files: ") + outcome.text);
    for (const GroupName& group : groups) {
        auto sent = send_files(session, status, group, session.dry_run);
        if (sent.ok) add_what_stays(session, group, sent);
        if (sent.ok) name_restart(session, status, group);
        if (!sent.ok) std::ranges::move(sent.changes, std::back_inserter(outcome.changes));
        std::ranges::move(sent.findings, std::back_inserter(outcome.findings));
        (sent.ok ? done : refused)
            .push_back(fmt::format("the files of {}: {}", shown_name(status, group), sent.text));
    }
    if (!groups.empty() && !session.json) name_files_left_out(session, status);
    outcome.ok = refused.empty();
    std::ranges::move(done, std::back_inserter(refused));
    outcome.text = fmt::format("{}", fmt::join(refused, "\n"));
    return outcome;
}

bool group_files_have_changed(const Session& session, const ClusterStatus& before) {
    if (!session.names.empty()) return false;
    const ClusterStatus now = control::present_status(session.run_dir).value_or(before);
    const auto named = control::find_group(now, session.group);
    for (const GroupFilesState& own : own_files(now).groups) {
        if (!session.group.empty() && (!named || (*named)->name != own.group)) continue;
        const auto would_travel = [&](const TreeDifference& found) {
            return found.own_changes > 0 || (session.force && !session.group.empty()) ||
                   (session.resolve && found.conflicts > 0);
        };
        if (session.dry_run && std::ranges::any_of(own.differences, would_travel)) return true;
        for (std::size_t r = 0; r < std::min(now.nodes.size(), before.nodes.size()); ++r) {
            const GroupFilesState* const was = before.nodes[r].record.group_files.find(own.group);
            const GroupFilesState* const is = now.nodes[r].record.group_files.find(own.group);
            if (was == nullptr || is == nullptr || session.dry_run) continue;
            // With no other node up, only the applied version changes.
            const bool is_alone = std::ranges::count_if(now.nodes, &NodeSummary::in_view) == 1;
            if (is == &own && !is_alone) continue;
            // Files that are on trial may be taken back, so their digest says nothing.
            const bool by_version = is == &own || was->is_on_trial || is->is_on_trial;
            if (by_version ? was->agreed != is->agreed : was->digest != is->digest) return true;
        }
    }
    return false;
}

void name_missing_paths(const ClusterStatus& status) {
    for (const std::string& sentence : paths_that_no_node_has(status))
        fmt::print(stderr, "warning: {}\n", sentence);
}

GroupDifferences compare_group_files(const Session& session) {
    GroupDifferences all;
    const auto status = status_when(session, kComparedWithin, all_are_compared);
    name_missing_paths(status);
    const std::string& here = own_node(status).name;
    for (const GroupFilesState& own : own_files(status).groups)
        for (std::size_t r = 0; r < status.nodes.size(); ++r) {
            const NodeSummary& peer = status.nodes[r];
            if (node_id(r) == status.self || !peer.in_view) continue;
            const Result<TreeChange> change = comparison_with(session, status, own, node_id(r));
            if (!change) {
                all.failures.emplace_back(
                    peer.name,
                    fmt::format("{}: {}", shown_name(status, own.group), change.error().text));
                continue;
            }
            for (const TreeStep& step : change->steps)
                all.paths.push_back(difference_in(step, here, peer.name));
        }
    std::ranges::stable_sort(all.paths, {}, &PathDifference::path);
    return all;
}

void await_tests_of_files(const Session& session) {
    session.await(kComparedWithin, [](const ClusterStatus& status) {
        return std::ranges::none_of(status.nodes, [](const NodeSummary& node) {
            return std::ranges::any_of(node.record.group_files.groups, &GroupFilesState::is_busy);
        });
    });
}

}  // namespace hb::hactl
