// WakeSchedule: when each client of a former owner is sent its packets (K3). Every client gets them
// several times, and all clients together at a bounded rate. First packets go before repeated ones.
#pragma once

#include <array>
#include <cstddef>
#include <list>
#include <set>
#include <vector>

#include "common/base/tcp_connection.hpp"
#include "common/base/time.hpp"

namespace hb::connections {

class WakeSchedule {
  public:
    // Linux answers such packets only once in 0.5 s. The late ones are for routers that are slow to
    // learn of the new owner.
    static constexpr std::array<Duration, 5> kRounds = {0s, 600ms, 2s, 6s, 20s};
    static constexpr std::size_t kAtOnce = 100;
    static constexpr Duration kPause = 5ms;

    // Returns how many clients were new. What does not fit into a full list is dropped.
    std::size_t add(std::vector<TcpConnection> clients, MonoTime now);
    void remove_if(const auto& is_unwanted) {
        std::erase_if(scheduled_, is_unwanted);
        for (Wave& wave : waves_)
            if (std::erase_if(wave.clients, is_unwanted) > 0) wave.next = 0;
        waves_.remove_if([](const Wave& wave) { return wave.clients.empty(); });
    }

    [[nodiscard]] std::vector<TcpConnection> take_due(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;  // kForever: none

  private:
    struct Wave {
        std::vector<TcpConnection> clients;
        MonoTime began{};
        std::size_t round = 0;
        std::size_t next = 0;  // of the clients, in this round
        [[nodiscard]] MonoTime due() const { return began + kRounds.at(round); }
    };

    std::list<Wave> waves_;
    std::set<TcpConnection> scheduled_;  // in any wave
    MonoTime not_before_ = kNever;
};

}  // namespace hb::connections
