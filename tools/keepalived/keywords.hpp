// The end of an import: each word that nothing has taken is reported with its line. Known keywords
// get a reason. Pure.
#pragma once

#include "tools/keepalived/ledger.hpp"

namespace hb::keepalived {

void report_rest(const ConfTree& conf, Ledger& ledger);

}  // namespace hb::keepalived
