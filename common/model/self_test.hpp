// What hb-resource and its hb-selftest say to each other, one datagram at a time (H1). Both come
// from the same program file.
#pragma once

#include <cstdint>

namespace hb {

enum class SelfTest : std::uint8_t {
    kRead,    // of the state directory; nothing is written
    kWrite,   // of the state directory
    kVolume,  // a write that leaves no file behind
    kDevice,  // a read of a block device
};

// Both are values of errno, or 0.
struct SelfTestResult {
    int disk = 0;
    int process = 0;
};

}  // namespace hb
