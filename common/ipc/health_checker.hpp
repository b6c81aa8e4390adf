// hb-health and its checkers, as values: the processes that make the checks of other users. A
// checker makes those that it was started with, and no others, whatever it is told.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "common/base/fields.hpp"
#include "common/model/check_result.hpp"

namespace hb::ipc {

struct MakeCheck {
    std::uint64_t id = 0;
    std::string line;  // as of ha.cf, in its canonical form
    HB_MESSAGE(MakeCheck, make_check, HB_F(id, Given{}), HB_F(line, Name{limits::kChannelBytes}))
};
using HealthToChecker = std::variant<MakeCheck>;

// The answer, within the check's timeout.
struct CheckMade {
    std::uint64_t id = 0;
    std::string problem;   // empty: it passed
    bool is_known = true;  // false: the problem kept it from being made
    std::string output;    // of a program that passed
    std::uint32_t http_status = 0;
    health::Stall stall = health::Stall::kNone;
    HB_MESSAGE(CheckMade, check_made, HB_F(id, Given{}), HB_F(problem), HB_F(is_known),
               HB_F(output), HB_F(http_status), HB_F(stall))
};
using CheckerToHealth = std::variant<CheckMade>;

}  // namespace hb::ipc
