// The orders of admins that outlast a reboot (O2). This is the content of the state file `orders`.
#pragma once

#include <cstdint>
#include <vector>

#include "common/model/cluster_state.hpp"
#include "common/model/node_set.hpp"

namespace hb {

// The name of a group may contain a password, so only fingerprints are stored.
struct GroupOrders {
    std::uint64_t name = 0;
    std::uint64_t label = 0;  // 0: the group has none
    RunOrder run;
    Maintenance maintenance;
    NodeSet keepers = {};  // M4: the other nodes that hold the group
    HB_FIELDS(GroupOrders, HB_F(name), HB_F(label), HB_F(run, OrNone{}),
              HB_F(maintenance, OrNone{}), HB_F(keepers))
};

struct Orders {
    static constexpr std::size_t kMostGroups = 2 * limits::kGroups;

    bool standby = false;
    std::vector<GroupOrders> groups;  // also of removed groups; the latest change comes last
    HB_FIELDS(Orders, HB_F(standby), HB_F(groups, Most{kMostGroups}))
};

}  // namespace hb
