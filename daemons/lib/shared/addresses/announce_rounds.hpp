// AnnounceRounds: when the addresses that this node holds are announced again while a node is
// missing. Pure.
//
// The missing node may have taken an address behind a broken link and died there. Nothing tells
// this node so, and a router keeps the dead MAC for hours. So the addresses take turns, spread
// evenly over a round of kRoundTime. With many of them a round takes longer, since two are never
// closer than kLeastStep.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "common/base/time.hpp"
#include "common/config/address_spec.hpp"

namespace hb::resource {

class AnnounceRounds {
  public:
    static constexpr Duration kRoundTime = 3s;
    static constexpr Duration kLeastStep = 20ms;

    // The first round waits for kRoundTime: a takeover has announcements of its own.
    void turn(bool on, MonoTime now);

    // The address whose turn it is, if any. `held` is asked at the beginning of each round.
    using Held = std::function<std::vector<config::AddressSpec>()>;
    [[nodiscard]] std::optional<config::AddressSpec> take_due(MonoTime now, const Held& held);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }  // kForever: they are off

  private:
    std::vector<config::AddressSpec> round_;
    std::size_t next_ = 0;
    MonoTime due_ = kForever;
};

}  // namespace hb::resource
