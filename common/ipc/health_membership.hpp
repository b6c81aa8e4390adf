// hb-health to hb-membership, as values: what its checks say, for the other nodes' admins.
#pragma once

#include <variant>

#include "common/model/checks_topic.hpp"

namespace hb::ipc {

using HealthToMembership = std::variant<ChecksTopic>;

}  // namespace hb::ipc
