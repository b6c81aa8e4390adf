#include "daemons/hb-connections/wake_schedule.hpp"

#include <algorithm>
#include <utility>

#include "common/base/limits.hpp"

namespace hb::connections {

void WakeSchedule::add(std::vector<TcpConnection> clients, MonoTime now) {
    std::size_t room = limits::kConnections;
    for (const Wave& wave : waves_)
        room -= wave.clients.size();
    clients.resize(std::min(clients.size(), room));
    if (!clients.empty()) waves_.push_back({std::move(clients), now});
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
        if (++wave->round == kRounds.size()) waves_.erase(wave);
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
