#include "common/config/coverage.hpp"

#include <algorithm>

#include "common/config/address_spec.hpp"
#include "common/model/probe_window.hpp"

namespace hb::config {

namespace {

// ARP can ask for it.
bool has_address(const Group& group) {
    return std::ranges::any_of(group.resources, [](const Resource& resource) {
        return is_address_type(resource.type) && resource.type != kRoutedType;
    });
}

// The built-in agent, the OCF agent, or a mount unit of systemd.
bool mounts_something(const Resource& resource) {
    if (resource.type == "Filesystem" || resource.word.ends_with(".mount")) return true;
    return resource.type == "ocf" && !resource.args.empty() &&
           (":" + resource.args.front()).ends_with(":Filesystem");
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

bool lets_go_when_cut_off(const Settings& settings) {
    return settings.has_quorum() || settings.witness ||
           (!settings.pings.empty() && settings.isolation_stop);
}

Duration stop_allowance(const Settings& settings) {
    return settings.deadtime - lease_length(settings.deadtime) + settings.handover;
}

bool relies_on_timely_stop(const Settings& settings, NodeId node) {
    if (!lets_go_when_cut_off(settings) || settings.watchdog_evidence) return false;
    for (std::size_t peer = 0; peer < settings.nodes.size(); ++peer)
        if (peer != rank(node) && !settings.fencing.covers(node_id(peer), node)) return true;
    return false;
}

bool is_harmed_by_late_stop(const Group& group) {
    return std::ranges::any_of(group.resources, mounts_something) ||
           std::ranges::none_of(group.resources, is_address_type, &Resource::type);
}

bool has_shared_disk(const Group& group) {
    return std::ranges::any_of(group.resources, [](const Resource& resource) {
        return mounts_something(resource) || resource.type == "LVM" || resource.type == "Raid1" ||
               resource.type == "drbddisk";
    });
}

}  // namespace hb::config
