// Everything that one daemon says to another, as values. The type names both.
#pragma once

#include <variant>

#include "common/base/ipc/comm_membership.hpp"
#include "common/base/ipc/comm_resource.hpp"
#include "common/base/ipc/fence_resource.hpp"
#include "common/base/ipc/health_membership.hpp"
#include "common/base/ipc/health_resource.hpp"
#include "common/base/ipc/membership_ipfail.hpp"
#include "common/base/ipc/membership_resource.hpp"

namespace hb::ipc {

using Message = std::variant<CommToMembership, MembershipToComm, CommToResource, ResourceToComm,
                             MembershipToResource, ResourceToMembership, MembershipToIpfail,
                             IpfailToMembership, ResourceToFence, FenceToResource, HealthToResource,
                             HealthToMembership, ResourceToHealth>;

}  // namespace hb::ipc
