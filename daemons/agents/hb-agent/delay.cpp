// Delay: waits. An operation that ends before its wait is over has failed, as everywhere.
#include <time.h>

#include <cerrno>
#include <cstdlib>

#include "daemons/agents/hb-agent/marker.hpp"

namespace hb::agent {
namespace {

constexpr std::string_view kDelayAgent = "Delay";

void wait(const std::string& seconds) {
    const double given = std::strtod(seconds.c_str(), nullptr);
    timespec left{};
    left.tv_sec = static_cast<time_t>(given);
    left.tv_nsec = static_cast<long>((given - static_cast<double>(left.tv_sec)) * 1e9);
    while (::nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
}

Answer start_delay(const Call& call) {
    const Marker marker(kDelayAgent, call);
    if (marker.is_set()) return {};
    wait(call["startdelay"]);
    return marker.set();
}

Answer stop_delay(const Call& call) {
    const Marker marker(kDelayAgent, call);
    if (!marker.is_set()) return {};
    wait(call["stopdelay"]);
    return marker.clear();
}

Answer monitor_delay(const Call& call) {
    wait(call["mondelay"]);
    if (Marker(kDelayAgent, call).is_set()) return {};
    return {Code::kNotRunning, {}};
}

}  // namespace

const Agent kDelayActions = {kDelayAgent, start_delay, stop_delay, monitor_delay};

}  // namespace hb::agent
