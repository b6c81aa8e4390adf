// Whether an admin may take a step with replicated data on this node, and what is at stake then.
#pragma once

#include <string>

#include "common/base/result.hpp"
#include "common/ipc/admin.hpp"
#include "daemons/hb-resource/data/data_facts.hpp"

namespace hb::resource {

// Returns the sentences that the admin reads first, or the refusal.
[[nodiscard]] Result<std::string> stake_of(ipc::RequestKind step, const DataFacts& facts,
                                           const DataReport& own);

}  // namespace hb::resource
