// NamedMacs: the MAC addresses that answers have named for watched addresses (G8). Each is on
// trial, one at a time for an address, or has lately been found to come from a table.
#pragma once

#include <map>
#include <vector>

#include "common/model/holder_trial.hpp"
#include "daemons/hb-comm/core/comm_core.hpp"

namespace hb::comm {

class NamedMacs {
  public:
    struct Verdict {
        PlacedAddress where;
        HolderTrial trial;
    };

    // For an answer that proves nothing by itself. Returns whether a trial begins.
    bool heard(const PlacedAddress& where, const ArpSeen& answer, Duration window, MonoTime now);
    [[nodiscard]] bool is_on_trial(const PlacedAddress& where) const {
        return trials_.contains(where);
    }
    [[nodiscard]] bool takes_any_mac(const PlacedAddress& where, const MacAddress& named) const {
        const auto table = tables_.find({where, named});
        return table != tables_.end() && table->second.takes_any_mac;
    }
    void end_trial(const PlacedAddress& where) { trials_.erase(where); }
    void end_all_trials() { trials_.clear(); }
    // Where a table answers, a broadcast may reach no host. So these go with each probe.
    [[nodiscard]] std::vector<SendHolderQuestion> beside(const SendArpProbe& probe,
                                                         MonoTime now) const;

    // A table's answers are then ignored for the time `lasts`.
    [[nodiscard]] std::vector<Verdict> on_deadline(MonoTime now, Duration lasts,
                                                   std::vector<SendHolderQuestion>& questions);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Table {
        MonoTime until{};
        bool takes_any_mac = false;
    };

    std::map<PlacedAddress, HolderTrial> trials_;
    std::map<std::pair<PlacedAddress, MacAddress>, Table> tables_;
};

}  // namespace hb::comm
