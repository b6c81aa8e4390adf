#include "tools/hactl/change/proposal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sodium.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/change/cluster_change.hpp"
#include "common/compat/releases.hpp"
#include "common/config/checks/assess.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/resolved.hpp"
#include "common/config/secrets.hpp"
#include "common/runtime/program.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/remedies.hpp"
#include "common/status/verdict.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/host/data_advice.hpp"
#include "tools/hactl/host/drain_advice.hpp"
#include "tools/hactl/host/mount_advice.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/host/wanted_data.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kChangeBeginsWithin = 15s;
constexpr Duration kChangeEndsWithin = 10min;
constexpr Duration kRestAfterChange = 30s;
constexpr Duration kRepairedWithin = 5min;

std::uint64_t random_id() {
    if (::sodium_init() < 0)
        fail(ExitCode::kLost, "the cryptography library libsodium could not be initialised");
    std::uint64_t number = 0;
    while (number == 0)
        ::randombytes_buf(&number, sizeof number);
    return number;
}

bool needs_restart(const ReloadChange& change) {
    return !change.refused.empty();
}

std::string why_no_change(const ClusterStatus& status, const config::ChangeNotice& notice,
                          bool has_files) {
    for (const NodeSummary& node : status.nodes) {
        if (node.name == notice.leaving && notice.is_leaver_away) continue;
        if (!node.in_view || node.leaving)
            return fmt::format(
                "{} is unreachable or shutting down, and this change needs all nodes to be up",
                node.name);
        if (is_open(node.record.change_phase))
            return fmt::format("an earlier configuration change is still in progress on {}",
                               node.name);
    }
    for (const GroupSummary& group : status.groups)
        if (group.maintenance && (has_files || !group.maintenance_by_admin))
            return fmt::format("{} is in maintenance: run 'hactl maintenance off' first",
                               group.shown());
    return {};
}

// The other nodes' services cannot be seen from here. The note of the change covers those.
std::string stops_of_running_units(const std::vector<ReloadChange>& changes,
                                   const config::Settings& fresh, const ClusterStatus& status) {
    const std::string& self = own_node(status).name;
    std::string text, ignored;
    for (const config::Group& group : fresh.groups) {
        if (!std::ranges::contains(changes, to_string(group.position), &ReloadChange::at)) continue;
        const auto known = std::ranges::find_if(status.groups, [&](const GroupSummary& one) {
            return one.name == group.name || one.shown() == group.shown();
        });
        const bool is_new = known == status.groups.end();
        // A new group of which everything runs already is taken as it is.
        if (is_new ? group.resources.size() == 1
                   : known->owner && status.nodes.at(rank(*known->owner)).name == self)
            continue;
        for (const config::Resource& resource : group.resources)
            if (const std::string unit = config::unit_of(resource);
                !unit.empty() &&
                runtime::run_program({"systemctl", "is-active", "--", unit}, &ignored) == 0)
                text += fmt::format(
                    "{} is running on {} already. This will stop it there{}.\n", unit, self,
                    is_new ? ", until the group " + group.shown() + " starts it" : "");
    }
    return text;
}

// The edit is either in the offer, or on disk and not in effect yet.
bool readdresses_absent_node(const Session& session, const ClusterStatus& status,
                             const config::Settings& fresh) {
    if (std::ranges::all_of(status.nodes, &NodeSummary::in_view)) return false;
    const config::Settings on_disk =
        config::load_directory(session.config_dir, own_node(status).name).settings;
    if (!std::ranges::equal(fresh.media, on_disk.media, {}, &config::Medium::peer,
                            &config::Medium::peer))
        return true;
    const auto drafts = session.suite().reload(/*dry_run=*/true);
    return drafts && std::ranges::any_of(drafts->changes, [](const ReloadChange& change) {
               return change.what.starts_with("ucast");
           });
}

// No names stand for all files.
bool differs_in(const NodeSummary& node, const std::vector<std::string>& names) {
    const auto is_named = [&](const char* name) {
        return names.empty() || std::ranges::contains(names, name);
    };
    return (node.config_differs.ha_cf && is_named("ha.cf")) ||
           (node.config_differs.haresources && is_named("haresources"));
}

bool is_repaired(const ClusterStatus& before, const ClusterStatus& now,
                 const std::vector<std::string>& names) {
    return std::ranges::equal(before.nodes, now.nodes, [&](const auto& was, const auto& is) {
        const bool differs =
            differs_in(is, names) && (names.empty() || is.config_differs == was.config_differs);
        return !was.in_view || (is.in_view && !is.leaving && !differs);
    });
}

void expect_not_rolled_back(const ClusterStatus& status) {
    if (own_node(status).record.change_phase == ChangePhase::kDone) return;
    std::string why = "The log says why.";
    for (const NodeSummary& node : status.nodes)
        if (!node.leftover.empty())
            why = fmt::format("{} could not stop {}.", node.name, node.leftover);
    fail(ExitCode::kRefused,
         fmt::format("the change was rolled back. {} Where a new file had to be replaced again, it "
                     "was saved with the suffix .not-applied",
                     why));
}

std::string why_no_other_spelling(const config::Settings& running, const config::Settings& fresh,
                                  const ClusterStatus& status) {
    const auto old = std::ranges::find_if_not(status.nodes, waits_for_proof, &NodeSummary::release);
    if (old == status.nodes.end()) return {};
    std::map<std::string, std::string> spellings;
    for (const config::Settings* settings : {&running, &fresh})
        for (const config::Group& group : settings->groups)
            for (const config::Resource& one : group.resources)
                if (spellings.emplace(config::plain_word(one), one.word).first->second != one.word)
                    return fmt::format(
                        "ha-suite {} on {} would take {} for another resource, and stop the old "
                        "one. Upgrade that node first",
                        old->release.version, old->name, one.word);
    return {};
}

std::int64_t end_of_this_second() {
    return runtime::wall_time().seconds * 1000 + 999;
}

}  // namespace

Proposal::Proposal(const Session& session, Proposed proposed)
    : session_(session), proposed_(std::move(proposed)) {
    proposed_.texts.is_forced = session.force;
    for (config::SharedFile& file : proposed_.texts.files)
        file.edited_ms = end_of_this_second();
    offer_ = proposed_.texts;
}

Plan Proposal::try_out() {
    before_ = session_.status();
    expect_no_old_node(before_);
    if (sends("haresources") && ::geteuid() == 0) guard_data();
    offer_ = proposed_.texts;
    const config::Settings fresh =
        config::load_directory(session_.config_dir, own_node(before_).name, {&offer_}).settings;
    const auto try_on_nodes = [&] {
        if (offer_.change && sends("haresources"))
            refuse_if(config::why_copies_must_stay(before_, fresh));
        outcome_ = send(/*is_trial=*/true);
    };
    try_on_nodes();
    const bool is_restart_chosen = !outcome_.ok && !offer_.change && choose_restart();
    if (has_files()) probe(fresh);
    if (is_restart_chosen) try_on_nodes();
    if (!outcome_.ok && outcome_.findings.empty() && sends("ha.cf") &&
        readdresses_absent_node(session_, before_, fresh))
        outcome_.text +=
            ". If a host has a new address, the files cannot reach it yet. Correct ha.cf with an "
            "editor on a node whose address is unchanged, and run 'hactl reload' and 'hactl apply' "
            "there";
    expect_accepted(outcome_, proposed_.if_wrong);
    if (offer_.change)
        outcome_.text =
            "all nodes would accept these files, but ha-suite would have to be restarted";
    Plan plan{consequences(fresh) + advise_on_data(fresh), Consent::kOnTerminal};
    plan.terms = plan.consequences + text_of_file(session_.config_dir + "/ha.cf").value_or("") +
                 text_of_file(session_.config_dir + "/haresources").value_or("");
    return plan;
}

void Proposal::begin() {
    ReloadOutcome begun = send(/*is_trial=*/false);
    expect_accepted(begun, proposed_.if_wrong);
    if (!offer_.change) outcome_ = std::move(begun);
}

void Proposal::finish() {
    if (offer_.change) {
        expect_not_rolled_back(end_of_change(session_, change()));
        const bool all_stay = std::ranges::all_of(
            outcome_.changes, [](const ReloadChange& each) { return each.stops.empty(); });
        outcome_.text = fmt::format(
            "the new configuration is in effect on all nodes; ha-suite was restarted, and the {} "
            "kept running",
            all_stay ? "groups" : "other resources");
    } else if (offer_.is_repair) {
        const auto is_done = [this](const ClusterStatus& now) {
            return is_repaired(before_, now, proposed_.names);
        };
        if (!session_.await(kRepairedWithin, is_done))
            fail(ExitCode::kNotYet,
                 "a node has not come back from its restart yet: see 'hactl status'");
        outcome_.findings.clear();
        outcome_.text =
            "in effect on all nodes that are up; ha-suite was restarted where the files differed";
    }
}

bool Proposal::sends(const char* name) const {
    return proposed_.names.empty() || std::ranges::contains(proposed_.names, name);
}

bool Proposal::has_files() const {
    return !std::ranges::contains(proposed_.names, kNoFile);
}

ReloadOutcome Proposal::send(bool is_trial) {
    if (offer_ == config::FileSet{}) return must(session_.suite().apply(is_trial, proposed_.names));
    const ClusterStatus now = session_.status();
    if (offer_.change) {
        refuse_if(why_no_change(now, *offer_.change, has_files()));
        offer_.change->id = random_id();
        offer_.change->author = own_node(now).name;
    }
    auto answer = offer_files(session_, offer_, proposed_.names, is_trial);
    // The restart can come sooner than the answer. finish() finds out whether it was that.
    if (offer_.change && !is_trial && !answer && answer.error().passing) return {.ok = true};
    return must(std::move(answer));
}

// A warning may be the only sign that an edit has no effect, such as a udpport below all links. The
// nodes name the errors, because they use the running text of the other files.
void Proposal::probe(const config::Settings& fresh) {
    // The nodes' answer lacks the warnings, and after a peer's refusal also the changes.
    ReloadOutcome here = offer_.files.empty() ? must(session_.suite().reload(true)) : outcome_;
    if (!outcome_.changes.empty()) here.changes = outcome_.changes;
    if (!session_.force && sends("haresources")) {
        ReloadOutcome wrong{
            .text =
                "a new address in haresources is already in use, or is not valid on this host's "
                "networks. Use --force to apply the configuration anyway"};
        for (std::string& problem : problems_of_gained(here.changes, fresh, session_.config_dir))
            wrong.findings.push_back({Severity::kError, "haresources", std::move(problem)});
        if (!wrong.findings.empty()) expect_accepted(wrong, proposed_.if_wrong);
    }
    if (session_.json || !proposed_.shows_warnings || std::exchange(has_warned_, true)) return;
    std::set<std::string> said;
    const auto warn = [&](Severity severity, const std::string& at, const std::string& text) {
        if (severity == Severity::kWarning && said.insert(at + text).second)
            fmt::print(stderr, "{}: warning: {}\n", at, text);
    };
    for (const ReloadFinding& finding : here.findings)
        warn(finding.severity, finding.at, finding.text);
    if (::geteuid() != 0) return;
    config::Inquiry inquiry{.purpose = config::Purpose::kCheck,
                            .config_dir = session_.config_dir,
                            .node = own_node(before_).name,
                            .run_dir = session_.run_dir,
                            .texts = {&offer_}};
    // The probes take time, which a script that changes nothing should not have to spend.
    if (!here.changes.empty() && !session_.force)
        inquiry.probe = [this](const config::Loaded& loaded, config::Diagnostics& to) {
            probe_this_host(loaded, session_.config_dir, /*asks_all_agents=*/false, to);
        };
    const config::Loaded loaded = config::assess(inquiry).loaded;
    for (const config::Diagnostic& finding : loaded.diagnostics)
        warn(finding.severity, to_string(finding.at), finding.text);
}

// Neither --yes nor --force takes these risks. Only a line of the admin's does.
void Proposal::guard_data() {
    const config::Loaded fresh =
        config::load_directory(session_.config_dir, own_node(before_).name, {&proposed_.texts});
    if (!fresh.ok()) return;  // the nodes name the errors
    const config::Settings running =
        config::settings_before({.run_dir = session_.run_dir}, fresh.settings);
    refuse_if(why_no_other_spelling(running, fresh.settings, before_));
    refuse_if(fmt::to_string(
        fmt::join(databases_opened(fresh.settings, running, session_.config_dir), "\n")));
    refuse_unlisted_disks(fresh.settings, running, session_.config_dir, /*is_init=*/false);
    const std::string lines =
        lines_for_local_data(session_, fresh.settings, running, /*is_init=*/false);
    if (lines.empty()) return;
    proposed_.texts.put({.name = "ha.cf",
                         .text = fresh.texts.find("ha.cf")->text + lines,
                         .edited_ms = end_of_this_second()});
    if (!sends("ha.cf")) proposed_.names.emplace_back("ha.cf");
}

// A script is told too, and --force does not skip it, because the loss would show only later.
std::string Proposal::advise_on_data(const config::Settings& fresh) {
    if (!sends("haresources") || ::geteuid() != 0) return {};
    const config::Settings running = config::settings_before({.run_dir = session_.run_dir}, fresh);
    config::Diagnostics found;
    std::string hidden = name_hidden_data(fresh, running, found);
    if (std::exchange(has_advised_, true)) return hidden;
    for (const config::Diagnostic& finding : found.sorted())
        fmt::print(stderr, "{}\n", to_string(finding));
    return hidden;
}

// The nodes have refused a reload. Returns whether a restart may help.
bool Proposal::choose_restart() {
    const std::vector<ReloadChange>& changes = outcome_.changes;
    if (std::ranges::any_of(changes, needs_restart) &&
        !std::ranges::contains(changes, "node", &ReloadChange::what)) {
        // A new address is meant to be one edit and one command, so it needs no option.
        const auto needs_option = [](const ReloadChange& each) {
            return needs_restart(each) && !each.is_new_address;
        };
        if (proposed_.may_restart || std::ranges::none_of(changes, needs_option))
            offer_.change = ChangeNotice{};
        else
            outcome_.text += ". Try 'hactl apply --restart', which keeps the groups running";
    } else if (proposed_.may_repair && is_refused_by_peers(outcome_, before_) && ::geteuid() == 0) {
        // This node may run with the new files already, so that only its peers need a restart. F9:
        // groups run on through a restart of all nodes only if these know them by the same names.
        const auto differs = [this](const NodeSummary& node) {
            return proposed_.may_restart ? node.config_differs.haresources
                                         : node.config_differs.any();
        };
        offer_.is_repair = std::ranges::none_of(before_.groups, &GroupSummary::maintenance) &&
                           std::ranges::any_of(before_.nodes, differs);
        if (!offer_.is_repair && proposed_.may_restart) offer_.change = ChangeNotice{};
        // A repair stops groups, which is not worth it if the difference stays.
        const auto is_helped = [this](const auto& node) {
            return differs_in(node, proposed_.names);
        };
        if (offer_.is_repair && std::ranges::none_of(before_.nodes, is_helped)) {
            offer_.is_repair = false;
            outcome_.text +=
                ". The nodes differ in another file too, so run 'hactl apply' without file names";
        }
    }
    return offer_.change || offer_.is_repair;
}

std::string Proposal::consequences(const config::Settings& fresh) const {
    std::string text;
    for (const NodeSummary& node : before_.nodes) {
        if (offer_.is_repair && node.config_differs.any())
            text += fmt::format("ha-suite has to restart on {}, which stops the groups there.\n",
                                node.name);
    }
    for (const ReloadChange& each : outcome_.changes) {
        const auto group = std::ranges::find(before_.groups, each.stops, &GroupSummary::name);
        if (group == before_.groups.end() || group->state == GroupState::kStopped) continue;
        text += fmt::format("This will stop {}the running group {}{}{}.\n",
                            each.after.empty() ? "" : "resources of ", group->shown(),
                            each.restarts.empty() ? "" : ", and then restart ",
                            fmt::join(each.restarts, ", "));
    }
    if (offer_.change) text += drains_ended_by_restart(before_);
    return text + stops_of_running_units(outcome_.changes, fresh, before_);
}

std::string why_a_node_is_too_old(const ClusterStatus& status) {
    for (const NodeSummary& node : status.nodes)
        if (const std::string why = why_too_old(node); !why.empty())
            return fmt::format("{}. To upgrade, {}", why, kHowToUpgradeOldNodes);
    return {};
}

void expect_no_old_node(const ClusterStatus& status) {
    refuse_if(why_a_node_is_too_old(status));
}

control::Outcome<ReloadOutcome> offer_files(const Session& session, const config::FileSet& offer,
                                            std::vector<std::string> names, bool is_trial,
                                            bool is_local) {
    expect_root();
    control::Client client = session.suite();
    const std::uint64_t number = random_id();
    const std::string path = config::proposal_path(session.run_dir, number);
    std::string text = to_text(offer);
    const Result<void> written = runtime::replace_durably(path, text);
    config::wipe(text);
    must(written);
    auto outcome = client.apply(is_trial, std::move(names), number, is_local);
    ::unlink(path.c_str());
    return outcome;
}

std::string with_errors_and_changes(const ReloadOutcome& outcome) {
    std::string text = outcome.text;
    for (const ReloadFinding& finding : outcome.findings)
        if (finding.severity == Severity::kError)
            text += fmt::format("\n  {}: {}", finding.at, finding.text);
    for (const ReloadChange& change : outcome.changes)
        text += "\n  " + in_words(change);
    return text;
}

void expect_accepted(const ReloadOutcome& outcome, ExitCode if_wrong) {
    if (outcome.ok) return;
    const std::string text = "refused: " + with_errors_and_changes(outcome);
    throw Stop(has_finding(outcome, Severity::kError) ? if_wrong : ExitCode::kRefused, text,
               outcome);
}

bool has_finding(const ReloadOutcome& outcome, Severity severity) {
    return std::ranges::contains(outcome.findings, severity, &ReloadFinding::severity);
}

bool is_refused_by_peers(const ReloadOutcome& outcome, const ClusterStatus& status) {
    return !outcome.ok && std::ranges::any_of(outcome.findings, [&](const auto& finding) {
        return std::ranges::contains(status.nodes, finding.at, &NodeSummary::name);
    });
}

ClusterStatus end_of_change(const Session& session, std::uint64_t id) {
    MonoTime begins_by = runtime::now() + kChangeBeginsWithin;
    const auto ended = session.await(kChangeEndsWithin, [&](const ClusterStatus& now) {
        const HostRecord& own = own_node(now).record;
        if (own.change == id) begins_by = kForever;
        if (runtime::now() > begins_by)
            fail(ExitCode::kLost,
                 "timed out while waiting for the configuration change to start on this node");
        return own.change == id && !is_open(own.change_phase);
    });
    if (!ended)
        fail(ExitCode::kNotYet,
             "the configuration change has not finished yet: see 'hactl status'");
    await_rest(session);
    return *ended;
}

void await_rest(const Session& session) {
    session.await(kRestAfterChange, [](const auto& now) { return judge(now).in_progress.empty(); });
}

void cancel_change(const Session& session, std::uint64_t id) {
    must(runtime::replace_state_file(config::cancel_path(session.run_dir, {.id = id}), "cancel\n"));
}

}  // namespace hb::hactl
