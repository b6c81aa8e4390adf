// What no configured evidence protects from running twice.
#pragma once

#include "common/config/settings.hpp"

namespace hb::config {

// When two nodes may both run a group that has no address: then the network cannot be asked for it.
enum class Uncovered : std::uint8_t {
    kNothing,
    kCut,     // they lose sight of each other, and neither a witness nor a fence device decides
    kFreeze,  // its node does not run, so it cannot let go: that takes fencing or a watchdog
};
[[nodiscard]] Uncovered uncovered(const Settings& settings, NodeId self, const Group& group);

// Whether nodes that lose sight of each other may both run the group, in a cluster of any size.
// `no_arp`: its addresses are on interfaces without neighbours, so they are no evidence.
[[nodiscard]] bool may_run_twice(const Settings& settings, NodeId self, const Group& group,
                                 bool no_arp);

// Whether a node that is cut off stops its groups by itself (L2, L3, Q7).
[[nodiscard]] bool lets_go_when_cut_off(const Settings& settings);
// The time that it has for this (L4).
[[nodiscard]] Duration stop_allowance(const Settings& settings);
// Whether a peer would take over after that time, without knowing that `node` is off.
[[nodiscard]] bool relies_on_timely_stop(const Settings& settings, NodeId node);
// Whether a late stop does harm although the addresses are removed in time (L11).
[[nodiscard]] bool is_harmed_by_late_stop(const Group& group);

// Whether the group has a disk that only an orderly stop or a power-off releases (H5).
[[nodiscard]] bool has_shared_disk(const Group& group);

}  // namespace hb::config
