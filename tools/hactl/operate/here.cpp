// hactl here: the condition of a scheduled job. It asks the kernel, and not the suite, because a
// job may run as any user, and a group in maintenance runs on while the suite is stopped.
#include "tools/hactl/operate/here.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/base/secret_values.hpp"
#include "common/config/lexer.hpp"
#include "common/model/drain.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/unique_fd.hpp"
#include "tools/hactl/host/this_host.hpp"
#include "tools/hactl/operate/commands.hpp"

namespace hb::hactl {

Result<bool> is_group_here(const std::vector<config::GroupSigns>& groups, const std::string& name,
                           const std::vector<LocalInterface>& interfaces,
                           const std::function<bool(const std::string&)>& is_mounted) {
    const auto as_address = IpAddress::parse(name);
    const auto group = std::ranges::find_if(groups, [&](const config::GroupSigns& one) {
        return (!name.empty() && one.label == name) ||
               one.name == log::without_secret_values(name) ||
               (as_address && one.first_address == as_address->to_string());
    });
    if (group == groups.end())
        return failure(fmt::format("haresources has no group '{}'", config::printable(name)));
    if (group->addresses.empty() && group->on_loopback.empty() && group->mount_points.empty())
        return failure(fmt::format(
            "the group {} has no address and no file system that would show where it runs",
            config::printable(name)));
    // A former owner keeps the address while its connections finish.
    const auto has = [&](bool counts_lo, const std::string& address) {
        return std::ranges::any_of(interfaces, [&](const LocalInterface& one) {
            return !one.name.starts_with(kDrainInterface) && (one.name != "lo" || counts_lo) &&
                   std::ranges::any_of(one.addresses, [&](const LocalAddress& own) {
                       return own.address.to_string() == address;
                   });
        });
    };
    return std::ranges::all_of(group->addresses, std::bind_front(has, false)) &&
           std::ranges::all_of(group->on_loopback, std::bind_front(has, true)) &&
           std::ranges::all_of(group->mount_points, is_mounted);
}

static Result<std::vector<config::GroupSigns>> groups_of_host(const Session& session) {
    const std::string haresources = session.config_dir + "/haresources";
    if (::access(haresources.c_str(), R_OK) == 0 || errno != EACCES) {
        const Result<std::string> text = text_of_file(haresources);
        if (!text) return std::unexpected(text.error());
        return config::signs_of_groups(*text);
    }
    const std::string path = state_path(session.run_dir, StateFile::kHere);
    const Result<std::string> text = text_of_file(path);
    auto groups = text ? config::parse_signs(*text) : std::unexpected(text.error());
    if (groups) return groups;
    return failure(fmt::format(
        "this user cannot read {}, and {}, which ha-suite writes when it starts, is of no use: {}",
        haresources, path, groups.error().text));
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
    const bool is_here =
        must(is_group_here(must(groups_of_host(session), ExitCode::kCannotTell), session.group,
                           must(interfaces_of_host(), ExitCode::kCannotTell), is_mount_point),
             ExitCode::kCannotTell);
    return is_here ? ExitCode::kDone : ExitCode::kRefused;
}

}  // namespace hb::hactl
