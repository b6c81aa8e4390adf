#include "daemons/hb-resource/ownership/stop_times.hpp"

#include <algorithm>
#include <chrono>

#include "common/config/coverage.hpp"

namespace hb::resource {

void StopTimes::note(const Group& g, Duration took, MonoTime now) {
    // A thousand addresses that move should not cause a thousand writes.
    constexpr Duration kWorthKeeping = 100ms;
    if (took <= std::min(kWorthKeeping, config::stop_allowance(known_.s.config))) return;
    // A pause of the host says nothing about its services.
    if (took <= longest(g) || contact_.has_paused_since(now - took)) return;
    const Duration rounded = std::chrono::ceil<std::chrono::milliseconds>(took);
    longest_[g.settings.name] = rounded;
    outbox_.after_publish(ipc::RememberStopTime{g.settings.name, rounded});
}

bool StopTimes::forget(const Group& g) {
    if (longest_.erase(g.settings.name) == 0) return false;
    outbox_.after_publish(ipc::RememberStopTime{g.settings.name, Duration::zero()});
    return true;
}

Duration StopTimes::longest(const Group& g) const {
    const auto found = longest_.find(g.settings.name);
    return found == longest_.end() ? Duration::zero() : found->second;
}

}  // namespace hb::resource
