#include "tools/rehearsal/rehearse.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "common/base/text.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/host/load.hpp"
#include "common/config/rehearsal_note.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/status/verdict.hpp"
#include "tools/hactl/change/proposal.hpp"
#include "tools/hactl/host/address_in_use.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/rehearsal/player.hpp"

namespace hb::rehearsal {
namespace {

using control::ExitCode;
using hactl::refuse;
using hactl::Session;

// Two rehearsals that begin together see each other, and both end.
void expect_no_rival(const Session& session, Duration how_long) {
    session.await(how_long, [](const ClusterStatus& status) {
        for (std::size_t r = 0; r < status.nodes.size(); ++r)
            if (r != rank(status.self) && status.nodes[r].record.is_rehearsing)
                refuse("another rehearsal is running on " + status.nodes[r].name);
        return false;
    });
}

// The note and the lock by which hb-finish knows of the rehearsal, and of its end.
class Undertaking {
  public:
    explicit Undertaking(const std::string& run_dir)
        : path_(config::rehearsal_path(run_dir)),
          lock_(::open(config::rehearsal_lock_path(run_dir).c_str(), O_RDWR | O_CREAT | O_CLOEXEC,
                       0600)) {}

    void begin(const Session& session, const ClusterStatus& status, int master) {
        if (!lock_ || ::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0)
            refuse("another rehearsal has not ended yet");
        // A note with places that hb-master does not know of would move groups at its next start.
        if (!runtime::replace_state_file(path_, to_text(note_)) || master <= 0 ||
            ::kill(master, SIGURG) != 0)
            refuse("the rehearsal could not be registered with the hb-master daemon");
        constexpr Duration kNewsTravels = 500ms;
        expect_no_rival(session, kNewsTravels);
        for (const GroupSummary& group : status.groups)
            if (group.owner)
                note_.places.push_back({group.name, status.nodes.at(rank(*group.owner)).name,
                                        group.course && group.course->pinned});
        if (const auto written = runtime::replace_state_file(path_, to_text(note_)); !written)
            refuse(written.error().text);
    }

    // Returns when hb-finish has brought the groups back, or after `patience`.
    void end(bool has_passed, Duration patience) {
        if (has_passed) {
            note_.passed = static_cast<std::uint64_t>(runtime::wall_time().seconds);
            std::ignore = runtime::replace_state_file(path_, to_text(note_));
        }
        lock_.reset();
        hactl::poll_until(patience, [this] { return ::access(path_.c_str(), F_OK) != 0; });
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
                 .remedy = fmt::format("run 'hactl why {}' to find the cause",
                                       shell_word(group->shown()))});
        }
        return problems;
    }

  private:
    std::string path_;
    runtime::UniqueFd lock_;
    config::RehearsalNote note_;
};

// A planned move never asks the gate. So its questions are put to the addresses that another node
// has at this moment. Returns the worst that they show.
hactl::NetworkKind ask_network(const Session& session, const config::Settings& settings) {
    const HostFacts here = hactl::facts_of_this_host(session.config_dir).value_or(HostFacts{});
    std::vector<config::AddressSpec> elsewhere = config::group_addresses(settings);
    std::erase_if(elsewhere, [&](const config::AddressSpec& spec) {
        return spec.peer || config::holder_of(spec.address, here) != nullptr;
    });
    const auto answers = hactl::ask_for_addresses(elsewhere, here, settings.gate_ignore);
    const auto worst = std::ranges::min_element(answers, {}, &hactl::AddressAnswer::network);
    return worst == answers.end() ? hactl::NetworkKind::kUnknown : worst->network;
}

// The admin may have thought for long, so the cluster is looked at again.
void play(const Session& session, const config::Settings& settings, Report& report) {
    const ClusterStatus status = session.status();
    const int master = session.suite().master_pid();
    report.problems = all_findings(status);
    if (!report.problems.empty()) return;
    Undertaking undertaking(session.run_dir);
    undertaking.begin(session, status, master);
    Player player(session, settings, status, master);
    unsigned times_asked = 0;
    for (const Step& step : report.plan.steps) {
        if (!session.json) fmt::print("Now: {}\n", step.title);
        std::fflush(stdout);
        report.results.push_back(player.play(step));
        if (report.results.back().finding) break;
        const bool has_left = step.kind == StepKind::kMove && step.node != status.self;
        if (has_left && report.network.empty() && ++times_asked <= 2)
            report.network =
                network_text(ask_network(session, settings), status.witness.has_value());
    }
    if (!session.json) fmt::print("\n");
    undertaking.end(report.has_passed(), std::chrono::seconds(session.timeout));
    report.problems =
        undertaking.groups_astray(control::present_status(session.run_dir).value_or(status));
}

Report rehearse(const Session& session) {
    const ClusterStatus status = session.status();
    const int master = session.suite().master_pid();
    hactl::expect_no_old_node(status);
    for (const GroupSummary& group : status.groups)
        if (group.is_stopped)
            refuse(fmt::format("an admin has stopped {0}: run 'hactl start {1}' first",
                               group.shown(), shell_word(group.shown())));
    config::Loaded loaded = config::load_directory(session.config_dir);
    wipe(loaded);
    if (!loaded.ok())
        refuse("the configuration has errors: run 'hactl check'", ExitCode::kBadConfig);
    std::vector<std::string> daemons;
    for (const auto& [name, pid] : daemons_of(master))
        daemons.push_back(name);
    Report report{.plan = make_plan(status, loaded.settings, daemons, session.has_hands),
                  .problems = judge(status).problems};
    if (!report.problems.empty()) return report;
    const auto plan = [&] {
        expect_no_rival(session, 0s);
        return hactl::Plan{session.json ? "" : show_plan(report.plan), hactl::Consent::kNeeded};
    };
    if (session.decide(plan)) play(session, loaded.settings, report);
    return report;
}

}  // namespace

ExitCode run_rehearsal(const Session& session) {
    const Report report = rehearse(session);
    const bool is_only_plan = session.dry_run && report.problems.empty();
    if (session.json)
        fmt::print("{}\n", report_json(report, session.dry_run));
    else if (!is_only_plan)
        fmt::print("{}", show_report(report));
    return is_only_plan || report.has_passed() ? ExitCode::kDone : ExitCode::kTrouble;
}

}  // namespace hb::rehearsal
