// Everything that one daemon says to another, as values. The type names both.
#pragma once

#include <variant>

#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/fence_resource.hpp"
#include "common/ipc/health_membership.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/ipc/membership_ipfail.hpp"
#include "common/ipc/membership_resource.hpp"

namespace hb::ipc {

using Message = std::variant<CommToMembership, MembershipToComm, CommToResource, ResourceToComm,
                             MembershipToResource, ResourceToMembership, MembershipToIpfail,
                             IpfailToMembership, ResourceToFence, FenceToResource, HealthToResource,
                             HealthToMembership, ResourceToHealth>;

}  // namespace hb::ipc
