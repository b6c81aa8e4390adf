// WatchdogRules: the watchdogs of other nodes as evidence that a lost node is off (G5), and when
// this node's own watchdog is fed no more.
#pragma once

#include <optional>

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class WatchdogRules {
  public:
    WatchdogRules(const Situation& known, const Contact& contact,
                  const MaintenanceRules& maintenance)
        : known_(known), contact_(contact), maintenance_(maintenance) {}

    // Since when neither this node hears a peer nor any node that this one hears.
    void note_losses(MonoTime now);
    [[nodiscard]] std::optional<MonoTime> lost_since(NodeId peer) const {
        return lost_since_.contains(peer) ? lost_since_.at(peer) : std::nullopt;
    }
    // A deadtime and the handover after this node had to let go, unless all is stopped: then others
    // may count on its being reset.
    void note_letting_go();
    [[nodiscard]] bool may_feed(MonoTime now) const { return now < must_be_gone_at_; }
    [[nodiscard]] MonoTime next_deadline(MonoTime from) const;

  private:
    const Situation& known_;
    const Contact& contact_;
    const MaintenanceRules& maintenance_;
    NodeMap<std::optional<MonoTime>> lost_since_;
    MonoTime must_be_gone_at_ = kForever;
};

}  // namespace hb::resource
