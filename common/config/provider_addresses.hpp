// Which resources move an address through a provider's API (docs/guide/providers.md): the built-in
// agent ProviderAddress, and the scripts and OCF agents that a `provider_address` line names.
#pragma once

#include <string_view>

#include "common/config/diagnostic.hpp"
#include "common/config/settings.hpp"

namespace hb::config {

inline constexpr std::string_view kProviderAddressType = "ProviderAddress";

[[nodiscard]] bool is_provider_address(const Settings& settings, const Resource& resource);

// Refuses a line that names a resource whose failure to stop must never be ignored, and warns of a
// known agent of a provider that no line names.
void check_provider_addresses(const Settings& settings, Diagnostics& diagnostics);

}  // namespace hb::config
