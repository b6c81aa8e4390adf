#include "daemons/hb-resource/groups/call_settings.hpp"

#include <string>

#include "common/config/call_times.hpp"

namespace hb::resource {

Duration monitor_interval(const config::Monitoring& monitoring, const config::Resource& resource) {
    Duration result = monitoring.interval;
    bool by_word = false;
    for (const config::MonitorOverride& o : monitoring.overrides) {
        if (o.resource == resource.word) {
            result = o.interval;
            by_word = true;
        } else if (o.resource == resource.type && !by_word) {
            result = o.interval;
        }
    }
    return result;
}

RunnerResource configured_calls(const config::Settings& settings, const config::Resource& resource,
                                const config::CallTimes& agent) {
    const config::CallTimes times = config::call_times(settings, resource, agent);
    return {.word = resource.word,
            .monitor = {.interval = monitor_interval(settings.monitoring, resource)},
            .start_timeout = times.start,
            .stop_timeout = times.stop,
            .status_timeout = times.status};
}

}  // namespace hb::resource
