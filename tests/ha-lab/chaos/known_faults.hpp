// `ha-lab chaos --known-faults`: shows that the judges can fail. Each script has to break its
// release in the way that it names, and has to pass with the programs of the build.
#pragma once

#include "tests/ha-lab/chaos/campaign.hpp"

namespace hb::chaos {

// Prints and returns as run_campaign() does. Throws std::invalid_argument if a release is missing.
[[nodiscard]] int find_known_faults(const CampaignOptions& options);

}  // namespace hb::chaos
