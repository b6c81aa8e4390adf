// Chores: calls the driver's action `tend` when its status asks for that. The call runs beside all
// other actions, so that it delays no takeover and no rejoin.
#pragma once

#include <cstdint>
#include <optional>

#include "daemons/hb-resource/data/data_facts.hpp"
#include "daemons/hb-resource/data/local_copy.hpp"

namespace hb::resource {

class Chores {
  public:
    void see(const DriverStatus& status);
    // A node that leaves now asks for no more status, and may have WAL that no archive has.
    void primary_has_ended() { is_due_ = is_last_due_ = is_known_; }
    // Returns true if the call has worked, so that the status may say something new.
    [[nodiscard]] bool take(const DriverDone& done, const DataFacts& facts, DataOutput& out);
    void act(const DataFacts& facts, const LocalCopy& copy, DataOutput& out);

    [[nodiscard]] bool is_running() const { return call_.has_value(); }
    [[nodiscard]] bool delay_leaving(MonoTime now) const {
        return call_ && now < leaves_at_.value_or(kForever);
    }
    [[nodiscard]] MonoTime next_deadline() const {
        return call_ ? leaves_at_.value_or(kForever) : kForever;
    }

  private:
    std::optional<std::uint64_t> call_;
    std::optional<MonoTime> leaves_at_;
    MonoTime rests_until_ = kNever;
    bool is_known_ = false;  // the driver has this action
    bool is_due_ = false;
    bool is_last_due_ = false;
    bool has_failed_ = false;
};

}  // namespace hb::resource
