// Leaving: this node leaves the cluster (T12). It stops what it has, says goodbye, and waits until
// every peer that is heard knows of it.
#pragma once

#include "daemons/hb-resource/ownership/contact.hpp"
#include "daemons/hb-resource/ownership/drains.hpp"
#include "daemons/hb-resource/ownership/maintenance_rules.hpp"
#include "daemons/hb-resource/ownership/outbox.hpp"
#include "daemons/hb-resource/ownership/replicas.hpp"
#include "daemons/hb-resource/ownership/situation.hpp"

namespace hb::resource {

class Leaving {
  public:
    Leaving(const Situation& known, Departure& departure, Outbox& outbox, const Contact& contact,
            const MaintenanceRules& maintenance, const Replicas& replicas, const Drains& drains)
        : known_(known),
          departure_(departure),
          outbox_(outbox),
          contact_(contact),
          maintenance_(maintenance),
          replicas_(replicas),
          drains_(drains) {}

    void ask(MonoTime now);
    // An earlier life of this process was leaving, and has logged that.
    void resume(MonoTime now) { departure_.ask(now); }
    void master_is_gone(MonoTime now);
    void go_on(MonoTime now);

  private:
    [[nodiscard]] bool is_all_down() const;
    [[nodiscard]] bool is_known_to_peers() const;
    void say_left();

    const Situation& known_;
    Departure& departure_;
    Outbox& outbox_;
    const Contact& contact_;
    const MaintenanceRules& maintenance_;
    const Replicas& replicas_;
    const Drains& drains_;
    bool master_gone_ = false;
};

}  // namespace hb::resource
