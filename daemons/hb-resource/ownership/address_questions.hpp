// AddressQuestions: which addresses the network is asked for on our behalf, since when, and what
// hb-comm said of them (G8). Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/ip_address.hpp"
#include "common/base/time.hpp"
#include "common/ipc/comm_resource.hpp"

namespace hb::resource {

class AddressQuestions {
  public:
    // From now on these are asked for; `sorted`. What was asked for before goes on without a break,
    // unless hb-comm is another.
    void ask_for(const std::vector<PlacedAddress>& sorted, bool by_another, MonoTime now);

    // What hb-comm says. A window that ended more than `late` ago counts when all that waits in the
    // channel was read: behind it may stand an answer, or a rival's question (G9). An answer
    // outlives the hb-comm that heard it, unless it came from one of `switches`.
    void note(const ipc::ProbeStatus& status, Duration late, const std::set<MacAddress>& switches,
              MonoTime now);
    // As if its holder had answered then.
    void count_as_answered(const PlacedAddress& where, MonoTime when);
    void all_read();
    [[nodiscard]] bool has_unread() const { return !quiet_but_late_.empty(); }
    // What hb-comm did not see proves nothing; what it saw does: an answer holds for d (G8).
    void forget_silence();

    // What is known of it. One that was never spoken of is taken to be on a cable.
    [[nodiscard]] ipc::ProbeStatus known_of(const PlacedAddress& where) const;
    [[nodiscard]] std::optional<MonoTime> answered(const PlacedAddress& where) const;
    // None: it is not asked for.
    [[nodiscard]] std::optional<MonoTime> asked_since(const PlacedAddress& where) const;
    // Since when all of them are. None: not all are.
    [[nodiscard]] std::optional<MonoTime> asked_since(const std::vector<PlacedAddress>& all) const;

  private:
    std::map<PlacedAddress, ipc::ProbeStatus> known_;
    std::map<PlacedAddress, MonoTime> quiet_but_late_;  // ends of windows that do not count yet
    std::map<PlacedAddress, MonoTime> asked_since_;
};

}  // namespace hb::resource
