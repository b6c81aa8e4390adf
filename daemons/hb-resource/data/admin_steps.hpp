// Whether an admin may rebuild the copy on this node, or make it the only member (D12), and what is
// at stake then. Each function returns the sentences that the admin reads first, or the refusal.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"

namespace hb::resource {

[[nodiscard]] Result<std::string> stake_of_rebuild(const DataFacts& facts, const DataReport& own);
[[nodiscard]] Result<std::string> stake_of_force(const DataFacts& facts, const DataReport& own);

}  // namespace hb::resource
