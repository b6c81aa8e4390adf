#include "common/config/checks/check_traps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/checks/check_addresses.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/fence_types.hpp"
#include "common/config/host/fstab.hpp"
#include "common/config/lexer.hpp"
#include "common/config/proofs.hpp"
#include "common/config/regroup.hpp"
#include "common/config/resolved.hpp"
#include "common/config/shared_disks.hpp"
#include "common/model/routing.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::config {
namespace {

void check_fstab(const Settings& settings, const std::string& fstab, Diagnostics& to) {
    // One for each BootMount::Cure.
    constexpr auto kCures = std::to_array<std::string_view>(
        {"Each node turns it into a comment when ha-suite loads this configuration",
         "Each node adds the option noauto when ha-suite loads this configuration",
         "Correct or remove that line, and run 'systemctl daemon-reload'",
         "Remove that line, or keep it from being mounted at boot"});
    for (const BootMount& mount : boot_mounts(settings, fstab))
        to.warning(mount.at,
                   fmt::format("{}:{} takes effect even while another node runs this group: {}. {}",
                               kFstab, mount.line, mount.why,
                               kCures.at(static_cast<std::size_t>(mount.cure))));
}

// A list with ranges is the admin's own work, and may well cover the address.
void check_prefix_list(const Group& group, const std::string& frr, Diagnostics& to) {
    std::string list;
    for (const std::string_view line : split(frr, '\n'))
        if (line.starts_with("ip") && line.contains(" prefix-list ha-suite ")) list += line;
    if (list.empty() || list.contains(" le ") || list.contains(" ge ") || list.contains(" any"))
        return;
    for (const IpAddress& address : routed_addresses(group))
        if (!list.contains(" " + host_prefix(address)))
            to.warning(
                group.position,
                fmt::format("FRR will not announce {}, which its prefix list lacks. Run on every "
                            "node: vtysh -c configure -c '{} prefix-list ha-suite permit {}' -c "
                            "end -c write",
                            address.to_string(), address.is_v4() ? "ip" : "ipv6",
                            host_prefix(address)));
}

void check_console(const Medium& link, const std::string& consoles, Diagnostics& to) {
    for (const std::string_view line : split(consoles, '\n'))
        if (link.interface == fmt::format("/dev/{}", line.substr(0, line.find(' '))))
            to.warning(link.position,
                       fmt::format("serial: {} is also the kernel's console, whose messages and "
                                   "login prompt disturb the heartbeats. Use another port, or "
                                   "remove it from console= on the kernel's command line",
                                   link.interface));
}

bool is_in_cluster(const std::string& name, const Settings& settings, const HostFacts& host) {
    const auto address = IpAddress::parse(name);
    const std::string peer = address ? address->to_string() : name;
    return std::ranges::contains(settings.media, peer, &Medium::peer) ||
           (address && holder_of(*address, host) != nullptr);
}

}  // namespace

HostTexts read_host_texts() {
    const auto text_at = [](const char* path) {
        return runtime::read_state_file(path).value_or(std::nullopt).value_or("");
    };
    return {.fstab = text_at(kFstab),
            .consoles = text_at("/proc/consoles"),
            .frr = text_at("/etc/frr/frr.conf")};
}

void check_other_software(const Settings& settings, const HostTexts& texts, Diagnostics& to) {
    for (const Medium& link : settings.media)
        if (link.kind == MediumKind::kSerial) check_console(link, texts.consoles, to);
    for (const Group& group : settings.groups)
        if (!routed_addresses(group).empty()) check_prefix_list(group, texts.frr, to);
    check_fstab(settings, texts.fstab, to);
}

void check_outsiders(const Settings& settings, const Settings& before, const Places& places,
                     const HostFacts& host, Diagnostics& to) {
    for (const MacAddress& mac : settings.gate_ignore) {
        const auto own = std::ranges::find(host.interfaces, mac, &LocalInterface::mac);
        if (own == host.interfaces.end()) continue;
        const Position& at = places.directives.at("gate_ignore");
        const std::string text = fmt::format(
            "gate_ignore: {} belongs to {} of the node {}, so another node could take an address "
            "that this node still has. List only devices outside the cluster",
            mac.to_string(), own->name, host.name);
        if (std::ranges::contains(before.gate_ignore, mac))
            to.warning(at, text);
        else
            to.error(at, text);
    }
    for (const PingNode& ping : settings.pings)
        for (const std::string& member : ping.members)
            if (is_in_cluster(member, settings, host))
                to.warning(ping.position,
                           fmt::format("the ping node {} is an address of the cluster itself, so "
                                       "it cannot show which node is cut off. Ping a host outside "
                                       "the cluster, such as the router",
                                       printable(member)));
}

void check_unfenced_disks(const Settings& settings, Diagnostics& to) {
    if (settings.accept_disk_risk || suffice(configured_proofs(settings), GroupKind::kSharedDisk))
        return;
    for (const Group& group : settings.groups)
        if (const std::vector<SharedDisk> disks = shared_disks(group); !disks.empty())
            to.warning(
                disks.front().position,
                fmt::format("{}{}. For an automatic failover, {}",
                            why_not_reserved(settings, group).empty()
                                ? "on storage without SCSI reservations, which 'hactl status' "
                                  "reports, "
                                : "",
                            why_disk_waits(group.shown(), printable(disks.front().name)),
                            kHowToProtectDisks));
}

std::vector<std::string> groups_that_would_wait(const Settings& settings) {
    Diagnostics found;
    check_unfenced_disks(settings, found);
    std::vector<std::string> all;
    for (Diagnostic& finding : found.sorted())
        all.push_back(std::move(finding.text));
    for (const DataSpec& spec : data_specs(settings))
        if (spec.is_mirror())
            if (std::string why = why_replica_waits(spec, settings); !why.empty())
                all.push_back(std::move(why));
    return all;
}

void check_fence_traps(const Settings& settings, const Settings& before, Diagnostics& to) {
    for (const FenceDevice& device : settings.fencing.devices) {
        const std::string_view why = why_agent_cannot_work(device.agent);
        if (why.empty()) continue;
        const std::string text = fmt::format(
            "{} cannot work with ha-suite, because {}. Use a device that switches the power off, "
            "or watchdogs with 'watchdog_evidence on'",
            printable(device.type), why);
        if (std::ranges::contains(before.fencing.devices, device.agent, &FenceDevice::agent))
            to.warning(device.position, text);
        else
            to.error(device.position, text);
    }
}

void check_start_order(const Settings& settings, const Settings& before, Diagnostics& to) {
    for (const Group& group : settings.groups) {
        const Group* const old = same_group_in(before, group, settings);
        if (old == nullptr) continue;
        const std::set<std::string> restarted = restarted_words(*old, group, settings);
        const Resource* added = nullptr;
        for (const Resource& resource : group.resources) {
            if (!is_in_start_order(resource, settings) || restarted.contains(resource.word))
                continue;
            if (!std::ranges::contains(old->resources, resource.word, &Resource::word)) {
                added = &resource;
            } else if (added != nullptr) {
                to.warning(
                    added->position,
                    fmt::format("{0} is new, and will start while {1} is already running. "
                                "If {1} needs it, run 'hactl restart {2}' afterwards",
                                printable(shown_name_of(*added)),
                                printable(shown_name_of(resource)), shell_word(group.shown())));
                break;
            }
        }
    }
}

}  // namespace hb::config
