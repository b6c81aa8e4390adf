// The verdict in the words of Nagios and Icinga: one line, performance data, an exit code.
// https://nagios-plugins.org/doc/guidelines.html
#pragma once

#include <cstdint>
#include <string>

#include "common/model/cluster_status.hpp"

namespace hb::hactl {

enum class NagiosState : std::uint8_t { kOk = 0, kWarning = 1, kCritical = 2, kUnknown = 3 };

struct NagiosAnswer {
    NagiosState state = NagiosState::kUnknown;
    std::string text;
};
// Critical: clients are without a service, or a group may have two owners.
[[nodiscard]] NagiosAnswer nagios(const ClusterStatus& status);

// The suite does not answer: critical, since nothing here takes over.
[[nodiscard]] NagiosAnswer nagios_without_status(const std::string& why);

}  // namespace hb::hactl
