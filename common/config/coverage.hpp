// How a service is checked, and which of its faults go unnoticed, as far as the files tell. This is
// only ever shown: a blind spot is a remark, and no problem. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/config/services.hpp"

namespace hb::config {

// From the weakest to the strongest.
enum class CheckedBy : std::uint8_t {
    kNothing,     // its unit only pulls in another one
    kStatus,      // systemd, the engine or the agent says that it runs
    kListener,    // its port is open
    kQueue,       // no client is kept waiting to be accepted
    kConnection,  // it takes a test connection
    kDns,         // it answers a DNS query
    kRequest,     // it passes an http, https or dns check
    kDriver       // of replicated data
};

enum class BlindSpot : std::uint8_t {
    kDeath,
    kHang,
    kIdleHang,  // a hang while no client connects, as on a standby
    kRefusal,   // it accepts clients, and then turns them away
    kBackends
};

// These words are members of `hactl check --json`.
[[nodiscard]] const char* keyword_of(CheckedBy how);
[[nodiscard]] const char* keyword_of(BlindSpot spot);

struct Coverage {
    CheckedBy how = CheckedBy::kStatus;
    std::vector<BlindSpot> blind_spots = {};
    std::string text = {};  // whole sentences, which name the service

    [[nodiscard]] bool misses(BlindSpot spot) const;
};
[[nodiscard]] Coverage coverage_of(const Settings& settings, const Group& group,
                                   const Service& service);
// Only the host knows that a unit is such a wrapper.
[[nodiscard]] Coverage coverage_of_wrapper(const Service& service);

}  // namespace hb::config
