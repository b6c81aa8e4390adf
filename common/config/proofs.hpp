// Which proof that another node has let go of a group suffices for which kind of group. The gate,
// `hactl check` and the status all ask this one table (docs/reference/promises.md). Pure.
#pragma once

#include <cstdint>

#include "common/config/settings.hpp"

namespace hb::config {

struct Proofs {
    bool address = false;      // no host answers for the group's addresses (G8)
    bool majority = false;     // a vote or a quorum obliges the node to stop its groups (L2, Q7)
    bool watchdog = false;     // ... and its watchdog has reset it if it could not (G5, G13)
    bool fencing = false;      // a fence device or an admin has confirmed that it is off (G5)
    bool reservation = false;  // the storage refuses its writes (G19)

    // Such a proof holds also for a node that is frozen, or cannot stop a resource.
    [[nodiscard]] bool show_host_off() const { return watchdog || fencing; }
};

enum class GroupKind : std::uint8_t {
    kWithAddress,     // for which ARP or NDP can ask
    kWithoutAddress,  // routed addresses are none
    kSharedDisk,
    kReplicatedData,  // the right to acknowledge a write (D5), whatever else the group has
};

// Whether one of these proofs is enough.
[[nodiscard]] bool suffice(const Proofs& proofs, GroupKind kind);

// `no_arp`: the group's addresses are on interfaces without neighbours, so they are no evidence.
[[nodiscard]] GroupKind kind_of(const Group& group, bool no_arp = false);

// G18: the group has no address of any kind, and no data whose own rules would protect it.
[[nodiscard]] bool asks_for_hosts(const Settings& settings, const Group& group);

// The proofs that the configuration gives every other node against `node`.
[[nodiscard]] Proofs proofs_against(const Settings& settings, NodeId node);
// The proofs that it gives against every node.
[[nodiscard]] Proofs configured_proofs(const Settings& settings);

// Whether a node that is cut off stops its groups by itself (L2, L3, Q7).
[[nodiscard]] bool lets_go_when_cut_off(const Settings& settings);
// The time that it has for this (L4).
[[nodiscard]] Duration stop_allowance(const Settings& settings);

}  // namespace hb::config
