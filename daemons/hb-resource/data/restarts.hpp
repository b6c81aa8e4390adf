// Restarts: whose turn it is when the servers of a database have to be restarted (D26). A wish
// names a running server, so it is fulfilled once, whichever node or process repeats it.
#pragma once

#include <cstdint>
#include <vector>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/lib/shared/data/driver.hpp"

namespace hb::resource {

class Restarts {
  public:
    // An admin wants all servers restarted that run now.
    void ask(const DataFacts& facts, const DataServer& own);
    // Forgets the wishes that are fulfilled, and those that the admin no longer expects.
    void judge(const DataFacts& facts, const DataServer& own);

    [[nodiscard]] const std::vector<std::uint64_t>& asked() const { return asked_; }
    [[nodiscard]] bool is_turn_of_replica(const DataFacts& facts, const DriverStatus& own) const;
    [[nodiscard]] bool is_turn_of_primary(const DataFacts& facts, const DriverStatus& own) const;

  private:
    [[nodiscard]] bool is_asked(const DataFacts& facts, const DataServer& server) const;
    [[nodiscard]] bool is_wanted(const DataFacts& facts, const DataServer& own) const;

    std::vector<std::uint64_t> asked_;
    MonoTime asked_until_ = kNever;
};

}  // namespace hb::resource
