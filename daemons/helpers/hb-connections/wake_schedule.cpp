#include "daemons/helpers/hb-connections/wake_schedule.hpp"

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"

namespace hb::connections {

std::size_t WakeSchedule::add(std::vector<TcpConnection> clients, MonoTime now) {
    std::erase_if(clients, [this](const TcpConnection& client) {
        return scheduled_.size() == limits::kConnections || !scheduled_.insert(client).second;
    });
    const std::size_t added = clients.size();
    if (added > 0) waves_.push_back({std::move(clients), now});
    return added;
}

std::vector<TcpConnection> WakeSchedule::take_due(MonoTime now) {
    std::vector<TcpConnection> due;
    if (now < not_before_) return due;
    const auto urgency = [&](const Wave& wave) { return std::pair(now < wave.due(), wave.round); };
    while (due.size() < kAtOnce) {
        const auto wave = std::ranges::min_element(waves_, {}, urgency);
        if (wave == waves_.end() || now < wave->due()) break;
        while (due.size() < kAtOnce && wave->next < wave->clients.size())
            due.push_back(wave->clients[wave->next++]);
        if (wave->next < wave->clients.size()) break;
        wave->next = 0;
        if (++wave->round < kRounds.size()) continue;
        for (const TcpConnection& client : wave->clients)
            scheduled_.erase(client);
        waves_.erase(wave);
    }
    if (!due.empty()) not_before_ = now + kPause;
    return due;
}

MonoTime WakeSchedule::next_deadline() const {
    MonoTime next = kForever;
    for (const Wave& wave : waves_)
        next = std::min(next, wave.due());
    return std::max(next, not_before_);
}

}  // namespace hb::connections
