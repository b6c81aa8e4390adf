// Clients that keep their connections for longer than a drain lasts, ask five times a second, and
// never try again. They note how each connection has ended, and judge nothing.
#pragma once

#include <mutex>
#include <thread>
#include <vector>

#include "common/base/ip_address.hpp"
#include "tests/ha-lab/chaos/clock.hpp"
#include "tests/ha-lab/chaos/record.hpp"
#include "tests/ha-lab/lab/net_namespace.hpp"

namespace hb::chaos {

class Callers {
  public:
    Callers(const lab::NetNamespace& network, const Clock& clock, const IpAddress& address);

    // The connections that had an answer, and were then reset or met silence.
    [[nodiscard]] std::vector<Breakage> breakages() const;

  private:
    struct Call {
        lab::Fd socket;
        Time began{};
        Time asked{};         // for the last time
        bool awaits = false;  // the answer to that
        unsigned node = 0;    // 0: there was no answer yet
        Time answered{};      // for the first time
    };

    [[nodiscard]] Call dial() const;
    // Returns false when the call has ended.
    bool go_on(Call& call);
    bool break_off(const Call& call, Time at);
    void run(const std::stop_token& stop);

    const Clock& clock_;
    IpAddress address_;
    mutable std::mutex mutex_;
    std::vector<Breakage> breakages_;
    std::jthread thread_;
};

}  // namespace hb::chaos
