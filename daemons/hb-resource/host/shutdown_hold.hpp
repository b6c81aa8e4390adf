// At shutdown, systemd would stop the units of a group at once and in its own order. An instance of
// ha-suite-hold@.service keeps each of them running until the suite stops it.
//
// Nothing here waits for systemd, and errors are ignored: a unit without a hold only stops earlier.
// While the host is not shutting down, a hold has no process and delays nothing.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

struct sd_bus;
struct sd_bus_message;

namespace hb::resource {

struct SystemdJob {
    std::string unit;
    bool is_running = false;  // false: it waits for other jobs
};

enum class StopObstacle : std::uint8_t {
    kNone,  // or none that lasts
    kOwnHold,
    kOtherHold,  // systemd would first stop a unit that is kept until later
};
[[nodiscard]] StopObstacle obstacle_to_stop(const std::string& unit,
                                            const std::vector<SystemdJob>& jobs);

void hold_at_shutdown(sd_bus* bus, const std::string& unit);
void release_hold(sd_bus* bus, const std::string& unit);
// `jobs` is the answer to ListJobs, asked while the suite is stopping the unit.
void clear_way_for_stop(sd_bus_message* jobs, const std::string& unit);

}  // namespace hb::resource
