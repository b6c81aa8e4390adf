// The processor time that this process has used. Programs pace their costly work by it.
#pragma once

#include <sys/resource.h>

#include "common/base/time.hpp"

namespace hb::runtime {

[[nodiscard]] inline Duration processor_time() {
    rusage used{};
    ::getrusage(RUSAGE_SELF, &used);
    return std::chrono::seconds(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
           std::chrono::microseconds(used.ru_utime.tv_usec + used.ru_stime.tv_usec);
}

}  // namespace hb::runtime
