// The SCSI commands for the reservation of a shared disk (G19). Any of them can hang with the disk.
#pragma once

#include <string>
#include <vector>

#include "common/model/reservation.hpp"

namespace hb::reserve {

// Takes the category into which libsgutils has sorted the storage's answer.
[[nodiscard]] DiskResult result_of(int category);

// `paths` are the devices of one group.
[[nodiscard]] DiskAnswer carry_out(const DiskOrder& order, const std::vector<std::string>& paths);

// What an admin has to know before the suite goes: empty, or how to clear its reservation.
[[nodiscard]] std::string tell_of_reservation(const std::string& path);

}  // namespace hb::reserve
