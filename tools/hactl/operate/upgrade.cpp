#include "tools/hactl/operate/upgrade.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <utility>

#include "common/config/checks/assess.hpp"
#include "common/config/public_keys.hpp"
#include "common/wire/sealed_text.hpp"
#include "tools/hactl/change/change_run.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/hactl/operate/own_restart.hpp"
#include "tools/hactl/operate/upgrade_plan.hpp"

namespace hb::hactl {
namespace {

using control::ExitCode;
using control::Trouble;

class UpgradeRun {
  public:
    using Done = control::Outcome<void>;

    UpgradeRun(const UpgradeOptions& options, const std::string& run_dir)
        : options_(options), run_dir_(run_dir), own_restart_(run_dir) {}
    UpgradeRun(const UpgradeRun&) = delete;
    UpgradeRun& operator=(const UpgradeRun&) = delete;
    ~UpgradeRun() { wipe(own_files_); }

    [[nodiscard]] Done run() {
        if (::geteuid() != 0) return refuse("this command must be run as root");
        if (Done seen = look(); !seen) return seen;
        if (Done finished = finish_earlier_call(); !finished) return finished;
        if (Done restarted = restart(); !restarted) return restarted;
        if (has_skipped_step_) return {};
        if (Done seen = look(); !seen) return seen;
        return say_what_is_left();
    }

  private:
    [[nodiscard]] static Done refuse(const std::string& why, ExitCode code = ExitCode::kRefused) {
        return std::unexpected(Trouble{code, "refused: " + why});
    }
    [[nodiscard]] const NodeSummary& self() const { return status_.nodes.at(rank(status_.self)); }
    [[nodiscard]] bool is_due_here() const { return self().release.restart_due.value_or(true); }

    [[nodiscard]] Done look() {
        auto client = control::Client::connect(run_dir_);
        auto status = client ? client->status() : std::unexpected(client.error());
        if (!status) return std::unexpected(status.error());
        status_ = std::move(*status);
        plan_ = plan_upgrade(status_, kVersion);
        return {};
    }

    // Takes the step if the admin agrees, and if this is no dry run.
    [[nodiscard]] Done with_consent(const std::string& what, const auto& step) {
        fmt::print("This {} {}.\n", options_.dry_run ? "would" : "will", what);
        std::fflush(stdout);
        has_skipped_step_ = options_.dry_run;
        if (options_.dry_run) return {};
        if (Done agreed = ask_admin(options_.is_sure); !agreed) return agreed;
        if (Done seen = look(); !seen) return seen;  // the answer may have taken long
        return step();
    }

    [[nodiscard]] Done finish_earlier_call() {
        if (is_open(self().record.change_phase)) {
            fmt::print(stderr, "Waiting for the restart of all nodes that is in progress.\n");
            if (const auto ended = end_of_change(run_dir_, self().record.change); !ended)
                return std::unexpected(ended.error());
        } else if (own_restart_.is_unfinished() && !is_due_here()) {
            if (Done ended =
                    with_consent("end the maintenance that an interrupted upgrade has begun",
                                 [this] { return own_restart_.end_maintenance(); });
                !ended)
                return ended;
        }
        return look();
    }

    [[nodiscard]] Done restart() {
        if (options_.only_this_node || own_restart_.is_unfinished()) return restart_this_node();
        if (plan_.to_restart.empty()) return {};
        if (const std::string missing = what_is_missing(); !missing.empty())
            return refuse(missing +
                          ". To upgrade only one node, run 'hactl upgrade --this-node' on it");
        if (Done good = check_own_files(); !good) return good;
        const std::string why =
            config::why_no_files_travel(own_files_.keys).empty()
                ? plan_.why_one_by_one
                : "authkeys has a key that is too weak to protect an order to other nodes";
        if (why.empty()) return restart_all_nodes();
        fmt::print("Each node needs its own 'hactl upgrade', because {}.\n", why);
        return restart_this_node();
    }

    [[nodiscard]] std::string what_is_missing() const {
        if (!plan_.without_package.empty())
            return fmt::format(
                "the new package is not installed on {} yet. Install it there, and run 'hactl "
                "upgrade' again",
                fmt::join(plan_.without_package, " and "));
        if (plan_.away.empty()) return {};
        return fmt::format(
            "ha-suite is unreachable or shutting down on {}. Run 'hactl upgrade' again when all "
            "nodes are up",
            fmt::join(plan_.away, " and "));
    }

    [[nodiscard]] Done restart_this_node() {
        if (!is_due_here()) return {};
        if (Done good = check_own_files(); !good) return good;
        if (std::ranges::any_of(status_.nodes, &NodeSummary::is_lost) &&
            (status_.quorum
                 ? !status_.quorum->held()
                 : status_.witness && status_.witness->word.step() != WitnessWord::Step::kWithout))
            return refuse(
                "the groups run only because of 'hactl lost', and a restart would stop "
                "them. Bring the lost node back, or replace it, first");
        std::string what = fmt::format("restart ha-suite on {}. ", self().name);
        what += plan_.away.empty()
                    ? "The groups keep running, but cannot fail over meanwhile"
                    : "Not all nodes are up, so groups that need a quorum or the witness may stop";
        if (self().standby && !self().standby_persists)
            what += ". The restart ends a 'hactl standby --stay'";
        return with_consent(what, [this] {
            Done good = check_own_files();  // this restart reads the files on disk
            return good ? own_restart_.run(status_) : good;
        });
    }

    // A change without files: each node starts again with the texts that it has in effect, and the
    // nodes finish it by themselves.
    [[nodiscard]] Done restart_all_nodes() {
        if (Done good = check_files_of_peers(); !good) return good;
        ChangeRun change(run_dir_, {}, {kNoFile});
        if (Done good = expect_accepted(change.try_out()); !good) return good;
        return with_consent(
            "restart ha-suite on all nodes. The groups keep running, but cannot fail over "
            "meanwhile",
            [&]() -> Done {
                if (!plan_.why_one_by_one.empty()) return refuse(plan_.why_one_by_one);
                if (Done begun = expect_accepted(change.begin()); !begun) return begun;
                // A rollback does not bring the old programs back, so only the next look tells the
                // result.
                const auto ended = end_of_change(run_dir_, change.id());
                return ended ? Done() : std::unexpected(ended.error());
            });
    }

    [[nodiscard]] static Done expect_accepted(const control::Outcome<ReloadOutcome>& outcome) {
        if (!outcome) return std::unexpected(outcome.error());
        if (outcome->ok) return {};
        for (const ReloadFinding& finding : outcome->findings)
            if (finding.severity != Severity::kNote)
                fmt::print(stderr, "{}: {}\n", finding.at, finding.text);
        return refuse(outcome->text);
    }

    [[nodiscard]] static Done expect_startable(const config::Loaded& files,
                                               const std::string& node) {
        if (files.ok()) return {};
        for (const config::Diagnostic& finding : files.diagnostics)
            if (finding.severity == Severity::kError)
                fmt::print(stderr, "{}: error: {}\n", to_string(finding.at), finding.text);
        return refuse(fmt::format("ha-suite {} would not start with the files on {}. Correct them, "
                                  "and run 'hactl upgrade' again",
                                  kVersion, node),
                      ExitCode::kBadConfig);
    }

    // Only this program knows what the new version accepts, and it sees only the files on disk. So
    // these have to be the ones in effect.
    [[nodiscard]] Done check_own_files() {
        wipe(own_files_);
        own_files_ = config::assess({.purpose = config::Purpose::kStart,
                                     .config_dir = options_.config_dir,
                                     .node = self().name,
                                     .run_dir = run_dir_})
                         .loaded;
        if (Done good = expect_startable(own_files_, self().name); !good) return good;
        auto client = control::Client::connect(run_dir_);
        const auto trial =
            client ? client->reload(/*dry_run=*/true) : std::unexpected(client.error());
        if (!trial) return std::unexpected(trial.error());
        if (trial->ok && trial->changes.empty()) return {};
        return refuse(fmt::format(
            "the files on {} {}. 'hactl reload --dry-run' shows the details", self().name,
            trial->changes.empty()
                ? "are not accepted by the running version. If you have edited them, undo that "
                  "until after the upgrade"
                : "have an edit that is not in effect. Apply it or undo it first"));
    }

    // What depends on the host, the peers check themselves when the change is tried out.
    [[nodiscard]] Done check_files_of_peers() const {
        const wire::SealReader reader;
        auto client = control::Client::connect(run_dir_);
        const auto shown =
            client ? client->files(reader.public_key()) : std::unexpected(client.error());
        if (!shown) return std::unexpected(shown.error());
        for (const ipc::FilesShown& one : *shown) {
            const std::string& node = status_.nodes.at(rank(*one.node)).name;
            const Result<std::string> text = one.problem.empty()
                                                 ? reader.open(one.sealed, own_files_.keys)
                                                 : failure(one.problem);
            const auto texts = text ? config::parse_file_set(*text) : std::unexpected(text.error());
            if (!texts)
                return refuse(
                    fmt::format("the files of {} cannot be checked: {}", node, texts.error().text));
            if (Done good = expect_startable(
                    config::load_directory(options_.config_dir, node, {&*texts}), node);
                !good)
                return good;
        }
        return {};
    }

    [[nodiscard]] Done say_what_is_left() const {
        std::string left = what_is_missing();
        if (left.empty() && !plan_.to_restart.empty())
            left = fmt::format(
                "the upgrade is not finished on {}. Next, install the new package on {} if you "
                "have not yet, and run 'hactl upgrade' there",
                fmt::join(plan_.to_restart, " and "), plan_.to_restart.front());
        if (!is_due_here())
            fmt::print("ha-suite {} runs on {}.\n", self().release.version,
                       left.empty() ? "all nodes, and no restart is due" : self().name);
        if (left.empty() || (options_.only_this_node && !is_due_here())) return {};
        return std::unexpected(Trouble{ExitCode::kNotYet, std::move(left)});
    }

    const UpgradeOptions& options_;
    const std::string& run_dir_;
    OwnRestart own_restart_;
    ClusterStatus status_;
    UpgradePlan plan_;
    config::Loaded own_files_;
    bool has_skipped_step_ = false;  // in a dry run
};

}  // namespace

void add_upgrade(CLI::App& app, UpgradeOptions& options) {
    CLI::App* command = app.add_subcommand(
        "upgrade", "start the newly installed version on all nodes; the groups keep running");
    command->add_flag("--dry-run", options.dry_run, "only check, and show what would be done");
    command->add_flag("--yes", options.is_sure, "do not ask for confirmation");
    command->add_flag("--this-node", options.only_this_node, "restart ha-suite only on this node");
    command
        ->add_option("--config-dir", options.config_dir,
                     "the directory that contains ha.cf, haresources and authkeys")
        ->capture_default_str();
}

ExitCode run_upgrade(const UpgradeOptions& options, const std::string& run_dir) {
    const control::Outcome<void> done = UpgradeRun(options, run_dir).run();
    if (done) return ExitCode::kDone;
    std::fflush(stdout);
    fmt::print(stderr, "hactl: {}\n", done.error().text);
    return done.error().code;
}

}  // namespace hb::hactl
