#include "daemons/hb-master/watchdog/watchdog_shell.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <string.h>
#include <unistd.h>

#include <cerrno>
#include <tuple>
#include <utility>

#include "common/base/text.hpp"
#include "common/model/watchdog_times.hpp"
#include "common/runtime/state_file.hpp"
#include "common/runtime/system_clock.hpp"

namespace hb::master {

namespace {

constexpr const char* kUnfitFile = "/watchdog-unfit";
constexpr const char* kNeedsFitOne =
    ". ha-suite refuses to use this watchdog, because 'watchdog_evidence on' requires a reliable "
    "one";

std::optional<MonoTime> reports_due(const std::string& mark) {
    const auto count = whole_number<Duration::rep>(
        runtime::read_state_file(mark).value_or(std::nullopt).value_or(""));
    return count ? std::optional(MonoTime(Duration(*count))) : std::nullopt;
}

}  // namespace

// A start without the watchdog that was asked for would be a promise broken in silence.
std::optional<ArmedWatchdog> arm_watchdog(const config::Settings& settings,
                                          const std::string& run_dir, log::Logger& log) {
    const std::string mark = run_dir + "/watchdog-armed";
    const bool after_a_death = ::access(mark.c_str(), F_OK) == 0;
    const auto refuse = [&](const std::string& why) {
        log.log(Level::kError, "watchdog-refused", why);
        // load-watchdog then slows the next start down, unless the device is running already.
        if (!after_a_death) ::rename(mark.c_str(), (run_dir + "/watchdog-refused").c_str());
        return std::nullopt;
    };
    if (!runtime::UniqueFd(::open(mark.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)))
        return refuse(fmt::format("cannot create {}: {}", mark, ::strerror(errno)));
    const MonoTime now = runtime::now();
    const std::optional<Duration> limit =
        after_a_death ? time_after_death(reports_due(mark), settings.deadtime, now)
                      : watchdog_start_limit(settings.deadtime);
    if (!limit)
        return refuse(
            "ha-suite keeps dying before its daemons are up, so it lets the watchdog reset this "
            "host");
    Result<WatchdogDevice> device =
        WatchdogDevice::open(settings.watchdog, watchdog_timeout(settings.deadtime));
    if (!device) return refuse(device.error().text);
    if (after_a_death)
        std::ignore = runtime::replace_state_file(
            mark, std::to_string((now + *limit).time_since_epoch().count()));
    const DeviceFacts& facts = device->facts();
    log.log(Level::kNotice, "watchdog-armed",
            fmt::format("Using watchdog device: {}{}, timeout {}", settings.watchdog,
                        facts.identity.empty() ? "" : " (" + facts.identity + ")",
                        facts.timeout ? to_string(*facts.timeout) : "unknown"));
    ::unlink((run_dir + kUnfitFile).c_str());
    for (const std::string& problem : problems_of(facts, settings.deadtime)) {
        // A reload may turn `watchdog_evidence` on, and has to find this note then.
        if (!settings.watchdog_evidence) {
            std::ignore = runtime::replace_state_file(run_dir + kUnfitFile, problem);
            log.log(Level::kWarn, "watchdog-unfit", problem);
            continue;
        }
        // Others would count on a reset that comes later than they think, or not at all.
        if (!after_a_death) (void)device->disarm();
        return refuse(problem + kNeedsFitOne);
    }
    return ArmedWatchdog{std::move(*device), mark, after_a_death, *limit};
}

std::string why_no_evidence(const std::string& run_dir) {
    const auto problem = runtime::read_state_file(run_dir + kUnfitFile).value_or(std::nullopt);
    return problem ? *problem + kNeedsFitOne : "";
}

Watchdog::Watchdog(runtime::EventLoop& loop, log::Logger& log, ArmedWatchdog armed,
                   Duration deadtime)
    : log_(log),
      armed_(std::move(armed)),
      every_(watchdog_report_interval(deadtime)),
      core_(watchdog_report_limit(deadtime), armed_.start_limit, runtime::now()),
      timer_(loop, [this]() noexcept { turn(); }) {
    turn();
}

Watchdog::~Watchdog() {
    if (is_over_) return;
    log_.log(Level::kCrit, "watchdog-stays-armed",
             "a resource failed to stop and may still be running. The watchdog stays armed and "
             "will reset this host, so that other nodes can take over");
}

void Watchdog::report(Program program, bool well) {
    core_.report(program, well, runtime::now());
    if (!has_come_up_ && core_.all_said_well())
        has_come_up_ = ::truncate(armed_.mark.c_str(), 0) == 0;
}

void Watchdog::turn() noexcept {
    timer_.arm(runtime::now() + every_);
    std::vector<Event> events;
    const bool may = core_.may_feed(runtime::now(), events);
    // What is said first may be the last that is heard of this host.
    for (const Event& event : events)
        log_.log(event);
    if (!may || armed_.device.feed() || has_said_refused_) return;
    has_said_refused_ = true;
    log_.log(Level::kError, "watchdog-not-fed",
             "the watchdog device rejects the keepalive, so the watchdog might reset this host");
}

void Watchdog::resources_ended(ResourcesEnded::Rest rest) {
    timer_.disarm();
    if (!may_disarm(rest, armed_.after_a_death)) return;
    is_over_ = true;
    ::unlink(armed_.mark.c_str());
    if (armed_.device.disarm())
        log_.log(Level::kInfo, "watchdog-disarmed", "the watchdog is disarmed");
    else
        log_.log(
            Level::kCrit, "watchdog-stays-armed",
            "the watchdog cannot be disarmed, because its driver has the nowayout option set. This "
            "host will be reset unless you start ha-suite again before the watchdog times out");
}

}  // namespace hb::master
