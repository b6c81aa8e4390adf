// hactl bgp: prints the configuration that a routing daemon needs for this cluster. It changes
// nothing.
#include <fmt/format.h>

#include <algorithm>

#include "common/config/address_spec.hpp"
#include "common/config/host/load.hpp"
#include "common/model/routing.hpp"
#include "common/net/local_interfaces.hpp"
#include "common/runtime/program.hpp"
#include "tools/hactl/diagnose/bgp_lines.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"

namespace hb::hactl {
namespace {

std::optional<IpAddress> first_own_address(const config::Settings& settings) {
    const std::vector<config::AddressSpec> moving = config::group_addresses(settings);
    const auto interfaces = read_local_interfaces();
    if (!interfaces) return std::nullopt;
    for (const LocalInterface& interface : *interfaces)
        for (const LocalAddress& local : interface.addresses)
            if (local.address.is_v4() && local.address.bytes[0] != 127 &&
                !std::ranges::contains(moving, local.address, &config::AddressSpec::address))
                return local.address;
    return std::nullopt;
}

// The running daemon counts before the installed one, which Debian and RHEL keep in different
// places. A host without FRR is likely to get a new one.
unsigned version_of_frr() {
    using Command = std::vector<std::string>;
    for (const Command& command :
         {Command{"vtysh", "-c", "show version"}, Command{"/usr/lib/frr/zebra", "--version"},
          Command{"/usr/libexec/frr/zebra", "--version"}}) {
        std::string said;
        if (runtime::run_program(command, &said) != 0) continue;
        for (const char* title : {"FRRouting ", "zebra version "})
            if (const auto version = frr_version_after(title, said)) return *version;
    }
    return kFrrWithLocalRoutes;
}

}  // namespace

ExitCode run_bgp(const Options& options) {
    const config::Loaded loaded = config::load_directory(options.config_dir);
    BgpWishes wishes{.addresses = config::routed_addresses(loaded.settings),
                     .own_as = options.own_as,
                     .neighbor_as = options.neighbor_as,
                     .router_id = first_own_address(loaded.settings),
                     .bfd = options.bfd,
                     .frr_version = options.daemon == "frr" ? version_of_frr() : 0};
    if (!loaded.ok() || wishes.addresses.empty())
        fail(ExitCode::kBadConfig,
             loaded.ok()
                 ? "there is no address to announce, because haresources contains no routed "
                   "address (such as RoutedAddress::192.0.2.10)"
                 : "the configuration has errors or cannot be read; run 'hactl check'");
    for (const std::string& word : options.neighbors) {
        const auto address = IpAddress::parse(word);
        if (!address || config::is_link_local(*address))
            fail(ExitCode::kUsage,
                 fmt::format("cannot use '{}' as --neighbor. The value must be an IP address, and "
                             "must not be link-local. Configure other kinds of BGP session by hand",
                             word));
        wishes.neighbors.push_back(*address);
    }
    for (const IpAddress& address : wishes.addresses)
        if (!wishes.neighbors.empty() &&
            !std::ranges::contains(wishes.neighbors, address.family, &IpAddress::family))
            fail(ExitCode::kUsage,
                 fmt::format("to announce {}, add a --neighbor option with the IPv{} address "
                             "of a router",
                             address.to_string(), address.is_v4() ? 4 : 6));
    const std::string lines = options.daemon == "frr" ? frr_lines(wishes) : bird_lines(wishes);
    fmt::print("{}",
               options.json ? bgp_lines_json(options.daemon, wishes.addresses, lines) : lines);
    return ExitCode::kDone;
}

}  // namespace hb::hactl
