// Profiles for hosts that are half alive (H1 to H8, D25).
#pragma once

#include "tests/sim/data_scripts.hpp"
#include "tests/sim/scenario.hpp"

namespace hb::sim::profiles {

// One group with an address and a service, which runs on node a when the script begins.
[[nodiscard]] Profile plain_service(Arbiter arbiter, DataScript script);
void expect_owner(Cluster& cluster, NodeId node);
void expect_no_move(Cluster& cluster, NodeId owner, Duration length);

[[nodiscard]] Profile sick_primary();
[[nodiscard]] Profile sick_primary_with_witness();
[[nodiscard]] Profile sick_replica();
[[nodiscard]] Profile sick_volume();
[[nodiscard]] Profile sick_primary_without_arbiter();
[[nodiscard]] Profile sick_owner();
[[nodiscard]] Profile sick_owner_that_serves();
[[nodiscard]] Profile sick_owner_that_cannot_kill();
[[nodiscard]] Profile sick_everywhere();
[[nodiscard]] Profile sick_during_a_start();
[[nodiscard]] Profile owner_loses_its_route();
[[nodiscard]] Profile owner_pauses();

}  // namespace hb::sim::profiles
