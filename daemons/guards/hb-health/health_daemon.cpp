#include "daemons/guards/hb-health/health_daemon.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/config/check_health.hpp"
#include "common/status/failing_checks.hpp"

namespace hb::health {

namespace {

// hb-master starts its daemons within this time. A reload that changes a line replaces hb-health.
constexpr Duration kSuiteStarts = 1s;

HealthSettings health_settings(const ipc::Setup& setup, MonoTime now) {
    const config::Settings& settings = setup.settings;
    HealthSettings result{
        .checks = {}, .suite_began = now - setup.suite_age, .untried = setup.untried_checks};
    if (setup.suite_age > kSuiteStarts) result.reloaded = now;
    for (const config::HealthCheck& check : settings.health)
        result.checks.push_back(
            {check, settings.groups_of(check), config::managed_resource_of(settings, check)});
    return result;
}

}  // namespace

HealthDaemon::HealthDaemon(skeleton::Host& host, const ipc::Setup& setup,
                           std::unique_ptr<Checks> checks)
    : Shell(host, health_settings(setup, host.now()), host.now(), setup.checks),
      setup_(setup),
      checks_(std::move(checks)) {}

// With other checks this process is replaced, and not told.
void HealthDaemon::adopt_settings(const ipc::Setup& before) noexcept {
    if (before.settings.groups != setup_.settings.groups)
        handle(GroupsChange{health_settings(setup_, host_.now())});
}

ChecksTopic HealthDaemon::topic_of(const ChecksSay& say) const {
    using std::chrono::duration_cast, std::chrono::nanoseconds, std::chrono::seconds;
    // Rounded last, so that one moment is always the same second.
    const runtime::WallTime wall = host_.clock().wall_time();
    const auto unix_time = [&, now = host_.now()](MonoTime then) {
        const Duration time = seconds(wall.seconds) + nanoseconds(wall.nanoseconds) - (now - then);
        return static_cast<std::uint64_t>(
            duration_cast<seconds>(std::max(time, Duration{})).count());
    };
    ChecksTopic topic;
    const std::vector<std::string> names = names_of_checks(setup_.settings.health);
    for (std::size_t i = 0; i < say.checks.size(); ++i) {
        const ChecksSay::One& one = say.checks[i];
        topic.checks.push_back({.check = names.at(i),
                                .answered = one.answered,
                                .fails = one.fails,
                                .since = one.answered ? unix_time(one.since) : 0,
                                .took = one.took,
                                .said = one.said,
                                .stale = one.stale,
                                .idle = one.idle,
                                .is_untried = one.is_untried,
                                .is_full = one.is_full});
        topic.checks.back().decided_in = one.decided_in;
        if (const config::HealthCheck& line = setup_.settings.health.at(i);
            line.on_owner && one.answered && !one.fails)
            topic.passed.push_back(question_of(line));
    }
    return topic;
}

void HealthDaemon::carry_out(HealthAction& action) {
    std::visit(
        Overloaded{
            [this](const RunCheck& run) {
                checks_->start(setup_.settings.health.at(run.check),
                               [this, check = run.check](const CheckResult& result) {
                                   handle(CheckDone{check, result});
                               });
            },
            [this](ipc::GroupsHealth& health) {
                host_.send(ipc::Program::kResource, ipc::HealthToResource(std::move(health)));
            },
            [this](const ChecksSay& say) {
                host_.send(ipc::Program::kMembership, ipc::HealthToMembership(topic_of(say)));
            },
            [this](ipc::RememberChecks& memory) { host_.tell_master(std::move(memory)); },
            [this](Event& event) { host_.log(event); }},
        action);
}

}  // namespace hb::health
