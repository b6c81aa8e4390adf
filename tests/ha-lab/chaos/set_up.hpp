// Configures the cluster of a history as a user does: `hactl init` and `hactl join` write the
// files, and the admin then adds lines and shortens times. It starts no suite.
#pragma once

#include <array>
#include <string>

#include "tests/ha-lab/chaos/plan.hpp"
#include "tests/ha-lab/chaos/programs.hpp"
#include "tests/ha-lab/lab/witness_host.hpp"

namespace hb::chaos {

inline constexpr const char* kHaCfPath = "/etc/ha.d/ha.cf";
inline constexpr const char* kGroupsPath = "/etc/ha.d/haresources";
inline constexpr const char* kKeysPath = "/etc/ha.d/authkeys";
inline constexpr std::array kConfigurationFiles = {kHaCfPath, kGroupsPath, kKeysPath};

// `witness` may be null. Throws LabError if a command fails.
void set_up(lab::Cluster& cluster, const Plan& plan, const Programs& programs,
            lab::WitnessHost* witness);

// The newest `hactl join` that was printed for the admin to copy, from that mark of the log on.
[[nodiscard]] std::string invitation_since(const lab::LogBook& log, std::size_t mark);

}  // namespace hb::chaos
