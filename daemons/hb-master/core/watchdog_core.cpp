#include "daemons/hb-master/core/watchdog_core.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/model/watchdog_times.hpp"

namespace hb::master {

std::vector<std::string> problems_of(const DeviceFacts& device, Duration deadtime) {
    std::vector<std::string> problems;
    if (!device.stays_armed)
        problems.emplace_back(
            "the watchdog driver disarms the watchdog whenever the device is closed. If hb-master "
            "crashes, the watchdog will therefore not reset the host");
    const Duration wanted = watchdog_timeout(deadtime);
    if (!device.timeout)
        problems.push_back(fmt::format(
            "the watchdog's timeout should be {}, but {}", to_string(wanted),
            device.refusal.empty() ? "the device does not report its timeout" : device.refusal));
    else if (*device.timeout > wanted)
        problems.push_back(fmt::format("the watchdog's timeout should be {}, but is {}{}{}",
                                       to_string(wanted), to_string(*device.timeout),
                                       device.refusal.empty() ? "" : ", because ", device.refusal));
    else if (*device.timeout < 2 * watchdog_report_interval(deadtime))
        problems.push_back(
            fmt::format("the watchdog's timeout of {} is too short, because ha-suite sends a "
                        "keepalive only every {}",
                        to_string(*device.timeout), to_string(watchdog_report_interval(deadtime))));
    return problems;
}

bool may_disarm(ResourcesEnded::Rest rest, bool after_a_death) {
    return rest == ResourcesEnded::Rest::kNothing ||
           (rest == ResourcesEnded::Rest::kNeverRan && !after_a_death);
}

std::optional<Duration> time_after_death(std::optional<MonoTime> due, Duration deadtime,
                                         MonoTime now) {
    const Duration whole = watchdog_restart_limit(deadtime);
    if (!due || *due < now - watchdog_surely_fired(deadtime)) return whole;
    if (*due <= now) return std::nullopt;
    return std::min(whole, *due - now);
}

WatchdogCore::WatchdogCore(Duration limit, Duration start_limit, MonoTime now) : limit_(limit) {
    for (const Program program : kWatchedDaemons)
        health_[program].until = now + start_limit;
}

void WatchdogCore::report(Program program, bool well, MonoTime now) {
    const auto at = health_.find(program);
    if (at == health_.end()) return;
    at->second.well = well;
    at->second.has_reported = true;
    if (well) at->second.until = now + limit_;
}

bool WatchdogCore::all_said_well() const {
    return std::ranges::all_of(
        health_, [](const auto& each) { return each.second.has_reported && each.second.well; });
}

std::string WatchdogCore::what_is_wrong(MonoTime now) const {
    std::string text;
    for (const auto& [program, health] : health_) {
        if (health.well && now < health.until) continue;
        if (!text.empty()) text += ", ";
        text +=
            health.well
                ? fmt::format("{} has shown no sign of life for {} ms", to_string(program),
                              to_ms(limit_ + (now - health.until)))
                : fmt::format("{} reports that only a reset can free the resources of this host",
                              to_string(program));
    }
    return text;
}

bool WatchdogCore::may_feed(MonoTime now, std::vector<Event>& events) {
    const std::string wrong = what_is_wrong(now);
    if (wrong.empty()) {
        if (starved_since_)
            events.push_back(
                {.id = "watchdog-fed-again",
                 .level = Level::kWarn,
                 .text = fmt::format("watchdog keepalives have resumed after a pause of {} ms",
                                     to_ms(now - *starved_since_)),
                 .fields = {}});
        starved_since_.reset();
        return true;
    }
    if (!starved_since_)
        events.push_back({.id = "watchdog-starved",
                          .level = Level::kCrit,
                          .text = fmt::format("ha-suite has stopped sending keepalives to the "
                                              "watchdog, because {}; this host will be reset",
                                              wrong),
                          .fields = {{"HB_REASON", wrong}}});
    if (!starved_since_) starved_since_ = now;
    return false;
}

}  // namespace hb::master
