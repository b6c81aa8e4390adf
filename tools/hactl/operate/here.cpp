// hactl here: the condition of a scheduled job. It asks the kernel, and not the suite, because a
// job may run as any user, and a group in maintenance runs on while the suite is stopped.
#include "tools/hactl/operate/here.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>

#include <algorithm>

#include "common/config/address_spec.hpp"
#include "common/config/lexer.hpp"
#include "common/config/parser.hpp"
#include "common/config/resolved.hpp"
#include "common/model/drain.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/operate/commands.hpp"

namespace hb::hactl {

Result<bool> is_group_here(std::string_view haresources, const std::string& name,
                           const std::vector<LocalInterface>& interfaces,
                           const std::function<bool(const std::string&)>& is_mounted) {
    config::Settings settings;
    config::Diagnostics left_to_check;
    config::parse_haresources(haresources, settings, left_to_check);
    const auto group = std::ranges::find_if(settings.groups, [&](const config::Group& one) {
        const auto first = one.resources.empty() ? std::nullopt : address_of(one.resources.front());
        return one.shown() == name || one.name == name ||
               (first && first->address == IpAddress::parse(name));
    });
    if (group == settings.groups.end())
        return failure(fmt::format("haresources has no group '{}'", config::printable(name)));
    // A former owner keeps the address while its connections finish, and a real server of LVS has
    // it on lo all the time.
    const auto has = [&](const config::AddressSpec& spec, bool is_routed) {
        return std::ranges::any_of(interfaces, [&](const LocalInterface& one) {
            return !one.name.starts_with(kDrainInterface) &&
                   (one.name != "lo" || is_routed || spec.interface == "lo") &&
                   std::ranges::count(one.addresses, spec.address, &LocalAddress::address) > 0;
        });
    };
    std::vector<bool> signs;
    for (const config::Resource& resource : group->resources)
        if (const auto spec = config::address_of(resource))
            signs.push_back(has(*spec, role_of(resource) == config::ResourceRole::kRoutedAddress));
        else if (const auto mount = config::mount_of(resource); mount && !mount->directory.empty())
            signs.push_back(is_mounted(mount->directory));
    if (signs.empty())
        return failure(fmt::format(
            "the group {} has no address and no file system that would show where it runs",
            group->shown()));
    return std::ranges::count(signs, false) == 0;
}

// A unit with PrivateNetwork= has only a loopback interface, and would never run its job.
static Result<std::vector<LocalInterface>> interfaces_of_host() {
    auto seen = read_local_interfaces();
    const auto is_of_host = [](const LocalInterface& one) {
        return one.name != "lo" && !one.addresses.empty();
    };
    if (seen && std::ranges::any_of(*seen, is_of_host)) return seen;
    const runtime::UniqueFd host(::open("/proc/1/ns/net", O_RDONLY | O_CLOEXEC));
    if (host && ::setns(host.get(), CLONE_NEWNET) == 0) return read_local_interfaces();
    return failure(
        "this process cannot see the host's addresses. In a systemd unit, write "
        "'ExecCondition=+hactl here GROUP'");
}

ExitCode run_here(const Session& session) {
    const auto text = text_of_file(session.config_dir + "/haresources");
    const bool is_here =
        must(is_group_here(must(text, ExitCode::kCannotTell), session.group,
                           must(interfaces_of_host(), ExitCode::kCannotTell), is_mount_point),
             ExitCode::kCannotTell);
    return is_here ? ExitCode::kDone : ExitCode::kRefused;
}

}  // namespace hb::hactl
