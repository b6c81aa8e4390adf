// WakeFailures: decides when wake packets that cannot be sent are a trouble for the status. Pure.
//
// The next failover may be months away, so what has failed is tried again until it works. Only that
// ends the trouble.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/tcp_connection.hpp"
#include "common/base/time.hpp"

namespace hb::connections {

class WakeFailures {
  public:
    static constexpr Duration kLasting = 2s;
    static constexpr Duration kBetweenTries = 3s;

    void note(std::vector<TcpConnection> clients, const Result<void>& sent, MonoTime now) {
        if (sent) {
            *this = {};
            return;
        }
        clients_ = std::move(clients);
        since_ = std::min(since_, now);
        next_try_ = now + kBetweenTries;
        if (now - since_ >= kLasting) trouble_ = sent.error().text;
    }

    void try_now(MonoTime now) { next_try_ = now; }
    // The next try waits for the result of this one.
    [[nodiscard]] std::vector<TcpConnection> take_clients() {
        next_try_ = kForever;
        return std::exchange(clients_, {});
    }

    [[nodiscard]] const std::string& trouble() const { return trouble_; }  // empty: none
    [[nodiscard]] MonoTime next_try() const { return next_try_; }          // kForever: none

  private:
    std::vector<TcpConnection> clients_;
    MonoTime since_ = kForever;
    MonoTime next_try_ = kForever;
    std::string trouble_;
};

}  // namespace hb::connections
