// `hactl node add`, `remove` and `replace`: they edit the files, say what that means, and have all
// nodes change to them as one step.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <sstream>

#include "common/change/cluster_change.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/parser.hpp"
#include "common/config/values.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/incident.hpp"
#include "tools/control/names.hpp"
#include "tools/hactl/change/commands.hpp"
#include "tools/hactl/change/node_edits.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/frame/command.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/operate/lost_plan.hpp"
#include "tools/hactl/setup/commands.hpp"
#include "tools/hactl/setup/invitation.hpp"
#include "tools/hactl/show/show.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kGroupLeavesWithin = 5min;
constexpr Duration kNewHostStartsWithin = 15min;

class NodeCommand {
  public:
    explicit NodeCommand(Session& session)
        : session_(session),
          name_(config::to_lower(session.node)),
          status_(session.status()),
          here_(must(facts_of_this_host(session.config_dir))) {
        read_own_files();
    }

    void add() {
        if (control::find_node(status_, name_))
            return nothing_to_do(name_ + " is already a node of this cluster");
        check_name(name_);
        const config::ChangeNotice notice{.author = {}, .joining = name_};
        // The addresses of the new host are not known yet, but a link must lead somewhere.
        Files trial = with({name_, {}});
        for (const config::Medium& medium : settings_.media)
            if (settings_.nodes.size() == 1 && !medium.peer.empty() && medium.peer != name_)
                trial["ha.cf"].text += fmt::format(
                    "\n{} {} {}\n", medium.kind == config::MediumKind::kUcast ? "ucast" : "ucast6",
                    medium.interface, name_);
        if (!session_.decide([&] { return plan(trial, notice, {}); })) return;
        invite_by_change("node add", notice, [this](const HostFacts& host) { return with(host); });
        see_to_witness();
    }

    void replace() {
        const std::string name =
            session_.new_name.empty() ? name_ : config::to_lower(session_.new_name);
        const bool is_renamed = name != name_;
        const bool is_taken = is_renamed && control::find_node(status_, name);
        if (!control::find_node(status_, name_)) {
            if (!is_taken) refuse(no_such_node(status_, name_));
            return nothing_to_do(no_such_node(status_, name_));
        }
        if (is_taken) refuse(name + " is already a node of this cluster");
        check_name(name);
        status_ = session_.reported_status();
        if (const auto note = unfinished(session_, "node replace " + name_);
            note && !is_renamed && is_namesake_up(note->detail))
            return resume_replacement(note->detail);
        await_silence_of_old_host();
        expect_old_host_gone();
        expect_current_data();
        find_links();
        std::string risk = fmt::format(
            "Make sure that the old host {} is off, and that ha-suite is never started there with "
            "the old configuration.",
            name_);
        if (!settings_.fencing.devices.empty())
            risk += fmt::format(" The fence device for {} in ha.cf must be that of the new host.",
                                name);
        if (is_renamed ? replace_by(name, risk) : replace_by_namesake(risk)) part_from_old_host();
    }

    void remove() {
        const auto node = control::find_node(status_, name_);
        if (!node) return nothing_to_do(no_such_node(status_, name_));
        if (*node == status_.self)
            refuse(
                "a node cannot remove itself. Run this command on a node that stays in the "
                "cluster");
        status_ = session_.reported_status();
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
        const auto plan_removal = [&] {
            Plan planned = plan(files, notice, notice.is_leaver_away ? risk : "");
            move_groups_off(*node, /*is_trial=*/true);
            return planned;
        };
        if (!session_.decide(plan_removal)) return;
        move_and_remove(*node, proposal_of(files, notice));
        if (!notice.is_leaver_away) fmt::print("ha-suite on {} will stop automatically.\n", name_);
        for (const DataSummary& data : status_.data)
            if (std::ranges::contains(data.copies, *node, &CopySummary::node))
                fmt::print(
                    "The files of {} remain on {}. Delete them if that host should not have "
                    "them.\n",
                    data.name, name_);
        part_from_old_host();
    }

  private:
    using FilesWith = std::function<Files(const HostFacts&)>;
    // Returns the number of the change by which the host joins, or 0.
    using Admit = std::function<std::uint64_t(const HostFacts&, const Files&)>;

    static void check_name(const std::string& name) {
        if (name.empty() || name.find_first_of(" \t\n,#") != std::string::npos)
            refuse("a node name must be a single word, as 'uname -n' prints it", ExitCode::kUsage);
        if (const auto bad = config::bad_node_name(name)) refuse(bad->text, ExitCode::kBadConfig);
    }

    // Whatever is done about a node takes the place of what was begun about it.
    [[nodiscard]] std::string task() const { return "node " + name_; }

    void read_own_files() {
        files_ = read_files(session_.config_dir);
        settings_ = check_files(files_, session_.config_dir).settings;
    }

    // ---- the new host

    void invite(const char* command, const std::string& name, const FilesWith& files_with,
                const Admit& admit) {
        Invitation invitation(command, here_, session_.config_dir, session_.port);
        must(invitation.open(settings_));
        const auto files_for = [&](const Joiner& other) -> Result<std::pair<Files, Files>> {
            // Another admin may have applied a change or rotated the key while this command waited.
            const Files now = read_files(session_.config_dir);
            if (proposal_of(now, {}) != proposal_of(files_, {}) && !drafts().empty())
                return failure(apply_first());
            files_ = now;
            settings_ = check_files(files_, session_.config_dir).settings;
            if (other.facts.name != name)
                return failure(fmt::format("this 'hactl join' command is for {}, but was run on {}",
                                           name, other.facts.name));
            if (const auto fits = check_release(other, settings_); !fits)
                return std::unexpected(fits.error());
            const Files files = files_with(other.facts);
            return std::pair(files, files);
        };
        const auto begin = [&](control::PrivateLine& line, const Joiner& other,
                               const Files& files) -> Result<void> {
            std::uint64_t change = 0;
            if (const auto stop = stop_of([&] { change = admit(other.facts, files); }))
                return failure(stop->what());
            note_key_errand();
            const Result<void> sent = line.send(start_message(change), runtime::now() + kTalk);
            // If the joiner misses a change, the nodes go back.
            return change == 0 ? sent : Result<void>();
        };
        if (invitation.wait(files_for, begin)) return;
        fail(ExitCode::kNotYet,
             "no host has joined; run the command again to get a new 'hactl join' command");
    }

    void invite_by_change(const char* command, const config::ChangeNotice& notice,
                          const FilesWith& files_with) {
        if (!has_systemd())
            fmt::print(
                "If {} has no systemd, be ready to start ha-suite there within {} s after it has "
                "joined.\n",
                notice.joining, to_ms(config::change_patience(settings_.deadtime)) / 1000);
        std::optional<Proposal> change;
        invite(command, notice.joining, files_with, [&](const HostFacts&, const Files& files) {
            if (!notice.leaving.empty()) expect_old_host_gone();
            change.emplace(session_, Proposed{proposal_of(files, notice)}).begin();
            return change->change();
        });
        finish(*change);
    }

    // ---- replacing

    // A node that has just been stopped has left the view, but counts as active for `deadtime`.
    void await_silence_of_old_host() {
        const auto is_settled = [this](const ClusterStatus& now) {
            return std::ranges::none_of(now.nodes, [this](const NodeSummary& node) {
                return node.name == name_ && !node.in_view && node.status == NodeStatus::kActive;
            });
        };
        if (is_settled(status_)) return;
        fmt::print(stderr, "Waiting for up to {}, to be sure that {} stays silent.\n",
                   people_time(settings_.deadtime), name_);
        status_ = session_.await(2 * settings_.deadtime, is_settled).value_or(status_);
    }

    // Two hosts must never speak for one rank, to the nodes or to the witness.
    void expect_old_host_gone() const {
        const ClusterStatus now = session_.reported_status();
        const auto node = control::find_node(now, name_);
        if (!node) refuse(no_such_node(now, name_));
        const NodeSummary& old = now.nodes.at(rank(*node));
        if (*node != now.self && !old.in_view && old.status != NodeStatus::kActive) return;
        refuse(fmt::format(
            "ha-suite is still running on {0}. Run 'systemctl disable --now ha-suite' on {0}, "
            "which moves its groups away. Then run this command on a node that stays",
            name_));
    }

    // Afterwards nothing would show that the newest data is on the old host.
    void expect_current_data() const {
        const auto old = control::find_node(status_, name_);
        if (!old || status_.nodes.at(rank(*old)).is_lost) return;
        NodeSet off;
        off.insert(*old);
        if (!std::ranges::contains(plan_without(status_, off).requests,
                                   ipc::RequestKind::kDataForce, &ipc::AdminRequest::kind))
            return;
        refuse(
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

    [[nodiscard]] bool replace_by(const std::string& name, const std::string& risk) {
        const config::ChangeNotice notice{
            .author = {}, .joining = name, .leaving = name_, .is_leaver_away = true};
        const auto files_with = [this](const HostFacts& host) {
            return with_successor(host, /*keeps_old_links=*/false);
        };
        if (!session_.decide([&] { return plan(files_with({name, {}}), notice, risk); }))
            return false;
        invite_by_change("node replace", notice, files_with);
        forget_errand(session_, task());
        return true;
    }

    // This needs no restart. An apply removes a link only while all nodes are up, so the old
    // addresses stay in ha.cf until the new host is there.
    [[nodiscard]] bool replace_by_namesake(const std::string& risk) {
        const auto plan_namesake = [&] {
            std::ignore = check(files_);
            if (!drafts().empty() ||
                !std::ranges::equal(status_.nodes, settings_.nodes, {}, &NodeSummary::name))
                refuse(apply_first());
            must(Invitation::try_port(session_.port));
            try_new_key();
            return Plan{risk + "\n", Consent::kNeeded, "a new host could join as " + name_};
        };
        if (!session_.decide(plan_namesake)) return false;
        std::string old_addresses;
        const auto files_with = [this](const HostFacts& host) {
            return with_successor(host, /*keeps_old_links=*/true);
        };
        invite("node replace", name_, files_with, [&](const HostFacts& host, const Files& files) {
            expect_old_host_gone();
            old_addresses = addresses_replaced_by(host);
            if (!old_addresses.empty())
                errand_.emplace(session_,
                                config::ErrandNote{task(), "node replace " + name_, old_addresses});
            apply_links(files);
            if (errand_) errand_->must_finish();
            return 0U;
        });
        note_change_of_nodes();
        wait_for_namesake();
        drop_old_links(old_addresses);
        return true;
    }

    // Each address stands between spaces.
    [[nodiscard]] std::string addresses_replaced_by(const HostFacts& host) const {
        const config::Settings fresh =
            check_files(with_successor(host, /*keeps_old_links=*/false), session_.config_dir)
                .settings;
        std::string addresses;
        for (const config::Medium& medium : settings_.media)
            if (!std::ranges::contains(fresh.media, medium.peer, &config::Medium::peer))
                addresses += " " + medium.peer + " ";
        return addresses;
    }

    // The old host may have come back instead, and then it needs its links.
    [[nodiscard]] bool is_namesake_up(const std::string& old_addresses) const {
        bool is_heard = false;
        for (const auto& [from, node] : heartbeat_senders(session_)) {
            if (node != name_) continue;
            is_heard = true;
            for (const std::string_view old : split(old_addresses, ' '))
                if (!old.empty() && IpAddress::parse(old) == IpAddress::parse(from)) return false;
        }
        return is_heard;
    }

    void resume_replacement(const std::string& old_addresses) {
        const auto plan_rest = [this] {
            if (!drafts().empty()) refuse(apply_first());
            if (session_.rotates_key) try_key_rotation(session_, {});
            return Plan{.would = "the old addresses of " + name_ + " would be taken out of ha.cf"};
        };
        if (!session_.decide(plan_rest)) return;
        note_key_errand();
        note_change_of_nodes();
        wait_for_namesake();
        drop_old_links(old_addresses);
        part_from_old_host();
    }

    void drop_old_links(const std::string& old_addresses) {
        read_own_files();
        Files files = files_;
        std::istringstream lines(files["ha.cf"].text);
        std::string text;
        for (std::string line; std::getline(lines, line);) {
            std::string directive;
            std::string interface;
            std::string address;
            std::istringstream(line) >> directive >> interface >> address;
            if (config::to_lower(directive).starts_with("ucast") &&
                old_addresses.contains(" " + address + " "))
                text += "# Replaced: ";
            text += line + "\n";
        }
        if (!old_addresses.empty()) files["ha.cf"].text = text;
        if (const auto stop = stop_of([&] { apply_links(files); }))
            fmt::print(
                "The old addresses of {} are still in ha.cf ({}). Delete them with 'hactl edit "
                "ha.cf'.\n",
                name_, stop->what());
        fmt::print("The new host has joined as {}.\n", name_);
        forget_errand(session_, task());
    }

    void apply_links(const Files& files) const {
        if (files == files_) return;
        if (!drafts().empty()) refuse(apply_first());
        const config::FileSet texts{.files = {{.name = "ha.cf", .text = files.at("ha.cf").text}}};
        Proposal(session_, {texts, {"ha.cf"}}).carry_out();
    }

    void wait_for_namesake() const {
        fmt::print("Waiting for ha-suite to start on {}.\n", name_);
        const auto has_come = [this](const ClusterStatus& now) {
            return std::ranges::any_of(now.nodes, [this](const NodeSummary& node) {
                return node.name == name_ && node.in_view && node.status == NodeStatus::kActive;
            });
        };
        if (!session_.await(kNewHostStartsWithin, has_come))
            fail(ExitCode::kNotYet,
                 name_ + " has the files, but is not heard: run 'hactl status' there");
        await_rest(session_);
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
        for (const auto& [from, node] : heartbeat_senders(session_))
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
    void see_to_witness() const { await_witness(session_, 10s + 4 * settings_.deadtime); }

    void try_new_key() const {
        if (session_.rotates_key) try_key_rotation(session_, name_);
    }

    // The nodes finish their change without hactl, but they do not replace the key.
    void note_key_errand() {
        if (session_.rotates_key)
            key_errand_.emplace(session_, config::ErrandNote{kKeyErrand, kKeyErrand});
    }

    void note_change_of_nodes() {
        session_.has_changed = true;
        if (key_errand_) key_errand_->must_finish();
    }

    void part_from_old_host() const {
        see_to_witness();
        if (!session_.rotates_key) {
            fmt::print("The old host {} still has the cluster's authentication key. ", name_);
            if (!session_.wants("The key can be replaced now, while the groups keep running."))
                return fmt::print("Run 'hactl key rotate' to replace the key.\n");
        }
        if (const auto stop = stop_of([this] { std::ignore = run_key_rotate(session_); }))
            fail_half_done(*stop,
                           "the nodes have changed, but the key has not: run 'hactl key rotate'");
        if (const auto now = control::present_status(session_.run_dir); now && now->witness)
            fmt::print(
                "The witness has a key of its own. If strangers may get the old host, also run: "
                "hactl witness add --new-key {}\n",
                witness_words(session_.config_dir));
    }

    // ---- the change

    [[nodiscard]] std::string apply_first() const {
        return fmt::format(
            "the configuration files on {0} have changes that are not applied yet. Run 'hactl "
            "apply' on {0} first",
            here_.name);
    }

    // Until a change is decided, the list of nodes may still go back to what it was.
    void nothing_to_do(const std::string& why) const {
        const ChangePhase phase = status_.nodes.at(rank(status_.self)).record.change_phase;
        if (is_open(phase) && phase != ChangePhase::kFinishing)
            refuse("an earlier configuration change is still in progress on this node");
        if (!session_.dry_run && !control::find_node(status_, name_))
            forget_errand(session_, task());
        if (session_.rotates_key && unfinished(session_, kKeyErrand)) return part_from_old_host();
        fmt::print("Nothing has changed: {}.\n", why);
    }

    // The edits in this node's files that are not in effect yet, other than those of its node
    // lines.
    [[nodiscard]] std::vector<ReloadChange> drafts() const {
        std::vector<ReloadChange> all = must(session_.suite().reload(/*dry_run=*/true)).changes;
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

    [[nodiscard]] config::Settings check(const Files& files) const {
        const Checked checked = check_files(files, session_.config_dir, session_.run_dir);
        if (!checked.problems.empty())
            refuse(
                fmt::format("this change would make the configuration invalid. Fix the following "
                            "errors in {}, and run "
                            "the same command again:\n  {}",
                            session_.config_dir, fmt::join(checked.problems, "\n  ")),
                ExitCode::kBadConfig);
        return checked.settings;
    }

    // Checks the files here and on all nodes. The admin is asked only if there is a risk.
    [[nodiscard]] Plan plan(const Files& files, const config::ChangeNotice& notice,
                            const std::string& risk) const {
        if (proposal_of(read_files(session_.config_dir), {}) != proposal_of(files_, {}))
            refuse("someone else has changed the files meanwhile, so nothing was changed");
        const config::Settings fresh = check(files);
        config::Settings running = settings_;
        running.nodes.clear();
        for (const NodeSummary& node : status_.nodes)
            running.nodes.push_back(node.name);
        std::vector<std::string> expected = running.nodes;
        std::erase(expected, notice.leaving);
        if (!notice.joining.empty()) expected.push_back(notice.joining);
        if (!std::ranges::is_permutation(expected, fresh.nodes))
            refuse(
                "ha.cf has already been edited to add or remove a different node. You can add or "
                "remove only one node at a time. Undo that edit, then run this command again");
        Proposal(session_, {proposal_of(files, notice)}).try_out();
        if (!notice.joining.empty()) must(Invitation::try_port(session_.port));
        try_new_key();
        NodeEffects effects = effects_of(running, fresh);
        if (!risk.empty()) effects.sentences.push_back(risk);
        const std::vector<ReloadChange> edits = drafts();
        for (const ReloadChange& edit : edits)
            effects.sentences.push_back(
                "The configuration files contain another change that has not been applied yet. It "
                "will take effect too: " +
                in_words(edit));
        Plan planned{.would = "all nodes would accept this change"};
        for (const std::string& sentence : effects.sentences)
            planned.consequences += sentence + "\n";
        if (effects.is_less_safe || !risk.empty() || !edits.empty())
            planned.consent = Consent::kNeeded;
        return planned;
    }

    // Each step has been tried, but a start may still fail, and the cluster may change meanwhile.
    void move_and_remove(NodeId leaver, const config::FileSet& files) {
        Errand& errand =
            errand_.emplace(session_, config::ErrandNote{task(), "node remove " + name_});
        note_key_errand();
        const auto stop = stop_of([&] {
            move_groups_off(leaver, /*is_trial=*/false);
            Proposal change(session_, {files});
            change.begin();
            forget_errand(session_, task());  // the nodes go on by themselves
            finish(change);
        });
        if (!stop) return;
        if (!session_.has_changed) throw Stop(*stop);
        errand.must_finish();
        fail_half_done(
            *stop,
            fmt::format("groups were told to leave {}, but its removal is not finished", name_));
    }

    void move_groups_off(NodeId leaver, bool is_trial) {
        const ClusterStatus now = session_.status();
        for (const GroupSummary& group : now.groups) {
            if (group.owner != leaver) continue;
            const NodeId heir = group.preferred == leaver ? now.self : group.preferred;
            const ipc::AdminRequest request{.kind = ipc::RequestKind::kMove,
                                            .scope = ipc::Scope::kGroup,
                                            .group = group.name,
                                            .target = heir,
                                            .dry_run = is_trial};
            const auto stop = stop_of([&] {
                session_.request(request);
                if (is_trial) return;
                session_.has_changed = true;
                session_.await_wish(request, now, kGroupLeavesWithin);
                fmt::print("{} has moved to {}.\n", group.shown(), name_of(now, heir));
            });
            if (stop)
                fail(stop->code, fmt::format("{} could not be moved away from {}: {}",
                                             group.shown(), name_, stop->what()));
        }
    }

    void finish(Proposal& change) {
        fmt::print("Restarting ha-suite on all nodes. The groups keep running.\n");
        if (const auto stop = stop_of([&] { change.finish(); })) {
            if (key_errand_ && stop->code != ExitCode::kRefused) key_errand_->must_finish();
            throw Stop(*stop);
        }
        note_change_of_nodes();
        const ClusterStatus now = session_.status();
        std::vector<std::string> names;
        for (const NodeSummary& node : now.nodes)
            names.push_back(node.name);
        fmt::print("The nodes of the cluster are now: {}.\n", fmt::join(names, ", "));
    }

    Session& session_;
    std::string name_;
    ClusterStatus status_;
    HostFacts here_;
    Files files_;  // on disk
    config::Settings settings_;
    LinkOwners owners_;
    std::optional<Errand> errand_;
    std::optional<Errand> key_errand_;
};

void print_node_json(const Session& session, const std::string& error) {
    fmt::print("{}", node_change_json(error, session.has_changed, session.dry_run,
                                      control::present_status(session.run_dir)));
}

ExitCode run_node(Session& session, void (NodeCommand::*command)()) {
    // With --json, all that is meant for people goes to standard error, also the line to join with.
    const runtime::UniqueFd output(session.json ? ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) : -1);
    if (output) ::dup2(STDERR_FILENO, STDOUT_FILENO);
    const auto stop = stop_of([&] { (NodeCommand(session).*command)(); });
    std::fflush(stdout);
    if (output) ::dup2(output.get(), STDOUT_FILENO);
    if (stop) throw Stop(*stop);
    if (session.json) print_node_json(session, "");
    return ExitCode::kDone;
}

}  // namespace

ExitCode run_node_add(Session& session) {
    return run_node(session, &NodeCommand::add);
}

ExitCode run_node_remove(Session& session) {
    return run_node(session, &NodeCommand::remove);
}

ExitCode run_node_replace(Session& session) {
    return run_node(session, &NodeCommand::replace);
}

void print_node_failure(const Session& session, const Stop& stop) {
    print_stop(stop);
    print_node_json(session, stop.what());
}

}  // namespace hb::hactl
