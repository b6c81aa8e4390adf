// The suite's standing answer for the fence-peer handler, in one file for each resource. The files
// are gone after a boot, so that no answer outlives the state of the kernel that it was given for.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/model/mirror.hpp"

namespace hb::drbd {

[[nodiscard]] std::optional<PeerVerdict> read_verdict(const std::string& resource);
[[nodiscard]] Result<void> write_verdict(const std::string& resource, PeerVerdict verdict);

}  // namespace hb::drbd
