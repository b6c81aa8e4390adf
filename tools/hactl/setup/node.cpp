#include "tools/hactl/setup/node.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <thread>

#include "common/change/cluster_change.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/parser.hpp"
#include "common/config/values.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/control/names.hpp"
#include "tools/control/subscription.hpp"
#include "tools/hactl/change/change_run.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/change/witness.hpp"
#include "tools/hactl/diagnose/net.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/files.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/operate/lost_plan.hpp"
#include "tools/hactl/setup/invitation.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

using control::Outcome;
using control::Trouble;

constexpr Duration kGroupLeavesWithin = 5min;
constexpr Duration kNewHostStartsWithin = 15min;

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
        if (auto valid = check_name(name_); !valid) return valid;
        const config::ChangeNotice notice{.author = {}, .joining = name_};
        // The addresses of the new host are not known yet, but a link must lead somewhere.
        Files trial = with({name_, {}});
        for (const config::Medium& medium : settings_.media)
            if (settings_.nodes.size() == 1 && !medium.peer.empty() && medium.peer != name_)
                trial["ha.cf"].text += fmt::format(
                    "\n{} {} {}\n", medium.kind == config::MediumKind::kUcast ? "ucast" : "ucast6",
                    medium.interface, name_);
        if (auto agreed = prepare(trial, notice, {}); !agreed || options_.dry_run) return agreed;
        if (auto joined = invite_by_change("node add", notice,
                                           [this](const HostFacts& host) { return with(host); });
            !joined)
            return joined;
        see_to_witness();
        return {};
    }

    [[nodiscard]] Outcome<void> replace() {
        const std::string name =
            options_.new_name.empty() ? name_ : config::to_lower(options_.new_name);
        const bool is_renamed = name != name_;
        const bool is_taken = is_renamed && control::find_node(status_, name);
        if (!control::find_node(status_, name_))
            return is_taken ? nothing_to_do(no_such_node(status_, name_))
                            : node_refusal(no_such_node(status_, name_));
        if (is_taken) return node_refusal(name + " is already a node of this cluster");
        if (auto valid = check_name(name); !valid) return valid;
        if (auto gone = expect_old_host_gone(); !gone) return gone;
        if (auto settled = expect_current_data(); !settled) return settled;
        find_links();
        std::string risk = fmt::format(
            "Make sure that the old host {} is off, and that ha-suite is never started there with "
            "the old configuration.",
            name_);
        if (!settings_.fencing.devices.empty())
            risk += fmt::format(" The fence device for {} in ha.cf must be that of the new host.",
                                name);
        auto done = is_renamed ? replace_by(name, risk) : replace_by_namesake(risk);
        if (!done || options_.dry_run) return done;
        return part_from_old_host();
    }

    [[nodiscard]] Outcome<void> remove() {
        const auto node = control::find_node(status_, name_);
        if (!node) return nothing_to_do(no_such_node(status_, name_));
        if (*node == status_.self)
            return node_refusal(
                "a node cannot remove itself. Run this command on a node that stays in the "
                "cluster");
        find_links();
        Files files = files_;
        files["ha.cf"].text =
            ha_cf_without(ha_cf_linked(marked_links().text, here_, {}), settings_, name_);
        take_witness_back(files);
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
        return part_from_old_host();
    }

    [[nodiscard]] bool has_changed() const { return has_changed_; }

  private:
    using FilesWith = std::function<Files(const HostFacts&)>;
    // Returns the number of the change by which the host joins, or 0.
    using Admit = std::function<Outcome<std::uint64_t>(const HostFacts&, const Files&)>;

    [[nodiscard]] static Outcome<void> check_name(const std::string& name) {
        if (name.empty() || name.find_first_of(" \t\n,#") != std::string::npos)
            return node_refusal("a node name must be a single word, as 'uname -n' prints it",
                                ExitCode::kUsage);
        if (const auto bad = config::bad_node_name(name))
            return node_refusal(bad->text, ExitCode::kBadConfig);
        return {};
    }

    // ---- the new host

    [[nodiscard]] Outcome<void> invite(const char* command, const std::string& name,
                                       const FilesWith& files_with, const Admit& admit) {
        Invitation invitation(command, here_, options_.config_dir, options_.port);
        if (const auto opened = invitation.open(settings_); !opened)
            return node_refusal(opened.error().text);
        const auto files_for = [&](const Joiner& other) -> Result<std::pair<Files, Files>> {
            // Another admin may have applied a change or rotated the key while this command waited.
            const Files now = read_files(options_.config_dir);
            if (proposal_of(now, {}) != proposal_of(files_, {}) && !drafts().empty())
                return failure(apply_first());
            files_ = now;
            settings_ = check_files(files_, options_.config_dir).settings;
            if (other.facts.name != name)
                return failure(fmt::format("this 'hactl join' command is for {}, but was run on {}",
                                           name, other.facts.name));
            if (!other.follows_changes) return failure(name + " needs a newer ha-suite");
            if (const auto fits = check_release(other, settings_); !fits)
                return std::unexpected(fits.error());
            const Files files = files_with(other.facts);
            return std::pair(files, files);
        };
        const auto begin = [&](control::PrivateLine& line, const Joiner& other,
                               const Files& files) -> Result<void> {
            const Outcome<std::uint64_t> change = admit(other.facts, files);
            if (!change) return failure(change.error().text);
            const Result<void> sent = line.send(start_message(*change), runtime::now() + kTalk);
            // If the joiner misses a change, the nodes go back.
            return *change == 0 ? sent : Result<void>();
        };
        if (invitation.wait(files_for, begin)) return {};
        return std::unexpected(
            Trouble{ExitCode::kNotYet,
                    "no host has joined; run the command again to get a new 'hactl join' command"});
    }

    [[nodiscard]] Outcome<void> invite_by_change(const char* command,
                                                 const config::ChangeNotice& notice,
                                                 const FilesWith& files_with) {
        if (!has_systemd())
            fmt::print(
                "If {} has no systemd, be ready to start ha-suite there within {} s after it has "
                "joined.\n",
                notice.joining, to_ms(config::change_patience(settings_.deadtime)) / 1000);
        std::optional<ChangeRun> run;
        const auto admit = [&](const HostFacts&, const Files& files) -> Outcome<std::uint64_t> {
            Outcome<void> begun = notice.leaving.empty() ? Outcome<void>() : expect_old_host_gone();
            if (begun)
                begun = accepted(run.emplace(options_.run_dir, proposal_of(files, notice)).begin());
            if (!begun) return std::unexpected(begun.error());
            return run->id();
        };
        if (auto come = invite(command, notice.joining, files_with, admit); !come) return come;
        return finish(*run);
    }

    // ---- replacing

    // Two hosts must never speak for one rank, to the nodes or to the witness.
    [[nodiscard]] Outcome<void> expect_old_host_gone() const {
        const ClusterStatus now = control::present_status(options_.run_dir).value_or(status_);
        const auto node = control::find_node(now, name_);
        if (!node) return node_refusal(no_such_node(now, name_));
        const NodeSummary& old = now.nodes.at(rank(*node));
        if (*node != now.self && !old.in_view && old.status != NodeStatus::kActive) return {};
        return node_refusal(fmt::format(
            "ha-suite is still running on {0}. Run 'systemctl disable --now ha-suite' on {0}, "
            "which moves its groups away. Then run this command on a node that stays",
            name_));
    }

    // Afterwards nothing would show that the newest data is on the old host.
    [[nodiscard]] Outcome<void> expect_current_data() const {
        const auto old = control::find_node(status_, name_);
        if (!old || status_.nodes.at(rank(*old)).is_lost) return {};
        NodeSet off;
        off.insert(*old);
        if (std::ranges::count(plan_without(status_, off).requests, ipc::RequestKind::kDataForce,
                               &ipc::AdminRequest::kind) == 0)
            return {};
        return node_refusal(
            fmt::format("{0} may have newer data than the other nodes. Start {0}, or first run "
                        "'hactl lost {0} --accept-data-loss'",
                        name_));
    }

    [[nodiscard]] Files with_successor(const HostFacts& host, bool keeps_old_links) const {
        const MarkedLinks marked = marked_links();
        std::string text = ha_cf_renamed(marked.text, name_, host.name);
        text = ha_cf_linked(text, here_, marked.unknown.empty() ? HostFacts{} : host);
        text = ha_cf_readdressed(text, settings_, here_, host, keeps_old_links);
        Files files = files_;
        if (text != marked.text) files["ha.cf"].text = text;
        if (host.name != name_)
            files["haresources"].text =
                haresources_renamed(files["haresources"].text, name_, host.name);
        return files;
    }

    [[nodiscard]] Outcome<void> replace_by(const std::string& name, const std::string& risk) {
        const config::ChangeNotice notice{
            .author = {}, .joining = name, .leaving = name_, .is_leaver_away = true};
        const auto files_with = [this](const HostFacts& host) {
            return with_successor(host, /*keeps_old_links=*/false);
        };
        if (auto agreed = prepare(files_with({name, {}}), notice, risk);
            !agreed || options_.dry_run)
            return agreed;
        return invite_by_change("node replace", notice, files_with);
    }

    // This needs no restart. An apply removes a link only while all nodes are up, so the old
    // addresses stay in ha.cf until the new host is there.
    [[nodiscard]] Outcome<void> replace_by_namesake(const std::string& risk) {
        if (const auto checked = check(files_); !checked) return std::unexpected(checked.error());
        if (!drafts().empty() ||
            !std::ranges::equal(status_.nodes, settings_.nodes, {}, &NodeSummary::name))
            return node_refusal(apply_first());
        fmt::print("{}\n", risk);
        if (options_.dry_run) {
            fmt::print("Dry run: a new host could join as {}. Nothing has changed.\n", name_);
            return {};
        }
        if (auto agreed = ask_admin(options_.is_sure); !agreed) return agreed;
        HostFacts successor;
        const auto files_with = [this](const HostFacts& host) {
            return with_successor(host, /*keeps_old_links=*/true);
        };
        const auto admit = [&](const HostFacts& host,
                               const Files& files) -> Outcome<std::uint64_t> {
            successor = host;
            Outcome<void> done = expect_old_host_gone();
            if (done) done = apply_links(files);
            if (!done) return std::unexpected(done.error());
            return 0U;
        };
        if (auto come = invite("node replace", name_, files_with, admit); !come) return come;
        has_changed_ = true;
        if (auto started = wait_for_namesake(); !started) return started;
        files_ = read_files(options_.config_dir);
        settings_ = check_files(files_, options_.config_dir).settings;
        if (const auto done = apply_links(with_successor(successor, /*keeps_old_links=*/false));
            !done)
            fmt::print(
                "The old addresses of {} are still in ha.cf ({}). Delete them with 'hactl edit "
                "ha.cf'.\n",
                name_, done.error().text);
        fmt::print("The new host has joined as {}.\n", name_);
        return {};
    }

    [[nodiscard]] Outcome<void> apply_links(const Files& files) const {
        if (files == files_) return {};
        if (!drafts().empty()) return node_refusal(apply_first());
        if (auto upgraded = expect_upgraded_daemons(status_); !upgraded) return upgraded;
        auto client = control::Client::connect(options_.run_dir);
        if (!client) return std::unexpected(client.error());
        config::FileSet proposal;
        proposal.put({.name = "ha.cf",
                      .text = files.at("ha.cf").text,
                      .edited_ms = runtime::wall_time().seconds * 1000 + 999});
        return accepted(
            apply_proposal(*client, options_.run_dir, proposal, /*dry_run=*/false, {"ha.cf"}));
    }

    [[nodiscard]] Outcome<void> wait_for_namesake() const {
        fmt::print("Waiting for ha-suite to start on {}.\n", name_);
        std::fflush(stdout);
        const auto is_there = [this](const NodeSummary& node) {
            return node.name == name_ && node.in_view && node.status == NodeStatus::kActive;
        };
        constexpr Duration kComesToRestWithin = 30s;
        bool has_come = false;
        for (MonoTime end = runtime::now() + kNewHostStartsWithin; runtime::now() < end;
             std::this_thread::sleep_for(100ms)) {
            const auto now = control::present_status(options_.run_dir);
            has_come = now && std::ranges::any_of(now->nodes, is_there);
            if (!has_come) continue;
            if (judge(*now).in_progress.empty()) break;
            end = std::min(end, runtime::now() + kComesToRestWithin);
        }
        if (has_come) return {};
        return std::unexpected(Trouble{
            ExitCode::kNotYet,
            fmt::format("{} has the files, but is not heard: run 'hactl status' there", name_)});
    }

    // ---- what the old host leaves behind

    [[nodiscard]] MarkedLinks marked_links() const {
        std::vector<std::string> nodes;
        for (const NodeSummary& node : status_.nodes)
            nodes.push_back(node.name);
        const auto ha_cf = files_.find("ha.cf");
        if (ha_cf == files_.end()) return {};
        return mark_links_of(name_, ha_cf->second.text, nodes, here_.name, owners_);
    }

    // A hand-written line does not say whose address it has, but the heartbeats from there do.
    void find_links() {
        const auto note = [this](const std::optional<IpAddress>& address, const std::string& node) {
            for (const config::Medium& medium : settings_.media)
                if (address && IpAddress::parse(medium.peer) == address)
                    owners_[medium.peer] = node;
        };
        for (const LocalInterface& interface : here_.interfaces)
            for (const LocalAddress& own : interface.addresses)
                if (!config::is_link_local(own.address)) note(own.address, here_.name);
        if (marked_links().unknown.empty()) return;
        for (const auto& [from, node] : heartbeat_senders({options_.run_dir, options_.config_dir}))
            note(IpAddress::parse(from), node);
        if (const auto unknown = marked_links().unknown; !unknown.empty())
            fmt::print(
                "The ucast lines for {} stay in ha.cf, because nothing shows whose they are. "
                "Delete those of {} afterwards with 'hactl edit ha.cf'.\n",
                fmt::join(unknown, ", "), name_);
    }

    static void take_witness_back(Files& files) {
        if (files.contains(config::kWitnessKeyFile))
            files["ha.cf"].text = ha_cf_with_witness(files["ha.cf"].text);
    }

    // The nodes have changed in any case, so a silent witness is no failure.
    void see_to_witness() const {
        std::ignore =
            await_witness(options_.config_dir, options_.run_dir, 10s + 4 * settings_.deadtime);
    }

    [[nodiscard]] Outcome<void> part_from_old_host() const {
        see_to_witness();
        bool rotates = options_.rotates_key;
        if (!rotates) {
            fmt::print("The old host {} still has the cluster's authentication key. ", name_);
            if (!options_.is_sure && !options_.json && has_terminal()) {
                fmt::print("The key can be replaced now, while the groups keep running.\n");
                rotates = ask_admin(/*is_sure=*/false).has_value();
            }
        }
        if (!rotates) {
            fmt::print("Run 'hactl key rotate' to replace the key.\n");
            return {};
        }
        if (const ExitCode code = run_key_rotate({options_.config_dir, options_.run_dir});
            code != ExitCode::kDone)
            return std::unexpected(Trouble{
                code, "the nodes have changed, but the key has not: run 'hactl key rotate'"});
        if (const auto now = control::present_status(options_.run_dir); now && now->witness)
            fmt::print(
                "The witness has a key of its own. If strangers may get the old host, also run: "
                "hactl witness add --new-key {}\n",
                witness_words(options_.config_dir));
        return {};
    }

    // ---- the change

    [[nodiscard]] std::string apply_first() const {
        return fmt::format(
            "the configuration files on {0} have changes that are not applied yet. Run 'hactl "
            "apply' on {0} first",
            here_.name);
    }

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
        take_witness_back(files);
        return files;
    }

    [[nodiscard]] static config::FileSet proposal_of(const Files& files,
                                                     const config::ChangeNotice& notice) {
        config::FileSet proposal{.change = notice};
        for (const auto& [name, file] : files)
            if (!holds_keys(name)) proposal.put({.name = name, .text = file.text});
        return proposal;
    }

    [[nodiscard]] Outcome<config::Settings> check(const Files& files) const {
        const Checked checked = check_files(files, options_.config_dir, options_.run_dir);
        if (!checked.problems.empty())
            return node_refusal(
                fmt::format("this change would make the configuration invalid. Fix the following "
                            "errors in {}, and run "
                            "the same command again:\n  {}",
                            options_.config_dir, fmt::join(checked.problems, "\n  ")),
                ExitCode::kBadConfig);
        return checked.settings;
    }

    // Checks the files here and on all nodes, says what they change, and asks if that is a risk.
    [[nodiscard]] Outcome<void> prepare(const Files& files, const config::ChangeNotice& notice,
                                        const std::string& risk) const {
        const Outcome<config::Settings> fresh = check(files);
        if (!fresh) return std::unexpected(fresh.error());
        if (const std::string why = config::why_copies_must_stay(status_, *fresh); !why.empty())
            return node_refusal(why);
        config::Settings running = settings_;
        running.nodes.clear();
        for (const NodeSummary& node : status_.nodes)
            running.nodes.push_back(node.name);
        std::vector<std::string> expected = running.nodes;
        std::erase(expected, notice.leaving);
        if (!notice.joining.empty()) expected.push_back(notice.joining);
        if (!std::ranges::is_permutation(expected, fresh->nodes))
            return node_refusal(
                "ha.cf has already been edited to add or remove a different node. You can add or "
                "remove only one node at a time. Undo that edit, then run this command again");
        if (auto tried =
                accepted(ChangeRun(options_.run_dir, proposal_of(files, notice)).try_out());
            !tried)
            return tried;
        const NodeEffects effects = effects_of(running, *fresh);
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

    [[nodiscard]] Outcome<void> finish(const ChangeRun& run) {
        fmt::print("Restarting ha-suite on all nodes. The groups keep running.\n");
        std::fflush(stdout);
        const auto status = run.wait();
        if (!status) return std::unexpected(status.error());
        has_changed_ = true;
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
    LinkOwners owners_;
    bool has_changed_ = false;
};

ExitCode run_node(const NodeOptions& options, Outcome<void> (NodeCommand::*command)()) {
    // With --json, all that is meant for people goes to standard error, also the line to join with.
    const runtime::UniqueFd output(options.json ? ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) : -1);
    if (output) ::dup2(STDERR_FILENO, STDOUT_FILENO);
    bool has_changed = false;
    const auto attempt = [&]() -> Outcome<void> {
        if (::geteuid() != 0) return node_refusal("this command must be run as root");
        auto client = control::Client::connect(options.run_dir);
        auto status = client ? client->status() : std::unexpected(client.error());
        if (!status) return std::unexpected(status.error());
        auto here = facts_of_this_host(options.config_dir);
        if (!here) return node_refusal(here.error().text);
        NodeCommand node(options, std::move(*status), std::move(*here));
        Outcome<void> outcome = (node.*command)();
        has_changed = node.has_changed();
        return outcome;
    };
    const Outcome<void> done = attempt();
    std::fflush(stdout);
    if (!done) fmt::print(stderr, "hactl node: {}\n", done.error().text);
    if (output) {
        ::dup2(output.get(), STDOUT_FILENO);
        fmt::print("{}", node_change_json(done, has_changed, options.dry_run,
                                          control::present_status(options.run_dir)));
    }
    return done ? ExitCode::kDone : done.error().code;
}

}  // namespace

ExitCode run_node_add(const NodeOptions& options) {
    return run_node(options, &NodeCommand::add);
}

ExitCode run_node_remove(const NodeOptions& options) {
    return run_node(options, &NodeCommand::remove);
}

ExitCode run_node_replace(const NodeOptions& options) {
    return run_node(options, &NodeCommand::replace);
}

}  // namespace hb::hactl
