// hactl health test.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/config/host/load.hpp"
#include "common/config/shown_names.hpp"
#include "common/model/group_name.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/lib/control/client.hpp"
#include "daemons/lib/shared/program_files.hpp"
#include "daemons/lib/skeleton/checker_start.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/host/check_trial.hpp"

namespace hb::hactl {

namespace {

bool is_about(const config::Settings& settings, const config::HealthCheck& check,
              const std::string& wanted) {
    if (wanted.empty()) return true;
    for (const GroupName& name : settings.groups_of(check))
        for (const config::Group& group : settings.groups)
            if (group.name == name && is_called(wanted, name, group.label)) return true;
    return false;
}

// Whether a running suite says that the group of an `on=owner` check is not here. Without a suite
// the check is made: an admin may have started the service by hand to try the line.
bool is_for_another_node(const config::Loaded& loaded, const config::HealthCheck& check,
                         const std::string& run_dir) {
    if (!check.on_owner) return false;
    const auto status = control::present_status(run_dir);
    if (!status) return false;
    const std::vector<GroupName> names = loaded.settings.groups_of(check);
    const config::ShownNames shown(loaded.settings);
    return std::ranges::any_of(status->groups, [&](const GroupSummary& group) {
        return std::ranges::contains(names, shown.real(group.name)) &&
               (group.owner != loaded.self || group.state != GroupState::kRunning);
    });
}

}  // namespace

ExitCode run_health_test(const Options& options) {
    const config::Loaded loaded = config::load_directory(options.config_dir);
    if (!loaded.ok()) fail(ExitCode::kBadConfig, "the configuration has errors: run 'hactl check'");
    const std::string program = master::find_program(options.libexec_dir, "hb-health");
    runtime::EventLoop loop;
    std::map<std::string, CheckTrial> checkers;
    std::vector<config::HealthCheck> wanted;
    std::vector<TestedCheck> tested;
    std::FILE* const prose = options.json ? stderr : stdout;
    const auto end_with = [&](ExitCode code) {
        if (options.json) fmt::print("{}", health_test_json(code == ExitCode::kDone, tested));
        return code;
    };
    for (const config::HealthCheck& check : loaded.settings.health) {
        if (!is_about(loaded.settings, check, options.group)) continue;
        if (is_for_another_node(loaded, check, options.run_dir)) {
            fmt::print(
                prose,
                "the health check '{}' (line {} of ha.cf) was skipped, because its group is not "
                "running on this node\n",
                to_string(check), check.position.line);
            tested.push_back({to_string(check), check.position.line, "skipped"});
            continue;
        }
        wanted.push_back(check);
        const auto [checker, is_new] =
            checkers.try_emplace(check.user, loop, program, check.user, loaded.settings.health);
        if (!checker->second.is_there())
            fail(ExitCode::kNotRunning,
                 fmt::format("cannot start {}/hb-health as user {}", options.libexec_dir,
                             check.user.empty() ? skeleton::kSuiteUser : check.user));
    }
    if (wanted.empty() && !tested.empty()) return end_with(ExitCode::kDone);
    if (!wanted.empty() && ::geteuid() != 0)
        fmt::print(
            stderr,
            "hactl health: only root can run checks as their configured users. The checks will run "
            "under your account instead, so the results may differ from what ha-suite sees\n");
    std::size_t running = wanted.size();
    std::size_t failed = 0;
    for (const config::HealthCheck& check : wanted) {
        const MonoTime began = runtime::now();
        checkers.at(check.user)
            .checks()
            .start(check, [&, began](const health::CheckResult& result) {
                const std::chrono::duration<double, std::milli> took = runtime::now() - began;
                const std::string how =
                    !result.is_known ? "could not be run: " + result.problem
                    : result.problem.empty()
                        ? fmt::format("passed in {:.1f} ms", took.count())
                        : fmt::format("failed after {:.1f} ms: {}", took.count(), result.problem);
                fmt::print(prose, "the health check '{}' (line {} of ha.cf) {}\n", to_string(check),
                           check.position.line, how);
                const char* const verdict = result.problem.empty() ? "passed" : "failed";
                tested.push_back({to_string(check), check.position.line,
                                  result.is_known ? verdict : "not-run", result.problem,
                                  took.count()});
                if (!result.problem.empty()) ++failed;
                if (--running == 0) loop.stop();
            });
    }
    if (running == 0) {
        fmt::print(prose, "ha.cf has no health check{}\n",
                   options.group.empty() ? "" : " for the group " + options.group);
        return end_with(options.group.empty() ? ExitCode::kDone : ExitCode::kRefused);
    }
    loop.run();
    return end_with(failed == 0 ? ExitCode::kDone : ExitCode::kTrouble);
}

}  // namespace hb::hactl
