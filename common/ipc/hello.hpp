// The first message of every channel and of the control socket, both ways.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/fields.hpp"

namespace hb::ipc {

// The version of all interfaces between the processes of one host, which are installed together.
// Between nodes the frame header has its own.
inline constexpr std::uint32_t kProtocolVersion = 1;

struct Hello {
    std::string program;  // "hb-comm"
    std::uint32_t protocol = kProtocolVersion;
    std::uint32_t pid = 0;  // for logs; SO_PEERCRED is what counts
    HB_FIELDS(Hello, HB_F(program, Name{limits::kNodeNameBytes}), HB_F(protocol), HB_F(pid))
};
// Processes of one host are of one build.
inline std::string fault(const Hello& hello) {
    if (hello.protocol == kProtocolVersion) return {};
    return "protocol: " + hello.program + " speaks version " + std::to_string(hello.protocol) +
           ", this is version " + std::to_string(kProtocolVersion);
}

}  // namespace hb::ipc
