#include "tools/hactl/node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "common/config/data_guards.hpp"
#include "common/config/parser.hpp"
#include "common/config/values.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/control/names.hpp"
#include "tools/control/subscription.hpp"
#include "tools/hactl/change_run.hpp"
#include "tools/hactl/consent.hpp"
#include "tools/hactl/invitation.hpp"
#include "tools/hactl/node_edits.hpp"
#include "tools/hactl/show.hpp"

namespace hb::hactl {
namespace {

using control::Outcome;
using control::Trouble;

constexpr Duration kGroupLeavesWithin = 5min;

std::unexpected<Trouble> node_refusal(const std::string& why, ExitCode code = ExitCode::kRefused) {
    return std::unexpected(Trouble{code, "refused: " + why});
}

Outcome<void> accepted(const Outcome<ReloadOutcome>& outcome) {
    if (!outcome) return std::unexpected(outcome.error());
    if (outcome->ok) return {};
    std::string text = outcome->text;
    for (const ReloadFinding& finding : outcome->findings)
        if (finding.severity == Severity::kError)
            text += fmt::format("\n  {}: {}", finding.at, finding.text);
    return node_refusal(text);
}

class NodeCommand {
  public:
    NodeCommand(const NodeOptions& options, ClusterStatus status, HostFacts here)
        : options_(options),
          name_(config::to_lower(options.name)),
          status_(std::move(status)),
          here_(std::move(here)),
          files_(read_files(options.config_dir)),
          settings_(check_files(files_, options.config_dir).settings) {}

    [[nodiscard]] Outcome<void> add() {
        if (control::find_node(status_, name_))
            return nothing_to_do(name_ + " is already a node of this cluster");
        if (name_.empty() || name_.find_first_of(" \t\n,#") != std::string::npos)
            return node_refusal("a node name must be a single word, as 'uname -n' prints it",
                                ExitCode::kUsage);
        if (const auto bad = config::bad_node_name(name_))
            return node_refusal(bad->text, ExitCode::kBadConfig);
        const config::ChangeNotice notice{.author = {}, .joining = name_};
        if (auto agreed = prepare(with({name_, {}}), notice, {}); !agreed || options_.dry_run)
            return agreed;
        Invitation invitation("node add", here_, options_.config_dir, options_.port);
        if (const auto opened = invitation.open(settings_); !opened)
            return node_refusal(opened.error().text);
        std::optional<ChangeRun> run;
        const auto files_for = [this](const Joiner& other) -> Result<std::pair<Files, Files>> {
            // Another admin may have applied a change or rotated the key while this command waited.
            const Files now = read_files(options_.config_dir);
            if (proposal_of(now, {}) != proposal_of(files_, {}) && !drafts().empty())
                return failure(
                    fmt::format("the configuration files on {0} have changes that are not applied "
                                "yet. Run 'hactl apply' on {0} first",
                                here_.name));
            files_ = now;
            settings_ = check_files(files_, options_.config_dir).settings;
            if (other.facts.name != name_)
                return failure(fmt::format("this 'hactl join' command is for {}, but was run on {}",
                                           name_, other.facts.name));
            if (!other.follows_changes) return failure(name_ + " needs a newer ha-suite");
            if (const auto fits = check_release(other, settings_); !fits)
                return std::unexpected(fits.error());
            return std::pair(with(other.facts), with(other.facts));
        };
        const auto begin = [&](control::PrivateLine& line, const Joiner&,
                               const Files& files) -> Result<void> {
            ChangeRun& change = run.emplace(options_.run_dir, proposal_of(files, notice));
            if (const auto begun = accepted(change.begin()); !begun)
                return failure(begun.error().text);
            // If the joiner misses this, the nodes go back.
            std::ignore = line.send(start_message(change.id()), runtime::now() + kTalk);
            return {};
        };
        if (!invitation.wait(files_for, begin) || !run)
            return std::unexpected(Trouble{
                ExitCode::kNotYet,
                "no host has joined; run the command again to get a new 'hactl join' command"});
        return finish(*run);
    }

    [[nodiscard]] Outcome<void> remove() {
        const auto node = control::find_node(status_, name_);
        if (!node) return nothing_to_do(no_such_node(status_, name_));
        if (*node == status_.self)
            return node_refusal(
                "a node cannot remove itself. Run this command on a node that stays in the "
                "cluster");
        Files files = files_;
        files["ha.cf"].text = ha_cf_without(files["ha.cf"].text, settings_, name_);
        files["haresources"].text =
            haresources_without(files["haresources"].text, name_, here_.name);
        const config::ChangeNotice notice{.author = {},
                                          .leaving = name_,
                                          .is_leaver_away = !status_.nodes.at(rank(*node)).in_view};
        const std::string risk = fmt::format(
            "{} is unreachable, and will not learn that it was removed. Make sure that ha-suite is "
            "never started on that host with the old configuration.",
            name_);
        if (auto agreed = prepare(files, notice, notice.is_leaver_away ? risk : "");
            !agreed || options_.dry_run)
            return agreed;
        if (auto moved = move_groups_off(*node); !moved) return moved;
        ChangeRun run(options_.run_dir, proposal_of(files, notice));
        if (auto begun = accepted(run.begin()); !begun) return begun;
        if (auto done = finish(run); !done) return done;
        if (!notice.is_leaver_away) fmt::print("ha-suite on {} will stop automatically.\n", name_);
        for (const DataSummary& data : status_.data)
            if (std::ranges::count(data.copies, *node, &CopySummary::node) > 0)
                fmt::print(
                    "The files of {} remain on {}. Delete them if that host should not have "
                    "them.\n",
                    data.name, name_);
        fmt::print(
            "{} still has the cluster's authentication key. Run 'hactl key rotate' to replace the "
            "key.\n",
            name_);
        return {};
    }

  private:
    // Until a change is decided, the list of nodes may still go back to what it was.
    [[nodiscard]] Outcome<void> nothing_to_do(const std::string& why) const {
        const ChangePhase phase = status_.nodes.at(rank(status_.self)).record.change_phase;
        if (is_open(phase) && phase != ChangePhase::kFinishing)
            return node_refusal(
                "an earlier configuration change is still in progress on this node");
        fmt::print("Nothing has changed: {}.\n", why);
        return {};
    }

    // The edits in this node's files that are not in effect yet, other than those of its node
    // lines.
    [[nodiscard]] std::vector<ReloadChange> drafts() const {
        auto client = control::Client::connect(options_.run_dir);
        if (!client) return {};
        std::vector<ReloadChange> all = client->reload(true).value_or(ReloadOutcome{}).changes;
        std::erase_if(all, [](const ReloadChange& change) { return change.what == "node"; });
        return all;
    }

    // The admin may have added the name already, together with lines that need it.
    [[nodiscard]] Files with(const HostFacts& joiner) const {
        Files files = files_;
        if (!settings_.find_node(joiner.name) && !settings_.nodes.empty())
            files["ha.cf"].text = ha_cf_with(files["ha.cf"].text, settings_, here_, joiner);
        return files;
    }

    [[nodiscard]] static config::FileSet proposal_of(const Files& files,
                                                     const config::ChangeNotice& notice) {
        config::FileSet proposal{.change = notice};
        for (const auto& [name, file] : files)
            if (!holds_keys(name)) proposal.put({.name = name, .text = file.text});
        return proposal;
    }

    // Checks the files here and on all nodes, says what they change, and asks if that is a risk.
    [[nodiscard]] Outcome<void> prepare(const Files& files, const config::ChangeNotice& notice,
                                        const std::string& risk) const {
        const Checked checked = check_files(files, options_.config_dir, options_.run_dir);
        if (!checked.problems.empty())
            return node_refusal(
                fmt::format("this change would make the configuration invalid. Fix the following "
                            "errors in {}, and run "
                            "the same command again:\n  {}",
                            options_.config_dir, fmt::join(checked.problems, "\n  ")),
                ExitCode::kBadConfig);
        if (const std::string why = config::why_copies_must_stay(status_, checked.settings);
            !why.empty())
            return node_refusal(why);
        config::Settings running = settings_;
        running.nodes.clear();
        for (const NodeSummary& node : status_.nodes)
            running.nodes.push_back(node.name);
        std::vector<std::string> expected = running.nodes;
        std::erase(expected, notice.leaving);
        if (!notice.joining.empty()) expected.push_back(notice.joining);
        if (!std::ranges::is_permutation(expected, checked.settings.nodes))
            return node_refusal(
                "ha.cf has already been edited to add or remove a different node. You can add or "
                "remove only one node at a time. Undo that edit, then run this command again");
        if (auto tried =
                accepted(ChangeRun(options_.run_dir, proposal_of(files, notice)).try_out());
            !tried)
            return tried;
        const NodeEffects effects = effects_of(running, checked.settings);
        for (const std::string& sentence : effects.sentences)
            fmt::print("{}\n", sentence);
        if (!risk.empty()) fmt::print("{}\n", risk);
        const std::vector<ReloadChange> edits = drafts();
        for (const ReloadChange& edit : edits)
            fmt::print(
                "The configuration files contain another change that has not been applied yet. It "
                "will take effect too: {}\n",
                in_words(edit));
        if (options_.dry_run)
            fmt::print("Dry run: all nodes would accept this change. Nothing has changed.\n");
        return ask_admin(options_.is_sure || options_.dry_run ||
                         (!effects.is_less_safe && risk.empty() && edits.empty()));
    }

    [[nodiscard]] Outcome<void> move_groups_off(NodeId leaver) const {
        const ClusterStatus now = control::present_status(options_.run_dir).value_or(status_);
        for (const GroupSummary& group : now.groups) {
            if (group.owner != leaver) continue;
            const ipc::AdminRequest request{
                .kind = ipc::RequestKind::kMove,
                .scope = ipc::Scope::kGroup,
                .group = group.name,
                .target = group.preferred == leaver ? status_.self : group.preferred};
            auto client = control::Client::connect(options_.run_dir);
            const auto answer = client ? client->request(request) : std::unexpected(client.error());
            if (!answer) return std::unexpected(answer.error());
            const auto waited =
                answer->ok ? control::wait_for(options_.run_dir, std::move(*client),
                                               control::Wish(request, now), kGroupLeavesWithin)
                           : control::Waited{{answer->text}, {}};
            if (!waited) return std::unexpected(waited.error());
            if (!waited->missing.empty())
                return node_refusal(
                    fmt::format("{} could not be moved away from {}: {}", group.shown(), name_,
                                waited->failed.empty() ? waited->missing.front() : waited->failed));
            fmt::print("{} has moved to {}.\n", group.shown(),
                       name_of(status_, request.target.value_or(status_.self)));
        }
        return {};
    }

    [[nodiscard]] static Outcome<void> finish(const ChangeRun& run) {
        fmt::print("Restarting ha-suite on all nodes. The groups keep running.\n");
        std::fflush(stdout);
        const auto status = run.wait();
        if (!status) return std::unexpected(status.error());
        std::vector<std::string> names;
        for (const NodeSummary& node : status->nodes)
            names.push_back(node.name);
        fmt::print("The nodes of the cluster are now: {}.\n", fmt::join(names, ", "));
        return {};
    }

    const NodeOptions& options_;
    std::string name_;
    ClusterStatus status_;
    HostFacts here_;
    Files files_;  // on disk
    config::Settings settings_;
};

ExitCode run_node(const NodeOptions& options, Outcome<void> (NodeCommand::*command)()) {
    const auto attempt = [&]() -> Outcome<void> {
        if (::geteuid() != 0) return node_refusal("this command must be run as root");
        auto client = control::Client::connect(options.run_dir);
        auto status = client ? client->status() : std::unexpected(client.error());
        if (!status) return std::unexpected(status.error());
        auto here = facts_of_this_host(options.config_dir);
        if (!here) return node_refusal(here.error().text);
        NodeCommand node(options, std::move(*status), std::move(*here));
        return (node.*command)();
    };
    const Outcome<void> done = attempt();
    std::fflush(stdout);
    if (!done) fmt::print(stderr, "hactl node: {}\n", done.error().text);
    return done ? ExitCode::kDone : done.error().code;
}

}  // namespace

ExitCode run_node_add(const NodeOptions& options) {
    return run_node(options, &NodeCommand::add);
}

ExitCode run_node_remove(const NodeOptions& options) {
    return run_node(options, &NodeCommand::remove);
}

}  // namespace hb::hactl
