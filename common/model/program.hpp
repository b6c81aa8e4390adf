// The suite's own programs, by name.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/fields.hpp"

namespace hb::ipc {

// A process that ends with this exit code is not started again (as Heartbeat has it); when it is
// one of the suite's daemons, the suite ends.
inline constexpr int kNeverAgain = 100;

enum class Program : std::uint8_t {
    kMaster = 1,
    kComm,
    kMembership,
    kResource,
    kIpfail,
    kFence,
    kHealth
};
HB_VALUES(Program, kMaster, kHealth)
[[nodiscard]] const char* to_string(Program p);  // "hb-comm"
[[nodiscard]] std::optional<Program> program_of(std::string_view name);

}  // namespace hb::ipc
