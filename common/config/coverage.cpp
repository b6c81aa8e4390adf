#include "common/config/coverage.hpp"

#include <algorithm>

#include "common/config/address_spec.hpp"

namespace hb::config {

namespace {

// ARP can ask for it.
bool has_address(const Group& group) {
    return std::ranges::any_of(group.resources, [](const Resource& resource) {
        return is_address_type(resource.type) && resource.type != kRoutedType;
    });
}

}  // namespace

Uncovered uncovered(const Settings& settings, NodeId self, const Group& group) {
    if (has_address(group) || settings.nodes.size() != 2 ||
        settings.fencing.covers(self, node_id(1 - rank(self))))
        return Uncovered::kNothing;
    if (!settings.witness) return Uncovered::kCut;
    return settings.watchdog.empty() ? Uncovered::kFreeze : Uncovered::kNothing;
}

bool may_run_twice(const Settings& settings, NodeId self, const Group& group, bool no_arp) {
    if ((has_address(group) && !no_arp) || settings.witness || settings.has_quorum()) return false;
    for (std::size_t peer = 0; peer < settings.nodes.size(); ++peer)
        if (peer != rank(self) && !settings.fencing.covers(self, node_id(peer))) return true;
    return false;
}

}  // namespace hb::config
