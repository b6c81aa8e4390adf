#include "daemons/hb-resource/groups/call_settings.hpp"

#include <string>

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

config::CallTimes call_times(const config::Settings& settings, const config::Resource& resource,
                             const config::CallTimes& agent) {
    config::CallTimes result = agent;
    // Three rounds: for all, for the type, for the word.
    for (const std::string& name : {std::string(), resource.type, resource.word})
        for (const config::CallTimeOverride& o : settings.call_times) {
            if (o.resource != name) continue;
            switch (o.kind) {
                case config::CallKind::kStart:
                    result.start = o.time;
                    break;
                case config::CallKind::kStop:
                    result.stop = o.time;
                    break;
                case config::CallKind::kStatus:
                    result.status = o.time;
                    break;
            }
        }
    return result;
}

RunnerResource configured_calls(const config::Settings& settings, const config::Resource& resource,
                                const config::CallTimes& agent) {
    const config::CallTimes times = call_times(settings, resource, agent);
    return {.word = resource.word,
            .monitor = {.interval = monitor_interval(settings.monitoring, resource)},
            .start_timeout = times.start,
            .stop_timeout = times.stop,
            .status_timeout = times.status};
}

}  // namespace hb::resource
