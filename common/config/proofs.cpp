#include "common/config/proofs.hpp"

#include <algorithm>
#include <array>

#include "common/config/provider_addresses.hpp"
#include "common/config/resolved.hpp"
#include "common/config/shared_disks.hpp"
#include "common/model/probe_window.hpp"

namespace hb::config {

namespace {

// One row for each GroupKind. A reset proves nothing about replicated data, because the node may
// boot, and go on with its own record.
constexpr auto kSufficientProofs = std::to_array<Proofs>({
    {.address = true, .majority = true, .watchdog = true, .fencing = true},
    {.address = false, .majority = true, .watchdog = true, .fencing = true},
    {.address = false, .majority = false, .watchdog = true, .fencing = true, .reservation = true},
    {.address = false, .majority = true, .watchdog = false, .fencing = true},
});

}  // namespace

bool suffice(const Proofs& proofs, GroupKind kind) {
    const Proofs& row = kSufficientProofs.at(static_cast<std::size_t>(kind));
    return (proofs.address && row.address) || (proofs.majority && row.majority) ||
           (proofs.watchdog && row.watchdog) || (proofs.fencing && row.fencing) ||
           (proofs.reservation && row.reservation);
}

GroupKind kind_of(const Group& group, bool no_arp) {
    if (!shared_disks(group).empty()) return GroupKind::kSharedDisk;
    return !no_arp && std::ranges::contains(group.resources, ResourceRole::kAddress, role_of)
               ? GroupKind::kWithAddress
               : GroupKind::kWithoutAddress;
}

bool asks_for_hosts(const Settings& settings, const Group& group) {
    return shared_disks(group).empty() &&
           std::ranges::none_of(group.resources, [&](const Resource& resource) {
               return is_address(resource) || is_provider_address(settings, resource) ||
                      role_of(resource) == ResourceRole::kReplicated;
           });
}

Proofs proofs_against(const Settings& settings, NodeId node) {
    Proofs proofs{.address = true,
                  .majority = settings.witness || settings.has_quorum(),
                  .watchdog = settings.watchdog_evidence,
                  .fencing = true};
    for (std::size_t by = 0; by < settings.nodes.size(); ++by)
        if (by != rank(node) && !settings.fencing.covers(node_id(by), node)) proofs.fencing = false;
    return proofs;
}

Proofs configured_proofs(const Settings& settings) {
    Proofs proofs = proofs_against(settings, node_id(0));
    for (std::size_t node = 1; node < settings.nodes.size(); ++node)
        proofs.fencing = proofs.fencing && proofs_against(settings, node_id(node)).fencing;
    return proofs;
}

bool lets_go_when_cut_off(const Settings& settings) {
    return settings.has_quorum() || settings.witness ||
           (!settings.pings.empty() && settings.isolation_stop);
}

Duration stop_allowance(const Settings& settings) {
    return settings.deadtime - lease_length(settings.deadtime) + settings.handover;
}

}  // namespace hb::config
