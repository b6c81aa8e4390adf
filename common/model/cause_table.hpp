// The table of causes (cause.hpp). It alone says what kind of ground each one is. Pure.
#pragma once

#include <cstdint>

#include "common/model/cause.hpp"

namespace hb {

enum class Ground : std::uint8_t {
    kHarmless,  // a plan, or a step on the way: a move for it is no outage
    kReach,     // clients were served better elsewhere, and such moves are paced (T4)
    kFailure,
};

struct CauseRow {
    CauseKind kind{};
    Ground ground{};
    const char* word = "";
    const char* sentence = "";
};
[[nodiscard]] const CauseRow& cause_row(CauseKind kind);

}  // namespace hb
