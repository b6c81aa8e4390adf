// Scripted histories of a database whose recoveries and checkpoints take longer than the time
// limits (D28 to D30), of the move to a third copy (D31), and of a force that cannot take effect
// (D12).
#pragma once

#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

[[nodiscard]] Profile data_recovery_is_long();
[[nodiscard]] Profile data_checkpoint_is_long();
[[nodiscard]] Profile data_large_primary_crashes();
[[nodiscard]] Profile data_crashes_in_maintenance();
[[nodiscard]] Profile data_moves_to_third_copy();
[[nodiscard]] Profile data_is_forced_without_vote();
[[nodiscard]] Profile forced_data_fails_to_start();

}  // namespace hb::sim::profiles
