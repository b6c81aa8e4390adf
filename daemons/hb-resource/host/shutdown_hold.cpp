#include "daemons/hb-resource/host/shutdown_hold.hpp"

#include <systemd/sd-bus.h>

#include <csignal>

namespace hb::resource {
namespace {

constexpr const char* kHoldPrefix = "ha-suite-hold@";

std::string hold_of_unit(const std::string& unit) {
    return kHoldPrefix + unit + ".service";
}

void tell_systemd(sd_bus* bus, const char* method, const char* types, auto... arguments) {
    sd_bus_call_method_async(bus, nullptr, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                             "org.freedesktop.systemd1.Manager", method, nullptr, nullptr, types,
                             arguments...);
}

std::vector<SystemdJob> jobs_in(sd_bus_message* message) {
    std::vector<SystemdJob> jobs;
    if (sd_bus_message_enter_container(message, 'a', "(usssoo)") <= 0) return jobs;
    const char* unit = nullptr;
    const char* state = nullptr;
    while (sd_bus_message_read(message, "(usssoo)", nullptr, &unit, nullptr, &state, nullptr,
                               nullptr) > 0)
        jobs.push_back({unit, std::string(state) == "running"});
    return jobs;
}

}  // namespace

// The order is overruled only at a standstill. Until then, the stop may be waiting for the unit's
// own workers, which must have ended before another node starts the group.
StopObstacle obstacle_to_stop(const std::string& unit, const std::vector<SystemdJob>& jobs) {
    bool has_hold = false;
    bool has_progress = false;
    for (const SystemdJob& job : jobs) {
        if (!job.is_running || job.unit == "ha-suite.service") continue;
        if (job.unit == hold_of_unit(unit)) return StopObstacle::kOwnHold;
        (job.unit.starts_with(kHoldPrefix) ? has_hold : has_progress) = true;
    }
    return has_hold && !has_progress ? StopObstacle::kOtherHold : StopObstacle::kNone;
}

void hold_at_shutdown(sd_bus* bus, const std::string& unit) {
    tell_systemd(bus, "StartUnit", "ss", hold_of_unit(unit).c_str(), "fail");
}

void release_hold(sd_bus* bus, const std::string& unit) {
    tell_systemd(bus, "KillUnit", "ssi", hold_of_unit(unit).c_str(), "all", SIGTERM);
}

void clear_way_for_stop(sd_bus_message* jobs, const std::string& unit) {
    sd_bus* const bus = sd_bus_message_get_bus(jobs);
    const StopObstacle obstacle = obstacle_to_stop(unit, jobs_in(jobs));
    if (obstacle == StopObstacle::kOwnHold) release_hold(bus, unit);
    if (obstacle == StopObstacle::kOtherHold)
        tell_systemd(bus, "StopUnit", "ss", unit.c_str(), "ignore-dependencies");
}

}  // namespace hb::resource
