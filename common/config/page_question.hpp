// The nodes remember which checks have ever passed. A check's front page counts as one more.
#pragma once

#include <cstdint>

#include "common/config/settings.hpp"

namespace hb::config {

[[nodiscard]] inline std::uint64_t page_question_of(const HealthCheck& check) {
    return question_of(check) + 1;
}

}  // namespace hb::config
