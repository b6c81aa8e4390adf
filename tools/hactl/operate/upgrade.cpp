// `hactl upgrade`: restarts the suite into the installed programs, while the groups keep running.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>

#include "common/config/checks/assess.hpp"
#include "common/config/public_keys.hpp"
#include "common/wire/sealed_text.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/errand.hpp"
#include "tools/hactl/host/drain_advice.hpp"
#include "tools/hactl/operate/commands.hpp"
#include "tools/hactl/operate/own_restart.hpp"
#include "tools/hactl/operate/upgrade_plan.hpp"

namespace hb::hactl {
namespace {

constexpr Duration kWitnessPatience = 3s;

class UpgradeRun {
  public:
    explicit UpgradeRun(const Session& session) : session_(session), own_restart_(session) {}
    UpgradeRun(const UpgradeRun&) = delete;
    UpgradeRun& operator=(const UpgradeRun&) = delete;
    ~UpgradeRun() { wipe(own_files_); }

    void run() {
        look();
        finish_earlier_call();
        restart();
        if (has_skipped_step_) return;
        // Daemons that have just started may not have heard the witness yet.
        session_.await(kWitnessPatience, [](const ClusterStatus& status) {
            return !status.witness || status.witness->heard;
        });
        look();
        if (!session_.dry_run) forget_errand(session_, kUpgradeErrand);
        say_what_is_left();
    }

  private:
    [[nodiscard]] const NodeSummary& self() const { return own_node(status_); }
    [[nodiscard]] bool is_due_here() const { return self().release.restart_due.value_or(true); }

    void look() {
        status_ = session_.status();
        plan_ = plan_upgrade(status_, kVersion);
    }

    // `check` refuses the step, or says what it does.
    [[nodiscard]] bool decide(const std::function<std::string()>& check) {
        has_skipped_step_ = !session_.decide([&] {
            look();
            return Plan{fmt::format("This {} {}.\n", session_.dry_run ? "would" : "will", check()) +
                            drains_ended_by_restart(status_),
                        Consent::kNeeded};
        });
        return !has_skipped_step_;
    }

    void finish_earlier_call() {
        if (is_open(self().record.change_phase)) {
            fmt::print(stderr, "Waiting for the restart of all nodes that is in progress.\n");
            end_of_change(session_, self().record.change);
        } else if (own_restart_.is_unfinished() && !is_due_here() && decide([] {
                       return "end the maintenance that an interrupted upgrade has begun";
                   })) {
            own_restart_.end_maintenance();
        }
        look();
    }

    void restart() {
        if (session_.only_this_node || own_restart_.is_unfinished()) return restart_this_node();
        if (plan_.to_restart.empty()) return;
        if (const std::string missing = what_is_missing(); !missing.empty())
            refuse(missing + ". To upgrade only one node, run 'hactl upgrade --this-node' on it");
        check_own_files();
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

    void restart_this_node() {
        if (is_due_here() && decide([this] { return check_own_restart(); }))
            own_restart_.run(status_);
    }

    [[nodiscard]] std::string check_own_restart() {
        check_own_files();
        if (std::ranges::any_of(status_.nodes, &NodeSummary::is_lost) &&
            (status_.quorum
                 ? !status_.quorum->held()
                 : status_.witness && status_.witness->word.step() != WitnessWord::Step::kWithout))
            refuse(
                "the groups run only because of 'hactl lost', and a restart would stop "
                "them. Bring the lost node back, or replace it, first");
        std::string what = fmt::format("restart ha-suite on {}. ", self().name);
        what += plan_.away.empty()
                    ? "The groups keep running, but cannot fail over meanwhile"
                    : "Not all nodes are up, so groups that need a quorum or the witness may stop";
        if (self().standby && !self().standby_persists)
            what += ". The restart ends a 'hactl standby --stay'";
        return what;
    }

    // A change without files: each node starts again with the texts that it has in effect, and the
    // nodes finish it by themselves.
    void restart_all_nodes() {
        Proposal change(session_, {.texts = {.change = ChangeNotice{}}, .names = {kNoFile}});
        const auto check = [&] {
            refuse_if(plan_.why_one_by_one);
            check_files_of_peers();
            change.try_out();
            return "restart ha-suite on all nodes. The groups keep running, but cannot fail over "
                   "meanwhile";
        };
        if (!decide(check)) return;
        change.begin();
        // A rollback does not bring the old programs back, so only the next look tells the result.
        end_of_change(session_, change.change());
    }

    static void expect_startable(const config::Loaded& files, const std::string& node) {
        if (files.ok()) return;
        for (const config::Diagnostic& finding : files.diagnostics)
            if (finding.severity == Severity::kError)
                fmt::print(stderr, "{}: error: {}\n", to_string(finding.at), finding.text);
        refuse(fmt::format("ha-suite {} would not start with the files on {}. Correct them, "
                           "and run 'hactl upgrade' again",
                           kVersion, node),
               ExitCode::kBadConfig);
    }

    // Only this program knows what the new version accepts, and it sees only the files on disk. So
    // these have to be the ones in effect.
    void check_own_files() {
        wipe(own_files_);
        own_files_ = config::assess({.purpose = config::Purpose::kStart,
                                     .config_dir = session_.config_dir,
                                     .node = self().name,
                                     .run_dir = session_.run_dir})
                         .loaded;
        expect_startable(own_files_, self().name);
        const ReloadOutcome trial = must(session_.suite().reload(/*dry_run=*/true));
        if (trial.ok && trial.changes.empty()) return;
        refuse(fmt::format(
            "the files on {} {}. 'hactl reload --dry-run' shows the details", self().name,
            trial.changes.empty()
                ? "are not accepted by the running version. If you have edited them, undo that "
                  "until after the upgrade"
                : "have an edit that is not in effect. Apply it or undo it first"));
    }

    // What depends on the host, the peers check themselves when the change is tried out.
    void check_files_of_peers() const {
        const wire::SealReader reader;
        for (const ipc::FilesShown& one : must(session_.suite().files(reader.public_key()))) {
            const std::string& node = status_.nodes.at(rank(*one.node)).name;
            const Result<std::string> text = one.problem.empty()
                                                 ? reader.open(one.sealed, own_files_.keys)
                                                 : failure(one.problem);
            const auto texts = text ? config::parse_file_set(*text) : std::unexpected(text.error());
            if (!texts)
                refuse(
                    fmt::format("the files of {} cannot be checked: {}", node, texts.error().text));
            expect_startable(config::load_directory(session_.config_dir, node, {&*texts}), node);
        }
    }

    // An older witness works with newer nodes, so the upgrade of the nodes has not failed.
    void name_old_witness() const {
        if (plan_.has_old_witness)
            fmt::print(
                "The witness {} still runs an older version. Install ha-suite-witness {} there. "
                "The groups keep running meanwhile.\n",
                status_.witness->host, self().release.version);
        else if (status_.witness && !status_.witness->heard)
            fmt::print("The witness {} does not answer, so its version is not known.\n",
                       status_.witness->host);
    }

    void say_what_is_left() const {
        std::string left = what_is_missing();
        if (left.empty() && !plan_.to_restart.empty())
            left = fmt::format(
                "the upgrade is not finished on {}. Next, install the new package on {} if you "
                "have not yet, and run 'hactl upgrade' there",
                fmt::join(plan_.to_restart, " and "), plan_.to_restart.front());
        if (!is_due_here())
            fmt::print("ha-suite {} runs on {}.\n", self().release.version,
                       left.empty() ? "all nodes, and no restart is due" : self().name);
        name_old_witness();
        if (left.empty() || (session_.only_this_node && !is_due_here())) return;
        fail(ExitCode::kNotYet, left);
    }

    const Session& session_;
    OwnRestart own_restart_;
    ClusterStatus status_;
    UpgradePlan plan_;
    config::Loaded own_files_;
    bool has_skipped_step_ = false;  // in a dry run
};

}  // namespace

ExitCode run_upgrade(const Session& session) {
    UpgradeRun(session).run();
    return ExitCode::kDone;
}

}  // namespace hb::hactl
