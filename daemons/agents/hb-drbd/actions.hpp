// The actions of the driver for DRBD (docs/interfaces/drivers.md). Each may be repeated, and killed
// at any instant.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "daemons/agents/hb-drbd/events.hpp"

namespace hb::drbd {

// ---- These change nothing, and return what is to be printed.
[[nodiscard]] Result<std::string> status_of(const std::string& instance);
[[nodiscard]] Result<std::string> check_options(const Words& resources);
// Returns when the state is no longer the one that `known` names.
[[nodiscard]] Result<void> watch(const Words& resources, const std::string& known);

// ---- These act on one resource.
[[nodiscard]] Result<void> bring_up(const std::string& resource);
[[nodiscard]] Result<void> give_verdict(const std::string& resource, PeerVerdict verdict);
[[nodiscard]] Result<void> promote(const std::string& resource, bool by_force);
[[nodiscard]] Result<void> demote(const std::string& resource);
[[nodiscard]] Result<void> outdate(const std::string& resource, bool may_disconnect);
[[nodiscard]] Result<void> abandon(const std::string& resource);
[[nodiscard]] Result<void> rejoin(const std::string& resource);

}  // namespace hb::drbd
