// Preparation: calls the driver's action `prepare` before a planned stop or a restart of the
// primary (D29). The call runs beside all other actions, so the primary can still drop its replica.
// However the call ends, the stop may begin then.
#pragma once

#include <cstdint>
#include <optional>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

class Preparation {
  public:
    // systemd gives a shutdown 30 minutes, and the stop needs some of them.
    static constexpr Duration kLongest = 10min;

    void take(const DriverAdvanced& advanced);
    void take(const DriverDone& done, const DataFacts& facts, DataOutput& out);
    // A preparation that is no longer wanted is cancelled, and does not count for the next stop.
    void act(bool is_wanted, const DataFacts& facts, DataOutput& out);

    [[nodiscard]] bool is_over(MonoTime now) const { return now >= ends_at_; }
    [[nodiscard]] bool is_running() const { return call_.has_value(); }
    [[nodiscard]] const DataWork& work() const { return work_; }
    [[nodiscard]] MonoTime next_deadline() const { return ends_at_; }

  private:
    std::optional<std::uint64_t> call_;
    bool is_cancelled_ = false;
    MonoTime ends_at_ = kForever;  // kForever: none has begun
    DataWork work_;
};

}  // namespace hb::resource
