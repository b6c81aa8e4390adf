#include "daemons/hb-master/needed_capabilities.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/capability.h>

#include <algorithm>
#include <array>
#include <vector>

#include "common/base/text.hpp"
#include "common/config/resolved.hpp"
#include "common/runtime/privileges.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::master {

namespace {

// Container engines set the limit to 0.
bool is_low_port(unsigned port) {
    constexpr unsigned kUsualLimit = 1024;
    const std::string text =
        runtime::read_state_file("/proc/sys/net/ipv4/ip_unprivileged_port_start")
            .value_or(std::nullopt)
            .value_or("");
    return port < whole_number<unsigned>(text.substr(0, text.find('\n'))).value_or(kUsualLimit);
}

bool has_low_page_port(const config::Settings& settings) {
    return std::ranges::any_of(settings.status_pages, [](const config::StatusPage& page) {
        return is_low_port(
            whole_number<unsigned>(page.at.substr(page.at.rfind(':') + 1)).value_or(0));
    });
}

bool mounts_file_systems(const config::Settings& settings) {
    return std::ranges::any_of(settings.groups, [](const config::Group& group) {
        return std::ranges::any_of(group.resources, [](const config::Resource& resource) {
            // Another agent may have systemd or a helper do the mounting.
            return config::mount_of(resource) &&
                   config::agent_of(resource).spelling == config::AgentSpelling::kBuiltIn;
        });
    });
}

}  // namespace

bool has_low_heartbeat_port(const config::Settings& settings) {
    return std::ranges::any_of(settings.media, [](const config::Medium& medium) {
        return medium.kind != config::MediumKind::kSerial && is_low_port(medium.port);
    });
}

std::string missing_capabilities(const config::Settings& settings) {
    struct Need {
        int capability;
        const char* purpose;
        bool applies = true;
    };
    const auto needs = std::to_array<Need>({
        {CAP_NET_ADMIN, "to set addresses"},
        {CAP_NET_RAW, "for ARP and ping"},
        {CAP_SETUID, "to drop root privileges"},
        {CAP_SETGID, "to drop root privileges"},
        {CAP_SETPCAP, "to confine the daemons"},
        {CAP_CHOWN, "for the control socket"},
        {CAP_KILL, "to stop the daemons"},
        {CAP_NET_BIND_SERVICE, "for a port below 1024",
         has_low_heartbeat_port(settings) || has_low_page_port(settings)},
        {CAP_SYS_ADMIN, "to mount a Filesystem", mounts_file_systems(settings)},
    });
    std::vector<std::string> missing;
    for (const Need& need : needs)
        if (need.applies && !runtime::has_capability(need.capability))
            missing.push_back(
                fmt::format("{} ({})", runtime::capability_name(need.capability), need.purpose));
    if (missing.empty()) return {};
    return fmt::format(
        "this configuration needs the following capabilities: {}. Grant them in the settings of "
        "the container or systemd unit",
        fmt::join(missing, ", "));
}

}  // namespace hb::master
