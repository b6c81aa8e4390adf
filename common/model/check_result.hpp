// CheckResult: how one run of a health check has ended.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/fields.hpp"

namespace hb::health {

// What a server does that has not taken the connection of a `service` check in time.
enum class Stall : std::uint8_t {
    kNone,    // the check has ended in another way
    kHangs,   // it has no clients, or neglects them
    kQuiet,   // it has clients, and none of them wants anything
    kServes,  // it is full
};
HB_VALUES(Stall, kNone, kServes)

struct CheckResult {
    std::string problem;   // empty: it passed
    bool is_known = true;  // false: the problem kept it from being made, and says nothing of groups
    std::string output;    // of a program that passed: its one line for people
    std::uint32_t http_status = 0;  // of a complete answer
    Stall stall = Stall::kNone;     // `problem` says the same for people
};

}  // namespace hb::health
