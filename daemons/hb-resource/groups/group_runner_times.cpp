// GroupRunner: the time limits of its calls.
#include <algorithm>

#include "common/base/assert.hpp"
#include "daemons/hb-resource/groups/group_runner.hpp"

namespace hb::resource {

Duration GroupRunner::timeout(std::size_t resource, Operation operation) const {
    const RunnerResource& own = settings_.resources[resource];
    switch (operation) {
        case Operation::kStart:
            return own.start_timeout.value_or(settings_.start_timeout) * patience(resource);
        case Operation::kStop:
            return own.stop_timeout.value_or(settings_.stop_timeout);
        case Operation::kStatus:
            return own.status_timeout.value_or(settings_.status_timeout);
    }
    HB_UNREACHABLE();
}

std::int64_t GroupRunner::patience(std::size_t resource) const {
    const auto times = too_slow_.find(resource);
    return times == too_slow_.end() ? 1 : std::int64_t{1} << std::min(times->second, 4U);
}

// A retry gets what is left of the limit of the first call.
Duration GroupRunner::time_to_stop(std::size_t resource, MonoTime from) const {
    return step_.began + timeout(resource, Operation::kStop) - from;
}

}  // namespace hb::resource
