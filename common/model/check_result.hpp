// CheckResult: how one run of a health check has ended.
#pragma once

#include <cstdint>
#include <string>

namespace hb::health {

struct CheckResult {
    std::string problem;   // empty: it passed
    bool is_known = true;  // false: the problem kept it from being made, and says nothing of groups
    std::string output;    // of a program that passed: its one line for people
    bool lacks_port = false;        // it passed only because the unit runs; `output` says so
    std::uint32_t http_status = 0;  // of a complete answer
};

}  // namespace hb::health
