// What another release cannot do, so that hactl and the status can refuse or warn in time. A node
// whose version is not known is taken for a current one.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "common/model/release.hpp"

namespace hb {

[[nodiscard]] inline bool is_older(const Release& release, const std::string& version) {
    return ::strverscmp(release.version.c_str(), version.c_str()) < 0;
}

[[nodiscard]] inline bool is_same_release(const Release& one, const Release& other) {
    return one.version == other.version;
}

// A version as the witness tells it: 1.2.3 is 1002003. What follows the three numbers is ignored.
[[nodiscard]] constexpr std::uint32_t release_number(std::string_view version) {
    std::uint32_t number = 0;
    for (int part = 0; part < 3; ++part) {
        std::uint32_t value = 0;
        for (; !version.empty() && version.front() >= '0' && version.front() <= '9';
             version.remove_prefix(1))
            value = 10 * value + static_cast<std::uint32_t>(version.front() - '0');
        number = 1000 * number + value;
        if (version.starts_with('.')) version.remove_prefix(1);
    }
    return number;
}

// Whether a witness that tells this number, or none, is older than the node that has heard it.
[[nodiscard]] inline bool is_witness_older(std::uint32_t told, const Release& node) {
    return told < release_number(node.version);
}

// A node of an earlier release is still heard, and still takes part in failovers. Nothing else is
// promised beside it.
inline constexpr const char* kOldestRelease = "0.5.0";
[[nodiscard]] inline bool is_too_old(const Release& release) {
    return !release.version.empty() && is_older(release, kOldestRelease);
}

// Whether a shared disk waits for a proof, and both spellings of a DRBD resource are the same.
[[nodiscard]] inline bool waits_for_proof(const Release& release) {
    return release.version.empty() || !is_older(release, "0.6.0");
}

// Whether it also does so behind a mount unit.
[[nodiscard]] inline bool waits_for_mount_units(const Release& release) {
    return release.version.empty() || !is_older(release, "0.7.0");
}

}  // namespace hb
