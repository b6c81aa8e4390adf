#include "tools/hactl/change/apply.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "common/compat/releases.hpp"
#include "common/config/data_guards.hpp"
#include "common/config/host/load.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "tools/hactl/change/change_run.hpp"
#include "tools/hactl/change/group_files.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/host/address_in_use.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kRepairedWithin = 5min;

bool sends_haresources(const ApplyOptions& options) {
    return options.names.empty() || std::ranges::count(options.names, "haresources") > 0;
}

bool needs_restart(const ReloadChange& change) {
    return !change.refused.empty();
}

// A new address is meant to be one edit and one command, so it needs no option.
bool may_restart_for(const ReloadOutcome& outcome, const ApplyOptions& options) {
    const auto is_allowed = [&](const ReloadChange& change) {
        return change.what != "node" &&
               (options.restart || change.is_new_address || !needs_restart(change));
    };
    return std::ranges::any_of(outcome.changes, needs_restart) &&
           std::ranges::all_of(outcome.changes, is_allowed);
}

// This node may have been restarted with the new files already, so that only its peers need a
// restart. If they have another objection, they repeat it when the restart is tried out.
bool is_refused_by_peers(const ReloadOutcome& outcome, const ClusterStatus& status) {
    return std::ranges::any_of(outcome.findings, [&](const auto& finding) {
        return std::ranges::count(status.nodes, finding.at, &NodeSummary::name) > 0;
    });
}

class Application {
  public:
    Application(control::Client& client, const ClusterStatus& status, const ApplyOptions& options)
        : client_(client),
          status_(status),
          options_(options),
          proposal_(options.texts),
          fresh_(config::load_directory(options.config_dir, status.nodes.at(rank(status.self)).name,
                                        {&options.texts})
                     .settings) {
        proposal_.is_forced = options.force;
    }

    [[nodiscard]] control::Outcome<ReloadOutcome> run() {
        if (options_.names.empty() || std::ranges::count(options_.names, "ha.cf") > 0)
            if (std::string why = why_no_files_lines(fresh_, status_); !why.empty())
                return ReloadOutcome{.text = std::move(why)};
        const ReloadOutcome trial = (is_edit() ? propose(/*dry_run=*/true) : client_.reload(true))
                                        .value_or(ReloadOutcome{});
        if (const auto refusal = refuse_addresses(trial)) return *refusal;
        // A warning may be the only sign that an edit has no effect, such as a udpport below all
        // links.
        for (const ReloadFinding& finding : trial.findings)
            if (finding.severity == Severity::kWarning && !options_.json && !is_edit())
                fmt::print(stderr, "{}: warning: {}\n", finding.at, finding.text);
        if (trial.ok || may_restart_for(trial, options_))
            if (const auto agreed = confirm(consequences(trial)); !agreed)
                return std::unexpected(agreed.error());
        auto outcome = propose(options_.dry_run);
        if (!outcome || outcome->ok) return outcome;
        if (may_restart_for(*outcome, options_)) return restart_all();
        if (is_refused_by_peers(*outcome, status_) && ::geteuid() == 0 && !is_edit()) {
            if (can_repair()) return restart_differing_nodes();
            if (options_.restart) return restart_all();
        }
        if (std::ranges::any_of(outcome->changes, needs_restart) &&
            std::ranges::count(outcome->changes, "node", &ReloadChange::what) == 0)
            outcome->text += ". Try 'hactl apply --restart', which keeps the groups running";
        return outcome;
    }

  private:
    [[nodiscard]] bool is_edit() const { return !options_.texts.files.empty(); }

    [[nodiscard]] control::Outcome<ReloadOutcome> propose(bool dry_run) {
        if (proposal_ == config::FileSet{}) return client_.apply(dry_run, options_.names);
        if (auto upgraded = expect_upgraded_daemons(status_); !upgraded)
            return std::unexpected(upgraded.error());
        return apply_proposal(client_, options_.run_dir, proposal_, dry_run, options_.names);
    }

    // Returns the refusal, if a group would get an address that is wrong or that a host has
    // already.
    [[nodiscard]] std::optional<ReloadOutcome> refuse_addresses(const ReloadOutcome& trial) const {
        if (options_.force || !sends_haresources(options_)) return std::nullopt;
        ReloadOutcome refusal{
            .text =
                "a new address in haresources is already in use, or is not valid on "
                "this host's networks. Use --force to apply the configuration anyway"};
        for (std::string& problem : problems_of_gained(trial.changes, fresh_, options_.config_dir))
            refusal.findings.push_back({Severity::kError, "haresources", std::move(problem)});
        return refusal.findings.empty() ? std::nullopt : std::optional(refusal);
    }

    // Returns the lines that the admin has to agree to.
    [[nodiscard]] std::string consequences(const ReloadOutcome& trial) const {
        std::string text = older_checkers(trial);
        for (ReloadChange change : trial.changes) {
            change.refused.clear();
            if (is_edit()) text += in_words(change) + "\n";
            const auto group = std::ranges::find(status_.groups, change.stops, &GroupSummary::name);
            if (group != status_.groups.end() && group->state != GroupState::kStopped &&
                sends_haresources(options_))
                text += fmt::format("This will stop {}the running group {}.\n",
                                    change.after.empty() ? "" : "resources of ", group->shown());
        }
        if (is_edit() && !trial.ok)
            text += "ha-suite will restart on all nodes, which by itself stops no group.\n";
        return text;
    }

    // A script is not asked, as in earlier releases.
    [[nodiscard]] control::Outcome<void> confirm(const std::string& text) const {
        if (text.empty() || options_.dry_run || options_.json || options_.is_sure ||
            !has_terminal())
            return {};
        fmt::print(stderr, "{}", text);
        if (auto agreed = ask_admin(/*is_sure=*/false); !agreed) return agreed;
        if (texts_on_disk() == texts_at_first_) return {};
        return std::unexpected(control::Trouble{
            ExitCode::kRefused,
            "someone else has changed the files meanwhile, so nothing was changed"});
    }

    [[nodiscard]] std::string texts_on_disk() const {
        std::string texts;
        for (const char* name : {"/ha.cf", "/haresources"})
            texts += runtime::read_state_file(options_.config_dir + name)
                         .value_or(std::nullopt)
                         .value_or("");
        return texts;
    }

    // Such a node knows `on=owner`, but not that a new check has to pass once first.
    [[nodiscard]] std::string older_checkers(const ReloadOutcome& trial) const {
        std::string text;
        if (std::ranges::count(trial.changes, "health", &ReloadChange::what) == 0 ||
            std::ranges::none_of(fresh_.health, &config::HealthCheck::on_owner))
            return text;
        for (const NodeSummary& node : status_.nodes)
            if (obeys_untried_checks(node.release))
                text += fmt::format(
                    "{} runs ha-suite 0.2.0, which restarts a service also for an on=owner check "
                    "that has never passed.\n",
                    node.name);
        return text;
    }

    [[nodiscard]] control::Outcome<ReloadOutcome> restart_all() const {
        if (sends_haresources(options_))
            if (std::string why = config::why_copies_must_stay(status_, fresh_); !why.empty())
                return ReloadOutcome{.text = std::move(why)};
        ChangeRun change(options_.run_dir, proposal_, options_.names);
        auto outcome = change.try_out();
        if (!outcome || !outcome->ok) return outcome;
        outcome->text =
            "all nodes would accept these files, but ha-suite would have to be restarted";
        if (options_.dry_run) return outcome;
        if (auto begun = change.begin(); !begun || !begun->ok) return begun;
        if (const auto ended = change.wait(); !ended) return std::unexpected(ended.error());
        const bool all_stay = std::ranges::all_of(
            outcome->changes, [](const ReloadChange& each) { return each.stops.empty(); });
        outcome->text = fmt::format(
            "the new configuration is in effect on all nodes; ha-suite was restarted, and the {} "
            "kept running",
            all_stay ? "groups" : "other resources");
        return outcome;
    }

    // F9. Groups can run on through a restart of all nodes only if these know them by the same
    // names.
    [[nodiscard]] bool can_repair() const {
        return std::ranges::none_of(status_.groups, &GroupSummary::maintenance) &&
               std::ranges::any_of(status_.nodes, [this](const NodeSummary& node) {
                   return options_.restart ? node.config_differs.haresources
                                           : node.config_differs.any();
               });
    }

    [[nodiscard]] control::Outcome<ReloadOutcome> restart_differing_nodes() {
        proposal_.is_repair = true;
        auto outcome = propose(/*dry_run=*/true);
        if (!outcome || !outcome->ok) return outcome;
        std::string text;
        for (const NodeSummary& node : status_.nodes)
            if (node.config_differs.any())
                text += fmt::format(
                    "ha-suite has to restart on {}, which stops the groups there.\n", node.name);
        if (options_.dry_run) fmt::print(stderr, "{}", text);
        if (options_.dry_run) return outcome;
        if (const auto agreed = confirm(text); !agreed) return std::unexpected(agreed.error());
        outcome = propose(/*dry_run=*/false);
        if (!outcome || !outcome->ok) return outcome;
        for (const MonoTime end = runtime::now() + kRepairedWithin; runtime::now() < end;
             std::this_thread::sleep_for(100ms))
            if (const auto now = control::present_status(options_.run_dir);
                now && is_repaired(*now))
                return ReloadOutcome{.ok = true,
                                     .text =
                                         "in effect on all nodes that are up; ha-suite was "
                                         "restarted where the files differed",
                                     .changes = outcome->changes};
        return std::unexpected(
            control::Trouble{ExitCode::kNotYet,
                             "a node has not come back from its restart yet: see 'hactl status'"});
    }

    [[nodiscard]] bool is_repaired(const ClusterStatus& now) const {
        return std::ranges::equal(
            status_.nodes, now.nodes, [this](const NodeSummary& was, const NodeSummary& is) {
                const bool differs =
                    options_.names.empty()
                        ? is.config_differs.any()
                        : was.config_differs.any() && is.config_differs == was.config_differs;
                return !was.in_view || (is.in_view && !is.leaving && !differs);
            });
    }

    control::Client& client_;
    const ClusterStatus& status_;
    const ApplyOptions& options_;
    config::FileSet proposal_;
    config::Settings fresh_;
    std::string texts_at_first_ = texts_on_disk();
};

}  // namespace

control::Outcome<ReloadOutcome> apply_files(control::Client& client, const ClusterStatus& status,
                                            const ApplyOptions& options) {
    if (!options.group.empty()) return apply_group_files(options, {.ok = true});
    auto outcome = Application(client, status, options).run();
    if (!outcome || !outcome->ok || !options.names.empty() || !options.texts.files.empty())
        return outcome;
    return apply_group_files(options, std::move(*outcome));
}

}  // namespace hb::hactl
