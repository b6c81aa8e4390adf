// What status shows, from what the parts know.
#pragma once

#include "daemons/hb-membership/views/judging.hpp"
#include "daemons/hb-membership/views/membership_core.hpp"
#include "daemons/hb-membership/views/peer.hpp"
#include "daemons/hb-membership/views/replication.hpp"
#include "daemons/hb-membership/views/views.hpp"

namespace hb::membership {

[[nodiscard]] StatusView make_status(const MembershipSettings& settings, const Peers& peers,
                                     const Judging& judging, const Views& views,
                                     const Replication& own);

}  // namespace hb::membership
