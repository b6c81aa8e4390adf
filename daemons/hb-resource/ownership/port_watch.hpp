// PortWatch: does the switch pass packets to this host yet? Pure.
//
// A port that runs the spanning tree has a carrier half a minute before it forwards, and an address
// that comes back in that time is out of reach. So the preferred node asks for the address first:
// once its owner has answered, the way is open. Without a carrier it is silent for
// as long as that lasts.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/time.hpp"

namespace hb::resource {

class PortWatch {
  public:
    // After that it counts as open: where a switch keeps hosts apart the owner can never answer.
    static constexpr Duration kPatience = 1min;
    static constexpr Duration kWorthAWord = 3s;  // a port that opens sooner is not worth one

    explicit PortWatch(MonoTime born) : born_(born) {}

    // The whole truth, at every change.
    void no_carrier(const std::set<std::string>& interfaces, MonoTime now) {
        for (const std::string& each : without_)
            if (!interfaces.contains(each)) ports_[each] = {.since = now};
        without_ = interfaces;
    }
    // The owner of an address answered there. What came before the carrier did says nothing.
    void heard(const std::string& interface, MonoTime when) {
        Port& port = ports_.try_emplace(interface, Port{.since = born_}).first->second;
        port.heard = port.heard || when >= port.since;
    }
    [[nodiscard]] bool is_silent(const std::string& interface, MonoTime now) const {
        if (without_.contains(interface)) return true;
        const auto port = ports_.find(interface);
        if (port == ports_.end()) return now - born_ < kPatience;
        return !port->second.heard && now - port->second.since < kPatience;
    }
    // Called while the owner is being asked. True once, when it has not answered for a while.
    [[nodiscard]] bool is_news(const std::string& interface, MonoTime now) {
        if (without_.contains(interface)) return false;
        Port& port = ports_.try_emplace(interface, Port{.since = born_}).first->second;
        if (!port.asked) port.asked = now;
        return now - *port.asked >= kWorthAWord && !std::exchange(port.told, true);
    }
    // When one of these times is over next.
    [[nodiscard]] MonoTime next_deadline(MonoTime after) const {
        MonoTime next = kForever;
        const auto look = [&](MonoTime since) {
            for (const Duration time : {kWorthAWord, kPatience})
                if (since + time > after) next = std::min(next, since + time);
        };
        look(born_);
        for (const auto& [name, port] : ports_)
            if (!port.heard)
                for (const MonoTime since : {port.since, port.asked.value_or(port.since)})
                    look(since);
        return next;
    }

  private:
    struct Port {
        MonoTime since;  // it has had a carrier
        bool heard = false;
        bool told = false;
        std::optional<MonoTime> asked = {};
    };
    MonoTime born_;
    std::map<std::string, Port> ports_;
    std::set<std::string> without_;
};

}  // namespace hb::resource
