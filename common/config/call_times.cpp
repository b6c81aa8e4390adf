#include "common/config/call_times.hpp"

#include <string>

namespace hb::config {

CallTimes call_times(const Settings& settings, const Resource& resource, const CallTimes& agent) {
    CallTimes result = agent;
    // Three rounds: for all, for the type, for the word.
    for (const std::string& name : {std::string(), resource.type, resource.word})
        for (const CallTimeOverride& o : settings.call_times) {
            if (o.resource != name) continue;
            switch (o.kind) {
                case CallKind::kStart:
                    result.start = o.time;
                    break;
                case CallKind::kStop:
                    result.stop = o.time;
                    break;
                case CallKind::kStatus:
                    result.status = o.time;
                    break;
            }
        }
    return result;
}

}  // namespace hb::config
