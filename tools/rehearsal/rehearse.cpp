#include "tools/rehearsal/rehearse.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <thread>

#include "common/config/host/load.hpp"
#include "common/config/rehearsal_note.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/verdict.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/frame/consent.hpp"
#include "tools/rehearsal/player.hpp"

namespace hb::rehearsal {
namespace {

using control::ExitCode;
using control::Outcome;
using control::Trouble;

constexpr Duration kLookForEnd = 50ms;

std::unexpected<Trouble> cannot_rehearse(const std::string& why,
                                         ExitCode code = ExitCode::kRefused) {
    return std::unexpected(Trouble{code, "refused: " + why});
}

// Two rehearsals that begin together see each other, and both end.
Outcome<void> expect_no_rival(const std::string& run_dir) {
    constexpr Duration kNewsTravels = 500ms;
    const MonoTime until = runtime::now() + kNewsTravels;
    for (; runtime::now() < until; std::this_thread::sleep_for(kLookForEnd)) {
        const ClusterStatus status = control::present_status(run_dir).value_or(ClusterStatus{});
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            if (r != rank(status.self) && status.nodes[r].record.is_rehearsing)
                return cannot_rehearse("another rehearsal is running on " + status.nodes[r].name);
    }
    return {};
}

// The note and the lock by which hb-finish knows of the rehearsal, and of its end.
class Undertaking {
  public:
    explicit Undertaking(const std::string& run_dir)
        : run_dir_(run_dir),
          path_(config::rehearsal_path(run_dir)),
          lock_(::open(config::rehearsal_lock_path(run_dir).c_str(), O_RDWR | O_CREAT | O_CLOEXEC,
                       0600)) {}

    [[nodiscard]] Outcome<void> begin(const ClusterStatus& status, int master) {
        if (!lock_ || ::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0)
            return cannot_rehearse("another rehearsal has not ended yet");
        // A note with places that hb-master does not know of would move groups at its next start.
        if (!runtime::replace_state_file(path_, to_text(note_)) || master <= 0 ||
            ::kill(master, SIGURG) != 0)
            return cannot_rehearse(
                "the rehearsal could not be registered with the hb-master daemon");
        if (auto alone = expect_no_rival(run_dir_); !alone) return alone;
        for (const GroupSummary& group : status.groups)
            if (group.owner)
                note_.places.push_back({group.name, status.nodes.at(rank(*group.owner)).name,
                                        group.course && group.course->pinned});
        if (const auto written = runtime::replace_state_file(path_, to_text(note_)); !written)
            return cannot_rehearse(written.error().text);
        return {};
    }

    // Returns when hb-finish has brought the groups back, or after `patience`.
    void end(bool has_passed, Duration patience) {
        if (has_passed) {
            note_.passed = static_cast<std::uint64_t>(runtime::wall_time().seconds);
            std::ignore = runtime::replace_state_file(path_, to_text(note_));
        }
        lock_.reset();
        const MonoTime until = runtime::now() + patience;
        while (::access(path_.c_str(), F_OK) == 0 && runtime::now() < until)
            std::this_thread::sleep_for(kLookForEnd);
    }

    [[nodiscard]] Problems groups_astray(const ClusterStatus& status) const {
        const Verdict verdict = judge(status);
        Problems problems;
        for (const config::GroupPlace& place : note_.places) {
            const auto group = std::ranges::find(status.groups, place.group, &GroupSummary::name);
            if (group == status.groups.end() ||
                (verdict.of(*group).is_served() &&
                 status.nodes.at(rank(group->owner.value_or(NodeId{}))).name == place.node))
                continue;
            problems.push_back(
                {.id = "group-astray",
                 .about = place.group,
                 .text = fmt::format("{} has not returned to {}, where it ran before the rehearsal",
                                     group->shown(), place.node),
                 .remedy = fmt::format("run 'hactl why {}' to find the cause", group->shown())});
        }
        return problems;
    }

  private:
    std::string run_dir_;
    std::string path_;
    runtime::UniqueFd lock_;
    config::RehearsalNote note_;
};

// The admin may have thought for long, so the cluster is looked at again.
Outcome<void> play(const Options& options, const config::Settings& settings, Report& report) {
    auto client = control::Client::connect(options.run_dir);
    const auto status = client ? client->status() : std::unexpected(client.error());
    if (!status) return std::unexpected(status.error());
    report.problems = all_findings(*status);
    if (!report.problems.empty()) return {};
    Undertaking undertaking(options.run_dir);
    if (auto begun = undertaking.begin(*status, client->master_pid()); !begun) return begun;
    Player player(options, settings, *status, client->master_pid());
    for (const Step& step : report.plan.steps) {
        if (!options.json) fmt::print("Now: {}\n", step.title);
        std::fflush(stdout);
        report.results.push_back(player.play(step));
        if (report.results.back().finding) break;
    }
    if (!options.json) fmt::print("\n");
    undertaking.end(report.has_passed(), std::chrono::seconds(options.timeout));
    report.problems =
        undertaking.groups_astray(control::present_status(options.run_dir).value_or(*status));
    return {};
}

Outcome<Report> rehearse(const Options& options) {
    if (::geteuid() != 0) return cannot_rehearse("this command must be run as root");
    auto client = control::Client::connect(options.run_dir);
    const auto status = client ? client->status() : std::unexpected(client.error());
    if (!status) return std::unexpected(status.error());
    if (auto upgraded = hactl::expect_upgraded_daemons(*status); !upgraded)
        return std::unexpected(upgraded.error());
    for (const GroupSummary& group : status->groups)
        if (group.is_stopped)
            return cannot_rehearse(fmt::format(
                "an admin has stopped {0}: run 'hactl start {0}' first", group.shown()));
    config::Loaded loaded = config::load_directory(options.config_dir);
    wipe(loaded);
    if (!loaded.ok())
        return cannot_rehearse("the configuration has errors: run 'hactl check'",
                               ExitCode::kBadConfig);
    std::vector<std::string> daemons;
    for (const auto& [name, pid] : daemons_of(client->master_pid()))
        daemons.push_back(name);
    Report report{.plan = make_plan(*status, loaded.settings, daemons, options.has_hands),
                  .problems = judge(*status).problems};
    if (!report.problems.empty()) return report;
    if (!options.json) fmt::print("{}", show_plan(report.plan));
    if (options.dry_run) return report;
    if (const auto agreed = hactl::ask_admin(options.is_sure); !agreed)
        return std::unexpected(agreed.error());
    if (const auto played = play(options, loaded.settings, report); !played)
        return std::unexpected(played.error());
    return report;
}

}  // namespace

ExitCode run_rehearsal(const Options& options) {
    const Outcome<Report> report = rehearse(options);
    std::fflush(stdout);
    if (!report) {
        fmt::print(stderr, "hactl rehearse: {}\n", report.error().text);
        return report.error().code;
    }
    const bool is_only_plan = options.dry_run && report->problems.empty();
    if (options.json)
        fmt::print("{}\n", report_json(*report, options.dry_run));
    else if (!is_only_plan)
        fmt::print("{}", show_report(*report));
    return is_only_plan || report->has_passed() ? ExitCode::kDone : ExitCode::kTrouble;
}

}  // namespace hb::rehearsal
