// The file `restarts` of the run directory keeps the times of restarts in place while hb-resource
// is restarted itself. Each line has a key and a time of the monotonic clock in nanoseconds. A file
// that is missing or damaged only gives a failing service more tries, so errors are ignored.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/base/time.hpp"

namespace hb::resource {

[[nodiscard]] std::multimap<std::uint64_t, MonoTime> read_restarts(const std::string& run_dir);
void write_restarts(const std::string& run_dir, const std::multimap<std::uint64_t, MonoTime>& all);

}  // namespace hb::resource
